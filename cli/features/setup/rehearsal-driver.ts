/** Tries changes in a plan, which is a copy of the cluster. */

import type { PlannedService } from "../../../shared/domain/api/plan-report.ts";
import type { Prefix } from "../../api/node-calls.ts";
import { withPlan } from "../../api/with-plan.ts";
import type { ApiClient } from "../../connection/api-client.ts";

/** @param change gets the prefix of the plan's paths */
export function inPlan<Result>(
  api: ApiClient,
  signal: AbortSignal,
  change: (prefix: Prefix) => Promise<Result>,
): Promise<Result & { readonly services: readonly PlannedService[] }> {
  return withPlan(api, signal, async (id) => {
    const plan = `/skep/v1/plans/${id}` as const;
    const result = await change(`${plan}/docker`);
    const { Objects } = await api.call(plan, { signal });
    const services = Objects.filter((one): one is PlannedService => one.Kind === "service");
    return { ...result, services };
  });
}
