/** Controls a process full of agents (fleet.ts). */
import { type ChildProcess, fork } from "node:child_process";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { bundle } from "../../lib/bundle.ts";
import { type Build, THIS_BUILD } from "../beside.ts";
import type { FromFleet, NetworkCounts, RunningTask, ToFleet } from "./protocol.ts";

const PROBE = new URL("./probe.mjs", import.meta.url).href;
/** One process holds the short-lived objects of thousands of agents. */
const YOUNG_GENERATION = ["--min-semi-space-size=64", "--max-semi-space-size=64"];

const programs = new Map<Build, string>();

/** A release's agents come from its own fleet.ts, so protocol.ts must stay as it was released. */
function programOf(build: Build): string {
  const source = pathToFileURL(join(build.folder, "test/bench/cluster/fleet.ts"));
  const name = build === THIS_BUILD ? "fleet" : `fleet-${build.name}`;
  const program = programs.get(build) ?? bundle(source, name);
  programs.set(build, program);
  return program;
}

export class Fleet {
  /** Tasks whose RUNNING the leader has acknowledged. */
  running = 0;
  lost = 0;
  connected = 0;
  networkCounts: NetworkCounts | undefined;
  lateMs = 0;
  readonly #child: ChildProcess;
  readonly #waiters: ((message: FromFleet) => void)[] = [];
  #ended = "";

  constructor(build: Build = THIS_BUILD, hasNetworks = false) {
    const program = programOf(build);
    this.#child = fork(program, hasNetworks ? ["--networks"] : [], {
      execArgv: [...YOUNG_GENERATION, "--import", PROBE],
    });
    this.#child.on("message", (message: FromFleet) => this.#hear(message));
    this.#child.once("exit", (code, signal) => {
      this.#ended = `a process of agents ended: ${signal ?? code}`;
      for (const waiter of this.#waiters.splice(0)) waiter({ kind: "joined" });
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  forgetDelays(): void {
    this.lateMs = 0;
  }

  mustLive(): void {
    if (this.#ended !== "") throw new Error(this.#ended);
  }

  #hear(message: FromFleet): void {
    if (message.kind === "probed") this.lateMs = Math.max(this.lateMs, message.lateMs);
    else if (message.kind === "count") {
      this.running = message.running;
      this.lost = message.lost;
      this.connected = message.connected;
      this.networkCounts = message.networkCounts;
    } else for (const waiter of this.#waiters.splice(0)) waiter(message);
  }

  async join(
    agents: number,
    firstNumber: number,
    managers: readonly string[],
    token: string,
  ): Promise<void> {
    await this.#ask({ kind: "join", agents, firstNumber, managers, token });
  }

  async connect(): Promise<void> {
    await this.#ask({ kind: "connect" });
  }

  /** Resolves when every agent has a session again. */
  async reconnect(): Promise<void> {
    await this.#ask({ kind: "reconnect" });
  }

  async openStandbys(): Promise<number> {
    const answer = await this.#ask({ kind: "standbys" });
    return answer.kind === "standbys" ? answer.open : 0;
  }

  async times(): Promise<readonly RunningTask[]> {
    const answer = await this.#ask({ kind: "times" });
    return answer.kind === "times" ? answer.tasks : [];
  }

  async #ask(message: ToFleet): Promise<FromFleet> {
    this.mustLive();
    const answer = new Promise<FromFleet>((resolve) => this.#waiters.push(resolve));
    this.#child.send(message);
    const said = await answer;
    this.mustLive();
    return said;
  }

  kill(): void {
    this.#child.kill("SIGKILL");
  }

  stop(): void {
    if (this.#child.connected) this.#child.send({ kind: "stop" } satisfies ToFleet);
  }
}
