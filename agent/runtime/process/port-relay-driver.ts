import { readOrEmpty } from "../../../shared/node/optional-files.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { Forward } from "../../sockets/forward.ts";
import { Forwards } from "../../sockets/forwards-driver.ts";
import type { LaunchPort } from "./launch.ts";

const EVERYWHERE = ["0.0.0.0", "::"];
const LOOPBACK = "127.0.0.1";
const FIRST_FREE = "/proc/sys/net/ipv4/ip_unprivileged_port_start";
const USUAL_FIRST_FREE = 1024;

/** Whether only root may listen there. */
export function isPrivileged(port: number): boolean {
  return port > 0 && port < firstFreePort();
}

function firstFreePort(): number {
  return Number(readOrEmpty(FIRST_FREE) || USUAL_FIRST_FREE);
}

export class PortRelay {
  readonly #forwards: Forwards;
  readonly #tasks = new Map<string, readonly Forward[]>();

  constructor(options: { readonly clock: Clock; readonly logger: Logger }) {
    this.#forwards = new Forwards({ hosts: EVERYWHERE, ...options });
  }

  /** Idempotent, for restarts of the agent. */
  add(taskId: string, ports: readonly LaunchPort[]): void {
    const relayed = ports.flatMap(({ protocol, publishedPort, listenPort }): Forward[] => {
      if (listenPort === publishedPort || protocol === "sctp") return [];
      const backends = [{ host: LOOPBACK, port: listenPort }];
      return [{ protocol, port: publishedPort, service: taskId, backends }];
    });
    if (relayed.length === 0 || this.#tasks.has(taskId)) return;
    this.#tasks.set(taskId, relayed);
    this.#update();
  }

  drop(taskId: string): void {
    if (this.#tasks.delete(taskId)) this.#update();
  }

  close(): void {
    this.#forwards.close();
  }

  /** Forwards retries ports that can't be opened. */
  #update(): void {
    void this.#forwards.set([...this.#tasks.values()].flat());
  }
}
