import { describe, expect, test } from "vitest";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { withDefaults } from "../gateway/render-service.ts";
import { compareSpecs } from "./dirty.ts";

const container = (fields: object): ServiceSpec => ({
  TaskTemplate: { ContainerSpec: { Image: "web:1", ...fields } },
});

const volume = (Source, Target) => ({ Type: "volume", Source, Target });
const reversed = (field, items) => [
  container({ [field]: items }),
  container({ [field]: items.toReversed() }),
];
const publishing = (Image, ...ports) => ({
  ...container({ Image }),
  EndpointSpec: { Ports: ports.map((TargetPort) => ({ TargetPort })) },
});

describe("changes that replace no task", () => {
  test.each<[string, ServiceSpec, ServiceSpec]>([
    ["nothing changed", container({}), container({})],
    ["empty lists and objects", container({ Args: [], DNSConfig: {} }), container({})],
    ["nested emptiness", container({}), container({ DNSConfig: { Search: [] } })],
    ["null and absent", container({ Init: null }), container({})],
    ["defaults written out", container({ Isolation: "default" }), container({})],
    [
      "a template's empty resources",
      { TaskTemplate: { Resources: { Limits: {}, Reservations: {} }, ForceUpdate: 0 } },
      { TaskTemplate: {} },
    ],
    ["the endpoint's default mode", { EndpointSpec: { Mode: "vip" } }, {}],
    [
      "a port's defaults",
      { EndpointSpec: { Ports: [{ TargetPort: 80, Protocol: "tcp", PublishMode: "ingress" }] } },
      { EndpointSpec: { Ports: [{ TargetPort: 80 }] } },
    ],
    ["the order of mounts", ...reversed("Mounts", [volume("rows", "/a"), volume("cache", "/b")])],
    ["the order of variables", ...reversed("Env", ["A=1", "B=2"])],
    ["the order of limits", ...reversed("Ulimits", [{ Name: "nproc" }, { Name: "nofile" }])],
    ["the order of secrets", ...reversed("Secrets", [{ SecretID: "b" }, { SecretID: "a" }])],
    ["the order of groups", ...reversed("Groups", ["video", "audio"])],
    ["the order of a container's ports", publishing("web", 80, 443), publishing("web", 443, 80)],
    [
      "the spelling of capabilities",
      container({ CapabilityAdd: ["net_admin", "CHOWN"] }),
      container({ CapabilityAdd: ["CAP_CHOWN", "CAP_NET_ADMIN"] }),
    ],
    [
      "the spelling of a name server",
      container({ DNSConfig: { Nameservers: ["2001:DB8:0::1"] } }),
      container({ DNSConfig: { Nameservers: ["2001:db8::1"] } }),
    ],
    ["the defaults that the API inserts", container({}), withDefaults(container({}))],
    ["the number of replicas", { Mode: { Replicated: { Replicas: 1 } } }, {}],
  ])("%s", (_name, before, after) => {
    expect(compareSpecs(before, after)).toBe("none");
  });
});

describe("changes that replace tasks", () => {
  test.each<[string, ServiceSpec, ServiceSpec]>([
    ["image", container({}), container({ Image: "web:2" })],
    ["a forced update", { TaskTemplate: { ForceUpdate: 1 } }, { TaskTemplate: { ForceUpdate: 2 } }],
    ["a further argument", container({ Args: ["a"] }), container({ Args: ["a", "b"] })],
    ["an argument that is empty", container({ Args: [] }), container({ Args: [""] })],
    ["the order of arguments", ...reversed("Args", ["a", "b"])],
    ["the order of one variable's values", ...reversed("Env", ["A=1", "A=2"])],
    ["the order of a name's addresses", ...reversed("Hosts", ["192.0.2.1 a", "192.0.2.2 a"])],
    [
      "the order of one limit's values",
      ...reversed("Ulimits", [
        { Name: "nofile", Soft: 1 },
        { Name: "nofile", Soft: 2 },
      ]),
    ],
    [
      "the order of search domains",
      container({ DNSConfig: { Search: ["a", "b"] } }),
      container({ DNSConfig: { Search: ["b", "a"] } }),
    ],
    ["a process's first port", publishing("host", 80, 443), publishing("host", 443, 80)],
    [
      "volumes that swap their targets",
      container({ Mounts: [volume("rows", "/a"), volume("cache", "/b")] }),
      container({ Mounts: [volume("cache", "/a"), volume("rows", "/b")] }),
    ],
    ["no stop grace period", container({}), container({ StopGracePeriod: 0 })],
    ["the label skep.api", {}, { Labels: { "skep.api": "read" } }],
    ["a published port", {}, { EndpointSpec: { Ports: [{ TargetPort: 80 }] } }],
  ])("%s", (_name, before, after) => {
    expect(compareSpecs(before, after)).toBe("task");
  });
});

test("recognizes a change of placement alone", () => {
  const placed = { TaskTemplate: { Placement: { Constraints: ["node.role==worker"] } } };
  expect(compareSpecs({ TaskTemplate: {} }, placed)).toBe("placement");
});
