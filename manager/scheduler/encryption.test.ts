import { expect, test } from "vitest";
import type { Network, Node } from "../../shared/domain/objects.ts";
import { refusalsText } from "../../shared/domain/task-reasons/placement.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import { node, service, task } from "../../test/lib/objects.ts";
import { type Rejection, refusalsOf, rejectionOf } from "./filters.ts";
import { SchedulerView } from "./scheduler-view.ts";

const NOW = 1_000_000;
const KEY = Uint8Array.of(1);

const network = (id: string, Options: Record<string, string>, Ingress = false): Network => ({
  id: id as NetworkId,
  meta: { versionIndex: 1, createdMs: 0, updatedMs: 0 },
  spec: { Name: `${id}-name`, Driver: "overlay", Ingress, Options },
  pendingDelete: false,
});

function withKey(one: Node, key: Uint8Array | undefined, networkHost = "host"): Node {
  if (one.description === undefined) return one;
  const description = {
    ...one.description,
    ...(networkHost !== "" && { networkHost }),
    ...(key !== undefined && { wireguardPublicKey: key }),
  };
  return { ...one, description };
}

function rejection(
  target: string,
  publishes: boolean,
  key?: Uint8Array,
  networkHost?: string,
): Rejection | undefined {
  const view = new SchedulerView();
  view.putNetwork(network("secret", { encrypted: "" }));
  view.putNetwork(network("plain", { encrypted: "false" }));
  view.putNetwork(network("door", { encrypted: "true" }, true));
  const Ports = publishes ? [{ TargetPort: 80, PublishedPort: 80 }] : [];
  const TaskTemplate = { Networks: target === "" ? [] : [{ Target: target }] };
  view.putService(service("web", { TaskTemplate, EndpointSpec: { Ports } }));
  view.putNode(withKey(node("a", { runtime: "docker" }), key, networkHost));
  const requirements = view.requirementsOf(task("t", "web", {}));
  const state = view.node(node("a").id);
  if (requirements === undefined || state === undefined) throw new Error("unknown");
  view.putTask(task("t", "web", {}), NOW);
  return rejectionOf(requirements.class, state);
}

test.each<[string, string, boolean, Uint8Array | undefined, Rejection | undefined]>([
  ["network by ID, no key", "secret", false, undefined, "encryption"],
  ["network by name, no key", "secret-name", false, undefined, "encryption"],
  ["node with a key", "secret", false, KEY, undefined],
  ["network not encrypted", "plain", false, undefined, undefined],
  ["an encrypted ingress network", "", true, undefined, "encryption"],
  ["no network", "", false, undefined, undefined],
])("encrypted networks need a WireGuard key: %s", (_name, target, publishes, key, expected) => {
  expect(rejection(target, publishes, key)).toBe(expected);
});

test.each<[string, string, boolean, Rejection | undefined]>([
  ["an overlay", "plain", false, "networks"],
  ["a port in the routing mesh", "", true, "networks"],
  ["neither", "", false, undefined],
])("a node without cluster networks, for a task with %s", (_name, target, publishes, expected) => {
  expect(rejection(target, publishes, undefined, "")).toBe(expected);
});

test("explains a missing WireGuard key", () => {
  expect(refusalsText(refusalsOf(new Map([["encryption", 2]])))).toBe(
    "encrypted networks need WireGuard, missing on 2 nodes",
  );
});
