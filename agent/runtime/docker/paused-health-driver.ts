/** Keeps a pause from making a task unhealthy (paused-health.ts), and still finds a real sickness. */
import type { Clock, Timer } from "../../../shared/util/clock.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { EngineContainer } from "../../engine/engine-types.ts";
import type { Pauses } from "../pause/pauses.ts";
import type { Observed, RuntimeEvent } from "../runtime.ts";
import { healthBehindPause } from "./paused-health.ts";

type Listener = (event: RuntimeEvent) => void;

const LOOK_AGAIN_MS = 2_000;
/** A probe that a pause has held up reports within this time after the pause. */
const LATE_PROBE_MS = 10_000;

export class PausedHealth {
  readonly #pauses: Pauses;
  readonly #clock: Clock;
  readonly #listeners = new Set<Listener>();
  readonly #timers = new Map<TaskId, Timer>();

  constructor(pauses: Pauses, clock: Clock) {
    this.#pauses = pauses;
    this.#clock = clock;
  }

  correct(observed: Observed, container: EngineContainer): Observed {
    const { taskId } = observed;
    const health = healthBehindPause(container, (ms) => this.#pauses.wasPausedSince(taskId, ms));
    if (health === undefined) return observed;
    // The engine sends no event when a container that it calls unhealthy fails its probes.
    if (container.State.Status === "running") this.#lookAgain(taskId);
    return { ...observed, health };
  }

  #lookAgain(taskId: TaskId): void {
    if (this.#listeners.size === 0 || this.#timers.has(taskId)) return;
    const timer = this.#clock.after(LOOK_AGAIN_MS, () => {
      this.#timers.delete(taskId);
      for (const listener of this.#listeners) listener({ kind: "changed", taskId });
    });
    this.#timers.set(taskId, timer);
  }

  /** Passes the engine's events on. A bad probe near a pause only makes the listener look again. */
  watch(
    watchEngine: (listener: Listener) => { close(): void },
    listener: Listener,
  ): { close(): void } {
    this.#listeners.add(listener);
    const engine = watchEngine((event) => {
      const isDoubtful =
        event.kind === "health" &&
        event.status === "unhealthy" &&
        this.#pauses.wasPausedSince(event.taskId, this.#clock.now() - LATE_PROBE_MS);
      listener(isDoubtful ? { kind: "changed", taskId: event.taskId } : event);
    });
    const close = (): void => {
      engine.close();
      this.#listeners.delete(listener);
      if (this.#listeners.size > 0) return;
      for (const timer of this.#timers.values()) timer.cancel();
      this.#timers.clear();
    };
    return { close };
  }
}
