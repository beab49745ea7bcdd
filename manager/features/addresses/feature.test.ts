/** Sends the two labels through the leader's checks, as a client's request does. */
import { beforeEach, describe, expect, test } from "vitest";
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import type { Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { node, task } from "../../../test/lib/objects.ts";
import { planAllocation } from "../../allocator/allocation.ts";
import { NO_BYTES, updateRequest } from "../../api/requests.ts";
import { serviceRow } from "../../dispatcher/network-wire.ts";
import { type GatewayForTest, gatewayForTest } from "../../gateway/testing/gateway.ts";
import { compareSpecs } from "../../orchestrator/dirty.ts";

const { signal } = new AbortController();
const ContainerSpec = { Image: "app" };
let gateway: GatewayForTest;

async function create(spec: object, kind = "service"): Promise<readonly string[]> {
  const request = { kind, specJson: jsonBytes(spec), registryAuth: NO_BYTES };
  return (await gateway.control.writes.create(request, signal)).warnings;
}

const stored = (name = "web"): Service =>
  gateway.store.view((tx) => tx.by("service", "name", name)[0]);

async function update(spec: ServiceSpec): Promise<readonly string[]> {
  const { id, meta } = stored(spec.Name);
  const request = {
    kind: "service",
    id,
    versionIndex: meta.versionIndex,
    specJson: jsonBytes(spec),
  };
  return (await gateway.control.writes.update(updateRequest(request), signal)).warnings;
}

beforeEach(async () => {
  gateway = await gatewayForTest();
  if (gateway.store.view((tx) => tx.count("network")) === 0) {
    await create({ Name: "ingress", Ingress: true }, "network");
  }
});

describe("skep.publish.bind", () => {
  /** @param ports such as `8081:8080`, `:53` or `80:80:host` */
  function publishing(bind: string, ...ports: readonly string[]): ServiceSpec {
    const Ports = ports.map((text) => {
      const [published, target, PublishMode = "ingress"] = text.split(":");
      return { PublishedPort: Number(published), TargetPort: Number(target), PublishMode };
    });
    const Labels = bind === "" ? {} : { "skep.publish.bind": bind };
    return { Name: "web", Labels, TaskTemplate: { ContainerSpec }, EndpointSpec: { Ports } };
  }
  const LOCAL = publishing("127.0.0.1:8081:8080", "80:80", "8081:8080");

  test("the service's row keeps the bound ports apart", async () => {
    await create(LOCAL);
    expect(serviceRow(stored(), [])).toMatchObject({
      ports: [{ publishedPort: 80 }],
      boundPorts: [{ address: "127.0.0.1", ports: [{ publishedPort: 8081 }] }],
    });
  });

  test("a request that opens a bound target to all gets a warning", async () => {
    await create(LOCAL);
    expect(await update(publishing("127.0.0.1:8081:8080", "8081:8080", "9000:8080"))).toEqual([
      expect.stringContaining("9000:8080/tcp will answer on all addresses"),
    ]);
  });

  test("a port without a number never takes the number of a bound port", async () => {
    await create(LOCAL);
    await update(publishing("127.0.0.1:8081:8080", ":8080", "8081:8080"));
    expect(stored().endpoint?.ports.map((port) => port.publishedPort)).toEqual([0, 8081]);
    await update(publishing("off", ":8080"));
    expect(stored().endpoint?.ports.map((port) => port.publishedPort)).toEqual([0]);
  });

  test.each([
    ["127.0.0.2:8081:1", true],
    ["[::]:8081:1", true],
    ["127.0.0.1:8081:1", false],
    ["0.0.0.0:8081:1", false],
    ["", false],
  ])("another service may have the number with %j: %s", async (bind, isFree) => {
    await create(LOCAL);
    const made = create({ ...publishing(bind, "8081:1"), Name: "other" });
    if (isFree) expect(await made).toEqual([]);
    else await expect(made).rejects.toThrow("port '8081' is already in use by service 'web'");
  });

  test.each([
    [{ ContainerSpec: { Image: "host" } }, "image host"],
    [{ ContainerSpec, Networks: [{ Target: "host" }] }, "network host"],
  ])("is refused where the task itself listens: %j", async (TaskTemplate, why) => {
    await expect(create({ ...LOCAL, TaskTemplate })).rejects.toThrow(why);
  });

  test("names the nodes on which the ports stay closed, and an address that none has", async () => {
    const old = node("old");
    const description = { ...old.description, runtime: "process", hostNetworks: ["10.9.0.0/24"] };
    await gateway.store.update((tx) => tx.create("node", { ...old, description }));
    expect(await create(publishing("10.9.0.1:80:80,192.0.2.1:80:80", "80:80"))).toEqual([
      expect.stringContaining("stay closed on host-old (it has no container engine"),
      expect.stringContaining("no node has 192.0.2.1,"),
    ]);
  });

  test("a changed address replaces tasks only in host mode", () => {
    const change = (port: string): string =>
      compareSpecs(publishing("", port), publishing("127.0.0.1:80:80", port));
    expect([change("80:80"), change("80:80:host")]).toEqual(["none", "task"]);
  });

  test("a task of an earlier spec does not open a newer host-mode port", async () => {
    await create(publishing("127.0.0.1:81:81", "81:81:host"));
    const { endpointPorts } = planAllocation({ ...stored(), spec: publishing("", "80:80:host") });
    expect(endpointPorts).toMatchObject([{ publishedPort: 80 }]);
  });
});

describe("skep.address", () => {
  const idOf = (name: string): string =>
    gateway.store.view((tx) => tx.by("network", "name", name)[0].id);
  const fixed = (text: string, more: ServiceSpec = {}): ServiceSpec => ({
    Name: "dns",
    Labels: { "skep.address": text },
    TaskTemplate: { ContainerSpec, Networks: [{ Target: "n" }, { Target: "lan" }] },
    ...more,
  });

  beforeEach(async () => {
    const Config = [{ Subnet: "10.7.0.0/24", AuxiliaryAddresses: { printer: "10.7.0.9" } }];
    await create({ Name: "n", IPAM: { Config } }, "network");
    await create({ Name: "lan", Driver: "macvlan", Scope: "swarm" }, "network");
  });

  test.each<[string, ServiceSpec, string]>([
    ["10.7.0.2", {}, "expected entries NETWORK=ADDRESS"],
    ["n=10.7.0.2,n=10.7.0.3", {}, "one address of each family"],
    ["n=10.7.0.2", { Mode: { Replicated: { Replicas: 2 } } }, "at most 1 replica, not 2"],
    ["n=10.7.0.2", { Mode: { Global: {} } }, "not a global one"],
    ["n=10.7.0.2", { Mode: { ReplicatedJob: { MaxConcurrent: 2 } } }, "at most 1 task at a time"],
    ["m=10.7.0.2", {}, "expected one of the service's networks (n, lan)"],
    ["lan=10.7.0.2", {}, "expected an overlay network"],
    ["n=10.8.0.2", {}, "n=10.8.0.2: expected an address in 10.7.0.0/24"],
    ["n=10.7.0.0", {}, "expected 10.7.0.1 to 10.7.0.254"],
    ["n=10.7.0.255", {}, "expected 10.7.0.1 to 10.7.0.254"],
    ["n=10.7.0.1", {}, "the network's gateway"],
    ["n=10.7.0.9", {}, 'keeps the address for "printer"'],
  ])("refuses %s with %j", async (text, more, why) => {
    await expect(create(fixed(text, more))).rejects.toThrow(why);
  });

  test("names who has the address", async () => {
    await create(fixed("n=10.7.0.2", { Name: "first" }));
    const on = (address: string): object[] => [
      { networkId: idOf("n"), addresses: [`${address}/24`], aliases: [] },
    ];
    const running = task("t1", stored("first").id, { nodeId: "a", state: "running" });
    await gateway.store.update((tx) => {
      tx.create("node", { ...node("a"), attachments: on("10.7.0.3") });
      tx.create("task", { ...running, networks: on("10.7.0.4") });
    });
    await expect(create(fixed("n=10.7.0.2"))).rejects.toThrow("in use by service first");
    await expect(create(fixed("n=10.7.0.3"))).rejects.toThrow("by node host-a, as its gateway");
    await expect(create(fixed("n=10.7.0.4"))).rejects.toThrow(/in use by task .*t1/);
    expect(await update(fixed("n=10.7.0.4", { Name: "first" }))).toEqual([]);
  });
});

test.each([
  [[{ Target: "host" }], "the network host has no effect beside"],
  [[{ Target: "inner" }], "its networks are internal, but its ingress ports"],
  [[{ Target: "inner" }, { Target: "n", DriverOpts: { a: "b" } }], "driver option a has no effect"],
])("warns of the networks %j beside an ingress port", async (Networks, words) => {
  await create({ Name: "inner", Internal: true }, "network");
  await create({ Name: "n" }, "network");
  const EndpointSpec = { Ports: [{ TargetPort: 80 }] };
  const spec = { Name: "web", TaskTemplate: { ContainerSpec, Networks }, EndpointSpec };
  expect(await create(spec)).toEqual([expect.stringContaining(words)]);
});
