import { type Entry, MessageType, newMessage } from "raft-ts";
import { expect, test } from "vitest";
import { FEATURE_LEVEL } from "../../../shared/domain/feature-level.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { raisingEntry } from "../../store/entry-level.ts";
import { STORE_FORMAT } from "../../store/format.ts";
import { MemoryDisk } from "../testing/memory-disk.ts";
import { SimCluster } from "../testing/sim-cluster.ts";
import { peerFault } from "./entry-fault.ts";
import { LevelMark } from "./level-mark.ts";
import type { SnapshotStore } from "./snapshot-store.ts";
import { loadState, readIdentity, writeIdentity } from "./stored-state.ts";

const IDENTITY = { clusterId: "c", nodeId: "m1", raftId: 7, peers: [] };
const entryOf = (data: Uint8Array): Entry => ({ index: 1, term: 1, type: 0, data });
const LATER = FEATURE_LEVEL + 1;
const raising = (level: number): Entry => entryOf(raisingEntry(level, new Uint8Array(0)));

test("only the first entry of a higher level changes the identity file", async () => {
  const disk = new MemoryDisk();
  await writeIdentity(disk, "raft", IDENTITY);
  const mark = new LevelMark(disk, IDENTITY, STORE_FORMAT);
  expect(mark.before([entryOf(new Uint8Array(0))])).toBeUndefined();
  await mark.before([raising(3)])?.();
  expect(await readIdentity(disk, "raft")).toEqual({ ...IDENTITY, level: 3 });
  expect(mark.before([raising(3)])).toBeUndefined();
});

test("a manager does not start on data of a later level", async () => {
  const cluster = new SimCluster(1);
  await cluster.grow(1);
  const manager = await cluster.leader();
  manager.crash();
  const identity = (await readIdentity(manager.disk, "raft")) ?? expect.unreachable();
  await writeIdentity(manager.disk, "raft", { ...identity, level: LATER });
  await expect(cluster.restart(manager)).rejects.toThrow(
    `the raft state uses feature level ${LATER}`,
  );
});

test("an entry of a later level is taken neither from a peer nor from the disk", async () => {
  const [entries, hardState] = [[raising(LATER)], { term: 1, vote: 0, commit: 0 }];
  const words = `entry 1 of term 1 needs feature level ${LATER}`;
  const append = newMessage({ type: MessageType.App, to: 7, term: 1, entries });
  const status = { id: 7, hardState, role: "follower", lastIndex: 0 } as const;
  expect(peerFault(append, status, STORE_FORMAT)).toContain(words);
  // A log without marks opens no snapshot.
  const none = {} as SnapshotStore;
  const loading = loadState({ entries, hardState, marks: [] }, none, silentLogger, STORE_FORMAT);
  await expect(loading).rejects.toThrow(words);
});
