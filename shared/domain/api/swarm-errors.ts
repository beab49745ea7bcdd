/** Swarm's error texts, which scripts match. The status is 503 unless noted. */

import type { ErrorReason } from "../../util/error-reason.ts";
import { ClusterError } from "../../util/errors.ts";

export const ON_A_WORKER =
  "This node is not a swarm manager. Worker nodes can't be used to view or modify cluster state.";

export const SWARM_TEXTS = {
  notInSwarm: "This node is not part of a swarm",
  alreadyInSwarm:
    'This node is already part of a swarm. Use "docker swarm leave" to leave this swarm ' +
    "and join another one.",
  joinTimeout:
    "Timeout was reached before node joined. The attempt to join the swarm will continue in " +
    'the background. Use the "docker info" command to see the current swarm status of your node.',
  locked:
    "Swarm is encrypted and needs to be unlocked before it can be used. " +
    'Please use "docker swarm unlock" to unlock it.',
  /** Swarm goes on with the advice to leave, which erases a manager's state. */
  certificatesExpired: "Swarm certificates have expired.",
  notManager:
    `${ON_A_WORKER} Please run this command on a manager node or promote the current node to a manager.` as string,
  joining:
    "This node is not a swarm manager. The node is still joining the swarm: please try again.",
  broken: "This node is not a swarm manager. Its part in the swarm has failed:",
  notActive:
    'This node is not a swarm manager. Use "docker swarm init" or "docker swarm join" to ' +
    "connect this node to swarm and try again.",
  noLeader:
    "The swarm does not have a leader. It's possible that too few managers are online. " +
    "Make sure more than half of the managers are online.",
  leaveLocked:
    "Swarm is encrypted and locked. Please unlock it first or use `--force` to ignore this " +
    "message.",
  /** 409 */
  notLocked: "swarm is not locked",
  /** 401 */
  wrongUnlockKey: "swarm could not be unlocked: invalid key provided",
} as const;

type SwarmText = keyof typeof SWARM_TEXTS;

const KINDS: Readonly<Partial<Record<SwarmText, ErrorReason>>> = {
  notInSwarm: { kind: "not-in-swarm" },
  alreadyInSwarm: { kind: "already-in-swarm" },
  joinTimeout: { kind: "join-timeout" },
  notManager: { kind: "is-worker" },
  joining: { kind: "not-manager" },
  broken: { kind: "not-manager" },
  notActive: { kind: "no-swarm" },
  leaveLocked: { kind: "leave-needs-force" },
};

/** @param more follows Swarm's text */
export function unavailable(text: SwarmText, more: string = "", cause?: unknown): ClusterError {
  const message = more === "" ? SWARM_TEXTS[text] : `${SWARM_TEXTS[text]} ${more}`;
  return new ClusterError("UNAVAILABLE", message, { cause, reason: KINDS[text] });
}

/** Counts this manager too. */
export interface ManagerCounts {
  readonly reachable: number;
  readonly unreachable: number;
}

const LEAVE_WARNING =
  "You are attempting to leave the swarm on a node that is participating as a manager. ";

/**
 * `docker swarm leave --force` ignores this warning.
 * @param counts undefined when this manager can't tell
 */
export function leaveWarning(counts: ManagerCounts | undefined): string {
  let text = LEAVE_WARNING;
  if (counts === undefined) {
    text += "Doing so may lose the consensus of your cluster. ";
  } else {
    const all = counts.reachable + counts.unreachable;
    const left = counts.reachable - 1;
    if (all === 1) {
      return (
        `${text}Removing the last manager erases all current state of the swarm. ` +
        "Use `--force` to ignore this message. "
      );
    }
    if (left < Math.floor(all / 2) + 1) {
      text +=
        `Removing this node leaves ${left} managers out of ${all}. ` +
        "Without a Raft quorum your swarm will be inaccessible. ";
    }
  }
  return (
    `${text}The only way to restore a swarm that has lost consensus is to reinitialize it with ` +
    "`--force-new-cluster`. Use `--force` to suppress this message."
  );
}
