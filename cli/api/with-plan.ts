/** Opens a plan, which is a copy of the cluster, and closes it after its use. */

import { isBecause } from "../../shared/util/error-reason.ts";
import { poll } from "../base/poll.ts";
import type { ApiClient } from "../connection/api-client.ts";

/** A manager keeps few plans at once, and each lasts seconds. So a command waits a minute for its turn. */
const TURN = { everyMs: 500, maxRounds: 120 };

export async function withPlan<Result>(
  api: ApiClient,
  signal: AbortSignal,
  use: (id: string) => Promise<Result>,
): Promise<Result> {
  const { ID } = await poll(
    { now: Date.now, signal },
    {
      ...TURN,
      ask: () => api.call("/skep/v1/plans", { method: "POST", signal }),
      until: () => true,
      retries: (error) => isBecause(error, "too-many-plans"),
    },
  );
  try {
    return await use(ID);
  } finally {
    // The manager closes it after some minutes, too.
    await api.call(`/skep/v1/plans/${ID}`, { method: "DELETE" }).catch(() => {});
  }
}
