/** Deploys stacks to one real node, over and over, and prints the heaps of its manager and its skepd. */
import { copyFileSync, mkdirSync, readdirSync, rmSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { formSwarm, TestCluster, type TestNode } from "../../lib/cluster.ts";
import { WEB_IMAGE } from "../../lib/engine.ts";
import { Host } from "../../lib/hosts/host.ts";
import { startHosts } from "../../lib/hosts.ts";
import { flag, optional, whole } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { declare, type Run } from "../../programs/program.ts";
import { memoryOf, mib, PROBE } from "../task-memory/heaps.ts";

const METHOD = `
One real node gets stack deploys, twenty at a time. Half of them update a stack. The others create a
stack with new names, which is then removed. The history of tasks and the kept logs are set small.
At ten points, the benchmark prints each thread's heap after a garbage collection, and the RSS.

A new manager grows until its bounded lists are full: its live thread, for example, until the
timeline has 20,000 events. Heap snapshots enlarge the processes.
`;

const WAIT_MS = 120_000;
const DEPLOYS_A_ROUND = 20;
const SAMPLES = 10;
const FLAGS = ["--history-size=4m", "--kept-logs-size=1m"];

const post = (node: TestNode, path: string, body?: unknown): Promise<unknown> =>
  node.api(path, { method: "POST", body });

function deploy(node: TestNode, stack: string, round: number): Promise<unknown> {
  const ContainerSpec = {
    Image: node instanceof Host ? WEB_IMAGE : "host",
    Command: ["sh", "-c", "echo $VERSION && exec sleep 1d"],
    Env: [`VERSION=${round}`],
    StopSignal: "SIGKILL",
  };
  const service = {
    Name: `${stack}_web`,
    TaskTemplate: { ContainerSpec },
    UpdateConfig: { Monitor: 1_000_000 },
  };
  const networked = {
    ...service,
    Labels: { "skep.http": `${stack}.test:8080` },
    TaskTemplate: { ContainerSpec, Networks: [{ Target: `${stack}_default` }] },
    EndpointSpec: { Ports: [{ TargetPort: 8080 }] },
  };
  const Spec = {
    Services: [node instanceof Host ? networked : service],
    Networks: [{ Name: `${stack}_default`, Driver: "overlay" }],
    Secrets: [{ Name: `${stack}_key`, Data: btoa(stack) }],
  };
  return post(node, `/skep/v1/stacks/${stack}/deploy`, { Spec });
}

async function remove(node: TestNode, stack: string): Promise<void> {
  await post(node, `/skep/v1/stacks/${stack}/removal`);
  const paths = [`services/${stack}_web`, `secrets/${stack}_key`, `networks/${stack}_default`];
  // A network stays while a task that is stopping uses it.
  for (const path of paths) {
    await eventually(`${path} is removed`, WAIT_MS, async () => {
      await node.api(`/${path}`, { method: "DELETE" });
      return true;
    });
  }
}

async function deployRound(node: TestNode, round: number): Promise<void> {
  const kept = Array.from({ length: DEPLOYS_A_ROUND / 2 }, (_, at) => `shop-${at}`);
  const guests = kept.map((name) => `${name}-preview-${round}`);
  await Promise.all([...kept, ...guests].map((stack) => deploy(node, stack, round)));
  const query = { filters: JSON.stringify({ "desired-state": ["running"] }) };
  await eventually(`the tasks of round ${round} run`, WAIT_MS, async () => {
    const tasks = await node.api("/tasks", { query });
    const current = tasks.filter(({ Spec }) => Spec.ContainerSpec.Env[0] === `VERSION=${round}`);
    const waiting = current.find(({ Status }) => Status.State !== "running");
    if (waiting !== undefined) throw new Error(JSON.stringify(waiting.Status));
    return current.length === DEPLOYS_A_ROUND;
  });
  await Promise.all(guests.map((stack) => remove(node, stack)));
}

async function startNode(hasEngine: boolean, run: Run): Promise<TestNode> {
  if (hasEngine) {
    const hosts = run.keep(await startHosts({ count: 1, flags: FLAGS }));
    hosts.image();
    return hosts.first;
  }
  const cluster = await TestCluster.start({ managers: 1, workers: 0, flags: FLAGS, apart: true });
  run.atEnd(() => cluster.stop());
  return cluster.first;
}

export const program = declare({
  needs: "hosts",
  method: METHOD,
  options: {
    deploys: whole("how many deploys", 10_000, DEPLOYS_A_ROUND),
    containers: flag("runs containers with networks, ports and sites instead of processes"),
    snapshots: optional("writes heap snapshots of each sample there", "FOLDER", (to) =>
      resolve(to),
    ),
  },
  async run({ deploys, containers, snapshots }, run) {
    if (snapshots !== undefined) mkdirSync(snapshots, { recursive: true });
    const node = await startNode(containers, run);
    // A simulated host shares only its own folder with this program.
    const folder = dirname(node.plan.logFile);
    const memoryFile = join(folder, "memory.json");
    await node.stop();
    node.environment = [`MEMORY_FILE=${memoryFile}`, `NODE_OPTIONS=--import ${PROBE}`];
    await node.start();
    await formSwarm([node]);
    await node.dockerOk("swarm", "update", "--task-history-limit=1");
    const programs = { manager: node.childPids("manager/main")[0], skepd: node.pid };
    const rounds = Math.ceil(deploys / DEPLOYS_A_ROUND);
    for (let round = 1; round <= rounds; round++) {
      await deployRound(node, round);
      if (round % Math.ceil(rounds / SAMPLES) !== 0) continue;
      const done = round * DEPLOYS_A_ROUND;
      for (const [name, pid] of Object.entries(programs)) {
        const snapshot = snapshots && join(folder, `${name}-${done}`);
        const threads = await memoryOf(pid, memoryFile, snapshot);
        const list = (of: "heapUsed" | "external"): string =>
          threads.map((one) => mib(one[of])).join(" + ");
        const used = `heaps ${list("heapUsed")}, buffers ${list("external")}`;
        run.note(`${done} deploys, ${name}: ${used}, process ${mib(threads[0].rss)}`);
      }
      for (const file of readdirSync(folder).filter((one) => one.endsWith(".heapsnapshot"))) {
        copyFileSync(join(folder, file), join(snapshots, file));
        rmSync(join(folder, file));
      }
    }
  },
});
