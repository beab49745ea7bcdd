/** Tells which features the leader may store, and which nodes may manage what is stored. */

import {
  BASE_LEVEL,
  type Feature,
  levelOf,
  levelOfVersion,
  releasesWith,
  runsVersion,
} from "../../shared/domain/feature-level.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { Node } from "../../shared/domain/objects.ts";
import { ClusterError } from "../../shared/util/errors.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import type { ReadTx } from "./types.ts";

/**
 * Also those that are down, since they get the log when they return. A promoted node counts at
 * once, and a demoted one until it has left Raft.
 */
function managers(tx: ReadTx): readonly Node[] {
  return tx.by("node", "certifiedRole", "manager");
}

/** A manager that is stored with a version before the previous release holds no write back. */
function leastLevelOf(node: Node): number {
  return Math.max(BASE_LEVEL, levelOf(node));
}

/**
 * Throws FAILED_PRECONDITION, naming each manager that does not know the feature.
 * @param self this manager, whose stored version may still be that of the last release
 */
export function checkManagersKnow(
  tx: ReadTx,
  { name, level }: Pick<Feature, "name" | "level">,
  self?: NodeId,
): void {
  const older = managers(tx).filter((node) => node.id !== self && leastLevelOf(node) < level);
  if (older.length === 0) return;
  const said = older.map((node) => {
    const down = node.status.state === "down" ? " and is down" : "";
    return `the manager ${hostnameOf(node)} ${runsVersion(node.description?.skepVersion)}${down}`;
  });
  const them = older.length === 1 ? "it" : "them";
  throw new ClusterError(
    "FAILED_PRECONDITION",
    `${name} needs feature level ${level} on every manager, but ${said.join(", and ")}: ` +
      `upgrade ${them} to ${releasesWith(level)}, or demote ${them}`,
  );
}

/**
 * Refuses a future manager that would not understand what is stored.
 * @param who names the node in the refusal
 */
export function checkMayManage(
  { level }: Pick<ReadTx, "level">,
  who: string,
  version: string | undefined,
): void {
  if (levelOfVersion(version ?? "") >= level) return;
  throw new ClusterError(
    "FAILED_PRECONDITION",
    `${who} ${runsVersion(version)} and cannot be a manager of this swarm, which uses feature ` +
      `level ${level}: upgrade it to ${releasesWith(level)} first. It can be a worker as it is`,
  );
}

/** For `docker info`: managers that were downgraded below the level in use, and get no writes. */
export function levelWarnings(tx: ReadTx): readonly string[] {
  return managers(tx)
    .filter((node) => node.description?.skepVersion && levelOf(node) < tx.level)
    .map(
      (node) =>
        `WARNING: The manager ${hostnameOf(node)} ${runsVersion(node.description?.skepVersion)}, and ` +
        `this swarm uses feature level ${tx.level}. It does not count for the quorum of writes: ` +
        `upgrade it to ${releasesWith(tx.level)}, or demote it.`,
    );
}
