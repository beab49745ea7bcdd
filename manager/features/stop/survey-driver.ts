/** Collects what the nodes say of the anonymous volumes that one request affects. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import { isUnreachable } from "../../../shared/domain/nodes/node-absence.ts";
import type { Node, Service, Task } from "../../../shared/domain/objects.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { isTerminal } from "../../../shared/domain/task-state.ts";
import type { VolumesByPath } from "../../../shared/domain/volumes/image-volumes.ts";
import { type NodeAnswer, unkeptAmong } from "../../../shared/features/stop/keeping.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import { AskFirst } from "../../api/action.ts";
import { CONTAINERS, type Containers } from "../../image-volumes/containers-driver.ts";
import type { ReadTx } from "../../store/types.ts";
import type { ViewReader } from "../../topics/duty-views.ts";
import { STORAGE_LOOKS } from "../../volumes/mounts/looks.ts";

/** A task whose container may have anonymous volumes. */
export interface Holder {
  readonly task: Task;
  readonly node: Node;
}

export interface Question {
  readonly service: Service;
  /** Its container shows whether the service has anonymous volumes at all. */
  readonly witness: Holder;
  readonly others: readonly Holder[];
  /** If the service can keep its volumes, it does not matter whether they are empty. */
  readonly canKeep: boolean;
}

interface Asking {
  readonly containers: Containers;
  readonly views: ViewReader;
  readonly managers: readonly Node[];
  readonly signal: AbortSignal;
}

type Answered = Pick<Question, "witness"> & { readonly answer: NodeAnswer };

/** The volumes of more replicas count as data, unseen. */
const MAX_REPLICAS = 32;

export class Survey {
  readonly #answers = new Map<ServiceId, Answered>();

  /** Throws `AskFirst` while an answer is missing. A plan has no containers, and gets no answers. */
  answers(
    tx: ReadTx,
    views: ViewReader,
    questions: readonly Question[],
  ): readonly (Question & Answered)[] {
    const containers = views.read(CONTAINERS);
    if (containers === undefined) return [];
    const answered = questions.flatMap((question) => {
      const known = this.#answers.get(question.service.id);
      return known === undefined ? [] : { ...question, ...known };
    });
    if (answered.length === questions.length) return answered;
    const open = questions.filter(({ service }) => !this.#answers.has(service.id));
    const managers = tx.by("node", "role", "manager").filter((node) => !isUnreachable(node));
    throw new AskFirst((signal) =>
      Promise.all(
        open.map(async (question) => {
          const answer = await ask({ containers, views, managers, signal }, question);
          this.#answers.set(question.service.id, { witness: question.witness, answer });
        }),
      ),
    );
  }
}

async function ask(asking: Asking, question: Question): Promise<NodeAnswer> {
  const { service, witness, canKeep } = question;
  const volumes = await unkeptOf(asking, service, witness);
  if (typeof volumes === "string")
    return { kind: "silent", why: volumes, imagePaths: await imagePathsOf(asking, service) };
  const wouldLose = !canKeep && Object.keys(volumes).length > 0;
  return { kind: "seen", volumes, areEmpty: wouldLose && (await areEmpty(asking, question)) };
}

/** Returns the reason if the node does not tell. */
async function unkeptOf(
  { containers, signal }: Asking,
  { spec }: Service,
  { task, node }: Holder,
): Promise<VolumesByPath | string> {
  if (isUnreachable(node)) return `${hostnameOf(node)} is down`;
  try {
    return unkeptAmong(spec, await containers.volumesOf(task, signal));
  } catch (error) {
    return `${hostnameOf(node)}: ${plainLine(messageOf(error), 200)}`;
  }
}

/** Returns undefined if no deploy has noted the image's paths, and no manager shows the image. */
async function imagePathsOf(
  { containers, managers, signal }: Asking,
  { spec, imageVolumes }: Service,
): Promise<readonly string[] | undefined> {
  const noted = imageVolumes?.find(({ image }) => image === imageOf(spec));
  if (noted !== undefined) return noted.paths;
  // The engine knows no digest of an image that no registry has.
  for (const name of new Set([imageOf(spec), imageOf(spec).replace(/@.*/, "")])) {
    const asked = managers.map(({ id }) => containers.pathsOf(name, id, signal));
    const paths = await Promise.any(asked).catch(() => undefined);
    if (paths !== undefined) return paths;
  }
  return undefined;
}

async function areEmpty(asking: Asking, { service, witness, others }: Question): Promise<boolean> {
  const looks = asking.views.read(STORAGE_LOOKS);
  if (looks === undefined || others.length >= MAX_REPLICAS) return false;
  const holders = [witness, ...others];
  // A container may write its data only while it stops, as Redis does.
  if (!holders.every(({ task }) => isTerminal(task.status.state))) return false;
  const isEmpty = async (holder: Holder): Promise<boolean> => {
    const volumes = await unkeptOf(asking, service, holder);
    if (typeof volumes === "string") return false;
    const contents = Object.values(volumes).map((storage) =>
      looks.ask({ nodeId: holder.node.id, order: { storage, subpath: "" } }),
    );
    return (await Promise.all(contents)).every(({ kind }) => kind === "none");
  };
  return (await Promise.all(holders.map(isEmpty))).every(Boolean);
}
