import { expect, test } from "vitest";
import { controlService } from "../../proto/gen/services.ts";
import { formatApiCaller, SKEPD } from "../../shared/domain/api/api-caller.ts";
import { jsonBytes } from "../../shared/domain/api/json-bytes.ts";
import { parseJson } from "../../shared/util/document.ts";
import { updateRequest } from "../api/requests.ts";
import { app } from "../features/stacks/testing.ts";
import { worldForTest } from "../judge/testing/world.ts";
import { serveControl } from "./adapters/remote-control-server.ts";

const pinned = (name, digit) => `${name}@sha256:${digit.repeat(64)}`;
const ROWS = [{ Type: "volume", Source: "rows", Target: "/rows" }];
const MOVED = /shop_db has data.*has moved.*runs Skep 0\.7\.0/;

/** The data have the image 1. Another manager forwards a spec with the image 2. Returns its refusal. */
async function forward(door, how = {}) {
  const { name = "mongo:8", written = name, Mounts = ROWS, digit = "2", isRemoved, ...rest } = how;
  const { GuardedTags = ["shop_db"], Runtime, ...sender } = rest;
  const Labels = { "com.docker.stack.image": written };
  const db = (one) => app("db", { Image: pinned(name, one), Mounts }, { Labels });
  const world = await worldForTest();
  await world.up([db("1")], {}, { Files: ["compose.yaml"] });
  await world.written("rows");
  const { id, meta } = world.service("shop_db");
  if (isRemoved) await world.ok("DELETE", "/services/shop_db");
  const handlers = new Map();
  const server = { unary: (method, handler) => handlers.set(method, handler) };
  serveControl(server, world.control, world.consensus);
  const signed = { caller: formatApiCaller(SKEPD), ...sender };
  const send = (method, request) =>
    handlers.get(method)({ ...request, ...signed }, new AbortController());
  const spec = { ...db(digit), TaskTemplate: { ...db(digit).TaskTemplate, Runtime } };
  if (door === "docker") {
    const given = { kind: "service", id, versionIndex: meta.versionIndex };
    const request = updateRequest({ ...given, specJson: jsonBytes(spec) });
    return send(isRemoved ? controlService.create : controlService.update, request).then(
      () => "",
      ({ message }) => message,
    );
  }
  const argumentsJson = jsonBytes({ Spec: { Services: [spec] }, GuardedTags });
  const request = { action: "deploy-stack", subject: "shop", guard: "refuse", argumentsJson };
  const { answerJson } = await send(controlService.actOnCluster, request);
  return parseJson(answerJson).Refusals[0]?.Message ?? "";
}

test.each([
  ["skep", {}],
  ["skep", { name: "acme/wiki:1" }],
  ["skep", { isRemoved: true }],
  ["docker", {}],
  ["docker", { isRemoved: true }],
])("a moved tag is refused through a manager of the last release: %s %j", async (door, how) => {
  expect(await forward(door, how)).toMatch(MOVED);
});

test.each([
  ["an upgraded manager", "skep", { takesRefusal: true }],
  ["a yes", "skep", { guard: "accept" }],
  ["a wish for the newest", "skep", { GuardedTags: [] }],
  ["the same image", "skep", { digit: "1" }],
  ["a service without data", "skep", { Mounts: [] }],
  ["a digest in the file", "skep", { written: pinned("mongo:8", "2") }],
  ["no well-known database", "docker", { name: "acme/wiki:1" }],
  ["service update --image", "docker", { Runtime: "container" }],
])("%s passes", async (_, door, how) => {
  expect(await forward(door, how)).toBe("");
});
