/** What the store says about a volume. A `VolumeView` answers the same from memory. */
import type {
  Cluster,
  VolumeBackup,
  VolumeCopy,
  VolumeHome,
  VolumeMove,
} from "../../shared/domain/objects.ts";
import type { ReadTx } from "../store/types.ts";
import type { NodeOf } from "./home.ts";

export interface VolumeRecords {
  readonly nodeOf: NodeOf;
  readonly restored: Cluster["restored"];
  homeOf(name: string): VolumeHome | undefined;
  backupOf(name: string): VolumeBackup | undefined;
  movesOf(name: string): readonly VolumeMove[];
  /** Ordered by id. `copiesOf` in copies.ts adds those that only a move's record names. */
  recordedCopiesOf(name: string): readonly VolumeCopy[];
}

export function recordsOf(tx: ReadTx): VolumeRecords {
  return {
    nodeOf: (id) => tx.get("node", id),
    get restored() {
      return [...tx.all("cluster")][0]?.restored;
    },
    homeOf: (name) => tx.get("volumeHome", name),
    backupOf: (name) => tx.get("volumeBackup", name),
    movesOf: (name) => tx.by("volumeMove", "volume", name),
    recordedCopiesOf: (name) => tx.by("volumeCopy", "volume", name),
  };
}
