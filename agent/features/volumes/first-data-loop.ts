/** Watches the folders that the leader names, and reports when one first holds data. */

import type { Rows } from "../../../shared/domain/topic.ts";
import {
  FIRST_DATA,
  type FirstData,
  type FolderWatch,
} from "../../../shared/domain/volumes/first-data-topic.ts";
import { isScratchPath } from "../../../shared/domain/volumes/plain-folders.ts";
import { isFilled, SHARED, UNMARKED } from "../../../shared/domain/volumes/volume-identity.ts";
import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import type { RuntimeVolumes } from "../../runtime/runtime-volumes.ts";
import type { NodeTopic, NodeTopics } from "../../session/node-topic.ts";
import type { Disk } from "../../volumes/disk.ts";

export interface FirstDataPorts {
  readonly topics: NodeTopics;
  readonly folderIdentity: (path: string, signal: AbortSignal) => Promise<string>;
  readonly disk: Pick<Disk, "survey">;
  /** Undefined if skepd can't reach its engine's volumes. */
  readonly volumes: Pick<RuntimeVolumes, "root" | "find"> | undefined;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** If the node dies sooner than this after a folder's first write, the task still fails over. */
const PAUSE_MS = 500;
/** A project's checkout with many sources is searched less often. */
const PAUSE_PER_FILE_MS = 10;
const PAUSE_AFTER_ERROR_MS = 5_000;

export class FirstDataLoop {
  readonly #ports: FirstDataPorts;
  readonly #topic: NodeTopic<FirstData>;
  /** By the order's key. */
  readonly #watches = new Map<string, AbortController>();

  constructor(ports: FirstDataPorts) {
    this.#ports = ports;
    this.#topic = ports.topics.follow(FIRST_DATA, (orders) => this.#apply(orders));
  }

  stop(): void {
    for (const watch of this.#watches.values()) watch.abort();
  }

  #apply(orders: Rows<FolderWatch>): void {
    for (const [key, watch] of this.#watches) {
      if (orders.has(key)) continue;
      watch.abort();
      this.#watches.delete(key);
      this.#topic.report(key, undefined);
    }
    for (const [key, order] of orders) {
      if (this.#watches.has(key)) continue;
      const watch = new AbortController();
      this.#watches.set(key, watch);
      void this.#watch(key, order, watch.signal);
    }
  }

  async #watch(key: string, order: FolderWatch, signal: AbortSignal): Promise<void> {
    const { folderIdentity, clock, logger } = this.#ports;
    while (!signal.aborted) {
      let pauseMs = PAUSE_AFTER_ERROR_MS;
      try {
        const path = await this.#pathOf(order, signal);
        if (path === undefined) return;
        const identity = await folderIdentity(path, signal);
        if (identity === SHARED) return;
        const { hasData, files } = await this.#search(path, order, identity, signal);
        if (hasData && !signal.aborted) this.#topic.report(key, { identity });
        if (hasData || order.hasEnded) return;
        pauseMs = PAUSE_MS + files * PAUSE_PER_FILE_MS;
      } catch (error) {
        // A mount that does not answer has a problem of its own.
        logger.debug({ storage: order.storage, err: messageOf(error) }, "cannot look at a folder");
      }
      await sleep(clock, pauseMs, signal);
    }
  }

  async #pathOf(
    { storage, countsScratch }: FolderWatch,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    if (storage.startsWith("/")) return storage;
    const path = (await this.#ports.volumes?.find(storage, signal))?.boundPath;
    return path && (countsScratch || !isScratchPath(path)) ? path : undefined;
  }

  /** A folder that skepd can't search to its end counts as data. */
  async #search(
    path: string,
    { sinceMs }: FolderWatch,
    identity: string,
    signal: AbortSignal,
  ): Promise<{ readonly hasData: boolean; readonly files: number }> {
    const { disk, volumes, logger } = this.#ports;
    const root = volumes?.root ?? "";
    if (!isFilled(identity)) return { hasData: identity === UNMARKED, files: 0 };
    try {
      const found = await disk.survey({ root, path, subpath: "", sinceMs }, signal);
      return { hasData: found.hasData || found.isPartial, files: found.size.files };
    } catch (error) {
      signal.throwIfAborted();
      logger.info({ path, err: messageOf(error) }, "cannot search a folder that has content");
      return { hasData: true, files: 0 };
    }
  }
}
