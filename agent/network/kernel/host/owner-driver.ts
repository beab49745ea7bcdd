/**
 * Elects the owner: the agent that programs the network host. A helper process holds a file lock
 * and ends with the agent, so that the next one takes over at once.
 */
import { mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { startProgram } from "../../../../shared/node/programs/start.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import type { Clock } from "../../../../shared/util/clock.ts";
import { messageOf } from "../../../../shared/util/errors.ts";
import type { Logger } from "../../../../shared/util/logger.ts";
import { type Child, type ChildEvents, Supervisor } from "../../../supervisor/supervisor-loop.ts";
import { SHARED_FOLDER } from "../../shared-file-driver.ts";

const AGAIN_MS = 2000;
/** This pause is longer than a waiting agent needs to get the lock. */
const SOON_MS = 200;
/** The helper exits with this status if the locked file was removed. */
const FILE_GONE = 3;
const STOP_GRACE_MS = 5_000;

/** The holder's exit status. It is null after a signal, and if the holder could not start. */
type ExitCode = number | null;

export interface OwnershipOptions {
  readonly networkHost: string;
  /** The name selects another lock, for an agent that owns only a part of the host. */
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
  readonly #holder: Supervisor<Child, ExitCode>;
  #owned = false;
  /** True once this agent has stopped waiting for the lock. */
  #closed = false;

  constructor(options: OwnershipOptions) {
    this.#options = options;
    // The name never changes, because the skepd of another release may run beside this one.
    const { networkHost, name = "stack", folder = SHARED_FOLDER, clock, logger } = options;
    this.#file = join(folder, `${name}-${networkHost.split("/")[1] ?? "0"}.lock`);
    this.#holder = new Supervisor({
      clock,
      restartDelayMs: (_crashes, code) => (code === FILE_GONE && !this.#owned ? SOON_MS : AGAIN_MS),
      onExit: () => this.#lose(),
    });
    this.#holder.keep(
      (events) => this.#wait(events),
      (error) => {
        logger.error({ networkHost, err: messageOf(error) }, "cannot lock the network host");
        return null;
      },
    );
  }

  get owned(): boolean {
    return this.#owned;
  }

  #wait({ ready, exited }: ChildEvents<ExitCode>): Child {
    const { networkHost, logger, onOwned } = this.#options;
    mkdirSync(dirname(this.#file), { recursive: true, mode: 0o711 });
    const gain = (): void => {
      if (this.#closed) return;
      ready();
      this.#owned = true;
      logger.info({ networkHost }, "this agent manages the network host now");
      onOwned();
    };
    return this.#hold([], { ready: gain, exited });
  }

  #lose(): void {
    if (!this.#owned || this.#closed) return;
    const { networkHost, logger, onLost } = this.#options;
    onLost();
    this.#owned = false;
    logger.warn({ networkHost }, "lost the network host's lock");
  }

  /** Starts a holder, which is ready when it has the lock, and holds it until its input ends. */
  #hold(flags: readonly string[], events: ChildEvents<ExitCode>): Child {
    // Descriptor 3 is the locked file. The script checks that no leaving owner has removed it.
    const script = `[ /proc/self/fd/3 -ef "$0" ] || exit ${FILE_GONE}; echo owned; exec cat > /dev/null`;
    const holder = startProgram(["flock", ...flags, this.#file, "sh", "-c", script, this.#file], {
      stdio: ["pipe", "pipe", "ignore"],
      isOwned: true,
    });
    holder.stdout.once("data", () => events.ready());
    holder.on("exit", (code) => events.exited(code));
    holder.on("error", () => events.exited(null));
    return { askToStop: () => holder.stdin.end(), kill: () => holder.kill() };
  }

  /** Returns false if no other agent took over, so that this one must clean up. */
  async handOver(): Promise<boolean> {
    if (!this.#owned) return true;
    this.#closed = true;
    this.#owned = false;
    await this.#holder.stop(STOP_GRACE_MS);
    await sleep(this.#options.clock, SOON_MS);
    this.#owned = await new Promise<boolean>((resolve) => {
      this.#holder.start((events) =>
        this.#hold(["-n"], {
          ready: () => resolve(true),
          exited: (code) => {
            events.exited(code);
            resolve(false);
          },
        }),
      );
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
    const holder = this.#holder.release();
    holder?.askToStop();
    // A holder that still waits for the lock does not read its input.
    holder?.kill();
  }
}
