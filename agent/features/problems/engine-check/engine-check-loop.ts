/** Pings the engine every few seconds. */
import { sleep } from "../../../../shared/node/sleep.ts";
import { bounded } from "../../../../shared/node/with-timeout.ts";
import type { CapabilityNode } from "../../../capability/capability.ts";

const PERIOD_MS = 5_000;

/** The runtime's watcher logs why the engine is away, so the errors are not logged here. */
export async function checkEngine(
  { runtime, clock, signal }: CapabilityNode,
  tell: (isUp: boolean) => void,
): Promise<void> {
  // The engine counts as silent until its first answer, or a restart of skepd would end its problem.
  tell(false);
  while (!signal.aborted) {
    const isUp = await bounded(clock, PERIOD_MS, signal, async (limit) =>
      runtime.ping?.(limit),
    ).then(
      () => true,
      () => false,
    );
    if (!signal.aborted) tell(isUp);
    await sleep(clock, PERIOD_MS, signal);
  }
}
