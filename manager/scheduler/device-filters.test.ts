import { expect, test } from "vitest";
import type { Node, NodeDescription, NodeDevices } from "../../shared/domain/objects.ts";
import type { FromLabels, TaskSpec } from "../../shared/domain/spec.ts";
import { node, service, task } from "../../test/lib/objects.ts";
import { Scheduling } from "../../test/lib/scheduling.ts";

const NOTHING: NodeDevices = {
  paths: [],
  unlistedFolders: [],
  missingPaths: [],
  hasCdi: false,
  cdi: [],
  runtimes: [],
};
const STICK = { Devices: ["/dev/ttyUSB0:/dev/ttyUSB0:rwm"] };
const WITH_STICK = { devices: { ...NOTHING, paths: ["/dev/ttyUSB0"] } };

function host(id: string, more: Partial<NodeDescription> = {}): Node {
  const { description = expect.unreachable(), ...rest } = node(id, { runtime: "docker" });
  return { ...rest, description: { ...description, devices: NOTHING, ...more } };
}

function placed(TaskTemplate: TaskSpec, nodes: readonly Node[], replicas = 1): Scheduling {
  const tasks = Array.from({ length: replicas }, (_, at) =>
    task(`t${at}`, "web", { slot: at + 1 }),
  );
  const scheduling = new Scheduling({ nodes, services: [service("web", { TaskTemplate })], tasks });
  scheduling.run();
  return scheduling;
}

const asking = (FromLabels: FromLabels, Image = "app"): TaskSpec => ({
  ContainerSpec: { Image, FromLabels },
});

test("all tasks share the device of the one node that has it", () => {
  const nodes = [host("a"), host("b", WITH_STICK), host("c")];
  expect(placed(asking(STICK), nodes, 3).spread()).toEqual({ b: 3 });
});

test("a task waits until a node reports its device", () => {
  const scheduling = placed(asking(STICK), [host("a")]);
  expect(scheduling.errOf("t0")).toBe(
    "no suitable node (missing device, GPU or runtime on 1 node)",
  );
  scheduling.view.putNode(host("a", WITH_STICK));
  scheduling.run();
  expect(scheduling.nodeOf("t0")).toBe("a");
});

test("a process gets no options of a container", () => {
  expect(
    placed(asking({ ShmSize: 1 }, "host"), [host("a", { runtime: "process" })]).errOf("t0"),
  ).toBe(
    "no suitable node (devices and engine options need a container engine, missing on 1 node)",
  );
});

test("three tasks on two GPUs: the third gets a card only when a task has ended", () => {
  const cards = ["v.com/gpu=0", "v.com/gpu=1"];
  const generic = cards.map((value) => ({ kind: "gpu", value, count: 1 }));
  const GenericResources = [{ DiscreteResourceSpec: { Kind: "gpu", Value: 1 } }];
  const spec = { Resources: { Reservations: { GenericResources } } };
  const scheduling = placed(spec, [node("a", { generic })], 3);
  const cardsInUse = () => [...scheduling.tasks.values()].map((t) => t.assignedGeneric[0]?.value);
  expect(cardsInUse()).toEqual([...cards, undefined]);
  const first = scheduling.tasks.get("t0") ?? expect.unreachable();
  for (const state of ["running", "shutdown"] as const) {
    expect(scheduling.nodeOf("t2")).toBe("");
    scheduling.put({ ...first, desiredState: "remove", status: { ...first.status, state } });
    scheduling.run();
    expect(cardsInUse()[2]).toBe(state === "shutdown" ? cards[0] : undefined);
  }
});
