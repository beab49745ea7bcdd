/**
 * Loaded into a process that is measured, before its own module: tells bench.ts how late the event
 * loop runs. Plain JavaScript, so that managers run as they are shipped, without a loader.
 * It only sends: a listener here would take messages that come before the manager listens.
 */
import { openSync, readSync } from "node:fs";
import { isMainThread } from "node:worker_threads";

const TICK_MS = 10;
const REPORTED_MS = 10;

let schedstat;
const line = Buffer.alloc(64);

/** The main thread's CPU time. The file begins with it, in nanoseconds. */
function cpuMs() {
  schedstat ??= openSync("/proc/thread-self/schedstat");
  return (
    Number.parseInt(line.toString("latin1", 0, readSync(schedstat, line, { position: 0 })), 10) /
    1e6
  );
}

if (isMainThread && process.send !== undefined) {
  let due = performance.now() + TICK_MS;
  let usedMs = cpuMs();
  const timer = setInterval(() => {
    const now = performance.now();
    const lateMs = now - due;
    due = now + TICK_MS;
    const usedBeforeMs = usedMs;
    usedMs = cpuMs();
    const busyMs = Math.min(lateMs, usedMs - usedBeforeMs);
    if (lateMs < REPORTED_MS || !process.connected) return;
    process.send?.({ kind: "probed", lateMs, busyMs }, () => {});
  }, TICK_MS);
  timer.unref();
}
