/** When the leader starts backups, and what it offers for a dead home. */
import { beforeEach, describe, expect, test } from "vitest";
import { removeFile } from "../../../manager/control/file-writes.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import { mounting } from "../../lib/volume-cluster.ts";
import {
  act,
  cluster,
  createSecret,
  deploy,
  elect,
  HOUR_MS,
  LABELS,
  metric,
  ordered,
  report,
  SNAPSHOT,
  setSecret,
  startLeader,
  succeed,
  summary,
} from "./backup-leader.ts";

beforeEach(startLeader);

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

  test("pauses whoever writes in place of a stopped service, whose command can't run", async () => {
    await deploy({ "skep.backup.command": "sync" });
    await cluster.store.update((tx) => {
      for (const service of tx.all("service")) tx.update("service", { ...service, stoppedMs: 1 });
    });
    await cluster.run();
    await cluster.clock.advance(3 * HOUR_MS);
    expect(ordered().map(({ pauseMs, command }) => [pauseMs, command])).toEqual([
      [60_000, undefined],
    ]);
  });

  test.each([
    [[], 60_000],
    [["writer"], 0],
  ])("with the pause off and a stopped service beside %j, pauses for %i ms", async (others, ms) => {
    await deploy({ "skep.backup.pause": "off" });
    for (const name of others) await cluster.create(name, mounting(["data"]));
    await cluster.store.update((tx) => {
      tx.update("service", { ...tx.by("service", "name", "db")[0], stoppedMs: 1 });
    });
    await cluster.run();
    await cluster.clock.advance(3 * HOUR_MS);
    expect(ordered().map(({ pauseMs }) => pauseMs)).toEqual([ms]);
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

  test("counts the snapshot of a skipped run as current, and lets no manual run be skipped", async () => {
    await deploy({ "skep.backup": "*/5 * * * *", "skep.backup.restore": "15m" });
    await cluster.clock.advance(5 * 60_000);
    const takenMs = cluster.clock.now();
    await succeed();
    await cluster.clock.advance(10 * 60_000);
    const [{ volumes, ...order }] = ordered();
    expect(order).toMatchObject({ isScheduled: true, skipsUnchanged: true, maxRepackMiB: 300 });
    const same = { id: SNAPSHOT, takenMs, bytes: 2048, series: volumes[0].series, how: "still" };
    await report({ state: "done", snapshots: [same] });
    expect(Date.parse(summary().Last.Time)).toBeGreaterThan(takenMs);
    expect(cluster.events.at(-1)).toMatchObject({ backup: "complete", unchanged: "true" });
    await act("back-up-volume", { Name: "data" });
    expect(ordered()[0]).not.toHaveProperty("isScheduled");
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
    expect(cluster.list()[0].Source).toEqual({ Kind: "backup", Snapshot: summary().Last.Snapshot });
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
