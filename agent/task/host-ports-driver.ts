/**
 * Lets a task wait for a host-mode port that another program has, so that it starts as soon as the
 * port is free. After the wait the start fails with the runtime's own words, as in Swarm.
 */

import type { Port } from "../../shared/domain/objects.ts";
import { PORT_WAIT_MS } from "../../shared/domain/tasks/taken-port.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";
import type { Runtime } from "../runtime/runtime.ts";

const LOOK_AGAIN_MS = 250;

/** @returns false if the task ceased to be wanted while it waited */
export async function awaitHostPorts(
  { runtime, clock }: { readonly runtime: Pick<Runtime, "isAnyPortTaken">; readonly clock: Clock },
  ports: readonly Port[],
  isWanted: () => boolean,
  signal: AbortSignal,
): Promise<boolean> {
  const fixed = ports.filter((port) => port.publishMode === "host" && port.publishedPort !== 0);
  if (fixed.length === 0 || runtime.isAnyPortTaken === undefined) return true;
  for (let waitedMs = 0; waitedMs < PORT_WAIT_MS; waitedMs += LOOK_AGAIN_MS) {
    if (!(await runtime.isAnyPortTaken(fixed))) break;
    await sleep(clock, LOOK_AGAIN_MS, signal);
    signal.throwIfAborted();
    if (!isWanted()) return false;
  }
  return true;
}
