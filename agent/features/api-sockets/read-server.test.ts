import { once } from "node:events";
import type { AddressInfo } from "node:net";
import { PassThrough, Readable } from "node:stream";
import { afterAll, beforeAll, expect, test } from "vitest";
import { ClusterError } from "../../../shared/util/errors.ts";
import { eventually } from "../../../test/lib/wait.ts";
import { createReadServer } from "./read-server.ts";

const asked: string[] = [];
const streams: AbortSignal[] = [];
const server = createReadServer({
  nodeId: "n1",
  hostname: "worker-1",
  reads: {
    async get(target, signal) {
      asked.push(target);
      if (target === "/secrets") throw new ClusterError("PERMISSION_DENIED", "not allowed");
      if (target !== "/events") return Readable.from(["[]"]);
      streams.push(signal);
      return new PassThrough();
    },
  },
});
const ask = (path: string, init: RequestInit = {}): Promise<Response> =>
  fetch(`http://127.0.0.1:${(server.address() as AddressInfo).port}${path}`, init);

beforeAll(() => once(server.listen(0, "127.0.0.1"), "listening"));
afterAll(() => server.close().closeAllConnections());

test("the node answers what a client asks first, and refuses writes", async () => {
  expect((await ask("/_ping", { method: "HEAD" })).headers.get("api-version")).toMatch(/^1\.\d+$/);
  expect(await (await ask("/v1.24/version")).json()).toMatchObject({ MinAPIVersion: "1.24" });
  expect(await (await ask("/info")).json()).toMatchObject({ Swarm: { LocalNodeState: "active" } });
  expect((await ask("/services/create", { method: "POST", body: "{}" })).status).toBe(403);
  expect(asked).toEqual([]);
});

test("a manager's answer and its refusal are passed on", async () => {
  expect(await (await ask("/v1.44/services?status=true")).json()).toEqual([]);
  expect((await ask("/secrets")).status).toBe(403);
  expect(asked).toEqual(["/v1.44/services?status=true", "/secrets"]);
});

test("a task has a limit on open requests, which end when it disconnects", async () => {
  const gone = new AbortController();
  const { signal } = gone;
  const answers = await Promise.all(Array.from({ length: 33 }, () => ask("/events", { signal })));
  expect(answers.filter(({ status }) => status === 429)).toHaveLength(1);
  gone.abort();
  await eventually("the streams end", 5_000, () => streams.every(({ aborted }) => aborted));
  await eventually("requests are answered", 5_000, async () => (await ask("/services")).ok);
});
