import { expect, test } from "vitest";
import { parseLogSearch } from "../../../shared/features/logs/search.ts";
import { planSearch } from "./plan-search.ts";

const taskOf = (serviceId) => ({ id: serviceId, service: "shop_web", serviceId, stack: "shop" });
const NODE = {
  containers: [taskOf("new")],
  kept: [{ task: taskOf("old"), parts: [], droppedMs: 5, rotatedMs: 0, failure: "", endedMs: 9 }],
  damagedTasks: new Map(),
  maxBytes: 1,
  lifeMs: 1,
};

test.each([
  [undefined, ["shop"], 1, 1],
  [["new"], ["shop"], 1, 0],
  [[], [], 0, 0],
])("a search with the service ids %j tells only of these", (serviceIds, names, logs, remarks) => {
  const search = parseLogSearch({ stacks: ["shop"], ...(serviceIds && { serviceIds }) });
  const plan = planSearch(search, NODE, 10);
  expect([plan.names, plan.containers.length, plan.remarks.length]).toEqual([names, logs, remarks]);
});
