/** Answers the leader's questions about storages, and takes notes for them as tasks start and end. */

import type { Mount } from "../../../../shared/domain/spec.ts";
import { isTerminal } from "../../../../shared/domain/task-state.ts";
import type { Rows } from "../../../../shared/domain/topic.ts";
import { isVolumeName } from "../../../../shared/domain/volumes/copy-names.ts";
import { mountsOf, targetOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import {
  CAN_LOOK,
  type Content,
  LOOK_TIMEOUT_MS,
  LOOKS,
  type LookOrder,
  NONE,
  UNKNOWN,
} from "../../../../shared/domain/volumes/looks-topic.ts";
import { writtenPathOf } from "../../../../shared/domain/volumes/plain-folders.ts";
import { isSystemPath } from "../../../../shared/domain/volumes/system-paths.ts";
import { untilAborted } from "../../../../shared/node/until-aborted.ts";
import { bounded } from "../../../../shared/node/with-timeout.ts";
import type { Clock, Instant } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import { plainPath } from "../../../../shared/util/plain-path.ts";
import type { RunnableTask } from "../../../runtime/runtime.ts";
import type { NodeTopic, NodeTopics } from "../../../session/node-topic.ts";
import type { TaskHooks } from "../../../task/task-hooks.ts";
import type { TaskWorker } from "../../../task/worker-loop.ts";
import { type LookPorts, look, noteFolder } from "./looks-driver.ts";

export interface LooksLoopPorts extends Omit<LookPorts, "throughTask"> {
  readonly topics: NodeTopics;
  readonly worker: Pick<TaskWorker, "running" | "mountsOf" | "pidOf" | "onStatus">;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The kernel stamps files with a clock that lags by a tick. */
const TICK_MS = 10;

export class LooksLoop {
  readonly #ports: LooksLoopPorts & LookPorts;
  readonly #topic: NodeTopic<Content>;
  readonly #stop = new AbortController();
  readonly #statuses: { close(): void };
  #orders: Rows<LookOrder> = new Map();
  /** The volumes that the engine may be filling from an image, with the tasks that found them empty. */
  readonly #seeding = new Map<string, { readonly fromMs: Instant; readonly tasks: Set<TaskId> }>();
  /** The folders that each running task may write. */
  readonly #folders = new Map<TaskId, readonly string[]>();

  constructor(ports: LooksLoopPorts) {
    this.#ports = { ...ports, throughTask: (path) => this.#throughTask(path) };
    this.#topic = ports.topics.follow(LOOKS, (orders) => this.#apply(orders));
    this.#topic.report(CAN_LOOK, NONE);
    this.#statuses = ports.worker.onStatus((id, { state }) => {
      // A task may wait long for its start, and what somebody restores meanwhile is data.
      if (state === "ready") void this.#noteSeeding(id);
      if (isTerminal(state)) this.#noteEnd(id);
    });
  }

  readonly hooks: Partial<TaskHooks> = {
    prepare: async (runnable) => {
      await this.#findEmptyVolumes(runnable);
      return runnable;
    },
    start: async (id, start) => {
      await this.#noteSeeding(id);
      this.#noteFolders(this.#followFolders(id));
      return start();
    },
    remove: (id) => this.#noteEnd(id),
    keepOnly: () => {
      for (const id of this.#ports.worker.running()) this.#followFolders(id);
    },
  };

  stop(): void {
    this.#stop.abort();
    this.#statuses.close();
  }

  #apply(orders: Rows<LookOrder>): void {
    const earlier = this.#orders;
    this.#orders = orders;
    for (const key of earlier.keys()) if (!orders.has(key)) this.#topic.report(key, undefined);
    for (const [key, order] of orders) if (!earlier.has(key)) void this.#answer(key, order);
  }

  async #answer(key: string, order: LookOrder): Promise<void> {
    const content = await this.#try(order.storage, (signal) => look(this.#ports, order, signal));
    if (this.#orders.has(key)) this.#topic.report(key, content ?? UNKNOWN);
  }

  /** A failure stops no task. Without an answer or a note, the storage counts as data. */
  async #try<Result>(
    storage: string,
    work: (signal: AbortSignal) => Promise<Result>,
  ): Promise<Result | undefined> {
    const { clock, logger } = this.#ports;
    try {
      return await bounded(clock, LOOK_TIMEOUT_MS, this.#stop.signal, (signal) =>
        untilAborted(work(signal), signal),
      );
    } catch (error) {
      logger.info({ storage, err: messageOf(error) }, "cannot tell what a storage holds");
      return undefined;
    }
  }

  async #findEmptyVolumes({ task, spec }: RunnableTask): Promise<void> {
    const { store, clock } = this.#ports;
    for (const { Type, Source: name = "" } of mountsOf(spec)) {
      // No later task finds a volume that is named after this one.
      if (Type !== "volume" || !isVolumeName(name) || name.includes(task.id)) continue;
      const fromMs = clock.now() - TICK_MS;
      const isEmpty = await this.#try(name, (signal) => store.isEmpty(name, signal));
      const tasks = this.#seeding.get(name)?.tasks ?? new Set();
      if (isEmpty) this.#seeding.set(name, { fromMs, tasks: tasks.add(task.id) });
    }
  }

  /** Docker fills an empty volume when it creates a container, so before any task can write it. */
  async #noteSeeding(id: TaskId): Promise<void> {
    const { store, clock } = this.#ports;
    for (const [name, { fromMs, tasks }] of this.#seeding) {
      if (!tasks.has(id)) continue;
      this.#seeding.delete(name);
      const seeding = { fromMs, untilMs: clock.now() };
      await this.#try(name, () => store.records.write("seeded", name, seeding));
    }
  }

  #followFolders(id: TaskId): readonly string[] {
    const paths = this.#ports.worker.mountsOf(id).flatMap((mount) => writtenFolderOf(mount) ?? []);
    if (paths.length > 0) this.#folders.set(id, paths);
    return paths;
  }

  #noteEnd(id: TaskId): void {
    this.#noteFolders(this.#folders.get(id) ?? []);
    this.#folders.delete(id);
    for (const [name, { tasks }] of this.#seeding) {
      if (tasks.delete(id) && tasks.size === 0) this.#seeding.delete(name);
    }
  }

  #noteFolders(paths: readonly string[]): void {
    const now = this.#ports.clock.now();
    for (const path of paths)
      void this.#try(path, (signal) => noteFolder(this.#ports, path, now, signal));
  }

  #throughTask(path: string): string | undefined {
    const { worker } = this.#ports;
    for (const id of worker.running()) {
      const mount = worker.mountsOf(id).find((one) => writtenFolderOf(one) === path);
      const pid = worker.pidOf(id);
      if (mount && pid) return `/proc/${pid}/root${targetOf(mount)}`;
    }
    return undefined;
  }
}

function writtenFolderOf(mount: Mount): string | undefined {
  const path = writtenPathOf(mount);
  return !path || isSystemPath(path) ? undefined : plainPath(path);
}
