/** What a task does when somebody removes its container, as `docker system prune` does. */
import { expect, onTestFinished, test } from "vitest";
import { MISSING } from "../../shared/domain/volumes/volume-identity.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { FakeRuntime } from "../runtime/fake/fake-runtime.ts";
import { PartRemoved } from "../runtime/runtime.ts";
import { replay } from "./task-db.ts";
import { TaskWorker } from "./worker-loop.ts";

class PrunedRuntime extends FakeRuntime {
  /** The image that each creation asked for. */
  created = [];
  starts = 0;
  volume = "created:1";
  folder = "filled:1";
  beforeStart = async () => {};
  afterStart = async () => {};
  duringCreate = () => {};
  volumeIdentity = async () => this.volume;
  folderIdentity = async () => this.folder;

  override watch(onEvent) {
    this.tell = onEvent;
    return super.watch(onEvent);
  }

  override async prepare(task, signal) {
    await task.beforeCreate?.();
    this.duringCreate();
    this.created.push(task.imageId);
    return { ...(await super.prepare(task, signal)), imageId: "first" };
  }

  override async start(id, signal) {
    await this.beforeStart();
    const observed = await super.start(id, signal);
    this.starts++;
    await this.afterStart();
    return observed;
  }
}

async function setUp({ Mounts = [], volumes = [] } = {}) {
  const clock = new HandClock();
  const rng = seededRng(1);
  const runtime = new PrunedRuntime({ clock, rng });
  const records = [];
  const db = { load: async () => replay(records), save: (one) => records.push(one) };
  let [life, worker] = [];
  const world = {
    runtime,
    status: undefined,
    wait: () => clock.advance(30_000),
    async restart(meanwhile = async () => {}) {
      life?.abort();
      await meanwhile();
      life = new AbortController();
      const options = { nodeId: "n", node: { hostname: "alpha" }, logger: silentLogger };
      worker = new TaskWorker({ ...options, runtime, clock, rng, db });
      worker.onStatus((_, status) => {
        world.status = status;
      });
      await worker.start(life.signal);
      await world.wait();
    },
    async assign(desiredState, state = "assigned") {
      const task = { id: "t", nodeId: "n", serviceId: "s", slot: 1, desiredState, volumes };
      const lists = { networks: [], endpointPorts: [], assignedGeneric: [] };
      const meta = { createdMs: 0, updatedMs: 0, versionIndex: 1 };
      const spec = { TaskTemplate: { ContainerSpec: { Mounts } } };
      worker.apply({
        complete: true,
        specs: [{ id: "s@1", spec }],
        tasks: [{ task: { ...task, ...lists, meta, status: { state } }, specRevision: "s@1" }],
        ...{ secrets: [], configs: [], removedTasks: [], removedSpecs: [] },
        ...{ removedSecrets: [], removedConfigs: [] },
      });
      await world.wait();
    },
    prune: () => runtime.remove("t"),
  };
  onTestFinished(() => life.abort());
  await world.restart();
  await world.assign("ready");
  expect(world.status.state).toBe("ready");
  return world;
}

test("a task that waits gets its container again, from the same image, however often", async () => {
  const world = await setUp();
  for (let i = 0; i < 20; i++) await world.prune().then(world.wait);
  expect(world.runtime.created).toEqual([undefined, ...Array(20).fill("first")]);
  await world.assign("running");
  expect(world.status.state).toBe("running");
});

test("a removal just before the start fails no task", async () => {
  const world = await setUp();
  let left = 3;
  world.runtime.beforeStart = async () => left-- > 0 && world.prune();
  await world.assign("running");
  expect([world.status.state, world.runtime.starts]).toEqual(["running", 1]);
});

test("a part that never comes back fails the task in the end", async () => {
  const world = await setUp();
  world.runtime.beforeStart = () => Promise.reject(new PartRemoved("network x not found"));
  await world.assign("running");
  expect(world.status).toMatchObject({ state: "failed", err: "network x not found" });
});

test("a container that is removed after a start without an answer never runs again", async () => {
  const world = await setUp();
  world.runtime.afterStart = () => world.prune().then(() => Promise.reject(new Error("hang up")));
  await world.assign("running");
  expect([world.status.state, world.runtime.starts]).toEqual(["failed", 1]);
});

test("after a restart, the container is made again when a manager has spoken", async () => {
  const world = await setUp();
  await world.restart(world.prune);
  expect(world.runtime.created).toHaveLength(1);
  await world.assign("running", "ready");
  expect(world.status.state).toBe("running");
});

test("after a restart, a task that the managers know as started never runs again", async () => {
  const world = await setUp();
  await world.restart(world.prune);
  await world.assign("running", "starting");
  expect([world.status.state, world.runtime.created.length]).toEqual(["failed", 1]);
});

test.each([
  [{ exitCode: 0 }, { state: "complete", container: { exitCode: 0 } }],
  [{ exitCode: 3 }, { state: "failed", message: "started", container: { exitCode: 3 } }],
  [
    { exitCode: 137, wasKilled: true },
    { state: "failed", message: "killed" },
  ],
  [
    { exitCode: 0, wasKilled: true },
    { state: "failed", err: "No such container" },
  ],
  [undefined, { state: "failed", err: "No such container" }],
])("a container that is gone before its inspection, with the event %j", async (exit, status) => {
  const world = await setUp();
  await world.assign("running");
  void world.prune();
  world.runtime.tell({ kind: "changed", taskId: "t", exit });
  await world.wait();
  expect(world.status).toMatchObject(status);
  expect(world.runtime.starts).toBe(1);
});

test("a command that is gone before its start has answered has its result", async () => {
  const world = await setUp();
  world.runtime.afterStart = async () => {
    await world.prune();
    world.runtime.tell({ kind: "changed", taskId: "t", exit: { exitCode: 0 } });
    throw new Error("No such container");
  };
  await world.assign("running");
  expect([world.status.state, world.runtime.starts]).toEqual(["complete", 1]);
});

const VOLUME = { Mounts: [{ Type: "volume", Source: "data", Target: "/d" }] };
const FOLDER = { Type: "bind", Source: "/srv", BindOptions: { CreateMountpoint: true } };
const checked = (mustExist) => ({
  ...VOLUME,
  volumes: [{ name: "data", identity: "", mustExist }],
});

test.each([
  ["a volume without a home", VOLUME, { volume: MISSING }, "volume data is gone too"],
  ["a volume with a home", checked(true), { volume: MISSING }, "is gone from alpha"],
  ["a replaced volume", checked(false), { volume: "created:2" }, "not the one that it had"],
  ["a folder", { Mounts: [FOLDER] }, { folder: MISSING }, "folder /srv is gone too"],
])("no container is made again without %s", async (_, mounts, loss, reason) => {
  const world = await setUp(mounts);
  await world.prune().then(world.wait);
  expect(world.runtime.created).toHaveLength(2);
  Object.assign(world.runtime, loss);
  await world.prune().then(world.wait);
  expect(world.status).toMatchObject({ state: "rejected", err: expect.stringContaining(reason) });
  expect(world.runtime.created).toHaveLength(2);
});

test("no task starts on a volume that the engine has made because the prune took it a moment ago", async () => {
  const world = await setUp(checked(false));
  world.runtime.duringCreate = () => {
    world.runtime.volume = "created:2";
  };
  await world.prune().then(world.wait);
  await world.assign("running");
  expect([world.status.state, world.runtime.starts]).toEqual(["rejected", 0]);
  expect(world.status.err).toContain("not the one that it had");
});
