/** Reads and prints durations. Programs rely on each printed form, so none of them may change. */
import type { Unclear } from "./typed-text.ts";

const MS_PER_UNIT: ReadonlyMap<string, number> = new Map([
  ["ns", 1e-6],
  ["us", 1e-3],
  ["µs", 1e-3],
  ["ms", 1],
  ["s", 1_000],
  ["m", 60_000],
  ["h", 3_600_000],
  ["d", 86_400_000],
]);
const DURATION = /^(?:\d+(?:\.\d+)?(?:ns|us|µs|ms|s|m|h|d))+$/;

/** Parses `500ms` or `1m30s` into milliseconds. Returns undefined if the text is no duration. */
export function parseDuration(text: string): number | undefined {
  return text.includes("d") ? undefined : parseDurationWithDays(text);
}

/** Also takes days, as in nft's `4d23h59m58s996ms`. */
export function parseDurationWithDays(text: string): number | undefined {
  if (!DURATION.test(text)) return undefined;
  return [...text.matchAll(/([\d.]+)(\D+)/g)].reduce(
    (total, [, number, unit = ""]) => total + Number(number) * (MS_PER_UNIT.get(unit) ?? 0),
    0,
  );
}

/** Also takes what Docker's flags do: `0`, a plus sign, `.5s`, `1.s` and the Greek letter mu. */
export function parseGoDuration(text: string): number | undefined {
  const plain = text
    .replace(/^\+|\.(?!\d)/g, "")
    .replace(/(?<!\d)\./g, "0.")
    .replaceAll("μ", "u");
  return plain === "0" ? 0 : parseDuration(plain);
}

/** Each row has the names of a unit, and its length in a unit that `parseDuration` knows. */
const TYPED_UNITS: readonly (readonly [names: RegExp, count: number, unit: string])[] = [
  [/^(?:ms|msecs?|millis(?:econds?)?)$/, 1, "ms"],
  [/^(?:s|secs?|seconds?)$/, 1, "s"],
  [/^(?:m|mins?|minutes?)$/, 1, "m"],
  [/^(?:h|hrs?|hours?)$/, 1, "h"],
  [/^(?:d|days?)$/, 24, "h"],
  [/^(?:w|wks?|weeks?)$/, 168, "h"],
];

/** A comma before three digits may separate thousands, so it is no decimal comma. */
const PART = /(\d+(?:\.\d+|,\d\d?)?|\.\d+)\s*([a-z]+)\.?[\s,]*(?:and\s+)?/gy;
const CLOCK = /^(\d+):([0-5]\d):([0-5]\d)$/;
/** ISO 8601 writes months before the `T`, and minutes after it. */
const ISO = /^P((?:[\d.]+[WD])*)(?:T((?:[\d.]+[HMS])+))?$/i;

/**
 * Rewrites a duration as people type it (`1d`, `10 min`, `1:30:00`) for `parseDuration`. Returns
 * the text itself if it needs no change, or if it is no duration at all.
 */
export function respellDuration(text: string): string | Unclear {
  if (parseDuration(text) !== undefined) return text;
  const problem = ambiguityOf(text);
  if (problem !== undefined) return { problem };
  const words = text.replace(CLOCK, "$1h$2m$3s").replace(ISO, "$1$2").toLowerCase();
  const parts = [...words.matchAll(PART)];
  if (parts.length === 0 || parts.map(([whole]) => whole).join("") !== words) return text;
  const spelled = parts.map(([, number = "", name = ""]) => {
    const [, count, unit] = TYPED_UNITS.find(([names]) => names.test(name)) ?? [];
    if (count === undefined) return undefined;
    return `${Number((Number(number.replace(",", ".")) * count).toFixed(6))}${unit}`;
  });
  if (spelled.includes(undefined)) return text;
  return spelled.filter((part) => !/^0\D+$/.test(part ?? "")).join("") || "0s";
}

function ambiguityOf(text: string): string | undefined {
  if (/^\d+(?:\.\d+)?$/.test(text) && Number(text) > 0) {
    return `the unit is missing: write ${text}s for seconds or ${text}m for minutes`;
  }
  const [, number] = /^(\d+(?:[.,]\d+)?)\s*M$/.exec(text) ?? [];
  if (number !== undefined) {
    return `M may mean minutes or months: write ${number}m for minutes, or days like 30d`;
  }
  const [, first, second] = /^(\d+):(\d\d)$/.exec(text)?.map(Number) ?? [];
  if (first !== undefined) {
    return `this may be hours or minutes: write ${first}h${second}m or ${first}m${second}s`;
  }
  return /\d\s*(?:mo|months?|y|yrs?|years?)$/i.test(text)
    ? "months and years differ in length: write days, like 30d"
    : undefined;
}

/** Prints what `parseDuration` reads: "500ms", "1h30m". */
export function formatGoDuration(ms: number): string {
  if (ms < 1000) return `${ms}ms`;
  const [hours, minutes] = [Math.floor(ms / 3_600_000), Math.floor(ms / 60_000) % 60];
  const seconds = (ms / 1000) % 60;
  const part = (value: number, unit: string): string => (value > 0 ? `${value}${unit}` : "");
  return part(hours, "h") + part(minutes, "m") + part(seconds, "s");
}

const SHORT_UNITS: readonly (readonly [ms: number, name: string])[] = [
  [86_400_000, "d"],
  [3_600_000, "h"],
  [60_000, "min"],
  [1000, "s"],
];

/** Counts the largest whole unit: "45 s", "3 min", "2 h", "5 d". */
export function formatDuration(ms: number): string {
  const [size, name] = SHORT_UNITS.find(([size]) => ms >= size) ?? [1000, "s"];
  return `${Math.max(0, Math.floor(ms / size))} ${name}`;
}

/** Uses the largest unit, up to hours, that needs no rounding: "90 s", "2 min". */
export function formatExactDuration(ms: number): string {
  const [size, name] = SHORT_UNITS.slice(1).find(([size]) => ms % size === 0) ?? [1, "ms"];
  return `${ms / size} ${name}`;
}

/** Rounds to the largest unit, up to hours, that fits twice: "90 s", "2 min", "48 h". */
export function formatRoundedDuration(ms: number): string {
  const seconds = Math.round(ms / 1000);
  if (seconds < 120) return `${seconds} s`;
  return seconds < 7200 ? `${Math.round(seconds / 60)} min` : `${Math.round(seconds / 3600)} h`;
}

/** For measured times: "250 ms", and "12.5 s" from ten seconds on. */
export function formatLatency(ms: number): string {
  return ms < 10_000 ? `${ms} ms` : `${(ms / 1_000).toFixed(1)} s`;
}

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

/** Counts the largest whole unit, in words: "1 minute", "3 weeks". */
export function formatAge(ms: number): string {
  const { count, name } = stepOf(ms);
  return `${count} ${name}${count === 1 ? "" : "s"}`;
}

/** Returns the next age at which `formatAge` counts one more of its unit. */
export function nextAge(ms: number): number {
  const { count, unitMs } = stepOf(ms);
  return (count + 1) * unitMs;
}
