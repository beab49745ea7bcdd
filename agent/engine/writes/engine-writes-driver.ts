/** Notes each call that makes images or volumes, flushes after it, and repairs after a power cut. */
import { randomUUID } from "node:crypto";
import { mkdir, readdir, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { syncDirectory } from "../../../shared/node/atomic-file.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import { clearFailures, noteLeftOut } from "../../../shared/node/loop-health.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import { type Backoff, backoffMs } from "../../../shared/util/backoff.ts";
import type { Clock, Timer } from "../../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { Logger } from "../../../shared/util/logger.ts";
import { isSeenEmpty } from "../../paths/empty-folder-driver.ts";
import { type EngineClient, EngineError } from "../client-driver.ts";
import type { EngineInfo } from "../engine-types.ts";
import { unlessHidden } from "../storage-driver.ts";
import { repairOptionFiles, syncOptionFiles } from "./option-files-driver.ts";
import {
  type DamagedImage,
  damageText,
  type EngineWrite,
  filledBy,
  isSuspect,
  makesImages,
  volumeFolder,
  type WriteNote,
} from "./write-note.ts";

export interface Repair {
  readonly engine: EngineClient;
  readonly info: EngineInfo;
  readonly notes: readonly WriteNote[];
  /** Holds the archives of images while they are out of the engine. */
  readonly folder: string;
  readonly logger: Logger;
  /** Tells the operator of damage that the repair can neither rule out nor undo. */
  readonly report: (doubt: string) => void;
  /** Stores a note that outlasts this repair. */
  readonly keep: (note: WriteNote) => void;
  readonly signal: AbortSignal;
}

export interface EngineWritesOptions {
  /** An engine on this machine. */
  readonly engine: EngineClient;
  /** Starts the engine again if its start has failed. */
  readonly startEngine: () => Promise<void>;
  readonly repairImages: (repair: Repair) => Promise<void>;
  readonly flush: (info: EngineInfo) => Promise<void>;
  /** Must be atomic and durable. */
  readonly writeFile: (path: string, text: string, mode: number) => Promise<void>;
  readonly folder: string;
  /** Differs after each boot of the machine. */
  readonly boot: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Flushes, unless the call has left neither a layer nor an image, and removes the note. */
type Finish = (outcome?: { readonly mayHaveLayers: boolean }) => Promise<void>;

const RETRY: Backoff = { firstMs: 5_000, mostMs: 120_000 };
const REPAIR_TIMEOUT_MS = 3_600_000;
const RECHECK_MS = 30_000;
const NOTE_TIMEOUT_MS = 20_000;
const REPAIRING = { name: "repairing the engine's images", neededBy: "node" } as const;
const CHECKING = { name: "checking images after a power cut" };
const DAMAGED = { name: "removing images that a power cut has damaged" };
const ADVICE = 'See "After a power cut" in the runbook';

export class EngineWrites {
  readonly #options: EngineWritesOptions;
  /** The notes of damaged images, and of calls that have ended without a flush, by their files. */
  readonly #left = new Map<string, WriteNote>();
  /** The calls that have begun, and are not flushed yet. */
  readonly #open = new Map<WriteNote, EngineInfo>();
  readonly #doubts = new Set<string>();
  #repair: Promise<void> | undefined;
  #retry: Timer | undefined;
  #failures = 0;
  /** True from a change of a note that is overdue until one ends. */
  #isDiskHanging = false;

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
    const names = (await readdir(folder).catch(unlessHidden).catch(failed)) ?? [];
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
  async begin(write: EngineWrite, signal: AbortSignal): Promise<Finish> {
    const { engine, folder, boot, clock } = this.#options;
    if (makesImages(write)) await untilAborted(this.repair(), signal);
    const [info, earlierImages] = await Promise.all([
      engine.call<EngineInfo>("GET", "/info", {}, signal),
      makesImages(write) ? this.#listImages(signal) : undefined,
    ]);
    const note: WriteNote = {
      write,
      boot,
      sinceMs: clock.now(),
      root: hostRoot() + (info.DockerRootDir ?? ""),
      ...(earlierImages && { earlierImages }),
    };
    const file = join(folder, `${randomUUID()}.json`);
    // Each further write to a disk that hangs would hold one more of skepd's threads.
    const written = this.#isDiskHanging ? undefined : this.#write(file, note);
    if (written !== undefined) await this.#awaitOwnDisk(written);
    this.#open.set(note, info);
    return async ({ mayHaveLayers } = { mayHaveLayers: true }) => {
      try {
        if (write.kind === "volumes") await syncOptionFiles(note);
        else if (write.kind === "fill") await this.#flushFilled(note, info);
        else if (mayHaveLayers || (await this.#mayHaveNewImage(note, signal)))
          await this.#options.flush(info);
      } catch (error) {
        if (write.kind !== "volumes") this.#left.set(file, note);
        throw error;
      } finally {
        this.#open.delete(note);
      }
      if (written !== undefined) await this.#awaitOwnDisk(written.then(() => this.#drop(file)));
    };
  }

  async #flushFilled(note: WriteNote, info: EngineInfo): Promise<void> {
    for (const name of filledBy(note)) {
      if (!(await isSeenEmpty(volumeFolder(note, name)))) return this.#options.flush(info);
    }
  }

  /** One broken image can make the list fail, and that must not block every pull. */
  async #listImages(signal: AbortSignal): Promise<readonly string[] | undefined> {
    const { engine, logger } = this.#options;
    const request = { query: { all: true } };
    try {
      const images = await engine.call<{ Id: string }[]>("GET", "/images/json", request, signal);
      return images.map(({ Id }) => Id);
    } catch (error) {
      if (!signal.aborted)
        logger.warn({ error: messageOf(error) }, "cannot list the engine's images");
      return undefined;
    }
  }

  async #mayHaveNewImage(note: WriteNote, signal: AbortSignal): Promise<boolean> {
    const ids = note.earlierImages && (await this.#listImages(signal));
    return ids === undefined || ids.some((id) => isSuspect(id, [note]));
  }

  /** Tasks must start even if skepd's disk is full or hangs. */
  #awaitOwnDisk(change: Promise<void>): Promise<void> {
    const { folder, clock, logger } = this.#options;
    const warn = (error: unknown): void =>
      logger.warn({ folder, error: messageOf(error) }, "cannot update the note of an engine call");
    return new Promise((resolve) => {
      if (this.#isDiskHanging) resolve();
      const limit = clock.after(NOTE_TIMEOUT_MS, () => {
        this.#isDiskHanging = true;
        warn("the disk does not answer");
        resolve();
      });
      void change.catch(warn).then(() => {
        this.#isDiskHanging = false;
        limit.cancel();
        resolve();
      });
    });
  }

  /** Call this before a client creates a container, because no repair can remove its image. */
  async flushNewImages(signal: AbortSignal): Promise<void> {
    // A repair that fails must not keep clients from running the other images.
    await untilAborted(this.#tryRepair(), signal);
    for (const [note, info] of [...this.#open]) {
      if (!makesImages(note.write)) continue;
      if (await this.#mayHaveNewImage(note, signal))
        return untilAborted(this.#options.flush(info), signal);
    }
  }

  /**
   * Waits while the image's files may be unsynced, or torn by a power cut.
   * @returns true if a repair may have removed the image meanwhile
   * @throws EngineError if the image is damaged, and can't be removed
   */
  async awaitImage(imageId: string, signal: AbortSignal): Promise<boolean> {
    const [, info] = [...this.#open].find(([note]) => isSuspect(imageId, [note])) ?? [];
    if (info !== undefined) await untilAborted(this.#options.flush(info), signal);
    if (!isSuspect(imageId, [...this.#left.values()])) return false;
    await untilAborted(this.repair(), signal);
    const damaged = this.#damaged().find((image) => image.imageId === imageId);
    if (damaged !== undefined) throw new EngineError(500, damageText(damaged));
    return true;
  }

  /** Waits while an image's files in these volumes may be unsynced or torn. A repair removes their unstarted containers. */
  async awaitVolumes(names: readonly string[], signal: AbortSignal): Promise<void> {
    const fills = (note: WriteNote): boolean => filledBy(note).some((name) => names.includes(name));
    const open = [...this.#open].find(([note]) => fills(note));
    if (open !== undefined) await untilAborted(this.#flushFilled(...open), signal);
    if ([...this.#left.values()].some(fills)) await untilAborted(this.repair(), signal);
  }

  #damaged(): readonly DamagedImage[] {
    return [...this.#left.values()].flatMap(({ write }) => (write.kind === "damaged" ? write : []));
  }

  repairInBackground(): void {
    void this.#tryRepair();
  }

  #tryRepair(): Promise<void> {
    return this.repair().catch((error: unknown) => {
      this.#options.logger.error({ error: messageOf(error) }, "cannot repair the engine's images");
    });
  }

  /** Deals with the calls that have ended without a flush. A failure is retried in the background. */
  async repair(): Promise<void> {
    if (this.#left.size === 0) return;
    this.#repair ??= this.#repairLeft().finally(() => {
      this.#repair = undefined;
    });
    await this.#repair;
  }

  async #repairLeft(): Promise<void> {
    const { clock } = this.#options;
    this.#retry?.cancel();
    try {
      await this.#repairDue(AbortSignal.timeout(REPAIR_TIMEOUT_MS));
    } catch (error) {
      const pauseMs = backoffMs(RETRY, ++this.#failures);
      this.#retry = clock.after(pauseMs, () => this.repairInBackground());
      // The engine is away, and callers wait for it.
      if (error instanceof ClusterError && !(error instanceof EngineError)) throw error;
      const failure = new EngineError(
        500,
        `a power cut may have damaged this node's newest image layers, and their repair failed: ${messageOf(error)}. ${ADVICE}`,
      );
      noteLeftOut(REPAIRING, failure);
      throw failure;
    }
    this.#failures = 0;
    clearFailures(REPAIRING);
    const damaged = this.#damaged();
    if (damaged.length === 0) return clearFailures(DAMAGED);
    noteLeftOut(DAMAGED, damaged.map(damageText).join("; "));
    this.#retry = clock.after(RECHECK_MS, () => this.repairInBackground());
  }

  async #repairDue(signal: AbortSignal): Promise<void> {
    const { engine, repairImages, folder, boot, logger } = this.#options;
    const due = new Map(this.#left);
    for (const [file, { write }] of due) {
      if (write.kind !== "damaged") continue;
      const path = `/containers/${write.containerId}/json`;
      if (await engine.call("GET", path, { expected: [404] }, signal)) due.delete(file);
    }
    if (due.size === 0) return;
    const report = (doubt: string): void => {
      logger.warn({ doubt }, "a power cut may have left damage");
      noteLeftOut(CHECKING, `${[...this.#doubts.add(doubt)].join("; ")}. ${ADVICE}`);
    };
    const kept = new Map<string, WriteNote>();
    const keep = (note: WriteNote): void =>
      void kept.set(join(folder, `${randomUUID()}.json`), note);
    // If only skepd has ended, the kernel still has all data.
    const notes = [...due.values()].filter((note) => note.boot !== boot);
    const info = await engine.call<EngineInfo>("GET", "/info", {}, signal);
    if (notes.length > 0)
      await repairImages({ engine, info, notes, folder, logger, report, keep, signal });
    await this.#options.flush(info);
    for (const [file, note] of kept) {
      await untilAborted(this.#write(file, note), signal);
      this.#left.set(file, note);
    }
    for (const file of due.keys()) {
      await this.#awaitOwnDisk(this.#drop(file));
      this.#left.delete(file);
    }
  }

  async #write(file: string, note: WriteNote): Promise<void> {
    await mkdir(this.#options.folder, { recursive: true, mode: 0o700 });
    await this.#options.writeFile(file, JSON.stringify(note), 0o600);
  }

  async #drop(file: string): Promise<void> {
    await rm(file, { force: true });
    await syncDirectory(this.#options.folder);
  }
}
