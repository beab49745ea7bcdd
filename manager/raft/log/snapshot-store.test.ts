import { existsSync, mkdtempSync, readdirSync, readlinkSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { AesGcmCipher } from "../../../shared/node/aes-gcm.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { NO_MEMBERS } from "../membership.ts";
import { MemoryDisk } from "../testing/memory-disk.ts";
import { NodeDisk } from "./adapters/node-disk.ts";
import type { Ciphers } from "./cipher.ts";
import { SnapshotStore } from "./snapshot-store.ts";

const cipher = new AesGcmCipher(1, new Uint8Array(32).fill(3));
const ciphers: Ciphers = { current: () => cipher, byId: () => cipher };
const confState = {
  voters: [1],
  learners: [],
  votersOutgoing: [],
  learnersNext: [],
  autoLeave: false,
};

function open(disk: MemoryDisk): Promise<SnapshotStore> {
  return SnapshotStore.open({ disk, dir: "snap", ciphers, rng: seededRng(1) });
}

async function write(store: SnapshotStore, index: number, chunks: readonly Uint8Array[]) {
  const writer = await store.create({ index, term: 2, confState, membership: NO_MEMBERS });
  for (const chunk of chunks) await writer.write(chunk);
  await writer.finish();
}

async function read(store: SnapshotStore, index: number): Promise<Uint8Array[]> {
  const reader = await store.read({ index, term: 2 });
  const chunks: Uint8Array[] = [];
  for await (const chunk of reader.chunks()) chunks.push(Uint8Array.from(chunk));
  await reader.close();
  return chunks;
}

const chunksArb = fc.array(fc.uint8Array({ maxLength: 2000 }), { maxLength: 8 });

test("a finished snapshot survives a crash, an unfinished one is discarded", () =>
  fc.assert(
    fc.property(chunksArb, fc.integer(), async (chunks, seed) => {
      const disk = new MemoryDisk();
      const store = await open(disk);
      await write(store, 5, chunks);
      const half = await store.create({ index: 9, term: 2, confState, membership: NO_MEMBERS });
      for (const chunk of chunks) await half.write(chunk);
      disk.crash(seededRng(seed));
      const again = await open(disk);
      expect(await again.list()).toEqual([{ index: 5, term: 2 }]);
      expect(await read(again, 5)).toEqual(chunks);
    }),
    { numRuns: 50 },
  ));

test("detects any flipped bit", () =>
  fc.assert(
    fc.property(
      chunksArb,
      fc.double({ min: 0, max: 0.9999, noNaN: true }),
      fc.nat({ max: 7 }),
      async (chunks, where, bit) => {
        const disk = new MemoryDisk();
        const store = await open(disk);
        await write(store, 5, chunks);
        const [name] = await disk.list("snap");
        const size = (await disk.readFile(`snap/${name}`))?.length ?? 0;
        const at = Math.floor(size * where);
        disk.flipBit(`snap/${name}`, at, bit);
        const outcome = await store.verify({ index: 5, term: 2 }).then(
          () => "intact",
          (error: unknown) => (error as { code: string }).code,
        );
        // Damage to the three zeros after a frame's kind is harmless.
        if (outcome === "intact") expect(await read(store, 5)).toEqual(chunks);
        else expect(outcome).toBe("DATA_LOSS");
      },
    ),
    { numRuns: 100 },
  ));

test("keeps a snapshot until its last reader has closed it", async () => {
  const disk = new MemoryDisk();
  const store = await open(disk);
  for (const index of [1, 2, 3]) await write(store, index, [Uint8Array.of(index)]);
  const reader = await store.read({ index: 1, term: 2 });
  await store.removeExcept((mark) => mark.index === 3);
  expect((await store.list()).map((mark) => mark.index)).toEqual([3, 1]);
  await reader.close();
  await store.removeExcept((mark) => mark.index === 3);
  expect((await store.list()).map((mark) => mark.index)).toEqual([3]);
});

test("leaves no file and needs no key after a snapshot that found no space", async () => {
  const disk = new MemoryDisk();
  const store = await open(disk);
  disk.setFreeBytes(0);
  await expect(write(store, 5, [])).rejects.toThrow("ENOSPC");
  expect([await disk.list("snap"), [...(await store.keyIds())]]).toEqual([[], []]);
});

test("closing the store closes the snapshots that are being written and read", async () => {
  const folder = mkdtempSync(`${tmpdir()}/skep-snapshots-`);
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const openFiles = () =>
    readdirSync("/proc/self/fd")
      .map((fd) => `/proc/self/fd/${fd}`)
      .filter((link) => existsSync(link) && readlinkSync(link).startsWith(folder));
  const disk = new NodeDisk(folder);
  const store = await SnapshotStore.open({ disk, dir: "snap", ciphers, rng: seededRng(1) });
  await write(store, 5, [new Uint8Array(10)]);
  await store.read({ index: 5, term: 2 });
  await store.create({ index: 9, term: 2, confState, membership: NO_MEMBERS });
  expect(openFiles()).toHaveLength(2);
  await store.close();
  await expect(write(store, 10, [])).rejects.toMatchObject({ code: "UNAVAILABLE" });
  expect(openFiles()).toEqual([]);
});
