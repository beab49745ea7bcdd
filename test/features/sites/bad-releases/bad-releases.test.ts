import { expect, onTestFinished, test } from "vitest";
import { restsReserve } from "../../../../manager/dispatcher/serving-tasks.ts";
import {
  haveErrorsLeft,
  siteErrorsOf,
} from "../../../../manager/features/problems/evidence/site-errors.ts";
import { ANSWER_BOOK } from "../../../../manager/features/sites/trial/answer-book.ts";
import { chanceOf } from "../../../../manager/features/sites/trial/compare.ts";
import { isJudged } from "../../../../manager/features/sites/trial/judged.ts";
import { trialFamilies } from "../../../../manager/features/sites/trial/metrics.ts";
import { tasksKey } from "../../../../shared/features/sites/sites-topic.ts";
import { site, world } from "../scripted-edges.ts";
import { playBad, playHarmless } from "./simulation.ts";

const DATA = { Mounts: [{ Type: "bind", Source: "/data", Target: "/data" }] };

/** Each task that gets requests answers ten a second. `failing` has each image's share of errors. */
async function visited(more = {}) {
  const all = await world();
  const { cluster } = all;
  onTestFinished(() => cluster.stop());
  const specOf = (version) =>
    site(version, "shop.test:80", { Mode: { Replicated: { Replicas: 3 } }, ...more }, "serve");
  const failing = {};
  const counts = new Map();
  const imageOf = (task) => cluster.containerOf(task).Image;
  const tasks = () =>
    cluster.store
      .view((tx) => tx.by("task", "service", cluster.service("web").id))
      .filter((task) => task.desiredState === "running" && task.status.state === "running");
  const fewest = { slots: Number.POSITIVE_INFINITY };
  const run = async (seconds) => {
    for (let second = 0; second < seconds; second++) {
      await cluster.run(1);
      const service = cluster.service("web");
      const isReserve = (old) =>
        restsReserve(service) &&
        tasks().some((one) => one.slot === old.slot && one.specVersion > old.specVersion);
      const ready = tasks().filter((task) => !isReserve(task));
      fewest.slots = Math.min(fewest.slots, new Set(ready.map(({ slot }) => slot)).size);
      for (const task of ready) {
        const [answers, errors] = counts.get(task.id) ?? [0, 0];
        const share = failing[task.id] ?? failing[imageOf(task)] ?? 0;
        counts.set(task.id, [answers + 10, errors + 10 * share]);
      }
      all.report("a", tasksKey(service.id), {
        kind: "tasks",
        ready: ready.map(({ id }) => id),
        counts: ready.map(({ id }) => counts.get(id)),
        isComparing: all.orderOf().trial?.isComparing,
      });
    }
  };
  await cluster.deploy([specOf(1)]);
  await run(30);
  fewest.slots = Number.POSITIVE_INFINITY;
  return {
    ...all,
    failing,
    fewest,
    run,
    tasks,
    deploy: (version) => cluster.deploy([specOf(version)]),
    images: () => tasks().map(imageOf).sort(),
    status: () => cluster.service("web").updateStatus,
  };
}

const all = (image) => [image, image, image];
const TOGETHER = { UpdateConfig: { Parallelism: 0 } };

test.each([
  ["one at a time", {}],
  ["all at once", TOGETHER],
  ["one on each node", { Mode: { Global: {} } }],
])("brings the old version back to all replicas, %s", async (_how, more) => {
  const { deploy, run, failing, images, status, fewest } = await visited(more);
  failing["web:2"] = 0.2;
  await deploy(2);
  await run(20);
  expect(status()).toMatchObject({ state: "paused", reason: { kind: "more-errors" } });
  expect(status().message).toMatch(/new version failed \d+ of \d+ requests \(20%\).* 0 of \d+/);
  expect(images()).toEqual(all("web:1"));
  if (more.Mode === undefined) expect(fewest.slots).toBe(3);
});

test("keeps the old version through crashes and an election, until a fix comes", async () => {
  const { cluster, elect, deploy, run, failing, images, status, tasks } = await visited(TOGETHER);
  failing["web:2"] = 0.2;
  await deploy(2);
  await run(20);
  cluster.failOver();
  elect();
  for (const task of tasks()) await cluster.crash(task);
  await run(120);
  expect([status().state, images()]).toEqual(["paused", all("web:1")]);
  await deploy(3);
  await run(15);
  expect([status().state, images()]).toEqual(["completed", all("web:3")]);
});

test("ends a harmless update as early as one that is no site's, and stores its counts", async () => {
  const tookMs = async (more) => {
    const { deploy, run, status } = await visited(more);
    await deploy(2);
    await run(20);
    return [status().completedMs - status().startedMs, status().requests];
  };
  const [siteMs, requests] = await tookMs({});
  expect(requests).toMatchObject({ verdict: "no-worse", new: { errors: 0 } });
  const { cluster } = await world();
  const plain = (version) => ({
    ...site(version, "", { UpdateConfig: { Order: "start-first", Parallelism: 1 } }, "serve"),
    Labels: { "com.docker.stack.namespace": "s" },
    Mode: { Replicated: { Replicas: 3 } },
  });
  for (const version of [1, 2]) {
    await cluster.deploy([plain(version)]);
    await cluster.run(30);
  }
  const { startedMs, completedMs } = cluster.service("web").updateStatus;
  expect(siteMs).toBeLessThanOrEqual(completedMs - startedMs);
});

test.each([
  ["an outage begins while only the new version has traffic", 0, 1, 1],
  ["the version before fails more", 0.8, 0.3, 0.8],
])("completes if %s", async (_what, before, fresh, old) => {
  const { deploy, run, failing, images, status } = await visited(TOGETHER);
  failing["web:1"] = before;
  await run(10);
  await deploy(2);
  await run(3);
  Object.assign(failing, { "web:1": old, "web:2": fresh });
  await run(15);
  expect([status().state, images()]).toEqual(["completed", all("web:2")]);
});

test("moves a site to other nodes, whatever an earlier version has answered", async () => {
  const more = { UpdateConfig: { Parallelism: 1, Monitor: 20e9 }, TaskTemplate: {} };
  const { deploy, run, failing, status, tasks } = await visited(more);
  await deploy(2);
  await run(30);
  failing["web:2"] = 0.3;
  await run(30);
  more.TaskTemplate = { Placement: { Constraints: ["node.id!=c"] } };
  await deploy(2);
  await run(40);
  expect([status().state, status().requests]).toEqual(["completed", undefined]);
  expect(tasks().filter(({ nodeId }) => nodeId !== "c")).toHaveLength(3);
});

test("starts no task for a retreat to a version that differs only in its nodes", async () => {
  const more = { UpdateConfig: { Order: "stop-first", Parallelism: 0 }, TaskTemplate: {} };
  const { deploy, run, failing, status, tasks } = await visited(more);
  failing["web:2"] = 0.3;
  await deploy(2);
  await run(20);
  more.UpdateConfig = { Order: "start-first", Parallelism: 1, Delay: 60e9 };
  more.TaskTemplate = { Placement: { Constraints: ["node.id==a"] } };
  await deploy(2);
  await run(20);
  // The first replica has not finished its move.
  expect([status().reason?.kind, tasks().length]).toEqual(["more-errors", 4]);
});

test("gives the old version to the replicas that the load adds after a bad verdict", async () => {
  const { cluster, deploy, run, failing, images } = await visited();
  failing["web:2"] = 0.2;
  await deploy(2);
  await run(20);
  const scale = { replicas: 4, isPinned: false, sinceMs: 0, reason: "" };
  const { id, specVersion } = cluster.service("web");
  const bad = () =>
    cluster.store
      .view((tx) => tx.by("task", "service", id))
      .filter((task) => task.slot === 4 && task.specVersion === specVersion);
  await cluster.store.update((tx) => tx.update("service", { ...tx.get("service", id), scale }));
  await run(10);
  expect([bad(), images()]).toEqual([[], [...all("web:1"), "web:1"]]);
});

test.each([2, 5])("sends no request to a bad version after a scaling to %d", async (Replicas) => {
  const more = {};
  const { deploy, run, failing, images, status } = await visited(more);
  failing["web:2"] = 0.2;
  await deploy(2);
  await run(20);
  more.Mode = { Replicated: { Replicas } };
  await deploy(2);
  for (let second = 0; second < 20; second++) {
    await run(1);
    expect(images()).not.toContain("web:2");
  }
  expect([status().reason.kind, images().length]).toEqual(["more-errors", Replicas]);
});

test("never judges a rollback", async () => {
  const { cluster, deploy, run, failing, images, status } = await visited();
  await deploy(2);
  await run(20);
  failing["web:1"] = 1;
  await cluster.rollBackStack();
  await run(20);
  expect([status().state, status().requests, images()]).toEqual([
    "completed",
    undefined,
    all("web:1"),
  ]);
});

test.each([
  ["continue", "completed", "web:2"],
  ["rollback", "rollback_completed", "web:1"],
])("follows failure_action: %s, and keeps both rates", async (FailureAction, state, image) => {
  const { deploy, run, failing, images, status } = await visited({
    UpdateConfig: { FailureAction, Parallelism: 1 },
  });
  failing["web:2"] = 0.2;
  await deploy(2);
  await run(40);
  expect(status()).toMatchObject({ state, requests: { verdict: "worse" } });
  expect(images()).toEqual(all(image));
});

test("leaves a replica whose new task has had its data to itself", async () => {
  const { deploy, run, failing, images, status } = await visited({
    Mode: { Replicated: { Replicas: 6 } },
    TaskTemplate: { ContainerSpec: DATA },
  });
  failing["web:2"] = 0.5;
  await deploy(2);
  await run(30);
  const before = images();
  await run(30);
  expect([status().state, images()]).toEqual(["paused", before]);
  expect(new Set(before)).toEqual(new Set(["web:1", "web:2"]));
});

test("stops a new task first for the old one's return, if the update asks for that order", async () => {
  const { deploy, run, failing, images } = await visited({
    Mode: { Replicated: { Replicas: 6 } },
    UpdateConfig: { Order: "stop-first", Parallelism: 1 },
  });
  failing["web:2"] = 0.5;
  await deploy(2);
  for (let second = 0; second < 40; second++) {
    await run(1);
    expect(images().length).toBeLessThanOrEqual(6);
  }
  expect(images()).toEqual([...all("web:1"), ...all("web:1")]);
});

const ALL_STOP = { UpdateConfig: { Order: "stop-first", Parallelism: 0 } };

test("only fails the update once no old task runs, and completes it when the errors end", async () => {
  const { deploy, run, failing, images, status } = await visited(ALL_STOP);
  failing["web:2"] = 0.2;
  await deploy(2);
  await run(120);
  expect([status().state, images()]).toEqual(["paused", all("web:2")]);
  failing["web:2"] = 0;
  await run(70);
  expect(status().state).toBe("completed");
});

test("blames no version for the errors after a node's loss", async () => {
  const { cluster, deploy, run, failing, status } = await visited({
    ...ALL_STOP,
    TaskTemplate: { Placement: { Constraints: ["node.id!=c"] } },
  });
  await cluster.setState("c", "down");
  failing["web:2"] = 1;
  await deploy(2);
  await run(60);
  expect(status().state).toBe("completed");
});

test.each([
  ["a long monitor", { UpdateConfig: { Monitor: 300e9 } }],
  ["a canary's wait", { Labels: { "skep.update.canary": "1", "skep.update.canary.wait": "5m" } }],
])("judges for all of %s", async (_what, more) => {
  const { cluster, deploy, run, failing, images, status } = await visited(more);
  await deploy(2);
  await run(200);
  const families = cluster.store.view((tx) =>
    trialFamilies(tx, cluster.clock.now(), cluster.views),
  );
  expect(families[1].samples.map(({ labels }) => labels.version)).toEqual(["new", "old"]);
  failing["web:2"] = 0.3;
  await run(25);
  expect([status().reason.kind, images()]).toEqual(["more-errors", all("web:1")]);
});

test.each([
  ["soon after an update", 30, 1],
  ["long after it", 900, 0],
])("blames the update for errors that begin %s: %d s, %d times", async (_when, seconds, count) => {
  const { cluster, deploy, run, failing } = await visited();
  const risen = () => cluster.views.read(ANSWER_BOOK).risenAt(cluster.clock.now());
  await deploy(2);
  await run(seconds);
  failing["web:2"] = 0.3;
  await run(30);
  expect(risen()).toHaveLength(count);
  failing["web:2"] = 0;
  await run(30);
  expect(risen()).toEqual([]);
});

test("names the one replica that fails, and the site's rate", async () => {
  const { cluster, run, failing, tasks } = await visited();
  failing[tasks().find(({ slot }) => slot === 2).id] = 1;
  await run(70);
  const scene = (tx) => ({ tx, views: cluster.views, now: cluster.clock.now() });
  expect(cluster.store.view((tx) => siteErrorsOf(scene(tx), cluster.service("web")))).toMatchObject(
    { share: "about 35%", replicas: "s_web.2", areMany: true },
  );
});

test("takes a site's errors to be over once the tasks that made them have left", async () => {
  const { cluster, deploy, run, failing } = await visited();
  const scene = (tx) => ({ tx, views: cluster.views, now: cluster.clock.now() });
  const haveLeft = () =>
    cluster.store.view((tx) => haveErrorsLeft(scene(tx), cluster.service("web")));
  expect(haveLeft()).toBe(false);
  failing["web:2"] = 0.2;
  await deploy(2);
  await run(20);
  expect(haveLeft()).toBe(true);
  failing["web:1"] = 0.2;
  await run(2);
  expect(haveLeft()).toBe(false);
});

test("judges no update while a manager of the last release may read the log", () => {
  const service = { id: "web", spec: {}, specVersion: 2, updateStatus: { state: "updating" } };
  expect([7, 8].map((level) => isJudged({ level, get() {} }, service))).toEqual([false, true]);
});

test("rolls a retreating service back without keeping the bad version in reserve", async () => {
  const { cluster, deploy, run, failing, images, status } = await visited({
    UpdateConfig: { Parallelism: 0, Monitor: 300e9 },
  });
  failing["web:2"] = 0.2;
  await deploy(2);
  while (status()?.state !== "paused") await run(1);
  await cluster.rollBackStack();
  await run(5);
  expect(images()).toEqual(all("web:1"));
});

test("computes the chance as Fisher's exact test does", () => {
  const counts = (errors, answers) => ({ errors, answers });
  expect(chanceOf({ new: counts(3, 4), old: counts(1, 4) })).toBeCloseTo(17 / 70);
  expect(chanceOf({ new: counts(4, 4), old: counts(0, 4) })).toBeCloseTo(1 / 70);
  expect(chanceOf({ new: counts(5, 9), old: counts(0, 0) })).toBeCloseTo(1);
  expect(chanceOf({ new: counts(9e8, 1e9), old: counts(1e8, 1e9) })).toBeCloseTo(0);
});

test("finds 20% of errors out within 10 s, and lets harmless deploys through", () => {
  const times = playBad(1, 40, { order: "start-first", perSecond: 20, badShare: 0.2 });
  expect(times.filter((seconds) => seconds <= 10).length).toBeGreaterThanOrEqual(38);
  expect(playHarmless(1, "start-first", 100).stopped).toBe(0);
});
