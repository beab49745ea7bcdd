/** Asks the nodes what a client's write must know about images and containers. */

import { doubtFor, type Guard, passGuard } from "../../shared/domain/api/guard.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import { isUnreachable } from "../../shared/domain/nodes/node-absence.ts";
import type { Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import {
  covers,
  IMAGE_VOLUMES_LABEL,
  isLasting,
  type VolumesByPath,
} from "../../shared/domain/volumes/image-volumes.ts";
import { mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { cached } from "../../shared/util/cached.ts";
import { refuse } from "../../shared/util/document.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { AskFirst } from "../api/action.ts";
import { deepEqual } from "../orchestrator/dirty.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import type { ViewReader } from "../topics/duty-views.ts";
import { hasRun } from "../volumes/home.ts";
import { ANSWERS, keyOf, type Look } from "../volumes/mounts/looks.ts";
import { hasOwnData, impliedRecords, usedHomeOf } from "../volumes/mounts/records.ts";
import { adoptInPlace, specOfTask } from "./adopt.ts";
import { CONTAINERS, type ImageFiles } from "./containers-driver.ts";
import type { Comparison } from "./renewal.ts";
import { homelessAmong, keepsVolumesOf } from "./written.ts";

export interface Asking {
  /** The same object in each run of the write. */
  readonly request: object;
  readonly views: ViewReader;
  readonly guard?: Guard | undefined;
}

const ANSWERED = new WeakMap<object, Map<string, unknown>>();

/** Throws `AskFirst` until each question has its answer. The questions go by their keys. */
function answersTo<Answer>(
  { request }: Asking,
  questions: ReadonlyMap<string, (signal: AbortSignal) => Promise<Answer>>,
): ReadonlyMap<string, Answer> {
  const answers = cached(ANSWERED, request, () => new Map()) as Map<string, Answer>;
  const open = [...questions].filter(([key]) => !answers.has(key));
  if (open.length === 0) return answers;
  throw new AskFirst((signal) =>
    Promise.all(open.map(async ([key, ask]) => answers.set(key, await ask(signal)))),
  );
}

/**
 * Adopts the data that the task has written since its node last looked, so that a change of the
 * image or the mounts is judged with them. A silent node reports them when the task ends.
 */
export function withLatestVolumes(
  tx: WriteTx,
  service: Service,
  next: ServiceSpec,
  asking: Asking,
): Service {
  const containers = asking.views.read(CONTAINERS);
  const given = (spec: ServiceSpec) => mountsOf(spec).filter((mount) => !isLasting(mount));
  const isSame =
    imageOf(service.spec) === imageOf(next) && deepEqual(given(service.spec), given(next));
  if (containers === undefined || isSame) return service;
  const task = tx.by("task", "service", service.id).find((one) => isWanted(one) && hasRun(one));
  const node = task && tx.get("node", task.nodeId);
  if (!task || !node || isUnreachable(node) || !keepsVolumesOf(tx, service, task)) return service;
  const ask = (signal: AbortSignal): Promise<VolumesByPath> =>
    containers.volumesOf(task, signal).catch(() => ({}));
  const volumes = answersTo(asking, new Map([[task.id, ask]])).get(task.id) ?? {};
  const lookAt = (storage: string): Look => ({ nodeId: node.id, order: { storage, subpath: "" } });
  const all = homelessAmong(tx, specOfTask(tx, task) ?? {}, volumes);
  const contents = asking.views.read(ANSWERS)?.(all.map(([, name]) => lookAt(name)));
  const found = all.filter(
    ([path, name]) =>
      contents?.get(keyOf(lookAt(name)))?.kind === "data" && !covers(service.spec, path),
  );
  return found.length === 0 ? service : adoptInPlace(tx, service, task, found);
}

/**
 * Reads the `VOLUME` paths of the image that wrote the service's data and of its next one, so that
 * the check of mounts sees a `VOLUME` that has moved. Only if the earlier image has one, the node
 * pulls the next. A pull that outlasts the request refuses it, and its route then sends it again.
 */
export function readImageVolumes(
  tx: ReadTx,
  before: Service | undefined,
  after: Service,
  asking: Asking,
): NonNullable<Service["imageVolumes"]> {
  const containers = asking.views.read(CONTAINERS);
  const image = imageOf(after.spec);
  if (!containers || !hasOwnData(after) || (before && imageOf(before.spec) === image)) return [];
  const records = before
    ? impliedRecords(tx, before)
    : tx.by("mountRecord", "service", after.spec.Name ?? "");
  const record = records.find(
    (one) => one.state === "kept" && one.image !== image && usedHomeOf(tx, one),
  );
  const node = record && tx.get("node", usedHomeOf(tx, record)?.nodeId as NodeId);
  if (!record || !node || isUnreachable(node)) return [];
  const ask = async (signal: AbortSignal) => {
    const pathsOf = (one: string) =>
      containers.pathsOf(one, node.id, signal).catch(() => undefined);
    const earlier = await pathsOf(record.image);
    if (!earlier?.length) return [];
    const place = { image, path: record.target, login: after.registryAuth };
    const present = await pathsOf(image);
    const isLate = !present && (await containers.filesOf(place, node.id, signal)) === "late";
    const paths = present ?? (await pathsOf(image));
    if (paths === undefined) return isLate ? "late" : [];
    const read = [{ image: record.image, paths: earlier }];
    return [...read, { image, paths }];
  };
  const key = JSON.stringify([record.image, image]);
  const read = answersTo(asking, new Map([[key, ask]])).get(key) ?? [];
  if (read !== "late") return read;
  if (asking.guard === "accept") return [];
  const text =
    `nothing was changed: ${hostnameOf(node)} is still pulling ${image}, so Skep can't tell yet ` +
    `whether that image finds the data of ${after.spec.Name}. Try again when the node has the image`;
  return refuse("", text, "FAILED_PRECONDITION", { kind: "pull-under-way" });
}

/**
 * |   | the new image at the path    | the earlier image        | the volume       |
 * |---|------------------------------|--------------------------|------------------|
 * | A | has no files, or is missing  |                          | hides nothing    |
 * | B | is still being pulled        | has no files, or may not | hides nothing    |
 * | C | is still being pulled        | has files                | may hide files   |
 * | D | has files                    | has the same             | hides nothing    |
 * | E | has files                    | has others, or is unread | hides the files  |
 */
export function decideHiding(next: ImageFiles, earlier: ImageFiles): "no" | "maybe" | "yes" {
  if (next === "none" || next === "unknown") return "no";
  if (next === "late") return typeof earlier === "object" ? "maybe" : "no";
  return typeof earlier === "object" && earlier.digest === next.digest ? "no" : "yes";
}

/** Returns a doubt for each volume that would hide files of its service's new image. */
export function hiddenFiles(
  tx: ReadTx,
  comparisons: readonly Comparison[],
  asking: Asking,
): readonly { readonly service: string; readonly text: string }[] {
  const containers = asking.views.read(CONTAINERS);
  if (containers === undefined || comparisons.length === 0) return [];
  const questions = new Map<string, (signal: AbortSignal) => Promise<ImageFiles>>();
  const keyed = comparisons.map((comparison) => {
    const { change, path, nodeId, earlierImage } = comparison;
    // One node reads both images, because their files differ between platforms.
    const nodes = [tx.get("node", nodeId) ?? [], ...tx.by("node", "role", "manager")].flat();
    const { id = nodeId } = nodes.find((node) => !isUnreachable(node)) ?? {};
    const keyOfImage = (image: string, login: Uint8Array | undefined): string => {
      const key = JSON.stringify([id, image, path]);
      questions.set(key, (signal) => containers.filesOf({ image, path, login }, id, signal));
      return key;
    };
    const next = keyOfImage(imageOf(change.spec), change.login);
    return { ...comparison, next, earlier: keyOfImage(earlierImage, change.stored?.registryAuth) };
  });
  const answers = answersTo(asking, questions);
  const hiding = keyed.flatMap(({ next, earlier, ...comparison }) => {
    const hides = decideHiding(answers.get(next) ?? "unknown", answers.get(earlier) ?? "unknown");
    return hides === "no" ? [] : { ...comparison, hides };
  });
  // What a node recognizes as the earlier image's files is renewed when the write runs again.
  const suspects = hiding.map(({ change, earlierImage: image, path, volume, nodeId }) => {
    const place = { image, path, volume, login: change.stored?.registryAuth };
    return [volume, (signal: AbortSignal) => containers.recognize(place, nodeId, signal)] as const;
  });
  answersTo(asking, new Map(suspects));
  return hiding.map((one) => ({
    service: one.change.spec.Name ?? "",
    text: hidingText(one, one.hides, asking.guard),
  }));
}

/** For the write of one service. Returns the doubts that the request accepts. */
export function guardHiddenFiles(
  tx: ReadTx,
  comparisons: readonly Comparison[],
  asking: Asking,
): readonly string[] {
  const doubts = hiddenFiles(tx, comparisons, asking).map(({ text }) => text);
  return passGuard(doubts, asking.guard);
}

function hidingText(
  { change, path, volume }: Comparison,
  hides: "maybe" | "yes",
  guard: Guard | undefined,
): string {
  const { name } = IMAGE_VOLUMES_LABEL;
  const brings =
    hides === "yes"
      ? "the new image brings other files there, which that volume would hide"
      : "the new image, which may bring other files there, is still being pulled";
  const harm = `${change.spec.Name}: the image's VOLUME ${path} holds data in the volume ${volume}, and ${brings}`;
  const ahead =
    `${hides === "yes" ? "Give" : "Try again in a moment, or give"} the service the label ` +
    `${name}=keep to keep the data and the old files, or ${name}=discard to start from the image's files`;
  return doubtFor(guard, harm, { skep: ahead, docker: ahead });
}
