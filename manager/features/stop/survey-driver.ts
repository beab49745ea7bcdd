/** Collects what the nodes say of the anonymous volumes that one request affects. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import { isUnreachable } from "../../../shared/domain/nodes/node-absence.ts";
import type { Node, Service, Task } from "../../../shared/domain/objects.ts";
import { imageOf } from "../../../shared/domain/specs/spec-parts.ts";
import { isTerminal } from "../../../shared/domain/task-state.ts";
import type { VolumesByPath } from "../../../shared/domain/volumes/image-volumes.ts";
import { type NodeAnswer, unkeptAmong } from "../../../shared/features/stop/keeping.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import { CONTAINERS, type Containers } from "../../image-volumes/containers-driver.ts";
import { answerTo } from "../../judge/inquiry.ts";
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

/** The volumes of more replicas count as data, unseen. */
const MAX_REPLICAS = 32;

/** Returns undefined in a plan, which has no containers. */
export function survey(tx: ReadTx, views: ViewReader, question: Question): NodeAnswer | undefined {
  const containers = views.read(CONTAINERS);
  if (containers === undefined) return undefined;
  const { service, witness } = question;
  const managers = tx.by("node", "role", "manager").filter((node) => !isUnreachable(node));
  const why = `${hostnameOf(witness.node)}: it does not answer`;
  return answerTo(views, {
    kind: "anonymous volumes",
    key: witness.task.id,
    ask: (signal) => ask({ containers, views, managers, signal }, question),
    silence: { kind: "silent", why, imagePaths: notedPathsOf(service) },
  });
}

function notedPathsOf({ spec, imageVolumes }: Service): readonly string[] | undefined {
  return imageVolumes?.find(({ image }) => image === imageOf(spec))?.paths;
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
  service: Service,
): Promise<readonly string[] | undefined> {
  const [{ spec }, noted] = [service, notedPathsOf(service)];
  if (noted !== undefined) return noted;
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
