/** Clients outside the cluster that try again and again, and tell their gaps. */
import { setTimeout as pause } from "node:timers/promises";
import type { CommandResult } from "../../../lib/cluster.ts";

interface Attempt {
  readonly id: number;
  readonly atMs: number;
  readonly result: CommandResult;
}

export class Client {
  readonly name: string;
  readonly #attempts: Attempt[] = [];
  readonly #ended: Promise<void>;
  #goesOn = true;

  constructor(name: string, pauseMs: number, attempt: (id: number) => Promise<CommandResult>) {
    this.name = name;
    this.#ended = (async () => {
      for (let id = 1; this.#goesOn; id++) {
        this.#attempts.push({ id, atMs: Date.now(), result: await attempt(id) });
        await pause(pauseMs);
      }
    })();
  }

  stop(): Promise<void> {
    this.#goesOn = false;
    return this.#ended;
  }

  get confirmed(): readonly number[] {
    return this.#attempts.filter(({ result }) => result.code === 0).map(({ id }) => id);
  }

  /** One line for each series of failures. A gap lasts until the next success begins. */
  get gaps(): readonly string[] {
    return this.#attempts.flatMap(({ atMs, result }, at, all) => {
      if (result.code === 0 || all[at - 1]?.result.code) return [];
      const next = all.findIndex((one, later) => later > at && one.result.code === 0);
      const length =
        next === -1 ? "without end" : `${((all[next].atMs - atMs) / 1_000).toFixed(1)} s`;
      const time = new Date(atMs).toISOString().slice(11, 19);
      return `${this.name}: a gap of ${length} from ${time}: ${result.stderr.split("\n")[0]}`;
    });
  }
}
