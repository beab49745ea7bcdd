/** Parses the logs of a service or task, as Docker's API streams them, from chunks of any size. */
import { withoutTerminalCodes } from "../../../shared/features/logs/terminal-codes.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { type Level, levelOf } from "./level.ts";

export interface ShownLine {
  /** The time includes a fraction of a millisecond, which keeps close lines in order. */
  readonly atMs: Instant;
  readonly task: string;
  readonly isError: boolean;
  readonly text: string;
  /** If the line has written over itself, like a progress bar: all its states, one on each line. */
  readonly whole?: string;
  readonly level?: Level;
}

export interface LogBatch {
  readonly lines: readonly ShownLine[];
  /** The managers' warnings about lines that they could not get, and text that did not parse. */
  readonly warnings: readonly string[];
}

const HEADER_BYTES = 8;
const STDERR = 2;
const WARNING = 3;
const NEWLINE = 0x0a;

/**
 * Each frame has a header of 8 bytes: the stream, three zeros, the length. A service with a
 * terminal sends plain lines instead; those begin with a time, never with a byte below 4.
 */
export class LogParser {
  #rest: Uint8Array = new Uint8Array(0);
  readonly #decoder = new TextDecoder();

  push(chunk: Uint8Array): LogBatch {
    const bytes = joined(this.#rest, chunk);
    const lines: ShownLine[] = [];
    const warnings: string[] = [];
    let at = 0;
    for (let end = endOfNext(bytes, at); end !== undefined; end = endOfNext(bytes, at)) {
      const isFramed = isHeader(bytes, at);
      const text = this.#decoder.decode(bytes.subarray(isFramed ? at + HEADER_BYTES : at, end));
      const stream = isFramed ? bytes[at] : 1;
      const line = stream === WARNING ? undefined : parseLine(text, stream === STDERR);
      if (line === undefined) warnings.push(text.trim());
      else lines.push(line);
      at = end;
    }
    this.#rest = bytes.slice(at);
    return { lines, warnings };
  }
}

function endOfNext(bytes: Uint8Array, at: number): number | undefined {
  if (at >= bytes.length) return undefined;
  if (!isHeader(bytes, at)) {
    const newline = bytes.indexOf(NEWLINE, at);
    return newline < 0 ? undefined : newline + 1;
  }
  if (bytes.length < at + HEADER_BYTES) return undefined;
  const end = at + HEADER_BYTES + new DataView(bytes.buffer, bytes.byteOffset + at).getUint32(4);
  return end <= bytes.length ? end : undefined;
}

function isHeader(bytes: Uint8Array, at: number): boolean {
  return (bytes[at] ?? 0) <= WARNING;
}

function joined(first: Uint8Array, second: Uint8Array): Uint8Array {
  if (first.length === 0) return second;
  const all = new Uint8Array(first.length + second.length);
  all.set(first);
  all.set(second, first.length);
  return all;
}

const TASK = "com.docker.swarm.task.id=";

/**
 * Parses `2026-12-24T03:12:00.123456789Z KEY=VALUE,… text`, which is the form of a line when the
 * request sets `timestamps` and `details`.
 */
function parseLine(line: string, isError: boolean): ShownLine | undefined {
  const afterTime = line.indexOf(" ");
  const afterDetails = line.indexOf(" ", afterTime + 1);
  const details = line.slice(afterTime + 1, afterDetails);
  const task = details.slice(details.indexOf(TASK) + TASK.length).split(",", 1)[0] ?? "";
  const shown = shownLine(line.slice(0, afterTime), task, isError, line.slice(afterDetails + 1));
  return Number.isNaN(shown.atMs) || !details.includes(TASK) ? undefined : shown;
}

export function shownLine(time: string, task: string, isError: boolean, line: string): ShownLine {
  const atMs = parseTime(time);
  const states = withoutTerminalCodes(line)
    .split(/[\r\n]/)
    .filter((state) => state !== "");
  const text = states.findLast((state) => state.trim() !== "") ?? "";
  const level = levelOf(text);
  const whole = states.length > 1 && states.join("\n");
  return { atMs, task, isError, text, ...(whole && { whole }), ...(level && { level }) };
}

/** Parses a time and keeps the fraction of a millisecond, which `Date` would drop. */
function parseTime(time: string): Instant {
  const finer = /\.\d{3}(\d+)Z$/.exec(time)?.[1] ?? "0";
  return Date.parse(time) + Number(`0.${finer}`);
}
