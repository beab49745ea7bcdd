/** Updates with a canary, a timeout and a history, driven by the stock CLI while a leader dies. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ApiService, ApiTask } from "../../shared/domain/api/api-types.ts";
import { TestCluster, type TestNode } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const FAST = ["--update-monitor", "200ms", "--rollback-monitor", "200ms"];

describe.skipIf(unavailable("docker"))("careful updates", () => {
  let cluster: TestCluster;
  let asked: TestNode;

  beforeAll(async () => {
    cluster = await TestCluster.start({ managers: 3, workers: 0 });
    asked = cluster.first;
  });
  afterAll(() => cluster?.stop());

  const create = (name: string, ...flags: readonly string[]): Promise<string> => {
    const given = ["--name", name, "--replicas", "3", "--quiet", ...FAST, ...flags];
    return asked.dockerOk("service", "create", ...given, "host", "sleep", "100001");
  };
  const running = async (name: string): Promise<readonly ApiTask[]> => {
    const filters = JSON.stringify({ service: [name], "desired-state": ["running"] });
    const tasks = await asked.api<readonly ApiTask[]>("/tasks", { query: { filters } });
    return tasks.filter(({ Status }) => Status.State === "running");
  };
  const settles = (name: string, state: string): Promise<ApiService> =>
    eventually(`the update of ${name} is ${state}`, 30_000, async () => {
      const service = await asked.api<ApiService>(`/services/${name}`);
      return service.UpdateStatus?.State === state ? service : undefined;
    });

  test("a canary waits, and goes on after its time of health although the leader dies", async () => {
    const leader = await cluster.leader();
    const labels = ["--label", "skep.update.canary=1", "--label", "skep.update.canary.wait=4s"];
    // Its death must not cost the canary its health.
    await create("web", ...labels, "--constraint", `node.hostname!=${leader.name}`);
    const before = (await running("web")).map(({ ID }) => ID);
    const update = await asked.docker("service", "update", "--args", "sleep 100002", "web");
    const paused = performance.now();
    expect(update.code).toBe(1);
    expect(update.stderr).toMatch(
      /service update paused: the canary waits: 1 of 3 tasks has the new/,
    );
    expect(update.stderr).toContain("skep update promote web");
    const left = (await running("web")).filter(({ ID }) => before.includes(ID));
    expect(left).toHaveLength(2);
    await leader.crash();
    asked = cluster.nodes.find((node) => node !== leader) ?? asked;
    await leader.start();
    await settles("web", "completed");
    expect(performance.now() - paused).toBeGreaterThan(3_000);
  });

  test("an update without progress ends with the scheduler's reason, and can be aborted", async () => {
    await create("stuck");
    const flags = ["--label-add", "skep.update.timeout=1s", "--constraint-add", "node.labels.a==b"];
    const update = await asked.docker("service", "update", "--quiet", "--force", ...flags, "stuck");
    expect(update.code).toBe(1);
    expect(update.stderr).toMatch(/no new task began to run for 1s: no suitable node \(scheduling/);
    await asked.skepOk("update", "abort", "--quiet", "stuck");
    expect(await running("stuck")).toHaveLength(3);
  });

  test("a service goes back to any version of its history", async () => {
    await asked.dockerOk("service", "update", "--quiet", "--env-add", "PASSWORD=secret", "stuck");
    const history = await asked.skepOk("service", "history", "stuck");
    expect(history).toMatch(/^VERSION +CREATED +IMAGE +STATE +BY +CHANGE\n/);
    expect(history).toMatch(/\n4 .* completed +manager-\d +update: Env\n3 .*rollback to/);
    expect(history).not.toContain("secret");
    await asked.skepOk("service", "rollback", "--quiet", "--to", "3", "stuck");
    const { Spec } = await settles("stuck", "rollback_completed");
    expect(Spec.TaskTemplate?.ContainerSpec?.Env ?? []).toEqual([]);
    const wrong = await asked.skep("service", "rollback", "--to", "9", "stuck");
    expect(wrong).toMatchObject({
      code: 1,
      stderr: "skep: stuck has no version 9. `skep service history stuck` lists its versions\n",
    });
  });

  test("a drained node gives up its tasks once others run", async () => {
    await create("steady", "--update-order", "start-first");
    const node = (await running("steady"))[0]?.NodeID ?? "";
    await asked.dockerOk("node", "update", "--availability", "drain", node);
    await eventually("no task is left there", 20_000, async () => {
      const tasks = await running("steady");
      expect(tasks.length).toBeGreaterThanOrEqual(3);
      return tasks.length === 3 && tasks.every(({ NodeID }) => NodeID !== node);
    });
    await asked.dockerOk("node", "update", "--availability", "active", node);
  });
});
