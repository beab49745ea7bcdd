/**
 * Opens a published port soon after another program has given it up. Nothing reports that, so the
 * loop polls, but only while a port is taken.
 */

import { Reconciler } from "../../../../shared/node/reconciler.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { LoopPorts } from "../../../../shared/util/loop-ports.ts";
import type { HostPlane } from "../host/host-plane-driver.ts";
import type { ReconcileLoop } from "../reconcile-loop.ts";

export interface TakenPortsOptions extends LoopPorts {
  readonly host: Pick<HostPlane, "taken" | "lookForFreedPorts">;
  readonly passes: Pick<ReconcileLoop, "next">;
}

const POLL_MS = 750;

/** Returns the loop, which the caller must wake after each pass over the data plane. */
export function watchTakenPorts(options: TakenPortsOptions): Pick<Reconciler, "wake"> {
  const { host, passes, clock, logger, signal } = options;
  let lookedAt = Number.NEGATIVE_INFINITY;
  const pass = async (): Promise<Instant | null> => {
    if (host.taken.length === 0) return null;
    if (Math.abs(clock.now() - lookedAt) >= POLL_MS) {
      lookedAt = clock.now();
      if (await host.lookForFreedPorts(signal)) await passes.next(signal);
    }
    return lookedAt + POLL_MS;
  };
  const onFailure = (error: unknown): void =>
    logger.debug({ err: messageOf(error) }, "could not look for taken ports");
  const loop = { name: "looking for taken ports" };
  return new Reconciler({ loop, clock, signal, pass, onFailure, retryMs: POLL_MS });
}
