/** A simulated machine with its own network, Debian, engine and skepd. */
import type { ChildProcess } from "node:child_process";
import { existsSync, mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import type { LocalNode } from "../../../cli/local/plan.ts";
import { METRICS_PORT } from "../../../shared/domain/nodes/default-ports.ts";
import { type CommandResult, runCommand, TestNode } from "../cluster.ts";
import { commandPid } from "../command-pid.ts";
import { launchDaemon, terminate } from "../engine.ts";
import { RELEASES_FOLDER } from "../release.ts";
import { CACHE, debianRoot } from "./debian.ts";
import { type Disk, type DiskLayout, type DiskUser, planDisks } from "./disk.ts";
import { ENGINES, type EngineName } from "./engines.ts";
import { type Lan, outputOf, Station } from "./lan.ts";
import { HostMemory } from "./memory.ts";
import { needsReleaseRuntime, releaseRuntime } from "./release-runtime.ts";
import { powerOff, type Sandbox } from "./sandbox.ts";
import { STANDARD_PATH, System } from "./system.ts";

const ENVIRONMENT = ["HOME=/root", "LANG=C.UTF-8"];

export interface HostOptions {
  /** From 1: the last byte of its addresses. */
  readonly number: number;
  readonly role: "manager" | "worker";
  readonly engine: EngineName;
  readonly flags: readonly string[];
  readonly orchestrator: Orchestrator;
  readonly disks?: DiskLayout | undefined;
  readonly memoryBytes?: number | undefined;
}

/** With "swarm" no skepd runs, and `docker` talks to the engine's own swarm mode. */
export type Orchestrator = "skep" | "swarm";

export type Direction = "both" | "in" | "out";

export class Host extends TestNode {
  readonly station: Station;
  readonly folder: string;
  readonly #lan: Lan;
  readonly #engine: EngineName;
  readonly #orchestrator: Orchestrator;
  readonly #disks: Readonly<Partial<Record<DiskUser, Disk>>>;
  readonly #memory: HostMemory | undefined;
  readonly #releaseRuntime = releaseRuntime();
  #system: System | undefined;
  #daemon: ChildProcess | undefined;

  constructor(sandbox: Sandbox, lan: Lan, options: HostOptions) {
    const name = `host-${options.number}`;
    const station = new Station(sandbox, name, options.number);
    const folder = join(sandbox.folder, name);
    const address = lan.hoster === undefined ? station.address : station.hosterAddress;
    super(planHost(folder, { name, address }, options));
    this.station = station;
    this.folder = folder;
    this.#lan = lan;
    this.#engine = options.engine;
    this.#orchestrator = options.orchestrator;
    const roots = { skepd: this.plan.dataRoot, engine: this.engineRoot };
    this.#disks = options.disks === undefined ? {} : planDisks(folder, options.disks, roots);
    const { memoryBytes } = options;
    if (memoryBytes === undefined) return;
    if (!options.engine.startsWith("docker")) throw new Error("a memory size needs dockerd");
    this.#memory = new HostMemory(station.namespace, folder, memoryBytes);
  }

  /** What the containers of a host with a memory size use. */
  get usedBytes(): number {
    if (this.#memory === undefined) throw new Error(`${this.name} has no memory size`);
    return this.#memory.usedBytes;
  }

  /** Stops the work that this process does for the host. */
  release(): void {
    this.#memory?.powerOff();
  }

  get address(): string {
    return this.station.address;
  }

  get address6(): string {
    return this.station.address6;
  }

  get namespace(): string {
    return this.station.namespace;
  }

  override get enter(): readonly string[] {
    const path = [...this.#programs, STANDARD_PATH].join(":");
    return [...this.#running.enter, "env", "-i", `PATH=${path}`, ...ENVIRONMENT];
  }

  get isOn(): boolean {
    return this.#system !== undefined;
  }

  get #programs(): readonly string[] {
    const { programs } = ENGINES[this.#engine];
    return programs === undefined ? [] : [join(CACHE, programs)].filter(existsSync);
  }

  get #running(): System {
    if (this.#system === undefined) throw new Error(`${this.name} is off`);
    return this.#system;
  }

  get #engineFolder(): string {
    return join(this.folder, "engine");
  }

  /** The engine's data root. */
  get engineRoot(): string {
    return join(this.#engineFolder, "data");
  }

  get #allDisks(): ReadonlySet<Disk> {
    return new Set(Object.values(this.#disks));
  }

  /** The disk with that data root. Its files are visible only in the host, and through `file`. */
  disk(user: DiskUser): Disk {
    const disk = this.#disks[user];
    if (disk === undefined) throw new Error(`${this.name} was started without the option "disks"`);
    return disk;
  }

  /** What has been written so far survives a power cut. */
  syncDisks(): void {
    for (const disk of this.#allDisks) disk.sync();
  }

  /** Bypasses skepd. */
  get engineAddress(): string {
    return `unix://${engineSocket(this.folder)}`;
  }

  async powerOn(): Promise<void> {
    await this.boot();
    await this.startEngine();
    if (this.#orchestrator === "skep") await this.start();
  }

  /** Starts neither the engine nor skepd. */
  override get runtime(): string {
    return needsReleaseRuntime(this.program) ? this.#releaseRuntime.program : super.runtime;
  }

  async boot(): Promise<void> {
    const base = await debianRoot(ENGINES[this.#engine].release);
    mkdirSync(RELEASES_FOLDER, { recursive: true }); // a release may be built after the boot
    for (const disk of this.#allDisks) await disk.prepare();
    this.#lan.attach(this.station);
    this.#system = await System.boot({
      name: this.name,
      base,
      disk: join(this.folder, "disk"),
      shared: [
        dirname(this.folder),
        ...this.#programs,
        ...this.#releaseRuntime.folders,
        RELEASES_FOLDER,
      ],
      network: this.station.enter,
      resolver: this.#lan.resolver,
    });
    for (const disk of this.#allDisks) disk.mount(this.#system);
    await this.#memory?.powerOn((file, path) => this.runOk("mount", "--bind", file, path));
  }

  /** Devices, firewall rules and /run are lost. With `disks`, so is all that was not synced. */
  powerOff(): void {
    this.#lan.detach(this.station);
    this.release();
    for (const disk of this.#allDisks) disk.powerOff();
    powerOff(this.folder, [this.namespace]);
    this.#system = undefined;
    this.#daemon = undefined;
    for (const path of ["exec", "dockerd.pid"]) {
      rmSync(join(this.#engineFolder, path), { recursive: true, force: true });
    }
    for (const path of [this.plan.execRoot, engineSocket(this.folder), this.plan.socket]) {
      rmSync(path, { recursive: true, force: true });
    }
  }

  async reboot(): Promise<void> {
    this.powerOff();
    await this.powerOn();
  }

  async startEngine(): Promise<void> {
    const command = ENGINES[this.#engine].command;
    if (command === undefined) return;
    const folder = this.#engineFolder;
    mkdirSync(folder, { recursive: true });
    const socket = engineSocket(this.folder);
    const { enter } = this;
    const parent = this.#memory ? [`--cgroup-parent=${this.#memory.parent}`] : [];
    const words = [...command(folder, socket), ...parent];
    this.#daemon = await launchDaemon({ folder, socket, enter, command: words });
    await this.runOk("ln", "-sf", socket, "/run/docker.sock"); // where stack files expect it
  }

  /** Its containers stop too. */
  async stopEngine(): Promise<void> {
    if (this.#daemon !== undefined) await terminate(this.#daemon);
    this.#daemon = undefined;
  }

  /** Its containers keep running. */
  async killEngine(): Promise<void> {
    const daemon = this.#daemon;
    if (daemon?.pid === undefined) return;
    const exited = new Promise((resolve) => daemon.once("exit", resolve));
    process.kill(commandPid(daemon.pid), "SIGKILL");
    await exited;
    this.#daemon = undefined;
  }

  /** A stopped engine answers nothing, and its containers keep running. */
  signalEngine(signal: "SIGSTOP" | "SIGCONT"): void {
    process.kill(commandPid(this.#daemon.pid), signal);
  }

  override docker(...args: readonly string[]): Promise<CommandResult> {
    return this.run("docker", "-H", this.host, ...args);
  }

  /** Calls the engine itself; returns trimmed output. */
  engine(...args: readonly string[]): Promise<string> {
    return this.runOk("docker", "-H", this.engineAddress, ...args);
  }

  run(command: string, ...args: readonly string[]): Promise<CommandResult> {
    const [nsenter = "", ...words] = [...this.enter, command, ...args];
    return runCommand(nsenter, words);
  }

  async runOk(command: string, ...args: readonly string[]): Promise<string> {
    return outputOf(this.name, [command, ...args], await this.run(command, ...args));
  }

  /** Like `runOk`, for a command that may need more than two minutes. */
  async runLong(timeoutMs: number, ...command: readonly string[]): Promise<string> {
    const [nsenter = "", ...words] = [...this.enter, ...command];
    return outputOf(this.name, command, await runCommand(nsenter, words, { timeoutMs }));
  }

  /** The path here of a host's file, such as `/proc/PID/…`. */
  file(path: string): string {
    return this.#running.file(path);
  }

  curl(url: string, ...flags: readonly string[]): Promise<string> {
    return this.station.curl(url, ...flags);
  }

  /** Drops packets silently. */
  cut(direction: Direction = "both"): void {
    const { station } = this;
    if (direction !== "in") this.#lan.block({ from: station });
    if (direction !== "out") this.#lan.block({ to: station });
  }

  /** One way: only packets to the other. */
  cutFrom(other: Host, oneWay = false): void {
    this.#lan.block({ from: this.station, to: other.station });
    if (!oneWay) this.#lan.block({ from: other.station, to: this.station });
  }

  /** Acts as a hoster's firewall, which the host can't see. `only` is a match of nftables. */
  dropIncoming(only: string): void {
    this.#lan.block({ to: this.station, only });
  }

  /** With `other`, only cuts between the two. */
  heal(other?: Host): void {
    this.#lan.unblock(this.station, other?.station);
  }

  /** Unlike a cut, the host sees this. */
  plug(plugged: boolean): void {
    this.#lan.plug(this.station, plugged);
  }
}

/** Not below the data root: a socket's path has at most 107 bytes. */
function engineSocket(folder: string): string {
  return join(folder, "docker.sock");
}

function planHost(
  folder: string,
  station: Pick<Station, "name" | "address">,
  options: HostOptions,
): LocalNode {
  const { name, address } = station;
  const socket =
    options.orchestrator === "swarm" ? engineSocket(folder) : join(folder, "skep.sock");
  const dataRoot = join(folder, "data");
  const execRoot = join(folder, "run");
  const metricsAddr = `${address}:${METRICS_PORT}`;
  const hasEngine = ENGINES[options.engine].command !== undefined;
  const flags = [
    ["--host", `unix://${socket}`],
    ["--data-root", dataRoot],
    ["--exec-root", execRoot],
    ["--hostname", name],
    ["--metrics-addr", metricsAddr],
    ["--engine", hasEngine ? `unix://${engineSocket(folder)}` : "none"],
    ["--runtime", hasEngine ? "docker" : "process"],
    ["--swarm-default-advertise-addr", address],
    ["--usage-interval", "2s"],
    ["--log-format", "text"],
    // Ignores the real machine's configuration.
    ["--config-file", join(folder, "skepd.json")],
    options.flags,
  ].flat();
  const logFile = join(folder, "skepd.log");
  const { role } = options;
  return { name, role, address, socket, dataRoot, execRoot, logFile, metricsAddr, flags };
}
