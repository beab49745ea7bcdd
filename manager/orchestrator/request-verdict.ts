/** Acts on what a site's requests say about its update. ../features/sites/trial judges them. */

import type { Service } from "../../shared/domain/objects.ts";
import {
  errorShareText,
  requestsText,
  type UpdateRequests,
} from "../../shared/domain/specs/update-requests.ts";
import type { DutyView } from "../topics/duty-views.ts";
import type { Plan, RequestVerdicts } from "./context.ts";
import { updateRulesOf } from "./policy.ts";
import { failUpdate, putService, withRequests } from "./update-status.ts";

export const REQUEST_VERDICTS: DutyView<RequestVerdicts> = { name: "request verdicts" };

/** Verdicts are not stored as they change, so the orchestrator asks for them this often. */
export const LOOK_MS = 250;
/** A canary may wait for days, and each change of its rates is a write. */
const REFRESH_MS = 10_000;

/**
 * Stores a verdict that others must act on, and fails the update for a bad one.
 * @returns true if the plan writes the service, and so must leave the update to the next plan
 */
export function planRequestVerdict(plan: Plan, service: Service): boolean {
  const { now, requestVerdicts } = plan.context;
  const requests = requestVerdicts?.verdictOf(service, now);
  if (requests === undefined || service.updateStatus === undefined) return false;
  plan.wake(now + LOOK_MS);
  if (requests.verdict === "worse" && updateRulesOf(service).failureAction !== "continue") {
    failUpdate(plan, service, { kind: "more-errors", detail: requestsText(requests) });
    return true;
  }
  if (!isWorthStoring(plan, service, requests)) return false;
  putService(plan, service, withRequests(plan, service));
  return true;
}

/** The end of an update stores its counts anyway. */
function isWorthStoring(plan: Plan, service: Service, requests: UpdateRequests): boolean {
  const stored = service.updateStatus?.requests;
  if (alarmOf(stored) !== alarmOf(requests)) return true;
  const isDue = plan.context.now >= plan.waitingSince(service.meta.updatedMs) + REFRESH_MS;
  return service.canary?.phase === "waiting" && isDue && ratesOf(stored) !== ratesOf(requests);
}

function alarmOf(requests: UpdateRequests | undefined): string | undefined {
  const verdict = requests?.verdict;
  return verdict === "suspected" || verdict === "worse" ? verdict : undefined;
}

function ratesOf(requests: UpdateRequests | undefined): string | undefined {
  if (requests === undefined) return undefined;
  return `${requests.verdict} ${errorShareText(requests.new)} ${errorShareText(requests.old)}`;
}

/** While this is true, the update starts no task, stops no old one, and does not end. */
export function isSuspected({ context }: Plan, service: Service): boolean {
  // After a scaling, the update must first get its status back.
  if (service.updateStatus === undefined) return false;
  return context.requestVerdicts?.verdictOf(service, context.now)?.verdict === "suspected";
}
