/**
 * Holds swarm requests until the local manager has started, as dockerd does: scripts call the API
 * as soon as its socket exists.
 */
import { systemClock } from "../../../shared/node/clock.ts";
import { patientClock } from "../../../shared/node/patient-clock.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import type { NodeLife } from "../../membership/lifecycle.ts";
import { isManagerStarting } from "../../membership/swarm-refusal.ts";

/** As in dockerd. */
const MANAGER_START_MS = 20_000;

/** Resolves also when the manager has failed, or its start makes no progress. */
export async function managerToStart(
  life: Pick<NodeLife, "status" | "onChange" | "watchManager">,
  request: { readonly signal: AbortSignal },
): Promise<void> {
  if (!isManagerStarting(life.status())) return;
  const clock = patientClock(systemClock, life.watchManager());
  const { promise: started, resolve } = Promise.withResolvers<void>();
  const changes = life.onChange((status) => {
    if (!isManagerStarting(status)) resolve();
  });
  await bounded(clock, MANAGER_START_MS, request.signal, (end) =>
    untilAborted(started, end).catch(() => {}),
  );
  changes.close();
}
