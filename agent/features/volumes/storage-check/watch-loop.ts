/** Compares one mount of a running task with its source, now and then. */
import type { Mount } from "../../../../shared/domain/spec.ts";
import { targetOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import {
  isSameLocation,
  locationOf,
  mountedAt,
} from "../../../../shared/domain/volumes/mount-table.ts";
import { namesOtherStorage } from "../../../../shared/domain/volumes/substitutes.ts";
import { EXTERNAL } from "../../../../shared/domain/volumes/volume-identity.ts";
import type {
  LostAccess,
  StorageChange,
} from "../../../../shared/features/problems/changed-storage-topic.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import type { Observed } from "../../../runtime/runtime.ts";
import { decideChange, type SeenSource } from "./decisions.ts";
import type { ReplacedFile } from "./look-driver.ts";
import { type Source, sourceOf, type Volumes } from "./sources-driver.ts";

type Change = (StorageChange | LostAccess) & { readonly source: string };

export interface WatchPorts {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly volumes: Volumes;
  observed(): Observed | undefined;
  readMountTable(pid?: number): Promise<string>;
  lookAtSource(path: string, signal: AbortSignal): Promise<SeenSource>;
  isStillWritten(file: ReplacedFile, signal: AbortSignal): Promise<boolean>;
  /** Called until it succeeds, while the task has what the source leads to. */
  remember(source: Source, signal: AbortSignal): Promise<void>;
  report(change: Change | undefined): void;
}

export const PERIOD_MS = 20_000;
/** A change counts if it is still there after this time, because git and editors delete before they write. */
const CONFIRM_MS = 3_000;

/** Each mount has its own loop, so one that hangs delays no other. */
export class MountWatch {
  readonly #ports: WatchPorts;
  readonly #mount: Mount;
  readonly #signal: AbortSignal;
  #source: Source | undefined;
  #isRemembered = false;
  /** True if no later look could give another result. */
  #isSettled = false;

  constructor(ports: WatchPorts, mount: Mount, signal: AbortSignal) {
    this.#ports = ports;
    this.#mount = mount;
    this.#signal = signal;
  }

  async run(): Promise<void> {
    const { clock, logger, report } = this.#ports;
    const signal = this.#signal;
    let sightings = 0;
    while (!signal.aborted && !this.#isSettled) {
      const observed = this.#ports.observed();
      try {
        const change = observed?.pid ? await this.#look(observed) : undefined;
        sightings = change === undefined ? 0 : sightings + 1;
        if (!signal.aborted && (sightings !== 1 || this.#isSettled)) report(change);
      } catch (error) {
        // The task may just have ended. A failing share or engine has a problem of its own.
        logger.debug({ error: messageOf(error) }, "cannot compare a task's mount");
      }
      // All loops wake together, so that they share the host's table and the helper for paths.
      const isUnsure = sightings === 1 || !observed?.pid;
      await sleep(clock, isUnsure ? CONFIRM_MS : PERIOD_MS - (clock.now() % PERIOD_MS), signal);
    }
  }

  async #look({ pid, volumeNames }: Observed): Promise<Change | undefined> {
    const { volumes } = this.#ports;
    if (this.#source === undefined) {
      const name = volumeNames?.[targetOf(this.#mount)];
      const volume = name === undefined ? undefined : await volumes.find(name, this.#signal);
      if (volume !== undefined && namesOtherStorage(this.#mount, volume.options)) {
        this.#isSettled = true;
        const change = volume.identity === EXTERNAL ? "options" : "plain";
        return { change, source: this.#mount.Source ?? "" };
      }
      const mount = name === undefined ? this.#mount : { ...this.#mount, Source: name };
      this.#source = await sourceOf(volumes, mount, this.#signal);
    }
    const source = this.#source;
    this.#isSettled = source === undefined;
    if (source === undefined) return undefined;
    const change = await this.#compare(pid, source.path);
    if (change !== undefined) return { ...change, source: source.path };
    if (!this.#isRemembered) await this.#ports.remember(source, this.#signal);
    this.#isRemembered = true;
    return undefined;
  }

  /** Touches the path only if the kernel's tables differ, as they do for a symbolic link. */
  async #compare(pid: number, path: string): Promise<StorageChange | undefined> {
    const { readMountTable, lookAtSource, isStillWritten } = this.#ports;
    const [ofHost, ofTask] = await Promise.all([readMountTable(), readMountTable(pid)]);
    const layers = mountedAt(ofTask, targetOf(this.#mount));
    const [mounted, next] = [layers.at(-1), locationOf(ofHost, path)];
    // A look would keep an automounter from ever releasing its share.
    if (mounted === undefined || ofTask === ofHost || next?.type === "autofs") return undefined;
    if (layers.some((layer) => isSameLocation(layer, next))) return undefined;
    const source = await lookAtSource(path, this.#signal);
    // A link may lead to an older file, whose times say nothing about the task's.
    const isReplaced = source.kind === "file" && source.realPath === path;
    const held = `/proc/${pid}/root${targetOf(this.#mount)}`;
    const losesWrites =
      isReplaced && !this.#mount.ReadOnly && (await isStillWritten({ held, path }, this.#signal));
    return decideChange(mounted, source, losesWrites);
  }
}
