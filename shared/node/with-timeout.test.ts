import { getEventListeners, once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { withTimeout } from "./with-timeout.ts";

setFlagsFromString("--expose-gc");
const collect = runInNewContext("gc") as () => void;

test("the timeout fires even after garbage collection", async () => {
  // Garbage collection may spare one.
  const fired = Array.from({ length: 20 }, () => {
    const signal = withTimeout(new AbortController().signal, 200);
    return new Promise((resolve) => signal.addEventListener("abort", resolve, { once: true }));
  });
  await new Promise((resolve) => setImmediate(resolve));
  collect();
  // Keeps the process alive.
  const bound = AbortSignal.timeout(10_000);
  const late = once(bound, "abort").then(() => "late");
  expect(await Promise.race([Promise.all(fired).then(() => "fired"), late])).toBe("fired");
});

test("aborts with the parent signal's reason", () => {
  const controller = new AbortController();
  const signal = withTimeout(controller.signal, 60_000);
  controller.abort(new Error("enough"));
  expect(signal.aborted).toBe(true);
  expect(signal.reason).toEqual(new Error("enough"));
});

test("after the timeout, nothing keeps what a listener refers to", async () => {
  const daemon = new AbortController();
  const streams = Array.from({ length: 20 }, () => {
    const stream = { isOpen: true };
    withTimeout(daemon.signal, 1).addEventListener("abort", () => {
      stream.isOpen = false;
    });
    return new WeakRef(stream);
  });
  await pause(50);
  collect();
  // Garbage collection may spare one.
  expect(streams.filter((stream) => stream.deref()).length).toBeLessThan(2);
  expect(getEventListeners(daemon.signal, "abort")).toEqual([]);
});
