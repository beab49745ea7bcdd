/**
 * Holds swarm requests until the local manager has started, as dockerd does: scripts call the API
 * as soon as its socket exists.
 */
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import type { LocalNodeStatus, NodeLife } from "../../membership/lifecycle.ts";

/** As in dockerd. */
const MANAGER_START_MS = 20_000;

/** Resolves also when the manager failed or took too long. */
export async function managerToStart(
  life: Pick<NodeLife, "status" | "onChange">,
  request: { readonly signal: AbortSignal },
): Promise<void> {
  if (!isStarting(life.status())) return;
  const end = withTimeout(request.signal, MANAGER_START_MS);
  const { promise: started, resolve } = Promise.withResolvers<void>();
  const changes = life.onChange((status) => {
    if (!isStarting(status)) resolve();
  });
  await untilAborted(started, end).catch(() => {});
  changes.close();
}

function isStarting({ state, isManager, controlAvailable }: LocalNodeStatus): boolean {
  return state === "active" && isManager && !controlAvailable;
}
