import { randomBytes } from "node:crypto";
import type { Clock } from "../util/clock.ts";
import type { Rng } from "../util/rng.ts";
import { rngFrom } from "../util/rng.ts";

// setTimeout turns longer delays into 1 ms.
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

export const systemClock: Clock = {
  now: () => Date.now(),
  // Node's timers count whole milliseconds of this clock, in all processes of a machine.
  uptimeMs: () => Number(process.hrtime.bigint() / 1_000_000n),
  after(delayMs, fire) {
    // setTimeout waits a millisecond at least, and a task's status passes several such waits.
    if (delayMs <= 0) {
      const handle = setImmediate(fire);
      return { cancel: () => clearImmediate(handle) };
    }
    const handle = setTimeout(fire, Math.min(delayMs, MAX_TIMEOUT_MS));
    return { cancel: () => clearTimeout(handle) };
  },
};

export function systemRng(): Rng {
  const pool = new Uint32Array(1024);
  let used = pool.length;
  return rngFrom(() => {
    if (used === pool.length) {
      pool.set(new Uint32Array(new Uint8Array(randomBytes(pool.byteLength)).buffer));
      used = 0;
    }
    return pool[used++] ?? 0;
  });
}
