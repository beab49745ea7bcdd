/** Rewrites a duration as people type it (`1d`, `10 min`, `1:30:00`) for `parseDuration`. */
import { parseDuration } from "./duration.ts";
import type { Unclear } from "./typed-text.ts";

/** Each row has the names of a unit, and its length in a unit that `parseDuration` knows. */
const UNITS: readonly (readonly [names: RegExp, count: number, unit: string])[] = [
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

/** Returns the text itself if it needs no change, or if it is no duration at all. */
export function respellDuration(text: string): string | Unclear {
  if (parseDuration(text) !== undefined) return text;
  const problem = ambiguityOf(text);
  if (problem !== undefined) return { problem };
  const words = text.replace(CLOCK, "$1h$2m$3s").replace(ISO, "$1$2").toLowerCase();
  const parts = [...words.matchAll(PART)];
  if (parts.length === 0 || parts.map(([whole]) => whole).join("") !== words) return text;
  const spelled = parts.map(([, number = "", name = ""]) => {
    const [, count, unit] = UNITS.find(([names]) => names.test(name)) ?? [];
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
