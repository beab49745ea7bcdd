/** The steps of `pre_start`, with the managers' own duties and the agents' task loops. */

import { describe, expect, test } from "vitest";
import { convertProject } from "../../../cli/project/testing.ts";
import { deployStack } from "../../../manager/features/stacks/deploy.ts";
import { rollBackStack } from "../../../manager/features/stacks/rollback.ts";
import { STOP } from "../../../manager/features/stop/feature.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import { MoveCluster } from "../../lib/move-cluster.ts";

class StepCluster extends MoveCluster {
  async call(action, subject: string, document: object = {}) {
    const act = action(JSON.parse(JSON.stringify(document)));
    const context = {
      ...this.context,
      subject,
      client: "",
      views: this.leaderViews,
      hostNetworks: () => [],
    };
    return (await this.store.update((tx) => act(tx, context.now, context))).answer;
  }
}

describe("the steps of pre_start", () => {
  const STEP = "shop_db-pre-start-1";

  const imagesOf = (cluster: StepCluster) =>
    cluster
      .tasks("shop_db")
      .filter(({ status }) => status.state === "running")
      .map((task) =>
        cluster.store.view((tx) =>
          tx.get("specRevision", specRevisionId(task.serviceId, task.specVersion)),
        ),
      )
      .map(({ spec }) => spec.TaskTemplate.ContainerSpec.Image);

  async function shop(later = [], { policy = "home", source = "data" } = {}) {
    const cluster = await StepCluster.start(policy);
    await cluster.run(5);
    const up = async ({
      db = "db:1",
      web = "web:1",
      step = "a",
      steps = [{ command: [step] }, ...later],
      startTimeoutMs,
      ...request
    } = {}) => {
      const volumes = [{ type: "volume", source, target: "/data" }];
      const services = {
        db: { image: db, volumes, pre_start: steps },
        web: { image: web, depends_on: { db: {} } },
      };
      const { spec } = convertProject({ services, volumes: { data: {} } }, { startTimeoutMs });
      const Services = spec.Services.map((one) => ({
        ...one,
        TaskTemplate: { ...one.TaskTemplate, Networks: [] },
      }));
      const { Refusals, Warnings } = await cluster.call(deployStack, "shop", {
        Spec: { Services },
        ...(source === "" && { AnonymousVolumes: "keep" }),
        ...request,
      });
      expect(Refusals).toEqual([]);
      await cluster.run(8);
      return Warnings.map(({ Message }) => Message).join();
    };
    const complete = async (exitCode = 0, step = STEP) => {
      const machine = cluster.machine(cluster.nodeOf(step));
      const others = [...machine.containers].filter(([, { service }]) => service !== step);
      for (const [id] of others) machine.containers.delete(id);
      machine.endAll(exitCode);
      for (const [id, container] of others) machine.containers.set(id, container);
      await cluster.run(15);
    };
    await up();
    expect(cluster.nodesOf("shop_db")).toEqual([]);
    await complete();
    return { cluster, up, complete };
  }

  test("run again for their own service alone, which stops first", async () => {
    const { cluster, up, complete } = await shop();
    expect(await up({ web: "web:2", RerunJobs: true })).toBe("");
    expect([cluster.nodesOf(STEP), cluster.nodesOf("shop_db").length]).toEqual([[], 1]);
    await up({ web: "web:2", db: "db:2" });
    expect([cluster.nodesOf(STEP).length, cluster.nodesOf("shop_db")]).toEqual([1, []]);
    await complete();
    expect(imagesOf(cluster)).toEqual(["db:2"]);
  });

  test("bring the old version back when they fail, and stop it again for the next try", async () => {
    const { cluster, up, complete } = await shop();
    await up({ db: "db:2" });
    await complete(1);
    expect(imagesOf(cluster)).toEqual(["db:1"]);
    await up({ db: "db:2" });
    expect([cluster.nodesOf(STEP).length, imagesOf(cluster)]).toEqual([1, []]);
    await complete();
    expect(imagesOf(cluster)).toEqual(["db:2"]);
  });

  test("bring the old version back also if the deploy was repeated meanwhile", async () => {
    const { cluster, up, complete } = await shop();
    await up({ db: "db:2" });
    await up({ db: "db:2" });
    await complete(1);
    expect(imagesOf(cluster)).toEqual(["db:1"]);
  });

  test("get their turn after a failure, also if the file goes back to the old version", async () => {
    const { cluster, up, complete } = await shop();
    const steps = [{ image: "busybox" }];
    await up({ steps });
    await complete();
    await up({ steps, db: "db:2" });
    await complete(1);
    await up({ steps });
    expect([cluster.nodesOf(STEP).length, imagesOf(cluster)]).toEqual([1, []]);
    await complete();
    expect(imagesOf(cluster)).toEqual(["db:1"]);
  });

  test("leave their service alone when they are done, or the file has dropped them", async () => {
    const { cluster, up, complete } = await shop();
    const expectSameTasks = async (file) => {
      const ids = () => cluster.tasks("shop_db").map(({ id }) => id);
      const before = ids();
      await up(file);
      expect([ids(), imagesOf(cluster).length]).toEqual([before, 1]);
    };
    await expectSameTasks({});
    await up({ db: "db:2" });
    await complete(1);
    await up({ db: "db:2", steps: [] });
    await cluster.run(15);
    await expectSameTasks({ db: "db:2", steps: [] });
  });

  test("run in their order, while the service stays down between them", async () => {
    const second = "shop_db-pre-start-2";
    const { cluster, up, complete } = await shop([{ image: "busybox" }]);
    await complete(0, second);
    const { length } = cluster.tasks("shop_db");
    await up({ db: "db:2" });
    expect(cluster.nodesOf(second)).toEqual([]);
    await complete();
    expect([imagesOf(cluster), cluster.tasks("shop_db").length]).toEqual([[], length]);
    await complete(0, second);
    expect(imagesOf(cluster)).toEqual(["db:2"]);
  });

  test("get their turn also if a deploy changes only their own labels", async () => {
    const { cluster, up, complete } = await shop();
    await up({ startTimeoutMs: 900_000 });
    expect([cluster.nodesOf(STEP).length, imagesOf(cluster)]).toEqual([1, []]);
    await complete();
    expect(imagesOf(cluster)).toEqual(["db:1"]);
  });

  test("leave their service running if they get no image", async () => {
    const { cluster, up } = await shop();
    const ids = () => cluster.tasks("shop_db").map(({ id }) => id);
    const before = ids();
    cluster.machine(cluster.nodeOf("shop_db")).lacksImages = true;
    await up({ steps: [{ image: "mistyped" }] });
    expect(cluster.tasks(STEP).at(-1).status.state).toBe("rejected");
    expect([ids(), imagesOf(cluster)]).toEqual([before, ["db:1"]]);
  });

  test.each([{}, { policy: "anywhere", source: "" }])(
    "start only when their service has ended, with %j",
    async (options) => {
      const { cluster, up } = await shop([], options);
      cluster.machine(cluster.nodeOf("shop_db")).stopMs = 12_000;
      await up({ db: "db:2" });
      expect([cluster.nodesOf(STEP).length, cluster.nodesOf("shop_db").length]).toEqual([0, 1]);
      await cluster.run(12);
      expect([cluster.nodesOf(STEP).length, cluster.nodesOf("shop_db").length]).toEqual([1, 0]);
    },
  );

  test("bring the old version back also if they were changed while they ran", async () => {
    const { cluster, up, complete } = await shop();
    await up({ step: "b" });
    expect(await up({ step: "c" })).toContain("--end-steps");
    await complete();
    expect(imagesOf(cluster)).toEqual([]);
    await complete(1);
    expect(imagesOf(cluster)).toEqual(["db:1"]);
  });

  test("end by themselves before a stack's rollback starts the old version on their volume", async () => {
    const { cluster, up, complete } = await shop();
    await up({ db: "db:2" });
    await cluster.call(rollBackStack, "shop");
    await cluster.run(30);
    expect([cluster.nodesOf(STEP).length, imagesOf(cluster)]).toEqual([1, []]);
    await complete();
    expect([cluster.nodesOf(STEP), imagesOf(cluster)]).toEqual([[], ["db:1"]]);
  });

  const rollBack = (cluster) =>
    cluster.update(
      "shop_db",
      cluster.store.view((tx) => tx.by("service", "name", "shop_db")[0].previousSpec),
    );

  test("are not revived by a start after a failure and a rollback", async () => {
    const { cluster, up, complete } = await shop();
    await up({ db: "db:2" });
    await complete(1);
    await rollBack(cluster);
    for (const verb of ["stop-services", "start-services"]) {
      await cluster.call(STOP.clusterActions[verb], "", { Services: ["shop_db", STEP] });
      await cluster.run(8);
    }
    expect([cluster.nodesOf(STEP), imagesOf(cluster)]).toEqual([[], ["db:1"]]);
  });

  test("are cancelled by a rollback during their pull", async () => {
    const { cluster, up } = await shop();
    const machine = cluster.machine(cluster.nodeOf("shop_db"));
    const prepare = machine.prepare.bind(machine);
    machine.prepare = (task) => sleep(cluster.clock, 12_000).then(() => prepare(task));
    await up({ db: "db:2" });
    await rollBack(cluster);
    await cluster.run(15);
    expect([cluster.tasks(STEP).at(-1).status.state, imagesOf(cluster)]).toEqual([
      "shutdown",
      ["db:1"],
    ]);
  });

  test("a stopped service waits for a step that has changed", async () => {
    const { cluster, up, complete } = await shop();
    await cluster.call(STOP.clusterActions["stop-services"], "", { Services: ["shop_db"] });
    await cluster.run(5);
    expect(await up({ step: "b" })).toBe("");
    expect([cluster.nodesOf(STEP).length, cluster.nodesOf("shop_db")]).toEqual([1, []]);
    await complete();
    expect(cluster.nodesOf("shop_db")).toHaveLength(1);
  });
});
