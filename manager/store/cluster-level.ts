/** Decides when the cluster's feature level rises, and what the level refuses. */

import {
  FEATURE_LEVEL,
  type Feature,
  levelOf,
  levelOfVersion,
  releasesWith,
  runsVersion,
} from "../../shared/domain/feature-level.ts";
import { isLevelHeld, RISE_AFTER_MINUTES } from "../../shared/domain/level-hold.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../shared/domain/objects.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import { MINUTE_MS } from "../../shared/util/time-units.ts";
import { theCluster } from "./the-cluster.ts";
import type { ReadTx } from "./types.ts";

const RISE_AFTER_MS = RISE_AFTER_MINUTES * MINUTE_MS;

/** A time in which nothing has held the level, and one manager has led. */
export interface Trial {
  readonly term: number;
  /** By this manager's monotonic clock. */
  readonly sinceMs: number;
}

/** A node that is away holds the level whatever it has reported: it may be going back. */
function whyNodeHolds(node: Node): string | undefined {
  const { description, status } = node;
  const reasons = [
    ...(levelOf(node) < FEATURE_LEVEL ? [runsVersion(description?.skepVersion)] : []),
    ...(status.state === "ready" ? [] : [`is ${status.state}`]),
  ];
  return reasons.length === 0 ? undefined : `${hostnameOf(node)} ${reasons.join(" and ")}`;
}

/** Undefined if only the time has yet to pass. */
function whyLevelIsHeld(tx: ReadTx): string | undefined {
  const cluster = theCluster(tx);
  if (cluster === undefined) return "this manager does not know its cluster yet";
  if (isLevelHeld(cluster.spec)) return "the setting feature-level is hold";
  const [first, ...others] = [...tx.all("node")].flatMap((node) => whyNodeHolds(node) ?? []);
  return others.length === 0 ? first : `${first}. ${others.length + 1} nodes hold the level`;
}

/**
 * Continues the trial, begins one, or ends it. A new term begins it again, because the managers
 * may have heard nothing of the nodes for any length of time.
 */
export function nextTrial(tx: ReadTx, trial: Trial | undefined, present: Trial): Trial | undefined {
  if (tx.level >= FEATURE_LEVEL || whyLevelIsHeld(tx) !== undefined) return undefined;
  return trial?.term === present.term ? trial : present;
}

/** The level may rise when this is 0. */
export function remainingMs(trial: Trial | undefined, uptimeMs: number): number {
  return Math.max(0, RISE_AFTER_MS - (uptimeMs - (trial?.sinceMs ?? uptimeMs)));
}

export interface Progress {
  readonly leftMs: number;
  /** Only the leader knows it. */
  readonly backupError?: string | undefined;
}

/** For `skep info`. Undefined at this build's level. */
export function describeRise(tx: ReadTx, progress?: Progress): string | undefined {
  if (tx.level >= FEATURE_LEVEL) return undefined;
  const { leftMs = RISE_AFTER_MS, backupError } = progress ?? {};
  const why =
    whyLevelIsHeld(tx) ?? (backupError && `the leader cannot write a backup: ${backupError}`);
  return why === undefined
    ? `rises to ${FEATURE_LEVEL} in ${Math.max(1, Math.ceil(leftMs / MINUTE_MS))} min`
    : `does not rise to ${FEATURE_LEVEL} while ${why}`;
}

/** The refusal of a feature above the cluster's level. */
export function aboveLevel(tx: ReadTx, { name, level }: Feature): ClusterError {
  const why = whyLevelIsHeld(tx);
  return new ClusterError(
    "FAILED_PRECONDITION",
    `${name} needs feature level ${level}, which this swarm gets when all nodes have run ` +
      `${releasesWith(level)} for ${RISE_AFTER_MINUTES} minutes` +
      (why === undefined ? ". `skep info` shows the time that is left" : `, but ${why}`),
  );
}

/**
 * Returns the refusal of a node below the cluster's level, which would misread the log or its tasks.
 * @param who names the node in the refusal
 */
export function belowLevel(
  { level }: Pick<ReadTx, "level">,
  who: string,
  version: string | undefined,
): ClusterError | undefined {
  if (levelOfVersion(version ?? "") >= level) return undefined;
  return new ClusterError(
    "FAILED_PRECONDITION",
    `${who} ${runsVersion(version)}, but this swarm uses feature level ${level}: ` +
      `upgrade it to ${releasesWith(level)}`,
  );
}

export function checkNodeLevel(tx: ReadTx, who: string, version: string | undefined): void {
  const refusal = belowLevel(tx, who, version);
  if (refusal !== undefined) throw refusal;
}
