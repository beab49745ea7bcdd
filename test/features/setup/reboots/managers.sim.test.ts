/** What the managers do for a node with the label of `skep node reboot`, on virtual time. */
import { describe, expect, onTestFinished, test } from "vitest";
import { watchQuiet } from "../../../../agent/features/setup/quiet-loop.ts";
import { updateNode } from "../../../../manager/control/node-writes.ts";
import { applyNodeUpdate } from "../../../../manager/dispatcher/node-writes.ts";
import { problemsFor } from "../../../../manager/features/notify/situation.ts";
import { NEEDS_REBOOT, withReboots } from "../../../../manager/features/problems/nodes/reboots.ts";
import { LATE_REBOOTS } from "../../../../manager/features/setup/feature.ts";
import {
  queuedRebootOf,
  type Reboot,
  rebootOf,
  withReboot,
} from "../../../../shared/domain/nodes/node-reboot.ts";
import type { NodeSpec, ServiceSpec } from "../../../../shared/domain/spec.ts";
import { LATE_REBOOT_TOPIC } from "../../../../shared/features/setup/late-reboot-topic.ts";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { HandTopics } from "../../../lib/hand-topics.ts";
import { MoveCluster } from "../../../lib/move-cluster.ts";
import { drainedFor, rebootAt } from "../../../lib/reboot.ts";
import { mounting } from "../../../lib/volume-cluster.ts";
import { on, ProblemCluster } from "../../problems/problem-cluster.ts";

const specOf = (cluster: MoveCluster, id = "a"): NodeSpec =>
  cluster.store.view((tx) => tx.get("node", id).spec);
const idsOf = (cluster: MoveCluster, ...names: string[]): string[] =>
  names.map((name) => cluster.tasks(name)[0].serviceId);

/** As a client's update. */
async function update(cluster: MoveCluster, change: (spec: NodeSpec) => NodeSpec, id = "a") {
  await cluster.store.update((tx) => {
    const { meta, spec } = tx.get("node", id);
    updateNode(tx, id, meta.versionIndex, change(spec), { members: [], canRemove: () => true });
  });
  await cluster.run(20);
}

const drain = (cluster: MoveCluster, reboot: Reboot, id = "a") =>
  update(cluster, (spec) => drainedFor(spec, reboot), id);
const activate = (cluster: MoveCluster, id = "a") =>
  update(cluster, (spec) => ({ ...spec, Availability: "active" }), id);

describe("the tasks of a node that reboots", () => {
  const app = { ContainerSpec: { Image: "app" } };
  const waiting: Record<string, ServiceSpec> = {
    "a volume": mounting(["data"]),
    "a volume that follows": mounting(["data"], { Labels: { "skep.volume": "follow" } }),
    "no other place, and the order start-first": on("a", {
      UpdateConfig: { Order: "start-first" },
    }),
    "a task on each node": { Mode: { Global: {} }, TaskTemplate: on("a").TaskTemplate },
  };

  test.each(
    Object.keys(waiting).flatMap((what) => [
      [what, undefined],
      [what, "anywhere"],
    ]),
  )(
    "with %s run until the others have left, stop, and return (policy %s)",
    async (what, policy) => {
      const web = { Mode: { Replicated: { Replicas: 1 } }, TaskTemplate: app };
      const cluster = await MoveCluster.withServices({ db: waiting[what], web }, policy);
      const [waits, homes, tasks] = [idsOf(cluster, "db"), cluster.homes(), cluster.tasks("db")];
      await drain(cluster, rebootAt("leaving", { waits, keeps: waits }));
      expect(cluster.nodeOf("web")).not.toBe("a");
      expect(cluster.tasks("db")).toEqual(tasks);
      await drain(cluster, rebootAt("stopping", { waits }));
      expect(cluster.nodesOf("db")).toEqual([]);
      await update(cluster, (spec) =>
        withReboot({ ...spec, Availability: "active" }, rebootAt("returning")),
      );
      expect([cluster.nodeOf("db"), cluster.homes(), cluster.moves()]).toEqual(["a", homes, []]);
    },
  );

  test.each([
    ["rebooting", "returning", ["a"]],
    ["stopping", "stopping", []],
  ])("at the step %s are at %s when the node connects again", async (step, next, nodes) => {
    const cluster = await MoveCluster.withServices({ db: mounting(["data"]) });
    await drain(cluster, rebootAt(step, { waits: idsOf(cluster, "db") }));
    const state = { state: "ready", message: "", at: cluster.clock.now() } as const;
    await cluster.store.update((tx) => applyNodeUpdate(tx, "a", { state }, state.at));
    await cluster.run(20);
    expect([rebootOf(specOf(cluster)).step, cluster.nodesOf("db")]).toEqual([next, nodes]);
  });

  test("run elsewhere if they can do without their volume", async () => {
    const cache = mounting(["data"], { Labels: { "skep.volume": "anywhere" } });
    const cluster = await MoveCluster.withServices({ cache });
    await drain(cluster, rebootAt("leaving"));
    expect(cluster.nodeOf("cache")).not.toBe("a");
  });

  test("return when an operator activates the node, which ends the reboot", async () => {
    const cluster = await MoveCluster.withServices({ db: mounting(["data"]) });
    await drain(cluster, rebootAt("stopping"));
    await update(cluster, (spec) => ({ ...spec, Labels: { ...spec.Labels, rack: "1" } }));
    expect(rebootOf(specOf(cluster))?.step).toBe("stopping");
    await activate(cluster);
    expect([cluster.nodeOf("db"), specOf(cluster).Labels]).toEqual(["a", { rack: "1" }]);
  });

  test.each(["", "yes", "null", "{}", '{"step":"leaving"}', "[]"])(
    "ignore the label %j",
    (text) => {
      expect(rebootOf({ Labels: { "skep.reboot": text } })).toBeUndefined();
    },
  );
});

describe("a reboot whose command is gone", () => {
  /** The leader's duty, and the agent of the node a. Its step is overdue after 100 s. */
  async function leftAt(step: Reboot["step"]) {
    const cluster = await MoveCluster.withServices({ db: mounting(["data"]) });
    const [topics, end, machine] = [new HandTopics(), new AbortController(), { runsApt: false }];
    onTestFinished(() => end.abort());
    const { store, clock } = cluster;
    const ports = { store, clock, logger: silentLogger, signal: end.signal };
    LATE_REBOOTS.actingDuty({ ...ports, topics: topics.leader }, end.signal);
    const topic = topics.of(LATE_REBOOT_TOPIC);
    const ask = watchQuiet(
      ports,
      async () => machine.runsApt,
      (key, isQuiet) => {
        topic.reports.set("a", new Map(isQuiet ? [[key, {}]] : []));
        topic.onChange("a");
      },
    );
    const run = async (seconds: number): Promise<unknown> => {
      for (let left = seconds; left > 0; left--) {
        ask([...(topic.orders?.get("a")?.keys() ?? [])][0]);
        await cluster.run(1);
      }
      return [queuedRebootOf(specOf(cluster)).step, ...cluster.nodesOf("db")].join(" on ");
    };
    const waits = idsOf(cluster, "db");
    const keeps = step === "finishing" || step === "leaving" ? waits : [];
    const begin = () =>
      drain(cluster, rebootAt(step, { waits, keeps, untilMs: clock.now() + 100_000 }));
    await begin();
    return { cluster, machine, run, begin };
  }

  test.each([
    ["finishing", "finishing on a", "queued on a"],
    ["leaving", "leaving on a", "queued on a"],
    ["stopping", "stopping", "postponed on a"],
    ["rebooting", "rebooting", "postponed on a"],
  ])(
    "at the step %s gives the node its tasks back after that step's time",
    async (step, ...seen) => {
      const { cluster, run } = await leftAt(step);
      expect([await run(100), await run(30)]).toEqual(seen);
      expect(specOf(cluster).Availability).toBe("active");
    },
  );

  test("waits for the package manager, and through a pause between two of its runs", async () => {
    const { machine, run } = await leftAt("stopping");
    for (const [runsApt, seconds] of [
      [true, 200],
      [false, 20],
      [true, 5],
      [false, 25],
    ] as const) {
      machine.runsApt = runsApt;
      expect(await run(seconds)).toBe("stopping");
    }
    expect(await run(25)).toBe("postponed on a");
  });

  test("leaves a step alone that a command has renewed", async () => {
    const { run, begin } = await leftAt("stopping");
    await run(105);
    await begin();
    expect(await run(70)).toBe("stopping");
  });

  test("keeps the step of a node that is still away", async () => {
    const { cluster, run } = await leftAt("rebooting");
    await cluster.setState("a", "down");
    expect(await run(200)).toBe("rebooting");
  });
});

describe("the problems of a reboot", () => {
  const notified = (cluster: ProblemCluster): string[] =>
    problemsFor({ severity: "warning" }, { problems: [] }, cluster.problems()).map(
      ({ title }) => title,
    );

  async function rebooting(id: string, forMs = 600_000): Promise<ProblemCluster> {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("db", mounting(["data"], on(id)));
    await cluster.add("pinned", on(id));
    await cluster.add("other", on("a"));
    const untilMs = cluster.clock.now() + forMs;
    await drain(
      cluster,
      rebootAt("stopping", { waits: idsOf(cluster, "db", "pinned"), untilMs }),
      id,
    );
    return cluster;
  }

  test.each(["b", "d"])("of %s are one that names what is down, and is not sent", async (id) => {
    const cluster = await rebooting(id);
    await cluster.run(200);
    cluster.unreachable.add(id);
    await cluster.setState(id, "down");
    await cluster.run(200);
    expect(cluster.problems()).toMatchObject([
      { kind: "reboot", severity: "critical", next: { command: "skep node reboot --all" } },
    ]);
    expect(
      cluster
        .problems()[0]
        .consequences.map(({ text }) => text)
        .sort(),
    ).toEqual(["db runs 0 of 1 replicas", "pinned runs 0 of 1 replicas"]);
    expect(notified(cluster)).toEqual([]);
    cluster.unreachable.clear();
    await cluster.setState(id, "ready");
    await activate(cluster, id);
    const title = `The node host-${id} is being rebooted`;
    expect(cluster.news).toEqual([`+ ${title}`, `- ${title}`]);
  });

  test("name a run whose nodes are only queued, until it is too old to go on", async () => {
    const cluster = await ProblemCluster.withManagers();
    const queued = rebootAt("queued", { untilMs: cluster.clock.now() + 100_000 });
    await update(cluster, (spec) => withReboot({ ...spec, Availability: "pause" }, queued), "d");
    const [{ title, next }] = cluster.problems();
    expect(title).toBe("The node host-d waits for its reboot");
    expect(next.alternatives[1].command).toBe("skep node reboot --cancel");
    expect(notified(cluster)).toEqual([]);
    await cluster.run(100);
    expect(cluster.problems()).toEqual([]);
  });

  test("do not hide the loss of a node whose reboot is postponed", async () => {
    const cluster = await ProblemCluster.withManagers();
    await update(cluster, (spec) => withReboot(spec, rebootAt("postponed")), "d");
    await cluster.setState("d", "down");
    await cluster.run(90);
    expect(cluster.problems().map(({ kind }) => kind)).toContain("lost-node");
  });

  test("do not hide another service's crashes, or another node's loss", async () => {
    const cluster = await rebooting("d");
    cluster.crashEvery("a", 1_000);
    await cluster.setState("b", "down");
    await cluster.run(90);
    expect(notified(cluster)).toEqual(["other keeps crashing", "The node host-b is down"]);
  });

  test("include a failing check only if the task is on the node itself", async () => {
    const cluster = await MoveCluster.withServices({ db: on("a") });
    const [{ id, serviceId }] = cluster.tasks("db");
    const finding = {
      kind: "failing-check",
      services: [{ id: serviceId }],
      evidence: { task: id },
    };
    const isToldWhile = async (node: string): Promise<boolean> => {
      const reboot = rebootAt("returning", { waits: [serviceId], untilMs: 1 });
      await update(cluster, (spec) => withReboot(spec, reboot), node);
      const told = cluster.store.view((tx) => withReboots({ tx, now: 0 }, [finding], [], []));
      return told.includes(finding);
    };
    expect([await isToldWhile("b"), await isToldWhile("a")]).toEqual([true, false]);
  });

  test("are sent after the stated time", async () => {
    const cluster = await rebooting("d", 100_000);
    await cluster.setState("d", "down");
    await cluster.run(100);
    expect(notified(cluster).sort()).toEqual([
      "The node host-d is down",
      "The reboot of host-d has not ended",
      "pinned waits for a node",
    ]);
  });

  test("include a lost quorum only if no other manager is missing", async () => {
    const cluster = await rebooting("b");
    cluster.leader = undefined;
    cluster.unreachable.add("b");
    await cluster.run(20);
    expect(cluster.problems().map(({ kind }) => kind)).toEqual(["quorum", "reboot"]);
    expect(notified(cluster)).toEqual([]);
    cluster.unreachable.add("a");
    await cluster.run(2);
    expect(notified(cluster)).toEqual(["The cluster has lost its quorum"]);
  });

  test("do not include the need for one, which is a notice on every manager", async () => {
    const cluster = await ProblemCluster.withManagers();
    const reportsOf = (id: string) => new Map(id === "d" ? [["due", {}]] : []);
    cluster.views.publish(NEEDS_REBOOT, { reportsOf }, new AbortController().signal);
    await cluster.run(15);
    const needReboot = [{ id: "d", name: "host-d" }];
    expect(cluster.manager().list()).toMatchObject({ problems: [], needReboot });
  });
});
