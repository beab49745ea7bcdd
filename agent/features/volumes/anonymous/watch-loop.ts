/**
 * Tells the leader which anonymous volumes of this node's tasks hold data, and keeps those of a
 * single replica when its container goes. manager/image-volumes gives them a home.
 */
import type { ServiceSpec } from "../../../../shared/domain/spec.ts";
import {
  asksToKeepImageVolumes,
  isScratch,
  keepsImageVolumes,
  mayKeepImageVolumes,
  unnamedAmong,
  type VolumesByPath,
} from "../../../../shared/domain/volumes/image-volumes.ts";
import { EXTERNAL } from "../../../../shared/domain/volumes/volume-identity.ts";
import { Reconciler } from "../../../../shared/node/reconciler.ts";
import { untilAborted } from "../../../../shared/node/until-aborted.ts";
import { bounded } from "../../../../shared/node/with-timeout.ts";
import { cached } from "../../../../shared/util/cached.ts";
import type { Clock, Instant } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import type { Observed } from "../../../runtime/runtime.ts";
import type { RuntimeVolumes } from "../../../runtime/runtime-volumes.ts";
import type { AgentSession } from "../../../session/agent-session-loop.ts";
import type { TaskHooks } from "../../../task/task-hooks.ts";
import type { TaskWorker } from "../../../task/worker-loop.ts";
import type { Disk } from "../../../volumes/disk.ts";
import type { Records } from "../../../volumes/records-driver.ts";

export interface AnonymousPorts {
  readonly worker: Pick<TaskWorker, "running" | "known" | "lastSeenOf" | "onStatus">;
  readonly session: Pick<AgentSession, "reportWritten" | "keepsAnonymousVolumes">;
  readonly volumes: Pick<RuntimeVolumes, "root" | "find" | "remove">;
  readonly disk: Pick<Disk, "reach" | "createdMsOf" | "survey">;
  readonly records: Pick<Records, "keys" | "read" | "write" | "remove">;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Aborts when the agent stops. */
  readonly signal: AbortSignal;
}

interface Watched {
  readonly name: string;
  /** Set by the first search. */
  found?: { readonly path: string; readonly fromMs: Instant };
  /** The doubt is over only if a later search reaches its end. */
  content: "none" | "doubt" | "data";
}

interface Watch {
  /** By their paths in the container. */
  readonly volumes: Map<string, Watched>;
  dueMs: Instant;
  /** Set when the container is about to be removed. */
  spared?: ReadonlySet<string>;
}

/** A task that an earlier agent has started may be inspected later, without a new status. */
const IDLE_MS = 30_000;
const MIN_PAUSE_MS = 1_000;
/** A task's pause is this many times as long as its search, because an image may bring many files. */
const PAUSE_PER_SEARCH = 20;
const MAX_PAUSE_MS = 30_000;
/** The leader may take a report only later, as when a service is down to one replica. */
const REPEAT_MS = 5_000;
const SEARCH_TIMEOUT_MS = 7_000;

export class AnonymousWatch {
  readonly #ports: AnonymousPorts;
  readonly #watches = new Map<TaskId, Watch>();
  /** The tasks that have a record `written`. */
  readonly #ended = new Set<TaskId>();

  constructor(ports: AnonymousPorts) {
    this.#ports = ports;
  }

  readonly hooks: Partial<TaskHooks> = {
    afterEnd: (id, observed) => this.#lookAtEnded(id, observed),
    beforeRemove: (id) => this.#spare(id),
    keepsVolumes: (id) => (this.#watches.get(id)?.spared?.size ?? 0) > 0,
    remove: (id) => {
      this.#forgetEnd(id);
      void this.#cleanUp(id);
    },
    keepOnly: (isKnown) => {
      for (const id of this.#ended) if (!isKnown(id)) this.#forgetEnd(id);
    },
  };

  /** Call it before the session starts. The leader may not have heard of an end before the restart. */
  async restore(): Promise<void> {
    const { session, records, logger } = this.#ports;
    for (const id of records.keys("written") as readonly TaskId[]) {
      this.#ended.add(id);
      try {
        session.reportWritten(id, (await records.read("written", id)) ?? {});
      } catch (error) {
        logger.warn({ task: id, err: messageOf(error) }, "cannot read which volumes a task wrote");
      }
    }
  }

  /** Call it when the node has restored its tasks. */
  start(): void {
    const { worker, clock, logger, signal } = this.#ports;
    const reconciler = new Reconciler({
      loop: null,
      clock,
      signal,
      pass: (clockWentBack) => this.#pass(clockWentBack),
      onFailure: (error) =>
        logger.warn({ err: messageOf(error) }, "cannot watch anonymous volumes"),
      retryMs: REPEAT_MS,
    });
    const statuses = worker.onStatus(
      (id) => worker.lastSeenOf(id)?.volumeNames && reconciler.wake(),
    );
    signal.addEventListener("abort", () => statuses.close(), { once: true });
    reconciler.wake();
  }

  async #pass(clockWentBack: boolean): Promise<Instant> {
    const { worker, clock } = this.#ports;
    let wakeAt = clock.now() + IDLE_MS;
    for (const id of worker.running()) {
      const observed = worker.lastSeenOf(id);
      const watch = observed?.volumeNames && this.#watchOf(id, observed);
      if (!watch) continue;
      const startMs = clock.now();
      if (watch.dueMs <= startMs || clockWentBack) {
        await this.#search(watch, observed);
        const written = this.#report(id, watch, ({ content }) => content === "data");
        const least = written ? REPEAT_MS : MIN_PAUSE_MS;
        const pauseMs = Math.max(least, (clock.now() - startMs) * PAUSE_PER_SEARCH);
        watch.dueMs = clock.now() + Math.min(pauseMs, MAX_PAUSE_MS);
      }
      wakeAt = Math.min(wakeAt, watch.dueMs);
    }
    return wakeAt;
  }

  /** Returns undefined if the container has no anonymous volume that its spec leaves unnamed. */
  #watchOf(id: TaskId, { volumeNames = {}, startedMs }: Observed): Watch | undefined {
    const spec = this.#ports.worker.known(id)?.spec;
    const isWatched = spec !== undefined && mayKeepImageVolumes(spec) && startedMs !== null;
    const unnamed = isWatched ? unnamedAmong(spec, volumeNames) : {};
    if (Object.keys(unnamed).length === 0) {
      if (this.#watches.delete(id)) this.#ports.session.reportWritten(id, {});
      return undefined;
    }
    const watch = cached(this.#watches, id, (): Watch => ({ volumes: new Map(), dueMs: 0 }));
    for (const path of watch.volumes.keys()) if (!(path in unnamed)) watch.volumes.delete(path);
    for (const [path, name] of Object.entries(unnamed))
      cached(watch.volumes, path, (): Watched => ({ name, content: "doubt" }));
    return watch;
  }

  async #search({ volumes }: Watch, { startedMs }: Observed): Promise<void> {
    const { clock, logger, signal } = this.#ports;
    for (const volume of volumes.values()) {
      if (volume.content === "data") continue;
      const content = await bounded(clock, SEARCH_TIMEOUT_MS, signal, (inTime) =>
        untilAborted(this.#contentOf(volume, startedMs ?? 0, inTime), inTime),
      ).catch((error: unknown): Watched["content"] => {
        const fields = { volume: volume.name, err: messageOf(error) };
        logger.info(fields, "cannot tell whether an anonymous volume holds data");
        return "doubt";
      });
      // An older search may end after a newer one.
      if ((volume as Watched).content !== "data") volume.content = content;
    }
  }

  /** The engine has copied the image's files before it started the container. */
  async #contentOf(
    volume: Watched,
    untilMs: Instant,
    signal: AbortSignal,
  ): Promise<Watched["content"]> {
    const { volumes, disk, records } = this.#ports;
    if (volume.found === undefined) {
      const found = await volumes.find(volume.name, signal);
      // Only a plain local volume can have a home.
      if (found === undefined || found.identity === EXTERNAL) return "none";
      const fromMs = await disk.createdMsOf(await disk.reach(volumes.root, found.hostPath));
      if (fromMs === undefined) return "doubt";
      await records.write("seeded", volume.name, { fromMs, untilMs });
      volume.found = { path: found.hostPath, fromMs };
    }
    const { path, fromMs } = volume.found;
    const request = { root: volumes.root, path, subpath: "", seeding: { fromMs, untilMs } };
    const { hasData, isPartial, birth } = await disk.survey(request, signal);
    if (hasData) return "data";
    return isPartial || birth === undefined ? "doubt" : "none";
  }

  /** Returns the volumes that count, if any do. */
  #report(
    id: TaskId,
    { volumes }: Watch,
    counts: (volume: Watched) => boolean,
  ): VolumesByPath | undefined {
    const counted = [...volumes].filter(([, volume]) => counts(volume));
    if (counted.length === 0) return undefined;
    const written = Object.fromEntries(counted.map(([path, { name }]) => [path, name]));
    this.#ports.session.reportWritten(id, written);
    return written;
  }

  /** A program may write its data only when it stops, as Redis does. */
  async #lookAtEnded(id: TaskId, observed: Observed): Promise<void> {
    const watch = this.#watchOf(id, observed);
    if (watch === undefined) return;
    await this.#search(watch, observed);
    const written = this.#report(id, watch, mayHoldData);
    if (written === undefined) return;
    const { records, logger } = this.#ports;
    this.#ended.add(id);
    await records.write("written", id, written).catch((error: unknown) => {
      logger.warn({ task: id, err: messageOf(error) }, "cannot note which volumes a task wrote");
    });
  }

  #forgetEnd(id: TaskId): void {
    const { session, records, logger } = this.#ports;
    if (!this.#ended.delete(id)) return;
    session.reportWritten(id, {});
    records.remove("written", id).catch((error: unknown) => {
      logger.warn(
        { task: id, err: messageOf(error) },
        "cannot remove the note of a task's volumes",
      );
    });
  }

  async #spare(id: TaskId): Promise<void> {
    const { worker, records, logger } = this.#ports;
    const observed = worker.lastSeenOf(id);
    const watch = observed && this.#watchOf(id, observed);
    const spec = worker.known(id)?.spec ?? {};
    if (!watch || !this.#keeps(spec)) return;
    await this.#search(watch, observed);
    for (const [path, volume] of watch.volumes) if (isScratch(spec, path)) volume.content = "none";
    const names = [...watch.volumes.values()].filter(mayHoldData).map(({ name }) => name);
    watch.spared = new Set(names);
    for (const volume of names) {
      await records.write("kept", volume, {}).catch((error: unknown) => {
        logger.warn({ volume, err: messageOf(error) }, "cannot protect a volume from a prune");
      });
    }
  }

  #keeps(spec: ServiceSpec): boolean {
    const isAsked = this.#ports.session.keepsAnonymousVolumes || asksToKeepImageVolumes(spec);
    return isAsked && keepsImageVolumes(spec);
  }

  /** An engine removes all anonymous volumes of a container or none, so those without data may be left. */
  async #cleanUp(id: TaskId): Promise<void> {
    const { session, volumes, records, logger, signal } = this.#ports;
    const watch = this.#watches.get(id);
    if (watch === undefined) return;
    this.#watches.delete(id);
    session.reportWritten(id, {});
    for (const { name, content } of watch.volumes.values()) {
      if (watch.spared?.has(name)) continue;
      try {
        if (watch.spared !== undefined && content === "none") await volumes.remove(name, signal);
        await records.remove("seeded", name);
      } catch (error) {
        logger.warn({ volume: name, err: messageOf(error) }, "cannot remove an anonymous volume");
      }
    }
  }
}

function mayHoldData({ content }: Watched): boolean {
  return content !== "none";
}
