/** Notices when somebody sets the machine's clock, after which change times can't be compared. */

/** A baseline begins this much before its pass, since files' times are coarser than the clock. */
export const MARGIN_MS = 2_000;
/** The margin covers a smaller step. */
const STEP_MS = 400;

export class ClockSteps {
  #offsetMs: number | undefined;
  #count = 0;

  /** Takes the wall clock and the monotonic clock, and returns how often the first has stepped. */
  observe(wallMs: number, monotonicMs: number): number {
    const offsetMs = wallMs - monotonicMs;
    this.#offsetMs ??= offsetMs;
    if (Math.abs(offsetMs - this.#offsetMs) > STEP_MS) {
      this.#offsetMs = offsetMs;
      this.#count++;
    }
    return this.#count;
  }
}
