/** Tests network attachments of containers that no service started. */
import { afterEach, beforeEach, expect, it } from "vitest";
import { resourceAllocatorService } from "../../proto/gen/services.ts";
import type { Caller } from "../../shared/domain/api/caller.ts";
import type { CallContext, GrpcServer } from "../../shared/node/grpc/server.ts";
import type { ClusterId, NetworkId, NodeId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { AllocatorLoop } from "../allocator/allocator-loop.ts";
import { descriptionFor } from "../allocator/testing.ts";
import { type GatewayForTest, gatewayForTest, nodeForTest } from "../gateway/testing/gateway.ts";
import { serveAttachments } from "./adapters/attachment-server.ts";
import { parseNetworkSpec } from "./network-rules.ts";
import { createNetwork } from "./network-writes.ts";

type Call = (request: never, context: CallContext) => Promise<unknown>;

const calls = new Map<string, Call>();
let gateway: GatewayForTest;
let end: AbortController;

function as(nodeId: string, role: "worker" | "manager" = "worker"): CallContext {
  const caller: Caller = {
    kind: "node",
    nodeId: nodeId as NodeId,
    role,
    clusterId: "c" as ClusterId,
  } as Caller;
  return { caller, signal: end.signal } as CallContext;
}

const attach = (request: object, context: CallContext): Promise<unknown> =>
  calls.get(resourceAllocatorService.attachNetwork.path)?.(request as never, context) ??
  Promise.reject(new Error("not served"));
const detach = (request: object, context: CallContext): Promise<unknown> =>
  calls.get(resourceAllocatorService.detachNetwork.path)?.(request as never, context) ??
  Promise.reject(new Error("not served"));

beforeEach(async () => {
  end = new AbortController();
  gateway = await gatewayForTest();
  const { store, consensus } = gateway;
  const server = {
    unary: (method: { path: string }, handler: Call) => void calls.set(method.path, handler),
  } as unknown as Pick<GrpcServer, "unary">;
  const clock = { now: () => 1, after: () => ({ cancel: () => {} }) };
  serveAttachments(server, { store, consensus, clock, rng: seededRng(3) });
  new AllocatorLoop({ store, clock, logger: silentLogger }).start(end.signal);
  await store.update((tx) => {
    const config = { IPAM: { Config: [{ Subnet: "10.5.0.0/24" }] } };
    const make = (Name: string, more: object): void =>
      createNetwork(
        tx,
        `${Name}-id` as NetworkId,
        parseNetworkSpec({ Name, Driver: "overlay", ...more }),
        [],
      );
    make("open", { Attachable: true, ...config });
    make("shut", {});
    const given = { description: descriptionFor("stack") };
    for (const id of ["w1", "w2"]) tx.create("node", nodeForTest(id as NodeId, given));
  });
});
afterEach(() => end.abort());

it("gives a container an address; a repeated request returns the same one", async () => {
  const request = { network: "open", containerId: "c1", aliases: ["db"] };
  const first = await attach(request, as("w1"));
  expect(first).toMatchObject({
    attachment: { networkId: "open-id", addresses: ["10.5.0.2/24"], aliases: ["db"] },
  });
  expect(await attach(request, as("w1"))).toEqual(first);
  const { taskId } = first as { taskId: string };
  const nodes = (): readonly unknown[] =>
    gateway.store.view((tx) => [...tx.all("node")].map(({ attachments }) => attachments?.length));
  await expect.poll(nodes).toContain(1);
  await expect(detach({ taskId }, as("w2"))).rejects.toThrow(/not an attachment of node w2/);
  await detach({ taskId }, as("w1"));
  await detach({ taskId }, as("w1"));
  expect(gateway.store.view((tx) => tx.count("task"))).toBe(0);
});

it("replaces a container's names, only for its own node", async () => {
  const request = { network: "open", containerId: "c1", aliases: ["db"] };
  const { taskId } = (await attach(request, as("w1"))) as { taskId: string };
  const name = (node: string): Promise<unknown> | undefined => {
    const names = { taskId, aliases: ["Store", "no name"] };
    return calls.get(resourceAllocatorService.nameAttachment.path)?.(names as never, as(node));
  };
  await expect(name("w2")).rejects.toThrow(/not an attachment of node w2/);
  await name("w1");
  expect(await attach(request, as("w1"))).toMatchObject({ attachment: { aliases: ["store"] } });
});

it.each([
  ["an unknown network", { network: "none" }, "NOT_FOUND", /network none not found/],
  ["a network for services", { network: "shut" }, "PERMISSION_DENIED", /not manually attachable/],
  ["a foreign address", { addresses: ["10.6.0.1"] }, "INVALID_ARGUMENT", /10.6.0.1: expected/],
  ["a taken address", { addresses: ["10.5.0.1"] }, "ALREADY_EXISTS", /10.5.0.1.* already in use/],
  ["no container ID", { containerId: "" }, "INVALID_ARGUMENT", /container_id/],
  ["an invalid address", { addresses: ["x;y"] }, "INVALID_ARGUMENT", /addresses: "x;y": expected/],
  ["too many aliases", { aliases: Array(65).fill("a") }, "INVALID_ARGUMENT", /aliases: 65 names/],
  ["overlong aliases", { aliases: ["a".repeat(3e6)] }, "INVALID_ARGUMENT", /of 3000000 characters/],
])("refuses %s and creates no task", async (_name, given, code, message) => {
  const request = { network: "open", containerId: "c2", ...given };
  await expect(attach(request, as("w1"))).rejects.toMatchObject({
    code,
    message: expect.stringMatching(message),
  });
  expect(gateway.store.view((tx) => tx.count("task"))).toBe(0);
});

it("only a manager may attach a container on another node", async () => {
  const request = { network: "open", containerId: "c3", nodeId: "w2" };
  await attach(request, as("w1"));
  await attach(request, as("m1", "manager"));
  const nodes = gateway.store.view((tx) => [...tx.all("task")].map(({ nodeId }) => nodeId));
  expect(nodes.sort()).toEqual(["w1", "w2"]);
});

it("limits one node's share of a network's addresses", async () => {
  const request = (at: number) => ({ network: "open", containerId: `c${at}` });
  const share = 85; // of 256, in a cluster of three nodes
  for (let at = 0; at < share; at++) await attach(request(at), as("w1"));
  await expect(attach(request(share), as("w1"))).rejects.toMatchObject({
    code: "RESOURCE_EXHAUSTED",
    message: expect.stringContaining("node w1 has 85 containers of its own there"),
  });
  await attach(request(0), as("w1"));
  await attach(request(share), as("w2"));
});

it("drops aliases that are not valid host names", async () => {
  const aliases = ["Db", "a b", "-x", "ok.internal"];
  const answer = await attach({ network: "open", containerId: "c1", aliases }, as("w1"));
  expect(answer).toMatchObject({ attachment: { aliases: ["db", "ok.internal"] } });
});
