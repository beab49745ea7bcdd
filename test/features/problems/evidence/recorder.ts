/** Runs the observer, and `skep status` on every manager, and keeps what they say. */
import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import type { Host, Hosts } from "../../../lib/hosts.ts";
import type { Outcome, Reading, Trace } from "./rules.ts";

const OBSERVER = fileURLToPath(new URL("./observer-main.ts", import.meta.url));
const STATUS_PAUSE_MS = 3_000;

export class Recorder {
  readonly #hosts: readonly string[];
  readonly #outcomes: Outcome[] = [];
  readonly #readings: Reading[] = [];
  readonly #observer: ChildProcess;
  /** Why the recording has ended. */
  #end: Error | undefined;

  constructor({ nodes, outsider }: Hosts) {
    this.#hosts = nodes.map(({ name }) => name);
    const targets = nodes.map(({ name, address, plan }) => ({
      name,
      address,
      socket: plan.socket,
    }));
    const [command, ...args] = [...outsider.enter, process.execPath, OBSERVER];
    this.#observer = spawn(command, args, {
      // A power cut kills every process whose arguments name a file of that host.
      env: { ...process.env, TARGETS: JSON.stringify(targets) },
      stdio: ["ignore", "pipe", "inherit"],
    });
    const end = (error: Error): void => {
      this.#end ??= error;
    };
    this.#observer.once("exit", () => end(new Error("the observer has ended")));
    createInterface(this.#observer.stdout).on("line", (line) => {
      this.#outcomes.push(JSON.parse(line));
    });
    for (const host of nodes) this.#readStatus(host).catch(end);
  }

  since(sinceMs: number): Trace {
    if (this.#end !== undefined) throw this.#end;
    return {
      hosts: this.#hosts,
      outcomes: this.#outcomes.filter(({ startMs }) => startMs >= sinceMs),
      readings: this.#readings.filter(({ startMs }) => startMs >= sinceMs),
      nowMs: Date.now(),
    };
  }

  stop(): void {
    this.#observer.kill();
  }

  async #readStatus(host: Host): Promise<void> {
    while (this.#end === undefined) {
      const startMs = Date.now();
      const { code: exitCode, stdout } = await host.skep("status", "--json");
      const { problems = [], notices = [], services = [] } = JSON.parse(stdout || "{}");
      const endMs = Date.now();
      this.#readings.push({
        host: host.name,
        startMs,
        endMs,
        exitCode,
        problems,
        notices,
        services,
      });
      await pause(STATUS_PAUSE_MS);
    }
  }
}
