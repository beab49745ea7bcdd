/** Watches the folders that the leader names, and reports when one first holds data. */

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
import type { NodeTopics } from "../../session/node-topic.ts";
import { carryOutOrders, type Work } from "../../session/orders-loop.ts";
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
  readonly #stop = new AbortController();

  constructor(ports: FirstDataPorts) {
    this.#ports = ports;
    const watch: Work<FolderWatch, FirstData> = (order, signal) => this.#watch(order, signal);
    carryOutOrders(ports.topics, FIRST_DATA, watch, this.#stop.signal);
  }

  stop(): void {
    this.#stop.abort();
  }

  async #watch(order: FolderWatch, signal: AbortSignal): Promise<FirstData | undefined> {
    const { folderIdentity, clock, logger } = this.#ports;
    while (!signal.aborted) {
      let pauseMs = PAUSE_AFTER_ERROR_MS;
      try {
        const path = await this.#pathOf(order, signal);
        if (path === undefined) break;
        const identity = await folderIdentity(path, signal);
        if (identity === SHARED) break;
        const { hasData, files } = await this.#search(path, order, identity, signal);
        if (hasData) return { identity };
        if (order.hasEnded) break;
        pauseMs = PAUSE_MS + files * PAUSE_PER_FILE_MS;
      } catch (error) {
        // A mount that does not answer has a problem of its own.
        logger.debug({ storage: order.storage, err: messageOf(error) }, "cannot look at a folder");
      }
      await sleep(clock, pauseMs, signal);
    }
    return undefined;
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
