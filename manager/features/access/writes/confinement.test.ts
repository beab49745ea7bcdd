import { expect, test } from "vitest";
import { containerPlan } from "../../../../agent/runtime/docker/container-plan.ts";
import { specRevisionId } from "../../../../shared/util/ids.ts";
import { SpecSource } from "../../../dispatcher/spec-source.ts";
import { app, denied, ok, teamsForTest, volume } from "./testing.ts";

const PORT = { EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] } };
const decode = (bytes) => JSON.parse(new TextDecoder().decode(bytes));

/** Returns what a node asks of its engine for a task of the service. */
function hostConfigOf({ store, named }, name, source = new SpecSource(console)) {
  const { id, specVersion } = named("service", name);
  const { wire } = store.view((tx) => source.get(tx, specRevisionId(id, specVersion)));
  const task = { id: "t", serviceName: name, slot: 1, assignedGeneric: [], endpointPorts: [] };
  const nodeLocalNetworks = wire.networks.map((one) => ({ ...one, spec: decode(one.specJson) }));
  const runnable = { task, spec: decode(wire.specJson), nodeLocalNetworks };
  return containerPlan(runnable, { apiVersion: "1.47", files: [] }).body.HostConfig;
}

test("a team's task without a network gets its stack's bridge, from the hand-over on", async () => {
  const teams = await teamsForTest();
  const { admin, jane } = teams;
  const source = new SpecSource(console);
  const modeOf = (name) => hostConfigOf(teams, name, source).NetworkMode;
  await ok(jane.create(app("web")));
  await ok(jane.create(app("api", {}, { TaskTemplate: { Networks: [{ Target: "none" }] } })));
  expect(modeOf("shop_web")).toMatch(/^skep-stack\./);
  expect(modeOf("shop_api")).toBe("none");
  expect(modeOf("billing_db")).toBe("default");
  await ok(admin.post("/skep/v1/stacks/billing/hand-over", {}));
  expect(modeOf("billing_db")).toMatch(/^skep-stack\./);
  expect(modeOf("billing_db")).not.toBe(modeOf("shop_web"));
});

test.for([
  ["a team's task on the ingress network", app("web", {}, PORT), ["CAP_NET_RAW"]],
  [
    "one that drops another",
    app("web", { CapabilityDrop: ["KILL"] }, PORT),
    ["KILL", "CAP_NET_RAW"],
  ],
  ["one that adds it", app("web", { CapabilityAdd: ["net_raw"] }, PORT), undefined],
  ["one elsewhere", app("web"), undefined],
  ["an admin's", app("web", {}, PORT, "billing"), undefined],
  ["a process", app("web", { Image: "host", Command: ["id"] }, PORT), undefined],
])("the capabilities that the node drops of %s", async ([, spec, dropped]) => {
  const teams = await teamsForTest();
  await ok(teams.admin.create(spec));
  expect(hostConfigOf(teams, spec.Name).CapDrop).toEqual(dropped);
  const stored = teams.named("service", spec.Name).spec;
  expect(stored.TaskTemplate.ContainerSpec).toEqual(spec.TaskTemplate.ContainerSpec);
});

test("a way into others' traffic needs a grant only on the ingress network", async () => {
  const { jane } = await teamsForTest(["host=shop.example.com"]);
  const site = { Labels: { "skep.http": "shop.example.com:80" } };
  for (const [name, container, grant] of [
    ["raw", { CapabilityAdd: ["net_raw"] }, "--capability NET_RAW"],
    ["arp", { Sysctls: { "net.ipv4.conf.all.proxy_arp_pvlan": "1" } }, "--allow kernel"],
  ]) {
    await ok(jane.create(app(name, container)));
    expect(await denied(jane.update(app(name, container, site)))).toContain(grant);
  }
});

test("a read-only mount fills no volume of another stack", async () => {
  const teams = await teamsForTest(["volume=billing_data:ro"]);
  const Mounts = [
    volume("billing_data", { ReadOnly: true }),
    volume("shop_static", { Target: "/static", ReadOnly: true }),
  ];
  await ok(teams.jane.create(app("web", { Mounts })));
  const asked = hostConfigOf(teams, "shop_web").Mounts;
  expect(asked.map((one) => one.VolumeOptions?.NoCopy ?? false)).toEqual([true, false]);
  expect(teams.named("service", "shop_web").spec.TaskTemplate.ContainerSpec.Mounts).toEqual(Mounts);
});
