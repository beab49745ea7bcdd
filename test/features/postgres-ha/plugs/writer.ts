/** A client outside the cluster that keeps writing, and records each confirmed write. */
import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import type { Station } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";

interface Outcome {
  readonly id: number;
  readonly atMs: number;
  readonly error?: string;
}

const MAIN = fileURLToPath(new URL("./writer-main.ts", import.meta.url));
/** Three seconds of writes. */
const STEADY = 15;

export class Writer {
  readonly #outcomes: Outcome[] = [];
  readonly #child: ChildProcess;

  constructor(from: Station, address: string, host: string) {
    const [command, ...args] = [...from.enter, process.execPath, MAIN];
    this.#child = spawn(command, [...args, address, host], {
      stdio: ["ignore", "pipe", "inherit"],
    });
    createInterface(this.#child.stdout).on("line", (line) => this.#outcomes.push(JSON.parse(line)));
  }

  get confirmed(): readonly number[] {
    return this.#outcomes.filter(({ error }) => error === undefined).map(({ id }) => id);
  }

  /** Resolves when the latest writes, all sent after this call, have been confirmed. */
  async steady(timeoutMs: number): Promise<void> {
    const sentBefore = Math.max(0, ...this.#outcomes.map(({ id }) => id)) + STEADY;
    await eventually("the site takes writes", timeoutMs, () => {
      const last = this.#outcomes.toSorted((a, b) => a.id - b.id).slice(-STEADY);
      const failed = last.findLast(({ error }) => error !== undefined);
      if (failed !== undefined) throw new Error(failed.error);
      // A write that hangs leaves a hole among the ids.
      return last[0]?.id > sentBefore && last.at(-1).id - last[0].id === STEADY - 1;
    });
  }

  /** The longest time without a confirmed write since then, and how many writes have failed. */
  harmSince(sinceMs: number): string {
    const later = this.#outcomes.filter(({ atMs }) => atMs >= sinceMs);
    const times = later.filter(({ error }) => error === undefined).map(({ atMs }) => atMs);
    const gapMs = Math.max(...times.map((atMs, at) => atMs - (times[at - 1] ?? sinceMs)));
    return `gap ${(gapMs / 1_000).toFixed(1)} s, ${later.length - times.length} writes failed`;
  }

  /** Says when each kind of outcome began and ended. */
  describeSince(sinceMs: number): string {
    const later = this.#outcomes.filter(({ atMs }) => atMs >= sinceMs);
    const second = ({ atMs }: Outcome): string => ((atMs - sinceMs) / 1_000).toFixed(1);
    const lines = [...new Set(later.flatMap(({ error }) => error ?? []))].map((kind) => {
      const all = later.filter(({ error }) => error === kind);
      return `  ${all.length} from ${second(all[0])} s to ${second(all.at(-1))} s: ${kind}`;
    });
    return lines.join("\n");
  }

  stop(): void {
    this.#child.kill();
  }
}
