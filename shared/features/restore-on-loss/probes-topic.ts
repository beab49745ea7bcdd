/**
 * The leader asks nodes whether they reach a machine that is down, and whether they see a snapshot
 * in a repository's folder. A node repeats each probe until its order is withdrawn.
 */
import type { Topic } from "../../domain/topic.ts";
import { boolean, conform, object, refuse } from "../../util/document.ts";
import type { NodeId } from "../../util/ids.ts";

/** The row of a key never changes. */
export type Probe =
  /** The node also tries the machine's addresses in the overlay networks that both have. */
  | { readonly kind: "machine"; readonly nodeId: NodeId; readonly addresses: readonly string[] }
  | { readonly kind: "file"; readonly path: string };

/** A node reports nothing until it is sure. */
export interface ProbeReport {
  readonly isFound: boolean;
}

const REPORT = object({ isFound: boolean });

export const LOSS_PROBES: Topic<Probe, ProbeReport> = {
  name: "loss-probes",
  parseReport(document) {
    const { isFound } = conform(document, REPORT, "");
    return { isFound: isFound ?? refuse("isFound", "expected true or false") };
  },
  maxReports: 2_000,
};
