/** Keeps what the nodes' probes have reported to this leader, and how long ago. */

import type { Rows } from "../../../../shared/domain/topic.ts";
import type { ProbeKind } from "../../../../shared/domain/verdict/evidence.ts";
import {
  type ProbeResult,
  type ProbeRow,
  WHOLE_PROBE,
} from "../../../../shared/domain/verdict/probe-topic.ts";
import { isOfApplication } from "../../../../shared/features/sites/reach.ts";
import { cached } from "../../../../shared/util/cached.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import type { NodeId } from "../../../../shared/util/ids.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import type { DutyView } from "../../../topics/duty-views.ts";
import { Patience } from "../patience.ts";

export const EVIDENCE: DutyView<EvidenceBoard> = { name: "evidence" };

/** Probes report at least every 15 s, so this is over two missed rounds. */
export const OVERDUE_MS = 40_000;

/** A restarted edge needs these rounds to confirm again that an application is down. */
const CONFIRMING_ROUNDS = 15;

export interface NodeResult extends ProbeResult {
  /** The node that has looked. */
  readonly nodeId: NodeId;
  readonly subject: string;
  /** The board's time when the subject was last seen to work. `ageOf` makes an age of it. */
  readonly okAt: number | undefined;
}

export interface NodeProbe {
  /** The row that stands for the whole probe. */
  readonly whole: ProbeRow;
  /** The board's time when the last round arrived, or the node's session began. */
  readonly roundAt: number;
  readonly results: ReadonlyMap<string, NodeResult>;
  readonly failures: readonly NodeResult[];
}

/**
 * A node's results stand while it has no session, and until the first round of a restarted skepd.
 * So a restart ends no problem, and a check must itself leave out the nodes that are down.
 */
export class EvidenceBoard {
  readonly #probes = new Map<ProbeKind, Map<NodeId, NodeProbe>>();
  readonly #patience = new Patience();
  /** The time that this leader has observed. Setting the wall clock makes nothing overdue. */
  #time = 0;

  advance(now: Instant): void {
    this.#patience.beginPass(now);
    this.#time = this.#patience.heldMs("leading");
  }

  /** @param rows undefined when the node's session has ended */
  note(kind: ProbeKind, nodeId: NodeId, rows: Rows<ProbeRow> | undefined): void {
    if (rows === undefined) return;
    const probes = cached(this.#probes, kind, () => new Map<NodeId, NodeProbe>());
    const before = probes.get(nodeId);
    const whole = rows.get(WHOLE_PROBE);
    if (whole === undefined) probes.delete(nodeId);
    else {
      const results =
        whole.round === 0 && before ? before.results : this.#dated(nodeId, rows, before);
      const failures = [...results.values()].filter(({ state }) => state === "failing");
      probes.set(nodeId, { whole, roundAt: this.#time, results, failures });
    }
  }

  #dated(nodeId: NodeId, rows: Rows<ProbeRow>, before?: NodeProbe): Map<string, NodeResult> {
    const results = new Map<string, NodeResult>();
    const isRestarted =
      (rows.get(WHOLE_PROBE)?.round ?? Number.POSITIVE_INFINITY) <= CONFIRMING_ROUNDS;
    for (const [key, row] of rows) {
      if (key === WHOLE_PROBE) continue;
      const subject = plainLine(key);
      const last = before?.results.get(subject);
      const stands = isRestarted && row.state === "not-checked" && isOfApplication(last?.cause);
      const okAt = row.state === "ok" ? this.#time : last?.okAt;
      results.set(subject, last && stands ? last : { ...row, nodeId, subject, okAt });
    }
    return results;
  }

  forgetNodes(isRemoved: (nodeId: NodeId) => boolean): void {
    for (const probes of this.#probes.values())
      for (const nodeId of probes.keys()) if (isRemoved(nodeId)) probes.delete(nodeId);
  }

  /** Lacks the nodes that have not reported this probe. */
  probesOf(kind: ProbeKind): ReadonlyMap<NodeId, NodeProbe> {
    return this.#probes.get(kind) ?? new Map();
  }

  /** The failing results of all nodes. */
  failuresOf(kind: ProbeKind): readonly NodeResult[] {
    return [...this.probesOf(kind).values()].flatMap(({ failures }) => failures);
  }

  /** Turns a time of the board into an age in milliseconds. */
  ageOf(time: number): number {
    return this.#time - time;
  }

  isOverdue({ whole, roundAt }: NodeProbe): boolean {
    return whole.round !== undefined && this.ageOf(roundAt) >= OVERDUE_MS;
  }
}
