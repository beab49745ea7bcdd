import { setTimeout } from "node:timers/promises";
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

/** @param refusal returns the registry's refusal of a pull with this login, if it refuses */
function pullerWith(refusal, { isPresent = false, fallback = { kind: "none" } } = {}) {
  const state = { nowMs: 0, pulledMs: [] };
  const stream = async (_method, _path, { headers }) => {
    state.pulledMs.push(state.nowMs);
    const line = Buffer.from(JSON.stringify({ error: refusal(headers["X-Registry-Auth"]) }));
    return Object.assign([line], { socket: { setTimeout: () => {} } });
  };
  const client = { call: async () => (isPresent ? {} : undefined), stream };
  const cluster = { nameOf: () => undefined, holders: { fallback: async () => fallback } };
  const puller = new ImagePuller(client, () => state.nowMs, cluster, undefined);
  const ensure = (login) =>
    puller.ensure(
      { image: "shop:7", registryAuth: login && Buffer.from(login) },
      new AbortController().signal,
    );
  return { state, ensure };
}

test.each([
  "toomanyrequests: later",
  "error from registry: You have reached your unauthenticated pull rate limit.",
])("pulls less and less often after %j, but at once with a new login", async (refusal) => {
  const { state, ensure } = pullerWith((login) => (login ? undefined : refusal));
  for (; state.nowMs < 120_000; state.nowMs += 1_000)
    await expect(ensure()).rejects.toThrow(refusal);
  expect(state.pulledMs).toEqual([0, 15_000, 45_000, 105_000]);
  expect(await ensure("new")).toBe("shop:7");
});

test.each([
  ["the login's refusal if it is private", "denied", "expired"],
  ["a rate limit", "toomanyrequests", "toomanyrequests"],
])("pulls an image again without a refused login, and reports %s", async (_, second, message) => {
  const { ensure } = pullerWith((login) => (login ? "unauthorized: expired" : second));
  await expect(ensure("old")).rejects.toThrow(message);
  expect(await pullerWith((login) => login && "unauthorized").ensure("old")).toBe("shop:7");
});

test("never takes the node's own tag after a newer image has run elsewhere", async () => {
  const after = (fallback) =>
    pullerWith(() => "no such host", { isPresent: true, fallback }).ensure;
  const found = after({ kind: "found", name: "copy" });
  expect([await found(), await found()]).toEqual(["copy", "copy"]);
  await expect(after({ kind: "failed", why: "no holder" })()).rejects.toThrow("host; no holder");
});

const BUILD = `shop:7@sha256:${"1".repeat(64)}`;

/** No registry has the image. The clock runs a minute on with each pull. */
function pullBuild({ has = async () => false, fallback = async () => ({ kind: "none" }) }) {
  let nowMs = 0;
  const stream = async (_method, _path, { query }) => {
    nowMs += 60_000;
    const error = query.fromImage.endsWith("kept") ? undefined : "pull access denied";
    return Object.assign([Buffer.from(JSON.stringify({ error }))], { socket: { setTimeout() {} } });
  };
  const cluster = {
    nameOf: () => "kept",
    copyOf: () => undefined,
    askPatiently: has,
    holders: { fallback },
  };
  const client = { call: async () => undefined, stream };
  const puller = new ImagePuller(client, () => nowMs, cluster, undefined);
  return puller.ensure({ image: BUILD }, new AbortController().signal);
}

test("waits for a manager that needs six seconds for each answer", async () => {
  const has = (_image, _down, signal) => setTimeout(6_000, true, { signal });
  expect(await pullBuild({ has })).toBe("kept");
});

test("asks again after a holder was too slow", async () => {
  const answers = [
    { kind: "unanswered", why: "slow" },
    { kind: "found", name: "copy" },
  ];
  expect(await pullBuild({ fallback: async () => answers.shift() })).toBe("copy");
});

test("calls an image missing only if every manager has answered", async () => {
  await expect(pullBuild({})).rejects.toThrow(/^No such image/);
  const has = () => Promise.reject(new Error("the manager at a does not answer"));
  await expect(pullBuild({ has })).rejects.toMatchObject({
    code: "UNAVAILABLE",
    message: `cannot get ${BUILD}: the manager at a does not answer; its pull has failed: pull access denied`,
  });
});

test("calls an image missing once the leader says that the silent manager is down", async () => {
  const has = async (_image, down) => !down.includes("a") && Promise.reject(new Error("silent"));
  const fallback = async () => ({ kind: "none", downManagers: ["a"] });
  await expect(pullBuild({ has, fallback })).rejects.toThrow(/^No such image/);
});
