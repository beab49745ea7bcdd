/** Finds updates that a failure has stopped or undone, and the deploy before a trouble. */

import { dependenciesOf } from "../../../shared/domain/after-labels.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { RecentDeploy } from "../../../shared/features/problems/problem.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { specRevisionId } from "../../../shared/util/ids.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import { rollbackOf } from "../../orchestrator/next-spec.ts";
import { changedFields } from "../../orchestrator/spec-changes.ts";
import { nameKey } from "../../store/schema.ts";
import type { ReadTx } from "../../store/types.ts";
import { causeOf } from "./failure-cause.ts";
import type { ServiceScene, Trouble } from "./trouble.ts";
import { sentence } from "./wording.ts";

/** A service that went back is well again, so the problem only tells that the deploy has failed. */
const ROLLED_BACK_MS = 3_600_000;
const JUST_BEFORE_MS = 1_800_000;
/** A job that is deployed beside the held service may be about to run again. */
const STUCK_MS = 10_000;
/** A person may create services one by one, in any order. */
const ABSENT_MS = 60_000;
const MAX_CHANGES = 8;
const MAX_CHANGE = 200;
/** The messages of `failUpdate`. Pauses by a user or a canary have others. */
const BY_FAILURE = /^(?:update|rollback) (?:paused|rolled back) (?:due to|because) (.*)$/s;

/** @param other what is wrong with the service's tasks now */
export function updateTrouble(
  scene: ServiceScene,
  other: Trouble | undefined,
): Trouble | undefined {
  const { tx, now, service, word } = scene;
  const { updateStatus: status, specVersion } = service;
  if (status === undefined) return undefined;
  const isPaused = status.state === "paused" || status.state === "rollback_paused";
  const why = BY_FAILURE.exec(status.message)?.[1];
  if (isPaused && why !== undefined) {
    const isBack = status.state === "rollback_paused";
    const undo = service.previousSpec !== undefined && !isBack;
    return {
      ...failedBecause(scene, specVersion, why, other),
      says: [isBack ? "has paused its rollback" : "has paused its update"],
      next: undo
        ? {
            text: "Go back to the version before, or deploy a fixed one.",
            command: `skep update abort ${word}`,
          }
        : { text: "Deploy a version that works.", command: `skep service history ${word}` },
    };
  }
  if (!status.state.startsWith("rollback")) return undefined;
  const revision = tx.get("specRevision", specRevisionId(service.id, specVersion));
  if (revision === undefined || rollbackOf(revision) !== "automatic") return undefined;
  const isLeftOver = other !== undefined && (other.specVersion ?? specVersion) === specVersion;
  if (isLeftOver || Math.abs(now - revision.meta.createdMs) > ROLLED_BACK_MS) return undefined;
  return {
    ...failedBecause(scene, specVersion - 1, why ?? "", undefined),
    sinceMs: revision.meta.createdMs,
    says: ["has rolled back its update"],
    next: {
      text: "The version before runs again. Fix the cause, then deploy again.",
      command: `skep service history ${word}`,
    },
  };
}

function failedBecause(
  scene: ServiceScene,
  specVersion: number,
  why: string,
  other: Trouble | undefined,
): Omit<Trouble, "says" | "next"> {
  const { lastFailure: failure } = scene.tasks;
  const failed = failure?.specVersion === specVersion ? causeOf(scene, failure) : undefined;
  const isOfUpdate = (other?.specVersion ?? specVersion) === specVersion;
  const current = isOfUpdate ? other : undefined;
  const { sharedKey: _, ...found } = current ?? failed ?? { cause: "", sharedKey: "" };
  const unexplained = why.startsWith("no new task") ? sentence(why) : "A new task failed.";
  return {
    ...found,
    kind: "update",
    cause:
      found.cause === "" ? unexplained : `Version ${specVersion} does not work. ${found.cause}`,
    sinceMs: current?.sinceMs ?? scene.service.meta.updatedMs,
    specVersion,
  };
}

/** The service waits for others, and only a person can end that. */
export function stuckHoldTrouble(scene: ServiceScene): Trouble | undefined {
  const { tx, service, word } = scene;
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
        command: `skep service inspect ${word}`,
      },
    };
  }
  if (hold?.isStuck !== true || !scene.hasLasted("update", id, STUCK_MS)) return undefined;
  return {
    kind: "update",
    says: [waitsFor === undefined ? "cannot go on with its update" : "cannot start yet"],
    cause: sentence(`it ${hold.reason}`),
    sinceMs: hold.sinceMs,
    next: { text: "Fix the service that it waits for.", command: `skep why ${word}` },
  };
}

/** Returns undefined if that version was not deployed just before the trouble. */
export function deployBefore(
  tx: ReadTx,
  service: Service,
  version: number,
  sinceMs: Instant,
): RecentDeploy | undefined {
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
    version,
    atMs,
    ...(revision.client && { by: plainLine(revision.client, MAX_CHANGE) }),
    changed: fields.slice(0, MAX_CHANGES).map((field) => plainLine(field, MAX_CHANGE)),
  };
}
