/**
 * Says how many bytes may be on their way over a link. The kernel would queue megabytes on a slow
 * one. Keystrokes would wait behind those, and so would pings, whose timeout ends the connection.
 */
const HALF_LIFE_MS = 500;
const STEP_BYTES = 16 << 10;
/** HTTP/2's default. */
export const MIN_WINDOW_BYTES: number = 64 << 10;
const MAX_WINDOW_BYTES = 4 << 20;

export class LinkSpeed {
  readonly #nowMs: () => number;
  /** The bytes that have crossed the link, of which older ones count less. */
  #recentBytes = 0;
  #countedAtMs = 0;

  constructor(nowMs: () => number = () => performance.now()) {
    this.#nowMs = nowMs;
  }

  count(bytes: number): void {
    const nowMs = this.#nowMs();
    this.#recentBytes *= 0.5 ** ((nowMs - this.#countedAtMs) / HALF_LIFE_MS);
    this.#recentBytes += bytes;
    this.#countedAtMs = nowMs;
  }

  /**
   * What the link carried in about 0.7 s, as of the last `count`. A link carries one window in a
   * round trip, so the window grows wherever round trips are well below that time.
   */
  get windowBytes(): number {
    return clampWindow(Math.floor(this.#recentBytes / STEP_BYTES) * STEP_BYTES);
  }
}

export function clampWindow(bytes: number): number {
  return Math.min(MAX_WINDOW_BYTES, Math.max(MIN_WINDOW_BYTES, bytes));
}
