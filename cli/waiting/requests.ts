/** Says what a site's requests have shown about the update that a command has waited for. */

import type { ApiService } from "../../shared/domain/api/api-types.ts";
import { requestsText } from "../../shared/domain/specs/update-requests.ts";
import { plainLine } from "../../shared/util/plain-text.ts";
import { type CliContext, warn } from "../context/context.ts";

/** With `failure_action: continue`, an update completes despite a bad verdict. */
export function sayRequests(context: CliContext, { Spec, UpdateStatus }: ApiService): void {
  const requests = UpdateStatus?.SkepRequests;
  if (requests === undefined || UpdateStatus?.State !== "completed") return;
  const line = plainLine(`${Spec.Name}: ${requestsText(requests)}`);
  if (requests.verdict === "worse") warn(context, line);
  else context.note(`${line}\n`);
}

/** Returns both rates if requests have paused the service's update, or have rolled it back. */
export function failedRequestsOf({ UpdateStatus: status }: ApiService): string | undefined {
  if (status?.SkepReason?.kind === "more-errors") return status.SkepReason.detail;
  // A rollback that has completed has no reason any more.
  const requests = status?.State?.startsWith("rollback_") ? status.SkepRequests : undefined;
  return requests?.verdict === "worse" ? requestsText(requests) : undefined;
}
