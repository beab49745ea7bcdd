/**
 * The text that a node keeps and searches. Each line is a time, `o` or `e` for its stream, and the
 * task's text: `2026-12-24T03:12:00.123456789Z o listening`.
 */
import { isEngineError } from "../../../shared/features/logs/engine-errors.ts";
import { logTime } from "../../../shared/features/logs/search.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { LogChunk } from "../../runtime/runtime.ts";

export const TIME_BYTES = 30;
export const HEAD_BYTES: number = TIME_BYTES + " o ".length;
export const NEWLINE = 10;
/** Engines cut a line every 16 KB. The pieces are joined again, up to about this size. */
const MAX_LINE_BYTES = 256 << 10;
const LINE_END = Buffer.from("\n");

/** Whole lines. */
export interface TextBlock {
  readonly text: Buffer;
  readonly firstMs: Instant;
  readonly lastMs: Instant;
}

interface OpenLine {
  readonly first: LogChunk;
  readonly pieces: Uint8Array[];
  bytes: number;
}

/** If the log breaks off, this yields the lines before the break, and then throws. */
export async function* textBlocks(
  chunks: AsyncIterable<LogChunk>,
  blockBytes: number,
): AsyncGenerator<TextBlock> {
  const writer = new BlockWriter();
  try {
    for await (const chunk of chunks) {
      writer.add(chunk);
      if (writer.bytes >= blockBytes) yield writer.take();
    }
  } catch (error) {
    yield* writer.end();
    throw error;
  }
  yield* writer.end();
}

class BlockWriter {
  bytes = 0;
  #pieces: Uint8Array[] = [];
  #firstMs = Number.POSITIVE_INFINITY;
  #lastMs = 0;
  /** Formatting a date costs more than the rest of a line. */
  #formatted = { ms: 0, text: logTime(0).slice(0, -7) };
  readonly #open = new Map<LogChunk["stream"], OpenLine>();

  add(chunk: LogChunk): void {
    const { stream, data } = chunk;
    if (chunk.timestampMs === 0) {
      const text = Buffer.from(data).toString().trim();
      if (isEngineError(text)) throw new Error(text);
    }
    for (let at = 0; at < data.length;) {
      const newline = data.indexOf(NEWLINE, at);
      const piece = data.subarray(
        at,
        Math.min(newline + 1 || data.length, at + MAX_LINE_BYTES / 4),
      );
      at += piece.length;
      const line = this.#open.get(stream) ?? { first: chunk, pieces: [], bytes: 0 };
      line.pieces.push(piece);
      line.bytes += piece.length;
      if (at === newline + 1 || line.bytes >= MAX_LINE_BYTES) this.#write(line);
      else this.#open.set(stream, line);
    }
  }

  #write({ first, pieces, bytes }: OpenLine): void {
    const ms = first.timestampMs || this.#formatted.ms;
    if (ms !== this.#formatted.ms) this.#formatted = { ms, text: logTime(ms).slice(0, -7) };
    const nanos = String(first.timestampNanos).padStart(6, "0");
    const mark = first.stream === "stderr" ? "e" : "o";
    this.#pieces.push(Buffer.from(`${this.#formatted.text}${nanos}Z ${mark} `, "latin1"));
    for (const piece of pieces) this.#pieces.push(piece);
    if (pieces.at(-1)?.at(-1) !== NEWLINE) this.#pieces.push(LINE_END);
    this.bytes += HEAD_BYTES + bytes;
    this.#firstMs = Math.min(this.#firstMs, ms);
    this.#lastMs = Math.max(this.#lastMs, ms);
    this.#open.delete(first.stream);
  }

  take(): TextBlock {
    const block = {
      text: Buffer.concat(this.#pieces),
      firstMs: this.#firstMs,
      lastMs: this.#lastMs,
    };
    this.#pieces = [];
    this.bytes = 0;
    this.#firstMs = Number.POSITIVE_INFINITY;
    this.#lastMs = 0;
    return block;
  }

  end(): readonly TextBlock[] {
    for (const line of [...this.#open.values()]) this.#write(line);
    return this.bytes === 0 ? [] : [this.take()];
  }
}

/** Cuts a stream again, at the ends of lines. */
export async function* wholeLines(output: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let rest: Buffer = Buffer.alloc(0);
  for await (const piece of output) {
    const bytes = Buffer.concat([rest, piece]);
    const end = bytes.lastIndexOf(NEWLINE) + 1;
    rest = bytes.subarray(end);
    if (end > 0) yield bytes.subarray(0, end);
  }
}
