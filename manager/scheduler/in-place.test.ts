import { expect, test } from "vitest";
import type { Node, Task } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { hostPort, node, revision, service, task } from "../../test/lib/objects.ts";
import { Scheduling } from "../../test/lib/scheduling.ts";

const GIB = 2 ** 30;
const ROOM = { memoryBytes: 4 * GIB, generic: [{ kind: "gpu", value: "one", count: 1 }] };
const PORT: ServiceSpec = {
  EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 80, PublishMode: "host" }] },
};
const memory = (gib: number): ServiceSpec => ({
  TaskTemplate: { Resources: { Reservations: { MemoryBytes: gib * GIB } } },
});
const GenericResources = [{ DiscreteResourceSpec: { Kind: "gpu", Value: 1 } }];
const GPU: ServiceSpec = { TaskTemplate: { Resources: { Reservations: { GenericResources } } } };

interface Case {
  readonly next?: ServiceSpec;
  readonly nodes?: readonly Node[];
  readonly others?: readonly Task[];
  readonly isGlobal?: boolean;
  readonly state?: "updating" | "completed";
}

/** The task `old` runs on node a, and `next` is to replace it. */
function updated(spec: ServiceSpec, options: Case = {}): Scheduling {
  const { next = spec, nodes = [node("a", ROOM)], others = [], isGlobal = false } = options;
  const UpdateConfig = { Order: "start-first" } as const;
  const updateStatus = { state: options.state ?? "updating", message: "", startedMs: 0 };
  const s = new Scheduling({
    nodes,
    services: [{ ...service("web", { UpdateConfig, ...next }, 2), updateStatus }],
    tasks: [],
  });
  s.view.putSpecRevision(revision(service("web", spec)));
  const slot = isGlobal ? 0 : 1;
  const generic = spec === GPU ? ROOM.generic : [];
  s.put(task("old", "web", { slot, state: "running", nodeId: "a", generic }));
  for (const other of others) s.put(other);
  s.put(task("next", "web", { slot, specVersion: 2, nodeId: isGlobal ? "a" : "" }));
  s.run();
  return s;
}

const IN_PLACE = { nodeId: "a", desiredState: "ready", replaces: "old" };

test.each<[string, ServiceSpec, Case?]>([
  ["a host-mode port", PORT],
  ["a host-mode port of a global service", PORT, { isGlobal: true }],
  [
    "a host-mode port, on a node that was paused until the update completed",
    { ...PORT, Mode: { Global: {} } },
    { isGlobal: true, state: "completed" },
  ],
  ["a reservation that fits once", memory(3)],
  ["the only GPU", GPU],
  ["the limit of replicas", { TaskTemplate: { Placement: { MaxReplicas: 1 } } }],
])("a new task is held in its old task's place because of %s", (_, spec, options) => {
  expect(updated(spec, options).tasks.get("next")).toMatchObject(IN_PLACE);
});

test("a new task starts first where another node is free", () => {
  const s = updated(PORT, { nodes: [node("a"), node("b")] });
  expect(s.tasks.get("next")).toMatchObject({ nodeId: "b", desiredState: "running" });
});

test("a new task waits for the node that a stopping task leaves", () => {
  const stopping = { slot: 2, nodeId: "b", desired: "remove", ports: [hostPort(80)] } as const;
  const others = [task("stops", "web", { ...stopping, state: "running" })];
  const s = updated(PORT, { nodes: [node("a"), node("b")], others });
  expect(s.nodeOf("next")).toBe("");
  s.put(task("stops", "web", { ...stopping, state: "shutdown" }));
  s.run();
  expect(s.tasks.get("next")).toMatchObject({ nodeId: "b", desiredState: "running" });
});

const SECOND_PORT = { TargetPort: 81, PublishedPort: 81, PublishMode: "host" } as const;

test.each<[string, Case]>([
  ["it needs more memory than the node has", { next: { ...PORT, ...memory(5) } }],
  [
    "its constraint excludes the node",
    { next: { ...PORT, TaskTemplate: { Placement: { Constraints: ["node.id==b"] } } } },
  ],
  ["the node is drained", { nodes: [node("a", { availability: "drain" })] }],
  ["the node is paused", { nodes: [node("a", { availability: "pause" })] }],
  ["the node is down", { nodes: [node("a", { state: "down" })] }],
  [
    "another service has its second port",
    {
      next: { EndpointSpec: { Ports: [...(PORT.EndpointSpec?.Ports ?? []), SECOND_PORT] } },
      others: [task("other", "db", { state: "running", nodeId: "a", ports: [hostPort(81)] })],
    },
  ],
])("a new task takes no place if %s", (_, options) => {
  const s = updated(PORT, options);
  expect(s.nodeOf("next")).toBe("");
  expect(s.errOf("next")).toContain("no suitable node");
});

test("the old task's GPU stays taken when it ends", () => {
  const s = updated(GPU);
  expect(s.tasks.get("next")?.assignedGeneric).toEqual(ROOM.generic);
  s.put(task("old", "web", { state: "shutdown", nodeId: "a" }));
  s.put(task("third", "web", { slot: 2, specVersion: 2 }));
  s.run();
  expect(s.errOf("third")).toContain("insufficient resources");
});
