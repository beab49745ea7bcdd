/** `skep update`: promotes, pauses, resumes and aborts a service's update; and goes back further. */

import { describeDependencies } from "../../shared/domain/labels/after-labels.ts";
import type { Service, SpecRevision } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isHeld } from "../../shared/domain/specs/served-spec.ts";
import { sh } from "../../shared/util/command-line.ts";
import { refuse } from "../../shared/util/document.ts";
import { specRevisionId } from "../../shared/util/ids.ts";
import { isSame } from "../../shared/util/is-same.ts";
import type { ActionContext } from "../api/action.ts";
import { isHeldBack, promoted } from "../orchestrator/canary.ts";
import { historyOf, isFinished } from "../orchestrator/history.ts";
import { returnedService, rolledBackService } from "../orchestrator/next-spec.ts";
import { resumed, withStatus } from "../orchestrator/update-status.ts";
import { earlierIn } from "../protections/earlier.ts";
import { protectSpec } from "../protections/protect.ts";
import { shown } from "../store/shown.ts";
import type { WriteTx } from "../store/types.ts";
import { withSharing } from "../volumes/sharing.ts";
import { settleMountsOf } from "./mount-writes.ts";
import { checkService } from "./service-checks.ts";
import { rollbackWarnings, writeSpec } from "./service-writes.ts";

export function promoteUpdate(tx: WriteTx, service: Service, { now }: ActionContext): void {
  if (isHeld(service)) refuseHold(tx, service);
  if (!isHeldBack(service)) refuseState(service, "an update with a canary");
  tx.update("service", promoted(service, now));
}

export function pauseUpdate(tx: WriteTx, service: Service, { now }: ActionContext): void {
  const state = stateOf(service);
  const message = `paused by a user. Go on: skep update resume ${service.spec.Name}`;
  if (state === "rollback_started") {
    tx.update("service", withStatus(service, "rollback_paused", message, now));
    return;
  }
  const isWaiting = service.canary?.phase === "waiting";
  if (state !== "updating" && !isWaiting) refuseState(service, "an update in progress");
  const paused = withStatus(service, "paused", message, now);
  tx.update("service", isWaiting ? { ...paused, canary: { phase: "replacing" } } : paused);
}

export function resumeUpdate(tx: WriteTx, service: Service, { now }: ActionContext): void {
  const state = stateOf(service);
  if (service.hold?.isStuck) refuseHold(tx, service);
  if (service.canary?.phase === "waiting") {
    refuseState(service, "an update that was paused: its canary waits for promote or abort");
  }
  if (state !== "paused" && state !== "rollback_paused") {
    refuseState(service, "an update that was paused");
  }
  const next = state === "paused" ? "updating" : "rollback_started";
  tx.update("service", resumed(service, next, "resumed by a user", now));
}

/** @returns warnings for the client */
export function abortUpdate(
  tx: WriteTx,
  service: Service,
  context: ActionContext,
): readonly string[] {
  const { now, client } = context;
  const state = stateOf(service);
  const isUnderWay = state === "updating" || state === "paused";
  if (!isUnderWay || service.previousSpec === undefined)
    refuseState(service, "an unfinished update");
  const { id, specVersion, previousSpecVersion } = service;
  const before = historyOf(service).at(-1) ?? specVersion;
  // After a scaling or new secrets, the previous spec is one of this update too.
  const isOther = before !== specVersion && before !== previousSpecVersion;
  const other = isOther ? tx.get("specRevision", specRevisionId(id, before)) : undefined;
  if (other !== undefined) return returnTo(tx, service, context, other);
  const { spec: previousSpec, warnings } = checkReturn(tx, service, context, service.previousSpec);
  const back = rolledBackService({ ...service, previousSpec }, service.previousRegistryAuth, now);
  writeSpec(tx, back, client);
  return [...warnings, ...settleMountsOf(tx, id, service, context)];
}

/** Keeps the number of replicas, which says nothing about the version. Returns warnings. */
export function returnToVersion(
  tx: WriteTx,
  service: Service,
  context: ActionContext,
  { To: version }: { readonly To?: number },
): readonly string[] {
  const known = historyOf(service).flatMap(
    (one) => tx.get("specRevision", specRevisionId(service.id, one)) ?? [],
  );
  const to = known.find(({ specVersion }) => specVersion === version);
  if (version === undefined) refuse("To", "nothing: expected a version");
  const name = service.spec.Name ?? "";
  const next = `\`${sh`skep service history ${name}`}\` lists its versions`;
  if (version === service.specVersion)
    refuse("", `${name} has version ${version} already. ${next}`);
  if (to === undefined) refuse("", `${name} has no version ${version}. ${next}`);
  return returnTo(tx, service, context, to);
}

function returnTo(
  tx: WriteTx,
  service: Service,
  context: ActionContext,
  to: SpecRevision,
): readonly string[] {
  const { now, client } = context;
  const scaled = { ...to.spec, ...(service.spec.Mode && { Mode: service.spec.Mode }) };
  const { spec, warnings } = checkReturn(tx, service, context, scaled);
  const message = `manually requested rollback to version ${to.specVersion}`;
  const target = { spec, specVersion: to.specVersion };
  writeSpec(tx, returnedService(service, target, service.registryAuth, now, message), client);
  return [...warnings, ...settleMountsOf(tx, service.id, service, context)];
}

/** Returns the spec that the service gets in place of an earlier one. */
function checkReturn(
  tx: WriteTx,
  service: Service,
  { now, features, views, review }: ActionContext,
  earlier: ServiceSpec,
): { readonly spec: ServiceSpec; readonly warnings: readonly string[] } {
  review.intent = "rollback";
  const protection = protectSpec(earlierIn(tx, tx.changes()), earlier, service, review);
  const spec = withSharing(tx, protection.spec, service);
  const warnings = checkService(tx, spec, service, features, now, views);
  const notes = [...protection.notes, ...rollbackWarnings(tx, protection.spec, service, features)];
  return { spec, warnings: [...warnings, ...notes] };
}

/** A new spec has no status until the orchestrator has seen it. */
function stateOf(service: Service): string {
  return service.updateStatus?.state ?? (isFinished(service) ? "no update" : "updating");
}

function refuseState(service: Service, expected: string): never {
  const state = service.updateStatus?.state ?? "not updated";
  const { Name = "" } = service.spec;
  const reason = service.updateStatus ? undefined : ({ kind: "no-update", service: Name } as const);
  refuse("", `${Name} is ${state}: expected ${expected}`, "FAILED_PRECONDITION", reason);
}

/** An update also waits for what its dependencies wait for, and that may be of another stack. */
function refuseHold(tx: WriteTx, { spec, hold }: Service): never {
  const awaited = hold?.unmet ?? [];
  const dependencies = awaited.map((one) => ({
    ...one,
    service: shown(tx, "service", one.service),
  }));
  const why = isSame(dependencies, awaited) ? hold?.reason : describeDependencies(dependencies);
  refuse("", `the update of ${spec.Name} ${why}`, "FAILED_PRECONDITION");
}
