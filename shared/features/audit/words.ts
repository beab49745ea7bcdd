/** Formats a record of the audit, for `skep audit` and the page. */
import { type AuditChangeReport, type AuditEntry, SCALE_VERB } from "./api.ts";

export function headlineOf({ Action, Subject, Changes }: AuditEntry): string {
  const [first] = Changes;
  const isScaling = Changes.length === 1 && first?.Verb === SCALE_VERB && first.Name === Subject;
  return isScaling ? scalingText(first) : `${Action} ${Subject}`.trim();
}

function scalingText({ Name, Fields }: AuditChangeReport): string {
  return ["scaled", Name, ...Fields].join(" ");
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
  if (change.Verb === SCALE_VERB)
    return [scalingText(change)].filter((one) => one !== headlineOf(entry));
  const what = `${change.Verb} ${change.Kind} ${change.Name}`.trim();
  const parts = [what === headlineOf(entry) ? "" : what, change.Fields.join(", ")];
  const line = parts.filter((part) => part !== "").join(": ");
  return line === "" ? [] : [line];
}
