/** A real cluster on loopback addresses, driven through the stock docker CLI and the API. */
import { spawn } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { ApiClient, type CallOptions, targetFrom } from "../../cli/connection/api-client.ts";
import { type LocalNode, planLocal } from "../../cli/local/plan.ts";
import { endProcesses, kill, type RunningNode, startNode } from "../../cli/local/processes.ts";
import { endTasks } from "../../cli/local/take-down.ts";
import { isPublicAddress } from "../../shared/domain/network/public-address.ts";
import { TRUSTED_LINKS_LABEL } from "../../shared/domain/network/trusted-links.ts";
import { CONTROL_PORT } from "../../shared/domain/nodes/default-ports.ts";
import { commandPid } from "./command-pid.ts";
import { unmountBelow } from "./hosts/sandbox.ts";
import { findCommand } from "./machine.ts";
import { eventually } from "./wait.ts";

/** The current build. */
export const SKEPD: string = fileURLToPath(new URL("../../dist/agent/main.js", import.meta.url));
export const SKEP: string = fileURLToPath(new URL("../../cli/bin/skep.js", import.meta.url));
const START_TIMEOUT_MS = 30_000;
const STOP_TIMEOUT_MS = 10_000;
const COMMAND_TIMEOUT_MS = 120_000;

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface ClusterOptions {
  readonly managers: number;
  readonly workers: number;
  /** A unix socket path; without one, tasks are processes. */
  readonly engine?: string;
  readonly redis?: string;
  /** Of every skepd. */
  readonly flags?: readonly string[] | ((node: LocalNode) => readonly string[]);
  /** Starts skepds without a swarm. */
  readonly apart?: boolean;
  /** An earlier release instead of the current build. */
  readonly program?: string;
  /** The usual flags that this release lacks. Each has a value. */
  readonly without?: readonly string[];
}

export class TestNode {
  readonly plan: LocalNode;
  /** The current build or an earlier release. */
  program: string = SKEPD;
  /** More variables for the next skepd, each as `NAME=value`. */
  environment: readonly string[] = [];
  #running: RunningNode | undefined;

  constructor(plan: LocalNode) {
    this.plan = plan;
  }

  /** Prefix for commands that run where this node does. */
  get enter(): readonly string[] {
    return [];
  }

  /** The Node.js that runs its skepd. */
  get runtime(): string {
    return process.execPath;
  }

  get name(): string {
    return this.plan.name;
  }

  get host(): string {
    return `unix://${this.plan.socket}`;
  }

  get controlAddr(): string {
    return `${this.plan.address}:${CONTROL_PORT}`;
  }

  get pid(): number | undefined {
    const child = this.#running?.process;
    const runs = child?.exitCode === null && child.signalCode === null;
    return runs && child.pid !== undefined ? commandPid(child.pid) : undefined;
  }

  async start(): Promise<void> {
    const variables = this.environment.length === 0 ? [] : ["env", ...this.environment];
    this.#running = startNode(this.plan, this.program, [...this.enter, ...variables, this.runtime]);
    await eventually(`${this.name} answers`, START_TIMEOUT_MS, async () => {
      if (this.pid === undefined) throw new Error(`${this.name} has ended:\n${this.log()}`);
      await this.api("/_ping");
      return true;
    });
  }

  api<T>(path: string, options: CallOptions = {}): Promise<T> {
    return new ApiClient(targetFrom(this.host)).call<T>(path, options);
  }

  docker(...args: readonly string[]): Promise<CommandResult> {
    return runCommand("docker", ["-H", this.host, ...args]);
  }

  /** Must succeed; returns trimmed standard output. */
  async dockerOk(...args: readonly string[]): Promise<string> {
    const result = await this.docker(...args);
    if (result.code !== 0) {
      throw new Error(
        `docker ${args.join(" ")}: exit ${result.code}\n${result.stdout}${result.stderr}`,
      );
    }
    return result.stdout.trim();
  }

  skep(...args: readonly string[]): Promise<CommandResult> {
    return runCommand(process.execPath, [SKEP, "-H", this.host, ...args]);
  }

  async skepOk(...args: readonly string[]): Promise<string> {
    const result = await this.skep(...args);
    if (result.code !== 0) {
      throw new Error(`skep ${args.join(" ")}: exit ${result.code}\n${result.stderr}`);
    }
    return result.stdout.trim();
  }

  log(): string {
    return readFileSync(this.plan.logFile, "utf8");
  }

  /** Those with `part` on their command line. */
  childPids(part: string): readonly number[] {
    return processesNaming(part).filter((pid) => parentOf(pid) === this.pid);
  }

  async stop(): Promise<void> {
    this.kill("SIGTERM");
    await eventually(`${this.name} has ended`, STOP_TIMEOUT_MS, () => this.pid === undefined);
  }

  kill(signal: NodeJS.Signals): void {
    if (this.pid !== undefined) process.kill(this.pid, signal);
    // nsenter stops with its child, and would never notice that child's end.
    if (signal === "SIGCONT") this.#running?.process.kill(signal);
  }

  /** Kills skepd and its manager; tasks keep running. */
  async crash(): Promise<void> {
    const { pid } = this;
    if (pid === undefined) return;
    const children = this.childPids("manager/main");
    process.kill(pid, "SIGKILL");
    for (const child of children) kill(child, "SIGKILL");
    await eventually(`${this.name} is dead`, 5000, () => this.pid === undefined);
  }
}

/** It then starts as a new machine. */
export function wipe(node: TestNode): void {
  unmountBelow(node.plan.execRoot);
  for (const folder of [node.plan.dataRoot, node.plan.execRoot]) {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

export class TestCluster {
  readonly nodes: readonly TestNode[];
  readonly folder: string;

  private constructor(folder: string, nodes: readonly TestNode[]) {
    this.folder = folder;
    this.nodes = nodes;
  }

  static async start(options: ClusterOptions): Promise<TestCluster> {
    const folder = mkdtempSync(join(tmpdir(), "skep-e2e-"));
    const plan = planLocal({
      folder,
      managers: options.managers,
      workers: options.workers,
      prefix: nextPrefix(),
      engine: options.engine === undefined ? undefined : `unix://${options.engine}`,
      redis: options.redis,
      servicePort: undefined,
    });
    const { flags = [], without = [] } = options;
    const flagsOf = typeof flags === "function" ? flags : () => flags;
    const isKnown = (word: string, at: number, all: readonly string[]): boolean =>
      !without.includes(word) && !without.includes(all[at - 1]);
    const nodes = plan.nodes.map(
      (node) => new TestNode({ ...node, flags: [...node.flags.filter(isKnown), ...flagsOf(node)] }),
    );
    for (const node of nodes) node.program = options.program ?? SKEPD;
    const cluster = new TestCluster(folder, nodes);
    try {
      await Promise.all(nodes.map((node) => node.start()));
      if (options.apart !== true) await formSwarm(nodes);
      return cluster;
    } catch (error) {
      const logs = nodes.map((node) => `--- ${node.name}\n${node.log().slice(-3000)}`).join("\n");
      await cluster.stop();
      throw new Error(`the cluster did not start: ${error}\n${logs}`, { cause: error });
    }
  }

  get first(): TestNode {
    return this.node(0);
  }

  node(index: number): TestNode {
    const node = this.nodes[index];
    if (node === undefined) throw new Error(`no node ${index}`);
    return node;
  }

  named(name: string): TestNode {
    const node = this.nodes.find((one) => one.name === name);
    if (node === undefined) throw new Error(`no node ${name}`);
    return node;
  }

  leader(): Promise<TestNode> {
    return leaderOf(this.nodes);
  }

  /** Includes tasks of the process runtime. */
  async stop(): Promise<void> {
    // Only this cluster's processes name its folder.
    const ours = (): readonly number[] => processesNaming(this.folder);
    for (const node of this.nodes) await node.crash();
    await endTasks(this.folder);
    await endProcesses(ours());
    unmountBelow(this.folder);
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 3 });
  }
}

export function leaderOf<T extends TestNode>(nodes: readonly T[]): Promise<T> {
  const format = '{{if eq .ManagerStatus "Leader"}}{{.Hostname}}{{end}}';
  return eventually("there is a leader", 15_000, async () => {
    for (const node of nodes.filter((one) => one.plan.role === "manager" && one.pid)) {
      const name = await node.dockerOk("node", "ls", "--format", format).catch(() => "");
      const leader = nodes.find((one) => one.name === name.trim());
      if (leader !== undefined) return leader;
    }
    return undefined;
  });
}

export interface SwarmOptions {
  /** False: a cluster on public addresses gets the default, and so encrypts its networks. */
  readonly trusted?: boolean;
}

/** Creates a swarm whose networks are not encrypted, and which any node may join. */
async function initTrusted(node: TestNode): Promise<void> {
  const addresses = { AdvertiseAddr: node.controlAddr, ListenAddr: node.controlAddr };
  const body = { ...addresses, Spec: { Labels: { [TRUSTED_LINKS_LABEL]: "all" } } };
  await node.api("/swarm/init", { method: "POST", body, timeoutMs: COMMAND_TIMEOUT_MS });
}

/** The first node creates the swarm. */
export async function formSwarm(
  nodes: readonly TestNode[],
  { trusted = true }: SwarmOptions = {},
): Promise<void> {
  const [first, ...others] = nodes;
  if (first === undefined) return;
  if (trusted && isPublicAddress(first.plan.address)) await initTrusted(first);
  else await first.dockerOk("swarm", "init", ...addressFlags(first));
  const join = async (node: TestNode): Promise<void> => {
    const token = await first.dockerOk("swarm", "join-token", "-q", node.plan.role);
    const flags = ["--token", token, ...addressFlags(node)];
    await node.dockerOk("swarm", "join", ...flags, first.controlAddr);
  };
  await Promise.all(others.map(join));
  const format = "{{.Status}} {{.ManagerStatus}}";
  await eventually("all nodes are ready", START_TIMEOUT_MS, async () => {
    const states = (await first.dockerOk("node", "ls", "--format", format)).split("\n");
    const managers = states.filter((line) => /Leader|Reachable/.test(line));
    const wanted = nodes.filter((node) => node.plan.role === "manager").length;
    const ready = states.every((line) => line.startsWith("Ready"));
    return ready && states.length === nodes.length && managers.length === wanted;
  });
}

export function addressFlags(node: TestNode): readonly string[] {
  return ["--advertise-addr", node.controlAddr, "--listen-addr", node.controlAddr];
}

let clusters = 0;

/** Unique among test processes and clusters. */
function nextPrefix(): string {
  clusters++;
  return `127.${20 + (process.pid % 200)}.${clusters}`;
}

function processesNaming(part: string): readonly number[] {
  return readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name) && Number(name) !== process.pid)
    .map(Number)
    .filter((pid) => readProc(pid, "cmdline").includes(part));
}

function parentOf(pid: number): number {
  return Number(/^PPid:\s+(\d+)$/m.exec(readProc(pid, "status"))?.[1] ?? 0);
}

function readProc(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, "utf8");
  } catch {
    return ""; // it has ended
  }
}

export function runCommand(
  command: string,
  args: readonly string[],
  options: { readonly input?: string; readonly timeoutMs?: number } = {},
): Promise<CommandResult> {
  const path = findCommand(command) ?? command;
  return new Promise((resolve, reject) => {
    const child = spawn(path, args, { stdio: ["pipe", "pipe", "pipe"] });
    let [stdout, stderr] = ["", ""];
    child.stdout.setEncoding("utf8").on("data", (chunk: string) => {
      stdout += chunk;
    });
    child.stderr.setEncoding("utf8").on("data", (chunk: string) => {
      stderr += chunk;
    });
    const timer = setTimeout(() => child.kill("SIGKILL"), options.timeoutMs ?? COMMAND_TIMEOUT_MS);
    child.on("error", reject);
    child.on("close", (code) => {
      clearTimeout(timer);
      resolve({ code: code ?? -1, stdout, stderr });
    });
    child.stdin.on("error", () => {}); // its exit code tells why
    child.stdin.end(options.input ?? "");
  });
}
