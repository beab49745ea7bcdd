import { expect, test } from "vitest";
import type { Network } from "../../shared/domain/objects.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import { hostPort, META, node, service, task } from "../../test/lib/objects.ts";
import { clusterForTest } from "../gateway/testing/gateway.ts";
import { storeForTest } from "../store/testing.ts";
import { prometheusTargets } from "./prometheus-targets.ts";
import { scrapeWarnings } from "./scrape-labels.ts";

const network = (id: string, Ingress: boolean): Network => ({
  id: id as NetworkId,
  meta: META,
  spec: { Name: `name-of-${id}`, Ingress },
  pendingDelete: false,
});

const attached = (...networks: readonly string[]) =>
  networks.map((id, at) => ({
    networkId: id as NetworkId,
    addresses: [`10.0.${at}.7/24`],
    aliases: [],
  }));

test("lists nodes with metrics and running tasks of services with scrape labels", async () => {
  const { store } = storeForTest();
  const n1 = node("n1", { addr: "192.0.2.1" });
  const labels = (more: Record<string, string>) => ({
    Labels: { "prometheus.scrape": "true", "prometheus.port": "9100", ...more },
  });
  await store.update((tx) => {
    const { description } = n1;
    if (description === undefined) throw new Error("no description");
    tx.create("node", { ...n1, description: { ...description, metricsAddr: "192.0.2.1:9323" } });
    tx.create("node", node("n2", { addr: "2001:db8::2" }));
    tx.create("network", network("ing", true));
    tx.create("network", network("net", false));
    tx.create("network", network("net2", false));
    tx.create("service", service("silent"));
    tx.create("service", service("wrong", labels({ "prometheus.port": "http" })));
    tx.create(
      "service",
      service("app", labels({ "prometheus.path": "/m", "prometheus.job": "j" })),
    );
    const pinned = labels({ "prometheus.network": "name-of-net2" });
    const TaskTemplate = { Networks: [{ Target: "net" }, { Target: "net2" }] };
    tx.create("service", service("pinned", { ...pinned, TaskTemplate }));
    const running = { state: "running", nodeId: "n1" } as const;
    tx.create("task", task("t0", "silent", running));
    tx.create("task", task("t1", "wrong", running));
    tx.create("task", { ...task("t2", "app", running), networks: attached("ing", "net", "net2") });
    tx.create("task", task("t3", "app", { ...running, slot: 2, nodeId: "n2" }));
    tx.create("task", task("t4", "app", { ...running, slot: 3, ports: [published(9100, 31000)] }));
    tx.create("task", task("t5", "app", { slot: 4 }));
    tx.create("task", task("t6", "app", { ...running, slot: 5, desired: "shutdown" }));
    tx.create("task", { ...task("t7", "pinned", running), networks: attached("net", "net2") });
  });
  const groups = store.view((tx) => prometheusTargets(tx));
  expect(groups.map(({ targets }) => targets[0])).toEqual([
    "192.0.2.1:9323",
    "10.0.1.7:9100",
    "[2001:db8::2]:9100",
    "192.0.2.1:31000",
    "10.0.1.7:9100",
  ]);
  expect(groups[0]?.labels).toMatchObject({ job: "skep", node: "host-n1" });
  expect(groups[1]?.labels).toMatchObject({
    job: "j",
    __metrics_path__: "/m",
    __scheme__: "http",
    service: "app",
    task: "app.1",
    node: "host-n1",
    __meta_skep_task_id: "t2",
  });
});

const LABELS = { "prometheus.scrape": "true", "prometheus.port": "9100" };

/** The networks `back`, which is internal, and `default` belong to the stack `shop`. */
async function shopWith(labels: object, networks: readonly string[], more = {}, ports = []) {
  const { store } = storeForTest();
  const Labels = { "com.docker.stack.namespace": "shop", ...labels };
  const Networks = networks.filter((id) => id !== "ing").map((Target) => ({ Target }));
  const app = service("app", { Labels, TaskTemplate: { Networks }, ...more });
  await store.update((tx) => {
    tx.create("node", node("n1", { addr: "192.0.2.1" }));
    tx.create("network", network("ing", true));
    for (const id of ["back", "default"])
      tx.create("network", {
        ...network(id),
        spec: { Name: `shop_${id}`, Internal: id === "back" },
      });
    tx.create("service", app);
    const running = task("t1", "app", { state: "running", nodeId: "n1", ports });
    tx.create("task", { ...running, networks: attached(...networks) });
  });
  return store.view((tx) => ({
    targets: prometheusTargets(tx).flatMap(({ targets }) => targets),
    warnings: scrapeWarnings(tx, app.spec),
    repeated: scrapeWarnings(tx, app.spec, app.spec),
  }));
}

const INGRESS_PORT = { EndpointSpec: { Ports: [{ TargetPort: 9100, PublishedPort: 8106 }] } };

test.each([
  ["a network's short name", { "prometheus.network": "back" }, ["default", "back"], "10.0.1.7"],
  ["a network's full name", { "prometheus.network": "shop_back" }, ["default", "back"], "10.0.1.7"],
  ["the network that is not internal", {}, ["ing", "back", "default"], "10.0.2.7"],
  ["ingress, if it is the only network", {}, ["ing"], "10.0.0.7"],
])("scrapes a task once, by %s", async (_, labels, networks, address) => {
  const found = await shopWith({ ...LABELS, ...labels }, networks, INGRESS_PORT);
  expect(found).toMatchObject({ targets: [`${address}:9100`], warnings: [] });
});

test("does not scrape a host-mode port for datagrams", async () => {
  const udp = { ...published(9100, 31000), protocol: "udp" };
  expect((await shopWith(LABELS, ["default"], {}, [udp])).targets).toEqual(["10.0.0.7:9100"]);
});

test.each([
  [{ "prometheus.scrape": "yes" }, '"yes": expected true or false'],
  [{ "prometheus.port": undefined }, "missing: expected the port of the metrics"],
  [{ "prometheus.port": "70000" }, '"70000": expected the port of the metrics'],
  [{ "prometheus.scheme": "tcp" }, '"tcp": expected http or https'],
  [{ "prometheus.network": "front" }, "expected one of the service's networks: shop_default."],
])("each deploy says why %j gives no target", async (labels, text) => {
  const given = JSON.parse(JSON.stringify({ ...LABELS, ...labels }));
  const warnings = [expect.stringContaining(text)];
  expect(await shopWith(given, ["default"])).toEqual({ targets: [], warnings, repeated: warnings });
});

test.each([
  [{ "prometheus.io/scrape": "true" }, "Did you mean prometheus.scrape?"],
  [{ ...LABELS, "prometheus.pth": "/m" }, "Did you mean prometheus.path?"],
  [{ "prometheus.port": "9100" }, "expected true beside prometheus.port"],
])("only the first deploy names the unread label in %j", async (labels, text) => {
  const warnings = [expect.stringContaining(text)];
  expect(await shopWith(labels, ["default"])).toMatchObject({ warnings, repeated: [] });
});

test("warns of a container that has the label, and of a port that nothing reaches", async () => {
  const misplaced = await shopWith({}, [], { TaskTemplate: { ContainerSpec: { Labels: LABELS } } });
  expect(misplaced.warnings.join()).toContain("among the container's labels");
  expect((await shopWith(LABELS, [])).warnings.join()).toContain("expected a published port");
});

test.each([
  ["its address", "192.0.2.1:9323", "192.0.2.1", "192.0.2.1:9323"],
  ["another address", "192.0.2.9:9323", "192.0.2.1", undefined],
  ["a name", "metrics.example:9323", "192.0.2.1", undefined],
  ["no port", "192.0.2.1:99999", "192.0.2.1", undefined],
  ["all addresses", ":9323", "192.0.2.1", "192.0.2.1:9323"],
  ["all IPv6 addresses", ":9323", "2001:db8::1", "[2001:db8::1]:9323"],
  ["loopback of another machine", "127.0.0.1:9323", "192.0.2.1", undefined],
  ["loopback of a one-machine cluster", "127.0.2.3:9323", "127.0.2.3", "127.0.2.3:9323"],
  ["off", "", "192.0.2.1", undefined],
])("finds the target of a node with metrics on %s", async (_name, metricsAddr, addr, target) => {
  const { store } = storeForTest();
  const n1 = node("n1", { addr });
  const { description } = n1;
  if (description === undefined) throw new Error("no description");
  await store.update((tx) => {
    tx.create("node", { ...n1, description: { ...description, metricsAddr } });
  });
  expect(store.view((tx) => prometheusTargets(tx))[0]?.targets[0]).toBe(target);
  const self = store.view((tx) => prometheusTargets(tx, n1.id))[0]?.targets[0];
  expect(self).toBe(metricsAddr.startsWith("127.") ? metricsAddr : target);
});

test.each([
  ["the default", "127.0.0.1:9323", "192.0.2.1:9323"],
  ["its own address", ":9400", "192.0.2.1:9400"],
  ["its own address on loopback", "127.0.0.1:9400", undefined],
  ["no metrics", "", undefined],
])("with metrics-port on, finds a node with %s", async (_name, metricsAddr, target) => {
  const { store } = storeForTest();
  const n1 = node("n1", { addr: "192.0.2.1" });
  await store.update((tx) => {
    tx.create("cluster", { ...clusterForTest(), spec: { MetricsPort: { Open: true } } });
    tx.create("node", { ...n1, description: { ...n1.description, metricsAddr } });
  });
  expect(store.view((tx) => prometheusTargets(tx))[0]?.targets[0]).toBe(target);
});

function published(targetPort: number, publishedPort: number) {
  return { ...hostPort(publishedPort), targetPort };
}
