/** A client outside the cluster that tries again and again, and tells its gaps. */
import { setTimeout as pause } from "node:timers/promises";
import type { CommandResult } from "../../../lib/cluster.ts";
import { eventually } from "../../../lib/wait.ts";

export class Client {
  readonly name: string;
  readonly confirmed: number[] = [];
  /** Counts the series of failures. A gap lasts until the next success begins. */
  gaps = 0;
  readonly #ended: Promise<void>;
  #goesOn = true;

  constructor(
    name: string,
    pauseMs: number,
    note: (text: string) => void,
    attempt: (id: number) => Promise<CommandResult>,
  ) {
    this.name = name;
    this.#ended = (async () => {
      let failedMs: number | undefined;
      for (let id = 1; this.#goesOn; id++) {
        const atMs = Date.now();
        const { code, stderr } = await attempt(id);
        if (code === 0) {
          this.confirmed.push(id);
          if (failedMs) note(`${name}: a gap of ${((atMs - failedMs) / 1_000).toFixed(1)} s`);
          failedMs = undefined;
        } else if (failedMs === undefined) {
          note(`${name} fails: ${stderr.split("\n")[0]}`);
          failedMs = atMs;
          this.gaps++;
        }
        await pause(pauseMs);
      }
    })();
  }

  async succeeds(timeoutMs: number): Promise<void> {
    const before = this.confirmed.length;
    await eventually(`${this.name} answers`, timeoutMs, () => this.confirmed.length > before);
  }

  stop(): Promise<void> {
    this.#goesOn = false;
    return this.#ended;
  }
}
