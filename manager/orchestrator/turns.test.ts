import { describe, expect, test } from "vitest";
import type { Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { ModelCluster } from "../../test/lib/model-cluster.ts";
import { newRebalance } from "../features/rebalance/rebalance-plan.ts";

const template = (Image: string) => ({
  ContainerSpec: { Image, FromLabels: { Check: { Cmd: ["ok"] } } },
});
const runs = (task: Task): boolean => task.status.state === "running";
const slotOf = (task: Task): string => String(task.slot || task.nodeId);

/** Plays the checks of a service, and notes each running task that is told to stop. */
class Checked {
  readonly model = new ModelCluster();
  readonly stopped: Task[] = [];
  /** The most slots that were without a running task, or had one that stops. */
  mostDisturbed = 0;
  passes: (task: Task) => boolean = () => true;

  static async of(serve: string, extra: ServiceSpec, nodes = ["n1"]): Promise<Checked> {
    const checked = new Checked();
    const { model } = checked;
    model.passes = (task) => checked.passes(task);
    for (const id of nodes) await model.addNode(id);
    await model.start();
    await model.createService("s", {
      Name: "db",
      TaskTemplate: template("db:1"),
      Mode: { Replicated: { Replicas: 3 } },
      ...extra,
      Labels: { "skep.lb.check": '["ok"]', "skep.lb.serve": serve, ...extra.Labels },
    });
    await model.run(6);
    const first = model.tasks("s")[0]?.id;
    if (serve === "one") checked.passes = ({ id }) => id === first;
    await checked.run(1);
    await model.addNode("spare", { Availability: "pause" });
    return checked;
  }

  get stoppedSlots(): readonly string[] {
    return this.stopped.map(slotOf);
  }

  async run(steps = 60): Promise<void> {
    const { model } = this;
    for (let step = 0; step < steps; step++) {
      const tasks = model.tasks("s");
      const stopping = tasks.filter((task) => runs(task) && !isWanted(task));
      this.stopped.push(...stopping);
      const sound = new Set(tasks.filter((task) => runs(task) && isWanted(task)).map(slotOf));
      const lacking = tasks.filter((task) => isWanted(task) && !sound.has(slotOf(task)));
      const disturbed = new Set([...stopping, ...lacking].map(slotOf));
      this.mostDisturbed = Math.max(this.mostDisturbed, disturbed.size);
      await model.step(200);
    }
  }

  update(): Promise<void> {
    return this.model.changeService("s", (spec) => ({ ...spec, TaskTemplate: template("db:2") }));
  }

  scale(Replicas: number): Promise<void> {
    return this.model.changeService("s", (spec) => ({
      ...spec,
      Mode: { Replicated: { Replicas } },
    }));
  }

  set(node: string, Availability: "active" | "drain"): Promise<void> {
    return this.model.changeNode(node, () => ({ spec: { Availability } }));
  }

  async drain(): Promise<void> {
    await this.set("spare", "active");
    await this.set("n1", "drain");
  }

  async rebalance(): Promise<void> {
    await this.set("spare", "active");
    const { store, clock } = this.model;
    const moves = this.model.tasks("s").map(({ id }) => ({ taskId: id, nodeId: "spare" as never }));
    const rebalance = newRebalance(clock.now(), moves);
    const service = this.model.service("s");
    await store.update((tx) => tx.update("service", { ...service, rebalance }));
    await clock.advance(0);
  }
}

describe.each(["stop-first", "start-first"] as const)("where one serves, with %s", (Order) => {
  const database = (extra: ServiceSpec = {}, nodes?: string[]) =>
    Checked.of("one", { UpdateConfig: { Order, Parallelism: 0 }, ...extra }, nodes);

  test.each<[string, (db: Checked) => Promise<void>]>([
    ["an update", (db) => db.update()],
    ["a drain", (db) => db.drain()],
    ["a rebalance", (db) => db.rebalance()],
    ["scaling to 0", (db) => db.scale(0)],
  ])("%s stops one task at a time, and the serving one last", async (_name, change) => {
    const db = await database();
    await change(db);
    await db.run(3);
    await db.model.failOver();
    await db.run();
    expect(db.stoppedSlots.toSorted()).toEqual(["1", "2", "3"]);
    expect(db.stoppedSlots.at(-1)).toBe("1");
    expect(db.mostDisturbed).toBe(1);
  });

  test("a global service is updated in the same order", async () => {
    const db = await database({ Mode: { Global: {} } }, ["n1", "n2", "n3"]);
    const serving = db.model.tasks("s").find(db.passes)?.nodeId;
    await db.update();
    await db.run();
    expect([db.stopped.length, db.stoppedSlots.at(-1), db.mostDisturbed]).toEqual([3, serving, 1]);
  });

  test("scaling down keeps the serving task in the highest slot", async () => {
    const db = await database();
    db.passes = ({ slot }) => slot === 3;
    await db.run(1);
    await db.scale(1);
    await db.run();
    expect(db.model.wanted("s")).toEqual(["3:running@1"]);
  });

  test("an update passes over a task that has begun to serve since its turn came", async () => {
    const db = await database();
    await db.update();
    db.passes = ({ slot }) => slot === 2;
    await db.run(90);
    expect(db.stoppedSlots.at(-1)).toBe("2");
    expect(db.model.service("s").updateStatus?.state).toBe("completed");
  });

  test("so does a new leader, which finds that task's successor prepared", async () => {
    const db = await database();
    await db.update();
    db.passes = ({ slot }) => slot === 2;
    db.model.fate = ({ slot, specVersion }) =>
      slot !== 2 && specVersion > 1 ? "preparing" : undefined;
    await db.run(10);
    await db.model.failOver();
    db.model.fate = () => undefined;
    await db.run(90);
    expect([db.stopped.length, db.stoppedSlots.at(-1)]).toEqual([3, "2"]);
  });

  test("an update replaces a standby that can't take over, and no other until one can", async () => {
    const db = await database();
    db.model.isUnfit = ({ slot }) => slot === 3;
    await db.run(1);
    await db.update();
    await db.run();
    expect(db.stoppedSlots).toEqual(["3"]);
    db.model.isUnfit = () => false;
    await db.run();
    expect(db.stoppedSlots).toEqual(["3", "2", "1"]);
  });

  test("an update fixes two such standbys, one at a time", async () => {
    const db = await database();
    db.model.isUnfit = ({ slot, specVersion }) => slot > 1 && specVersion === 1;
    await db.run(1);
    await db.update();
    await db.run(90);
    expect([db.stopped.length, db.stoppedSlots.at(-1), db.mostDisturbed]).toEqual([3, "1", 1]);
  });

  test("a member that is not restarted is missing too", async () => {
    const RestartPolicy = { Condition: "on-failure" } as const;
    const db = await database({ TaskTemplate: { ...template("db:1"), RestartPolicy } });
    db.model.fate = ({ slot }) => (slot === 3 ? "complete" : undefined);
    await db.run(5);
    await db.drain();
    await db.run();
    expect(db.stopped).toEqual([]);
    await db.scale(2);
    await db.run();
    expect(db.stoppedSlots).toEqual(["2", "1"]);
  });

  test("an update ends although several tasks serve, or none", async () => {
    for (const passes of [true, false]) {
      const db = await database();
      db.passes = () => passes;
      await db.update();
      await db.run(90);
      expect(db.model.service("s").updateStatus?.state).toBe("completed");
      expect(db.mostDisturbed).toBe(1);
    }
  });

  test("nothing stops while a member is missing, until scaling takes that member", async () => {
    const db = await database();
    db.model.fate = ({ slot }) => (slot === 4 ? "preparing" : undefined);
    await db.scale(4);
    await db.drain();
    await db.run();
    expect(db.stopped).toEqual([]);
    await db.scale(3);
    await db.run();
    expect(db.stoppedSlots).toEqual(["2", "3", "1"]);
  });

  test("an update fixes a missing member first", async () => {
    const db = await database();
    db.model.fate = (task) => (task.slot === 4 && task.specVersion < 3 ? "preparing" : undefined);
    await db.scale(4);
    await db.run(5);
    await db.update();
    await db.run(90);
    expect(db.stoppedSlots).toEqual(["2", "3", "1"]);
  });

  test("an update that times out names the missing member, and stops nothing until it is resumed", async () => {
    const db = await database({ Labels: { "skep.update.timeout": "25s" } });
    const status = () => db.model.service("s").updateStatus;
    const isNew = ({ specVersion }: Task): boolean => specVersion > 1;
    db.model.fate = (task) => (task.slot === 1 && isNew(task) ? "preparing" : undefined);
    await db.update();
    await db.run();
    const lost = db.model.tasks("s").find((task) => task.slot === 2 && isWanted(task));
    db.model.fate = ({ id, slot }) =>
      id === lost?.id ? "failed" : slot === 2 ? "preparing" : undefined;
    await db.run(200);
    expect(status()?.state).toBe("paused");
    expect(status()?.message).toMatch(/25s: db\.1 waits for db\.2, because/);
    db.model.fate = () => undefined;
    await db.run();
    expect(db.stoppedSlots).toEqual(["2", "3"]);
    const { updateStatus, ...service } = db.model.service("s");
    const resumed = { ...service, updateStatus: { ...updateStatus, state: "updating" } };
    await db.model.store.update((tx) => tx.update("service", resumed));
    await db.model.clock.advance(0);
    await db.run();
    expect([db.stoppedSlots, status()?.state]).toEqual([["2", "3", "1"], "completed"]);
  });

  test("an update that removes the check takes the serving task last", async () => {
    const db = await database();
    const TaskTemplate = { ContainerSpec: { Image: "db:1" } };
    await db.model.changeService("s", (spec) => ({ ...spec, Labels: {}, TaskTemplate }));
    await db.run(3);
    await db.model.failOver();
    await db.run();
    expect([db.stoppedSlots, db.mostDisturbed]).toEqual([["2", "3", "1"], 1]);
  });

  test("a lost node's old task keeps no turns after the check is removed", async () => {
    const db = await database({}, ["n1", "n2", "n3"]);
    await db.model.nodeGoesDown(db.model.tasks("s")[2].nodeId);
    await db.run();
    db.model.passes = undefined;
    const TaskTemplate = { ContainerSpec: { Image: "db:1" } };
    await db.model.changeService("s", (spec) => ({ ...spec, Labels: {}, TaskTemplate }));
    await db.run();
    expect(db.model.tasks("s").filter((task) => runs(task) && task.status.check)).not.toEqual([]);
    await db.scale(0);
    expect(db.model.tasks("s").filter(isWanted)).toEqual([]);
  });

  test("a canary is a standby", async () => {
    const db = await database({ Labels: { "skep.update.canary": "1" } });
    await db.update();
    await db.run();
    expect(db.stoppedSlots).toEqual(["2"]);
  });
});

describe("where all serve", () => {
  async function warming(extra: ServiceSpec = {}): Promise<Checked> {
    const web = await Checked.of("all", extra);
    const warm = new Set(web.model.tasks("s").map(({ id }) => id));
    web.passes = ({ id }) => warm.has(id);
    return web;
  }

  test.each(["update", "drain", "rebalance"] as const)(
    "%s stops a task only when its successor passes",
    async (change) => {
      const web = await warming();
      await web[change]();
      await web.run(20);
      await web.model.failOver();
      await web.run();
      expect(web.stopped).toEqual([]);
      web.passes = () => true;
      await web.run();
      expect(web.stoppedSlots.toSorted()).toEqual(["1", "2", "3"]);
    },
  );

  test("a stop-first update goes no further than a task that does not pass", async () => {
    const web = await warming({ UpdateConfig: { Order: "stop-first", Parallelism: 1 } });
    await web.update();
    await web.run();
    expect(web.stoppedSlots).toEqual(["1"]);
  });

  test("a task that ends before it has passed fails its update, however long it ran", async () => {
    const web = await warming({ UpdateConfig: { Order: "stop-first", Parallelism: 1 } });
    await web.update();
    await web.run(200);
    web.model.fate = ({ specVersion }) => (specVersion > 1 ? "failed" : undefined);
    await web.run();
    expect(web.stoppedSlots).toEqual(["1"]);
    expect(web.model.service("s").updateStatus?.state).toBe("paused");
  });

  test("a task on a silent node stays until its replacement passes", async () => {
    const web = await warming();
    await web.set("spare", "active");
    await web.model.nodeGoesDown("n1");
    await web.run(150);
    await web.model.nodeReturns("n1");
    await web.run(10);
    expect(web.model.tasks("s").filter(isWanted).map(web.passes)).toEqual([true, true, true]);
  });

  test("an update that never passes times out, and its rollback keeps the old tasks", async () => {
    const Labels = { "skep.update.timeout": "25s" };
    const web = await warming({ Labels, UpdateConfig: { FailureAction: "rollback" } });
    await web.update();
    await web.run(200);
    expect(web.model.wanted("s")).toEqual(["1:running@1", "2:running@1", "3:running@1"]);
    expect(web.model.service("s").updateStatus?.state).toBe("rollback_completed");
  });

  test.each([
    ["runs", undefined],
    ["has crashed", "failed"],
  ])("the old spec comes back while a successor that never passed %s", async (_name, end) => {
    const web = await warming({ UpdateConfig: { Parallelism: 1 } });
    await web.update();
    await web.run(20);
    web.model.fate = ({ specVersion }) => (specVersion > 1 ? end : undefined);
    await web.run(3);
    const old = new Set(web.model.tasks("s").map(({ id, specVersion }) => specVersion === 1 && id));
    web.model.fate = ({ id }) => (old.has(id) ? "failed" : undefined);
    web.passes = ({ specVersion }) => specVersion === 1;
    await web.run(90);
    expect(web.model.wanted("s").filter((one) => one.endsWith("@1"))).toEqual([
      "1:running@1",
      "2:running@1",
      "3:running@1",
    ]);
  });

  test("a spec that has passed once keeps its slot, although it fails when it crashes", async () => {
    const web = await warming({ UpdateConfig: { Parallelism: 1, Delay: 3_600e9 } });
    web.passes = () => true;
    await web.update();
    await web.run(20);
    web.passes = ({ specVersion }) => specVersion === 1;
    await web.run(3);
    const next = web.model.tasks("s").find(({ specVersion }) => specVersion > 1);
    web.model.fate = ({ id }) => (id === next?.id ? "failed" : undefined);
    await web.run();
    expect(web.model.wanted("s")).toContain("1:running@2");
  });

  test("scaling down takes a failing task first", async () => {
    const web = await warming();
    web.passes = ({ slot }) => slot !== 1;
    await web.run(1);
    await web.scale(2);
    await web.run(3);
    expect(web.stoppedSlots).toEqual(["1"]);
  });
});
