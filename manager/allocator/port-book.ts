/** Tracks published ports, and hands out free ones in rotation. */
import { portKey } from "../../shared/domain/specs/published-ports.ts";
import { tally } from "../../shared/util/tally.ts";

export const FIRST_DYNAMIC_PORT = 30_000;
export const LAST_DYNAMIC_PORT = 32_767;

export class PortBook {
  readonly #held: Map<string, number> = new Map();
  readonly #next: Map<string, number> = new Map();

  hold(key: string): void {
    tally(this.#held, key, 1);
  }

  release(key: string): void {
    tally(this.#held, key, -1);
  }

  next(protocol: string): number | undefined {
    const start = this.#next.get(protocol) ?? FIRST_DYNAMIC_PORT;
    let port = start;
    do {
      const after = port === LAST_DYNAMIC_PORT ? FIRST_DYNAMIC_PORT : port + 1;
      if (!this.#held.has(portKey(port, protocol))) {
        this.#next.set(protocol, after);
        return port;
      }
      port = after;
    } while (port !== start);
    return undefined;
  }
}
