import type { ApiComparison } from "../../shared/domain/api/state-comparison.ts";
import type { LastComparison } from "./messages.ts";

export function renderComparison({ report, atMs }: LastComparison): ApiComparison {
  return {
    ComparedAt: new Date(atMs).toISOString(),
    Index: report.index,
    Compared: report.compared,
    Skipped: report.skipped.map(({ nodeId, reason }) => ({ NodeID: nodeId, Reason: reason })),
    DifferenceCount: report.differenceCount,
    Differences: report.differences.map(({ kind, id, name, fields, variants }) => ({
      Kind: kind,
      ID: id,
      Name: name,
      Fields: fields,
      Variants: variants.map(({ nodeIds, missing, versionIndex, lacks }) => ({
        NodeIDs: nodeIds,
        Missing: missing,
        Version: versionIndex,
        Lacks: lacks,
      })),
    })),
  };
}
