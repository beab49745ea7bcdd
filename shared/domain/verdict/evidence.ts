/** What Skep has recently seen to work. Every text may come from a node, so show it as text. */

import type { Subject } from "./problem.ts";

/** The evidence that nodes gather. */
export const PROBE_KINDS = ["disk", "path", "network", "site", "loop"] as const;
export type ProbeKind = (typeof PROBE_KINDS)[number];
export type EvidenceKind = "commit" | ProbeKind;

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
