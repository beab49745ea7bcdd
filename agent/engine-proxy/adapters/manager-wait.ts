/**
 * Holds swarm requests until the local manager has started, as dockerd does: scripts call the API
 * as soon as its socket exists.
 */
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
  if (end.aborted) return;
  await new Promise<void>((resolve) => {
    const finish = (): void => {
      changes.close();
      end.removeEventListener("abort", finish);
      resolve();
    };
    const changes = life.onChange((status) => {
      if (!isStarting(status)) finish();
    });
    end.addEventListener("abort", finish);
  });
}

function isStarting({ state, isManager, controlAvailable }: LocalNodeStatus): boolean {
  return state === "active" && isManager && !controlAvailable;
}
