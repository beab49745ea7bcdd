/**
 * The cluster's problems, as the page, `skep status`, notifications and the metric all show them.
 * Every text may hold what a user or a task wrote, so a reader must show it as text.
 */

import type { BackupCoverage } from "../../features/cluster-backups/coverage.ts";
import type { Indispensable } from "../../features/plan/loss.ts";
import type { Instant } from "../../util/clock.ts";
import type { AdvisedCommand } from "../../util/command-line.ts";
import type { Advice, Alternative } from "../advice.ts";
import type { Verdict } from "./verdict.ts";

/** The list of problems has this order. A cause comes before what it may have caused. */
export const PROBLEM_KINDS = [
  /** A manager has been unreachable for 15 s, or the managers have had no leader for 8 s. */
  "quorum",
  /** A node has been down for 6 s. */
  "lost-node",
  /** `skep node reboot` works on a node, or has queued one within the last day. */
  "reboot",
  /** After `--force-new-cluster` or a restore, the old managers could run a second cluster. */
  "second-cluster",
  /** The managers' copies of the cluster's state differ. */
  "differing-states",
  /** A disk of skepd or the engine has returned errors for 12 s, or a write has hung for 30 s. */
  "failing-disk",
  /** A manager has had writes pending for 20 s, or can't reach the leader's control port. */
  "stalled-writes",
  /** A node's Docker or Podman has not responded for 15 s, or can't start processes. */
  "engine",
  /** A disk is 90% full with at most 100 GiB free, or uses 90% of its inodes (critical: 98%). */
  "disk",
  /** A node is short of memory, or will run out within five minutes at the present rate. */
  "memory",
  /** The firewall rules that Docker or Podman needs have been deleted on a node. */
  "lost-rules",
  /** Packets are lost between two nodes, or a network that a service needs does not work. */
  "network",
  /** A node's proxy for the sites, a floating address or a site's access rules don't work. */
  "edge",
  /** A running task has been paused, or stopped by a signal, for about half a minute. */
  "frozen-tasks",
  /** Two tasks of a replica have failed in a row, or a failed one is not replaced within 20 s. */
  "crash-loop",
  /** Two tasks in a row could not start, for example because the image is missing. */
  "rejected-tasks",
  /** A service runs on new data while its earlier data are elsewhere. */
  "left-data",
  /** A task can't use its volume or mount, or a move or a restore of its volume is stuck. */
  "waiting-volume",
  /** No node has been found for a task for 10 s. */
  "waiting-tasks",
  /** An update or a rollback has failed and is paused, needs your action, or was rolled back. */
  "update",
  /** For 30 s, a task that should get traffic has failed its traffic check. */
  "failing-check",
  /** A starting task has made no progress for 2 min, or a task has ended and is not replaced. */
  "missing-replicas",
  /** Visitors' requests fail on the way from the proxy to a site's tasks. */
  "unreachable-site",
  /** A site's application fails nearly all requests, or clearly more than before an update. */
  "failing-site",
  /** A running task has listened on none of its published TCP ports for a minute. */
  "closed-ports",
  /** A part of Skep that a service depends on has been failing for a minute. */
  "failing-loop",
  /** A node is listed as ready, but one of its checks has given no result for 45 s. */
  "no-evidence",
  /** A certificate of a site, a node or the cluster's root is unusable, or expires soon. */
  "certificate",
  /** A job has failed, or a scheduled run has failed, was missed or blocks the next ones. */
  "failed-job",
  /** A backup or a test restore fails, or backups are an hour late, have stopped or have shrunk. */
  "failed-backup",
  /** An automatic restore of a volume would not be possible, or has just happened. */
  "restore-on-loss",
  /** Five attempts in a row to reach a receiver of notifications have failed. */
  "notifications",
  /** After a restore or `--force-new-cluster`, logins wait for confirmation. */
  "waiting-logins",
  /** A manager can't open the port for logins. */
  "access-port",
  /** The audit log is full, and has shortened records or removed them early. */
  "full-audit",
  /** Nodes have run different versions of Skep for a minute. */
  "mixed-versions",
] as const;
export type ProblemKind = (typeof PROBLEM_KINDS)[number];

/** Critical: something does not work now. Warning: it works, but with less to spare. */
export const SEVERITIES = ["critical", "warning"] as const;
export type Severity = (typeof SEVERITIES)[number];

/** The id of a problem begins with this if a manager without a leader has found it by itself. */
export const QUORUM_LOST = "quorum-lost-";

export interface Problem {
  /** Stays the same while the problem lasts, on all managers. All but the start may change. */
  readonly id: string;
  readonly kind: ProblemKind;
  readonly severity: Severity;
  /** What is wrong, without a full stop: "shop_web keeps crashing". */
  readonly title: string;
  /** Why, in whole sentences: "Its process exits with code 3 after about 40 s." */
  readonly cause: string;
  /** Absent in a team's view of a problem that is not its own. */
  readonly impact?: Impact;
  readonly startedMs: Instant;
  /** Absent while the problem lasts. */
  readonly endedMs?: Instant;
  /** The problem can't end without a person, so nobody should wait for its services. */
  readonly needsAction?: true;
  /** An operator has asked for this, so it sends no notification for now. */
  readonly isExpected?: true;
  /** It concerns one preview alone, so it raises no alarm. */
  readonly isOfPreview?: true;
  readonly evidence: Evidence;
  /** What this problem causes. These are not listed as problems of their own. */
  readonly consequences: readonly Consequence[];
  readonly next: NextStep;
  readonly services: readonly Subject[];
  readonly nodes: readonly Subject[];
  /** The ids of the managers that don't count for the quorum because of this problem. */
  readonly lostManagers?: readonly string[];
  /** Set if the title, the cause and the evidence are about one team's stack alone. */
  readonly owner?: string;
}

/** What a problem means for the users of the applications, and for its reader. */
export interface Impact {
  /** Like "shop.example.com is down", without a last full stop. Absent if the title says it all. */
  readonly summary?: string;
  /** Whether Skep deals with it, and whether the reader must act, in whole sentences. */
  readonly outlook: string;
  /** The services that this problem has taken down, also those that are back. Absent if empty. */
  readonly outages?: readonly Outage[];
}

export interface Outage {
  /** The service's id. */
  readonly service: string;
  /** The service's site, or else its name. */
  readonly name: string;
  readonly startedMs: Instant;
  /** Absent while the service is down. */
  readonly endedMs?: Instant;
  /** Where a service of which one task serves has come back. */
  readonly node?: string;
}

/** Begins with what users notice: "shop.example.com is down. The node b is down". */
export function headingOf({
  title,
  impact,
}: Pick<Problem, "title"> & { readonly impact?: Pick<Impact, "summary"> }): string {
  return impact?.summary === undefined ? title : `${impact.summary}. ${title}`;
}

/** A service or a node that a problem is about. */
export interface Subject {
  readonly id: string;
  readonly name: string;
  /** Of a team's service. */
  readonly owner?: string;
  /** Set on a service whose connections fail, also in the problem that explains the failures. */
  readonly isUnreachable?: boolean;
  /** Set on a site that works at no edge. */
  readonly isDown?: boolean;
  /** Set on a service whose tasks keep crashing: how many of its replicas stay up. */
  readonly steadyReplicas?: number;
}

export interface Evidence {
  /** The task that failed last. The other fields are about this task. */
  readonly task?: string;
  readonly exitCode?: number;
  readonly outOfMemory?: true;
  /** What the failed health check printed. */
  readonly healthOutput?: string;
  /** The task's last lines, oldest first. Without a task that ran: a hook's, or the engine's error. */
  readonly logLines?: readonly string[];
  /** The deploy just before the problem began. */
  readonly deploy?: RecentDeploy;
}

export interface RecentDeploy {
  /** The service's own, as in `skep service history`. */
  readonly version: number;
  /** The stack that the service belongs to. */
  readonly stack?: string;
  /** As in `skep stack history`. Absent if the change was no deploy of the stack. */
  readonly stackVersion?: number;
  readonly atMs: Instant;
  readonly by?: string;
  /** What it changed, like "Image shop:4 → shop:5", but no variable's value. Empty for version 1. */
  readonly changed: readonly string[];
}

/** Like "version 5 of the stack shop". A stack's service has two numbers, so the text says which. */
export function versionText(
  deploy: Pick<RecentDeploy, "version" | "stack" | "stackVersion">,
): string {
  const { version, stack, stackVersion } = deploy;
  if (stack === undefined) return `version ${version}`;
  return stackVersion === undefined
    ? `version ${version} of the service`
    : `version ${stackVersion} of the stack ${stack}`;
}

export interface Consequence {
  /** Like "shop_db runs 0 of 1 replicas". */
  readonly text: string;
  readonly service?: string;
}

/** Read it with `adviceOf`. Its own command is the one to begin with. */
export interface NextStep extends Partial<Advice>, Partial<AdvisedCommand> {
  /** The advice as one paragraph, in whole sentences. */
  readonly text: string;
}

/** A step without alternatives is its own only one. */
export function adviceOf({ text, command, runsOn, intro, alternatives }: NextStep): Advice {
  if (alternatives !== undefined) return { ...(intro && { intro }), alternatives };
  return command === undefined
    ? { intro: text, alternatives: [] }
    : { alternatives: [{ command, ...(runsOn && { runsOn }), text }] };
}

/** Completes a step for the API, where each has its list, and each command of that its target. */
export function withAlternatives(next: NextStep): NextStep {
  const advice = adviceOf(next);
  const alternatives = advice.alternatives.map(
    (one): Alternative => ({ ...one, runsOn: one.runsOn ?? { kind: "cluster" } }),
  );
  return { ...next, ...advice, alternatives };
}

/** Services that write one storage and run the same database or differ only by name, as after a rename. */
export interface TwinWriters {
  /** Like "volume shop_data". */
  readonly storage: string;
  readonly services: readonly string[];
  /** Set if all of them are one team's. */
  readonly owner?: string;
}

/** Something that is worth knowing, but harms nothing now. It changes no exit code. */
export interface Notice {
  /** A stable name for programs, like "unused-path". */
  readonly kind: string;
  /** Stands in the headline in place of "All is well". Most notices have none. */
  readonly title?: string;
  /** The command that the headline advises, in backticks. */
  readonly command?: string;
  /** In whole sentences. Managers copy and save each change, so keep running clocks out of it. */
  readonly text: string;
  readonly services: readonly Subject[];
  readonly nodes: readonly Subject[];
  /** Set if the text is about one team's stack alone. That team sees only such notices. */
  readonly owner?: string;
}

/** `GET /skep/v1/problems`. Every manager answers, also without a quorum. */
export interface ProblemList {
  /** The cluster's name. */
  readonly cluster: string;
  /** Set for a login that sees only these stacks. The list says nothing of the others. */
  readonly stacks?: readonly string[];
  readonly atMs: Instant;
  /** The problems that last: the critical ones first, and among equals the most telling. */
  readonly problems: readonly Problem[];
  /** Of all services, by name. Absent in the live stream. */
  readonly services?: readonly Verdict[];
  /** A notice, which is no problem. */
  readonly backups?: BackupCoverage;
  /** A notice too, because such services may be meant. Absent if empty. */
  readonly twinWriters?: readonly TwinWriters[];
  /** A notice too. Only with `?indispensable=1`, and absent without a quorum. */
  readonly indispensable?: Indispensable | undefined;
  /** Notices too: the problems of previews. Absent if empty. */
  readonly previewProblems?: readonly Problem[];
  /** A notice too: the nodes whose system asks for a reboot. Absent if empty. */
  readonly needReboot?: readonly Subject[];
  /** All other notices. Absent if empty. */
  readonly notices?: readonly Notice[];
  /** For some seconds after a start and around an election, the list may be out of date. */
  readonly settling?: true;
}

/** For what asks about one service, which may be a preview's. */
export function allProblemsOf(list: ProblemList | undefined): readonly Problem[] {
  return [...(list?.problems ?? []), ...(list?.previewProblems ?? [])];
}
