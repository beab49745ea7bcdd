/** Copies the access log from HAProxy's memory to skepd's log, and to the logs that searches read. HAProxy never waits for the copy. */
import type { Socket } from "node:net";
import { createInterface } from "node:readline";
import { connect } from "../../../shared/node/owned/net.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { RequestSink } from "../logs/request-log-driver.ts";
import { readAccessLine, routedService } from "./access-log.ts";
import type { Instance } from "./instance-driver.ts";
import { poolOf, type Wanted } from "./wanted.ts";

/** A flood of requests must leave skepd time for its tasks. */
const MOST_LINES_A_TICK = 2_000;

export interface AccessLogOptions {
  readonly adminSocket: string;
  readonly wanted: () => Wanted;
  readonly requests?: RequestSink | undefined;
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
    const copy = this.#followed?.copy;
    if (isTick) copy?.tick();
    if (this.#followed?.instance === instance && copy?.isOpen) return;
    copy?.close();
    this.#followed = instance && { instance, copy: new Copy(this.#options, instance) };
  }

  close(): void {
    this.#followed?.copy.close();
  }
}

class Copy {
  readonly #socket: Socket;
  readonly #logger: Logger;
  #lines = 0;

  constructor({ adminSocket, wanted, requests, logger }: AccessLogOptions, instance: Instance) {
    this.#logger = logger;
    this.#socket = connect(adminSocket);
    this.#socket.write("show events access -w -n\n");
    createInterface({ input: this.#socket })
      .on("error", (error) => logger.debug({ err: messageOf(error) }, "the access log has ended"))
      .on("line", (line) => {
        if (++this.#lines > MOST_LINES_A_TICK) return requests?.skip();
        const entry = readAccessLine(line);
        if (entry === undefined) return;
        const { backend, ...request } = entry;
        const { routes, sites } = wanted();
        const key = instance.owners.get(backend);
        const serviceId = key ? poolOf(key).serviceId : routedService(routes, entry);
        const site = serviceId && sites.get(serviceId);
        logger.info({ ...request, service: site?.name }, "request");
        requests?.add(site, request);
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
