import { expect, test } from "vitest";
import { atLevel, object, string } from "../../shared/util/document.ts";
import { node } from "../../test/lib/objects.ts";
import { levelFilter } from "./level-filter.ts";
import { SchedulerNode } from "./scheduler-node.ts";

const filter = levelFilter(
  object({ ContainerSpec: object({ Image: string, User: atLevel(3, string) }) }),
);
const CONTEXT = {
  room: { nanoCpus: 0, memoryBytes: 0, generic: [], hostPorts: [] },
  networkDrivers: [],
  encrypted: false,
};

function worker(skepVersion: string): SchedulerNode {
  const { description = expect.unreachable(), ...rest } = node("w");
  return new SchedulerNode(0, { ...rest, description: { ...description, skepVersion } });
}

test("a spec without a newer field demands no level", () => {
  expect(filter.demand({ ContainerSpec: { Image: "app" } }, CONTEXT)).toBeUndefined();
});

test("a newer field keeps its task off older workers, and is named", () => {
  const demand = filter.demand({ ContainerSpec: { User: "pg" } }, CONTEXT) ?? expect.unreachable();
  const refused = ["0.2.0", "0.3.0", "2.0.0"].map((one) => filter.refuses(demand, worker(one)));
  expect(refused).toEqual([true, false, false]);
  expect(filter.detail(demand, worker("0.2.0"))).toBe(
    "the field ContainerSpec.User needs feature level 3, and it runs Skep 0.2.0 (level 2)",
  );
});

test("skep.api=read keeps a task off workers that would give it the engine's socket", () => {
  const demand = filter.demand({}, { ...CONTEXT, readsApi: true }) ?? expect.unreachable();
  expect(["0.2.0", "0.3.0"].map((one) => filter.refuses(demand, worker(one)))).toEqual([
    true,
    false,
  ]);
  expect(filter.detail(demand, worker("0.2.0"))).toContain("the label skep.api=read needs");
});

test("a bound host-mode port keeps a task off workers that would not open it", () => {
  const demand = filter.demand({}, { ...CONTEXT, bindsHostPort: true }) ?? expect.unreachable();
  expect(filter.refuses(demand, worker("0.2.0"))).toBe(true);
});
