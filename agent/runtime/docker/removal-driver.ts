/** Deletes a container, and waits for a removal that somebody else has begun. */

import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import { type EngineClient, EngineError } from "../../engine/client-driver.ts";
import { ownVolumesOf } from "./own-volumes-driver.ts";

export const REMOVAL_POLL_MS = 50;
const REMOVAL_BOUND_MS = 30_000;

interface Removal {
  readonly taskId: TaskId;
  readonly containerId: string;
  readonly keepsVolumes: boolean;
}

/** Also deletes the container's anonymous volumes, unless `keepsVolumes` is set. */
export async function deleteContainer(
  client: EngineClient,
  clock: Clock,
  { taskId, containerId, keepsVolumes }: Removal,
  signal: AbortSignal,
): Promise<void> {
  // The engine removes only the volumes that it has named itself.
  const own = keepsVolumes ? [] : await ownVolumesOf(client, { taskId, containerId }, signal);
  const untilMs = clock.now() + REMOVAL_BOUND_MS;
  for (;;) {
    try {
      const request = { query: { v: !keepsVolumes, force: true }, expected: [404] };
      await client.call("DELETE", `/containers/${containerId}`, request, signal);
      break;
    } catch (error) {
      const isBeingRemoved = error instanceof EngineError && error.status === 409;
      if (!isBeingRemoved || clock.now() >= untilMs) throw error;
      await sleep(clock, REMOVAL_POLL_MS);
    }
  }
  // Like the engine, this leaves a volume that another container has.
  for (const name of own)
    await client.call("DELETE", `/volumes/${name}`, { expected: [404, 409] }, signal);
}
