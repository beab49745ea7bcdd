/** Finds updates that a failure has stopped or undone, and the deploy before a trouble. */

import { dependenciesOf } from "../../../../shared/domain/labels/after-labels.ts";
import type { Service, StackVersion, Task } from "../../../../shared/domain/objects.ts";
import { withForceUpdateOf } from "../../../../shared/domain/specs/spec-parts.ts";
import { isStopped } from "../../../../shared/domain/specs/stopped.ts";
import {
  failureText,
  isUpdateFailure,
  type UpdateReason,
} from "../../../../shared/domain/specs/update-reason.ts";
import { requestsText } from "../../../../shared/domain/specs/update-requests.ts";
import {
  adviceOf,
  type NextStep,
  type RecentDeploy,
  versionText,
} from "../../../../shared/domain/verdict/problem.ts";
import { shownName } from "../../../../shared/domain/volumes/folders.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { specRevisionId } from "../../../../shared/util/ids.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import { sentence } from "../../../checks/wording.ts";
import {
  awaitedAttempts,
  hasBegun,
  IF_IT_HANGS,
  LONG_ATTEMPT_MS,
} from "../../../orchestrator/attempts.ts";
import { compareSpecs } from "../../../orchestrator/dirty.ts";
import { historyOf, isOnlyRestarted } from "../../../orchestrator/history.ts";
import { rollbackOf } from "../../../orchestrator/next-spec.ts";
import { changedFields } from "../../../orchestrator/spec-changes.ts";
import { hasRecovered } from "../../../orchestrator/up-to-date.ts";
import { nameKey } from "../../../store/schema.ts";
import { binds } from "../../../volumes/home.ts";
import { tieFactsOf, trackedVolumesOf } from "../../../volumes/ties.ts";
import { stackOf } from "../../stacks/members.ts";
import { causeOf } from "./failure-cause.ts";
import { type StackOrigin, type StackScene, stackOriginOf } from "./stack-versions.ts";
import type { ServiceScene, Trouble } from "./trouble.ts";

/** A service that went back is well again, so the problem only tells that the deploy has failed. */
const ROLLED_BACK_MS = 3_600_000;
const JUST_BEFORE_MS = 1_800_000;
/** A job that is deployed beside the held service may be about to run again. */
const STUCK_MS = 10_000;
/** A person may create services one by one, in any order. */
const ABSENT_MS = 60_000;
const MAX_CHANGES = 8;
const MAX_CHANGE = 200;

/** @param other what is wrong with the service's tasks now */
export function updateTrouble(
  scene: ServiceScene,
  other: Trouble | undefined,
): Trouble | undefined {
  const { tx, now, service } = scene;
  const { updateStatus: status, specVersion } = service;
  if (status === undefined) return undefined;
  const isPaused = status.state === "paused" || status.state === "rollback_paused";
  const why = status.reason;
  if (isPaused && isUpdateFailure(why)) {
    if (hasRecovered(tx, service, now) && (other === undefined || hasFailedOnlyOnce(scene)))
      return undefined;
    const isBack = status.state === "rollback_paused";
    const origin = originOf(scene, specVersion);
    return {
      ...failedBecause(scene, specVersion, origin, why, other),
      says: [isBack ? "has paused its rollback" : "has paused its update"],
      needsAction: true,
      next: origin === undefined ? undoUpdate(scene, isBack) : undoDeploy(origin),
      ...(other === undefined && hasJoinedHomes(scene) && resumeAfterMove(scene)),
    };
  }
  if (!status.state.startsWith("rollback")) return undefined;
  const revision = tx.get("specRevision", specRevisionId(service.id, specVersion));
  if (revision === undefined || rollbackOf(revision) !== "automatic") return undefined;
  const isLeftOver = other !== undefined && (other.specVersion ?? specVersion) === specVersion;
  if (isLeftOver || Math.abs(now - revision.meta.createdMs) > ROLLED_BACK_MS) return undefined;
  const origin = originOf(scene, specVersion - 1);
  return {
    ...failedBecause(scene, specVersion - 1, origin, why, undefined),
    sinceMs: revision.meta.createdMs,
    says: ["has rolled back its update"],
    next: afterRollback(scene, origin),
  };
}

/** A crash loop counts the failures of the version before too, which say nothing against this one. */
function hasFailedOnlyOnce({ tx, service }: ServiceScene): boolean {
  const own = tx
    .by("task", "service", service.id)
    .filter((task) => task.specVersion === service.specVersion);
  return own.filter(({ status }) => status.state === "failed").length <= 1;
}

/** True if the new task was rejected for its volumes' different homes, and they have one home now. */
function hasJoinedHomes({ tx, service, tasks: { lastFailure: failure } }: ServiceScene): boolean {
  if (failure?.specVersion !== service.specVersion) return false;
  const { reason, taskId } = failure;
  const obstacle = reason?.kind === "cannot-take-over" ? reason.obstacle : undefined;
  if (obstacle?.kind !== "split-homes") return false;
  const homes = trackedVolumesOf(service, tx.get("task", taskId)?.slot ?? 1, tieFactsOf(tx))
    .filter(({ name }) => obstacle.volumes.includes(shownName(name)))
    .map(({ name }) => tx.get("volumeHome", name))
    .filter(binds);
  const nodeIds = new Set(homes.map(({ nodeId }) => nodeId));
  return homes.length === obstacle.volumes.length && nodeIds.size === 1;
}

function resumeAfterMove({ name }: ServiceScene): Pick<Trouble, "cause" | "next"> {
  return {
    cause: "Its volumes were on different nodes, and are on one node now.",
    next: { text: "Continue the update.", command: sh`skep update resume ${name}` },
  };
}

function originOf(scene: ServiceScene, version: number): StackOrigin | undefined {
  const { tx, service } = scene;
  const revision = tx.get("specRevision", specRevisionId(service.id, version));
  const origin = revision && stackOriginOf(scene, revision);
  if (revision === undefined || origin === undefined) return undefined;
  // A version that has run for long is not to blame for a restart that fails.
  const isProven =
    origin.first.sinceMs < revision.meta.createdMs - JUST_BEFORE_MS &&
    version === service.specVersion &&
    isOnlyRestarted(tx, service);
  return isProven ? undefined : origin;
}

function undoUpdate({ service, name }: ServiceScene, isBack: boolean): NextStep {
  if (isBack || service.previousSpec === undefined)
    return { text: "Deploy a version that works.", command: sh`skep service history ${name}` };
  const text = "Go back to the version before, or deploy a fixed one.";
  return { text, command: sh`skep update abort ${name}` };
}

/** The command names the version, so that it does the same when it is pasted late, or twice. */
function undoDeploy({ stack, lastGood }: StackOrigin): NextStep {
  if (lastGood === undefined) {
    const text = "The stack has no version to go back to. Fix the cause, then deploy again.";
    return { text, command: sh`skep stack history ${stack}` };
  }
  return {
    text: `Take the stack back to its version ${lastGood.version}, or deploy a fixed one.`,
    command: sh`skep stack rollback ${stack} --to ${lastGood.version}`,
  };
}

/** Adds the way back to advice on a trouble that the service's present spec has brought. */
export function withRollback(scene: StackScene, service: Service, next: NextStep): NextStep {
  const { spec, previousSpec, specVersion, previousSpecVersion: before = 0 } = service;
  const revision = scene.tx.get("specRevision", specRevisionId(service.id, specVersion));
  if (revision === undefined || previousSpec === undefined || rollbackOf(revision)) return next;
  // A scaling or a restart has brought no other version.
  if (compareSpecs(withForceUpdateOf(spec, previousSpec), spec) !== "task") return next;
  const origin = stackOriginOf(scene, revision);
  const hasWayBack = origin ? origin.lastGood !== undefined : historyOf(service).includes(before);
  if (!hasWayBack) return next;
  const { text, command } = origin
    ? undoDeploy(origin)
    : {
        text: "Go back to the version before, or deploy a fixed one.",
        command: sh`skep service rollback ${spec.Name ?? ""} --to ${before}`,
      };
  if (command === undefined) return next;
  const { alternatives } = adviceOf(next);
  return {
    ...next,
    text: `${next.text} ${text}`,
    alternatives: [...alternatives, { text, command }],
  };
}

function afterRollback({ name }: ServiceScene, origin: StackOrigin | undefined): NextStep {
  const text = "The version before runs again. Fix the cause, then deploy again.";
  if (origin === undefined) return { text, command: sh`skep service history ${name}` };
  if (origin.isBack || origin.lastGood === undefined)
    return { text, command: sh`skep stack history ${origin.stack}` };
  const next = undoDeploy(origin);
  return { ...next, text: `Only this service has gone back. ${next.text}` };
}

function failedBecause(
  scene: ServiceScene,
  specVersion: number,
  origin: StackOrigin | undefined,
  why: UpdateReason | undefined,
  other: Trouble | undefined,
): Omit<Trouble, "says" | "next"> {
  const { lastFailure: failure } = scene.tasks;
  const failed =
    failedRequestsOf(scene.service) ??
    (failure?.specVersion === specVersion ? causeOf(scene, failure) : undefined);
  const isOfUpdate = (other?.specVersion ?? specVersion) === specVersion;
  const current = isOfUpdate ? other : undefined;
  const { sharedKey: _, ...found } = current ?? failed ?? { cause: "", sharedKey: "" };
  const unexplained = why?.kind === "timed-out" ? sentence(failureText(why)) : "A new task failed.";
  const named = versionText(versionsOf(scene.service, specVersion, origin?.first));
  return {
    ...found,
    kind: "update",
    cause:
      found.cause === "" ? unexplained : `${sentence(`${named} does not work`)} ${found.cause}`,
    // The tasks of an earlier version may have begun the trouble.
    sinceMs: Math.max(current?.sinceMs ?? scene.service.meta.updatedMs, origin?.first.sinceMs ?? 0),
    specVersion,
  };
}

function failedRequestsOf({
  updateStatus,
}: Service): Pick<Trouble, "cause" | "sharedKey"> | undefined {
  const { state, reason, requests } = updateStatus ?? {};
  // With `failure_action: continue`, something else may have paused the update.
  const isTheCause = reason?.kind === "more-errors" || state === "rollback_completed";
  return isTheCause && requests?.verdict === "worse"
    ? { cause: sentence(requestsText(requests)) }
    : undefined;
}

function versionsOf(
  service: Service,
  version: number,
  deploy: StackVersion | undefined,
): Pick<RecentDeploy, "version" | "stack" | "stackVersion"> {
  const stack = stackOf(service);
  return {
    version,
    ...(stack !== undefined && { stack: plainLine(stack, MAX_CHANGE) }),
    ...(deploy && { stackVersion: deploy.version }),
  };
}

/** A step may take hours, so this ends no wait. */
function longAttemptTrouble(scene: ServiceScene, { serviceName, meta }: Task): Trouble | undefined {
  if (!scene.hasLasted("update", scene.service.id, LONG_ATTEMPT_MS)) return undefined;
  const stack = stackOf(scene.service);
  const watch = { text: "See whether it advances.", command: sh`skep logs ${serviceName}` };
  const ways = [
    { text: "If it hangs, end it and deploy.", command: sh`skep up --end-steps` },
    { text: "Or end it and go back.", command: sh`skep stack rollback ${stack ?? ""} --end-steps` },
  ];
  const alternatives = [watch, ...(stack === undefined ? [] : ways)];
  return {
    kind: "update",
    sharedKey: `attempt ${serviceName}`,
    says: ["waits with its new version", "wait with their new version"],
    cause: `An earlier attempt of ${serviceName} still runs, and may finish first.`,
    sinceMs: Math.max(meta.updatedMs, scene.service.hold?.sinceMs ?? 0),
    isMild: true,
    next: { ...watch, text: `${watch.text} ${IF_IT_HANGS}.`, alternatives },
  };
}

/** The service waits for others, and that may not end without a person. */
export function stuckHoldTrouble(scene: ServiceScene): Trouble | undefined {
  const { tx, service, name } = scene;
  const attempt = awaitedAttempts(tx, service).find(hasBegun);
  if (attempt !== undefined) return longAttemptTrouble(scene, attempt);
  const { id, hold, waitsFor } = service;
  const awaited = waitsFor === undefined ? [] : dependenciesOf(service.spec);
  const absent = awaited.find((one) => tx.by("service", "name", nameKey(one.service)).length === 0);
  if (absent !== undefined) {
    if (!scene.hasLasted("waiting-tasks", id, ABSENT_MS)) return undefined;
    return {
      kind: "waiting-tasks",
      sharedKey: `absent ${absent.service}`,
      says: ["cannot start yet", "cannot start yet"],
      cause: sentence(`it waits for the service ${absent.service}, which does not exist`),
      sinceMs: service.meta.updatedMs,
      next: {
        text: "Create that service, or change the label skep.after.",
        command: sh`skep service inspect ${name}`,
      },
    };
  }
  const others = awaited.flatMap((one) => tx.by("service", "name", nameKey(one.service)));
  const unmet = (service.unmet ?? []).map((one) => one.service);
  const stopped = others.find((one) => isStopped(one) && unmet.includes(one.spec.Name ?? ""));
  if (stopped !== undefined && scene.hasLasted("waiting-tasks", id, STUCK_MS)) {
    const { Name = "" } = stopped.spec;
    return {
      kind: "waiting-tasks",
      sharedKey: `stopped ${Name}`,
      says: ["cannot start yet", "cannot start yet"],
      cause: sentence(`it waits for the service ${Name}, which is stopped`),
      sinceMs: service.meta.updatedMs,
      needsAction: true,
      next: { text: "Start that service.", command: sh`skep start ${Name}` },
    };
  }
  if (hold?.isStuck !== true || !scene.hasLasted("update", id, STUCK_MS)) return undefined;
  return {
    kind: "update",
    says: [waitsFor === undefined ? "cannot continue its update" : "cannot start yet"],
    cause: sentence(`it ${hold.reason}`),
    sinceMs: hold.sinceMs,
    needsAction: true,
    next: { text: "Fix the service that it waits for.", command: sh`skep why ${name}` },
  };
}

/** Returns undefined if that version was not deployed just before the trouble. */
export function deployBefore(
  scene: StackScene,
  service: Service,
  version: number,
  sinceMs: Instant,
): RecentDeploy | undefined {
  const { tx } = scene;
  const revision = tx.get("specRevision", specRevisionId(service.id, version));
  if (revision === undefined) return undefined;
  const atMs = revision.meta.createdMs;
  if (atMs > sinceMs || atMs < sinceMs - JUST_BEFORE_MS) return undefined;
  const earlier = tx
    .by("specRevision", "service", service.id)
    .filter(({ specVersion }) => specVersion < version)
    .sort((a, b) => a.specVersion - b.specVersion);
  // After a rollback, the next version has the spec that ran before.
  const wentBack = service.specVersion === version + 1 && earlier.length === 0;
  const previous = version === service.specVersion ? service.previousSpec : undefined;
  const before = previous ?? earlier.at(-1)?.spec ?? (wentBack ? service.spec : undefined);
  const fields = version === 1 || before === undefined ? [] : changedFields(before, revision.spec);
  return {
    ...versionsOf(service, version, stackOriginOf(scene, revision)?.writer),
    atMs,
    ...(revision.client && { by: plainLine(revision.client, MAX_CHANGE) }),
    changed: fields.slice(0, MAX_CHANGES).map((field) => plainLine(field, MAX_CHANGE)),
  };
}
