/** A timeout around work that continues in the background. */
import type { Clock } from "../../shared/clock.ts";
import { type ClusterError, messageOf } from "../../shared/errors.ts";
import type { Logger } from "../../shared/logger.ts";

export interface BackgroundWait {
  readonly ms: number;
  readonly late: () => ClusterError;
  readonly clock: Clock;
  readonly log: Logger;
}

/** Logs the work's outcome if the caller has given up. */
export function waitInBackground<Result>(
  work: Promise<Result>,
  { ms, late, clock, log }: BackgroundWait,
): Promise<Result> {
  return new Promise((resolve, reject) => {
    let waiting = true;
    const timer = clock.after(ms, () => {
      waiting = false;
      reject(late());
    });
    work.then(
      (result) => {
        timer.cancel();
        resolve(result);
      },
      (error: unknown) => {
        timer.cancel();
        if (waiting) reject(error);
        else log.warn({ error: messageOf(error) }, "the background attempt to join ended");
      },
    );
  });
}
