/** The verdict and the problems of services that combine features, with the real loops on virtual time. */
import { describe, expect, test } from "vitest";
import { headlineOf } from "../../../../shared/domain/verdict/verdict.ts";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";

const SECOND_NS = 1e9;
const ContainerSpec = { Image: "app" };
const headline = (cluster) => headlineOf(cluster.manager().verdicts()).text;
const restarting = (RestartPolicy) => ({ TaskTemplate: { RestartPolicy } });

describe("a global service whose task has failed on one node", () => {
  test.each([
    ["is rejected again and again", {}],
    ["has used up its restarts", { MaxAttempts: 1 }],
  ])("and %s is well once it leaves that node", async (_name, RestartPolicy) => {
    const cluster = await ProblemCluster.withManagers();
    cluster.machine("d").prepare = () => Promise.reject(new Error("no such folder"));
    const Placement = { Constraints: ["node.labels.agent!=no"] };
    const TaskTemplate = { ContainerSpec, Placement, RestartPolicy };
    await cluster.create("agent", { Mode: { Global: {} }, TaskTemplate });
    await cluster.run(13);
    expect(headline(cluster)).toBe("agent is degraded");
    await cluster.changeNode("d", ({ spec }) => ({ spec: { ...spec, Labels: { agent: "no" } } }));
    await cluster.run(130);
    expect([cluster.problems(), headline(cluster)]).toEqual([[], "All is well"]);
  });
});

describe("a command with a long restart delay rests", () => {
  test.each([
    [
      "after a change that keeps its task",
      (cluster) => cluster.update("sync", { Labels: { a: "b" } }),
    ],
    [
      "in a cluster that keeps no ended tasks",
      (cluster) =>
        cluster.store.update((tx) => {
          const [one] = tx.all("cluster");
          const Orchestration = { TaskHistoryRetentionLimit: 0 };
          tx.update("cluster", { ...one, spec: { ...one.spec, Orchestration } });
        }),
    ],
  ])("%s", async (_name, change) => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("sync", on("d", restarting({ Delay: 3_600 * SECOND_NS })));
    await change(cluster);
    await cluster.run(2);
    cluster.machine("d").endAll(0);
    await cluster.run(130);
    expect([cluster.news, headline(cluster)]).toEqual([[], "All is well"]);
  });
});

test("a command rests also after a first task that never found a node", async () => {
  const cluster = await ProblemCluster.withManagers();
  const periodic = restarting({ Delay: 3_600 * SECOND_NS });
  await cluster.create("sync", on("nowhere", periodic));
  await cluster.run(2);
  await cluster.update("sync", on("d", periodic));
  await cluster.run(15);
  cluster.machine("d").endAll(0);
  await cluster.run(5);
  expect(cluster.manager().verdicts()).toMatchObject([{ state: "asleep" }]);
});

test("a scheduled job's long second try is no problem beside an earlier run", async () => {
  const cluster = await ProblemCluster.withManagers();
  const machine = cluster.machine("d");
  const job = { Mode: { ReplicatedJob: {} }, Labels: { "skep.cron": "* * * * *" } };
  await cluster.create("report", on("d", job));
  // The first run is long too, or the second would be a problem for blocking the next ones.
  for (const exitCode of [0, 1]) {
    await cluster.run(exitCode === 0 ? 145 : 65);
    expect(machine.running).toEqual(["report"]);
    machine.endAll(exitCode);
  }
  await cluster.run(140);
  expect([cluster.news, machine.running]).toEqual([[], ["report"]]);
});

test("the drain of a lost node does not hide a service that is not restarted", async () => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.add("web", on("d", restarting({ Condition: "none" })));
  await cluster.setState("d", "down");
  await cluster.setAvailability("d", "drain");
  await cluster.run(15);
  expect(cluster.problems()).toMatchObject([{ title: "web was stopped and is not restarted" }]);
});

test("a lost node's problem names the services that wait for one of its own", async () => {
  const cluster = await ProblemCluster.withManagers();
  const machine = cluster.machine("d");
  for (const name of ["start", "inspect"]) {
    const call = machine[name].bind(machine);
    machine[name] = async (id) => {
      const observed = await call(id);
      return observed?.state === "running" ? { ...observed, health: "starting" } : observed;
    };
  }
  await cluster.create("db", on("d"));
  await cluster.createAfter("app", "db");
  await cluster.createAfter("proxy", "app");
  await cluster.run(3);
  await cluster.setState("d", "down");
  await cluster.run(140);
  expect(cluster.news).toEqual(["+ The node host-d is down"]);
  expect(cluster.problems()[0].consequences.map(({ text }) => text)).toEqual([
    "db runs 0 of 1 replicas",
    "app waits with its start",
    "proxy waits with its start",
  ]);
  expect(cluster.manager().verdicts()).toMatchObject(Array(3).fill({ state: "down" }));
});

test("a service that has ended is judged again once no other waits for its end", async () => {
  const cluster = await ProblemCluster.withManagers();
  await cluster.add("seed", on("d", restarting({ Condition: "on-failure" })));
  await cluster.create("app", on("a", { Labels: { "skep.after": "seed:completed" } }));
  cluster.machine("d").endAll(0);
  await cluster.run(15);
  expect(headline(cluster)).toBe("All is well");
  await cluster.remove("app");
  await cluster.run(130);
  expect(cluster.news).toEqual(["+ seed has ended and is not restarted"]);
});
