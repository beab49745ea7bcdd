/**
 * Loaded into a process that is measured, before its own module: tells bench.ts how late the event
 * loop runs. Plain JavaScript, so that managers run as they are shipped, without a loader.
 * It only sends: a listener here would take messages that come before the manager listens.
 */
import { isMainThread } from "node:worker_threads";

const TICK_MS = 10;
const REPORTED_MS = 10;

function cpuMs() {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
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
