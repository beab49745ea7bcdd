/** Tells the leader what a probe has seen. manager/features/problems/evidence judges it. */

import { EVIDENCE_STATES, type ProbeKind } from "../../shared/domain/verdict/evidence.ts";
import {
  boundedRow,
  MAX_PROBE_NAME,
  MAX_SUBJECTS,
  type ProbeResult,
  probeTopic,
  WHOLE_PROBE,
} from "../../shared/domain/verdict/probe-topic.ts";
import type { NodeTopics } from "../session/node-topic.ts";

export interface Probe {
  /**
   * Ends a round, and replaces the last round's results. Call it at least every 15 s, or the leader
   * reports the silence as a problem. Only changed results are sent.
   */
  report(results: ReadonlyMap<string, ProbeResult>): void;
  /** Says why there is nothing to check. The leader expects no round until the next `report`. */
  skip(reason: string): void;
}

/** From this call on, the leader expects the probe's rounds. */
export function openProbe(node: { session: { topics: NodeTopics } }, kind: ProbeKind): Probe {
  const topic = node.session.topics.follow(probeTopic(kind), () => {});
  let round = 0;
  let sent: ReadonlyMap<string, ProbeResult> = new Map();
  const replace = (results: ReadonlyMap<string, ProbeResult>): void => {
    const worstFirst = [...results].sort(([, a], [, b]) => rankOf(a) - rankOf(b));
    const kept = worstFirst.slice(0, MAX_SUBJECTS[kind]);
    const rows = new Map(kept.map(([subject, row]) => [subject.slice(0, MAX_PROBE_NAME), row]));
    for (const subject of sent.keys()) if (!rows.has(subject)) topic.report(subject, undefined);
    for (const [subject, result] of rows) topic.report(subject, boundedRow(result));
    sent = rows;
  };
  topic.report(WHOLE_PROBE, { state: "not-checked", round });
  return {
    report(results) {
      replace(results);
      topic.report(WHOLE_PROBE, { state: "ok", round: ++round });
    },
    skip(reason) {
      replace(new Map());
      topic.report(WHOLE_PROBE, boundedRow({ state: "not-checked", detail: reason }));
    },
  };
}

function rankOf({ state }: ProbeResult): number {
  return EVIDENCE_STATES.indexOf(state);
}
