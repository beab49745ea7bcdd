import type { Clock } from "./clock.ts";
import type { Logger } from "./logger.ts";

/** What a part that works in the background gets from its owner. */
export interface LoopPorts {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Aborts when the part must end its work. */
  readonly signal: AbortSignal;
}
