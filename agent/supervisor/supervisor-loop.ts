/**
 * Supervises one child, which is a process or a thread: it follows the child's readiness, counts
 * its crashes, starts it again after a pause, and stops it. The owner says how to launch the child.
 */
import type { Clock, Instant, Timer } from "../../shared/util/clock.ts";

/** A child is "resting" between a crash and its next start. */
export type ChildPhase = "absent" | "starting" | "up" | "stopping" | "resting";

export interface Child {
  /** Asks the child to finish its work and exit. */
  askToStop(): void;
  /** Ends a child that has not exited in time. */
  kill(): void;
}

/** A child reports through these functions, but never before its launch has returned. */
export interface ChildEvents<Exit> {
  ready(): void;
  /** Only the first call counts, so a child may report both an error and its exit. */
  exited(exit: Exit): void;
}

export type Launch<Running, Exit> = (events: ChildEvents<Exit>) => Running;

export interface SupervisorOptions<Exit> {
  readonly clock: Clock;
  /**
   * Returns the pause before the next start, or undefined if the child has ended for good. The
   * first crash counts as 1.
   */
  readonly restartDelayMs: (crashesInARow: number, exit: Exit) => number | undefined;
  /** Called after the phase has changed. `delayMs` is undefined unless the exit was a crash. */
  readonly onExit?: (exit: Exit, delayMs: number | undefined) => void;
}

/** A crash of a child that has run this long counts as the first one. */
const WELL_AFTER_MS = 60_000;

interface Run<Running> {
  readonly child: Running;
  readonly exited: Promise<void>;
}

export class Supervisor<Running extends Child, Exit> {
  readonly #options: SupervisorOptions<Exit>;
  #phase: ChildPhase = "absent";
  #run: Run<Running> | undefined;
  #crashes = 0;
  #restartAt: Instant = 0;
  /** Set if the supervisor restarts the child by itself. */
  #relaunch: (() => void) | undefined;
  #restart: Timer | undefined;

  constructor(options: SupervisorOptions<Exit>) {
    this.#options = options;
  }

  get phase(): ChildPhase {
    return this.#phase;
  }

  /** The end of a resting child's pause. */
  get restartAt(): Instant {
    return this.#restartAt;
  }

  /** Undefined while the child is absent or resting. */
  get child(): Running | undefined {
    return this.#run?.child;
  }

  /**
   * Starts the child once. After a crash, the caller must start it again at `restartAt`. This suits
   * a child whose next start needs a decision. Throws what `launch` throws.
   */
  start(launch: Launch<Running, Exit>): Running {
    this.#cancelRestart();
    return this.#launch(launch);
  }

  /**
   * Starts the child, and starts it again after each crash. Throws what the first `launch` throws.
   * If a later one throws, that counts as a crash, whose exit `exitOf` describes.
   */
  keep(launch: Launch<Running, Exit>, exitOf: (error: unknown) => Exit): void {
    this.start(launch);
    this.#relaunch = () => {
      try {
        this.#launch(launch);
      } catch (error) {
        this.#afterExit(exitOf(error), 0);
      }
    };
  }

  /**
   * Cancels a restart, asks the child to stop, and kills it after `graceMs`. Resolves when the
   * child has exited. The caller may start the next child before that.
   */
  async stop(graceMs: number): Promise<void> {
    this.#cancelRestart();
    const run = this.#run;
    this.#phase = run === undefined ? "absent" : "stopping";
    if (run === undefined) return;
    const timer = this.#options.clock.after(graceMs, () => run.child.kill());
    run.child.askToStop();
    await run.exited;
    timer.cancel();
  }

  /** Ends the supervision and returns the child, which keeps running. */
  release(): Running | undefined {
    this.#cancelRestart();
    const child = this.child;
    this.#run = undefined;
    this.#phase = "absent";
    return child;
  }

  #launch(launch: Launch<Running, Exit>): Running {
    const { clock } = this.#options;
    const startedAt = clock.now();
    const { promise: exited, resolve: markExited } = Promise.withResolvers<void>();
    const child = launch({
      ready: () => {
        if (this.#run === run && this.#phase === "starting") this.#phase = "up";
      },
      exited: (exit) => {
        markExited();
        // The exit of a released or replaced child says nothing about the present one.
        if (this.#run === run) this.#afterExit(exit, clock.now() - startedAt);
      },
    });
    const run: Run<Running> = { child, exited };
    this.#run = run;
    this.#phase = "starting";
    return child;
  }

  #afterExit(exit: Exit, ranMs: number): void {
    const { clock, restartDelayMs, onExit } = this.#options;
    const crashes = ranMs >= WELL_AFTER_MS ? 1 : this.#crashes + 1;
    const delayMs = this.#phase === "stopping" ? undefined : restartDelayMs(crashes, exit);
    this.#run = undefined;
    if (delayMs === undefined) {
      this.#crashes = 0;
      this.#phase = "absent";
    } else {
      this.#crashes = crashes;
      this.#phase = "resting";
      this.#restartAt = clock.now() + delayMs;
      if (this.#relaunch !== undefined) this.#restart = clock.after(delayMs, this.#relaunch);
    }
    onExit?.(exit, delayMs);
  }

  #cancelRestart(): void {
    this.#restart?.cancel();
    this.#relaunch = undefined;
  }
}
