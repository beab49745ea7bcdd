/** What Skep has recently seen to work. Every text may come from a node, so show it as text. */

import type { Subject } from "./problem.ts";

/** The evidence that nodes gather. */
export const PROBE_KINDS = ["disk", "path", "network", "site", "loop"] as const;
export type ProbeKind = (typeof PROBE_KINDS)[number];
type EvidenceKind = "commit" | ProbeKind;

/** The worst comes first. Evidence is overdue when its probe has stopped reporting. */
export const EVIDENCE_STATES = ["failing", "overdue", "ok", "not-checked"] as const;
export type EvidenceState = (typeof EVIDENCE_STATES)[number];

export interface EvidenceItem {
  readonly kind: EvidenceKind;
  /** The node that has looked. Absent for the cluster's commits. */
  readonly node?: Subject;
  /** The name of the disk, peer, service or loop. Absent if the item stands for the whole probe. */
  readonly subject?: string;
  readonly state: EvidenceState;
  /** The time since this was last seen to work. Absent if the present leader has not seen that. */
  readonly ageMs?: number;
  /** The last error, or why this is not checked. */
  readonly detail?: string;
}

/** `GET /skep/v1/evidence`. */
export interface EvidenceList {
  readonly evidence: readonly EvidenceItem[];
}

/** One line of the evidence, as the CLI and the page show it. */
export interface EvidenceLine extends EvidenceItem {
  /** Like "disks: engine, skepd". */
  readonly what: string;
}

const WHAT: Readonly<Record<EvidenceKind, string>> = {
  commit: "commits",
  disk: "disks",
  path: "paths",
  network: "networks",
  site: "sites",
  loop: "loops",
};
const MAX_NAMED = 4;

/** Joins the items that differ only in their subject. The line has the greatest of their ages. */
export function evidenceLines(items: readonly EvidenceItem[]): readonly EvidenceLine[] {
  const groups = Map.groupBy(items, ({ node, kind, state, detail, ageMs }) =>
    [node?.id, kind, state, ageMs === undefined, detail].join(" "),
  );
  return [...groups.values()].map((alike) => {
    const oldest = alike.reduce((a, b) => ((b.ageMs ?? 0) > (a.ageMs ?? 0) ? b : a));
    const subjects = alike.flatMap(({ subject }) => subject ?? []);
    const more = subjects.length > MAX_NAMED ? ` and ${subjects.length - MAX_NAMED} more` : "";
    const named = subjects.length > 0 ? `: ${subjects.slice(0, MAX_NAMED).join(", ")}${more}` : "";
    return { ...oldest, what: WHAT[oldest.kind] + named };
  });
}
