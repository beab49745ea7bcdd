import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { eventually } from "../../../test/lib/wait.ts";
import { EventLoopLag } from "./event-loop.ts";

test("reports the whole of a long pause, also the part before its timer was due", async () => {
  const lag = new EventLoopLag();
  try {
    await turn();
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 600);
    const worstMs = await eventually("the timer fires", 5000, () => lag.worstMs() || undefined);
    expect(worstMs).toBeGreaterThanOrEqual(590);
    const [delays, longest] = lag.families({ process: "agent" });
    expect(longest?.samples[0]?.value).toBeGreaterThanOrEqual(0.59);
    expect(delays?.samples.at(-1)?.value).toBeGreaterThanOrEqual(0.3);
  } finally {
    lag.close();
  }
});
