/** Measures what tasks use, and tells of shortages. README.md has the picture. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import { gauge, type MetricFamily, type Sample } from "../../../shared/util/metrics.ts";
import type { ManagerFeature } from "../../api/feature.ts";
import { seldom } from "../../checks/finding.ts";
import type { ReadTx } from "../../store/types.ts";
import { missingBytesOf } from "../plan/shortage.ts";
import { killNotices, shortageFindings } from "./checks.ts";
import { SizesLoop } from "./sizes-loop.ts";
import { SURVEY, type Survey } from "./survey.ts";
import { startSurveys } from "./survey-loop.ts";

/** Only the leader has a survey, so only it has samples. */
function familiesOf(tx: ReadTx, survey: Survey | undefined): readonly MetricFamily[] {
  const missing = new Map(survey?.shortages.map((one) => [one.nodeId, missingBytesOf(one)]));
  const [rooms, losses]: [Sample[], Sample[]] = [[], []];
  for (const [id, value] of survey?.rooms ?? []) {
    const node = tx.get("node", id);
    if (node === undefined) continue;
    const labels = { node_id: id, hostname: hostnameOf(node) };
    rooms.push({ labels, value });
    losses.push({ labels, value: missing.get(id) ?? 0 });
  }
  return [
    gauge(
      "skep_node_memory_room_bytes",
      "Memory that the scheduler can still give to tasks. Negative on an overfull node.",
      rooms,
    ),
    gauge(
      "skep_failover_missing_memory_bytes",
      "Memory of the node's tasks that would not fit on the other nodes after its loss.",
      losses,
    ),
  ];
}

export const MEMORY: ManagerFeature = {
  actingDuty: (ports, signal) => {
    new SizesLoop(ports).start(signal);
    startSurveys(ports, signal);
  },
  problemChecks: [
    shortageFindings,
    seldom(killNotices),
    ({ views }) => views.read(SURVEY)?.last?.notices ?? [],
  ],
  metrics: () => ({
    families: (tx, _isLeader, _now, views) => familiesOf(tx, views.read(SURVEY)?.last),
  }),
};
