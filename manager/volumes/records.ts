/** What the store says about a volume. A `VolumeView` answers the same from memory. */
import type {
  Cluster,
  Node,
  Service,
  VolumeBackup,
  VolumeCopy,
  VolumeHome,
  VolumeMove,
} from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { theCluster } from "../store/the-cluster.ts";
import type { ReadTx } from "../store/types.ts";
import { engineOf, isAt, isReachable, type NodeOf } from "./home.ts";
import { clusterWaits, waitsForHome } from "./policy.ts";
import { VolumeView } from "./volume-view.ts";

export interface VolumeRecords {
  readonly nodeOf: NodeOf;
  readonly restored: Cluster["restored"];
  /** What a recovered cluster has not got back. */
  readonly awaited: { has(name: string): boolean };
  nodes(): Iterable<Node>;
  homeOf(name: string): VolumeHome | undefined;
  backupOf(name: string): VolumeBackup | undefined;
  allBackups(): Iterable<VolumeBackup>;
  movesOf(name: string): readonly VolumeMove[];
  /** The services that keep the volume at a home, ordered by id. It leaves out finished jobs. */
  servicesOf(name: string): readonly Service[];
  /** True if each of those services has a running replica that would fill an empty volume. */
  isReplicated(name: string): boolean;
  /** True if the service's tasks wait for the home of their volumes. */
  waits(spec: ServiceSpec): boolean;
  /** Ordered by id. `copiesOf` in copies.ts adds those that only a move's record names. */
  recordedCopiesOf(name: string): readonly VolumeCopy[];
}

export function recordsOf(tx: ReadTx): VolumeRecords {
  let view: VolumeView | undefined;
  const viewOf = (): VolumeView => {
    view ??= VolumeView.of(tx);
    return view;
  };
  return {
    nodeOf: (id) => tx.get("node", id),
    get restored() {
      return [...tx.all("cluster")][0]?.restored;
    },
    awaited: { has: (name) => !!theCluster(tx)?.awaitedVolumes?.some((one) => one.name === name) },
    nodes: () => tx.all("node"),
    homeOf: (name) => tx.get("volumeHome", name),
    backupOf: (name) => tx.get("volumeBackup", name),
    allBackups: () => tx.all("volumeBackup"),
    movesOf: (name) => tx.by("volumeMove", "volume", name),
    servicesOf: (name) => viewOf().servicesOf(name),
    isReplicated: (name) => viewOf().isReplicated(name),
    waits: (spec) => waitsForHome(spec, clusterWaits(tx)),
    recordedCopiesOf: (name) => tx.by("volumeCopy", "volume", name),
  };
}

/** The home's node if that is up; else the ready node that its machine has become by joining again. */
export function keeperOf(records: VolumeRecords, home: VolumeHome): Node | undefined {
  const own = records.nodeOf(home.nodeId);
  if (isReachable(own)) return own;
  if ((own === undefined ? home.engine : engineOf(own)) === "") return undefined;
  return [...records.nodes()].find(
    ({ id, status }) => status.state === "ready" && isAt(home, id, records.nodeOf),
  );
}

export function isLost(records: VolumeRecords, home: VolumeHome): boolean {
  return home.fault !== undefined || keeperOf(records, home) === undefined;
}
