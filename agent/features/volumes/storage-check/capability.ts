/** Checks that tasks have the storage that they should have: before they start, and while they run. */
import { join } from "node:path";
import type { TaskStatus } from "../../../../shared/domain/objects.ts";
import type { Mount } from "../../../../shared/domain/spec.ts";
import { mountsOf, targetOf, withMounts } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { wantedAddress } from "../../../../shared/domain/volumes/substitutes.ts";
import { CHANGED_STORAGE_TOPIC } from "../../../../shared/features/problems/changed-storage-topic.ts";
import { abortWith } from "../../../../shared/node/abort-with.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import type { Capability, CapabilityNode } from "../../../capability/capability.ts";
import type { TaskHooks } from "../../../task/task-hooks.ts";
import { HOST_DISK } from "../../../volumes/folder-driver.ts";
import { watchAccess } from "./access-loop.ts";
import { InheritedMounts } from "./inherited-driver.ts";
import {
  holdersOf,
  isStillWritten,
  lookAtSource,
  readMountTable,
  rightsAt,
} from "./look-driver.ts";
import { SourceNotes } from "./notes-driver.ts";
import { asMounted, sourceOf, type Volumes } from "./sources-driver.ts";
import { MountWatch, type WatchPorts } from "./watch-loop.ts";

interface Parts {
  readonly volumes: Volumes;
  readonly notes: SourceNotes;
  readonly inherited: InheritedMounts;
}

export const storageCheck: Capability = {
  name: "storage-check",
  start(node) {
    const { runtime, config, hostname, logger } = node;
    const { volumes } = runtime;
    if (runtime.name === "fake" || volumes === undefined) return undefined;
    const folder = join(config.dataRoot, "mounts");
    const notes = new SourceNotes({ folder, hostname, logger, disk: HOST_DISK, lookAtSource });
    const inherited = new InheritedMounts({ folder, logger, disk: HOST_DISK });
    const parts = { volumes, notes, inherited };
    const { run, remove } = watcherOf(node, parts);
    return { tasks: { ...hooksOf(node, parts), remove }, run };
  },
};

function hooksOf(node: CapabilityNode, { volumes, notes, inherited }: Parts): Partial<TaskHooks> {
  const { worker, logger } = node;
  async function withSubstitutes(
    id: TaskId,
    given: readonly Mount[],
    signal: AbortSignal,
  ): Promise<Mount[]> {
    const known = worker.known(id);
    const kept = known === undefined ? [] : await inherited.targetsOf(known, worker.mountsOf(id));
    const mounts: Mount[] = [];
    for (const mount of given)
      mounts.push(kept.includes(targetOf(mount)) ? mount : await asMounted(volumes, mount, signal));
    return mounts;
  }
  async function* sourcesOf(id: TaskId, signal: AbortSignal) {
    const known = worker.known(id);
    for (const mount of await withSubstitutes(id, worker.mountsOf(id), signal)) {
      const source = await sourceOf(volumes, mount, signal);
      if (known !== undefined && source !== undefined) yield { known, mount, source };
    }
  }
  const remember = async (id: TaskId): Promise<void> => {
    const started = worker.known(id);
    if (started !== undefined) await inherited.remember(started, worker.mountsOf(id));
    for await (const { known, source } of sourcesOf(id, node.signal))
      await notes.remember(known, source, node.signal);
  };
  return {
    async prepare(runnable, signal) {
      const { task, spec } = runnable;
      const mounts = await withSubstitutes(task.id, mountsOf(spec), signal);
      for (const { Source } of mounts.filter(wantedAddress))
        if (Source && !(await volumes.find(Source, signal))) await inherited.noteNewVolume(Source);
      return mounts.length === 0 ? runnable : { ...runnable, spec: withMounts(spec, mounts) };
    },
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
  { volumes, notes, inherited }: Parts,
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
    void inherited.remember(known, mounts);
    for (const [index, mount] of mounts.entries()) {
      const watch = new AbortController();
      abortWith(watch, [end.signal, signal]);
      const reporterFor = (key: string): WatchPorts["report"] => {
        watch.signal.addEventListener("abort", () => topic.report(key, undefined));
        return (change) =>
          topic.report(key, change && { ...change, task: id, writes: mount.ReadOnly !== true });
      };
      const common = { clock, logger, readMountTable, observed: () => worker.lastSeenOf(id) };
      const ports: WatchPorts = {
        ...common,
        volumes,
        lookAtSource,
        isStillWritten,
        remember: (source, until) => notes.remember(known, source, until),
        report: reporterFor(`${id} ${index}`),
      };
      void new MountWatch(ports, mount, watch.signal).run();
      if (mount.ReadOnly) continue;
      const report = reporterFor(`${id} ${index} access`);
      void watchAccess({ ...common, rightsAt, holdersOf, report }, mount, watch.signal);
    }
  };
  const run = async (): Promise<void> => {
    const statuses = worker.onStatus(follow);
    signal.addEventListener("abort", () => statuses.close());
    for (const [id, status] of worker.statuses()) follow(id, status);
  };
  return { run, remove };
}
