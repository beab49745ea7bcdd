import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { EventLoopLag } from "./event-loop.ts";

test.each([40, 600])("reports the whole of a pause of %i ms", async (pauseMs) => {
  const lag = new EventLoopLag();
  try {
    await turn();
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
    await turn();
    expect(lag.worstMs()).toBeGreaterThanOrEqual(pauseMs - 1);
    const [delays, longest] = lag.families({ process: "agent" });
    expect(longest?.samples[0]?.value).toBe(lag.worstMs() / 1000);
    expect(delays?.samples.at(-1)?.value).toBeGreaterThanOrEqual(pauseMs / 2000);
  } finally {
    lag.close();
  }
});
