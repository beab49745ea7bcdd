/** Words Raft's status and the comparison of the managers' states. */

import type { RaftMember, RaftStatus } from "../../shared/domain/api/raft-report.ts";
import type { ApiComparison, ApiVariant } from "../../shared/domain/api/state-comparison.ts";
import { formatBytes } from "../../shared/util/size.ts";
import { escapedTexts, factLines, table } from "../base/output.ts";
import { formatAgo } from "../base/units.ts";

const MEMBER_COLUMNS = {
  NodeID: "NODE",
  Hostname: "HOSTNAME",
  Addr: "ADDRESS",
  Role: "ROLE",
  Reachable: "REACHABLE",
  Lag: "LAG",
  Version: "VERSION",
  Level: "LEVEL",
};

const DIFFERENCE_COLUMNS = {
  Kind: "KIND",
  Name: "NAME",
  ID: "ID",
  Fields: "DIFFERS IN",
  Managers: "MANAGERS",
  Variant: "VARIANT",
};

export function statusText(status: RaftStatus, now: number): string {
  const { Commit, Applied, SnapshotIndex, SnapshotBytes, Members, Comparison } = status;
  const snapshot = `${formatBytes(SnapshotBytes)}, at ${SnapshotIndex}`;
  const states =
    Comparison &&
    `${verdict(Comparison, Members)} (compared ${formatAgo(Comparison.ComparedAt, now)})`;
  const facts = factLines(15, [
    ["This manager", status.Role],
    ["Term", String(status.Term)],
    ["Elections", `${status.Elections} started here, ${status.LeaderChanges} leaders seen`],
    ["Committed", String(Commit)],
    ["Applied", `${Applied} (lag ${Math.max(0, Commit - Applied)})`],
    ["Log", `${formatBytes(status.LogBytes)}, ${status.FirstIndex} to ${status.LastIndex}`],
    ["Snapshot", SnapshotIndex === 0 ? "none yet" : snapshot],
    ["Disk", status.DiskFull ? "FULL: writes are refused until there is room" : undefined],
    ["States", Members.length < 2 ? undefined : states === null ? "not compared yet" : states],
  ]);
  const rows = Members.map((member) => ({
    ...member,
    Reachable: member.Reachable ? "yes" : "no",
  }));
  const findings = Comparison ? findingsText(Comparison, Members) : "";
  return `${facts}\n${table(rows, MEMBER_COLUMNS)}${findings}`;
}

export function comparisonText(comparison: ApiComparison, members: readonly RaftMember[]): string {
  return `States: ${verdict(comparison, members)}\n${findingsText(comparison, members)}`;
}

export function nameIn(members: readonly RaftMember[], nodeId: string): string {
  return members.find(({ NodeID }) => NodeID === nodeId)?.Hostname || nodeId;
}

export function objectCount(count: number): string {
  return `${count} object${count === 1 ? "" : "s"}`;
}

function verdict(comparison: ApiComparison, members: readonly RaftMember[]): string {
  const { Index, Compared, DifferenceCount } = comparison;
  if (DifferenceCount > 0) return `DIFFERENT in ${objectCount(DifferenceCount)} at index ${Index}`;
  if (Compared.length < 2) return "no other manager to compare with";
  const some = Compared.length < members.length ? `${Compared.length} of ` : "";
  return `equal on ${some}${members.length} managers at index ${Index}`;
}

/** Each paragraph begins with an empty line. */
function findingsText(comparison: ApiComparison, members: readonly RaftMember[]): string {
  const { Skipped, Differences, DifferenceCount } = escapedTexts(comparison);
  const skipped = Skipped.map(
    ({ NodeID, Reason }) => `${nameIn(members, NodeID)} was not compared: ${Reason}\n`,
  );
  const rows = Differences.flatMap(({ Variants, Fields, ...object }) =>
    Variants.map((variant, at) => ({
      ...(at === 0 && { ...object, Fields: Fields.join(", ") }),
      Managers: variant.NodeIDs.map((id) => nameIn(members, id))
        .sort()
        .join(", "),
      Variant: variantText(variant),
    })),
  );
  const hidden = DifferenceCount - Differences.length;
  const repair = "`skep raft repair --from MANAGER`";
  const differences = [
    table(rows, DIFFERENCE_COLUMNS) + (hidden > 0 ? `and ${hidden} more\n` : ""),
    `The majority may be wrong. Find the manager whose state is right, and run\n${repair}.\n`,
  ];
  const paragraphs = [skipped.join(""), ...(DifferenceCount > 0 ? differences : [])]
    .filter((paragraph) => paragraph !== "")
    .map((paragraph) => `\n${paragraph}`);
  return paragraphs.join("");
}

function variantText({ Missing, Version, Lacks }: ApiVariant): string {
  if (Missing) return "missing";
  return `index ${Version}${Lacks.length === 0 ? "" : `, without ${Lacks.join(", ")}`}`;
}
