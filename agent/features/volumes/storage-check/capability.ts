/** Checks that tasks have the storage that they should have: before they start, and while they run. */
import { join } from "node:path";
import type { TaskStatus } from "../../../../shared/domain/objects.ts";
import { CHANGED_STORAGE_TOPIC } from "../../../../shared/features/problems/changed-storage-topic.ts";
import { abortWith } from "../../../../shared/node/abort-with.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import type { Capability, CapabilityNode } from "../../../capability/capability.ts";
import type { TaskHooks } from "../../../task/task-hooks.ts";
import { HOST_DISK } from "../../../volumes/folder-driver.ts";
import { lookAtSource, readMountTable } from "./look-driver.ts";
import { SourceNotes } from "./notes-driver.ts";
import { asMounted, sourceOf, type Volumes, withSubstitutes } from "./sources-driver.ts";
import { MountWatch, type WatchPorts } from "./watch-loop.ts";

export const storageCheck: Capability = {
  name: "storage-check",
  start(node) {
    const { runtime, config, hostname, logger } = node;
    const { volumes } = runtime;
    if (runtime.name === "fake" || volumes === undefined) return undefined;
    const folder = join(config.dataRoot, "mounts");
    const notes = new SourceNotes({ folder, hostname, logger, disk: HOST_DISK, lookAtSource });
    const { run, remove } = watcherOf(node, volumes, notes);
    return { tasks: { ...hooksOf(node, volumes, notes), remove }, run };
  },
};

function hooksOf(node: CapabilityNode, volumes: Volumes, notes: SourceNotes): Partial<TaskHooks> {
  const { worker, logger } = node;
  async function* sourcesOf(id: TaskId, signal: AbortSignal) {
    const known = worker.known(id);
    for (const mount of worker.mountsOf(id)) {
      const source = await sourceOf(volumes, await asMounted(volumes, mount, signal), signal);
      if (known !== undefined && source !== undefined) yield { known, mount, source };
    }
  }
  const remember = async (id: TaskId): Promise<void> => {
    for await (const { known, source } of sourcesOf(id, node.signal))
      await notes.remember(known, source, node.signal);
  };
  return {
    prepare: (task, signal) => withSubstitutes(volumes, task, signal),
    async obstacle(id, signal) {
      for await (const { known, mount, source } of sourcesOf(id, signal)) {
        const obstacle = await notes.obstacle(known, mount, source, signal);
        if (obstacle !== undefined) return obstacle;
      }
      return undefined;
    },
    // A short job ends before its mounts are watched.
    async start(id, start) {
      const observed = await start();
      remember(id).catch((error: unknown) =>
        logger.warn({ task: id, error: messageOf(error) }, "cannot note the task's mounts"),
      );
      return observed;
    },
  };
}

function watcherOf(
  node: CapabilityNode,
  volumes: Volumes,
  notes: SourceNotes,
): { run(): Promise<void>; remove(id: TaskId): void } {
  const { worker, session, clock, logger, signal } = node;
  const topic = session.topics.follow(CHANGED_STORAGE_TOPIC, () => {});
  const watched = new Map<TaskId, AbortController>();
  const remove = (id: TaskId): void => {
    watched.get(id)?.abort();
    watched.delete(id);
  };
  const follow = (id: TaskId, { state }: TaskStatus): void => {
    if (state !== "running") {
      remove(id);
      return;
    }
    const [known, mounts] = [worker.known(id), worker.mountsOf(id)];
    if (watched.has(id) || known === undefined || mounts.length === 0) return;
    const end = new AbortController();
    watched.set(id, end);
    for (const [index, mount] of mounts.entries()) {
      const key = `${id} ${index}`;
      const ports: WatchPorts = {
        clock,
        logger,
        volumes,
        readMountTable,
        lookAtSource,
        observed: () => worker.lastSeenOf(id),
        remember: (source, until) => notes.remember(known, source, until),
        report: (change) =>
          topic.report(key, change && { ...change, task: id, writes: mount.ReadOnly !== true }),
      };
      const watch = new AbortController();
      abortWith(watch, [end.signal, signal]);
      watch.signal.addEventListener("abort", () => ports.report(undefined));
      void new MountWatch(ports, mount, watch.signal).run();
    }
  };
  const run = async (): Promise<void> => {
    const statuses = worker.onStatus(follow);
    signal.addEventListener("abort", () => statuses.close());
    for (const [id, status] of worker.statuses()) follow(id, status);
  };
  return { run, remove };
}
