/**
 * Decides whether a service's replicas share its named volumes on their home, or each use their
 * node's own. Every write of a spec asks, and stores the answer in the spec (`SharesHome`). So a
 * service that nobody writes stays as it is, also through an upgrade.
 */

import type { FoundVolumes } from "../../shared/domain/api/stack.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { runOf } from "../../shared/domain/labels/run-label.ts";
import type { MountRecord, Service } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isHeldForMigration } from "../../shared/domain/specs/migration-stage.ts";
import { hasOneTask, mostReplicas, mostTasks } from "../../shared/domain/specs/replica-range.ts";
import { isSameSpec } from "../../shared/domain/specs/same-spec.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import { isFolderVolume } from "../../shared/domain/volumes/folder-volumes.ts";
import { localVolumesOf } from "../../shared/domain/volumes/local-volumes.ts";
import {
  asksToSpread,
  sharesHome,
  withSharedHome,
} from "../../shared/domain/volumes/shared-home.ts";
import {
  type Described,
  type Storage,
  storagesOf,
  writtenBy,
} from "../../shared/domain/volumes/storage.ts";
import { EXTERNAL } from "../../shared/domain/volumes/volume-identity.ts";
import type { ServiceId } from "../../shared/util/ids.ts";
import { mountersOfNames } from "../store/mounters.ts";
import type { ReadTx } from "../store/types.ts";
import { binds, isAt, isTiedVolume } from "./home.ts";
import { VOLUME_LABEL } from "./labels.ts";
import { NO_LISTS, type VolumeLists } from "./mounts/lists.ts";
import { hasRunAway, hasSeveralWriters, isUntied } from "./mounts/records.ts";
import { hadOneWriter, volumeHomeOf } from "./mounts/replica-writers.ts";
import { isSpread } from "./mounts/splits.ts";
import { databaseServedBy } from "./mounts/twins.ts";
import { allowsSeveralWriters, clusterWaits, needsHome, waitsForHome } from "./policy.ts";

/** What is known of a volume that several replicas mount. */
type Standing =
  /** The service's replicas have data of their own on their nodes. */
  | "own-on-each-node"
  /** It has a home, or is about to get one. */
  | "homed"
  /** It has no home, but a node has it, or another service's replicas get it on each node. */
  | "on-some-nodes"
  | "new";

export interface SharingFacts {
  /** One for each named volume. */
  readonly standings: readonly Standing[];
  /** The request comes from `skep up`. */
  readonly isLikeCompose: boolean;
  readonly asksToSpread: boolean;
}

/**
 * The answer holds for all volumes, because one home would take every replica away from the others.
 *
 * |   | first row that applies           | the replicas share                        |
 * |---|----------------------------------|-------------------------------------------|
 * | A | a volume is their own on a node  | no                                        |
 * | B | a volume has a home              | yes                                       |
 * | C | a volume is on some nodes        | no                                        |
 * | D | all are new                      | under `skep up`, unless they must spread  |
 */
export function decideSharing({ standings, isLikeCompose, asksToSpread }: SharingFacts): boolean {
  if (standings.includes("own-on-each-node")) return false;
  if (standings.includes("homed")) return true;
  return !standings.includes("on-some-nodes") && isLikeCompose && !asksToSpread;
}

export interface SharingRequest {
  /** All specs that the request writes, if it writes several. */
  readonly specs?: readonly ServiceSpec[];
  /** Set for `skep up`. The node's volumes in `found` get that node as their home. */
  readonly compose?: { readonly lists: VolumeLists; readonly found: FoundVolumes } | undefined;
}

/** Returns the spec to store. `stored` is the service before the request. */
export type Sharing = (spec: ServiceSpec, stored: Service | undefined) => ServiceSpec;

/** A new service's id is in no volume's name yet. */
const NEW_ID = "ID" as ServiceId;
/** If any slots have their homes apart, the first ones do. */
const MAX_SLOTS = 32;

export function sharingIn(tx: ReadTx, { specs = [], compose }: SharingRequest = {}): Sharing {
  const written = new Set(specs.map(({ Name }) => Name));
  const coming = Map.groupBy(
    specs.flatMap((spec) => mountersIn(tx, { id: NEW_ID, spec })),
    ({ storage }) => storage.name,
  );
  const mountersOf = (name: string): readonly Mounter[] => [
    ...(coming.get(name) ?? []),
    ...mountersOfNames(tx, [name])
      .flatMap((service) => (written.has(service.spec.Name) ? [] : mountersIn(tx, service)))
      .filter(({ storage }) => storage.name === name),
  ];
  const scene = { tx, compose, mountersOf };
  return (spec, stored) => withSharedHome(spec, shouldShare(scene, spec, stored));
}

/** For a request that writes one service. */
export function withSharing(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
): ServiceSpec {
  return sharingIn(tx)(spec, stored);
}

interface Mounter {
  readonly spec: ServiceSpec;
  readonly storage: Storage;
}

interface Scene extends Pick<SharingRequest, "compose"> {
  readonly tx: ReadTx;
  /** The services that mount the volume once the request is stored. */
  readonly mountersOf: (name: string) => readonly Mounter[];
}

function mountersIn(tx: ReadTx, service: Described): readonly Mounter[] {
  const { spec } = service;
  if (runOf(spec) !== undefined || isPerNode(spec)) return [];
  return sharableVolumes(tx, service).map((storage) => ({ spec, storage }));
}

/** The local volumes that have the same name in every replica. */
export function sharableVolumes(tx: ReadTx, service: Described): readonly Storage[] {
  return storagesOf(service).filter(({ local, origin, name }) => {
    if (local === undefined || local.folder || local.perSlot || origin !== undefined) return false;
    const home = tx.get("volumeHome", name);
    return home?.identity !== EXTERNAL || isTiedVolume(home);
  });
}

function shouldShare(scene: Scene, spec: ServiceSpec, stored: Service | undefined): boolean {
  const { tx } = scene;
  const isIdle = mostReplicas(spec) === 0;
  if (isPerNode(spec) || (stored && isHeldForMigration(stored))) return false;
  if (hasOneTask(spec) && !isIdle && !mayComeBack(stored, spec)) return false;
  const service = { id: stored?.id ?? NEW_ID, spec };
  const volumes = sharableVolumes(tx, service);
  if (labelOf(spec, VOLUME_LABEL) === "anywhere") return false;
  const hasShared = stored !== undefined && sharesHome(stored.spec);
  // A deploy that changes nothing must not run a job again.
  if (stored && isSameSpec(stored.spec, withSharedHome(spec, hasShared))) return hasShared;
  // With one replica or none, the mark says that several may come back.
  if (volumes.length === 0) return hasOneTask(spec) && hadCommonFolder(tx, stored);
  if (hasOneTask(spec) && !isIdle && !hasShared) return false;
  const hasDataFolder = volumes.some(({ name }) => isFolderVolume(name));
  if (!hasShared && !hasDataFolder && !waitsForHome(spec, clusterWaits(tx))) return false;
  if (!hasShared && hasSlotsOnSeveralNodes(tx, service)) return false;
  const wasAlone = (volume: Storage): boolean =>
    hadOneWriter(tx, stored, service, volume, volumeHomeOf(tx, volume));
  if (hasOneTask(spec) && volumes.some(wasAlone)) return false;
  return decideSharing({
    standings: volumes.map((volume) => standingOf(scene, service, stored, volume)),
    isLikeCompose: scene.compose !== undefined,
    asksToSpread: asksToSpread(spec) || hasOwnFolders(stored),
  });
}

/**
 * True if replicas have written side by side, and the change takes back no label that allowed it.
 * A well-known database has had them by mistake.
 */
function mayComeBack(stored: Service | undefined, spec: ServiceSpec): boolean {
  if (!stored || !hasSeveralWriters(stored.spec) || databaseServedBy(spec)) return false;
  return allowsSeveralWriters(spec) || !allowsSeveralWriters(stored.spec);
}

function hadCommonFolder(tx: ReadTx, stored: Service | undefined): boolean {
  if (stored === undefined || !hasSeveralWriters(stored.spec)) return false;
  return writtenBy(stored).some(
    (one) => one.device?.startsWith("/") && !one.local?.perSlot && !isUntied(tx, one),
  );
}

function standingOf(
  { tx, compose, mountersOf }: Scene,
  { spec }: Described,
  stored: Service | undefined,
  { name }: Storage,
): Standing {
  const records = tx.by("mountRecord", "storage", name);
  // A split of a service that is gone holds for its successor.
  const isSplit = records.some(
    ({ state, service }) =>
      state === "spread" ||
      (state === "split" &&
        (service === spec.Name || tx.by("service", "name", service).length === 0)),
  );
  const had = stored && storagesOf(stored).some((one) => one.name === name) ? stored : undefined;
  const isAlone = had && hasOneTask(had.spec) && mostReplicas(had.spec) > 0;
  // Replicas that were scaled to one spread again, unless the label asks that they share.
  const spreadsAgain = isSpread(tx, name) && !allowsSeveralWriters(spec);
  if (had && (sharesHome(had.spec) || (isAlone && !spreadsAgain))) return "homed";
  if (isSplit) return "own-on-each-node";
  const home = tx.get("volumeHome", name);
  if (had && !hasOneTask(had.spec)) {
    const isTogether = binds(home) && !hasRunAway(tx, had, home) && !whyNotOnOneNode(spec);
    return isTogether ? "homed" : "own-on-each-node";
  }
  if (binds(home) && !had && maySplitUnnoted(tx, name, records)) return "own-on-each-node";
  if (binds(home) || isTiedVolume(home) || isFolderVolume(name)) return "homed";
  const others = mountersOf(name).filter((one) => one.spec.Name !== spec.Name);
  if (others.some((one) => one.storage.local && needsHome(one.spec, one.storage.local)))
    return "homed";
  const isOnOthers = others.some(
    (one) => tx.by("service", "name", one.spec.Name ?? "").length > 0 || asksToSpread(one.spec),
  );
  if (isOnOthers || records.some(({ state }) => state === "kept" || state === "left"))
    return "on-some-nodes";
  const { lists = NO_LISTS, found } = compose ?? {};
  const adopter = found?.Names.includes(name) ? found.NodeID : undefined;
  const isListed = [...tx.all("node")].some(({ id }) => id !== adopter && lists.has(id, name));
  return isListed ? "on-some-nodes" : "new";
}

/** A record that doesn't tell its writers notes no split, so only other nodes' volumes show one. */
function maySplitUnnoted(tx: ReadTx, name: string, records: readonly MountRecord[]): boolean {
  const kept = records.filter(({ state }) => state === "kept");
  if (kept.length === 0 || kept.some(({ writers }) => writers !== undefined)) return false;
  return tx
    .by("volumeCopy", "volume", name)
    .some(({ role, transferId, size }) => role === "other" && !transferId && size?.files !== 0);
}

/** True if volumes with `{{.Task.Slot}}` have homes that keep the replicas apart. */
function hasSlotsOnSeveralNodes(tx: ReadTx, { id, spec }: Described): boolean {
  if (!storagesOf({ id, spec }).some(({ local }) => local?.perSlot)) return false;
  const [first, ...others] = Array.from({ length: Math.min(mostTasks(spec), MAX_SLOTS) })
    .flatMap((_, at) => localVolumesOf(spec, id, at + 1).filter(({ perSlot }) => perSlot))
    .map(({ name }) => tx.get("volumeHome", name))
    .filter(binds);
  return others.some(({ nodeId }) => first && !isAt(first, nodeId, (one) => tx.get("node", one)));
}

/** True if each replica writes a folder of its node, which it would leave for a new volume's home. */
function hasOwnFolders(service: Service | undefined): boolean {
  if (service === undefined) return false;
  return storagesOf(service).some(
    ({ local }) => local?.folder && local.writes && !needsHome(service.spec, local),
  );
}

/** Says why one node can't run that many tasks of the service, and how it could. */
export function whyNotOnOneNode(
  spec: ServiceSpec,
  tasks: number = mostTasks(spec),
): string | undefined {
  const { MaxReplicas = 0 } = spec.TaskTemplate?.Placement ?? {};
  if (MaxReplicas > 0 && MaxReplicas < tasks)
    return `max_replicas_per_node is ${MaxReplicas}. Remove that limit`;
  const port = spec.EndpointSpec?.Ports?.find(
    ({ PublishMode, PublishedPort }) => PublishMode === "host" && PublishedPort,
  );
  return port && tasks > 1
    ? `only one task there can have the port ${port.PublishedPort} in host mode. Publish it in ingress mode`
    : undefined;
}

/** Says why the replicas would wait for their home for ever. */
export function misfitOf(
  tx: ReadTx,
  service: Described,
  tasks: number = mostTasks(service.spec),
): { readonly text: string; readonly ahead: string } | undefined {
  const why = sharesHome(service.spec) ? whyNotOnOneNode(service.spec, tasks) : undefined;
  const [volume] = why === undefined ? [] : sharableVolumes(tx, service);
  if (volume === undefined) return undefined;
  return {
    text: `${tasks} replicas share the volume ${volume.name}, so they run on one node, but ${why}`,
    ahead: `If each node may have a volume of its own instead, add the label ${VOLUME_LABEL.name}=anywhere`,
  };
}
