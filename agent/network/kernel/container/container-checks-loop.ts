/** Polls the containers' namespaces for foreign changes, since no monitor runs inside them. */
import type { Clock, Instant } from "../../../../shared/clock.ts";
import { messageOf } from "../../../../shared/errors.ts";
import type { Logger } from "../../../../shared/logger.ts";
import { Reconciler } from "../../../../shared/node/reconciler.ts";
import type { ReconcileLoop } from "../reconcile-loop.ts";
import type { ContainerPlane } from "./container-plane-driver.ts";

export interface ContainerChecksOptions {
  readonly containers: Pick<ContainerPlane, "verify" | "size">;
  readonly passes: Pick<ReconcileLoop, "look">;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

const PERIOD_MS = 5_000;
/** With many containers, the period is this time multiplied by their number. */
const PER_CONTAINER_MS = 1_000;

/** Runs until the signal aborts. */
export function watchContainers(options: ContainerChecksOptions): void {
  const { containers, passes, clock, logger, signal } = options;
  const pass = async (): Promise<Instant> => {
    if (await containers.verify(signal)) {
      logger.warn({}, "restoring a container's virtual addresses or routes");
      passes.look("other");
    }
    return clock.now() + Math.max(PERIOD_MS, containers.size * PER_CONTAINER_MS);
  };
  const onFailure = (error: unknown): void =>
    logger.debug({ err: messageOf(error) }, "could not check containers");
  new Reconciler({ clock, signal, pass, onFailure, retryMs: PERIOD_MS }).wake();
}
