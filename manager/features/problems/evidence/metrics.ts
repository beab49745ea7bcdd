/** Turns the evidence into metrics: a few series for each node, however many sites there are. */

import type { EvidenceItem } from "../../../../shared/domain/verdict/evidence.ts";
import { gauge, type MetricFamily, type Sample } from "../../../../shared/util/metrics.ts";

export function evidenceFamilies(items: readonly EvidenceItem[]): readonly MetricFamily[] {
  const oks: Sample[] = [];
  const ages: Sample[] = [];
  const checked = items.filter(({ state }) => state !== "not-checked");
  for (const alike of Map.groupBy(checked, ({ node, kind }) => `${node?.id} ${kind}`).values()) {
    const { kind, node } = alike[0] as EvidenceItem;
    const labels = { kind, ...(node && { checked_by: node.name, checked_by_id: node.id }) };
    oks.push({ labels, value: Number(alike.every(({ state }) => state === "ok")) });
    const agesMs = alike.flatMap(({ ageMs }) => ageMs ?? []);
    if (agesMs.length === alike.length) ages.push({ labels, value: Math.max(...agesMs) / 1_000 });
  }
  return [
    gauge("skep_evidence_ok", "1 if a check works, 0 if it fails or is overdue.", oks),
    gauge("skep_evidence_age_seconds", "Time since all of a check was last seen to work.", ages),
  ];
}
