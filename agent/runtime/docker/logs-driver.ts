/** Reads a container's log from its engine. */

import type { LogRequest } from "../../../shared/node/docker-query.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { EngineClient } from "../../engine/client-driver.ts";
import type { EngineContainer } from "../../engine/engine-types.ts";
import { startOfOldestFile } from "../log-rotation-driver.ts";
import { type LogChunk, lastChunks } from "../runtime.ts";
import { frameDecoder, hasAttributes, lineDecoder } from "./log-frames.ts";
import { type JoinedLine, joinedLines } from "./log-lines.ts";

const SILENCE_MS = 60_000;
const FIRST_FILE_MS = 2_000;

const sumOf = (counts: readonly number[]): number => counts.reduce((sum, one) => sum + one, 0);

export async function* readLogs(
  client: EngineClient,
  container: EngineContainer,
  request: LogRequest,
  signal: AbortSignal,
): AsyncIterable<LogChunk> {
  const { tail, untilMs } = request;
  const linesOf = (tail: number, follow = request.follow): AsyncIterable<JoinedLine> =>
    joinedLines(read(client, container, { ...request, tail, follow }, signal), follow);
  if (tail <= 0) return yield* linesOf(tail);
  // The engine's tail counts the lines after `until` too, and may so leave none.
  if (untilMs !== 0) return yield* await lastChunks(tail, linesOf(-1));
  // It counts pieces, so a first reading finds how many of them the wanted lines have.
  for (let asked = tail + 1; ; asked *= 2) {
    const pieces = await Array.fromAsync(linesOf(asked, false), (line) => line.pieces);
    if (pieces.length > tail || sumOf(pieces) < asked)
      return yield* linesOf(Math.max(tail, sumOf(pieces.slice(-tail))));
  }
}

/** Only the files of Docker's driver `json-file` tell this, and only on the engine's machine. */
export async function logRotatedAt(container: EngineContainer): Promise<Instant | undefined> {
  const options = container.HostConfig?.LogConfig?.Config ?? {};
  const { "max-size": size, "max-file": files = "1", compress } = options;
  if (!container.LogPath || size === undefined) return undefined;
  const path = hostRoot() + container.LogPath;
  if (Number(files) > 1) {
    return startOfOldestFile(`${path}.${Number(files) - 1}${compress === "true" ? ".gz" : ""}`);
  }
  // The engine makes the only file just after the start, and a new one whenever it is full.
  const bornMs = (await startOfOldestFile(path, true)) ?? 0;
  return bornMs > Date.parse(container.State.StartedAt ?? "") + FIRST_FILE_MS ? bornMs : undefined;
}

async function* read(
  client: EngineClient,
  container: EngineContainer,
  request: LogRequest,
  signal: AbortSignal,
): AsyncIterable<LogChunk> {
  const details = hasAttributes(container.HostConfig?.LogConfig?.Config ?? {});
  const query = {
    stdout: request.stdout,
    stderr: request.stderr,
    follow: request.follow,
    timestamps: true,
    details,
    tail: request.tail < 0 ? "all" : request.tail,
    since: request.sinceMs > 0 ? (request.sinceMs / 1000).toFixed(3) : undefined,
    until: request.untilMs > 0 ? (request.untilMs / 1000).toFixed(3) : undefined,
  };
  const path = `/containers/${container.Id}/logs`;
  const decoder = container.Config?.Tty === true ? lineDecoder(details) : frameDecoder(details);
  try {
    // A container may be silent for days.
    const stream = { query, timeoutMs: request.follow ? 0 : SILENCE_MS };
    const response = await client.stream("GET", path, stream, signal);
    const { socket } = response;
    for await (const part of response) {
      // While a slow reader holds the log back, the engine is not silent.
      socket.setTimeout(0);
      yield* decoder.push(part as Uint8Array);
      socket.setTimeout(stream.timeoutMs);
    }
    yield* decoder.end();
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
