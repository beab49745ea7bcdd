/** Parses the values of flags, and refuses bad ones with the flag's name. */
import {
  formatAge,
  parseDurationWithDays,
  parseGoDuration,
  respellDuration,
} from "../../shared/util/duration.ts";
import { escapedLine } from "../../shared/util/plain-text.ts";
import { parseSize } from "../../shared/util/size.ts";
import { CliError, EXIT } from "./exit.ts";

/** The value of a pair that has no name, and all from the first option of a driver on. */
const PRIVATE_PART = /(?<=(?:^|-opt=[^=,]*)=).+/s;

export function usageError(flag: string, value: string, expected: string): CliError {
  const message = `${flag}: invalid value "${value.replace(PRIVATE_PART, "…")}": expected ${expected}`;
  return new CliError(EXIT.usage, escapedLine(message));
}

/** Parses "1.5", ".5" or "1/2" cores into billionths. */
function parseCpus(text: string, flag: string): number {
  const [, number, divisor = "1"] =
    /^\+?(\d*\.?\d+(?:e-?\d+)?|\d+\.)(?:\/(\d+))?$/i.exec(text) ?? [];
  const billionths = (Number(number) / Number(divisor)) * 1e9;
  // Rounding a finer value could give 0, which means no limit.
  const rounded = Math.round(billionths);
  if (Math.abs(billionths - rounded) <= rounded * 1e-15) return rounded;
  throw usageError(flag, text, "a number of cores, like 0.5");
}

/** Parses "64m" into bytes; units are powers of 1024. */
export function parseMemory(text: string, flag: string): number {
  const bytes = parseSize(text);
  if (bytes === undefined) throw usageError(flag, text, "a size in bytes, like 64m or 1g");
  return bytes;
}

/** Converts "1m30s" to nanoseconds. */
function nanoseconds(text: string, flag: string): number {
  const ms = parseGoDuration(text);
  if (ms === undefined) {
    throw usageError(flag, text, `a duration, like 500ms, 10s or 1m30s${durationHint(text)}`);
  }
  return Math.round(ms * 1e6);
}

function durationHint(text: string): string {
  const clean = respellDuration(text);
  if (typeof clean !== "string") return `; ${clean.problem}`;
  return clean === text ? "" : `; write ${clean}`;
}

/** Converts "10m" ago, a date or Unix time to Unix seconds. */
export function parseInstant(text: string, flag: string, now: number = Date.now()): string {
  const ago = parseDurationWithDays(text);
  if (ago !== undefined) return (Math.max(0, now - ago) / 1000).toFixed(3);
  const ms = /^\d+(\.\d+)?$/.test(text) ? Number(text) * 1000 : Date.parse(text);
  if (Number.isNaN(ms)) {
    throw usageError(flag, text, "a date, seconds since 1970, or a duration ago, like 10m or 2d");
  }
  return (ms / 1000).toFixed(3);
}

export function parseCount(text: string, flag: string, least = 0): number {
  if (!/^\d{1,9}$/.test(text) || Number(text) < least) {
    throw usageError(flag, text, `a whole number of at least ${least}`);
  }
  return Number(text);
}

export function parseInteger(text: string, flag: string): number {
  if (!/^-?\d{1,9}$/.test(text)) throw usageError(flag, text, "a whole number");
  return Number(text);
}

function parseRatio(text: string, flag: string): number {
  const value = Number(text);
  if (text === "" || !(value >= 0 && value <= 1))
    throw usageError(flag, text, "a number of 0 to 1");
  return value;
}

/** Parses `key=value` pairs; a lone key gets an empty value, as in Docker. */
export function parsePairs(texts: readonly string[], flag: string): Record<string, string> {
  const pairs: [string, string][] = [];
  for (const text of texts) {
    const at = text.indexOf("=");
    const key = at < 0 ? text : text.slice(0, at);
    if (key === "") throw usageError(flag, text, "key=value");
    pairs.push([key, at < 0 ? "" : text.slice(at + 1)]);
  }
  return Object.fromEntries(pairs);
}

export type Parse = (text: string, flag: string) => unknown;

export const parsePair: Parse = (text, flag) => parsePairs([text], flag);

/** How options parse a value, by its placeholder in the help text. */
export const FORMATS: Readonly<Record<string, Parse>> = {
  n: parseCount,
  port: parseCount,
  bits: parseCount,
  cores: parseCpus,
  bytes: parseMemory,
  duration: nanoseconds,
  ratio: parseRatio,
  time: (text, flag) => parseInstant(text, flag),
  "key=value": parsePair,
};

/** Empty without a time. */
export function formatAgo(time: string | undefined, now: number): string {
  const since = Date.parse(time ?? "");
  return Number.isNaN(since) ? "" : `${formatAge(now - since)} ago`;
}
