/** Says how long ago something was, in its largest unit. */

const STEPS: readonly (readonly [belowSeconds: number, unitSeconds: number, name: string])[] = [
  [60, 1, "second"],
  [3600, 60, "minute"],
  [86_400, 3600, "hour"],
  [14 * 86_400, 86_400, "day"],
  [60 * 86_400, 7 * 86_400, "week"],
  [730 * 86_400, 30 * 86_400, "month"],
  [Number.POSITIVE_INFINITY, 365 * 86_400, "year"],
];

function stepOf(ms: number): {
  readonly count: number;
  readonly unitMs: number;
  readonly name: string;
} {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  const [, unit, name] = STEPS.find(([below]) => seconds < below) ?? [0, 1, "second"];
  return { count: Math.floor(seconds / unit), unitMs: unit * 1000, name };
}

export function formatAge(ms: number): string {
  const { count, name } = stepOf(ms);
  return `${count} ${name}${count === 1 ? "" : "s"}`;
}

/** Returns the next age at which `formatAge` counts one more of its unit. */
export function nextAge(ms: number): number {
  const { count, unitMs } = stepOf(ms);
  return (count + 1) * unitMs;
}

/** Like "2026-03-01 04:00 UTC". */
export function formatMinute(atMs: number): string {
  const date = new Date(atMs);
  if (Number.isNaN(date.getTime())) return "an unknown time";
  return `${date.toISOString().slice(0, 16).replace("T", " ")} UTC`;
}
