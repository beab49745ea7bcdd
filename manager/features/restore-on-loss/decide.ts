/**
 * Decides whether the leader restores a group of volumes automatically. While their home is up,
 * the same table says whether it could. The first row that applies decides.
 *
 * |   | the facts                                                   | verdict            |
 * |---|-------------------------------------------------------------|--------------------|
 * | A | the lost home's volumes are on their way to another node    | `moving`           |
 * | B | a service has `skep.failover=never`                         | `never`            |
 * | C | `skep node reboot` has taken the home                       | `rebooting`        |
 * | D | the lost machine has joined again, with the volumes         | `rejoined`         |
 * | E | a person has cancelled a restore since the loss             | `cancelled`        |
 * | F | a service lacks the label, or has what no restore can bring | `unfit`            |
 * | G | the cluster was restored after the last backup              | `cluster-restored` |
 * | H | a volume has no backup that was taken paused or stopped     | `no-backup`        |
 * | I | a volume's last backup is in an unaccepted drop in size     | `shrunk`           |
 * | J | a task's volumes have backups of different runs             | `mixed-runs`       |
 * | K | the backups are stored on the home                          | `stored-there`     |
 * | L | the backup is older than the label allows                   | `too-old`          |
 * | M | the managers would have no quorum without the home          | `no-quorum`        |
 * | N | no other node can take the services                         | `no-target`        |
 * | O | the home is up                                              | `ready`            |
 * | P | no task needs the volumes                                   | `idle`             |
 * | Q | another node reaches the machine                            | `reached`          |
 * | R | the wait has not ended                                      | `waiting`          |
 * | S | anything else                                               | `restore`          |
 */

import type { Instant } from "../../../shared/util/clock.ts";

export interface LossFacts {
  readonly isMoving: boolean;
  readonly neverFailsOver: boolean;
  readonly isRebooting: boolean;
  readonly hasRejoined: boolean;
  readonly isCancelled: boolean;
  /** Says which service lacks the label, or why the label can't work for it. */
  readonly unfit: string | undefined;
  readonly predatesClusterRestore: boolean;
  /** These two have the names of volumes. */
  readonly withoutBackup: readonly string[];
  readonly shrunk: readonly string[];
  readonly hasMixedRuns: boolean;
  /** Says how Skep knows that the home has the backups. */
  readonly storedThere: string | undefined;
  /** The backups had all data at this time. */
  readonly currentMs: Instant;
  /** The latest time of the home's last heartbeat. It is the present while the home is up. */
  readonly heardMs: Instant;
  /** The shortest of the services' `skep.backup.restore`. */
  readonly maxAgeMs: number;
  readonly holdsQuorum: boolean;
  readonly noTarget: string | undefined;
  readonly isLost: boolean;
  readonly isNeeded: boolean;
  /** The hostnames of the nodes that reach the machine. */
  readonly reachedBy: readonly string[];
  /** When the wait for the home ends. */
  readonly dueMs: Instant;
}

/** With these verdicts the label's promise is broken, and a person must act. */
const FAULTS = [
  "unfit",
  "cluster-restored",
  "no-backup",
  "shrunk",
  "mixed-runs",
  "stored-there",
  "too-old",
  "no-quorum",
  "no-target",
] as const;

export type Fault = (typeof FAULTS)[number];
export type LossVerdict =
  | Fault
  | ("moving" | "never" | "rebooting" | "rejoined" | "cancelled")
  | ("ready" | "idle" | "reached" | "waiting" | "restore");

export function isFault(verdict: LossVerdict): verdict is Fault {
  return FAULTS.some((fault) => fault === verdict);
}

export function decideRestore(facts: LossFacts, now: Instant): LossVerdict {
  if (facts.isMoving) return "moving";
  if (facts.neverFailsOver) return "never";
  if (facts.isRebooting) return "rebooting";
  if (facts.hasRejoined) return "rejoined";
  if (facts.isCancelled) return "cancelled";
  if (facts.unfit !== undefined) return "unfit";
  if (facts.predatesClusterRestore) return "cluster-restored";
  if (facts.withoutBackup.length > 0) return "no-backup";
  if (facts.shrunk.length > 0) return "shrunk";
  if (facts.hasMixedRuns) return "mixed-runs";
  if (facts.storedThere !== undefined) return "stored-there";
  if (facts.heardMs - facts.currentMs > facts.maxAgeMs) return "too-old";
  if (facts.holdsQuorum) return "no-quorum";
  if (facts.noTarget !== undefined) return "no-target";
  if (!facts.isLost) return "ready";
  if (!facts.isNeeded) return "idle";
  if (facts.reachedBy.length > 0) return "reached";
  return now < facts.dueMs ? "waiting" : "restore";
}
