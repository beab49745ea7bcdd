/** Sums the problems up in a few words, and says where the page tells more about each. */

import type { Problem, ProblemKind, Severity } from "../shared/features/problems/problem.ts";
import type { Instant } from "../shared/util/clock.ts";
import { formatCount } from "./format.ts";
import type { Tone } from "./service-state.ts";

export interface Verdict {
  /** "unknown" means that the page cannot tell. It must never look like "ok". */
  readonly kind: "ok" | Severity | "unknown";
  readonly text: string;
}

export const VERDICT_TONES: Readonly<Record<Verdict["kind"], Tone>> = {
  ok: "good",
  warning: "warning",
  critical: "critical",
  unknown: "idle",
};

/** Returns the worst severity, or undefined if there are no problems. */
function severityOf(problems: readonly Problem[]): Severity | undefined {
  if (problems.length === 0) return undefined;
  return problems.some(({ severity }) => severity === "critical") ? "critical" : "warning";
}

/** @param problems undefined if the manager has not sent its list */
export function verdictOf(problems: readonly Problem[] | undefined, hasLeader: boolean): Verdict {
  const severity = severityOf(problems ?? []);
  // The manager reports a missing leader before it calls that a problem.
  if (!hasLeader && severity !== "critical") return { kind: "critical", text: "No leader" };
  if (problems === undefined) return { kind: "unknown", text: "State unknown" };
  if (severity === undefined) return { kind: "ok", text: "All is well" };
  return { kind: severity, text: formatCount(problems.length, "problem") };
}

export function lastedAt({ startedMs, endedMs }: Problem, at: Instant): boolean {
  return startedMs <= at && (endedMs === undefined || at < endedMs);
}

const NODE_KINDS: readonly ProblemKind[] = [
  "lost-node",
  "quorum",
  "engine",
  "disk",
  "mixed-versions",
];

export function isOfNodes({ kind }: Pick<Problem, "kind">): boolean {
  return NODE_KINDS.includes(kind);
}

/** Returns the path of the view that tells more about the problem. */
export function pathOf({ kind, services, nodes }: Problem): string | undefined {
  if (kind === "certificate" || kind === "edge") return "/routes";
  if (kind === "failed-backup" || kind === "waiting-volume") return "/volumes";
  // Two nodes may have one name.
  const [view, subjects] = isOfNodes({ kind })
    ? ["nodes", nodes.map(({ id }) => id)]
    : ["services", services.map(({ name }) => name)];
  const [first] = subjects;
  if (first === undefined) return undefined;
  return subjects.length === 1 ? `/${view}/${encodeURIComponent(first)}` : `/${view}`;
}
