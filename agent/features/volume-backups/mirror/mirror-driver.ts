/** One volume's mirror: brings it up to date, and checks it. */
import { basename, join } from "node:path";
import type { Clock, Instant } from "../../../../shared/util/clock.ts";
import { ClusterError } from "../../../../shared/util/errors.ts";
import { watchActivity } from "../../../programs/activity-driver.ts";
import {
  isAboutAbsentFile,
  isAboutLiveChange,
  judge,
  type Outcome,
  SUMMARY,
} from "../../volume-moves/rsync/rsync-command.ts";
import type { Confined, Sandbox } from "../../volume-moves/rsync/sandbox-driver.ts";
import { findTime } from "../changed-files-driver.ts";
import { checkCommand, FILES, updateCommand } from "./scripts.ts";

/** The backup must do without mirrors. The message continues "because". */
export class NoMirror extends ClusterError {
  constructor(reason: string) {
    super("FAILED_PRECONDITION", reason);
  }
}

export interface MirrorHost {
  readonly clock: Clock;
  readonly sandbox: Sandbox;
  /** Precedes each path of the host. */
  readonly root: string;
  readonly onActive: (() => void) | undefined;
}

/** @param isStill true if no task writes the volume, so that no file may vanish */
export type Update = (isStill: boolean) => Promise<void>;

const LIVE_TRIES = 3;

/** A program that walks a volume may crash if a task replaces a folder at that moment. */
export async function despiteRaces<T>(walk: () => Promise<T>, signal: AbortSignal): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await walk();
    } catch (error) {
      if (tries === LIVE_TRIES || signal.aborted) throw error;
    }
  }
}

export class Mirror {
  /** The copy of the volume's folder. */
  readonly path: string;
  readonly #host: MirrorHost;
  readonly #folder: string;
  readonly #source: string;

  /** The paths are those by which skepd reaches the mirror's and the volume's folder. */
  constructor(host: MirrorHost, folder: string, source: string) {
    this.path = join(folder, FILES, basename(source));
    this.#host = host;
    this.#folder = folder;
    this.#source = source;
  }

  /**
   * Does all of an update that needs no pause, and returns the rest. The caller must abort
   * the signal when it is done.
   *
   * @param flushedMs when the last flush of the volume's file system began
   */
  async prepare(flushedMs: Instant, signal: AbortSignal): Promise<Update> {
    const command = updateCommand(basename(this.#source), findTime(flushedMs));
    const { stdin, stdout, ended } = this.#start(command, signal);
    await Promise.race([new Promise((resolve) => stdout.once("data", resolve)), ended]);
    return async (isStill) => {
      stdin.end("\n");
      requireSuccess(await ended, isStill, signal);
    };
  }

  /** Updates the mirror while tasks write the volume. */
  updateLive(flushedMs: Instant, signal: AbortSignal): Promise<void> {
    return despiteRaces(async () => (await this.prepare(flushedMs, signal))(false), signal);
  }

  /** restic can't tell if something has deleted files of the mirror before it came to them. */
  async check(signal: AbortSignal): Promise<void> {
    const { ended } = this.#start(checkCommand(basename(this.#source)), signal);
    requireSuccess(await ended, true, signal);
  }

  #start(command: readonly string[], signal: AbortSignal): Confined {
    const { clock, sandbox, root, onActive } = this.#host;
    const folders = {
      hostPath: this.#folder.slice(root.length),
      sourcePath: this.#source.slice(root.length),
    };
    const confined = sandbox.run(folders, "mirror", command, signal, isAboutRace);
    const pidOf = async (): Promise<number> => confined.pid ?? 0;
    return { ...confined, ended: watchActivity({ clock, pidOf, onActive }, confined.ended) };
  }
}

function isAboutRace(line: string): boolean {
  return isAboutLiveChange(line) || isAboutAbsentFile(line);
}

function requireSuccess(outcome: Outcome, isStill: boolean, signal: AbortSignal): void {
  signal.throwIfAborted();
  const { code, errors, harmless } = outcome;
  const isExcused = harmless > 0 && errors.every((line) => SUMMARY.test(line));
  if (code === 0 && isExcused && isStill) {
    throw new NoMirror("a process that Skep does not pause has removed files during the pause");
  }
  if (code === 0 && (isExcused || errors.length === 0)) return;
  const verdict = judge({ ...outcome, code: code || 1 }, true);
  throw new NoMirror(`its mirror has failed: ${"why" in verdict ? verdict.why : code}`);
}
