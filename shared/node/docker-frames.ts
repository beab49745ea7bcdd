/** Encodes output as Docker's API sends it. Pure. */
import type { Instant } from "../util/clock.ts";

const STREAMS = { stdout: 1, stderr: 2 } as const;
/** Clients show it as the daemon's error. */
const ERROR_STREAM = 3;
const HEADER_BYTES = 8;
const NEWLINE = 0x0a;
/** A node may send a larger time, which a Date refuses. */
const MAX_DATE_MS = 8.64e15;

export interface OutputLine {
  readonly stream: "stdout" | "stderr";
  readonly timestampMs: Instant;
  /** Below the millisecond. */
  readonly timestampNanos: number;
  readonly data: Uint8Array;
}

export interface LineFormat {
  /** With eight bytes for the stream and length before each line. */
  readonly multiplexed: boolean;
  readonly timestamps: boolean;
}

/** @param details comes before the text, as `k=v` pairs */
export function encodeLine(line: OutputLine, format: LineFormat, details = ""): Uint8Array {
  let prefix = "";
  if (format.timestamps) prefix += `${fixedTimestamp(line)} `;
  if (details !== "") prefix += `${details} `;
  const ended = line.data.at(-1) === NEWLINE;
  const payload = Buffer.concat([Buffer.from(prefix), line.data, Buffer.from(ended ? "" : "\n")]);
  return format.multiplexed ? encodeFrame(line.stream, payload) : payload;
}

/** Must end the stream, because clients stop there. */
export function encodeWarning(message: string, format: LineFormat): Uint8Array {
  const payload = Buffer.from(`${message}\n`);
  return format.multiplexed ? frame(ERROR_STREAM, payload) : payload;
}

export function encodeFrame(stream: keyof typeof STREAMS, payload: Uint8Array): Uint8Array {
  return frame(STREAMS[stream], payload);
}

function frame(stream: number, payload: Uint8Array): Uint8Array {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt8(stream, 0);
  header.writeUInt32BE(payload.length, 4);
  return Buffer.concat([header, payload]);
}

/** Nine decimals, so that columns align. */
function fixedTimestamp({ timestampMs, timestampNanos }: OutputLine): string {
  const isDate = Math.abs(timestampMs) <= MAX_DATE_MS;
  const toMillis = new Date(isDate ? timestampMs : 0).toISOString().slice(0, -1);
  return `${toMillis}${String(timestampNanos).padStart(6, "0")}Z`;
}
