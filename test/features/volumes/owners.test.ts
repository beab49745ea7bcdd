/** A team's volumes on a node's disk, and what the leader's duties do because of a team's service. */
import { describe, expect, onTestFinished, test } from "vitest";
import { VolumeStore } from "../../../agent/volumes/volume-store-driver.ts";
import { noteDeeds } from "../../../manager/features/audit/deeds-loop.ts";
import { secretsOf } from "../../../manager/features/volume-backups/request.ts";
import { transferOrders } from "../../../manager/features/volume-moves/orders.ts";
import { newMeta } from "../../../manager/store/new-meta.ts";
import { volumeOwnerOn } from "../../../manager/volumes/owner.ts";
import { VolumeView } from "../../../manager/volumes/volume-view.ts";
import { isForeign } from "../../../shared/domain/volumes/volume-identity.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock } from "../../lib/hand-clock.ts";
import { MoveCluster } from "../../lib/move-cluster.ts";
import { mounting } from "../../lib/volume-cluster.ts";
import * as backups from "../volume-backups/backup-leader.ts";
import { DiskMachine } from "./data-model/disk-machine.ts";

const signal = new AbortController().signal;
const FOLLOW = { "skep.volume": "follow" };
const inStack = (stack, volumes, Labels = {}) =>
  mounting(volumes, { Labels: { "com.docker.stack.namespace": stack, ...Labels } });

/** Gives the team `shop` these volumes, and its service `db`. */
function give(cluster, volumes, confined?) {
  return cluster.store.update((tx) => {
    tx.create("ownedStack", { id: "shop", meta: newMeta(), owner: "own" });
    for (const id of volumes) tx.create("ownedVolume", { id, meta: newMeta(), owner: "own" });
    const [service] = tx.by("service", "name", "db");
    tx.update("service", { ...service, owner: "own", ...(confined && { confined }) });
    tx.update("cluster", { ...[...tx.all("cluster")][0], auditKeepMs: 1e9 });
  });
}

/** Returns a list that gets a line for each record. */
function audit({ store, clock, rng }) {
  const lines = [];
  const add = (_sender, { stacks, owners, action, subject }) =>
    lines.push(`${stacks} (${owners}): ${action} ${subject}`);
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const views = { read: () => ({ add }) };
  noteDeeds({ store, clock, rng, views, logger: silentLogger }, life.signal);
  return lines;
}

describe("a node", () => {
  const team = { stack: "shop", owner: "own", identities: ["task:none"] };
  const order = { transferId: "m-0", volume: "data", team, replaces: true, labels: {} };

  async function nodeWith(mark) {
    const machine = new DiskMachine("a", new HandClock(), { copies: new Set(), delete() {} });
    await machine.engine.create("data", { labels: mark ? { "skep.created-for": mark } : {} });
    const store = new VolumeStore(machine.engine, "/root", machine.disk);
    await store.seal(order, await store.stage(order, signal), { labels: {} }, signal);
    return { machine, store };
  }

  test.each([undefined, "t", "t.other"])("leaves a volume with the mark %s alone", async (mark) => {
    const { machine, store } = await nodeWith(mark);
    const folder = machine.folderOf("data");
    const advice = "skep access hand-over shop --volume data";
    await expect(store.requireOwners(order, signal)).rejects.toThrow(advice);
    await expect(store.checkAdoption(order, signal)).rejects.toThrow(advice);
    await expect(store.adopt(order, signal)).rejects.toThrow("does not overwrite");
    expect(await store.setAside(order, "", signal)).toBeUndefined();
    expect(machine.folderOf("data")).toBe(folder);
  });

  test("restores over the team's own volume, and marks the new one for the team", async () => {
    const { store } = await nodeWith("t.own");
    await store.checkAdoption(order, signal);
    const adopted = { identity: "task:m-0.own", oldCopy: "data.old.m-0" };
    expect(await store.adopt(order, signal)).toEqual(adopted);
    const copy = { name: adopted.oldCopy, identity: "" };
    await store.checkAdoption({ ...order, transferId: "n-0", copy }, signal);
  });

  test("does not give the team an old copy from before its claim", async () => {
    const { store } = await nodeWith("t");
    const name = await store.setAside({ transferId: "old-0", volume: "data" }, "", signal);
    const use = store.checkAdoption({ ...order, copy: { name, identity: "" } }, signal);
    await expect(use).rejects.toThrow("has not made for shop");
  });
});

test("a volume from before the upgrade is bound to its data at a start, and through a move", async () => {
  const cluster = await MoveCluster.withServices({ db: inStack("shop", ["data"]) });
  await give(cluster, ["data"], ["data"]);
  cluster.machine("a").volumes.set("data", "created:1");
  await cluster.store.update((tx) =>
    tx.update("volumeHome", { ...tx.get("volumeHome", "data"), identity: "created:1" }),
  );
  const isTeams = (identity) =>
    cluster.store.view((tx) => !isForeign(volumeOwnerOn(tx, "data", "a"), identity));
  expect(["created:1", "created:2"].map(isTeams)).toEqual([true, true]);
  await cluster.restart("db");
  await cluster.run();
  expect(["created:1", "created:2"].map(isTeams)).toEqual([true, false]);
  await cluster.move("data", "b");
  const orders = cluster.store.view((tx) =>
    transferOrders(tx, VolumeView.of(tx), cluster.moves()[0]),
  );
  expect(orders.map(({ order }) => order.team.owner)).toEqual(["own", "own"]);
  await cluster.runTo("keeping");
  expect(isTeams(cluster.machine("b").volumes.get("data"))).toBe(true);
});

describe("the unmarked volume of a team's replica stays the team's", () => {
  const isTeams = ({ store }, nodeId, identity) =>
    store.view((tx) => !isForeign(volumeOwnerOn(tx, "data", nodeId), identity));
  async function start(fields) {
    const cluster = await MoveCluster.withServices({
      db: inStack("shop", ["data"], { "skep.volume": "shared" }),
    });
    await give(cluster, ["data"], ["data"]);
    await cluster.setAvailability("c", "pause");
    await cluster.store.update((tx) =>
      tx.update("ownedVolume", { ...tx.get("ownedVolume", "data"), ...fields }),
    );
    return cluster;
  }
  async function scale(cluster, count) {
    await cluster.scale("db", count);
    await cluster.run(30);
  }

  test("when the record is bound while the service has one replica", async () => {
    const cluster = await start({});
    await scale(cluster, 2);
    expect(cluster.machine("b").volumes.has("data")).toBe(true);
    await scale(cluster, 1);
    await cluster.restart("db");
    await cluster.run(30);
    expect(["a", "b", "other"].map((id) => isTeams(cluster, id, "created:9"))).toEqual([
      false,
      true,
      false,
    ]);
  });
});

describe("a team's service with skep.volume=follow", () => {
  async function drained(services, confined) {
    const cluster = await MoveCluster.withServices(services);
    await give(cluster, ["data"], confined);
    const lines = audit(cluster);
    await cluster.setAvailability("a", "drain");
    await cluster.run(30);
    return {
      cluster,
      lines,
      moved: cluster.moves().flatMap((one) => one.volumes.map((v) => v.name)),
    };
  }
  const granted = { db: inStack("shop", ["data", "theirs"], FOLLOW) };
  const shipped = (volumes) => ({
    db: inStack("shop", ["data"], FOLLOW),
    shipper: inStack("logs", volumes),
  });

  test.each([
    ["that a login has mounted", granted, ["data", "theirs"]],
    ["of a service that shares its own", shipped(["data", "theirs"]), ["data"]],
  ])("moves no volume of another stack %s", async (_, services, confined) => {
    const { cluster, moved, lines } = await drained(services, confined);
    expect([moved, lines, cluster.nodeOf("db")]).toEqual([[], [], "a"]);
    const home = cluster.store.view((tx) => tx.get("volumeHome", "data"));
    expect(home.staysBecause).toContain("another stack's volume");
    expect(home.staysBecause).not.toContain("theirs");
  });

  test.each([
    ["alone", shipped(["data", "theirs"]), undefined],
    ["before a login added its own", granted, ["data"]],
  ])("moves what an admin has set up %s", async (_, services, confined) => {
    expect((await drained(services, confined)).moved).toEqual(["data", "theirs"]);
  });

  test("is in the audit of each stack whose task the move restarts", async () => {
    const { lines } = await drained(shipped(["data"]), ["data"]);
    expect(lines).toEqual(["shop (own): move-volume data", "logs (): move-volume data"]);
  });
});

test("a team's constraint does not move another stack's volume that follows", async () => {
  const cluster = await MoveCluster.withServices({
    ledger: inStack("bank", ["theirs"], FOLLOW),
    db: inStack("shop", ["theirs"]),
  });
  await give(cluster, [], ["theirs"]);
  const constrain = async (name) => {
    await cluster.update(name, { TaskTemplate: { Placement: { Constraints: ["node.id==b"] } } });
    await cluster.run(40);
    return cluster.homes()["theirs"];
  };
  expect(await constrain("db")).toBe("a");
  expect(await constrain("ledger")).toBe("b");
});

describe("the backups of a team's service", () => {
  async function start(confined) {
    await backups.startLeader();
    await backups.deploy({ "skep.backup": "0 * * * *" }, ["data", "theirs"]);
    await give(backups.cluster, ["data"], confined);
    const lines = audit(backups.cluster);
    await backups.cluster.clock.advance(backups.HOUR_MS);
    return { lines, names: backups.ordered()[0].volumes.map(({ name }) => name) };
  }

  test("leave out a volume of another stack that a login has mounted", async () => {
    expect((await start(["data", "theirs"])).names).toEqual(["data"]);
    const restoring = () => backups.cluster.store.view((tx) => secretsOf(tx, "theirs"));
    expect(restoring).toThrow("no service with the label");
  });

  test("go on as an admin has set them up", async () => {
    expect((await start(undefined)).names).toEqual(["data", "theirs"]);
  });

  test("are in the audit once a day", async () => {
    const { lines } = await start(["data", "theirs"]);
    await backups.succeed();
    await backups.cluster.clock.advance(backups.HOUR_MS);
    expect(backups.ordered()).toHaveLength(1);
    expect(lines).toEqual(["shop (own): back-up-volume data"]);
  });
});

test("a signal from another stack's service is in the audit of both, once", async () => {
  const labels = { "skep.scale": "1..3", "skep.scale.redis": "jobs" };
  const url = { "skep.scale.redis.url": "redis://queue", "skep.scale.redis.target": "5" };
  const cluster = await MoveCluster.withServices({
    db: inStack("shop", [], { ...labels, ...url }),
  });
  await give(cluster, []);
  const lines = audit(cluster);
  await cluster.add("queue", inStack("bank", []));
  await cluster.restart("db");
  expect(lines).toEqual(["shop (own): read-signal db", "bank (): read-signal queue"]);
});
