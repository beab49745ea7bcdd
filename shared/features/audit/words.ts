/** Formats a record of the audit, for `skep audit` and the page. */
import type { AuditChangeReport, AuditEntry } from "./api.ts";

export function headlineOf({ Action, Subject }: AuditEntry): string {
  return `${Action} ${Subject}`.trim();
}

/** Returns the lines below the headline. */
export function detailsOf(entry: AuditEntry): readonly string[] {
  const { Changes, Refusal, Omitted } = entry;
  return [
    ...(Refusal === undefined ? [] : [`refused: ${Refusal}`]),
    ...Changes.flatMap((change) => changeLine(entry, change)),
    ...(Omitted === undefined ? [] : [`${Omitted} more before this one were not recorded`]),
  ];
}

function changeLine(entry: AuditEntry, change: AuditChangeReport): readonly string[] {
  const what = `${change.Verb} ${change.Kind} ${change.Name}`.trim();
  const parts = [what === headlineOf(entry) ? "" : what, change.Fields.join(", ")];
  const line = parts.filter((part) => part !== "").join(": ");
  return line === "" ? [] : [line];
}
