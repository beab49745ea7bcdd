/**
 * Elects the owner: the agent that programs the network host. A helper process holds a file lock
 * and ends with the agent, so that the next one takes over at once.
 */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Readable, Writable } from "node:stream";
import type { Clock } from "../../../../shared/clock.ts";
import type { Logger } from "../../../../shared/logger.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import { SHARED_FOLDER } from "../../shared-file-driver.ts";

const AGAIN_MS = 2000;
/** Longer than a waiting agent needs to get the lock. */
const SOON_MS = 200;
/** Exit status: the locked file was removed. */
const FILE_GONE = 3;

type Holder = ChildProcessByStdio<Writable, Readable, null>;

export interface OwnershipOptions {
  readonly networkHost: string;
  /** Set to own only a part of the host. */
  readonly name?: string;
  readonly folder?: string;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly onOwned: () => void;
  readonly onLost: () => void;
}

export class Ownership {
  readonly #options: OwnershipOptions;
  readonly #file: string;
  #holder: Holder | null = null;
  #owned = false;
  #closed = false;

  constructor(options: OwnershipOptions) {
    this.#options = options;
    // Version 0.2.0 locks a file of this name too, and may run beside this one.
    const { networkHost, name = "stack", folder = SHARED_FOLDER } = options;
    this.#file = join(folder, `${name}-${networkHost.split("/")[1] ?? "0"}.lock`);
    this.#wait();
  }

  get owned(): boolean {
    return this.#owned;
  }

  #wait(): void {
    const { networkHost, clock, logger, onOwned, onLost } = this.#options;
    const file = this.#file;
    mkdirSync(dirname(file), { recursive: true, mode: 0o711 });
    const holder = this.#hold([]);
    this.#holder = holder;
    holder.stdout.once("data", () => {
      if (this.#closed) return;
      this.#owned = true;
      logger.info({ networkHost }, "this agent manages the network host now");
      onOwned();
    });
    const over = (code: unknown): void => {
      if (this.#holder !== holder) return;
      const lost = this.#owned;
      if (lost) onLost();
      this.#owned = false;
      this.#holder = null;
      if (this.#closed) return;
      if (lost) logger.warn({ networkHost }, "lost the network host's lock");
      clock.after(code === FILE_GONE && !lost ? SOON_MS : AGAIN_MS, () => {
        if (!this.#closed && this.#holder === null) this.#wait();
      });
    };
    holder.on("exit", over);
    holder.on("error", over);
  }

  /** Prints "owned" when it has the lock, and holds it until its input ends. */
  #hold(flags: readonly string[]): Holder {
    // Descriptor 3 is the lock. A leaving owner may have removed its file.
    const script = `[ /proc/self/fd/3 -ef "$0" ] || exit ${FILE_GONE}; echo owned; exec cat > /dev/null`;
    const holder = spawn("flock", [...flags, this.#file, "sh", "-c", script, this.#file], {
      stdio: ["pipe", "pipe", "ignore"],
    });
    holder.stdin.on("error", () => {});
    return holder;
  }

  /** False: no other agent took over, so this one must clean up. */
  async handOver(): Promise<boolean> {
    const holder = this.#holder;
    if (!this.#owned || holder === null) return true;
    this.#closed = true;
    this.#owned = false;
    const ended = new Promise((resolve) => holder.once("exit", resolve));
    holder.stdin?.end();
    await ended;
    await sleep(this.#options.clock, SOON_MS);
    const again = this.#hold(["-n"]);
    this.#holder = again;
    this.#owned = await new Promise<boolean>((resolve) => {
      again.stdout.once("data", () => resolve(true));
      again.once("exit", () => resolve(false));
      again.once("error", () => resolve(false));
    });
    return !this.#owned;
  }

  leave(): void {
    if (this.#owned) rmSync(this.#file, { force: true });
    this.close();
  }

  close(): void {
    this.#closed = true;
    this.#owned = false;
    this.#holder?.stdin?.end();
    this.#holder?.kill();
  }
}
