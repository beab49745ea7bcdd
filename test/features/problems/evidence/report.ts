/** Formats what happened in a draw. */
import { isFailure, type Ruling, type Trace } from "./rules.ts";

const distinct = (texts: readonly string[]): readonly string[] => [...new Set(texts)];
const seconds = (ms: number): string => `${Math.round(ms / 1_000)} s`;

export function describeOutcomes({ outcomes }: Trace, sinceMs: number): string {
  const failures = outcomes.filter(isFailure);
  if (failures.length === 0) return `none of ${outcomes.length} requests failed`;
  const checks = distinct(failures.map(({ check }) => check)).toSorted();
  const hosts = distinct(failures.map(({ host }) => host)).toSorted();
  const last = seconds(failures.at(-1).endMs - sinceMs);
  return `${failures.length} of ${outcomes.length} requests failed until ${last} (${checks} at ${hosts})`;
}

/** Returns a line for each way in which requests have failed. */
export function describeErrors({ outcomes }: Trace): string {
  const all = outcomes.filter(isFailure).map((one) => `${one.check} at ${one.host}: ${one.error}`);
  const counted = (line: string): string => `${all.filter((one) => one === line).length} × ${line}`;
  return distinct(all).toSorted().map(counted).join("\n");
}

export function describeProblems({ readings }: Trace): string {
  const problems = readings.flatMap((reading) => reading.problems);
  return (
    distinct(problems.map(({ kind, title }) => `${kind}: ${title}`)).join("; ") || "no problem"
  );
}

export function describeRuling(goal: "named" | "green", ruling: Ruling, fromMs: number): string {
  if (ruling.kind !== "passed") return "VIOLATION";
  if (ruling.sinceMs === undefined) return "no lasting failures";
  return `${goal} after ${seconds(ruling.sinceMs - fromMs)}`;
}
