/** Writes a member's files one after the other, so that no older write overtakes a newer one. */

import { SerialQueue } from "../../../shared/node/slots.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";

export class StateWrites {
  readonly #queue = new SerialQueue();
  readonly #log: Logger;

  constructor(log: Logger) {
    this.#log = log;
  }

  run(write: () => Promise<void>): Promise<void> {
    return this.#queue.run(write);
  }

  /** @param what names the file's content in the log, if the write fails */
  inBackground(what: string, write: () => Promise<void>): void {
    this.run(write).catch((error: unknown) => {
      this.#log.error({ error: messageOf(error) }, `could not store the ${what}`);
    });
  }

  /** Resolves when all earlier writes have ended. */
  flush(): Promise<void> {
    return this.run(async () => {});
  }
}
