/** Notes each call that makes images or volumes, flushes after it, and repairs after a power cut. */
import { randomUUID } from "node:crypto";
import { mkdir, readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { syncDirectory, writeFileAtomic } from "../../../shared/node/atomic-file.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import { clearFailures, noteLeftOut } from "../../../shared/node/loop-health.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { type EngineClient, EngineError } from "../client-driver.ts";
import type { EngineInfo } from "../engine-types.ts";
import { flushEngine, unlessHidden } from "../storage-driver.ts";
import { repairOptionFiles, syncOptionFiles } from "./option-files-driver.ts";
import { type EngineWrite, isSuspect, type WriteNote } from "./write-note.ts";

export interface Repair {
  readonly engine: EngineClient;
  readonly info: EngineInfo;
  readonly notes: readonly WriteNote[];
  /** Holds the archives of images while they are out of the engine. */
  readonly folder: string;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

export interface EngineWritesOptions {
  /** An engine on this machine. */
  readonly engine: EngineClient;
  /** Starts the engine again if its start has failed. */
  readonly startEngine: () => Promise<void>;
  readonly repairImages: (repair: Repair) => Promise<void>;
  readonly folder: string;
  /** Differs after each boot of the machine. */
  readonly boot: string;
  readonly clock: Pick<Clock, "now">;
  readonly logger: Logger;
}

const REPAIR_TIMEOUT_MS = 3_600_000;
const NOTE_TIMEOUT_MS = 20_000;
const REPAIRING = { name: "repairing the engine's images", neededBy: "node" } as const;

export class EngineWrites {
  readonly #options: EngineWritesOptions;
  /** The notes of calls for images that have ended without a flush, by their files. */
  readonly #left = new Map<string, WriteNote>();
  /** The calls that have begun, and are not flushed yet. */
  readonly #open = new Map<WriteNote, EngineInfo>();
  #repair: Promise<void> | undefined;

  constructor(options: EngineWritesOptions) {
    this.#options = options;
  }

  /** Call this before skepd looks for the engine, which may not start until its volumes are repaired. */
  async load(): Promise<void> {
    const { folder, boot, logger } = this.#options;
    const failed = (error: unknown): undefined => {
      logger.error({ folder, error: messageOf(error) }, "cannot check an interrupted engine call");
    };
    let wasVolumeCut = false;
    const names = (await readdir(folder).catch(unlessHidden)) ?? [];
    for (const name of names.filter((name) => name.endsWith(".json"))) {
      const note = await this.#loadNote(join(folder, name)).catch(failed);
      wasVolumeCut ||= note?.write.kind === "volumes" && note.boot !== boot;
    }
    if (wasVolumeCut) await this.#options.startEngine().catch(failed);
  }

  async #loadNote(file: string): Promise<WriteNote> {
    const { boot, logger } = this.#options;
    const note = JSON.parse(await readFile(file, "utf8")) as WriteNote;
    if (note.write.kind === "volumes") {
      await (note.boot === boot ? syncOptionFiles(note) : repairOptionFiles(note, logger));
      await this.#drop(file);
    } else this.#left.set(file, note);
    return note;
  }

  /** Settles when the call has ended, and what it wrote is on the disk. */
  async during<Result>(
    write: EngineWrite,
    call: () => Promise<Result>,
    signal: AbortSignal,
  ): Promise<Result> {
    const finish = await this.begin(write, signal);
    try {
      return await call();
    } finally {
      // A call that fails leaves layers too.
      await untilAborted(finish(), signal);
    }
  }

  /** The caller must call the returned function once, when the engine's work has ended. */
  async begin(write: EngineWrite, signal: AbortSignal): Promise<() => Promise<void>> {
    const { engine, folder, boot, clock } = this.#options;
    const makesImages = write.kind !== "volumes";
    if (makesImages) await untilAborted(this.repair(), signal);
    const [info, images] = await Promise.all([
      engine.call<EngineInfo>("GET", "/info", {}, signal),
      makesImages
        ? engine.call<{ Id: string }[]>("GET", "/images/json", { query: { all: true } }, signal)
        : undefined,
    ]);
    const note: WriteNote = {
      write,
      boot,
      sinceMs: clock.now(),
      root: hostRoot() + (info.DockerRootDir ?? ""),
      ...(images && { earlierImages: images.map(({ Id }) => Id) }),
    };
    const file = join(folder, `${randomUUID()}.json`);
    const written = mkdir(folder, { recursive: true, mode: 0o700 }).then(() =>
      writeFileAtomic(file, JSON.stringify(note), 0o600),
    );
    await this.#awaitOwnDisk(written);
    this.#open.set(note, info);
    return async () => {
      try {
        await (makesImages ? flushEngine(info) : syncOptionFiles(note));
      } catch (error) {
        if (makesImages) this.#left.set(file, note);
        throw error;
      } finally {
        this.#open.delete(note);
      }
      await this.#awaitOwnDisk(written.then(() => this.#drop(file)));
    };
  }

  /** Tasks must start even if skepd's disk is full or hangs. */
  async #awaitOwnDisk(change: Promise<void>): Promise<void> {
    const { folder, logger } = this.#options;
    await untilAborted(change, AbortSignal.timeout(NOTE_TIMEOUT_MS)).catch((error: unknown) => {
      logger.warn({ folder, error: messageOf(error) }, "cannot update the note of an engine call");
    });
  }

  /**
   * Waits while the image's files may be unsynced, or torn by a power cut.
   * @returns true if a repair may have removed the image meanwhile
   */
  async awaitImage(imageId: string, signal: AbortSignal): Promise<boolean> {
    const [, info] = [...this.#open].find(([note]) => isSuspect(imageId, [note])) ?? [];
    if (info !== undefined) await untilAborted(flushEngine(info), signal);
    if (!isSuspect(imageId, [...this.#left.values()])) return false;
    await untilAborted(this.repair(), signal);
    return true;
  }

  /** Deals with the calls that have ended without a flush. After a failure, the next call tries again. */
  async repair(): Promise<void> {
    if (this.#left.size === 0) return;
    this.#repair ??= this.#repairLeft().finally(() => {
      this.#repair = undefined;
    });
    await this.#repair;
  }

  async #repairLeft(): Promise<void> {
    const { engine, repairImages, folder, boot, logger } = this.#options;
    const signal = AbortSignal.timeout(REPAIR_TIMEOUT_MS);
    // If only skepd has ended, the kernel still has all data.
    const notes = [...this.#left.values()].filter((note) => note.boot !== boot);
    try {
      const info = await engine.call<EngineInfo>("GET", "/info", {}, signal);
      if (notes.length > 0) await repairImages({ engine, info, notes, folder, logger, signal });
      await flushEngine(info);
    } catch (error) {
      // The engine is away, and callers wait for it.
      if (error instanceof ClusterError && !(error instanceof EngineError)) throw error;
      const failure = new EngineError(
        500,
        `a power cut may have damaged this node's newest image layers, and their repair failed: ${messageOf(error)}. See "After a power cut" in the runbook`,
      );
      noteLeftOut(REPAIRING, failure);
      throw failure;
    }
    for (const file of this.#left.keys()) await this.#awaitOwnDisk(this.#drop(file));
    this.#left.clear();
    clearFailures(REPAIRING);
  }

  async #drop(file: string): Promise<void> {
    await rm(file, { force: true });
    await syncDirectory(this.#options.folder);
  }
}
