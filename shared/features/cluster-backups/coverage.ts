/** Words the notice of `skep status` and the page: what has no backup. */
import type { Instant } from "../../util/clock.ts";
import { formatAge } from "../../util/duration.ts";

export interface BackupCoverage {
  /** The volumes and folders that have a home, or that a service writes. */
  readonly volumes: number;
  /** How many of them have no backup, and the first of their names. */
  readonly unsaved: number;
  readonly unsavedNames: readonly string[];
  /** True if some of those have a backup on their own machine, which does not count. */
  readonly hasLocal?: boolean;
  /** How many of the others are written, and no longer backed up. */
  readonly stopped?: number;
  /** True if `skep.backup=none` keeps some volumes out of these numbers. */
  readonly hasExempt?: boolean;
  readonly isClusterScheduled: boolean;
  /** The cluster's last good backup in its repository. */
  readonly cluster?: {
    readonly takenMs: Instant;
    /** True if the place is a folder, or one of the cluster's own addresses. */
    readonly mayBeOnCluster: boolean;
    /** True if a volume has had its first backup since, which a recovery would not find. */
    readonly lacksVolumes: boolean;
  };
}

const MAX_NAMED = 10;

export function coverageText(coverage: BackupCoverage, now: Instant): string {
  const parts = [volumesText(coverage), stoppedText(coverage)].filter((part) => part !== undefined);
  return [...parts, clusterText(coverage, now)].join("; ");
}

function volumesText({
  volumes,
  unsaved,
  unsavedNames,
  stopped,
  hasExempt,
  hasLocal,
}: BackupCoverage): string | undefined {
  if (volumes === 0) return undefined;
  const all = `every volume ${hasExempt ? "that needs one " : ""}has a backup`;
  if (unsaved === 0) return stopped ? undefined : all;
  const named = unsavedNames.slice(0, MAX_NAMED);
  const more = unsaved > named.length ? ` and ${unsaved - named.length} more` : "";
  const [noun, machine] = unsaved === 1 ? ["volume", "its machine"] : ["volumes", "their machines"];
  return `no backup of ${noun} ${named.join(", ")}${more}${hasLocal ? ` off ${machine}` : ""}`;
}

function stoppedText({ stopped }: BackupCoverage): string | undefined {
  if (!stopped) return undefined;
  return `${stopped} ${stopped === 1 ? "volume is" : "volumes are"} no longer backed up`;
}

function clusterText({ cluster, isClusterScheduled }: BackupCoverage, now: Instant): string {
  if (cluster === undefined) {
    const none = "the cluster has no backup off its machines";
    return isClusterScheduled ? `${none} yet` : `${none} (\`skep backup to PLACE\`)`;
  }
  const age = `${formatAge(Math.max(0, now - cluster.takenMs))} old`;
  const text = cluster.mayBeOnCluster
    ? `the cluster's backup is ${age}, but may be stored on its own machines`
    : `the cluster's backup off its machines is ${age}`;
  return cluster.lacksVolumes
    ? `${text}, and lacks the newest volumes (\`skep backup now\`)`
    : text;
}
