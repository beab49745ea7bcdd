/** Times what the end-to-end tests only see happen. */
import { once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import { nodeCaService } from "../../../proto/gen/services.ts";
import { TestCluster, type TestNode } from "../../lib/cluster.ts";
import { PageClient } from "../../lib/page-client.ts";
import { captureHello, Siege, says } from "../../lib/siege.ts";
import { eventually } from "../../lib/wait.ts";
import { declare } from "../../programs/program.ts";
import { dialAs, stolenIdentity } from "../../security/attacker.ts";
import { whileAttacked } from "../../security/steady.ts";

const METHOD = `
One manager and two workers run processes as tasks. Each of these is timed once: a new service until
the page has it, a removed token until its stream ends, the slowest connection and write amid 150
stalled handshakes a second, a killed worker until its tasks run elsewhere, and swarm leave while a
service crashes.
`;

const PAGE_PORT = 8443;
const BOUND_MS = 30_000;
const TASKS = 6;

interface Task {
  readonly NodeID: string;
  readonly DesiredState: string;
  readonly Status: { readonly State: string };
}

function print(what: string, ms: number): void {
  console.log(`${what.padEnd(60)} ${ms.toFixed(0).padStart(6)} ms`);
}

async function msOf(action: () => Promise<unknown>): Promise<number> {
  const since = performance.now();
  await action();
  return performance.now() - since;
}

function create(manager: TestNode, name: string, ...words: readonly string[]): Promise<string> {
  const flags = ["--detach", "--name", name, "--restart-delay", "100ms"];
  return manager.dockerOk("service", "create", ...flags, ...words);
}

async function followPage(manager: TestNode): Promise<void> {
  const made = await manager.skepOk("ui", "token", "create", "--json", "--role", "read-only");
  const { Token, Name, Address } = JSON.parse(made);
  const page = new PageClient(Address);
  await page.logIn(Token);
  const live = page.open("/stream/skep/v1/live");
  await eventually("the page has the state", BOUND_MS, () => live.bytes !== "");

  await create(manager, "web", "--replicas", String(TASKS), "host", "sleep", "100000");
  const shown = async (): Promise<void> => {
    const signal = AbortSignal.timeout(BOUND_MS);
    while (!live.bytes.includes('"web"')) await once(live.socket, "message", { signal });
  };
  print("`service create` has returned, until the page has it", await msOf(shown));
  await manager.skepOk("ui", "token", "rm", Name);
  print("`ui token rm` has returned, until its stream ends", await msOf(() => live.closed));
}

async function stallHandshakes(cluster: TestCluster): Promise<void> {
  const { controlAddr } = cluster.first;
  const identity = await stolenIdentity(cluster.named("worker-1"));
  const siege = new Siege(controlAddr, "127.66.0.1");
  const connectsMs: number[] = [];
  const { writesMs } = await whileAttacked(cluster, async () => {
    siege.open(150, says(await captureHello()));
    await pause(2_000);
    for (let i = 0; i < 10; i++) {
      const channel = dialAs(identity, controlAddr);
      connectsMs.push(await msOf(() => channel.call(nodeCaService.getRootCa, {})));
      channel.close();
    }
  }).finally(() => siege.end());
  print("150 stalled handshakes a second: the slowest connection", Math.max(...connectsMs));
  print("150 stalled handshakes a second: the slowest write", Math.max(...writesMs));
}

async function killWorker(manager: TestNode, worker: TestNode): Promise<void> {
  const allRun = (apartFrom?: string): Promise<unknown> =>
    eventually("all tasks run", BOUND_MS, async () => {
      const tasks = (await manager.api<readonly Task[]>("/tasks")).filter(
        ({ DesiredState, Status }) => DesiredState === "running" && Status.State === "running",
      );
      return tasks.filter(({ NodeID }) => NodeID !== apartFrom).length === TASKS;
    });
  const id = await manager.dockerOk("node", "inspect", "--format", "{{.ID}}", worker.name);
  await allRun();
  await worker.crash();
  print("a worker is killed, until its tasks run elsewhere", await msOf(() => allRun(id)));
}

async function leave(manager: TestNode, worker: TestNode): Promise<void> {
  const there = ["--constraint", `node.hostname==${worker.name}`];
  await create(manager, "crash", "--replicas", "5", ...there, "host", "false");
  await eventually("it has crashed often", BOUND_MS, async () => {
    const tasks = await manager.api<readonly Task[]>("/tasks");
    return tasks.filter(({ Status }) => Status.State === "failed").length >= 10;
  });
  const leaves = (): Promise<string> => worker.dockerOk("swarm", "leave", "--force");
  print("`swarm leave` while a service crashes", await msOf(leaves));
}

export const program = declare({
  needs: "debian",
  method: METHOD,
  options: {},
  async run(_options, run) {
    const cluster = await TestCluster.start({
      managers: 1,
      workers: 2,
      flags: ({ address }) => ["--ui-addr", `${address}:${PAGE_PORT}`],
    });
    run.atEnd(() => cluster.stop());
    await followPage(cluster.first);
    await stallHandshakes(cluster);
    await killWorker(cluster.first, cluster.named("worker-1"));
    await leave(cluster.first, cluster.named("worker-2"));
  },
});
