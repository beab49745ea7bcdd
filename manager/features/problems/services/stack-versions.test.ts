/** What a failed deploy of a stack is called, and where its next step leads. */
import { expect, test } from "vitest";
import { TaskRejected } from "../../../../agent/runtime/runtime.ts";
import { newId } from "../../../../shared/util/ids.ts";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { newReview } from "../../../../test/lib/review.ts";
import { PROBLEM_SOURCE } from "../../../api/problem-source.ts";
import { FEATURES } from "../../../process/features.ts";
import { deployStack } from "../../stacks/deploy.ts";
import { rollBackStack } from "../../stacks/rollback.ts";
import { historyOfStack } from "../../stacks/versions.ts";
import { PROBLEMS } from "../feature.ts";

/** The stack has `web` on the node d, which rejects the images "bad…", and `api` on c. */
async function shop(FailureAction = "pause") {
  const cluster = await ProblemCluster.withManagers();
  const machine = cluster.machine("d");
  const prepare = machine.prepare.bind(machine);
  machine.prepare = async (task) => {
    const { Image } = task.spec.TaskTemplate.ContainerSpec;
    if (Image.startsWith("bad")) throw new TaskRejected(`No such image: ${Image}`);
    return prepare(task);
  };
  const act = async (action, seconds) => {
    const now = cluster.clock.now();
    const views = { read: (view) => (view === PROBLEM_SOURCE ? cluster.manager("a") : undefined) };
    const context = { now, views, client: "ada", subject: "shop", features: FEATURES };
    const ids = { newId: () => newId(cluster.rng), hostNetworks: () => [] };
    const { answer } = await cluster.store.update((tx) =>
      action(tx, now, { ...context, ...ids, review: newReview(context) }),
    );
    expect(answer.Refusals).toEqual([]);
    await cluster.run(seconds);
    return answer;
  };
  const member = (name, node, image) => {
    const Labels = { "com.docker.stack.namespace": "shop", "skep.start.timeout": "10m" };
    return on(node, { Name: `shop_${name}`, Labels, UpdateConfig: { FailureAction } }, image);
  };
  const up = (web, api = "api:1", seconds = 20) => {
    const Services = [member("web", "d", web), member("api", "c", api)];
    return act(deployStack({ Spec: { Services } }), seconds);
  };
  const restart = async () => {
    await cluster.restart("shop_web");
    await cluster.run(20);
  };
  await up("web:1");
  await restart();
  const rollBack = (To, seconds = 25) => act(rollBackStack(To ? { To } : {}), seconds);
  return { cluster, up, restart, rollBack, problem: () => cluster.problems()[0] };
}

const blames = (version) => expect.stringMatching(`^Version ${version} does not work. `);
const TO_FIRST = { command: "skep stack rollback shop --to 1" };

test("a failed deploy has the stack's number, and the stack's rollback ends it", async () => {
  const { cluster, up, restart, rollBack, problem } = await shop();
  await up("bad");
  const told = { cause: blames("2 of the stack shop"), needsAction: true, next: TO_FIRST };
  const deploy = { version: 3, stack: "shop", stackVersion: 2 };
  expect(problem()).toMatchObject({ ...told, evidence: { deploy } });
  await restart();
  expect(problem()).toMatchObject(told);
  await rollBack(1);
  expect(cluster.problems()).toEqual([]);
});

test("the rollback skips a second broken deploy, and those of other services", async () => {
  const { up, problem } = await shop();
  await up("bad");
  await up("bad:2");
  expect(problem()).toMatchObject({ cause: blames("3 of the stack shop"), next: TO_FIRST });
  for (const api of ["api:2", "api:3", "api:4"]) await up("bad:2", api);
  expect(problem()).toMatchObject({ cause: blames("3 of the stack shop"), next: TO_FIRST });
});

test("a second broken deploy gives the problem its own start and deploy", async () => {
  const { cluster, up, problem } = await shop();
  await up("bad");
  const deployedMs = cluster.clock.now();
  await up("bad:2");
  expect(problem().startedMs).toBeGreaterThanOrEqual(deployedMs);
  expect(problem().evidence.deploy.stackVersion).toBe(3);
});

test("a version whose first task fails is good once its second task runs", async () => {
  const { cluster, up, rollBack, problem } = await shop();
  const state = () =>
    cluster.store.view((tx) => tx.by("service", "name", "shop_web")[0].updateStatus.state);
  const failsOnce = async (deploy) => {
    cluster.crashEvery("d", 1_000);
    await deploy();
    cluster.crashEvery("d", undefined);
    await cluster.run(30);
  };
  await failsOnce(() => up("web:2", "api:1", 4));
  expect(state()).toBe("paused");
  expect(problem()).toBeUndefined();
  await up("web:3");
  await failsOnce(async () => expect((await rollBack(undefined, 4)).To).toBe(2));
  expect(state()).toBe("paused");
  expect(problem()?.kind).not.toBe("update");
  await cluster.run(45);
  expect([state(), problem()]).toEqual(["completed", undefined]);
});

test("skep why has the next step of a paused update", async () => {
  const { cluster, up } = await shop();
  await up("bad");
  const views = { read: () => cluster.manager("a") };
  const { Next } = await PROBLEMS.explain({ Kind: "service", Name: "shop_web" }, { views });
  expect(Next.alternatives).toMatchObject([TO_FIRST]);
});

test("the rollback skips a deploy that began to crash after its update", async () => {
  const { cluster, up, rollBack, problem } = await shop();
  await up("web:2");
  cluster.crashEvery("d", 8_000);
  await cluster.run(40);
  expect(problem()).toMatchObject({ kind: "crash-loop" });
  cluster.crashEvery("d", undefined);
  await up("bad");
  expect(problem().next).toMatchObject(TO_FIRST);
  expect((await rollBack()).To).toBe(1);
});

test("the rollback skips such a deploy after the first of its services has recovered", async () => {
  const { cluster, up, rollBack, problem } = await shop();
  cluster.logOf = () => ["no database"];
  await up("web:2", "api:2", 30);
  cluster.crashEvery("c", 3_000);
  await cluster.run(3);
  cluster.crashEvery("d", 3_000);
  await cluster.run(40);
  expect(problem().title).toBe("shop_api and shop_web keep crashing");
  await cluster.scale("shop_web", 2);
  cluster.crashEvery("c", undefined);
  await cluster.run(120);
  expect(problem().title).toBe("shop_web keeps crashing");
  await up("web:3", "api:2", 30);
  expect((await rollBack()).To).toBe(1);
});

test.each([
  ["api:1", "skep stack history shop"],
  ["api:2", TO_FIRST.command],
])("after an automatic rollback beside %s, the next step is %s", async (api, command) => {
  const { up, problem } = await shop("rollback");
  await up("bad", api, 40);
  expect(problem()).toMatchObject({ cause: blames("2 of the stack shop"), next: { command } });
});

test("a change outside the stack has the service's number and the service's way back", async () => {
  const { cluster, problem } = await shop();
  const TaskTemplate = { Runtime: "container", ContainerSpec: { Image: "bad" } };
  await cluster.update("shop_web", { TaskTemplate });
  await cluster.run(20);
  const { cause, next, evidence } = problem();
  expect([cause, next.command]).toEqual([blames("3 of the service"), "skep update abort shop_web"]);
  expect(evidence.deploy.stackVersion).toBeUndefined();
});

test("the history tells a rollback that Skep made from the changes of commands", async () => {
  const { cluster, up } = await shop("rollback");
  const causes = () =>
    cluster.store.view((tx) => historyOfStack(tx, "shop").versions.map(({ cause }) => cause));
  await up("bad", "api:2", 40);
  const back = "Skep rolled back shop_web after a failed update";
  expect(causes()).toEqual(["deploy", "deploy", back]);
  await cluster.update("shop_api", { Mode: { Replicated: { Replicas: 2 } } });
  expect(causes().at(-1)).toBe(`changed by other commands, and ${back}`);
});
