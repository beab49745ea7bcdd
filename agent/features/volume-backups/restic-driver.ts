/**
 * Runs restic on one repository.
 *
 * INVARIANT: secrets reach restic only in its environment and in unnamed files, and no error that
 * leaves this file quotes one.
 */

import { existsSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { hostname, uptime } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { Readable, type Writable } from "node:stream";
import {
  type RepositoryAccess,
  withoutSecrets,
} from "../../../shared/features/volume-backups/repository.ts";
import { hostRoot } from "../../../shared/node/host-root.ts";
import { AFTER_KILL_MS, outputOf } from "../../../shared/node/programs/run.ts";
import { startProgram } from "../../../shared/node/programs/start.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import type { Clock } from "../../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import { awaitAnswer, lookAt } from "../../paths/look-driver.ts";
import { watchActivity } from "../../programs/activity-driver.ts";
import { explainKill } from "../../programs/killed.ts";
import { bootName, killGroup } from "../../runtime/process/task-folder-driver.ts";
import {
  complaintIn,
  explain,
  isRetry,
  type Listing,
  listingOf,
  parseVersion,
  type ResticSnapshot,
  type Trouble,
  troubleIn,
  withNotesApplied,
} from "./restic-output.ts";
import { SecretFiles } from "./secret-files-driver.ts";

export interface ResticHost {
  readonly config: { readonly dataRoot: string };
  readonly clock: Clock;
  /** Hears of each sign that the work advances. */
  readonly onActive?: () => void;
  /** Hears of a repository's folder that does not answer, and then undefined when it does. */
  readonly onWait?: (reason: string | undefined) => void;
  /** Hears what restic has complained of in a call that has succeeded. It quotes no secret. */
  readonly onWarning?: (warning: string) => void;
}

export interface ResticCall {
  readonly cwd?: string;
  /** Becomes restic's standard input. If it fails, restic is ended before it sees the input's end. */
  readonly input?: AsyncIterable<Uint8Array>;
  /** restic is ended after this time without a sign of progress. */
  readonly patienceMs: number;
  /** Gets each line of standard output, and returns true for a sign of progress. */
  readonly onLine?: (line: string) => boolean;
  /** Gets standard output as it is, in place of `onLine`. */
  readonly onBytes?: (bytes: Buffer) => void;
  /** Gets standard output at its own pace, in place of `onLine`. The caller ends it. */
  readonly output?: Writable;
  /** Hears every second that restic computes, reads or writes, and so does not wait for its storage. */
  readonly onBusy?: (() => void) | undefined;
  /** True if the exit is no failure, although its code is not 0. */
  readonly accepts?: (code: number, complaints: readonly string[]) => boolean;
  /** restic would try an unreachable storage for a quarter of an hour. */
  readonly maxRetries?: number;
}

export class ResticError extends ClusterError {
  /** What restic has complained of. Undefined if the error is not from its output. */
  readonly trouble: Trouble | undefined;

  constructor(message: string, trouble?: Trouble) {
    super("FAILED_PRECONDITION", message);
    this.trouble = trouble;
  }
}

const OLDEST_VERSION = 14;
/** restic needs a moment to remove its lock. */
const KILL_AFTER_MS = 5_000;
const LOCK_LIFE_MS = 30 * 60_000;
const MAX_COMPLAINTS = 1_000;
export const FEW_RETRIES = 3;
export const SHORT_CALL: ResticCall = { patienceMs: 120_000, maxRetries: FEW_RETRIES };

export class Restic {
  /** As `parseVersion` returns it. */
  readonly version: number;
  readonly #host: ResticHost;
  readonly #access: RepositoryAccess;

  private constructor(host: ResticHost, access: RepositoryAccess, version: number) {
    this.#host = host;
    this.#access = access;
    this.version = version;
  }

  /** Throws if the node lacks a program that the repository needs. */
  static async open(host: ResticHost, access: RepositoryAccess): Promise<Restic> {
    const version = parseVersion(await versionOf(["restic", "version"], "restic"));
    if (version < OLDEST_VERSION) {
      throw new ResticError(`its restic is older than 0.${OLDEST_VERSION}. Install a newer one`);
    }
    if (access.ssh !== undefined) await versionOf(["ssh", "-V"], "openssh-client");
    const root = access.location.startsWith("/") ? hostRoot() : "";
    return new Restic(host, { ...access, location: root + access.location }, version);
  }

  async list(signal: AbortSignal): Promise<Listing> {
    return listingOf(await this.snapshots(signal));
  }

  async snapshots(signal: AbortSignal): Promise<readonly ResticSnapshot[]> {
    const lines = await this.#linesOf(["snapshots", "--json"], signal);
    return withNotesApplied(
      JSON.parse(lines.findLast((line) => line.startsWith("[")) ?? "null") ?? [],
    );
  }

  /**
   * Removes the locks of processes that have died. restic knows that only of this machine's, and
   * takes the others for live until they are 30 minutes old. It does the same with a lock from
   * before this machine's boot, if another process has got its pid.
   */
  async unlock(deadHosts: readonly string[], signal: AbortSignal): Promise<void> {
    const upMs = uptime() * 1000;
    const bootedMs = this.#host.clock.now() - upMs;
    const mayBeDead = deadHosts.length > 0 || upMs < LOCK_LIFE_MS;
    const ids = mayBeDead ? await this.#linesOf(["list", "locks"], signal) : [];
    if (mayBeDead && ids.length === 0) return;
    let areDead = ids.length > 0;
    for (const id of ids) {
      // A live process may just have removed its lock. Any other fault fails the call below.
      const lines = await this.#linesOf(["cat", "lock", id], signal).catch(() => ["{}"]);
      const lock = JSON.parse(lines.join("\n"));
      const isOfEarlierBoot = lock.hostname === hostname() && Date.parse(lock.time) < bootedMs;
      areDead &&= isOfEarlierBoot || deadHosts.includes(lock.hostname);
    }
    await this.run(areDead ? ["unlock", "--remove-all"] : ["unlock"], SHORT_CALL, signal);
  }

  /** Takes no lock, so that it works with read-only keys and beside a backup. */
  async #linesOf(args: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
    const lines: string[] = [];
    const onLine = (line: string): boolean => lines.push(line) > 0;
    await this.run([...args, "--quiet", "--no-lock"], { ...SHORT_CALL, onLine }, signal);
    return lines;
  }

  /** Settles only after restic has ended, or was killed and hangs in the kernel. */
  async run(args: readonly string[], call: ResticCall, signal: AbortSignal): Promise<void> {
    await this.#awaitFolder(signal);
    const files = new SecretFiles();
    try {
      const { flags, env } = await files.offer(this.#access);
      const cache = ["--cache-dir", await cacheFolder(this.#host.config.dataRoot)];
      signal.throwIfAborted();
      await this.#spawn([...cache, ...flags, ...args], env, call, signal);
    } finally {
      await files.close();
    }
  }

  /** restic would hang on a dead mount without a word, and might never end. */
  async #awaitFolder(signal: AbortSignal): Promise<void> {
    const { clock, onWait = () => {} } = this.#host;
    const { location } = this.#access;
    if (!location.startsWith("/")) return;
    const root = hostRoot();
    const path = location.slice(root.length);
    await bounded(clock, SHORT_CALL.patienceMs, signal, async (bound) => {
      await awaitAnswer(clock, path, lookAt({ root, path }, bound), onWait);
      signal.throwIfAborted();
      if (bound.aborted)
        throw new ResticError(`the repository ${path} does not answer. Check its mount`);
    });
  }

  async #spawn(
    args: readonly string[],
    env: Readonly<Record<string, string>>,
    {
      cwd = "/",
      input,
      patienceMs,
      onLine,
      onBytes,
      output,
      onBusy,
      accepts,
      maxRetries = Infinity,
    }: ResticCall,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, onActive, onWarning } = this.#host;
    // The kernel ends restic when skepd dies.
    const child = startProgram(["setpriv", "--pdeathsig", "KILL", "restic", ...args], {
      cwd,
      detached: true,
      env: { ...env, PATH: process.env["PATH"], PWD: cwd, TZ: "UTC", RESTIC_PROGRESS_FPS: "2" },
      stdio: ["pipe", "pipe", "pipe"],
      runsAs: "bulk",
      isOwned: true,
    });
    const complaints: string[] = [];
    let isEnding = false;
    const { promise: closed, resolve } = Promise.withResolvers<number | null>();
    child.once("close", resolve);
    const abandon = (): void => resolve(null);
    let timer = clock.after(patienceMs, giveUp);
    function end(): void {
      if (isEnding) return;
      isEnding = true;
      child.kill("SIGINT");
      timer.cancel();
      timer = clock.after(KILL_AFTER_MS, () => {
        killGroup(child.pid);
        timer = clock.after(AFTER_KILL_MS, abandon);
      });
    }
    function giveUp(): void {
      complaints.push(`it made no progress for ${patienceMs / 60_000} minutes`);
      end();
    }
    function advance(): void {
      if (isEnding) return;
      onActive?.();
      timer.cancel();
      timer = clock.after(patienceMs, giveUp);
    }
    if (output !== undefined) child.stdout.on("data", advance).pipe(output, { end: false });
    else if (onBytes !== undefined) child.stdout.on("data", onBytes).on("data", advance);
    else createInterface(child.stdout).on("line", (line) => onLine?.(line) !== false && advance());
    createInterface(child.stderr).on("line", (line) => {
      if (isEnding || line.trim() === "") return;
      if (complaints.push(complaintIn(line)) > MAX_COMPLAINTS) complaints.shift();
      if (complaints.filter(isRetry).length >= maxRetries) end();
    });
    child.once("error", (error) => complaints.push(error.message));
    feed(input, child.stdin, (error) => {
      complaints.push(`its input has failed: ${messageOf(error)}`);
      end();
    });
    // An ssh that outlives restic would keep the pipes open.
    child.once("exit", () => killGroup(child.pid));
    signal.addEventListener("abort", end, { once: true });
    const watch = { clock, pidOf: async () => child.pid ?? 0 };
    const watched = watchActivity({ ...watch, onActive: onBusy, isClose: true }, closed);
    const code = await watchActivity({ ...watch, onActive }, watched);
    signal.removeEventListener("abort", end);
    timer.cancel();
    signal.throwIfAborted();
    if (!isEnding && (code === 0 || (code !== null && accepts?.(code, complaints)))) {
      for (const text of complaints) onWarning?.(withoutSecrets(text, this.#access));
      return;
    }
    if (!isEnding && child.signalCode !== null)
      throw new ResticError(explainKill("restic", child.signalCode));
    if (complaints.length === 0) complaints.push(`it exited with code ${code}, and gave no reason`);
    const hidden = complaints.map((text) => withoutSecrets(text, this.#access));
    const trouble = troubleIn(complaints);
    const text = explain(trouble === "other" ? hidden : complaints, this.#access.location);
    throw new ResticError(text, trouble);
  }
}

/** restic does not sync its cache, and may fail on a torn file there. So each boot has its own. */
async function cacheFolder(dataRoot: string): Promise<string> {
  const folder = join(dataRoot, "restic-cache");
  const own = bootName();
  for (const name of existsSync(folder) ? await readdir(folder) : []) {
    if (name !== own) await rm(join(folder, name), { recursive: true, force: true });
  }
  return join(folder, own);
}

function feed(input: ResticCall["input"], to: Writable, onError: (error: unknown) => void): void {
  const source = Readable.from(input ?? [], { objectMode: false }).on("error", onError);
  // A restic that ends early says why in its own words.
  to.on("error", () => source.destroy()).once("close", () => source.destroy());
  source.pipe(to);
}

async function versionOf(words: readonly string[], from: string): Promise<string> {
  try {
    return await outputOf(words, { limitMs: SHORT_CALL.patienceMs });
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    throw new ResticError(
      `${words[0]} is not installed. Install it, as with \`apt install ${from}\``,
    );
  }
}
