/** A few seeds of each play of the verdict. `npm run scenario -- sim-verdict` plays others. */
import { expect, test } from "vitest";
import { playFaults } from "./verdict-faults.ts";
import { playHealthy } from "./verdict-healthy.ts";
import type { Played } from "./verdict-stage.ts";

function expectSafe({ violation, trace }: Played): void {
  expect(violation && [...trace, violation.message].join("\n")).toBeUndefined();
}

test("lasting faults become problems, and nothing short is well", async () => {
  // Any change of timing changes what a seed draws, so the test plays until it has seen both.
  const seen = { overdue: false, allWell: false };
  for (let seed = 5; seed < 11 && !(seen.overdue && seen.allWell); seed++) {
    const played = await playFaults({ seed });
    expectSafe(played);
    seen.overdue ||= played.seen.overdue > 0;
    seen.allWell ||= played.seen.allWell > 0;
  }
  expect(seen).toEqual({ overdue: true, allWell: true });
});

test("slow deploys, drains and elections raise no problem, and then all is well", async () => {
  const played = await playHealthy({ seed: 2 });
  expectSafe(played);
  expect(played.seen.allWell).toBeGreaterThan(0);
});
