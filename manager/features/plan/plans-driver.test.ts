import { expect, test } from "vitest";
import { SKEPD } from "../../../shared/domain/api/api-caller.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { seededRng } from "../../../shared/util/rng.ts";
import { HandClock, settle } from "../../../test/lib/hand-clock.ts";
import { FEATURES } from "../../process/features.ts";
import { storeForTest } from "../../store/testing.ts";
import { PlanThreads } from "./plans-driver.ts";

test("a manager limits its open plans, and closes idle ones", async () => {
  const clock = new HandClock();
  const { store, consensus } = storeForTest();
  const plans = new PlanThreads({
    features: FEATURES,
    ...{ consensus, clock, rng: seededRng(1), nodeId: "m" as NodeId },
    image: () => store.image(),
  });
  const { signal } = new AbortController();
  const ids = await Promise.all([1, 2, 3, 4].map(() => plans.open(signal, SKEPD)));
  await expect(plans.open(signal, SKEPD)).rejects.toThrow("this manager has 4 open plans already");
  await clock.advance(200_000);
  const [asked = ""] = ids;
  expect(await plans.ask(asked, { kind: "report", caller: SKEPD })).toMatchObject({ status: 200 });
  await clock.advance(200_000);
  await settle();
  expect(plans.count).toBe(1);
  await plans.close(asked, SKEPD);
  await expect(plans.ask(asked, { kind: "report", caller: SKEPD })).rejects.toThrow("not found");
});

test("a plan is closed if its client is gone before it has the ID", async () => {
  const { store, consensus } = storeForTest();
  const client = new AbortController();
  const plans = new PlanThreads({
    features: FEATURES,
    ...{ consensus, clock: new HandClock(), rng: seededRng(1), nodeId: "m" as NodeId },
    image: () => {
      client.abort();
      return store.image();
    },
  });
  await expect(plans.open(client.signal, SKEPD)).rejects.toThrow("aborted");
  expect(plans.count).toBe(0);
});
