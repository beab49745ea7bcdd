/** Writes the raft state of a new cluster from an older cluster's image. */
import { EMPTY_CONF_STATE } from "raft-ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import type { Rng } from "../../../shared/util/rng.ts";
import { applyMemberChange, NO_MEMBERS } from "../membership.ts";
import type { SealingKey } from "../options.ts";
import type { Disk } from "./disk.ts";
import { KeyRing } from "./keyring.ts";
import { newRaftId, RAFT_DIR, SNAPSHOT_DIR, WAL_DIR } from "./raft-folders.ts";
import { SnapshotStore } from "./snapshot-store.ts";
import { readIdentity, removeLeftovers, writeIdentity } from "./stored-state.ts";
import { Wal } from "./wal.ts";

export interface ImageFoundation {
  readonly disk: Disk;
  readonly clock: Parameters<typeof Wal.open>[0]["clock"];
  readonly rng: Rng;
  readonly nodeId: string;
  readonly clusterId: string;
  readonly advertiseAddr: string;
  readonly sealingKey: SealingKey;
  /** The image's own index may be lower. */
  readonly index: number;
  readonly term: number;
  readonly chunks: Iterable<Uint8Array>;
  /** The feature level that the image uses. */
  readonly level: number;
}

/** The identity is written last, so that an interrupted attempt does not count. */
export async function foundFromImage(options: ImageFoundation): Promise<void> {
  const { disk, clock, rng, nodeId, clusterId, index, term, level } = options;
  await disk.makeDir(RAFT_DIR);
  const known = await readIdentity(disk, RAFT_DIR);
  if (known !== undefined) {
    const message = `there is raft state of cluster ${known.clusterId} already`;
    throw new ClusterError("FAILED_PRECONDITION", message);
  }
  await removeLeftovers(disk, [WAL_DIR, SNAPSHOT_DIR, RAFT_DIR]);
  const ciphers = await KeyRing.open(disk, RAFT_DIR, options.sealingKey);
  const raftId = newRaftId(rng);
  const member = { raftId, nodeId, addr: options.advertiseAddr, raftPort: 0 };
  const confState = { ...EMPTY_CONF_STATE, voters: [raftId] };
  const membership = applyMemberChange(NO_MEMBERS, { kind: "add-voter", member });
  const snapshots = await SnapshotStore.open({ disk, dir: SNAPSHOT_DIR, ciphers, rng });
  const writer = await snapshots.create({ index, term, confState, membership });
  for (const chunk of options.chunks) await writer.write(chunk);
  await writer.finish();
  const { wal } = await Wal.open({ disk, dir: WAL_DIR, ciphers, clock });
  await wal.append([
    { kind: "hard-state", term, vote: 0, commit: index },
    { kind: "snapshot-restored", index, term },
  ]);
  await wal.close();
  await writeIdentity(disk, RAFT_DIR, { clusterId, nodeId, raftId, peers: [], level });
}
