/** Sums the cluster up in a few words, and says where the page tells more about each problem. */

import type { ShownNotice } from "../shared/domain/verdict/notices.ts";
import type { Problem, ProblemKind, Severity } from "../shared/domain/verdict/problem.ts";
import {
  type Headline,
  headlineOf,
  isSilent,
  type Verdict,
} from "../shared/domain/verdict/verdict.ts";
import type { LiveNode } from "../shared/features/live/protocol.ts";
import type { Instant } from "../shared/util/clock.ts";
import { formatCount } from "./format.ts";
import type { Tone } from "./service-state.ts";

export interface ClusterVerdict {
  /** "unknown" means that the page cannot tell. It must never look like "ok". */
  readonly kind: Headline["kind"] | Severity | "unknown";
  readonly text: string;
}

export const VERDICT_TONES: Readonly<Record<ClusterVerdict["kind"], Tone>> = {
  ok: "good",
  busy: "busy",
  unsure: "warning",
  warning: "warning",
  critical: "critical",
  unknown: "idle",
};

/** Returns the worst severity, or undefined if there are no problems. */
function severityOf(problems: readonly Problem[]): Severity | undefined {
  if (problems.length === 0) return undefined;
  return problems.some(({ severity }) => severity === "critical") ? "critical" : "warning";
}

export interface ClusterFacts {
  /** Undefined if the manager has not sent its list. */
  readonly problems: readonly Problem[] | undefined;
  readonly hasLeader: boolean;
  readonly services: readonly Verdict[];
  readonly nodes: readonly LiveNode[];
  /** The stacks of the shown services, if the visitor sees no others. */
  readonly stacks?: readonly string[] | undefined;
  readonly notices?: readonly ShownNotice[];
}

export function clusterVerdict(facts: ClusterFacts): ClusterVerdict {
  const { problems, hasLeader, services, nodes, stacks } = facts;
  const severity = severityOf(problems ?? []);
  // The manager reports a missing leader before it calls that a problem.
  if (!hasLeader && severity !== "critical") return { kind: "critical", text: "No leader" };
  if (problems === undefined) return { kind: "unknown", text: "State unknown" };
  if (severity !== undefined)
    return { kind: severity, text: formatCount(problems.length, "problem") };
  const headline = headlineOf(services);
  if (headline.kind !== "ok") return headline;
  if (nodes.some(isSilent)) return { kind: "unsure", text: "A node is not answering" };
  const title = facts.notices?.find((notice) => notice.title)?.title;
  if (title !== undefined) return { kind: "unsure", text: title };
  if (stacks === undefined) return headline;
  // Its stack may run, and not be handed over yet.
  if (services.length === 0) return { kind: "unknown", text: "No services to show" };
  const where =
    stacks.length > 1 ? formatCount(stacks.length, "stack") : (stacks[0] ?? "your stack");
  return { kind: "ok", text: `${headline.text} in ${where}` };
}

export function lastedAt({ startedMs, endedMs }: Problem, at: Instant): boolean {
  return startedMs <= at && (endedMs === undefined || at < endedMs);
}

const NODE_KINDS: readonly ProblemKind[] = [
  "lost-node",
  "reboot",
  "quorum",
  "second-cluster",
  "engine",
  "disk",
  "memory",
  "lost-rules",
  "stalled-writes",
  "failing-disk",
  "network",
  "failing-loop",
  "no-evidence",
  "mixed-versions",
];

export function isOfNodes({ kind }: Pick<Problem, "kind">): boolean {
  return NODE_KINDS.includes(kind);
}

/** Returns the path of the view that tells more about the problem. */
export function pathOf({ kind, services, nodes }: Problem): string | undefined {
  if (kind === "certificate" || kind === "edge") return "/sites";
  if (["failed-backup", "restore-on-loss", "waiting-volume", "left-data"].includes(kind))
    return "/volumes";
  // Two nodes may have one name.
  const [view, subjects] = isOfNodes({ kind })
    ? ["nodes", nodes.map(({ id }) => id)]
    : ["services", services.map(({ name }) => name)];
  const [first] = subjects;
  if (first === undefined) return undefined;
  return subjects.length === 1 ? `/${view}/${encodeURIComponent(first)}` : `/${view}`;
}
