/** Deletes a container, and waits for a removal that somebody else has begun. */

import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { type EngineClient, EngineError } from "../../engine/client-driver.ts";

export const REMOVAL_POLL_MS = 50;
const REMOVAL_BOUND_MS = 30_000;

/** Also deletes the container's anonymous volumes, unless `keepsVolumes` is set. */
export async function deleteContainer(
  client: EngineClient,
  clock: Clock,
  { containerId, keepsVolumes }: { readonly containerId: string; readonly keepsVolumes: boolean },
  signal: AbortSignal,
): Promise<void> {
  const untilMs = clock.now() + REMOVAL_BOUND_MS;
  for (;;) {
    try {
      const request = { query: { v: !keepsVolumes, force: true }, expected: [404] };
      await client.call("DELETE", `/containers/${containerId}`, request, signal);
      return;
    } catch (error) {
      const isBeingRemoved = error instanceof EngineError && error.status === 409;
      if (!isBeingRemoved || clock.now() >= untilMs) throw error;
      await sleep(clock, REMOVAL_POLL_MS);
    }
  }
}
