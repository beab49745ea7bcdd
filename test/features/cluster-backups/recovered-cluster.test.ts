/** The managers of a recovered cluster, on virtual time: what waits, and which backups they accept. */

import { afterEach, beforeEach, expect, test } from "vitest";
import { RECOVERY } from "../../../manager/features/cluster-backups/recover/feature.ts";
import { inventoryOf } from "../../../manager/features/cluster-backups/recover/inventory.ts";
import { awaitVolumes } from "../../../manager/features/cluster-backups/recover/nodes-data.ts";
import { volumeObstacle } from "../../../manager/features/volume-moves/begin.ts";
import { tieFolder, watchedFoldersOf } from "../../../manager/features/volumes/watched-folders.ts";
import { newMeta } from "../../../manager/store/new-meta.ts";
import { TABLE_NAMES } from "../../../manager/store/schema.ts";
import { State } from "../../../manager/store/state.ts";
import { onlyCluster } from "../../../manager/store/the-cluster.ts";
import { noteMissing } from "../../../manager/volumes/awaited.ts";
import { newCopy } from "../../../manager/volumes/copies.ts";
import { doubtVolumes } from "../../../manager/volumes/restored.ts";
import { VolumeView } from "../../../manager/volumes/volume-view.ts";
import { utf8Bytes } from "../../../shared/domain/api/json-bytes.ts";
import { mounting, VolumeCluster } from "../../lib/volume-cluster.ts";

const BACKUPS = {
  "skep.backup": "manual",
  "skep.backup.repository": "url",
  "skep.backup.password": "password",
};
const ON_A = { Placement: { Constraints: ["node.hostname==host-a"] } };
const OLD = ["a", "b", "c"];
const BOUND = {
  Type: "volume",
  Source: "bound",
  Target: "/b",
  VolumeOptions: { DriverConfig: { Options: { type: "none", o: "bind", device: "/srv/b" } } },
};

class RecoveredCluster extends VolumeCluster {
  protected override startMore(ports, signal): void {
    RECOVERY.actingDuty(ports, signal);
  }
}

let cluster: RecoveredCluster;
let atMs: number;

beforeEach(async () => {
  cluster = await RecoveredCluster.start("anywhere");
  await cluster.store.update((tx) => {
    for (const [Name, text] of [
      ["url", "/mnt/b"],
      ["password", "p"],
    ])
      tx.create("secret", { id: Name, meta: newMeta(), spec: { Name }, data: utf8Bytes(text) });
  });
});
afterEach(() => cluster.stop());

/** The old nodes are gone, and the node `new` has reported. */
async function recover(): Promise<void> {
  await cluster.run();
  atMs = cluster.clock.now();
  await cluster.store.update((tx) => {
    const state = new State();
    for (const table of TABLE_NAMES) for (const one of tx.all(table)) state.put(table, one);
    doubtVolumes(state, atMs, atMs);
    awaitVolumes(state);
    for (const { id } of [...tx.all("volumeHome")])
      if (!state.get("volumeHome", id)) tx.remove("volumeHome", id);
    for (const table of ["cluster", "volumeHome"])
      for (const one of state.all(table)) tx.update(table, one);
  });
  for (const id of OLD) await cluster.setState(id, "down");
  await cluster.addNode("new");
  await cluster.changeNode("new", { heardRestoreMs: atMs });
  cluster.failOver();
}

const act = (action: string, document: object) =>
  cluster.store.update(
    (tx) =>
      RECOVERY.clusterActions[action](document)(tx, cluster.clock.now(), cluster.context).answer,
  );
const lose = (Lost = OLD) => act("replace-nodes", { Node: "new", Lost, Replaced: Lost });
const restore = (more = {}, taken = {}) =>
  act("recover-volume", {
    Node: "new",
    Name: "data",
    Secrets: { repository: "url", password: "password" },
    ...more,
    Snapshot: { ID: "5c".repeat(32), Time: new Date(atMs - 1).toISOString(), ...taken },
  });
const awaited = () =>
  cluster.store.view((tx) => onlyCluster(tx).awaitedVolumes?.map(({ name }) => name));
const comeBack = async (id: string) => {
  await cluster.setState(id, "ready");
  await cluster.changeNode(id, { heardRestoreMs: atMs });
};

test.each([
  ["a service that fails over", "data", mounting(["data"])],
  [
    "replicas without a home",
    "data",
    mounting(["data"], { Mode: { Replicated: { Replicas: 2 } } }),
  ],
  ["a global service", "data", mounting(["data"], { Mode: { Global: {} } })],
  ["a volume that binds a folder", "bound", mounting([BOUND])],
])("%s starts on no empty volume until that is forgotten", async (_, name, spec) => {
  await cluster.create("db", spec);
  await recover();
  await lose();
  await cluster.run(30);
  expect(cluster.nodesOf("db")).not.toContain("new");
  expect(cluster.reasonOf("db")).toContain(`\`skep volume forget ${name}\``);
  await cluster.forget(name);
  await cluster.run(30);
  expect(cluster.nodesOf("db")).toContain("new");
  expect(awaited()).toBeUndefined();
});

test("a node stands in for a lost one only where a service needs that", async () => {
  await cluster.create("pinned", mounting([], { TaskTemplate: ON_A }));
  await recover();
  expect(await lose()).toEqual({ Labels: ["skep.replaces.host-a"] });
  await cluster.run(30);
  expect(cluster.nodesOf("pinned")).toContain("new");
  expect(await lose()).toEqual({ Labels: [] });
});

test("no backup is used while any old node may still report", async () => {
  await cluster.create("db", mounting(["data"], { Labels: BACKUPS, TaskTemplate: ON_A }));
  await recover();
  await lose(["a", "b"]);
  await expect(restore()).rejects.toThrow("host-c has not reported, and may have newer data");
  await lose(["c"]);
  expect(await restore()).toMatchObject({ To: "host-new", Cause: "restore" });
});

test("a home that comes back keeps its volume, also in the middle of a restore", async () => {
  await cluster.create("db", mounting(["data"], { Labels: BACKUPS, TaskTemplate: ON_A }));
  await recover();
  await lose();
  const { ID } = await restore();
  await comeBack("a");
  await cluster.run();
  const obstacle = cluster.store.view((tx) =>
    volumeObstacle(VolumeView.of(tx), tx.get("volumeMove", ID)),
  );
  expect(obstacle).toBe("host-a is back, with newer data than the backup");
  await expect(restore()).rejects.toThrow("has volume data already");
  await expect(lose(["a"])).rejects.toThrow("host-a is not lost");
  await cluster.store.update((tx) => tx.remove("volumeMove", ID));
  await cluster.run();
  expect(awaited()).toBeUndefined();
});

test("no backup is used where a node has a newer copy", async () => {
  await cluster.create("db", mounting(["data"], { Labels: BACKUPS, TaskTemplate: ON_A }));
  await recover();
  await comeBack("b");
  await lose(["a", "c"]);
  const copy = {
    id: "c1",
    volume: "data",
    name: "data",
    role: "other",
    nodeId: "b",
    hostname: "host-b",
  };
  await cluster.store.update((tx) =>
    tx.create(
      "volumeCopy",
      newCopy(copy, (id) => tx.get("node", id)),
    ),
  );
  await expect(restore()).rejects.toThrow("host-b has a copy that may be newer than the backup");
});

test("a bound folder has one path, however its volume spells it", async () => {
  const Options = { type: "none", o: "bind", device: "/srv//b/" };
  const bound = { ...BOUND, VolumeOptions: { DriverConfig: { Options } } };
  await cluster.create("db", mounting([bound], { Labels: BACKUPS, TaskTemplate: ON_A }));
  await recover();
  const { volumes } = cluster.store.view((tx) => inventoryOf(tx, "0.4.0"));
  expect(volumes).toMatchObject([{ path: "/srv/b" }]);
});

test("the inventory names each volume's node, services and repository", async () => {
  await cluster.create("db", mounting(["data", BOUND], { Labels: BACKUPS, TaskTemplate: ON_A }));
  await recover();
  expect(cluster.store.view((tx) => inventoryOf(tx, "0.4.0")).volumes).toMatchObject([
    {
      name: "bound",
      path: "/srv/b",
      nodeIds: ["a"],
      repositories: [{ access: { location: "/mnt/b/bound" }, isOwn: true }],
    },
    {
      name: "data",
      services: ["db"],
      nodeIds: ["a"],
      repositories: [{ access: { location: "/mnt/b/data" }, isOwn: true }],
    },
  ]);
});

test("a volume without backups in the state is looked for with the secrets of others", async () => {
  await cluster.create("db", mounting(["data"], { Labels: BACKUPS }));
  const plain = { Type: "bind", Source: "/srv/conf", Target: "/c" };
  await cluster.create("late", mounting(["late", plain]));
  await recover();
  const { volumes, unsaved } = cluster.store.view((tx) => inventoryOf(tx, "0.4.0"));
  expect(volumes[1].repositories).toMatchObject([
    { access: { location: "/mnt/b/late" }, isOwn: false },
  ]);
  expect(unsaved).toEqual([{ Service: "late", Source: "/srv/conf" }]);
});

test("a tied bind mount is awaited, and a volume that binds a folder only under its name", async () => {
  await cluster.act("set-volume-policy", { Policy: "home" });
  for (const id of OLD) cluster.machine(id).folders.set("/srv/pg", "filled:1");
  await cluster.create("db", mounting([BOUND, { Type: "bind", Source: "/srv/pg", Target: "/c" }]));
  await cluster.run();
  await cluster.store.update((tx) => {
    const folders = watchedFoldersOf(tx, tx.by("service", "name", "db")[0], cluster.clock.now());
    for (const folder of folders) tieFolder(tx, folder, "filled:1", cluster.clock.now());
  });
  expect(Object.keys(cluster.homes()).sort()).toEqual(["db:/srv/b", "db:/srv/pg"]);
  await recover();
  expect([awaited(), Object.keys(cluster.homes())]).toEqual([
    ["bound", "db:/srv/pg"],
    ["db:/srv/pg"],
  ]);
  expect(cluster.store.view((tx) => inventoryOf(tx, "0.7.0")).unsaved).toEqual([]);
});

test("a home that comes back without the volume does not bring it back", async () => {
  await cluster.create("db", mounting(["data"], { Labels: BACKUPS }));
  await recover();
  const home = cluster.homes().data;
  await cluster.store.update((tx) => noteMissing(tx, tx.get("node", home), () => false));
  await comeBack(home);
  await lose(OLD.filter((id) => id !== home));
  await cluster.run();
  expect(awaited()).toEqual(["data"]);
  expect(await restore()).toMatchObject({ To: "host-new" });
});

test("only the last node of a volume that binds a folder brings it back", async () => {
  await cluster.create("db", mounting([BOUND], { Labels: BACKUPS, TaskTemplate: ON_A }));
  await cluster.run();
  await cluster.update("db", {
    TaskTemplate: { Placement: { Constraints: ["node.hostname==host-b"] } },
  });
  await cluster.run();
  await recover();
  await comeBack("a");
  await cluster.run();
  expect(awaited()).toEqual(["bound"]);
});

test("a volume that replicas read too can be restored", async () => {
  await cluster.create("db", mounting(["data"], { Labels: BACKUPS }));
  await cluster.create("web", mounting(["data"], { Mode: { Replicated: { Replicas: 2 } } }));
  await recover();
  await lose();
  expect(await restore()).toMatchObject({ To: "host-new" });
});

test("no task starts on files that were copied without a pause, until a person says so", async () => {
  await cluster.create(
    "db",
    mounting([BOUND], { Labels: { ...BACKUPS, "skep.backup.command": "dump" } }),
  );
  await recover();
  await lose();
  await restore({ Name: "bound" });
  await cluster.run(30);
  expect(cluster.reasonOf("db")).toContain("only the dump is reliable");
  await restore({ Name: "bound", Start: true });
  await cluster.run(30);
  expect(cluster.nodesOf("db")).toContain("new");
});

test("a folder that such a backup has brought waits for that word too", async () => {
  const Options = { type: "none", o: "bind", device: "/srv/b/inner" };
  const inner = { ...BOUND, Source: "inner", VolumeOptions: { DriverConfig: { Options } } };
  await cluster.create(
    "db",
    mounting([BOUND], { Labels: { ...BACKUPS, "skep.backup.command": "dump" } }),
  );
  await cluster.create("app", mounting([inner]));
  await recover();
  await lose();
  await restore({ Name: "bound" });
  const take = (more = {}) =>
    act("recover-volume", { Node: "new", Name: "inner", From: "bound", ...more });
  expect(await take()).toEqual({ IsHeld: true });
  await cluster.run(30);
  expect(cluster.reasonOf("app")).toContain("only the dump is reliable");
  await take({ Start: true });
  await cluster.run(30);
  expect(cluster.nodesOf("app")).toContain("new");
});

test.each([
  ["still", { "skep.backup.command": "dump" }, false],
  ["dump", {}, true],
])(
  "a snapshot taken as %s decides about the wait, and not the labels %j",
  async (How, labels, IsHeld) => {
    await cluster.create("db", mounting([BOUND], { Labels: { ...BACKUPS, ...labels } }));
    await recover();
    await lose();
    expect(await restore({ Name: "bound" }, { How })).toEqual({ IsHeld });
  },
);
