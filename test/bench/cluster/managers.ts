/** Runs managers on loopback addresses, port 2377. */

import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { type ManagerExit, ManagerProcess } from "../../../agent/node/adapters/manager-process.ts";
import { joinCluster } from "../../../agent/node/join-driver.ts";
import { Supervisor } from "../../../agent/supervisor/supervisor-loop.ts";
import { ApiClient, targetFrom } from "../../../cli/connection/api-client.ts";
import { AS_SKEPD } from "../../../shared/domain/api/api-caller.ts";
import { CONTROL_PORT, RAFT_PORT } from "../../../shared/domain/nodes/default-ports.ts";
import type { FromManager, ManagerStart } from "../../../shared/domain/nodes/manager-ipc.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import { HandedStreams } from "../../../shared/node/direct-streams/handed-streams.ts";
import { createLogger } from "../../../shared/node/logger.ts";
import { eventually } from "../../lib/wait.ts";
import { type Build, THIS_BUILD } from "../beside.ts";
import type { Probed } from "./protocol.ts";

const PROBE = new URL("./probe.mjs", import.meta.url).href;
/** The first two bytes of the managers' addresses. */
const NETWORK = `127.${20 + (process.pid % 200)}`;
const START_MS = 60_000;
const STOP_MS = 20_000;
const log = createLogger({ name: "bench", level: "warn", format: "json" });

export interface ManagersOptions {
  readonly folder: string;
  readonly count: number;
  /** Managers write their CPU profiles here when they end. */
  readonly profileFolder: string | undefined;
  /** This checkout's by default. */
  readonly build?: Build;
}

/** Names the caller, as skepd does. */
class ManagerClient extends ApiClient {
  override call<T>(path: string, options = {}): Promise<T> {
    return super.call(path, { headers: AS_SKEPD, ...options });
  }

  override stream(path: string, options = {}): ReturnType<ApiClient["stream"]> {
    return super.stream(path, { headers: AS_SKEPD, ...options });
  }
}

export class BenchManager {
  readonly addr: string;
  readonly api: ApiClient;
  readonly apiSocket: string;
  lateMs = 0;
  busyMs = 0;
  leaderChanges = 0;
  isStopped = false;
  readonly #start: ManagerStart;
  readonly #build: Build;
  readonly #supervisor = new Supervisor<ManagerProcess, ManagerExit>({
    clock: systemClock,
    restartDelayMs: () => undefined,
    onExit: (exit) => {
      this.#exit = exit;
    },
  });
  readonly #process: ManagerProcess;
  #status: Extract<FromManager, { kind: "status" }> | undefined;
  #exit: ManagerExit | undefined;

  constructor(start: ManagerStart, build: Build, profileFolder?: string) {
    this.#build = build;
    this.#start = start;
    this.addr = start.advertiseAddr;
    this.apiSocket = start.apiSocket;
    this.api = new ManagerClient(targetFrom(`unix://${start.apiSocket}`));
    const profile = [
      "--cpu-prof",
      "--cpu-prof-interval=4000",
      "--cpu-prof-dir",
      profileFolder ?? "",
    ];
    const options = {
      modulePath: join(build.folder, "dist/manager/main.js"),
      execArgv: ["--import", PROBE, ...(profileFolder === undefined ? [] : profile)],
      start,
      log,
      onMessage: (message: FromManager) => this.#hear(message),
      handed: new HandedStreams(() => {}),
    };
    this.#process = this.#supervisor.start((events) => new ManagerProcess(options, events));
  }

  get pid(): number {
    return this.#process.pid ?? 0;
  }

  get leads(): boolean {
    return !this.isStopped && this.#exit === undefined && this.#status?.leader === true;
  }

  get managersKnown(): number {
    return this.#status?.hasLeader === true ? this.#status.managers.length : 0;
  }

  forgetDelays(): void {
    this.lateMs = 0;
    this.busyMs = 0;
    this.leaderChanges = 0;
  }

  #hear(message: FromManager | Probed): void {
    if (message.kind === "probed") {
      this.lateMs = Math.max(this.lateMs, message.lateMs);
      this.busyMs = Math.max(this.busyMs, message.busyMs);
    }
    if (message.kind !== "status") return;
    const before = this.#status;
    if (before?.leader !== message.leader || before.hasLeader !== message.hasLeader) {
      this.leaderChanges++;
    }
    this.#status = message;
  }

  async whenUp(managers: number): Promise<void> {
    await eventually(`${this.addr} knows ${managers} managers`, START_MS, () => {
      this.mustLive();
      return this.managersKnown === managers;
    });
  }

  mustLive(): void {
    if (this.#exit === undefined) return;
    throw new Error(
      `the manager at ${this.addr} ended: ${this.#exit.reason}${this.#exit.removed ? ", removed from Raft" : ""}`,
    );
  }

  /** Another process on the state of this stopped one. */
  restarted(): BenchManager {
    const how = { kind: "restart", forceNewCluster: false } as const;
    return new BenchManager({ ...this.#start, how }, this.#build);
  }

  kill(): void {
    if (!this.isStopped && this.#exit === undefined) process.kill(this.pid, "SIGKILL");
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.#supervisor.stop(STOP_MS);
  }
}

export async function startManagers(options: ManagersOptions): Promise<readonly BenchManager[]> {
  const managers: BenchManager[] = [];
  for (let number = 1; number <= options.count; number++) {
    const [first] = managers;
    const start = startOf(options, number);
    const how = first === undefined ? init : await askToJoin(first, start);
    managers.push(
      new BenchManager({ ...start, how }, options.build ?? THIS_BUILD, options.profileFolder),
    );
    for (const manager of managers) await manager.whenUp(number);
  }
  return managers;
}

const init: ManagerStart["how"] = {
  kind: "init",
  spec: {},
  availability: "drain",
  autoLock: false,
  defaultAddrPool: [],
  subnetSize: 0,
  dataPathPort: 0,
};

function startOf(
  { folder, build = THIS_BUILD }: ManagersOptions,
  number: number,
): Omit<ManagerStart, "how"> {
  const stateDir = join(folder, `manager-${number}`);
  mkdirSync(stateDir, { recursive: true });
  // A release's cluster runs beside this build's.
  const addr = `${NETWORK}.${build === THIS_BUILD ? 250 : 251}.${number}:${CONTROL_PORT}`;
  return {
    kind: "start",
    stateDir,
    apiSocket: join(stateDir, "api.sock"),
    listenAddr: addr,
    advertiseAddr: addr,
    raftPort: RAFT_PORT,
    hostname: `manager-${number}`,
    historyBytes: 2 ** 28,
    logLevel: "error",
    logFormat: "json",
  };
}

async function askToJoin(
  first: BenchManager,
  start: Omit<ManagerStart, "how">,
): Promise<ManagerStart["how"]> {
  const [host = ""] = start.advertiseAddr.split(":");
  const endpoint = { host, port: CONTROL_PORT };
  const request = {
    listenAddr: start.listenAddr,
    advertiseAddr: start.advertiseAddr,
    dataPathAddr: "",
    remoteAddrs: [first.addr],
    joinToken: (await joinTokens(first)).Manager,
    availability: "drain",
  };
  const { stateDir, hostname } = start;
  const addresses = { listen: endpoint, advertise: endpoint };
  const overlays = { kind: "encrypted" } as const;
  const options = { stateDir, hostname, request, addresses, overlays, clock: systemClock, log };
  await joinCluster(options, AbortSignal.timeout(START_MS));
  return { kind: "join", remoteAddrs: [first.addr] };
}

export async function joinTokens(
  manager: BenchManager,
): Promise<{ readonly Worker: string; readonly Manager: string }> {
  const swarm = await manager.api.call<{
    JoinTokens: { readonly Worker: string; readonly Manager: string };
  }>("/swarm");
  return swarm.JoinTokens;
}
