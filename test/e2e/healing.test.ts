/** Tests each promise of README's "it heals". */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TestCluster, type TestNode } from "../lib/cluster.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

interface ApiTask {
  readonly ID: string;
  readonly NodeID: string;
  readonly Slot: number;
  readonly DesiredState: string;
  readonly Status: { readonly State: string; readonly ContainerStatus?: { readonly PID: number } };
}

describe.skipIf(unavailable("docker"))("healing", () => {
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await TestCluster.start({ managers: 3, workers: 2 });
    await cluster.first.dockerOk(
      "service",
      "create",
      "--quiet",
      "--name",
      "web",
      "--replicas",
      "4",
      "--restart-delay",
      "100ms",
      "host",
      "sleep",
      "100000",
    );
  });
  afterAll(() => cluster?.stop());

  const someManager = async (): Promise<TestNode> => cluster.leader();
  const nodeId = async (node: TestNode): Promise<string> =>
    (await node.api<{ Swarm: { NodeID: string } }>("/info")).Swarm.NodeID;
  const runningTasks = async (asked?: TestNode): Promise<ApiTask[]> => {
    const filters = JSON.stringify({ service: ["web"], "desired-state": ["running"] });
    const node = asked ?? (await someManager());
    const tasks = await node.api<ApiTask[]>("/tasks", { query: { filters } });
    return tasks.filter((task) => task.Status.State === "running");
  };
  const allRun = (count = 4): Promise<ApiTask[]> =>
    eventually(`${count} replicas run`, 20_000, async () => {
      const tasks = await runningTasks();
      return tasks.length === count ? tasks : undefined;
    });
  const pidsOf = (tasks: readonly ApiTask[]): number[] =>
    tasks.map((task) => task.Status.ContainerStatus?.PID ?? 0).sort((a, b) => a - b);

  test("replaces a killed task in its slot", async () => {
    const before = await allRun();
    const victim = before[0];
    process.kill(victim?.Status.ContainerStatus?.PID ?? 0, "SIGKILL");
    await eventually("slot has a new task", 15_000, async () => {
      const now = await runningTasks();
      return (
        now.length === 4 &&
        !now.some((task) => task.ID === victim?.ID) &&
        now.some((task) => task.Slot === victim?.Slot)
      );
    });
  });

  test("tasks survive kill -9 of skep-manager, which restarts", async () => {
    const before = await allRun();
    const leader = await cluster.leader();
    for (const pid of leader.childPids("manager/main")) process.kill(pid, "SIGKILL");
    await eventually("the manager answers again", 20_000, async () => {
      await leader.dockerOk("node", "ls");
      return true;
    });
    expect(pidsOf(await allRun())).toEqual(pidsOf(before));
  });

  test("replaces tasks after kill -9 of a worker's skepd, until it is back", async () => {
    await allRun();
    const worker = cluster.named("worker-1");
    const id = await nodeId(worker);
    await cluster.first.dockerOk("service", "scale", "-d", "web=10");
    await allRun(10);
    const manager = await someManager();
    const mine = (await runningTasks(manager)).filter((task) => task.NodeID === id);
    expect(mine.length).toBeGreaterThan(0);
    await worker.crash();
    await eventually("ten run on the other nodes", 10_000, async () => {
      const tasks = await runningTasks(manager);
      return tasks.filter((task) => task.NodeID !== id).length === 10;
    });
    const state = ["node", "inspect", "--format", "{{.Status.State}}", id];
    expect(await manager.dockerOk(...state)).toBe("down");
    const replacements = (await runningTasks(manager)).filter(
      (task) => task.NodeID !== id && mine.some(({ Slot }) => Slot === task.Slot),
    );
    await worker.start();
    await eventually("worker-1 is ready again", 15_000, async () =>
      (await manager.dockerOk("node", "ls", "--format", "{{.Hostname}} {{.Status}}"))
        .split("\n")
        .includes("worker-1 Ready"),
    );
    const extra = pidsOf(replacements);
    await eventually("the replacements go", 20_000, () => extra.every((pid) => !isAlive(pid)));
    expect(pidsOf(await allRun(10))).toEqual(expect.arrayContaining(pidsOf(mine)));
  });

  test("tasks survive a restart of a worker's skepd", async () => {
    const before = await allRun(10);
    const worker = cluster.named("worker-1");
    const manager = await someManager();
    const shows = (state: string): Promise<boolean> =>
      eventually(`worker-1 is ${state}`, 15_000, async () =>
        (await manager.dockerOk("node", "ls", "--format", "{{.Hostname}} {{.Status}}"))
          .split("\n")
          .includes(`worker-1 ${state}`),
      );
    await worker.stop();
    await shows("Disconnected");
    await worker.start();
    await shows("Ready");
    expect(pidsOf(await allRun(10))).toEqual(pidsOf(before));
  });

  test("kill -9 of the leader elects another and loses no write", async () => {
    const leader = await cluster.leader();
    const others = cluster.nodes.filter((node) => node.plan.role === "manager" && node !== leader);
    const other = others[0] as TestNode;
    const acknowledged: string[] = [];
    // Unanswered writes may have succeeded, so never reuse a name.
    const write = async (): Promise<void> => {
      const name = `c-${process.hrtime.bigint()}`;
      await other.api("/configs/create", {
        method: "POST",
        body: { Name: name, Data: Buffer.from(name).toString("base64") },
      });
      acknowledged.push(name);
    };
    for (let n = 0; n < 20; n++) await write();
    await leader.crash();
    const killed = performance.now();
    await eventually("a write is accepted", 10_000, async () => {
      await write();
      return true;
    });
    console.log(`writes again after ${Math.round(performance.now() - killed)} ms`);
    await leader.start();
    const names = (await other.dockerOk("config", "ls", "--format", "{{.Name}}")).split("\n");
    expect(acknowledged.filter((name) => !names.includes(name))).toEqual([]);
    await allRun(10);
  });

  test("state and tasks survive when all managers are killed and restarted", async () => {
    const before = await allRun(10);
    const managers = cluster.nodes.filter((node) => node.plan.role === "manager");
    await Promise.all(managers.map((node) => node.crash()));
    await Promise.all(managers.map((node) => node.start()));
    await eventually(
      "there are ten again",
      30_000,
      async () => (await runningTasks()).length === 10,
    );
    expect(pidsOf(await runningTasks())).toEqual(pidsOf(before));
    expect(await cluster.first.dockerOk("config", "ls", "-q")).not.toBe("");
  });

  test("drain moves tasks away, and active allows tasks again", async () => {
    const manager = await someManager();
    const id = await nodeId(cluster.named("worker-2"));
    await manager.dockerOk("node", "update", "--availability", "drain", "worker-2");
    await eventually("worker-2 is empty", 30_000, async () => {
      const tasks = await runningTasks(manager);
      return tasks.length === 10 && tasks.every((task) => task.NodeID !== id);
    });
    await manager.dockerOk("node", "update", "--availability", "active", "worker-2");
    await manager.dockerOk("service", "scale", "-d", "web=14");
    await eventually("worker-2 has tasks", 30_000, async () => {
      const tasks = await runningTasks(manager);
      return tasks.length === 14 && tasks.some((task) => task.NodeID === id);
    });
  });
});

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
