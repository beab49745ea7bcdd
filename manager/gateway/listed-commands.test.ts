import { Metadata } from "@grpc/grpc-js";
import { describe, expect, onTestFinished, test } from "vitest";
import { COMMANDS_HEADER } from "../../shared/domain/api/listed-commands.ts";
import { fromStatus, toTrailers } from "../../shared/node/grpc/status.ts";
import { advising, cmd } from "../../shared/util/sentence.ts";
import { task } from "../../test/lib/objects.ts";
import { json } from "../api/route.ts";
import { serveControl } from "../control/adapters/remote-control-server.ts";
import { Control } from "../control/control-server.ts";
import { app, NETWORK, shopForTest } from "../features/stacks/testing.ts";
import { FEATURES } from "../process/features.ts";
import { createGateway } from "./gateway-server.ts";
import { asSkepdByDefault } from "./testing/default-caller.ts";
import { type Answer, listen } from "./testing/http-client.ts";

const ADVISER = { check: (_tx, { Name }) => [advising`see ${cmd`skep why ${Name}`}`] };

const listedIn = ({ headers }: Answer) =>
  JSON.parse(headers[COMMANDS_HEADER]).map(({ command }) => command);

async function askerOf(ports) {
  const { ask, close } = await listen(asSkepdByDefault(createGateway(ports)));
  onTestFinished(close);
  return ask;
}

/** Encodes the leader's responses and errors as gRPC does. A leader of 0.5.0 sends no list. */
function lineTo({ control, consensus }, sendsList: boolean) {
  const handlers = new Map();
  serveControl({ unary: (method, handler) => handlers.set(method, handler) }, control, consensus);
  return async (_leader, method, request, signal) => {
    try {
      const response = await handlers.get(method)(request, { signal });
      const sent = sendsList ? response : { ...response, commands: undefined };
      return method.responseDeserialize(method.responseSerialize(sent));
    } catch (error) {
      const { "grpc-status": code, "grpc-message": message, ...trailers } = toTrailers(error);
      if (!sendsList) delete trailers[COMMANDS_HEADER];
      const metadata = Metadata.fromHttp2Headers(trailers);
      throw fromStatus({ code: Number(code), details: decodeURI(message), metadata });
    }
  };
}

describe.each([
  { leader: "lists its commands", sendsList: true },
  { leader: "sends no list", sendsList: false },
])("a follower whose leader $leader", ({ sendsList }) => {
  /** The search of a text finds only a command's first words. */
  const found = (name: string, rest: string) => (sendsList ? `${name} ${rest}` : name);

  async function follower(features = FEATURES) {
    const shop = await shopForTest(features);
    await shop.deploy({ Networks: [NETWORK], Services: [app("web")] });
    const status = () => ({ ...shop.consensus.status(), raftId: 2 });
    const consensus = { leadership: () => undefined, status };
    const leader = { call: lineTo(shop, sendsList) };
    const control = new Control({ ...shop.ports, consensus, leader });
    return askerOf({ ...shop.ports, control });
  }

  test("lists the commands of a warning", async () => {
    const ask = await follower([...FEATURES, ADVISER]);
    const created = await ask("POST", "/services/create", app("db"));
    expect(created.json.Warnings).toEqual(["see `skep why shop_db`"]);
    expect(listedIn(created)).toEqual(["skep why shop_db"]);
  });

  test("lists the commands of a refusal", async () => {
    const ask = await follower();
    const refused = await ask("POST", "/skep/v1/services/shop_web/rollback", { To: 7 });
    expect(refused.status).toBe(400);
    expect(listedIn(refused)).toEqual([found("skep service history", "shop_web")]);
  });

  test("lists the commands of a stack's warnings and refusals", async () => {
    const ask = await follower();
    const deploy = (Spec: object, Check = false) =>
      ask("POST", "/skep/v1/stacks/shop/deploy", { Spec: { Services: [], ...Spec }, Check });
    const warned = await deploy({ Networks: [{ ...NETWORK, Internal: true }] });
    expect(listedIn(warned)).toEqual([found("skep stack rm", "shop")]);
    const Services = [app("web", {}, { Mode: { Global: {} } })];
    for (const answer of [await deploy({ Services }), await deploy({ Services }, true)])
      expect(listedIn(answer)).toEqual([found("skep service rm", "shop_web")]);
  });
});

test("Skep's routes list the commands of the stored texts that they show", async () => {
  const shop = await shopForTest();
  await shop.deploy({ Services: [app("web")] });
  const message = "it waits (`skep volume ls`)";
  const rebalance = { state: "moving", startedMs: 1, moved: 0, message };
  await shop.store.update((tx) => tx.update("service", { ...shop.service("shop_web"), rebalance }));
  expect(listedIn(await shop.ask("GET", "/skep/v1/rebalance"))).toEqual(["skep volume ls"]);
});

test("Docker's reads have no list, so that the client searches their stored texts", async () => {
  const shop = await shopForTest();
  await shop.deploy({ Services: [app("web")] });
  await shop.store.update((tx) => tx.create("task", task("t", shop.service("shop_web").id)));
  for (const path of ["/services/shop_web", "/v1.43/tasks/t", "/nodes"]) {
    const { status, headers } = await shop.ask("GET", path);
    expect([status, headers[COMMANDS_HEADER]], path).toEqual([200, undefined]);
  }
  for (const path of ["/services/missing", "/skep/v1/stacks", "/v1.43/skep/v1/stacks"])
    expect(listedIn(await shop.ask("GET", path)), path).toEqual([]);
});

test.each([
  ["GET", "/services/web", 200, undefined],
  ["GET", "/v1.43/services/web", 200, undefined],
  ["GET", "/services/web", 404, "[]"],
  ["POST", "/services/web/update", 200, "[]"],
  ["GET", "/skep/v1/stacks", 200, "[]"],
  ["GET", "/v1.43/skep/v1/stacks", 200, "[]"],
])("%s %s in a plan, with the status %i, has the list %s", async (method, path, status, list) => {
  const { ports } = await shopForTest();
  const value = status === 200 ? [] : { message: "not found" };
  const ask = await askerOf({ ...ports, plans: { ask: async () => json(value, status) } });
  const { headers } = await ask(method, `/skep/v1/plans/p/docker${path}`);
  expect(headers[COMMANDS_HEADER]).toBe(list);
});
