/** Formats the evidence for `skep status --verbose`. */

import { type EvidenceItem, evidenceLines } from "../../../shared/domain/verdict/evidence.ts";
import { formatAge } from "../../../shared/util/duration.ts";
import { table } from "../../base/output.ts";

const COLUMNS = {
  node: "NODE",
  what: "EVIDENCE",
  state: "STATE",
  age: "LAST WORKED",
  detail: "DETAIL",
};

export function evidenceTable(evidence: readonly EvidenceItem[]): string {
  const rows = evidenceLines(evidence).map(({ node, what, state, ageMs, detail }) => ({
    node: node?.name ?? "(cluster)",
    what,
    state: state.replace("-", " "),
    age: ageMs === undefined ? "-" : `${formatAge(ageMs)} ago`,
    detail,
  }));
  return table(rows, COLUMNS);
}
