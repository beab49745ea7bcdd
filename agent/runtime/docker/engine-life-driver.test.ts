import { expect, test } from "vitest";
import { EngineLife } from "./engine-life-driver.ts";

const { signal } = new AbortController();

test("notices a new bridge before the stream of events is back", async () => {
  let createdMs = 1_000;
  const call = async (): Promise<never> =>
    ({ Created: new Date(createdMs).toISOString() }) as never;
  const life = new EngineLife({ call }, { now: () => 0 });
  expect(await life.hasEndedSince(2_000, signal)).toBe(false);
  createdMs = 3_000;
  expect(await life.hasEndedSince(2_000, signal)).toBe(true);
});

test("takes a break in the events for the end of an engine without a bridge", async () => {
  const life = new EngineLife({ call: async () => undefined as never }, { now: () => 3_000 });
  life.connected();
  expect(await life.hasEndedSince(2_000, signal)).toBe(false);
  life.disconnected();
  expect(await life.hasEndedSince(2_000, signal)).toBe(true);
  life.connected();
  expect(await life.hasEndedSince(2_000, signal)).toBe(true);
  expect(await life.hasEndedSince(4_000, signal)).toBe(false);
});
