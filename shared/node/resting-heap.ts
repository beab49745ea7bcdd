/**
 * Gives a resting process's unused heap back to the system. V8 does that only after further
 * collections, and a process at rest allocates too little to cause them.
 */

import { performance } from "node:perf_hooks";
import { getHeapStatistics } from "node:v8";
import * as vm from "node:vm";
import { untilTick } from "../util/clock.ts";
import { messageOf } from "../util/errors.ts";
import type { Logger } from "../util/logger.ts";
import { systemClock } from "./clock.ts";

const MIB = 2 ** 20;
const LOOK_MS = 5_000;
/** A deploy has pauses, and should not find its code gone after each. */
const QUIET_LOOKS = 5;
const QUIET_UTILIZATION = 0.1;
/** Under a light, steady load the heap soon grows again. */
const AFTER_COMPACTION_MS = 120_000;
/** A compaction stops the thread for about 3 ms a MiB. V8 tends larger heaps by itself. */
const MAX_USED_BYTES = 64 * MIB;
const MIN_GROWTH_BYTES = 4 * MIB;
/** V8 drops the bytecode of a function that has not run during this many full collections. */
const BYTECODE_LIFE = 6;

export interface HeapLook {
  /** For how many looks in a row the thread has been quiet. */
  readonly quietLooks: number;
  readonly usedBytes: number;
  readonly residentBytes: number;
  /** What was resident after the last compaction. Undefined before the first. */
  readonly compactedBytes: number | undefined;
}

export function shouldCompact(look: HeapLook, growthBytes: number = MIN_GROWTH_BYTES): boolean {
  const { quietLooks, usedBytes, residentBytes, compactedBytes = 0 } = look;
  const hasGrown = residentBytes >= compactedBytes + growthBytes;
  return quietLooks >= QUIET_LOOKS && usedBytes <= MAX_USED_BYTES && hasGrown;
}

/**
 * Watches the calling thread for the rest of its life, but does not keep the thread alive.
 *
 * @param growthBytes less than this since the last compaction is not worth another
 */
export function compactHeapAtRest(
  logger: Pick<Logger, "debug" | "info">,
  growthBytes: number = MIN_GROWTH_BYTES,
): void {
  let quietLooks = 0;
  let compactedBytes: number | undefined;
  const look = async (utilization: number): Promise<void> => {
    quietLooks = utilization < QUIET_UTILIZATION ? quietLooks + 1 : 0;
    const { used_heap_size: usedBytes, total_physical_size: residentBytes } = getHeapStatistics();
    if (!shouldCompact({ quietLooks, usedBytes, residentBytes, compactedBytes }, growthBytes)) {
      return lookAfter(LOOK_MS);
    }
    if (compactedBytes === undefined) await dropUnusedBytecode();
    await compactHeap();
    compactedBytes = getHeapStatistics().total_physical_size;
    quietLooks = 0;
    logger.debug({ residentBytes, compactedBytes }, "compacted the heap");
    lookAfter(AFTER_COMPACTION_MS);
    try {
      trimAllocator();
    } catch (error) {
      logger.debug({ reason: messageOf(error) }, "the C library keeps its free memory");
    }
  };
  const lookAfter = (delayMs: number): void => {
    const before = performance.eventLoopUtilization();
    setTimeout(
      () => {
        look(performance.eventLoopUtilization(before).utilization).catch((error: unknown) => {
          logger.info({ reason: messageOf(error) }, "this Node.js cannot compact its heap at rest");
        });
      },
      untilTick(systemClock, delayMs),
    ).unref();
  };
  lookAfter(LOOK_MS);
}

/**
 * A program starts with the bytecode of all its functions (code-cache.ts), and most never run. V8
 * compiles a dropped function again when it is called. Forced collections don't age bytecode, but
 * those of a measurement do, and they run in small steps.
 */
export async function dropUnusedBytecode(): Promise<void> {
  for (let age = 0; age < BYTECODE_LIFE; age++) {
    await silently(() => vm.measureMemory({ execution: "eager" }));
  }
}

/** Node would write into the log that a function is experimental. */
function silently<Result>(call: () => Result): Result {
  const { emitWarning } = process;
  process.emitWarning = () => {};
  try {
    return call();
  } finally {
    process.emitWarning = emitWarning;
  }
}

/**
 * Moves the live objects together, and shrinks the young generation, which grows again under load.
 * The session is inside the process and opens no port. `gc()` would need a flag of V8, and other
 * flags make the bytecode caches useless, Node's own too.
 */
export async function compactHeap(): Promise<void> {
  // Here, because Node.js can be built without the inspector.
  const { Session } = await import("node:inspector/promises");
  const session = new Session();
  session.connect();
  try {
    await session.post("HeapProfiler.collectGarbage");
  } finally {
    // V8 holds a lock while it answers, and a disconnect needs that lock.
    await new Promise((resolve) => setImmediate(resolve));
    session.disconnect();
  }
}

/**
 * Gives back the free pages of `malloc`, which holds buffers, TLS and the compilers' memory. glibc
 * by itself returns only those at the end of an arena. Throws with another C library.
 */
export function trimAllocator(): void {
  const ffi = silently(() => process.getBuiltinModule("node:ffi"));
  using libc = ffi.dlopen(null, { malloc_trim: { arguments: ["u64"], return: "i32" } });
  libc.functions.malloc_trim(0n);
}
