/** Tests /networks over HTTP. */
import { afterEach, beforeEach, expect, it } from "vitest";
import type { NodeId } from "../../shared/util/ids.ts";
import { task } from "../../test/lib/objects.ts";
import { renderInspected } from "./render-network.ts";
import { type GatewayForTest, gatewayForTest, nodeForTest } from "./testing/gateway.ts";
import { listen, type TestClient } from "./testing/http-client.ts";

let gateway: GatewayForTest;
let client: TestClient;

beforeEach(async () => {
  gateway = await gatewayForTest();
  client = await listen(gateway.listener);
  for (const [Name, more] of [
    ["mesh", { Ingress: true }],
    ["front", { Labels: { tier: "a" }, Attachable: true }],
    ["back", { Labels: { tier: "b" }, EnableIPv6: true }],
  ] as const) {
    const made = await client.ask("POST", "/networks/create", { Name, Driver: "overlay", ...more });
    expect(made.status).toBe(201);
  }
});
afterEach(() => client.close());

async function names(filters: object): Promise<readonly string[]> {
  const query = encodeURIComponent(JSON.stringify(filters));
  const { json } = await client.ask("GET", `/networks?filters=${query}`);
  return json.map(({ Name }: { Name: string }) => Name).sort();
}

it.each<[object, string[]]>([
  [{}, ["back", "front", "mesh"]],
  [{ name: ["a"] }, ["back"]],
  [{ name: ["^f"] }, ["front"]],
  [{ name: ["^fron$"] }, []],
  [{ label: ["tier"] }, ["back", "front"]],
  [{ label: ["tier=a"] }, ["front"]],
  [{ scope: ["local"] }, []],
  [{ scope: ["swarm"], driver: ["overlay"] }, ["back", "front", "mesh"]],
  [{ type: ["builtin"] }, []],
  [{ dangling: ["true"] }, ["back", "front", "mesh"]],
  [{ dangling: ["false"] }, []],
])("the filter %j shows %j", async (filters, expected) => {
  expect(await names(filters)).toEqual(expected);
});

it.each([
  [{ scope: ["moon"] }, /invalid filter 'scope=moon'/],
  [{ dangling: ["true", "false"] }, /dangling: expected one of/],
  [{ color: ["red"] }, /invalid filter 'color'/],
])("the filter %j is refused", async (filters, message) => {
  const query = encodeURIComponent(JSON.stringify(filters));
  const answer = await client.ask("GET", `/networks?filters=${query}`);
  expect(answer).toMatchObject({ status: 400, json: { message: expect.stringMatching(message) } });
});

it("a new network's subnet avoids the nodes' own addresses", async () => {
  const status = { state: "ready", message: "", addr: "10.0.3.7" } as const;
  const node = nodeForTest("n9" as NodeId, { status });
  await gateway.store.update((tx) => tx.create("node", node));
  await client.ask("POST", "/networks/create", { Name: "clear", Driver: "overlay" });
  const { json } = await client.ask("GET", "/networks/clear");
  expect(json.IPAM.Config[0].Subnet).toBe("10.0.4.0/24");
});

it("chooses an IPv6 subnet as well when EnableIPv6 is set", async () => {
  const { json } = await client.ask("GET", "/networks/back");
  expect(json.IPAM.Config).toEqual([
    { Subnet: "10.0.2.0/24", Gateway: "10.0.2.1" },
    { Subnet: expect.stringMatching(/^fd[0-9a-f:]+::\/64$/), Gateway: expect.any(String) },
  ]);
});

it("inspect lists the node's load balancer endpoint beside its containers", async () => {
  const inspected = async (name: string, containers: readonly string[]): Promise<unknown> => {
    const networkId = (await client.ask("GET", `/networks/${name}`)).json.Id;
    const nodeId = `at-${name}-${containers.length}` as NodeId;
    const on = (address: string) => [{ networkId, addresses: [address], aliases: [] }];
    await gateway.store.update((tx) => {
      tx.create("node", nodeForTest(nodeId, { attachments: on("10.9.0.7/24") }));
      for (const ContainerID of containers) {
        const attached = task(ContainerID, "", { nodeId, state: "running" });
        const ownSpec = { NetworkAttachmentSpec: { ContainerID } };
        tx.create("task", { ...attached, networks: on("10.9.0.8/24"), ownSpec });
      }
    });
    return gateway.store.view((tx) => {
      const [network] = tx.by("network", "name", name);
      return network && renderInspected(tx, network, nodeId, false);
    });
  };
  const MacAddress = "02:42:0a:09:00:07";
  const address = { MacAddress, IPv4Address: "10.9.0.7/24", IPv6Address: "" };
  expect(await inspected("back", ["c1"])).toMatchObject({
    Containers: { "lb-back": { Name: "back-endpoint", ...address }, c1: {} },
  });
  expect(await inspected("back", [])).toHaveProperty("Containers", {});
  expect(await inspected("mesh", [])).toMatchObject({
    Containers: { "mesh-sbox": { Name: "mesh-endpoint", ...address } },
  });
});

it("keeps IPAM options and adds Swarm's own", async () => {
  const IPAM = { Options: { color: "red" } };
  await client.ask("POST", "/networks/create", { Name: "red", Driver: "overlay", IPAM });
  const optionsOf = async (name: string): Promise<unknown> =>
    (await client.ask("GET", `/networks/${name}`)).json.IPAM.Options;
  expect(await optionsOf("red")).toEqual({
    color: "red",
    "com.docker.network.ipam.serial": "true",
  });
  expect(await optionsOf("back")).toBeNull();
});

it("stores a service's networks by ID and protects them from removal", async () => {
  const { Id } = (await client.ask("GET", "/networks/front")).json;
  const web = { Name: "web", TaskTemplate: { ContainerSpec: { Image: "i" } } };
  const create = (Target: string): Promise<{ status: number; json: Record<string, never> }> =>
    client.ask("POST", "/services/create", { ...web, Networks: [{ Target, Aliases: ["w"] }] });
  expect(await create("nowhere")).toMatchObject({ status: 404 });
  expect(await create("mesh")).toMatchObject({
    status: 400,
    json: { message: expect.stringContaining("cannot be explicitly attached to the ingress") },
  });
  expect((await create("front")).status).toBe(201);
  const { Spec } = (await client.ask("GET", "/services/web")).json;
  expect(Spec.Networks).toEqual([{ Target: Id, Aliases: ["w"] }]);
  const verbose = (await client.ask("GET", "/networks/front?verbose=true")).json;
  expect(Object.keys(verbose.Services)).toEqual(["web"]);
  expect(await names({ dangling: ["false"] })).toEqual(["front"]);
  const removal = await client.ask("DELETE", "/networks/front");
  expect(removal).toMatchObject({
    status: 400,
    json: { message: expect.stringMatching(/network \w+ is in use by service \w+/) },
  });
  const pruned = await client.ask("POST", "/networks/prune");
  expect(pruned).toMatchObject({ status: 200, json: { NetworksDeleted: ["back"] } });
});

it("a node-local network gets no subnet from the swarm", async () => {
  const ConfigFrom = { Network: "parts" };
  const lan = { Name: "lan", Driver: "macvlan", Scope: "swarm", ConfigFrom };
  const { Id } = (await client.ask("POST", "/networks/create", lan)).json;
  const { json } = await client.ask("GET", "/networks/lan");
  expect(json).toMatchObject({ ...lan, Id, Scope: "swarm", IPAM: { Config: [] } });
  const web = { Name: "web", TaskTemplate: { ContainerSpec: { Image: "i" } } };
  await client.ask("POST", "/services/create", { ...web, Networks: [{ Target: "lan" }] });
  const { Spec, Endpoint } = (await client.ask("GET", "/services/web")).json;
  expect(Spec.Networks).toEqual([{ Target: Id }]);
  expect(Endpoint.VirtualIPs ?? []).toEqual([]);
  expect(await names({ dangling: ["false"] })).toEqual(["lan"]);
  expect((await client.ask("DELETE", "/networks/lan")).json.message).toContain("in use by service");
});

it("a client of API 1.52 sees how many addresses are free", async () => {
  const { IPAM, Status } = (await client.ask("GET", "/v1.52/networks/front")).json;
  const counts = { IPsInUse: 3, DynamicIPsAvailable: 253 };
  expect(Status).toEqual({ IPAM: { Subnets: { [IPAM.Config[0].Subnet]: counts } } });
  expect((await client.ask("GET", "/v1.51/networks/front")).json).not.toHaveProperty("Status");
});

it("prune keeps networks that the filters exclude", async () => {
  const prune = async (filters: object): Promise<readonly string[]> => {
    const query = encodeURIComponent(JSON.stringify(filters));
    return (await client.ask("POST", `/networks/prune?filters=${query}`)).json.NetworksDeleted;
  };
  expect(await prune({ until: ["1h"] })).toEqual([]);
  expect(await prune({ "label!": ["tier=a"] })).toEqual(["back"]);
  expect(await prune({ label: ["tier"] })).toEqual(["front"]);
});

it("allows one ingress network, and keeps it while a service needs it", async () => {
  const again = { Name: "other", Driver: "overlay", Ingress: true };
  expect((await client.ask("POST", "/networks/create", again)).status).toBe(409);
  const web = { Name: "web", TaskTemplate: { ContainerSpec: { Image: "i" } } };
  const published = { ...web, EndpointSpec: { Ports: [{ TargetPort: 80 }] } };
  expect((await client.ask("POST", "/services/create", published)).status).toBe(201);
  expect(await client.ask("DELETE", "/networks/mesh")).toMatchObject({
    status: 400,
    json: { message: expect.stringContaining("ingress network cannot be removed because service") },
  });
  await client.ask("DELETE", "/services/web");
  expect((await client.ask("DELETE", "/networks/mesh")).status).toBe(204);
  expect(await client.ask("POST", "/services/create", published)).toMatchObject({
    status: 400,
    json: { message: expect.stringContaining("no ingress network is present") },
  });
});
