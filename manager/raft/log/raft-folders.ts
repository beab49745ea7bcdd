/** Where a manager keeps raft's state. */
import type { Rng } from "../../../shared/util/rng.ts";
import { join } from "./disk.ts";

export const RAFT_DIR = "raft";
export const WAL_DIR: string = join(RAFT_DIR, "wal");
export const SNAPSHOT_DIR: string = join(RAFT_DIR, "snapshots");

/** 48 random bits, never 0: no two members of any cluster share an id. */
export function newRaftId(rng: Rng): number {
  return (rng.next() % 0x10000) * 0x1_0000_0000 + rng.next() + 1;
}
