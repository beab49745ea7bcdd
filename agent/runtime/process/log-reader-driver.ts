/** Reads a process's log from its old and current files, and follows it. */
import type { Stats } from "node:fs";
import { type FileHandle, open } from "node:fs/promises";
import { join } from "node:path";
import type { LogRequest } from "../../../shared/node/docker-query.ts";
import { unlessMissing } from "../../../shared/node/optional-files.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { isInLog, type LogChunk, lastChunks } from "../runtime.ts";
import { decodeRecord } from "./log-record.ts";

const NEWLINE = 10;
const READ_BYTES = 64 * 1024;
const MIN_RECORD_BYTES = 24;
const POLL_MS = 100;

export interface LogFolder {
  readonly folder: string;
  readonly clock: Clock;
  /** Called at the end of the file; true when it is complete. */
  readonly hasEnded: () => Promise<boolean>;
}

export async function* readLog(
  source: LogFolder,
  request: LogRequest,
  signal: AbortSignal,
): AsyncIterable<LogChunk> {
  const old = await LogFile.open(join(source.folder, "log.1"));
  let current = await LogFile.open(join(source.folder, "log"));
  try {
    const { tail } = request;
    const bytes = (old?.bytes ?? 0) + (current?.bytes ?? 0);
    // Only a tail that may be shorter than the log is held in memory.
    const isWhole = tail < 0 || (tail > 0 && tail * MIN_RECORD_BYTES >= bytes);
    const past = readFiles([old, current], request);
    yield* isWhole ? past : await lastChunks(tail, past);
    while (request.follow && !signal.aborted) {
      const ended = await source.hasEnded();
      yield* readFiles([current], request);
      const next = await LogFile.open(join(source.folder, "log"));
      if (next !== null && next.inode !== current?.inode) {
        // After a rotation, the old file may have more records.
        yield* readFiles([current], request);
        await current?.close();
        current = next;
        continue;
      }
      await next?.close();
      if (ended) return;
      await sleep(source.clock, POLL_MS, signal);
    }
  } finally {
    await old?.close();
    await current?.close();
  }
}

async function* readFiles(
  files: readonly (LogFile | null)[],
  request: LogRequest,
): AsyncGenerator<LogChunk> {
  for (const file of files) {
    for (let chunks = await file?.read(); chunks !== undefined; chunks = await file?.read()) {
      for (const chunk of chunks) if (isInLog(chunk, request)) yield chunk;
    }
  }
}

class LogFile {
  readonly inode: number;
  /** When the file was opened. */
  readonly bytes: number;
  readonly #handle: FileHandle;
  #rest: Buffer = Buffer.alloc(0);

  private constructor(handle: FileHandle, { ino, size }: Stats) {
    this.#handle = handle;
    this.inode = ino;
    this.bytes = size;
  }

  static async open(path: string): Promise<LogFile | null> {
    const handle = await open(path, "r").catch(unlessMissing);
    return handle === undefined ? null : new LogFile(handle, await handle.stat());
  }

  /** Returns the next records, or undefined at the end of the file. */
  async read(): Promise<LogChunk[] | undefined> {
    const { buffer, bytesRead } = await this.#handle.read(Buffer.alloc(READ_BYTES), 0, READ_BYTES);
    if (bytesRead === 0) return undefined;
    const chunks: LogChunk[] = [];
    let bytes = Buffer.concat([this.#rest, buffer.subarray(0, bytesRead)]);
    for (;;) {
      const newline = bytes.indexOf(NEWLINE);
      if (newline < 0) break;
      const chunk = decodeRecord(bytes.subarray(0, newline));
      if (chunk !== null) chunks.push(chunk);
      bytes = bytes.subarray(newline + 1);
    }
    this.#rest = Buffer.from(bytes);
    return chunks;
  }

  close(): Promise<void> {
    return this.#handle.close();
  }
}
