/** Asks the nodes what a client's write must know about images and containers. */

import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import { isUnreachable } from "../../shared/domain/nodes/node-absence.ts";
import type { Node, Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { imageOf } from "../../shared/domain/specs/spec-parts.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import {
  covers,
  isLasting,
  isScratch,
  type VolumesByPath,
} from "../../shared/domain/volumes/image-volumes.ts";
import { mountsOf } from "../../shared/domain/volumes/kept-mounts.ts";
import { refuse } from "../../shared/util/document.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { answerTo, INQUIRY } from "../judge/inquiry.ts";
import { deepEqual } from "../orchestrator/dirty.ts";
import type { ReadTx, WriteTx } from "../store/types.ts";
import type { ViewReader } from "../topics/duty-views.ts";
import { hasRun } from "../volumes/home.ts";
import { lookInto } from "../volumes/mounts/looks.ts";
import { hasOwnData, impliedRecords, usedHomeOf } from "../volumes/mounts/records.ts";
import { adoptInPlace, specOfTask } from "./adopt.ts";
import { CONTAINERS, type ImageFiles, type PlaceInImage } from "./containers-driver.ts";
import type { Comparison } from "./renewal.ts";
import { homelessAmong, keepsVolumesOf } from "./written.ts";

const MAX_NODES_ASKED = 20;

/**
 * Adopts the data that the task has written since its node last looked, so that a change of the
 * image or the mounts is judged with them. A silent node reports them when the task ends.
 */
export function withLatestVolumes(
  tx: WriteTx,
  service: Service,
  next: ServiceSpec,
  views: ViewReader,
): Service {
  const containers = views.read(CONTAINERS);
  const given = (spec: ServiceSpec) => mountsOf(spec).filter((mount) => !isLasting(mount));
  const isSame =
    imageOf(service.spec) === imageOf(next) && deepEqual(given(service.spec), given(next));
  if (containers === undefined || isSame) return service;
  const task = tx.by("task", "service", service.id).find((one) => isWanted(one) && hasRun(one));
  const node = task && tx.get("node", task.nodeId);
  if (!task || !node || isUnreachable(node) || !keepsVolumesOf(tx, service, task)) return service;
  const ask = (signal: AbortSignal): Promise<VolumesByPath> =>
    containers.volumesOf(task, signal).catch(() => ({}));
  const volumes = answerTo(views, { kind: "container", key: task.id, ask, silence: {} });
  const found = homelessAmong(tx, specOfTask(tx, task) ?? {}, volumes).filter(([path, storage]) => {
    const look = { nodeId: node.id, order: { storage, subpath: "" } };
    const isOpen = !covers(service.spec, path) && !isScratch(next, path);
    return isOpen && lookInto(views, look).kind === "data";
  });
  return found.length === 0 ? service : adoptInPlace(tx, service, task, found);
}

/**
 * Reads the `VOLUME` paths of the image that wrote the service's data and of its next one, so that
 * the check of mounts sees a `VOLUME` that has moved. Only if the earlier image has one, the node
 * pulls the next. If that outlasts the request, this returns the text of a refusal.
 */
export function readImageVolumes(
  tx: ReadTx,
  before: Service | undefined,
  after: Service,
  views: ViewReader,
): NonNullable<Service["imageVolumes"]> | string {
  const containers = views.read(CONTAINERS);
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
  const read = answerTo(views, { kind: "image paths", key, ask, silence: "late" as const });
  if (read !== "late") return read;
  return (
    `nothing was changed: ${hostnameOf(node)} is still pulling ${image}, so Skep can't tell yet ` +
    `whether that image finds the data of ${after.spec.Name}. Try again when the node has the image`
  );
}

/**
 * Reads the `VOLUME` paths of a new service's image, which a manager pulls if no node has it.
 * Returns undefined if none can read it.
 */
export function declaredVolumesOf(
  tx: ReadTx,
  { spec, registryAuth: login }: Service,
  views: ViewReader,
): readonly string[] | undefined {
  const [containers, image] = [views.read(CONTAINERS), imageOf(spec)];
  const nodes = [...new Set([...tx.by("node", "role", "manager"), ...tx.all("node")])]
    .filter((node) => !isUnreachable(node))
    .slice(0, MAX_NODES_ASKED);
  const [manager] = nodes;
  if (containers === undefined || manager === undefined) return undefined;
  const ask = async (signal: AbortSignal) => {
    const read = (some: readonly Node[]) =>
      Promise.any(some.map(({ id }) => containers.pathsOf(image, id, signal))).catch(
        () => undefined,
      );
    const paths = await read(nodes);
    if (paths !== undefined) return paths;
    const files = await containers.filesOf({ image, path: "/data", login }, manager.id, signal);
    return files === "late" ? files : read([manager]);
  };
  const paths = answerTo(views, { kind: "image paths", key: image, ask, silence: undefined });
  if (paths !== "late") return paths;
  const why = `nothing was changed: ${hostnameOf(manager)} is still pulling ${image}. Try again when the node has the image`;
  return refuse("", why, "FAILED_PRECONDITION", { kind: "pull-under-way" });
}

export function imageFilesAt(views: ViewReader, place: PlaceInImage, nodeId: NodeId): ImageFiles {
  const containers = views.read(CONTAINERS);
  if (containers === undefined) return "unknown";
  const key = JSON.stringify([nodeId, place.image, place.path]);
  const ask = (signal: AbortSignal) => containers.filesOf(place, nodeId, signal);
  return answerTo(views, { kind: "image files", key, ask, silence: "late" });
}

/** If the node finds only this image's files in the volume, the write's next run renews it. */
export function recognizeFiles(
  views: ViewReader,
  place: PlaceInImage & { readonly volume: string },
  nodeId: NodeId,
): void {
  const ask = async (signal: AbortSignal): Promise<void> => {
    if (await views.read(CONTAINERS)?.recognize(place, nodeId, signal))
      forgetLooks(views, place.volume);
  };
  answerTo(views, { kind: "recognition", key: place.volume, ask, silence: undefined });
}

/** If the node finds nothing but such copies in the volume, the write's next run renews it. */
export function hasOutdatedCopies(
  tx: ReadTx,
  views: ViewReader,
  { change, path, volume, nodeId, earlierImage }: Comparison,
): boolean | "late" {
  const [containers, node] = [views.read(CONTAINERS), tx.get("node", nodeId)];
  if (!containers || !node || isUnreachable(node)) return false;
  const next = imageOf(change.spec);
  const place = { image: earlierImage, next, path, volume, login: change.login };
  const ask = async (signal: AbortSignal): Promise<boolean | "late"> => {
    const answer = await containers.hasOutdatedCopies(place, nodeId, signal);
    if (answer === true) forgetLooks(views, volume);
    return answer;
  };
  return answerTo(views, { kind: "copied files", key: `${volume} ${next}`, ask, silence: "late" });
}

function forgetLooks(views: ViewReader, volume: string): void {
  views.read(INQUIRY)?.forget(({ kind, key }) => kind === "look" && key.includes(volume));
}
