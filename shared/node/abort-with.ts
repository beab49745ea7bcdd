import { setMaxListeners } from "node:events";
import type { Writable } from "node:stream";
import { ClusterError } from "../util/errors.ts";

/**
 * For a series of commands or engine calls. Each has its own time limit, and one for them all would
 * end a series that is slow but advances.
 */
export const NEVER: AbortSignal = new AbortController().signal;

/**
 * Aborts `controller` with the first of `sources`. Every user must abort it in the end, which ends
 * this.
 *
 * Not `AbortSignal.any`: while its sources live, its signal is not collected if it has a listener,
 * nor is anything that the listener refers to.
 */
export function abortWith(controller: AbortController, sources: readonly AbortSignal[]): void {
  for (const source of sources) {
    const forward = (): void => controller.abort(source.reason);
    if (source.aborted) forward();
    if (controller.signal.aborted) return;
    setMaxListeners(0, source);
    source.addEventListener("abort", forward, { once: true });
    const stop = (): void => source.removeEventListener("abort", forward);
    controller.signal.addEventListener("abort", stop, { once: true });
  }
}

/** Runs `work` with a signal that aborts with the first of `sources`, and after the work. */
export async function duringAll<T>(
  sources: readonly AbortSignal[],
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  const end = new AbortController();
  abortWith(end, sources);
  try {
    return await work(end.signal);
  } finally {
    end.abort();
  }
}

/** Returns a signal that aborts when a response or a socket closes. `who` is like "the client". */
export function untilClosed(connection: Pick<Writable, "once">, who: string): AbortSignal {
  const gone = new AbortController();
  connection.once("close", () => gone.abort(new ClusterError("CANCELLED", `${who} disconnected`)));
  return gone.signal;
}
