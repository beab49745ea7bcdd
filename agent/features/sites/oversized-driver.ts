/** Says in skepd's log that HAProxy has refused a request or a response for its headers. */
import type { Logger } from "../../../shared/util/logger.ts";
import { HEADER_LIMITS } from "./haproxy/global.ts";
import { COUNT_QUESTION, readOversized, readRefusedCount } from "./haproxy/refused-messages.ts";
import type { Instance } from "./instance-driver.ts";
import { taskOf } from "./plan-servers.ts";
import { poolOf, type Wanted } from "./wanted.ts";

/** Anybody can send such requests, so they must not fill the log. */
const TICKS_PER_LOOK = 5;

export class OversizedLog {
  readonly #logger: Logger;
  readonly #counts = new WeakMap<Instance, number>();
  #ticks = 0;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** The owner calls this once a second. */
  async tick(instance: Instance | undefined, { sites }: Wanted): Promise<void> {
    if (instance === undefined || ++this.#ticks % TICKS_PER_LOOK !== 0) return;
    const known = this.#counts.get(instance) ?? 0;
    const count = readRefusedCount(await instance.socket.ask(COUNT_QUESTION));
    if (count === known) return;
    this.#counts.set(instance, count);
    const messages = readOversized(await instance.socket.ask("show errors"));
    for (const { event, kind, backend, server, client, limit } of messages) {
      if (event < known || event >= count) continue;
      const key = instance.owners.get(backend);
      const task = key && { service: sites.get(poolOf(key).serviceId)?.name, task: taskOf(server) };
      const fault = limit === "size" ? "are too large" : "have too many lines";
      this.#logger.warn(
        { client, ...task },
        `the edge has refused a ${kind} whose headers ${fault}: expected ${HEADER_LIMITS}`,
      );
    }
  }
}
