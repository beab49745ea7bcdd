/** Runs PostgreSQL and its clients through an upgrade and through faults. See README.md. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { messageOf } from "../../../../shared/util/errors.ts";
import { SKEPD } from "../../../lib/cluster.ts";
import { type Host, type Hosts, startHosts } from "../../../lib/hosts.ts";
import { LAST_RELEASE, type Release, releaseProgram } from "../../../lib/release.ts";
import { eventually } from "../../../lib/wait.ts";
import {
  type Life,
  lostRows,
  nameOf,
  type Period,
  secondServers,
  unaskedEnds,
  wroteBetween,
} from "./checks.ts";
import { loadPostgresImage } from "./postgres-image.ts";
import { Records, STACK } from "./records.ts";
import { SHORT_GAP_SECONDS, type Step, type Target } from "./steps.ts";

export interface EntrustedOptions {
  /** The database begins under this release. */
  readonly release: Release;
  /** Of the three hosts. */
  readonly managers: number;
  readonly steps: Iterable<Step>;
  /** No step begins later than this after the first. */
  readonly forMs?: number;
  readonly note: (what: string) => void;
  /** Gets each host's log after a run with faults. */
  readonly logFolder?: string;
}

export interface Outcome {
  /** Broken promises. */
  readonly faults: readonly string[];
  readonly steps: number;
  readonly rows: number;
}

const STACK_FILE = fileURLToPath(new URL("./stack.yaml", import.meta.url));
const PUBLIC_PORT_FILE = fileURLToPath(new URL("./public-port.yaml", import.meta.url));
const CONTAINERS = { db: 1, client: 3, idle: 3 };
const SOON_MS = 30_000;
/** After a gap begins, Skep's longest wait is over by then: 15 s, and 15 s more for a leader. */
const AFTERMATH_MS = { usual: 20_000, leaderAlone: 35_000 };
/** A client's attempt takes up to 3 s, so a shorter time without a write proves nothing. */
const WRITE_WITHIN_MS = 8_000;
const DRAINED_MS = 3_000;

const nothing = (): boolean => false;

export async function runEntrusted(options: EntrustedOptions): Promise<Outcome> {
  const program = await releaseProgram(options.release);
  const hosts = await startHosts({ count: 3, managers: options.managers, program, disks: "one" });
  try {
    const outcome = await new Scenario(hosts, options).run();
    const { logFolder } = options;
    if (outcome.faults.length > 0 && logFolder !== undefined) {
      for (const host of hosts.nodes)
        writeFileSync(join(logFolder, `${host.name}.log`), host.log());
    }
    return outcome;
  } finally {
    hosts.stop();
  }
}

class Scenario {
  readonly #hosts: Hosts;
  readonly #options: EntrustedOptions;
  readonly #records: Records;
  readonly #periods: Period[] = [];
  readonly #faults: string[] = [];
  #steps = 0;
  /** Until then, an end may still be due to the last gap. */
  #quietAtMs = 0;

  constructor(hosts: Hosts, options: EntrustedOptions) {
    this.#hosts = hosts;
    this.#options = options;
    this.#records = new Records(options.note);
  }

  async run(): Promise<Outcome> {
    const { lives, broken } = this.#records;
    const faults = this.#faults;
    try {
      await this.#deploy();
      await this.#upgrade();
      await this.#takeSteps();
      faults.push(...(await this.#lostRows()));
    } catch (error) {
      faults.push(`stopped after "${this.#periods.at(-1)?.what}": ${messageOf(error)}`);
    }
    this.#records.close();
    return {
      faults: [...faults, ...broken, ...secondServers(lives), ...unaskedEnds(lives, this.#periods)],
      steps: this.#steps,
      rows: lives.reduce((sum, { rows }) => sum + rows.size, 0),
    };
  }

  #begin(what: string, mayEnd: Period["mayEnd"]): void {
    this.#options.note(what);
    this.#periods.push({ what, fromMs: Date.now(), mayEnd });
  }

  async #deploy(): Promise<void> {
    const hosts = this.#hosts;
    const { release } = this.#options;
    this.#begin(`deploy with ${release}`, nothing);
    for (const host of hosts.nodes) this.#records.follow(host);
    await loadPostgresImage(hosts.nodes);
    for (const host of hosts.nodes) host.syncDisks();
    await hosts.init();
    const flags = ["--detach", "--resolve-image", "never", "--compose-file", STACK_FILE];
    if (release === LAST_RELEASE) flags.push("--compose-file", PUBLIC_PORT_FILE);
    await hosts.first.dockerOk("stack", "deploy", ...flags, STACK);
    await this.#settle();
  }

  async #upgrade(): Promise<void> {
    const { nodes, first } = this.#hosts;
    this.#begin("upgrade the stopped cluster", nothing);
    await Promise.all(nodes.map((host) => host.stop()));
    for (const host of nodes) host.program = SKEPD;
    await Promise.all(nodes.map((host) => host.start()));
    await this.#settle();
    this.#begin("skep settings set volume-policy home", nothing);
    await first.skepOk("settings", "set", "volume-policy", "home");
    await this.#settle();
  }

  async #takeSteps(): Promise<void> {
    const endMs = Date.now() + (this.#options.forMs ?? Number.POSITIVE_INFINITY);
    for (const step of this.#options.steps) {
      if (Date.now() >= endMs) break;
      // A step that may end containers would hide the late effect of a gap.
      const isShortCut = step.kind === "cut" && step.seconds <= SHORT_GAP_SECONDS;
      if (!isShortCut) await this.#awaitQuiet();
      await this.#take(step);
      await this.#settle();
      this.#steps++;
    }
    await this.#awaitQuiet();
  }

  async #awaitQuiet(): Promise<void> {
    if (Date.now() >= this.#quietAtMs) return;
    await pause(this.#quietAtMs - Date.now());
    await this.#settle();
  }

  async #take(step: Step): Promise<void> {
    if (step.kind === "update") return this.#update(step.service, step.order);
    const host = await this.#find(step.target);
    const name = `${host.name} (${step.target})`;
    if (step.kind === "cut") return this.#cut(host, name, step.seconds);
    this.#begin(`${step.kind} ${name}`, (life) => life.host === host.name);
    if (step.kind === "reboot") await this.#writingWithout(host, () => this.#reboot(host));
    else await this.#writingWithout(host, () => this.#drain(host));
  }

  async #cut(host: Host, name: string, seconds: number): Promise<void> {
    const isOnlyManager = this.#options.managers === 1 && host.plan.role === "manager";
    // Only clients get replacements, so the other containers outlast a long gap too.
    const mayEnd = (life: Life): boolean =>
      seconds > SHORT_GAP_SECONDS &&
      life.service === "client" &&
      (life.host === host.name || isOnlyManager);
    this.#begin(`cut ${name} for ${seconds} s`, mayEnd);
    this.#quietAtMs = Date.now() + AFTERMATH_MS[isOnlyManager ? "leaderAlone" : "usual"];
    await this.#writingWithout(host, async () => {
      host.cut();
      await pause(seconds * 1000);
      host.heal();
    });
  }

  async #reboot(host: Host): Promise<void> {
    this.#records.powerOff(host);
    await host.reboot();
    this.#records.follow(host);
  }

  async #drain(host: Host): Promise<void> {
    const set = (availability: string): Promise<string> =>
      this.#hosts.first.dockerOk("node", "update", "--availability", availability, host.name);
    await set("drain");
    await eventually(`${host.name} is empty`, SOON_MS, () =>
      this.#records.running().every((life) => life.host !== host.name),
    );
    await pause(DRAINED_MS);
    await set("active");
  }

  async #update(service: string, order: string): Promise<void> {
    this.#begin(`update ${service}, ${order}`, (life) => life.service === service);
    const before = this.#records.running(service);
    await this.#hosts.first.dockerOk(
      ...["service", "update", "--detach", "--no-resolve-image", "--update-monitor", "1s"],
      ...["--update-order", order, "--env-add", `STEP=${this.#steps}`, `${STACK}_${service}`],
    );
    await eventually(`${service} is replaced`, SOON_MS, () =>
      before.every(({ endedMs }) => endedMs !== undefined),
    );
  }

  /** Clients on the other hosts must go on writing, unless the database is on this one. */
  async #writingWithout(host: Host, fault: () => Promise<void>): Promise<void> {
    const elsewhere = (life: Life): boolean => life.host !== host.name;
    const reachesServer = this.#records.running("db").every(elsewhere);
    const clients = reachesServer ? this.#records.running("client").filter(elsewhere) : [];
    const fromMs = Date.now();
    await fault();
    const toMs = Date.now();
    if (toMs - fromMs < WRITE_WITHIN_MS) return;
    for (const client of clients.filter((life) => !wroteBetween(life, fromMs, toMs))) {
      this.#faults.push(`${nameOf(client)} wrote nothing during: ${this.#periods.at(-1)?.what}`);
    }
  }

  async #find(target: Target): Promise<Host> {
    const isOfRaft = target === "leader" || target === "follower";
    const host = isOfRaft ? await this.#hosts.leader() : this.#server().host;
    if (target === "leader" || target === "database") return host;
    const others = this.#hosts.nodes.filter((one) => one !== host);
    return others[this.#steps % others.length] ?? host;
  }

  #server(): { readonly id: string; readonly host: Host } {
    const [server] = this.#records.running("db");
    if (server === undefined) throw new Error("no server runs");
    return { id: server.id, host: this.#hosts.named(server.host) };
  }

  /** Waits until Skep has nothing left to do, the engines agree, and every client writes again. */
  async #settle(): Promise<void> {
    const sinceMs = Date.now();
    await eventually("the cluster has settled", SOON_MS, async () => {
      await expectIdle(this.#hosts.first);
      for (const [service, wanted] of Object.entries(CONTAINERS)) {
        const { length } = this.#records.running(service);
        if (length !== wanted) throw new Error(`${length} of ${wanted} ${service} containers run`);
      }
      const silent = this.#records
        .running("client")
        .find((client) => !wroteBetween(client, sinceMs, Number.POSITIVE_INFINITY));
      if (silent !== undefined) throw new Error(`${nameOf(silent)} does not write`);
      return true;
    });
  }

  async #lostRows(): Promise<readonly string[]> {
    // The clients go on, so the rows to look for are fixed before the query.
    const lives = this.#records.lives.map((life) => ({ ...life, rows: new Map(life.rows) }));
    const { id, host } = this.#server();
    const rows = await host.engine("exec", id, "psql", "-h", "/tmp", "-Atc", "table written");
    return lostRows(lives, new Set(rows.split("\n")));
  }
}

interface ApiNode {
  readonly Description: { readonly Hostname: string };
  readonly Status: { readonly State: string };
  readonly ManagerStatus?: { readonly Reachability: string };
}

interface ApiTask {
  readonly ID: string;
  readonly DesiredState: string;
  readonly Status: { readonly State: string; readonly Err?: string };
}

/** Throws what Skep is still busy with. */
async function expectIdle(manager: Host): Promise<void> {
  for (const { Description, Status, ManagerStatus } of await manager.api<ApiNode[]>("/nodes")) {
    const state = `${Status.State}, ${ManagerStatus?.Reachability ?? "reachable"}`;
    if (state !== "ready, reachable") throw new Error(`${Description.Hostname} is ${state}`);
  }
  for (const { ID, DesiredState, Status } of await manager.api<ApiTask[]>("/tasks")) {
    const isWanted = DesiredState === "running" || DesiredState === "ready";
    if (isWanted === (Status.State === "running")) continue;
    throw new Error(`task ${ID} is ${Status.State}, not ${DesiredState}. ${Status.Err ?? ""}`);
  }
}
