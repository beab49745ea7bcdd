/**
 * Stores the logs of ended tasks in one folder: `TASK.N.gz` for each part, and the record
 * `TASK.json`, which is written last. A part without a record is what a crash left of a copy.
 */
import { mkdir, readdir, readFile, rm, stat, statfs, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { promisify } from "node:util";
import { gzip } from "node:zlib";
import type { LogTask } from "../../../shared/features/logs/search.ts";
import { writeFileAtomic } from "../../../shared/node/atomic-file.ts";
import { unlessMissing } from "../../../shared/node/optional-files.ts";
import type { Clock, Instant, Timer } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import {
  budgetOf,
  chooseEviction,
  diskBytesOf,
  encodeKeptLog,
  type KeptLog,
  type LogPart,
  parseKeptLog,
} from "./kept-log.ts";
import type { TextBlock } from "./log-text.ts";

export interface LogStoreOptions {
  readonly folder: string;
  readonly maxBytes: number;
  readonly lifeMs: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

export interface EndedLog {
  readonly task: LogTask;
  readonly endedMs: Instant;
  readonly blocks: AsyncIterable<TextBlock>;
  /** Called after the last block. */
  readonly rotatedMs: () => Instant;
}

/** The text of one part. A search skips parts by their times, and damage costs one part. */
export const PART_BYTES: number = 2 << 20;
/** skepd has all records in memory. A job that runs each minute leaves half as many in a week. */
const MAX_LOGS = 20_000;
const READS_AT_ONCE = 16;
const OWNER_ONLY = 0o600;
/** A longer timer would miss a change of the clock. */
const MAX_WAIT_MS = 6 * 3_600_000;

export class LogStore {
  readonly options: LogStoreOptions;
  readonly #logs = new Map<string, KeptLog>();
  /** The files of each task whose record is unreadable. People can still read them, until they expire. */
  readonly #damaged = new Map<string, { readonly files: string[]; readonly endedMs: Instant }>();
  #expiry: Timer | undefined;
  #expiryMs: Instant = Number.POSITIVE_INFINITY;
  #isClosed = false;

  constructor(options: LogStoreOptions) {
    this.options = options;
  }

  get logs(): readonly KeptLog[] {
    return [...this.#logs.values()].filter(({ isCopying }) => !isCopying);
  }

  get usedBytes(): number {
    return diskBytesOf([...this.#logs.values()]);
  }

  get damagedTasks(): ReadonlyMap<string, { readonly endedMs: Instant }> {
    return this.#damaged;
  }

  get(taskId: string): KeptLog | undefined {
    const log = this.#logs.get(taskId);
    return log?.isCopying ? undefined : log;
  }

  pathOf({ task }: KeptLog, { index }: LogPart): string {
    return join(this.options.folder, `${task.id}.${index}.gz`);
  }

  /** Call this once, before all else. */
  async load(): Promise<void> {
    const { folder, maxBytes } = this.options;
    const names = await namesIn(folder);
    const unclaimed = new Set(names.map((name) => join(folder, name)));
    const taskIds = names.flatMap((name) => /^(.+)\.json$/.exec(name)?.[1] ?? []);
    for (let at = 0; at < taskIds.length; at += READS_AT_ONCE) {
      const some = taskIds.slice(at, at + READS_AT_ONCE);
      await Promise.all(some.map((taskId) => this.#loadRecord(taskId, unclaimed)));
    }
    await this.#delete([...unclaimed]);
    await this.#expire();
    await this.#shrinkTo(maxBytes);
  }

  /** Takes the task's files out of `unclaimed`. */
  async #loadRecord(taskId: string, unclaimed: Set<string>): Promise<void> {
    const path = this.#recordOf(taskId);
    try {
      const log = parseKeptLog(await readFile(path, "utf8"));
      if (log.task.id !== taskId) throw new Error(`it describes task ${log.task.id}`);
      unclaimed.delete(path);
      // An eviction only deletes the part, which works on a full disk too.
      for (const part of log.parts) if (!unclaimed.delete(this.pathOf(log, part))) drop(log, part);
      this.#logs.set(taskId, log);
    } catch (error) {
      this.options.logger.warn({ path, err: messageOf(error) }, "a kept log's record is damaged");
      const files = [...unclaimed].filter((one) => one.startsWith(path.slice(0, -"json".length)));
      for (const file of files) unclaimed.delete(file);
      this.#damaged.set(taskId, { files, endedMs: (await stat(path)).mtimeMs });
    }
  }

  /**
   * Replaces what is kept of the task. A failure of the log or the disk ends the copy, and becomes
   * part of the record. After `signal` has aborted, nothing is kept, and the call rejects.
   */
  async keep({ task, endedMs, blocks, rotatedMs }: EndedLog, signal: AbortSignal): Promise<void> {
    const log: KeptLog = {
      task,
      endedMs,
      parts: [],
      droppedMs: 0,
      rotatedMs: 0,
      failure: "",
      isCopying: true,
    };
    let count = 0;
    try {
      for await (const block of blocks) {
        if (count === 0) await this.#forget(task.id);
        this.#logs.set(task.id, log);
        await this.#addPart(log, count++, block);
      }
    } catch (error) {
      log.failure = messageOf(error);
    }
    if (signal.aborted && count > 0) await this.#forget(task.id);
    signal.throwIfAborted();
    // A second try that brings no line leaves what the first has kept.
    if (count === 0 && (log.failure === "" || this.#logs.has(task.id))) return;
    this.#logs.set(task.id, log);
    log.rotatedMs = rotatedMs();
    try {
      await mkdir(this.options.folder, { recursive: true, mode: 0o700 });
      await writeFileAtomic(this.#recordOf(task.id), encodeKeptLog(log), OWNER_ONLY);
    } catch (error) {
      // The record in memory serves until skepd stops.
      log.failure ||= messageOf(error);
    }
    log.isCopying = false;
    if (log.failure !== "") {
      this.options.logger.warn({ task: task.id, err: log.failure }, "cannot keep a whole log");
    }
    await this.#shrinkTo(this.options.maxBytes);
    if (endedMs + this.options.lifeMs < this.#expiryMs) await this.#expire();
  }

  async #addPart(log: KeptLog, index: number, { text, ...times }: TextBlock): Promise<void> {
    const { folder, maxBytes } = this.options;
    const packed = await promisify(gzip)(text);
    await mkdir(folder, { recursive: true, mode: 0o700 });
    const { blocks, bavail, bsize } = await statfs(folder);
    const disk = { totalBytes: blocks * bsize, freeBytes: bavail * bsize };
    const budget = budgetOf(maxBytes, this.usedBytes, disk);
    const part = { index, ...times, bytes: packed.length, textBytes: text.length };
    const path = this.pathOf(log, part);
    log.parts = [...log.parts, part];
    try {
      await this.#shrinkTo(budget);
      if (log.parts.includes(part))
        await writeFile(path, packed, { mode: OWNER_ONLY, flush: true });
    } catch (error) {
      log.parts = log.parts.filter((one) => one !== part);
      throw error;
    } finally {
      // Another copy may have evicted the part while it was written.
      if (!log.parts.includes(part)) await this.#delete([path]);
    }
  }

  async #shrinkTo(budget: number): Promise<void> {
    for (;;) {
      const isTooMany = this.#logs.size > MAX_LOGS;
      if (!isTooMany && this.usedBytes <= budget) return;
      const sizeOf = isTooMany ? (own: readonly KeptLog[]): number => own.length : diskBytesOf;
      const { log, part } = chooseEviction([...this.#logs.values()], sizeOf) ?? {};
      if (log === undefined) return;
      if (part === undefined) await this.#forget(log.task.id);
      else {
        drop(log, part);
        await this.#delete([this.pathOf(log, part)]);
      }
    }
  }

  /** Deletes the logs whose time has passed, and sets the timer for the next one. */
  async #expire(): Promise<void> {
    const { clock, lifeMs } = this.options;
    const now = clock.now();
    const ends = [...this.#damaged, ...this.logs.map((log) => [log.task.id, log] as const)];
    const left = ends.map(([taskId, { endedMs }]) => ({ taskId, ms: endedMs + lifeMs - now }));
    const waitMs = left.reduce(
      (least, { ms }) => (ms > 0 ? Math.min(least, ms) : least),
      MAX_WAIT_MS,
    );
    this.#expiry?.cancel();
    this.#expiryMs = left.length > 0 ? now + waitMs : Number.POSITIVE_INFINITY;
    if (left.length > 0 && !this.#isClosed) {
      this.#expiry = clock.after(waitMs, () => void this.#expire());
    }
    for (const { taskId, ms } of left) if (ms <= 0) await this.#forget(taskId);
  }

  /** The record goes first, so that a crash leaves only parts, which the next start deletes. */
  async #forget(taskId: string): Promise<void> {
    const log = this.#logs.get(taskId);
    const own = log
      ? [this.#recordOf(taskId), ...log.parts.map((one) => this.pathOf(log, one))]
      : [];
    const damaged = this.#damaged.get(taskId)?.files ?? [];
    this.#logs.delete(taskId);
    this.#damaged.delete(taskId);
    await this.#delete([...own, ...damaged]);
  }

  async #delete(paths: readonly string[]): Promise<void> {
    for (const path of paths) {
      await rm(path, { force: true }).catch((error: unknown) => {
        this.options.logger.warn({ path, err: messageOf(error) }, "cannot delete a kept log");
      });
    }
  }

  #recordOf(taskId: string): string {
    return join(this.options.folder, `${taskId}.json`);
  }

  close(): void {
    this.#isClosed = true;
    this.#expiry?.cancel();
  }
}

function drop(log: KeptLog, part: LogPart): void {
  log.parts = log.parts.filter((one) => one !== part);
  log.droppedMs = Math.max(log.droppedMs, part.lastMs);
}

/** Each cluster has a folder of its own, so that no later cluster reads an earlier one's logs. */
export async function deleteOtherClusters(folder: string): Promise<void> {
  for (const name of await namesIn(dirname(folder))) {
    const isCluster = /^[a-z0-9]{25}$/.test(name);
    if (isCluster && name !== basename(folder)) await deleteCluster(join(dirname(folder), name));
  }
}

export function deleteCluster(folder: string): Promise<void> {
  return rm(folder, { recursive: true, force: true });
}

async function namesIn(folder: string): Promise<readonly string[]> {
  return (await readdir(folder).catch(unlessMissing)) ?? [];
}
