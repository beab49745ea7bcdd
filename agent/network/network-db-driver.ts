/**
 * Stores the node's networks as a file of updates, each a line with a checksum and JSON. Doesn't
 * sync each line: after a power loss or damage, an older state is good enough until the managers
 * send a new one.
 */

import { createHash } from "node:crypto";
import { appendFile, mkdir } from "node:fs/promises";
import { join } from "node:path";
import { migrateNetworkUpdate } from "../../shared/domain/migration/node-files/network-updates.ts";
import type { Loop } from "../../shared/domain/nodes/failing-loop.ts";
import { readFileIfAny, writeFileAtomic } from "../../shared/node/atomic-file.ts";
import { clearFailures, noteFailure } from "../../shared/node/loop-health.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { NetworkUpdate } from "./model.ts";
import type { Unchecked } from "./parse-rows.ts";

const SAVING: Loop = { name: "saving the networks" };
const FILE = "networks.jsonl";
const OWNER_ONLY = 0o600;
const MIN_REWRITE_BYTES = 1 << 20;
const GROWTH = 4;
const SUM_CHARS = 16;

export class FileNetworkDb {
  readonly #dir: string;
  readonly #logger: Logger;
  #queue: string[] = [];
  #whole: (() => NetworkUpdate) | undefined;
  #writing: Promise<void> | undefined;
  #bytes = 0;
  #rewriteAt = MIN_REWRITE_BYTES;

  constructor(dir: string, logger: Logger) {
    this.#dir = dir;
    this.#logger = logger;
  }

  /** In order. The loop checks them like those of the managers. */
  async load(): Promise<readonly Unchecked<NetworkUpdate>[]> {
    await mkdir(this.#dir, { recursive: true, mode: 0o700 });
    const text = (await readFileIfAny(join(this.#dir, FILE))) ?? "";
    this.#bytes = text.length;
    const { updates, damaged } = parseUpdates(text);
    // Later updates would be lost behind the damage.
    if (damaged) {
      this.#logger.warn({ updates: updates.length }, "network database: skipped damaged entries");
      await this.#replace(updates.map(lineOf).join(""));
    }
    return updates;
  }

  /** Calls `whole` to rewrite the file. */
  save(update: NetworkUpdate, whole: () => NetworkUpdate): void {
    // A complete update replaces earlier ones.
    if (update.complete) this.#queue = [];
    this.#queue.push(lineOf(update));
    this.#whole = whole;
    this.#writing ??= this.#drain();
  }

  async flush(): Promise<void> {
    await this.#writing;
  }

  async #drain(): Promise<void> {
    await Promise.resolve();
    while (this.#queue.length > 0) {
      const text = this.#queue.join("");
      this.#queue = [];
      try {
        await appendFile(join(this.#dir, FILE), text, { mode: OWNER_ONLY });
        this.#bytes += text.length;
        if (this.#bytes >= this.#rewriteAt && this.#whole !== undefined) {
          // The model includes queued updates.
          this.#queue = [];
          await this.#replace(lineOf(this.#whole()));
        }
        clearFailures(SAVING);
      } catch (error) {
        noteFailure(SAVING, error);
        // The file lacks these updates now, so the next write replaces all of it.
        this.#rewriteAt = 0;
        this.#logger.error({ err: messageOf(error) }, "network database: write failed");
      }
    }
    this.#writing = undefined;
  }

  async #replace(text: string): Promise<void> {
    await writeFileAtomic(join(this.#dir, FILE), text, OWNER_ONLY);
    this.#bytes = text.length;
    this.#rewriteAt = Math.max(MIN_REWRITE_BYTES, text.length * GROWTH);
  }
}

function lineOf(update: Unchecked<NetworkUpdate>): string {
  const json = JSON.stringify(update);
  return `${sumOf(json)} ${json}\n`;
}

function sumOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, SUM_CHARS);
}

function parseUpdates(text: string): {
  readonly updates: readonly Unchecked<NetworkUpdate>[];
  readonly damaged: boolean;
} {
  const lines = text.split("\n");
  const torn = lines.pop() !== "";
  const updates: Unchecked<NetworkUpdate>[] = [];
  for (const line of lines) {
    const json = line.slice(SUM_CHARS + 1);
    if (line.slice(0, SUM_CHARS) !== sumOf(json)) return { updates, damaged: true };
    updates.push(migrateNetworkUpdate(JSON.parse(json)));
  }
  return { updates, damaged: torn };
}
