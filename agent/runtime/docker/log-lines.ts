/** Joins the pieces into which an engine cuts a long line, and counts them as its `tail` does. */

import type { LogChunk } from "../runtime.ts";

/** Docker's pieces have this size, and Podman's half of it. */
const PIECE_BYTES = 16 << 10;
const MAX_LINE_BYTES = 256 << 10;
const NEWLINE = 10;

export interface JoinedLine extends LogChunk {
  readonly pieces: number;
}

/** @param follows a short text without a line break, such as a prompt, then waits for no more */
export async function* joinedLines(
  chunks: AsyncIterable<LogChunk>,
  follows: boolean,
): AsyncGenerator<JoinedLine> {
  const open = new Map<LogChunk["stream"], JoinedLine>();
  for await (const chunk of chunks) {
    const { stream, data } = chunk;
    const start = open.get(stream);
    // With a terminal, the pieces of a line come as one.
    const pieces = (start?.pieces ?? 0) + (Math.ceil(data.length / PIECE_BYTES) || 1);
    const line = start
      ? { ...start, data: Buffer.concat([start.data, data]), pieces }
      : { ...chunk, pieces };
    const isCut = data.at(-1) !== NEWLINE && (!follows || data.length >= PIECE_BYTES / 4);
    // The engine's own errors have no time.
    if (isCut && line.data.length < MAX_LINE_BYTES && chunk.timestampMs > 0) open.set(stream, line);
    else {
      open.delete(stream);
      yield line;
    }
  }
  yield* open.values();
}
