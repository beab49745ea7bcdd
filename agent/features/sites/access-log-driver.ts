/** Copies the access log from HAProxy's memory to skepd's log. HAProxy never waits for the copy. */
import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import { connect } from "../../../shared/node/owned/net.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { readAccessLine } from "./access-log.ts";
import type { Instance } from "./instance-driver.ts";
import { poolOf } from "./wanted.ts";

/** A flood of requests must leave skepd time for its tasks. */
const MOST_LINES_A_TICK = 2_000;

export interface AccessLogOptions {
  readonly adminSocket: string;
  readonly nameOf: (id: ServiceId) => string | undefined;
  readonly logger: Logger;
}

/** Follows the log of whichever process listens. */
export class AccessLog {
  readonly #options: AccessLogOptions;
  #followed: { readonly instance: Instance; readonly copy: Copy } | undefined;

  constructor(options: AccessLogOptions) {
    this.#options = options;
  }

  /** @param instance is undefined while no log is wanted */
  follow(instance: Instance | undefined, isTick: boolean): void {
    const { adminSocket, nameOf, logger } = this.#options;
    const copy = this.#followed?.copy;
    if (isTick) copy?.tick();
    if (this.#followed?.instance === instance && copy?.isOpen) return;
    copy?.close();
    const serviceOf = (backend: string): string | undefined => {
      const key = instance?.owners.get(backend);
      return key && nameOf(poolOf(key).serviceId);
    };
    this.#followed = instance && { instance, copy: new Copy(adminSocket, serviceOf, logger) };
  }

  close(): void {
    this.#followed?.copy.close();
  }
}

class Copy {
  readonly #socket: Socket;
  readonly #logger: Logger;
  #lines = 0;

  constructor(path: string, serviceOf: (backend: string) => string | undefined, logger: Logger) {
    this.#logger = logger;
    this.#socket = connect(path);
    this.#socket.write("show events access -w -n\n");
    createInterface({ input: this.#socket })
      .on("error", (error) => logger.debug({ err: messageOf(error) }, "the access log has ended"))
      .on("line", (line) => {
        if (++this.#lines > MOST_LINES_A_TICK) return;
        const entry = readAccessLine(line, serviceOf);
        if (entry !== undefined) logger.info(entry, "request");
      });
  }

  get isOpen(): boolean {
    return !this.#socket.destroyed;
  }

  /** The owner calls this once a second. */
  tick(): void {
    const skipped = this.#lines - MOST_LINES_A_TICK;
    this.#lines = 0;
    if (skipped > 0) this.#logger.warn({ skipped }, "the access log has left out requests");
  }

  close(): void {
    this.#socket.destroy();
  }
}
