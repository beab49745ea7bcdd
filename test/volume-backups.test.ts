/** The leader's side of backups, on virtual time. The test answers the orders in the nodes' place. */
import { beforeEach, describe, expect, test } from "vitest";
import { parseAction } from "../manager/api/action.ts";
import { removeFile } from "../manager/control/file-writes.ts";
import { FEATURES } from "../manager/features.ts";
import { backupFindings } from "../manager/problems/backups.ts";
import { addVersion } from "../manager/secret-rollouts/versions.ts";
import { newMeta } from "../manager/store/new-meta.ts";
import { DutyViews } from "../manager/topics/duty-views.ts";
import { VOLUME_BACKUPS } from "../manager/volume-backups/feature.ts";
import { backupMetrics } from "../manager/volume-backups/metrics.ts";
import { utf8Bytes } from "../shared/domain/json-bytes.ts";
import { newId } from "../shared/ids.ts";
import { silentLogger } from "../shared/logger.ts";
import { seededRng } from "../shared/rng.ts";
import { BACKUPS } from "../shared/volumes/backups-topic.ts";
import { mounting, VolumeCluster } from "./lib/volume-cluster.ts";

const HOUR_MS = 3_600_000;
const SNAPSHOT = "5c1f09ab".repeat(8);
const LABELS = {
  "skep.backup": "0 3 * * *",
  "skep.backup.repository": "url",
  "skep.backup.password": "password",
};

let cluster: VolumeCluster;
let lead: AbortController;
let views: DutyViews;
let orders: Map<string, Map<string, object>>;
let reports: Map<string, Map<string, object>>;
let onReport: (nodeId: string) => void;
const rng = seededRng(3);

function elect(): void {
  lead?.abort();
  lead = new AbortController();
  views = new DutyViews();
  const open = (_topic, onChange) => {
    onReport = onChange;
    return {
      order: (byNode) => {
        orders = byNode;
      },
      reportsOf: (nodeId) => reports.get(nodeId),
    };
  };
  const { store, clock } = cluster;
  const ports = { store, clock, rng, logger: silentLogger, topics: { open }, views };
  VOLUME_BACKUPS.actingDuty(ports, lead.signal);
}

function createSecret(Name: string, text: string): Promise<void> {
  const secret = { id: newId(rng), meta: newMeta(), spec: { Name }, data: utf8Bytes(text) };
  return cluster.store.update((tx) => tx.create("secret", secret));
}

async function act(action: string, document: object): Promise<object> {
  const argumentsJson = utf8Bytes(JSON.stringify(document));
  const run = parseAction([VOLUME_BACKUPS.clusterActions], { action, argumentsJson });
  const now = cluster.clock.now();
  const context = { now, views, newId: () => newId(rng) };
  const { answer } = await cluster.store.update((tx) => run(tx, now, context));
  await cluster.clock.advance(1);
  return answer;
}

const ordered = () =>
  [...orders].flatMap(([nodeId, rows]) => [...rows].map(([key, one]) => ({ nodeId, key, ...one })));

async function report(document: object, from = ordered()[0].nodeId): Promise<void> {
  reports.set(from, new Map([[ordered()[0].key, BACKUPS.parseReport(document, "")]]));
  onReport(from);
  await cluster.clock.advance(1);
}

function succeed(from?: string, { id = SNAPSHOT, bytes = 2048, drops } = {}): Promise<void> {
  const takenMs = cluster.clock.now();
  const snapshots = ordered()[0].volumes.map(({ series }) => ({
    id,
    takenMs,
    bytes,
    series,
  }));
  return report({ state: "done", snapshots, ...(drops && { drops }), pausedMs: 900 }, from);
}

const summary = () => cluster.list().find(({ Name }) => Name === "data").Backup;
const metric = (name: string) =>
  cluster.store
    .view((tx) => backupMetrics(tx, cluster.clock.now()))
    .find((family) => family.name === `skep_volume_backup_${name}`)?.samples[0]?.value;

const problems = () =>
  cluster.store
    .view((tx) => backupFindings({ tx, now: cluster.clock.now() }))
    .map(({ title, cause, next }) => `${title}. ${cause} ${next.command}`);

async function backUp(outcome?: object): Promise<void> {
  await act("back-up-volume", { Name: "data" });
  await succeed(undefined, outcome);
}

async function setSecret(name: string, text: string): Promise<void> {
  await cluster.store.update((tx) => {
    const [stored] = tx.by("secret", "name", name);
    const next = { ...stored, data: utf8Bytes(text) };
    addVersion(tx, "secret", stored, next, { id: newId(rng), now: cluster.clock.now() });
  });
}

async function deploy(Labels: object = {}, volumes = ["data"]): Promise<string> {
  await cluster.create("db", mounting(volumes, { Labels: { ...LABELS, ...Labels } }));
  await cluster.run();
  return cluster.nodeOf("db");
}

beforeEach(async () => {
  cluster = await VolumeCluster.start();
  [orders, reports] = [new Map(), new Map()];
  await createSecret("url", "/mnt/b");
  await createSecret("password", "first");
  elect();
});

describe("a schedule", () => {
  test("gives only the home the secrets, and only until the outcome is stored", async () => {
    const home = await deploy({}, ["data", "wal"]);
    expect(ordered()).toEqual([]);
    await cluster.clock.advance(3 * HOUR_MS);
    const volumes = ["data", "wal"].map((name) => ({
      name,
      identity: cluster.machine(home).volumes.get(name),
      access: { location: `/mnt/b/${name}`, password: "first" },
    }));
    expect(ordered()).toMatchObject([{ nodeId: home, pauseMs: 60_000, volumes }]);
    await succeed();
    expect(ordered()).toEqual([]);
    expect(summary()).toMatchObject({
      Last: { Snapshot: SNAPSHOT, Bytes: 2048 },
      IsRunning: false,
    });
    expect(cluster.events.filter(({ name }) => name === "data")).toEqual([
      { name: "data", backup: "started" },
      { name: "data", backup: "complete", snapshot: "5c1f09ab" },
    ]);
    await cluster.clock.advance(HOUR_MS);
    expect([metric("age_seconds"), metric("size_bytes")]).toEqual([expect.closeTo(3600, 0), 2048]);
  });

  test("makes up for the times that a home has missed with one backup", async () => {
    const home = await deploy();
    await cluster.setState(home, "down");
    await cluster.clock.advance(10 * HOUR_MS);
    expect(ordered()).toEqual([]);
    expect(metric("overdue_seconds")).toBeGreaterThan(7 * 3600);
    await cluster.setState(home, "ready");
    await cluster.run();
    await succeed();
    await cluster.run();
    expect([ordered(), metric("overdue_seconds")]).toEqual([[], 0]);
  });

  test("tries a failed backup four times more, and then at its next time", async () => {
    const home = await deploy();
    await cluster.clock.advance(3 * HOUR_MS);
    for (const minutes of [1, 5, 15, 60]) {
      await report({ state: "failed", message: "wrong\npassword" });
      await cluster.clock.advance(minutes * 60_000 - 30_000);
      expect(ordered()).toEqual([]);
      await cluster.clock.advance(60_000);
    }
    await report({ state: "failed", message: "wrong\npassword" });
    await cluster.clock.advance(22 * HOUR_MS);
    expect(ordered()).toEqual([]);
    await cluster.clock.advance(HOUR_MS);
    expect([summary().Error, metric("failures")]).toEqual([`host-${home}: wrong password`, 5]);
    await succeed();
    expect([summary().Error, metric("failures")]).toEqual([undefined, 0]);
  });

  test("follows a clock that was set back", async () => {
    cluster.clock.set(100 * 24 * HOUR_MS);
    await deploy();
    cluster.clock.set(-100 * 24 * HOUR_MS);
    await cluster.clock.advance(3 * HOUR_MS);
    expect(ordered()).toHaveLength(1);
  });
});

describe("a run", () => {
  test("has the same order at a new leader, which stores its outcome", async () => {
    await deploy();
    await act("back-up-volume", { Name: "data" });
    const before = ordered();
    orders = new Map();
    elect();
    await cluster.clock.advance(1);
    expect(ordered()).toEqual(before);
    await succeed();
    expect(await act("follow-backup", { Name: "data", Run: before[0].key })).toMatchObject({
      State: "done",
      PausedSeconds: 0.9,
    });
  });

  test("takes no report from another node, nor one without its snapshot", async () => {
    const home = await deploy();
    await act("back-up-volume", { Name: "data" });
    await succeed(home === "a" ? "b" : "a");
    expect(summary()).toMatchObject({ IsRunning: true });
    await report({ state: "done" });
    expect(summary().Last).toBeUndefined();
    expect(summary().Error).toContain("reported no snapshot");
  });

  test("fails when its node goes down, and ends when it is cancelled", async () => {
    const home = await deploy();
    await act("back-up-volume", { Name: "data" });
    await act("back-up-volume", { Name: "data", Cancel: true });
    expect([ordered(), metric("failures")]).toEqual([[], 0]);
    await act("back-up-volume", { Name: "data" });
    await cluster.setState(home, "down");
    await cluster.run(1);
    expect([ordered(), summary().Error]).toEqual([[], `its home host-${home} is down`]);
  });

  test("begins another series after the home was forgotten", async () => {
    const home = await deploy();
    const seriesOfNext = async (): Promise<string> => {
      await act("back-up-volume", { Name: "data" });
      const [{ series }] = ordered()[0].volumes;
      await succeed();
      return series;
    };
    const first = await seriesOfNext();
    await cluster.restart("db");
    await cluster.run();
    expect(await seriesOfNext()).toBe(first);
    await cluster.setState(home, "down");
    await cluster.forget("data");
    await cluster.run(30);
    expect(summary().Last).toBeUndefined();
    expect(await seriesOfNext()).not.toBe(first);
  });
});

describe("secrets", () => {
  test("are a stack's own before the others, in their newest version, and can't be removed", async () => {
    await createSecret("shop_password", "old");
    await deploy({ "com.docker.stack.namespace": "shop" });
    const stored = (tx) => tx.by("secret", "name", "shop_password")[0];
    await setSecret("shop_password", "new");
    await act("back-up-volume", { Name: "data" });
    expect(ordered()[0].volumes[0].access.password).toBe("new");
    await expect(
      cluster.store.update((tx) => removeFile(tx, "secret", stored(tx).id, FEATURES)),
    ).rejects.toThrow("is in use by the following service: db");
  });

  test.each([
    [
      { "skep.backup.password": "other" },
      ["data"],
      "skep.backup.password: secret not found: other",
    ],
    [{ "skep.backup.repository": "password" }, ["data"], "expected an absolute path"],
    [{ "skep.backup": "0 0 30 2 *" }, ["data"], "expected a time in the future"],
    [{}, [], "expected a service with a volume with a home"],
  ])(
    "and labels like %j are refused if no backup could succeed",
    async (labels, volumes, message) => {
      await expect(deploy(labels, volumes)).rejects.toThrow(message);
    },
  );

  test("leave the node of a list that nobody waits for", async () => {
    const home = await deploy();
    await act("list-snapshots", { Name: "data" });
    expect(ordered()).toMatchObject([{ nodeId: home, action: "list" }]);
    await cluster.clock.advance(30_000);
    expect(ordered()).toEqual([]);
  });
});

describe("a dead home", () => {
  const Volumes = [{ Name: "data", ID: SNAPSHOT, Bytes: 2048 }];

  test("makes its task give the backup's age, as that grows, and the command", async () => {
    const home = await deploy();
    await act("back-up-volume", { Name: "data" });
    await succeed();
    await cluster.setState(home, "down");
    await cluster.run(30);
    await cluster.clock.advance(2 * HOUR_MS);
    const command = "skep volume restore data --snapshot 5c1f09ab --home-is-off";
    expect(cluster.reasonOf("db")).toContain(
      `The last backup is 2 hours old. If the node is off for good: \`${command}\`.`,
    );
    expect(summary().Restore).toBe(command);
  });

  test("names the backups that there are, and the volume that has none", async () => {
    const spec = mounting(["data", "seed"], { Labels: LABELS });
    spec.TaskTemplate.ContainerSpec.Mounts[1].ReadOnly = true;
    await cluster.create("seeder", mounting(["seed"]));
    await cluster.run();
    await cluster.create("db", spec);
    await cluster.run();
    await act("back-up-volume", { Name: "data" });
    await succeed();
    await cluster.setState(cluster.nodeOf("db"), "down");
    await cluster.run(30);
    expect(cluster.reasonOf("db")).toContain(
      "There is none of seed. If the node is off for good: `skep volume restore data --snapshot",
    );
  });

  test("loses its locks at the first backup after the restore", async () => {
    const home = await deploy();
    await act("back-up-volume", { Name: "data" });
    expect(ordered()[0].volumes).toMatchObject([{ hasBackup: false, deadHosts: [] }]);
    await succeed();
    await cluster.setState(home, "down");
    await cluster.run(30);
    const { ID } = await act("restore-volumes", { Volumes, HomeIsOff: true });
    await cluster.store.update((tx) => {
      const move = tx.get("volumeMove", ID);
      tx.update("volumeMove", { ...move, step: "keeping" });
      tx.update("volumeHome", { ...tx.get("volumeHome", "data"), nodeId: move.targetId });
    });
    for (const deadHosts of [[`host-${home}`], []]) {
      await act("back-up-volume", { Name: "data" });
      expect(ordered()[0].volumes).toMatchObject([{ hasBackup: true, deadHosts }]);
      await succeed();
    }
  });

  test("leaves the list of snapshots to a manager, whose error names the way to another node", async () => {
    await cluster.setState(await deploy(), "down");
    await cluster.store.update((tx) => {
      const node = [...tx.all("node")].find(({ status }) => status.state === "ready");
      tx.update("node", { ...node, role: "manager" });
    });
    const { Query } = await act("list-snapshots", { Name: "data" });
    await report({ state: "failed", message: "restic is not installed" });
    expect((await act("list-snapshots", { Name: "data", Query })).Error).toMatch(
      /restic is not installed\. .*--node/,
    );
  });

  test("is replaced only on a person's word", async () => {
    await cluster.setState(await deploy(), "down");
    await expect(act("restore-volumes", { Volumes })).rejects.toThrow("add --home-is-off");
    expect(await act("restore-volumes", { Volumes, HomeIsOff: true })).toMatchObject({
      Cause: "restore",
    });
  });

  test("gives up all named volumes of a task in one move", async () => {
    await cluster.setState(await deploy({}, ["data", "wal"]), "down");
    const both = [...Volumes, { ...Volumes[0], Name: "wal" }];
    const move = await act("restore-volumes", { Volumes: both, HomeIsOff: true });
    expect(move.Volumes).toEqual(["data", "wal"]);
  });
});

describe("a drop in size", () => {
  const SMALL = "77e0c3d2".repeat(8);
  const drop = { snapshot: SMALL, beforeSnapshot: SNAPSHOT, beforeBytes: 2048, fromBytes: 2048 };
  const shrink = () => backUp({ id: SMALL, bytes: 20, drops: [{ ...drop, toBytes: 20 }] });

  test("is a problem through a failed backup and an election, until it is accepted", async () => {
    await deploy();
    await backUp();
    await shrink();
    expect(cluster.events.at(-1).warning).toContain("--accept-size data");
    await act("back-up-volume", { Name: "data" });
    await report({ state: "failed", message: "no space" });
    elect();
    await cluster.run(1);
    expect(problems().at(-1)).toBe(
      "The backup of data is far smaller than before. The volume has 20 B in snapshot 77e0c3d2, " +
        "but had 2.00 KiB in snapshot 5c1f09ab. skep volume backup --accept-size data",
    );
    await act("accept-backup-change", { Name: "data", Change: "size" });
    expect([problems().length, summary().Last.Snapshot]).toEqual([1, SMALL]);
    await expect(act("accept-backup-change", { Name: "data", Change: "size" })).rejects.toThrow(
      "no drop in size",
    );
    await act("back-up-volume", { Name: "data" });
    expect(ordered()[0].volumes).toMatchObject([{ acceptedSnapshot: SMALL }]);
  });

  test("makes the advice for a dead home name the snapshot before it", async () => {
    const home = await deploy();
    await backUp();
    await shrink();
    await cluster.setState(home, "down");
    await cluster.run(30);
    expect(cluster.reasonOf("db")).toContain("--snapshot 5c1f09ab");
    expect(summary().Restore).toContain("--snapshot 5c1f09ab");
  });

  test("is found by the leader for a node of 0.3.0, which then removes nothing", async () => {
    await cluster.changeNode(await deploy({ "skep.backup.keep": "1" }), ({ description }) => ({
      description: { ...description, skepVersion: "0.3.0" },
    }));
    const keeps = [];
    for (const [digit, bytes] of Object.entries([2048, 20, 20, 2000, 2000])) {
      await act("back-up-volume", { Name: "data" });
      keeps.push([ordered()[0].keep.last, problems().length]);
      await succeed(undefined, { id: digit.repeat(64), bytes });
    }
    expect(keeps.join(" ")).toBe("2,0 2,0 999999,1 999999,1 2,0");
  });
});

test("a repository must stay until the operator asks for a new one, or names another", async () => {
  await deploy();
  const mustExist = async (request = {}): Promise<boolean> => {
    await act("back-up-volume", { Name: "data", ...request });
    const [{ heldSeries }] = ordered()[0].volumes;
    await report({ state: "failed", message: "it is gone" });
    return heldSeries !== undefined;
  };
  expect(await mustExist()).toBe(false);
  await backUp();
  expect(await mustExist({ NewRepository: true })).toBe(false);
  expect(await mustExist()).toBe(true);
  await setSecret("url", "/mnt/b/\n");
  expect(await mustExist()).toBe(true);
  await cluster.setState(cluster.nodeOf("db"), "down");
  await cluster.forget("data");
  await cluster.run(30);
  expect(await mustExist()).toBe(true);
  await setSecret("url", "/mnt/other");
  expect(await mustExist()).toBe(false);
});

describe("a volume that is no longer backed up", () => {
  const readOnly = { Type: "volume", Source: "data", Target: "/v0", ReadOnly: true };
  const template = (...volumes) => ({ TaskTemplate: mounting(volumes).TaskTemplate });

  test.each([
    ["db has no label skep.backup", { Labels: {} }],
    ["db may run several tasks", { Mode: { Replicated: { Replicas: 2 } } }],
    ["no replica of db mounts it", template("renamed")],
    ["db mounts it read-only", template(readOnly)],
  ])("because %s is a warning, and a problem until it is backed up again", async (why, change) => {
    await deploy();
    await backUp();
    const warnings = await cluster.update("db", change);
    expect(warnings[0]).toContain(`db: volume data is no longer backed up, because ${why}`);
    await cluster.run();
    elect();
    await cluster.run(1);
    expect(problems()).toEqual([expect.stringContaining(why)]);
    expect(summary().Stopped).toContain(why);
    await cluster.update("db", mounting(["data"], { Labels: LABELS }));
    await cluster.run();
    expect(problems()).toEqual([]);
  });

  test.each([
    ["is accepted", () => act("accept-backup-change", { Name: "data", Change: "stop" })],
    ["loses its service", () => cluster.remove("db")],
  ])("is no problem once it %s, and keeps its last backup", async (_, end) => {
    await deploy();
    await backUp();
    await expect(act("accept-backup-change", { Name: "data", Change: "stop" })).rejects.toThrow(
      "is still backed up",
    );
    await cluster.update("db", { Labels: {} });
    await cluster.run();
    expect(problems()).toHaveLength(1);
    await end();
    await cluster.run();
    expect([problems(), summary().Last.Snapshot]).toEqual([[], SNAPSHOT]);
  });

  test("is no problem after the removal of its service, but is one for the next service", async () => {
    await deploy();
    await backUp();
    await cluster.remove("db");
    await cluster.run();
    expect(problems()).toEqual([]);
    await deploy();
    await cluster.update("db", { Labels: {} });
    await cluster.run();
    expect(problems()).toHaveLength(1);
  });

  test("is found in a record of 0.3.0, which names no service", async () => {
    await deploy();
    await backUp();
    await cluster.store.update((tx) => {
      const { serviceId, ...record } = tx.get("volumeBackup", "data");
      tx.update("volumeBackup", record);
    });
    await cluster.update("db", { Labels: {} });
    await cluster.run();
    expect(problems()).toHaveLength(1);
  });

  test("is named when its replica is scaled away", async () => {
    const Mode = { Replicated: { Replicas: 2 } };
    await cluster.create("db", mounting(["data{{.Task.Slot}}"], { Labels: LABELS, Mode }));
    await cluster.run();
    expect(await cluster.scale("db", 3)).toEqual([]);
    expect(await cluster.scale("db", 1)).toEqual([expect.stringContaining("volume data2 will")]);
  });
});

test("a volume with mount options is refused by name as soon as its node has seen it", async () => {
  for (const id of ["a", "b", "c"]) cluster.machine(id).volumes.set("data", "external");
  await deploy();
  const why = "because it was made with a plugin or with mount options";
  expect(problems()).toEqual([expect.stringMatching(`Volume data is not backed up.*${why}`)]);
  await expect(act("back-up-volume", { Name: "data" })).rejects.toThrow(`volume data, ${why}`);
  await expect(cluster.create("other", mounting(["data"], { Labels: LABELS }))).rejects.toThrow(
    `volume data at /v0, ${why}`,
  );
  await act("accept-backup-change", { Name: "data", Change: "stop" });
  await cluster.run();
  expect(problems()).toEqual([]);
});

test("the writable mounts that a backup leaves out are named", async () => {
  const nfs = { DriverConfig: { Options: { type: "nfs" } } };
  const mounts = [
    { Type: "volume", Target: "/cache" },
    { Type: "volume", Source: "shared", Target: "/shared", VolumeOptions: nfs },
    { Type: "bind", Source: "/srv/files", Target: "/files" },
    { Type: "bind", Source: "/srv/conf", Target: "/conf", ReadOnly: true },
    { Type: "bind", Source: "/var/run/docker.sock", Target: "/socket" },
    { Type: "tmpfs", Target: "/tmp" },
  ];
  const targets = (texts) => texts.flatMap((text) => / at (\S+), because/.exec(text)?.[1] ?? []);
  await deploy();
  const warnings = await cluster.update("db", mounting(["data", ...mounts]));
  expect(targets(warnings)).toEqual(["/cache", "/shared", "/files"]);
  const { Run } = await act("back-up-volume", { Name: "data" });
  await succeed();
  const { LeftOut } = await act("follow-backup", { Name: "data", Run });
  expect(targets(LeftOut)).toEqual(targets(warnings));
});

test("a restore lets a backup end, and no other one begins", async () => {
  await deploy();
  await act("back-up-volume", { Name: "data" });
  await act("restore-volumes", { Volumes: [{ Name: "data", ID: SNAPSHOT }] });
  await succeed();
  expect(summary().Last.Snapshot).toBe(SNAPSHOT);
  await expect(act("back-up-volume", { Name: "data" })).rejects.toThrow("being moved or restored");
  await cluster.clock.advance(3 * HOUR_MS);
  expect(ordered()).toEqual([]);
});
