import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { expect, onTestFinished, test } from "vitest";
import { utf8Bytes } from "../../../shared/domain/api/json-bytes.ts";
import { decodeNodeDescription } from "../../../shared/domain/gen/objects.ts";
import { SKEP_VERSION } from "../../../shared/domain/version.ts";
import { surplusOf } from "../../../shared/features/cluster-backups/local-backup.ts";
import { backupChunks } from "../../../shared/node/backup-file.ts";
import { LocalBackupFiles } from "../../../shared/node/local-backups.ts";
import { silentLogger as logger } from "../../../shared/util/logger.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { newNode } from "../../ca/issuance.ts";
import { clusterForTest } from "../../gateway/testing/gateway.ts";
import { imageChunks, readImage } from "../../store/image.ts";
import { newMeta } from "../../store/new-meta.ts";
import { storeForTest } from "../../store/testing.ts";
import { LocalBackups } from "./local-backups-loop.ts";
import { firstIndex } from "./restore-driver.ts";

const NONE = new Uint8Array();
const EMPTY = decodeNodeDescription({});
const keyOf = (byte: number) => new Uint8Array(32).fill(byte);
const rotation = (key: Uint8Array) => ({ kind: "rotate", sealingKey: { kind: "unlock-key", key } });

async function managerForTest() {
  const { store } = storeForTest();
  const [stateDir, clock, cluster] = [tempFolder(), new HandClock(), clusterForTest()];
  const files = new LocalBackupFiles(stateDir);
  const start = (unlockKey: Uint8Array) => {
    const own = { stateDir, nodeId: "n", clusterId: cluster.id, unlockKey, intervalMs: 1_000 };
    const backups = new LocalBackups({ ...own, store, clock, logger });
    backups.follow({ status: () => ({ term: 1, applied: 1, commit: 1 }) });
    onTestFinished(() => backups.close());
    return backups;
  };
  const backups = start(NONE);
  const secret = { id: "s", meta: newMeta(), spec: { Name: "s" }, data: utf8Bytes("sesame") };
  await store.update((tx) => {
    tx.create("cluster", cluster);
    tx.create("secret", secret);
    tx.create("node", { ...newNode("n", "manager", "active", { addr: "" }), meta: newMeta() });
  });
  await clock.advance(1_000);
  await expect.poll(() => files.list()).toHaveLength(1);
  const [{ Name }] = await files.list();
  const read = async (key: Uint8Array, name = Name) =>
    readImage(backupChunks(await files.open(name, key)));
  return { store, clock, files, backups, start, read, Name, folder: join(stateDir, "backups") };
}

/** Leaves the state as a release wrote it that lacks the base level. */
async function lowerLevel(store, level: number): Promise<void> {
  const state = await readImage(Readable.from(store.image().chunks()));
  state.level = level;
  await store.restore(
    store.view((tx) => tx.index),
    Readable.from(imageChunks(state.freeze())),
  );
}

test("a backup is encrypted, and its damage is noticed", async () => {
  const { read, Name, folder } = await managerForTest();
  expect(Buffer.from((await read(NONE)).get("secret", "s").data).toString()).toBe("sesame");
  for (const file of readdirSync(folder))
    expect(readFileSync(join(folder, file)).includes("sesame")).toBe(false);
  await expect(read(NONE, "../backups/x")).rejects.toThrow("no local backup");
  const bytes = readFileSync(join(folder, `${Name}.data`));
  bytes[bytes.length >> 1] ^= 1;
  writeFileSync(join(folder, `${Name}.data`), bytes);
  await expect(read(NONE)).rejects.toThrow("is damaged");
});

test.each([
  ["old", 1, 2],
  ["new", 2, 1],
])("after a crash in a rotation, only the certificate's %s key opens it", async (_, kept, gone) => {
  const { backups, start, read } = await managerForTest();
  await backups.changeKeys(rotation(keyOf(1)));
  await backups.changeKeys({ kind: "settle" });
  await expect(read(NONE)).rejects.toThrow("it needs the unlock key");
  await backups.changeKeys(rotation(keyOf(2)));
  await backups.close();
  await start(keyOf(kept)).close();
  expect((await read(keyOf(kept))).count("secret")).toBe(1);
  await expect(read(keyOf(gone))).rejects.toThrow("the unlock key is wrong");
});

test.each(["0.7.0", "0.4.0"])(
  "the backup from before an upgrade from %s lacks what the new version writes next",
  async (from) => {
    const { store, files, backups, read } = await managerForTest();
    for (const skepVersion of [from, SKEP_VERSION]) {
      await store.update((tx) => {
        const node = tx.get("node", "n");
        tx.update("node", { ...node, description: { ...EMPTY, skepVersion } });
      });
      if (skepVersion === "0.4.0") await lowerLevel(store, 4);
      backups.keepTooOld();
    }
    await store.update((tx) => tx.remove("secret", "s"));
    await expect.poll(() => files.list()).toHaveLength(2);
    await backups.close();
    const [, { Name, UpgradeFrom }] = await files.list();
    expect([UpgradeFrom, (await read(NONE, Name)).count("secret")]).toEqual([from, 1]);
  },
);

test("a second restore, of an earlier backup, goes on after the backups of the first", async () => {
  const stateDir = tempFolder();
  const Index = await firstIndex(stateDir, { clusterId: "c", index: 900 });
  const facts = { Name: "first-try", ClusterID: "c", Index, Time: new Date(0).toISOString() };
  const bytes = Readable.from([utf8Bytes("state")]);
  await new LocalBackupFiles(stateDir).add(facts, bytes, [NONE], new AbortController().signal);
  expect(await firstIndex(stateDir, { clusterId: "c", index: 100 })).toBeGreaterThan(Index);
  expect(await firstIndex(stateDir, { clusterId: "other", index: 100 })).toBeLessThan(Index);
});

test("the newest backups stay, one of each of three earlier days, and those of upgrades", () => {
  const hourly = Array.from({ length: 6 * 24 }, (_, hour) => ({
    Time: new Date(Date.UTC(2026, 0, 1, hour)).toISOString(),
    ...(hour === 0 && { UpgradeFrom: "0.4.0" }),
  }));
  let kept = [];
  for (const next of hourly) {
    const surplus = surplusOf([...kept, next]);
    kept = [...kept, next].filter((one) => !surplus.includes(one));
  }
  const times = "01T00 03T23 04T23 05T23 06T21 06T22 06T23";
  expect(kept.map(({ Time }) => Time.slice(8, 13)).join(" ")).toBe(times);
});

test("a manager knows that its backups fail, until one is written", async () => {
  const { store, clock, backups, folder } = await managerForTest();
  await backups.changeKeys({ kind: "settle" });
  const told = [];
  backups.onError(() => told.push(backups.error));
  rmSync(folder, { recursive: true });
  writeFileSync(folder, "");
  await store.update((tx) => tx.remove("secret", "s"));
  const later = () => clock.advance(60_000).then(() => told.at(-1));
  await expect.poll(later).toContain("ENOTDIR");
  rmSync(folder);
  await expect.poll(later).toBeUndefined();
  expect(readdirSync(folder)).toHaveLength(2);
});
