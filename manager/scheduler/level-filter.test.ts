import { expect, test } from "vitest";
import { atLevel, object, string } from "../../shared/util/document.ts";
import { node } from "../../test/lib/objects.ts";
import { levelFilter } from "./level-filter.ts";
import { SchedulerNode } from "./scheduler-node.ts";

const filter = levelFilter(
  object({ ContainerSpec: object({ Image: atLevel(7, string), User: atLevel(8, string) }) }),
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
  const refused = ["0.7.0", "0.8.0", "2.0.0"].map((one) => filter.refuses(demand, worker(one)));
  expect(refused).toEqual([true, false, false]);
  expect(filter.detail(demand, worker("0.7.0"))).toBe(
    "the field ContainerSpec.User needs feature level 8, and it runs Skep 0.7.0 (level 7)",
  );
});
