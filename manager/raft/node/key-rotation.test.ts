import { expect, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { KeyRing } from "../log/keyring.ts";
import { SnapshotStore } from "../log/snapshot-store.ts";
import { Wal } from "../log/wal.ts";
import { NO_MEMBERS } from "../membership.ts";
import type { SealingKey } from "../options.ts";
import { MemoryDisk } from "../testing/memory-disk.ts";
import { VirtualClock } from "../testing/virtual-clock.ts";
import { KeyRotation } from "./key-rotation.ts";

const unlock: SealingKey = { kind: "unlock-key", key: new Uint8Array(32).fill(9) };
const confState = {
  ...{ voters: [1], learners: [], votersOutgoing: [], learnersNext: [] },
  autoLeave: false,
};
const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

async function stateOn(disk: MemoryDisk, seal: SealingKey) {
  const keys = await KeyRing.open(disk, "raft", seal);
  const clock = new VirtualClock();
  const { wal, log } = await Wal.open({ disk, dir: "wal", ciphers: keys, clock });
  const rng = seededRng(1);
  const snapshots = await SnapshotStore.open({ disk, dir: "snap", ciphers: keys, rng });
  const stop = new AbortController();
  const { signal } = stop;
  const rotation = new KeyRotation({
    ...{ keys, wal, snapshots, clock, signal, logger: silentLogger },
  });
  const retired = async (): Promise<void> => {
    rotation.retireOldKeys();
    await clock.until(() => keys.byId(1) === undefined, 1_000, "the old key is gone");
  };
  return { keys, wal, log, snapshots, rotation, retired, clock, stop };
}

async function copyOf(disk: MemoryDisk, dirs = ["raft", "wal", "snap"]): Promise<MemoryDisk> {
  const copy = new MemoryDisk();
  for (const dir of dirs) {
    for (const name of await disk.list(dir)) {
      const file = await copy.open(`${dir}/${name}`, "create");
      await file.write([(await disk.readFile(`${dir}/${name}`)) ?? new Uint8Array(0)], 0);
    }
  }
  return copy;
}

test("old keys open neither the log nor snapshots once autolock is on", async () => {
  const disk = new MemoryDisk();
  const { wal, snapshots, rotation, retired, keys } = await stateOn(disk, { kind: "local" });
  const write = async (index: number, text: string): Promise<void> => {
    const entry = { term: 1, index, type: 0 as const, data: encode(text) };
    await wal.append([{ kind: "entry", entry }]);
  };
  await write(1, "old");
  const thief = await copyOf(disk);

  // An unfinished snapshot has the new key, too.
  await write(2, "the new unlock key");
  const late = await snapshots.create({ index: 2, term: 1, confState, membership: NO_MEMBERS });
  await late.write(encode("the new unlock key"));
  await rotation.change({ kind: "rotate", sealingKey: unlock });
  await rotation.change({ kind: "settle" });
  await write(3, "new");
  await late.finish();
  await retired();

  // The attacker has the old key ring and the current files.
  const now = await copyOf(disk, ["wal", "snap"]);
  for (const name of ["keyring.json", "keyring.key"]) {
    const file = await now.open(`raft/${name}`, "create");
    await file.write([(await thief.readFile(`raft/${name}`)) ?? new Uint8Array(0)], 0);
  }
  const stolen = await KeyRing.open(now, "raft", { kind: "local" });
  expect(stolen.byId(1)).toBeDefined();
  for (const name of await now.list("wal")) {
    const only = await copyOf(now, ["raft"]);
    const file = await only.open(`wal/${name}`, "create");
    await file.write([(await now.readFile(`wal/${name}`)) ?? new Uint8Array(0)], 0);
    const opened = Wal.open({
      ...{ disk: only, dir: "wal" },
      ciphers: stolen,
      clock: new VirtualClock(),
    });
    await expect(opened, name).rejects.toThrow("needs data key 2");
  }
  expect((await snapshots.list()).length).toBe(1);
  expect([...(await snapshots.keyIds()), ...wal.keyIds]).toEqual([2, 2]);
  expect(keys.byId(1)).toBeUndefined();

  await wal.close();
  const again = await stateOn(disk, unlock);
  const texts = again.log.entries.map(({ data }) => new TextDecoder().decode(data));
  expect(texts).toEqual(["old", "the new unlock key", "new"]);
  await expect(again.snapshots.verify({ index: 2, term: 1 })).resolves.toMatchObject({ index: 2 });
});

test("retires old keys after a crash interrupted the rotation", async () => {
  const disk = new MemoryDisk();
  const { wal, keys } = await stateOn(disk, { kind: "local" });
  await wal.append([{ kind: "entry", entry: { term: 1, index: 1, type: 0, data: encode("a") } }]);
  await keys.rotate(unlock);
  await wal.roll();
  await wal.close();
  const again = await stateOn(disk, unlock);
  expect([...again.wal.keyIds]).toEqual([1, 2]);
  await again.retired();
  expect([[...again.wal.keyIds], again.keys.byId(1)]).toEqual([[2], undefined]);
});

test("keeps the open segment's key if the manager stops during a rotation", async () => {
  const disk = new MemoryDisk();
  const { wal, keys, rotation, clock, stop } = await stateOn(disk, { kind: "local" });
  await keys.rotate(unlock);
  rotation.retireOldKeys();
  await Promise.resolve();
  stop.abort();
  await wal.close();
  await clock.run(1_000);
  expect([...(await stateOn(disk, unlock)).wal.keyIds]).toEqual([1]);
});
