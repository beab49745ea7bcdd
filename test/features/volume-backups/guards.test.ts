/** The leader notices a backup that shrinks, loses its repository, stops or leaves data out. */

import { beforeEach, describe, expect, test } from "vitest";
import { backupStateOf } from "../../../manager/features/backup-places/coverage.ts";
import { jobsOf } from "../../../manager/features/volume-backups/jobs.ts";
import { leftOutMounts } from "../../../manager/features/volume-backups/left-out.ts";
import { backupFindings } from "../../../manager/features/volume-backups/problems.ts";
import { NO_VIEWS } from "../../../manager/topics/duty-views.ts";
import { newCopy } from "../../../manager/volumes/copies.ts";
import { coverageText } from "../../../shared/features/cluster-backups/coverage.ts";
import { mounting } from "../../lib/volume-cluster.ts";
import {
  act,
  backUp,
  cluster,
  deploy,
  elect,
  HOUR_MS,
  LABELS,
  ordered,
  problems,
  report,
  SNAPSHOT,
  setSecret,
  startLeader,
  succeed,
  summary,
} from "./backup-leader.ts";

beforeEach(startLeader);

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
    const found = cluster.store.view((tx) =>
      backupFindings({ tx, now: cluster.clock.now(), views: NO_VIEWS }),
    );
    expect(found.at(-1).next.alternatives.map(({ loses }) => loses)).toEqual([
      expect.stringContaining("the snapshots from before the drop"),
      expect.stringContaining("what was written to data"),
    ]);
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

describe("a repository that has held backups", () => {
  async function orderFor(Name: string, request = {}) {
    await act("back-up-volume", { Name, ...request });
    const [volume] = ordered()[0].volumes;
    await report({ state: "failed", message: "it is gone" });
    return volume;
  }

  test("must stay after the volume and its record are gone", async () => {
    await deploy();
    await backUp();
    await cluster.remove("db");
    await cluster.run();
    await cluster.forget("data");
    await cluster.run();
    expect(cluster.store.view((tx) => tx.get("volumeBackup", "data"))).toBeUndefined();
    await deploy();
    expect((await orderFor("data")).heldSeries).toBeDefined();
    expect((await orderFor("data", { NewRepository: true })).heldSeries).toBeUndefined();
  });

  test("must exist before another volume's is made beside it on the same node", async () => {
    const home = await deploy();
    await backUp();
    for (const [name, relation] of Object.entries({ near: "==", far: "!=" })) {
      const TaskTemplate = { Placement: { Constraints: [`node.id${relation}${home}`] } };
      await cluster.create(name, mounting([name], { Labels: LABELS, TaskTemplate }));
    }
    await cluster.run();
    expect((await orderFor("near")).neighbours).toEqual([
      { name: "data", location: "/mnt/b/data" },
    ]);
    expect((await orderFor("near", { NewRepository: true })).neighbours).toBeUndefined();
    expect((await orderFor("far")).neighbours).toBeUndefined();
  });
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

  const coverage = () => coverageText(cluster.store.view(backupStateOf).coverage, 0);
  const replace = async (name: string, next: string) => {
    await cluster.remove(name);
    await cluster.run();
    expect(problems()).toEqual([]);
    await cluster.create(next, mounting(["data"]));
    await cluster.run();
  };

  test("is a problem for each later service that writes it, until that is accepted", async () => {
    await setSecret("url", "rest:https://backup.example.com/");
    await deploy();
    await backUp();
    expect(coverage()).toContain("every volume has a backup");
    for (const next of ["db", "renamed"]) {
      await replace("db", next);
      expect(problems()).toEqual([expect.stringContaining(`${next} has no label skep.backup`)]);
    }
    expect(coverage()).toMatch(/^1 volume is no longer backed up; the cluster/);
    await act("accept-backup-change", { Name: "data", Change: "stop" });
    await replace("renamed", "db");
    expect(problems()).toEqual([]);
  });

  test("is no problem for a later service that only reads it", async () => {
    await deploy();
    await backUp();
    await cluster.remove("db");
    await cluster.create("reader", mounting([readOnly]));
    await cluster.run();
    expect(problems()).toEqual([]);
  });

  test("or never was, counts as without a backup also if it has no home", async () => {
    await setSecret("url", "rest:https://backup.example.com/");
    await deploy();
    await backUp();
    await cluster.create("web", mounting(["uploads"], { Mode: { Replicated: { Replicas: 2 } } }));
    await cluster.run();
    expect(coverage()).toMatch(/^no backup of volume uploads;/);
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
  await cluster.restart("db");
  await cluster.run(30);
  expect(problems()).toEqual([]);
});

test("a volume that had mount options is backed up once it is a plain one", async () => {
  for (const id of ["a", "b", "c"]) cluster.machine(id).volumes.set("data", "external");
  await deploy();
  await cluster.remove("db");
  await cluster.run(30);
  for (const id of ["a", "b", "c"]) cluster.machine(id).volumes.delete("data");
  await deploy();
  await backUp();
  expect([problems(), summary().Last.Snapshot]).toEqual([[], SNAPSHOT]);
});

describe("a volume that binds a folder", () => {
  const DriverConfig = { Options: { type: "none", o: "bind", device: "/srv/data" } };
  const MOUNT = { Type: "volume", Source: "data", Target: "/v0", VolumeOptions: { DriverConfig } };
  const seen = new Set<string>();

  beforeEach(() => {
    seen.clear();
    for (const id of ["a", "b", "c"]) {
      const { volumes } = cluster.machine(id);
      volumes.set("data", "external");
      Object.assign(volumes, { find: async () => ({ boundPath: "/srv/data" }) });
    }
  });

  async function seriesAt(nodeId: string): Promise<string> {
    await act("back-up-volume", { Name: "data" });
    const [order] = ordered();
    expect(order).toMatchObject({ nodeId, volumes: [{ name: "data", identity: "external" }] });
    const { series, hasBackup } = order.volumes[0];
    expect(hasBackup).toBe(seen.has(series));
    seen.add(series);
    await succeed();
    return series;
  }

  test.each([
    ["was made beforehand", "data"],
    ["has its options in the mount", MOUNT],
  ])("and %s is backed up where its task runs, with a series for each node", async (_, mount) => {
    const first = await deploy({}, [mount]);
    const series = await seriesAt(first);
    await cluster.restart("db");
    for (let step = 0; step < 20; step++) {
      await cluster.run(0.5);
      expect([problems(), summary().Last.Snapshot]).toEqual([[], SNAPSHOT]);
    }
    const Placement = { Constraints: [`node.id!=${first}`] };
    await cluster.update("db", { TaskTemplate: { Placement } });
    await cluster.run();
    const second = cluster.nodeOf("db");
    const other = await seriesAt(second);
    expect(other).not.toBe(series);
    await cluster.scale("db", 0);
    await cluster.run();
    expect(await seriesAt(second)).toBe(other);
    expect(cluster.list()).toMatchObject([{ Name: "data", State: "not local", Services: ["db"] }]);
    await cluster.clock.advance(24 * HOUR_MS);
    expect(ordered()).toMatchObject([{ nodeId: second }]);
    const Volumes = [{ Name: "data", ID: SNAPSHOT }];
    await expect(act("restore-volumes", { Volumes })).rejects.toThrow(
      /volume data binds a folder.*restic -r/,
    );
  });

  test("is named as left out if an older service's node has its backups", async () => {
    await deploy({}, [MOUNT]);
    const leftOut = (id, spec) => cluster.store.view((tx) => leftOutMounts(tx, { id, spec }));
    const [db] = cluster.store.view((tx) => tx.by("service", "name", "db"));
    expect(leftOut(db.id, db.spec)).toEqual([]);
    expect(leftOut("other", { ...db.spec, Name: "other" })).toEqual([
      "volume data at /v0, because it binds a folder, which is backed up only on the node of db",
    ]);
  });

  test("is a problem while a second service with backups runs on another node", async () => {
    const first = await deploy({}, [MOUNT]);
    const on = (is: string) => ({ Placement: { Constraints: [`node.id${is}${first}`] } });
    const spec = mounting([MOUNT], { Labels: LABELS });
    await cluster.create("other", { ...spec, TaskTemplate: { ...spec.TaskTemplate, ...on("!=") } });
    await cluster.run();
    await seriesAt(first);
    expect(problems()).toEqual([
      expect.stringMatching(/data of other is not backed up.*node of db/),
    ]);
    await cluster.update("other", { TaskTemplate: on("==") });
    await cluster.run();
    expect(problems()).toEqual([]);
  });

  test("is backed up for a younger service if the older one has never run", async () => {
    await cluster.create(
      "idle",
      mounting([MOUNT], { Labels: LABELS, Mode: { Replicated: { Replicas: 0 } } }),
    );
    await cluster.run();
    const nodeId = await deploy({}, [MOUNT]);
    const owners = () => cluster.store.view((tx) => jobsOf(tx).map((job) => job.service.spec.Name));
    await seriesAt(nodeId);
    expect(owners()).toEqual(["db"]);
    await cluster.update("db", { Mode: { Replicated: { Replicas: 0 } } });
    await cluster.run();
    expect(owners()).toEqual(["db"]);
    await cluster.remove("db");
    await cluster.run();
    expect(owners()).toEqual(["idle"]);
    await deploy({}, [MOUNT]);
    expect(owners()).toEqual(["db"]);
  });

  test("is restored as a plain volume only for a service that mounts one", async () => {
    const Series = await seriesAt(await deploy({}, [MOUNT]));
    await cluster.remove("db");
    await cluster.run();
    const Secrets = { repository: "url", password: "password" };
    const request = { Volumes: [{ Name: "data", ID: SNAPSHOT, Series }], Secrets };
    await expect(act("restore-volumes", request)).rejects.toThrow(/data bound a folder.*restic -r/);
    for (const id of ["a", "b", "c"]) cluster.machine(id).volumes.delete("data");
    await deploy();
    await expect(act("restore-volumes", request)).resolves.toMatchObject({ Step: "probing" });
  });

  test("is backed up in the place of a plain one once that home is forgotten", async () => {
    for (const id of ["a", "b", "c"]) cluster.machine(id).volumes.delete("data");
    await deploy();
    await backUp();
    await cluster.remove("db");
    await cluster.run();
    const nodeId = await deploy({}, [MOUNT]);
    await cluster.forget("data");
    await cluster.run();
    await seriesAt(nodeId);
  });
});

describe("no backup is made of a home's copy that may be outdated", () => {
  test("while the Swarm has the service", async () => {
    const toStage = async (stage: string) => {
      await cluster.store.update((tx) => {
        const migration = { swarmId: "s", swarmDigest: "d", stage, places: [] };
        tx.update("service", { ...tx.by("service", "name", "db")[0], migration });
      });
      await cluster.run();
    };
    await deploy();
    await backUp();
    await toStage("held");
    expect(problems()).toEqual([expect.stringContaining("the Docker Swarm runs db")]);
    await act("accept-backup-change", { Name: "data", Change: "stop" });
    await expect(backUp()).rejects.toThrow("the Docker Swarm runs db");
    await toStage("serving");
    await backUp();
  });

  test("while the task runs on another node, because another service holds the home", async () => {
    const home = await deploy({ "skep.volume": "anywhere" });
    await backUp();
    await cluster.create("reader", mounting(["data"]));
    await cluster.run();
    const Placement = { Constraints: [`node.id!=${home}`] };
    await cluster.update("db", { TaskTemplate: { Placement } });
    await cluster.run(30);
    const why = `db.1 runs on host-${cluster.nodeOf("db")}`;
    await expect(backUp()).rejects.toThrow(why);
    await cluster.clock.advance(24 * HOUR_MS);
    expect(problems()).toEqual([expect.stringContaining(why)]);
  });

  test("while a restored cluster doubts it", async () => {
    await deploy();
    await backUp();
    await act("back-up-volume", { Name: "data" });
    const copy = { id: "c", volume: "data", name: "data", nodeId: "c", hostname: "host-c" };
    const disputed = newCopy({ ...copy, role: "other", isDisputed: true }, () => undefined);
    await cluster.store.update((tx) => tx.create("volumeCopy", disputed));
    await cluster.run(1);
    expect(ordered()).toEqual([]);
    await expect(backUp()).rejects.toThrow("host-c has a copy of volume data that may be newer");
  });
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

test("a repository in Azure is told which restic it needs", async () => {
  await setSecret("url", "azure:shop:/backups");
  await setSecret("password", "AZURE_ACCOUNT_NAME=a\nAZURE_ACCOUNT_KEY=k");
  await cluster.create("db", mounting(["data"]));
  const Labels = { ...LABELS, "skep.backup.credentials": "password" };
  expect(await cluster.update("db", mounting(["data"], { Labels }))).toEqual([
    expect.stringContaining("install restic's own release"),
  ]);
});
