/**
 * Opens the files that earlier releases left on a node, and gives today's files to the last release.
 * Each release's skepd wrote testdata/node-files for a process task whose shim was then killed.
 */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { beforeAll, describe, expect, test } from "vitest";
import { listingOf } from "../../agent/features/volume-backups/restic-output.ts";
import { DeclaredVolumes } from "../../agent/images/declared-volumes-driver.ts";
import { FileNetworkDb } from "../../agent/network/network-db-driver.ts";
import { parseUpdate } from "../../agent/network/parse-rows.ts";
import { readState, writeState } from "../../agent/node/adapters/state-file.ts";
import { observedFrom } from "../../agent/runtime/process/observed.ts";
import { isKept, readDocument } from "../../agent/runtime/process/task-folder-driver.ts";
import { NO_SETTINGS } from "../../agent/runtime/runtime-volumes.ts";
import { FileTaskDb } from "../../agent/task/task-db-driver.ts";
import { HOST_DISK } from "../../agent/volumes/folder-driver.ts";
import { Records } from "../../agent/volumes/records-driver.ts";
import { migrateMoveDigest } from "../../shared/domain/migration/move-digest.ts";
import { LAST_RELEASE, releaseUnavailable } from "../lib/release.ts";
import { tempFolder } from "../lib/temp-folder.ts";
import { loadReleased } from "./released-code.ts";

const WRITERS = ["0.1.0", "0.2.0", "0.4.0"];
const { signal } = new AbortController();

const complain = (_fields: object, message: string): never => {
  throw new Error(message);
};
const logger = { warn: complain, error: complain };

function filesOf(release: string): string {
  const folder = tempFolder();
  const source = fileURLToPath(new URL(`testdata/node-files/${release}`, import.meta.url));
  cpSync(source, folder, { recursive: true });
  return folder;
}

/** @param addresses those of the default device */
function stateIn(stateDir: string, addresses: readonly string[] = []) {
  const interfaces = () => addresses.map((address) => ({ interface: "eth0", address }));
  return readState({ stateDir, interfaces, defaultAdvertiseAddr: "eth0" });
}

const jsonIn = (...path: string[]) => JSON.parse(readFileSync(join(...path), "utf8"));

describe.each(WRITERS)("a node of %s", (release) => {
  test("keeps its cluster and addresses", async () => {
    const folder = filesOf(release);
    const { version: _, ...stored } = jsonIn(folder, "state.json");
    const { state } = await stateIn(folder);
    expect(state).toEqual({ devices: {}, localAddrs: [], ...stored });
  });

  test("keeps its task and the task's spec", async () => {
    const { specs, tasks } = await new FileTaskDb(filesOf(release), logger).load();
    expect([...specs.values()]).toMatchObject([{ spec: { Name: "db" }, networks: [] }]);
    expect([...tasks.values()]).toMatchObject([
      { status: { state: "failed", reason: { kind: "exit" } } },
    ]);
  });

  test("knows the network host of each member", async () => {
    const updates = await new FileNetworkDb(filesOf(release), logger).load();
    const members = updates.flatMap((one) => parseUpdate(one, () => undefined).update.members);
    expect(members.length).toBeGreaterThan(0);
    for (const { networkHost } of members) expect(networkHost).toMatch(/^[\w-]+\/\d+$/);
  });

  test("knows that its process went down, and did not exit", async () => {
    const folder = join(filesOf(release), "process");
    const [launch, started, exit] = await Promise.all(
      ["launch.json", "state.json", "exit.json"].map((name) => readDocument(folder, name)),
    );
    expect(observedFrom(launch.taskId, { launch, started, exit }, "none")).toMatchObject({
      state: "exited",
      engineEndedSince: true,
    });
  });
});

test("an address of 0.2.0 follows the default device only if that device has it", async () => {
  const folder = filesOf("0.2.0");
  const [own] = jsonIn(folder, "state.json").advertiseAddr.split(":");
  const devicesWith = async (addresses: string[]) =>
    (await stateIn(folder, addresses)).state.devices;
  expect(await devicesWith(["fe80::1", own])).toEqual({ advertiseAddr: "eth0" });
  expect(await devicesWith(["10.0.0.1"])).toEqual({});
});

test("a team's task of 0.4.0 still gets only a volume that Skep has made", async () => {
  const folder = filesOf("0.4.0");
  const file = join(folder, "tasks.jsonl");
  const ofTeam = readFileSync(file, "utf8").replace('"networks":[]}', '"newVolumeMounts":[0],$&');
  writeFileSync(file, ofTeam);
  // The first start rewrites the file.
  await new FileTaskDb(folder, logger).load();
  const [{ assigned }] = (await new FileTaskDb(folder, logger).load()).tasks.values();
  expect(assigned.volumeOwners).toMatchObject({ 0: { owner: "", identities: ["task:*"] } });
});

test("a process of 0.1.0 has no shim, and its command never starts again unconfined", async () => {
  const folder = join(filesOf("0.1.0"), "process");
  const bootId = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  expect(isKept({ ...(await readDocument(folder, "state.json")), bootId })).toBe(false);
  expect(await readDocument(folder, "launch.json")).toEqual({
    ...jsonIn(folder, "launch.json"),
    root: null,
    argv: ["/bin/false"],
  });
});

test.each(["launch.json", "state.json"])("a process of 0.2.0 keeps its %s", async (name) => {
  const folder = join(filesOf("0.2.0"), "process");
  expect(await readDocument(folder, name)).toEqual(jsonIn(folder, name));
});

test("an old copy of 0.3.0 has no settings, and a later one keeps its own", async () => {
  const dataRoot = tempFolder();
  mkdirSync(join(dataRoot, "volume-transfers/old"), { recursive: true });
  writeFileSync(join(dataRoot, "volume-transfers/old/t1"), '{"volume":"db","folderId":"12:34"}');
  const records = new Records(dataRoot, HOST_DISK);
  const record = { volume: "db", folderId: "12:34", settings: NO_SETTINGS };
  expect(await records.read("old", "t1")).toEqual(record);
  const later = { ...record, settings: { labels: { team: "shop" }, options: {} } };
  await records.write("old", "t2", later);
  expect(await records.read("old", "t2")).toEqual(later);
});

test.each([
  ["0.3.0", "", {}],
  [
    "0.4.0",
    ",skep-files=2,skep-dump=7:a.sql,skep-sound",
    { files: 2, dumps: { "a.sql": 7 }, isSound: true },
  ],
])("lists a restic snapshot with the tags of %s", (_release, more, measures) => {
  const [id, series] = ["a".repeat(64), "k".repeat(25)];
  const tags = `skep-series=${series},skep-bytes=9${more}`.split(",");
  expect(listingOf([{ id, time: "2026-01-01T00:00:00Z", tags }]).finished).toEqual([
    {
      id,
      original: id,
      takenMs: Date.UTC(2026, 0),
      series,
      bytes: 9,
      dumps: {},
      isSound: false,
      ...measures,
    },
  ]);
});

test("a move of 0.3.0 counts as one of a service without secrets and configs", () => {
  expect(migrateMoveDigest("5c1f09ab", "none")).toBe("5c1f09ab:none");
  expect(migrateMoveDigest(":77e0c3d2", "none")).toBe(":77e0c3d2");
});

describe.skipIf(releaseUnavailable(LAST_RELEASE))(`after a rollback, ${LAST_RELEASE}`, () => {
  let released: Awaited<ReturnType<typeof loadReleased>>;
  beforeAll(async () => {
    released = await loadReleased(
      "agent",
      "node/adapters/state-file.ts",
      "task/task-db-driver.ts",
      "network/network-db-driver.ts",
      "volumes/records-driver.ts",
      "volumes/survey-driver.ts",
    );
  });

  test.each(WRITERS)(
    "reads the files of %s that this release has written again",
    async (release) => {
      const [old, folder] = [filesOf(release), tempFolder()];
      const { state } = await stateIn(old);
      await writeState(folder, state);
      const options = { stateDir: folder, interfaces: () => [], defaultAdvertiseAddr: "eth0" };
      expect(await released.readState(options)).toEqual({ kind: "present", state });

      // Loading rewrites the file.
      const tasks = await new FileTaskDb(old, logger).load();
      expect(await new released.FileTaskDb(old, logger).load()).toEqual(tasks);

      const loaded = await new FileNetworkDb(old, logger).load();
      const updates = loaded.map((one) => parseUpdate(one, () => undefined).update);
      const networks = new FileNetworkDb(folder, logger);
      for (const update of updates) networks.save(update, () => update);
      await networks.flush();
      expect(await new released.FileNetworkDb(folder, logger).load()).toEqual(updates);
    },
  );

  test("takes no file for data that this release has recognized as an image's", async () => {
    const [dataRoot, path] = [tempFolder(), tempFolder()];
    execFileSync("touch", ["-d", "2001-01-01", join(path, "seed")]);
    // A ctime has fractions of a millisecond, and the note's time has none.
    await sleep(2);
    const volumes = new DeclaredVolumes({ dataRoot });
    volumes.follow({ call: async () => ({ Mountpoint: path }) }, Date.now, {});
    const ofEmptyFile = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";
    expect(await volumes.recognize("db", new Map([["seed", ofEmptyFile]]), signal)).toBe(true);

    const seeding = await new released.Records(dataRoot, HOST_DISK).read("seeded", "db");
    const hasData = async (): Promise<boolean> =>
      (await released.survey({ root: "", path, subpath: "", seeding }, signal)).hasData;
    expect(await hasData()).toBe(false);
    writeFileSync(join(path, "row"), "1");
    expect(await hasData()).toBe(true);
  });
});
