/** Keeps a socket open for each published port that the agent itself serves. */
import { readFileSync } from "node:fs";
import type { Logger } from "../../../shared/util/logger.ts";
import type { Forward } from "../../sockets/forward.ts";
import { Forwards, type ForwardsOptions } from "../../sockets/forwards-driver.ts";
import { type Budgeted, withinOpenFiles } from "./plan-forwards.ts";

export class PublishedSockets {
  readonly #forwards: Forwards;
  readonly #logger: Logger;
  readonly #openFiles = openFilesLimit();
  #closed: Budgeted["closed"] = [];

  constructor(options: ForwardsOptions) {
    this.#forwards = new Forwards(options);
    this.#logger = options.logger;
  }

  /** Resolves when each port listens or has failed. */
  set(wanted: readonly Forward[]): Promise<void> {
    const { forwards, closed } = withinOpenFiles(wanted, this.#openFiles);
    for (const one of closed) {
      const isKnown = this.#closed.some(({ port }) => port === one.port);
      if (!isKnown) this.#logger.warn(one, "published ports stay closed on this machine");
    }
    this.#closed = closed;
    return this.#forwards.set(forwards);
  }

  get closedPorts(): Budgeted["closed"] {
    return [...this.#closed, ...this.#forwards.problems()];
  }

  close(): void {
    this.#forwards.close();
  }
}

/** Returns infinity where the system does not tell. */
function openFilesLimit(): number {
  const limits = process.platform === "linux" ? readFileSync("/proc/self/limits", "utf8") : "";
  return Number(/^Max open files +(\d+)/m.exec(limits)?.[1] ?? Number.POSITIVE_INFINITY);
}
