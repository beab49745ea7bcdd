/** Tells the leader which loops of skepd and of its manager keep failing. */
import type { FailingLoop } from "../../../../shared/domain/nodes/failing-loop.ts";
import type { ProbeResult } from "../../../../shared/domain/verdict/probe-topic.ts";
import { failingLoops } from "../../../../shared/node/loop-health.ts";
import { sleepUntilTick } from "../../../../shared/node/sleep.ts";
import type { Capability } from "../../../capability/capability.ts";
import { openProbe } from "../../../capability/probe.ts";

const PERIOD_MS = 10_000;
/** Shorter than the leader's grace period, so that a loop that has recovered raises no problem. */
const FAILING_PERIOD_MS = 2_000;

export const loopCheck: Capability = {
  name: "loop-check",
  start(node) {
    const { membership, clock, signal } = node;
    const probe = openProbe(node, "loop");
    return {
      async run() {
        while (!signal.aborted) {
          const failing = [...failingLoops(), ...(membership.failingManagerLoops?.() ?? [])];
          const results = new Map(failing.map((loop) => [loop.name, resultOf(loop)]));
          probe.report(failing.length > 0 ? results : new Map([["all", { state: "ok" }]]));
          await sleepUntilTick(clock, failing.length > 0 ? FAILING_PERIOD_MS : PERIOD_MS, signal);
        }
      },
    };
  },
};

function resultOf({ error, neededBy = [] }: FailingLoop): ProbeResult {
  const dependents = typeof neededBy === "string" ? { cause: neededBy } : { about: neededBy };
  return { state: "failing", detail: error, ...dependents };
}
