/** A new version of a stack waits until the running attempt of a step has ended. */

import { describe, expect, onTestFinished, test } from "vitest";
import { historyOfStack } from "../../../manager/features/stacks/versions.ts";
import { startServices, stopServices } from "../../../manager/features/stop/actions.ts";
import { holdExplainer } from "../../../manager/gateway/held-tasks.ts";
import { NOT_RUN_AGAIN } from "../../../shared/domain/labels/start-condition.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { member, OrderCluster } from "../../lib/order-cluster.ts";

const awaiting = (what: string) => ({ Labels: { "skep.after": what, "skep.after.updates": "on" } });
const restarting = (Condition: "none" | "on-failure") => ({
  TaskTemplate: { RestartPolicy: { Condition } },
});
const JOB = { Mode: { ReplicatedJob: {} } };
const KINDS: readonly (readonly [string, ServiceSpec])[] = [
  ["a job", { ...restarting("none"), ...JOB }],
  ["a job that is restarted", { ...restarting("on-failure"), ...JOB }],
  ["a service that runs once", restarting("none")],
  ["a service that is restarted", restarting("on-failure")],
];

const db = (version: number, more = {}) => member("db", version, "serve", more);
const app = (version: number, step = "migrate") =>
  member("app", version, "serve", awaiting(`${step}:completed`));
const names = ({ store }: OrderCluster) =>
  store.view((tx) => [...tx.all("service")].map(({ spec }) => spec.Name).sort());

function expectOrder({ log }: OrderCluster, ...lines: readonly string[]): void {
  expect(log.filter((line) => lines.includes(line))).toEqual(lines);
}

describe.each(KINDS)("the step is %s", (_, kind) => {
  const step = (version: number, script = "complete", name = "migrate") =>
    member(name, version, script, { ...kind, ...awaiting("db:healthy") });

  /** Version 1 is up, and the step of version 2 is under way. */
  async function migrating(script = "long complete", ...more: ServiceSpec[]) {
    const cluster = await OrderCluster.start();
    onTestFinished(() => cluster.stop());
    await cluster.deploy([db(1), step(1), app(1), ...more]);
    await cluster.run(15);
    await cluster.deploy([db(1), step(2, script), app(2), ...more]);
    await cluster.run(5);
    return cluster;
  }

  test("only the last of several deploys follows it, also under a new leader", async () => {
    const cluster = await migrating();
    await cluster.deploy([db(3), step(3), app(3)]);
    await cluster.run(5);
    await cluster.deploy([db(4), step(4), app(4)]);
    cluster.failOver();
    await cluster.run(60);
    for (const name of ["db", "migrate", "app"]) {
      expect(cluster.why(name)).toMatch(/earlier attempt of s_migrate still runs.*--end-steps/);
    }
    await cluster.run(70);
    const after = ["db:4 running", "migrate:4 starting", "migrate:4 complete", "app:4 starting"];
    expectOrder(cluster, "migrate:2 complete", "db:1 shutdown", ...after);
    expect(["db:3", "migrate:3", "app:2", "app:3"].map((x) => cluster.starts(x))).toEqual([
      0, 0, 0, 0,
    ]);
  });

  test("a failed attempt is not repeated, and the new one follows", async () => {
    const cluster = await migrating("long failed");
    await cluster.deploy([db(3), step(3), app(3)]);
    await cluster.run(130);
    expectOrder(cluster, "migrate:2 starting", "migrate:2 failed", "migrate:3 starting");
    expect(cluster.images("app")).toEqual(["app:3"]);
  });

  test("its success does not release a version whose own step fails", async () => {
    const cluster = await migrating();
    await cluster.deploy([db(1), step(3, "failed"), app(3)]);
    await cluster.run(130);
    expect([cluster.starts("migrate:3") > 0, cluster.images("app")]).toEqual([true, ["app:1"]]);
  });

  test("a rollback waits for it, and runs no old migration", async () => {
    const cluster = await OrderCluster.start();
    onTestFinished(() => cluster.stop());
    const rules = { RollbackConfig: { Parallelism: 1 } };
    await cluster.deploy([db(1, rules), step(1), app(1)]);
    await cluster.run(15);
    await cluster.deploy([db(2, rules), step(2, "long complete"), app(2)]);
    await cluster.run(20);
    await cluster.rollBackStack();
    await cluster.run(120);
    expectOrder(cluster, "migrate:1 starting", "migrate:2 complete", "db:2 shutdown");
    expect([cluster.images("db"), cluster.starts("app:2")]).toEqual([["db:1"], 0]);
    expect(cluster.service("db").updateStatus?.state).toBe("rollback_completed");
    expect(cluster.service("migrate").updateStatus?.message).toBe(NOT_RUN_AGAIN);
  });

  test("a deploy after a rollback that still waits runs its own step first", async () => {
    const cluster = await migrating("complete");
    await cluster.run(15);
    await cluster.deploy([db(1), step(3, "long complete"), app(3)]);
    await cluster.run(5);
    await cluster.rollBackStack(1);
    await cluster.deploy([db(1), step(4), app(1)], { EndSteps: true });
    cluster.log.length = 0;
    await cluster.run(20);
    expectOrder(cluster, "migrate:3 shutdown", "migrate:4 complete", "app:1 starting");
  });

  test("a renamed step, and the database that it uses, stay until it has ended", async () => {
    const cluster = await migrating();
    const next = [member("schema", 3, "complete", kind), app(3, "schema")];
    await cluster.deploy(next, { Prune: true });
    await cluster.run(5);
    expect(await cluster.deploy(next, { Prune: true })).toEqual([]);
    expect(cluster.store.view((tx) => historyOfStack(tx, "s").versions.length)).toBe(3);
    await cluster.run(120);
    expectOrder(cluster, "migrate:2 complete", "schema:3 starting", "app:3 starting");
    expectOrder(cluster, "migrate:2 complete", "db:1 shutdown");
    expect(names(cluster)).toEqual(["s_app", "s_schema"]);
  });

  test("a removed step stays if the next deploy has it again", async () => {
    const cluster = await migrating();
    await cluster.deploy([member("app", 3)], { Prune: true });
    await cluster.run(5);
    await cluster.deploy([db(1), step(2, "long complete"), app(2)], { Prune: true });
    await cluster.run(220);
    expect(names(cluster)).toEqual(["s_app", "s_db", "s_migrate"]);
    expect([cluster.images("app"), cluster.starts("db:1")]).toEqual([["app:2"], 1]);
  });

  test("beside an unchanged step, only what it may use waits", async () => {
    const cluster = await migrating("long complete", member("docs", 1));
    await cluster.deploy([db(1), step(2, "long complete"), app(2)]);
    expect(cluster.why("app")).toBe("waits for s_migrate: completed");
    await cluster.deploy([db(3), step(2, "long complete"), app(2), member("docs", 3)]);
    await cluster.run(10);
    await cluster.send(db(3, { Labels: { any: "label" } }));
    await cluster.run(120);
    expectOrder(cluster, "migrate:2 starting", "docs:3 running", "migrate:2 complete");
    expectOrder(cluster, "migrate:2 complete", "db:3 starting", "app:2 starting");
  });

  test("an attempt that has no node is given up", async () => {
    const cluster = await migrating("complete");
    const unplaced = step(3);
    const Placement = { Constraints: ["node.labels.absent==1"] };
    const TaskTemplate = { ...unplaced.TaskTemplate, Placement };
    await cluster.run(15);
    await cluster.deploy([db(1), { ...unplaced, TaskTemplate }, app(3)]);
    await cluster.run(5);
    await cluster.deploy([db(1), step(4), app(4)]);
    await cluster.run(15);
    expect([cluster.starts("migrate:3"), cluster.images("app")]).toEqual([0, ["app:4"]]);
  });

  test("an attempt that its node prepares may start at any moment, so it is not stopped", async () => {
    const cluster = await migrating("pulling");
    await cluster.deploy([db(1), step(3), app(3)]);
    await cluster.run(15);
    expect(cluster.log).not.toContain("migrate:2 shutdown");
    expect(cluster.why("app")).toMatch(/earlier attempt of s_migrate still runs.*--end-steps/);
    await cluster.deploy([db(1), step(3), app(3)], { EndSteps: true });
    await cluster.run(15);
    expectOrder(cluster, "migrate:2 shutdown", "migrate:3 starting", "app:3 starting");
  });

  test("an attempt on a node that is down counts until the node is given up", async () => {
    const cluster = await migrating();
    const { nodeId } = cluster.running("migrate")[0];
    await cluster.deploy([db(1), step(3), app(3)]);
    await cluster.run(2);
    await cluster.changeNode(nodeId, { status: { state: "down", message: "", addr: "" } });
    await cluster.run(120);
    expect([cluster.starts("migrate:2"), cluster.starts("migrate:3")]).toEqual([1, 1]);
    expect(cluster.images("app")).toEqual(["app:3"]);
  });

  test("the flag ends it: for a waiting deploy, for the same one, and for a rollback", async () => {
    const cluster = await migrating();
    const third = [db(1), step(3, "long complete"), app(3)];
    await cluster.deploy(third);
    for (const _ of [1, 2]) {
      await cluster.run(5);
      await cluster.deploy(third, { EndSteps: true });
    }
    await cluster.run(65);
    expect(cluster.why("app")).toMatch(/s_migrate has run for more than a minute.*--end-steps/);
    await cluster.rollBackStack(1, { EndSteps: true });
    await cluster.run(15);
    const attempt = ["migrate:3 starting", "migrate:3 shutdown"];
    expectOrder(cluster, "migrate:2 shutdown", ...attempt, ...attempt);
    expect([cluster.service("migrate").hold, cluster.images("app")]).toEqual([
      undefined,
      ["app:1"],
    ]);
  });

  test("`docker service update` still replaces it", async () => {
    const cluster = await migrating();
    await cluster.send(step(3));
    await cluster.run(45);
    expectOrder(cluster, "migrate:2 shutdown", "migrate:3 complete");
  });

  test("a new secret waits for it", async () => {
    const cluster = await OrderCluster.start();
    onTestFinished(() => cluster.stop());
    const ContainerSpec = { Secrets: [await cluster.setSecret("key", "a")] };
    const own = { ...kind, TaskTemplate: { ...kind.TaskTemplate, ContainerSpec } };
    const migrate = member("migrate", 1, "long complete", { ...own, ...awaiting("db:healthy") });
    await cluster.deploy([db(1, { TaskTemplate: { ContainerSpec } }), migrate, app(1)]);
    await cluster.run(10);
    await cluster.setSecret("key", "b", true);
    await cluster.run(220);
    expect(cluster.log).not.toContain("migrate:1 shutdown");
    const at = (line: string) => cluster.log.indexOf(line);
    expect(at("db:1 shutdown")).toBeGreaterThan(at("migrate:1 complete"));
    expect(cluster.images("app")).toEqual(["app:1"]);
  });

  test("a new secret releases no step that waits for it", async () => {
    const cluster = await migrating();
    const ContainerSpec = { Secrets: [await cluster.setSecret("key", "a")] };
    const own = { ...kind, TaskTemplate: { ...kind.TaskTemplate, ContainerSpec } };
    await cluster.deploy([db(1), member("schema", 3, "complete", own), app(3, "schema")]);
    await cluster.setSecret("key", "b", true);
    await cluster.run(110);
    expectOrder(cluster, "migrate:2 complete", "schema:3 starting");
  });
});

test("outside a stack, no step holds back a new secret", async () => {
  const cluster = await OrderCluster.start();
  onTestFinished(() => cluster.stop());
  const Secrets = [await cluster.setSecret("key", "a")];
  const Mounts = [{ Type: "tmpfs", Target: "/tmp" }] as const;
  await cluster.send(
    { ...db(1, { TaskTemplate: { ContainerSpec: { Secrets, Mounts } } }), Labels: {} },
    { ...member("migrate", 1, "long complete", JOB), Labels: {} },
    { ...app(1), ...awaiting("s_migrate:completed") },
  );
  await cluster.run(5);
  await cluster.setSecret("key", "b", true);
  await cluster.run(60);
  expect(cluster.starts("db:1")).toBe(2);
});

test("a task that was replaced while it waited for another service waits no more", async () => {
  const cluster = await OrderCluster.start();
  onTestFinished(() => cluster.stop());
  const web = (version: number) => member("web", version, "serve", awaiting("db:healthy"));
  await cluster.deploy([member("db", 1, "slow"), web(1)]);
  await cluster.run(15);
  for (const action of [stopServices, startServices]) {
    const act = action({ Services: ["s_db", "s_web"] });
    await cluster.store.update((tx) => act(tx, cluster.clock.now(), cluster.context));
    await cluster.run(1);
  }
  await cluster.deploy([member("db", 1, "slow"), web(2)]);
  await cluster.run(20);
  const shown = cluster.store.view((tx) =>
    tx.by("task", "service", cluster.service("web").id).map(holdExplainer(tx)),
  );
  const pending = shown.filter(({ status }) => status.state === "pending");
  expect(pending.map(({ status }) => status.err)).toEqual([undefined]);
  expect(cluster.images("web")).toEqual(["web:2"]);
});
