/**
 * Decides which volumes have a mirror, and deletes all others.
 *
 * INVARIANT: only this process knows of a mirror, and it deletes all else in the mirrors'
 * folders. So what a crash or a power cut has left is neither used nor forgotten.
 */
import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, readdir, realpath, statfs } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Loop } from "../../../../shared/domain/nodes/failing-loop.ts";
import { isAtOrIn } from "../../../../shared/domain/volumes/folders.ts";
import {
  MIRRORS,
  type MissingMirror,
  mirrorKey,
} from "../../../../shared/features/volume-backups/mirrors-topic.ts";
import { hashOf } from "../../../../shared/features/volume-backups/repository.ts";
import { duringAll } from "../../../../shared/node/abort-with.ts";
import { clearFailures, noteFailure } from "../../../../shared/node/loop-health.ts";
import { runProgram } from "../../../../shared/node/programs/run.ts";
import { startProgram } from "../../../../shared/node/programs/start.ts";
import { sleepUntilTick } from "../../../../shared/node/sleep.ts";
import { SerialQueue } from "../../../../shared/node/slots.ts";
import { untilAborted } from "../../../../shared/node/until-aborted.ts";
import { bounded } from "../../../../shared/node/with-timeout.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import type { CapabilityNode } from "../../../capability/capability.ts";
import { reach } from "../../../paths/look-driver.ts";
import type { NodeTopic } from "../../../session/node-topic.ts";
import { deviceOf, folderIdOf, SPARE_COPIES } from "../../../volumes/folder-driver.ts";
import { Sandbox } from "../../volume-moves/rsync/sandbox-driver.ts";
import { despiteRaces, Mirror, NoMirror } from "./mirror-driver.ts";
import { isCrowded, lackingBytes, type Size } from "./room.ts";
import { MIRROR } from "./scripts.ts";

export type MirrorsHost = Pick<CapabilityNode, "clock" | "logger" | "signal"> & {
  readonly config: Pick<CapabilityNode["config"], "dataRoot">;
  readonly runtime: Pick<CapabilityNode["runtime"], "name" | "volumes">;
  readonly session: Pick<CapabilityNode["session"], "topics">;
};

export interface MirroredVolume {
  readonly name: string;
  /** As skepd reaches it. */
  readonly path: string;
}

export interface MirrorUse<Result> {
  readonly volumes: readonly MirroredVolume[];
  readonly onActive: (() => void) | undefined;
  /** Gets a mirror for each volume. Its signal aborts if one must give way. */
  readonly work: (mirrors: readonly Mirror[], signal: AbortSignal) => Promise<Result>;
}

interface Kept extends MirroredVolume, Size {
  readonly folder: string;
  readonly device: number;
  /** Of the volume's folder. */
  readonly folderId: string | undefined;
  /** Aborts the backup that uses the mirror. */
  user: AbortController | undefined;
}

const DELETING: Loop = { name: "deleting the mirrors of backups" };
const WATCH_MS = 1_000;
const SOURCE_CHECK_MS = 30_000;
/** rm goes on after that. */
const STOP_WAIT_MS = 3_000;

export class Mirrors {
  readonly #host: MirrorsHost;
  readonly #topic: NodeTopic<MissingMirror>;
  /** By the volume's name. */
  readonly #kept = new Map<string, Kept>();
  #ordered: ReadonlyMap<string, object> = new Map();
  #places: readonly string[] | undefined;
  #hasLeftovers = true;
  /** No folder is made while an earlier one of its name is being deleted. */
  readonly #changes = new SerialQueue();

  constructor(host: MirrorsHost) {
    this.#host = host;
    this.#topic = host.session.topics.follow(MIRRORS, (orders) => {
      const ended = [...this.#ordered.keys()].filter((key) => !orders.has(key));
      for (const key of ended) this.#topic.report(key, undefined);
      this.#ordered = orders;
    });
  }

  /** Rejects with `NoMirror` unless all volumes have a mirror until the work ends. */
  async use<Result>(use: MirrorUse<Result>, signal: AbortSignal): Promise<Result> {
    const user = new AbortController();
    try {
      return await duringAll([signal, user.signal], async (during) => {
        const mirrors = await this.#open(use, user, during).catch((error: unknown) => {
          during.throwIfAborted();
          throw new NoMirror(messageOf(error));
        });
        const result = await use.work(mirrors, during);
        for (const { name } of use.volumes) this.#topic.report(mirrorKey(name), undefined);
        return result;
      });
    } catch (error) {
      if (error instanceof NoMirror) for (const { name } of use.volumes) this.#drop(name, error);
      throw error;
    } finally {
      for (const kept of this.#kept.values()) if (kept.user === user) kept.user = undefined;
    }
  }

  async run(): Promise<void> {
    const { clock, signal } = this.#host;
    for (let ms = 0; !signal.aborted; ms += WATCH_MS) {
      if (ms % SOURCE_CHECK_MS === 0) this.#checkSources();
      await this.#watch().then(
        () => clearFailures(DELETING),
        (error: unknown) => noteFailure(DELETING, error),
      );
      await sleepUntilTick(clock, WATCH_MS, signal);
    }
    clearFailures(DELETING);
  }

  /** Without skepd, a mirror could not give way. */
  async stop(): Promise<void> {
    const { clock, logger } = this.#host;
    for (const name of this.#kept.keys()) this.#drop(name);
    await bounded(clock, STOP_WAIT_MS, new AbortController().signal, (limit) =>
      untilAborted(this.#deleteLeftovers(), limit),
    ).catch((error: unknown) => {
      logger.warn({ error: messageOf(error) }, "the mirrors of backups are not deleted yet");
    });
  }

  async #open(
    { volumes, onActive }: MirrorUse<unknown>,
    user: AbortController,
    signal: AbortSignal,
  ): Promise<readonly Mirror[]> {
    const { clock, runtime } = this.#host;
    const root = runtime.volumes?.root ?? "";
    const machine = { isInContainer: root !== "", isRoot: process.getuid?.() === 0 };
    const sandbox = await Sandbox.open(machine, "/usr", signal, MIRROR);
    const planned: Kept[] = [];
    for (const volume of volumes) planned.push({ ...(await this.#plan(volume, signal)), user });
    for (const { name, folderId } of planned) {
      if (this.#kept.has(name) && this.#kept.get(name)?.folderId !== folderId) this.#drop(name);
    }
    await untilAborted(this.#deleteLeftovers(), signal);
    for (const one of planned) await this.#requireRoom(one, planned);
    await this.#changes.run(async () => {
      for (const kept of planned) {
        signal.throwIfAborted();
        this.#forget(kept.name);
        this.#kept.set(kept.name, kept);
        SPARE_COPIES.add(kept);
        await mkdir(kept.folder, { recursive: true, mode: 0o700 });
      }
    });
    const host = { clock, sandbox, root, onActive };
    return planned.map(({ folder, path }) => new Mirror(host, folder, path));
  }

  /** A mirror on another file system might lack the volume's encryption, or its kinds of attributes. */
  async #plan({ name, path }: MirroredVolume, signal: AbortSignal): Promise<Omit<Kept, "user">> {
    const device = await deviceOf(path, signal);
    for (const place of await this.#findPlaces(signal)) {
      if (isAtOrIn(place, path) || (await deviceOf(dirname(place), signal)) !== device) continue;
      const folder = join(place, createHash("sha256").update(name).digest("hex").slice(0, 24));
      const folderId = await folderIdOf(path, signal);
      const size = await despiteRaces(() => sizeOf(path, signal), signal);
      return { name, path, folder, device, folderId, ...size };
    }
    throw new NoMirror("its file system holds neither the engine's data nor skepd's");
  }

  async #requireRoom({ folder, device }: Kept, planned: readonly Kept[]): Promise<void> {
    const onDisk = planned.filter((one) => one.device === device);
    const growthOf = (unit: keyof Size): number =>
      onDisk.reduce((sum, one) => sum + one[unit] - (this.#kept.get(one.name)?.[unit] ?? 0), 0);
    const growth = { bytes: growthOf("bytes"), files: growthOf("files") };
    const isNew = onDisk.some(({ name }) => !this.#kept.has(name));
    const lacking = lackingBytes(await statfs(diskOf(folder)), growth, isNew);
    if (lacking === Infinity) throw new NoMirror("its disk has too few free inodes");
    if (lacking > 0) throw new NoMirror(`its disk needs ${formatBytes(lacking)} more free space`);
  }

  /** Returns the folders that hold this node's mirrors. Several nodes may share an engine. */
  async #findPlaces(signal: AbortSignal): Promise<readonly string[]> {
    const { runtime, config } = this.#host;
    const { volumes } = runtime;
    if (this.#places !== undefined || volumes === undefined) return this.#places ?? [];
    // In a container, the host's programs can't reach skepd's data root.
    const places =
      volumes.root === "" ? [join(await realpath(config.dataRoot), "skep-mirrors")] : [];
    if (runtime.name !== "process") {
      const engineRoot = await reach(volumes.root, dirname(await volumes.basePath(signal)), signal);
      places.unshift(join(engineRoot, `skep-mirrors-${hashOf(config.dataRoot)}`));
    }
    this.#places = places;
    return places;
  }

  async #watch(): Promise<void> {
    const { logger, signal } = this.#host;
    for (const { name, user } of this.#kept.values()) {
      if (user === undefined && !this.#ordered.has(mirrorKey(name))) this.#drop(name);
    }
    // An engine that does not answer is reported as such, and is asked again here.
    await this.#findPlaces(signal).catch((error: unknown) => {
      logger.debug({ error: messageOf(error) }, "cannot look for old mirrors yet");
    });
    await this.#deleteLeftovers();
    for (const { name, folder } of [...this.#kept.values()].sort((a, b) => b.bytes - a.bytes)) {
      if (!isCrowded(await statfs(diskOf(folder)))) continue;
      logger.info({ volume: name }, "a mirror gives way, because its disk fills");
      this.#drop(name, new NoMirror("its disk has too little free space"));
      await this.#deleteLeftovers();
    }
  }

  /** Does not wait for the answers, because a dead mount may hide a folder. */
  #checkSources(): void {
    const { clock, logger, signal } = this.#host;
    for (const kept of this.#kept.values()) {
      void bounded(clock, SOURCE_CHECK_MS, signal, (limit) => folderIdOf(kept.path, limit)).then(
        (id) => id !== kept.folderId && this.#kept.get(kept.name) === kept && this.#drop(kept.name),
        (error: unknown) => logger.debug({ error: messageOf(error) }, "cannot find a volume"),
      );
    }
  }

  /** @param reason goes into a notice, until the volume has a mirror again */
  #drop(name: string, reason?: NoMirror): void {
    this.#kept.get(name)?.user?.abort(reason ?? new NoMirror("the volume is gone"));
    this.#hasLeftovers ||= this.#kept.has(name);
    this.#forget(name);
    const key = mirrorKey(name);
    if (reason && this.#ordered.has(key)) this.#topic.report(key, { reason: reason.message });
  }

  #forget(name: string): void {
    const kept = this.#kept.get(name);
    if (kept !== undefined) SPARE_COPIES.delete(kept);
    this.#kept.delete(name);
  }

  #deleteLeftovers(): Promise<void> {
    return this.#changes.run(async () => {
      if (!this.#hasLeftovers || this.#places === undefined) return;
      this.#hasLeftovers = false;
      try {
        const kept = new Set([...this.#kept.values()].map(({ folder }) => folder));
        for (const place of this.#places.filter((one) => existsSync(one))) {
          const folders = (await readdir(place)).map((name) => join(place, name));
          const unused = folders.filter((folder) => !kept.has(folder));
          await deleteFolders(unused.length === folders.length ? [place] : unused);
        }
      } catch (error) {
        this.#hasLeftovers = true;
        throw error;
      }
    });
  }
}

function diskOf(folder: string): string {
  return dirname(dirname(folder));
}

/** du exits with 1 if a file vanishes. */
async function sizeOf(path: string, signal: AbortSignal): Promise<Size> {
  const total = async (unit: string): Promise<number> => {
    const words = ["du", "--summarize", "--one-file-system", unit, "--", path];
    const { stdout, stderr } = await runProgram(words, { signal, runsAs: "bulk" });
    if (stdout === "") throw new NoMirror(`its size is unknown: ${stderr}`);
    return Number.parseInt(stdout, 10);
  };
  return { bytes: await total("--block-size=1"), files: await total("--inodes") };
}

/** Only root can delete from a folder that is not writable. The deletion outlives a skepd that stops. */
const DELETE =
  'rm -rf --one-file-system -- "$@" || { chmod -R u+rwX -- "$@"; rm -rf --one-file-system -- "$@"; }';

async function deleteFolders(folders: readonly string[]): Promise<void> {
  const child = startProgram(["sh", "-c", DELETE, "sh", ...folders], {
    stdio: ["ignore", "ignore", "ignore"],
    runsAs: "task",
    detached: true,
    isOwned: true,
  });
  const code = await new Promise((resolve) => child.once("close", resolve));
  if (code !== 0) throw new Error(`rm can't delete ${folders.join(", ")}`);
}
