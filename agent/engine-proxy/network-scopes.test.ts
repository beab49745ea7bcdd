import type { RequestListener } from "node:http";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { engine } from "./testing/answers.ts";
import { ask, INACTIVE, liftTimeLimits, proxyForTest } from "./testing/fakes.ts";

beforeEach(liftTimeLimits);

const podman: RequestListener = (request, response) => {
  if (!request.url?.includes("/networks")) return engine(request, response);
  const { searchParams } = new URL(request.url, "http://engine");
  response.statusCode = searchParams.get("filters") === '{"name":["pod"]}' ? 200 : 500;
  response.end('[{"Id":"1","Name":"podman","Scope":"local"}]');
};

test.each([
  ["swarm", []],
  ["local", ["podman"]],
])("lists the networks of scope %s of an engine that lacks that filter", async (scope, names) => {
  const proxy = await proxyForTest({ engine: podman });
  onTestFinished(() => proxy.close());
  proxy.status = INACTIVE;
  const filters = encodeURIComponent(JSON.stringify({ scope: [scope], name: ["pod"] }));
  const { body } = await ask(proxy.socket, "GET", `/v1.50/networks?filters=${filters}`);
  expect(JSON.parse(body).map(({ Name }) => Name)).toEqual(names);
});
