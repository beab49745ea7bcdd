/** The threads on which Node.js works on files, looks up names and compresses. */
import { access } from "node:fs/promises";

const VARIABLE = "UV_THREADPOOL_SIZE";
const THREADS = 32;

/**
 * Each write to a disk that hangs holds a thread, and Node.js has only four. libuv reads the
 * variable at the pool's first use, so call this before any other work. For the same reason the
 * programs in cli/bin are CommonJS: Node.js reads an ES module on these threads.
 */
export async function enlargeThreadPool(): Promise<void> {
  if (process.env[VARIABLE] !== undefined) return;
  process.env[VARIABLE] = `${THREADS}`;
  await awaitFreeThread();
  // Children must not inherit the variable.
  delete process.env[VARIABLE];
}

/** Resolves when all earlier calls on files have got a thread. */
export function awaitFreeThread(): Promise<void> {
  return access("/");
}
