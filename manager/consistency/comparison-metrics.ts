import { gauge, type MetricFamily } from "../../shared/util/metrics.ts";
import type { LastComparison } from "./messages.ts";

export function comparisonFamilies(last: LastComparison | undefined): readonly MetricFamily[] {
  const isCompared = last !== undefined && last.report.compared.length > 1;
  return [
    gauge(
      "skep_raft_state_differences",
      "Objects that differed between managers at the last comparison.",
      last?.report.differenceCount ?? 0,
    ),
    gauge(
      "skep_raft_state_compared_timestamp_seconds",
      "When this manager's state was last compared; 0 while no other manager takes part.",
      isCompared ? last.atMs / 1000 : 0,
    ),
  ];
}
