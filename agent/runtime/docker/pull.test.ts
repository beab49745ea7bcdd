import { expect, test } from "vitest";
import type { EngineClient } from "../../engine/client-driver.ts";
import { ImagePuller } from "./pull-driver.ts";

test("a long pull reports less and less often, since each report is a write of all managers", async () => {
  let nowMs = 0;
  let isPulled = false;
  async function* pull(): AsyncGenerator<Uint8Array> {
    for (; nowMs < 600_000; nowMs += 500) {
      const progressDetail = { current: nowMs, total: 600_000 };
      yield Buffer.from(`${JSON.stringify({ id: "a", status: "Downloading", progressDetail })}\n`);
    }
    isPulled = true;
  }
  const client = {
    call: async () => (isPulled ? {} : undefined),
    stream: async () => Object.assign(pull(), { socket: { setTimeout: () => {} } }),
  };
  const puller = new ImagePuller(
    client as unknown as EngineClient,
    () => nowMs,
    undefined,
    undefined,
  );
  const reportedMs: number[] = [];
  const onProgress = (): void => void reportedMs.push(nowMs);
  await puller.ensure({ image: "shop:7", onProgress }, new AbortController().signal);
  expect(reportedMs.slice(0, 3)).toEqual([3_000, 9_000, 21_000]);
  expect(reportedMs.length).toBeLessThan(10);
});

test("forgets an image's failed pull at a later failure, so that old tags don't add up", async () => {
  let nowMs = 0;
  let pulls = 0;
  const stream = async (): Promise<never> => {
    pulls++;
    throw new Error("no registry has it");
  };
  const client = { call: async () => ({}), stream };
  const puller = new ImagePuller(
    client as unknown as EngineClient,
    () => nowMs,
    undefined,
    undefined,
  );
  const pullsAfter = async (image: string, atMs: number): Promise<number> => {
    nowMs = atMs;
    await puller.ensure({ image }, new AbortController().signal);
    return pulls;
  };
  expect(await pullsAfter("shop:1", 0)).toBe(1);
  expect(await pullsAfter("shop:2", 1_000)).toBe(2);
  expect(await pullsAfter("shop:1", 2_000)).toBe(2);
  expect(await pullsAfter("shop:3", 60_000)).toBe(3);
  // With the clock set back, a failure that is still known would count again.
  expect(await pullsAfter("shop:1", 2_000)).toBe(4);
});
