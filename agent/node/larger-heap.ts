/** Lets a manager that ran out of heap start again, so that it can take the write that helps. */
import type { ProcessMemory } from "../../shared/node/process-memory.ts";

/**
 * Returns the heap in MiB for the next start: half of the memory, which leaves room for the
 * manager's other threads. Undefined for the usual heap. Node.js aborts when its heap is full.
 * @param usual skepd's own limits, which a manager inherits
 */
export function largerHeapMib(signal: string | null, usual: ProcessMemory): number | undefined {
  const bytes = usual.totalBytes / 2;
  return signal === "SIGABRT" && bytes > usual.heapBytes ? Math.floor(bytes / 2 ** 20) : undefined;
}
