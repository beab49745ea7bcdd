/**
 * Stores the task database as JSON lines. It appends, and rewrites the file at start and when it
 * has grown. Does not sync each record, because a power loss also stops the containers.
 */
import { appendFile, close, open } from "node:fs";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { readFileIfAny, writeFileAtomic } from "../../shared/node/atomic-file.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import {
  parseRecords,
  recordsOf,
  replay,
  type SavedTasks,
  type StoredTask,
  type TaskDb,
} from "./task-db.ts";

const FILE = "tasks.jsonl";
const MIN_REWRITE_RECORDS = 512;
const OWNER_ONLY = 0o600;

export class FileTaskDb implements TaskDb {
  readonly #dir: string;
  readonly #logger: Logger;
  #queue: string[] = [];
  #writing: Promise<void> | undefined;
  /** A descriptor. It stays open, because opening the file costs more than a write. */
  #file: number | undefined;
  #records = 0;
  #rewriteAt = MIN_REWRITE_RECORDS;

  constructor(dir: string, logger: Logger) {
    this.#dir = dir;
    this.#logger = logger;
  }

  async load(): Promise<SavedTasks> {
    await mkdir(this.#dir, { recursive: true, mode: 0o700 });
    const { records, damaged } = parseRecords(await this.#read());
    if (damaged)
      this.#logger.warn({ records: records.length }, "task database: skipped damaged records");
    const saved = replay(records);
    try {
      await this.#rewrite(saved);
    } catch (error) {
      // Tasks must run even if the disk is full. The line break separates a damaged record.
      this.#failed(error);
      this.#queue.unshift("\n");
    }
    return saved;
  }

  save(record: StoredTask): void {
    this.#queue.push(`${JSON.stringify(record)}\n`);
    this.#writing ??= this.#drain();
  }

  /** Also closes the file; the next record opens it again. */
  async flush(): Promise<void> {
    await this.#writing;
    await this.#close();
  }

  async #close(): Promise<void> {
    const file = this.#file;
    this.#file = undefined;
    if (file !== undefined) await promisify(close)(file).catch((error) => this.#failed(error));
  }

  #failed(error: unknown): void {
    this.#logger.error({ err: messageOf(error) }, "task database: write failed");
  }

  async #drain(): Promise<void> {
    await Promise.resolve();
    while (this.#queue.length > 0) {
      const lines = this.#queue;
      this.#queue = [];
      try {
        this.#file ??= await promisify(open)(join(this.#dir, FILE), "a", OWNER_ONLY);
        await promisify(appendFile)(this.#file, lines.join(""));
        this.#records += lines.length;
        if (this.#records >= this.#rewriteAt) {
          await this.#rewrite(replay(parseRecords(await this.#read()).records));
        }
      } catch (error) {
        // Only a restart without managers would miss these records.
        this.#failed(error);
      }
    }
    this.#writing = undefined;
  }

  async #read(): Promise<string> {
    return (await readFileIfAny(join(this.#dir, FILE))) ?? "";
  }

  async #rewrite(saved: SavedTasks): Promise<void> {
    const lines = [...recordsOf(saved)].map((record) => `${JSON.stringify(record)}\n`);
    await this.#close();
    await writeFileAtomic(join(this.#dir, FILE), lines.join(""), OWNER_ONLY);
    this.#records = lines.length;
    this.#rewriteAt = Math.max(MIN_REWRITE_RECORDS, lines.length * 8);
  }
}
