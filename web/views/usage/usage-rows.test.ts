import { expect, test } from "vitest";
import { liveNode, liveService, liveTask } from "../../testing.ts";
import {
  isNearLimit,
  isOvercommitted,
  nodeRows,
  parseOrder,
  serviceRows,
  sortRows,
  taskRows,
  type UsageRow,
} from "./usage-rows.ts";

const web = liveService({ reservedCpus: 1, reservedBytes: 10, limitCpus: 3, limitBytes: 20 });
const free = liveService({ id: "s2", name: "free", reservedCpus: 0.5 });
const tasks = [
  liveTask(),
  liveTask({ id: "t2", slot: 2 }),
  liveTask({ id: "t3", service: "s2" }),
  liveTask({ id: "t4", state: "failed" }),
  liveTask({ id: "t5", state: "pending", node: "" }),
];

test("sums up what the tasks of a service reserve and may use", () => {
  const [row, other] = serviceRows([web, free], tasks, () => [5.5, 39]);
  expect(row).toEqual({
    id: "s1",
    name: "web",
    tasks: 2,
    cpu: { used: 5.5, reserved: 2, limit: 6 },
    memory: { used: 39, reserved: 20, limit: 40 },
  });
  expect(row && [isNearLimit(row.cpu), isNearLimit(row.memory)]).toEqual([true, true]);
  expect(other?.cpu.limit).toBeUndefined();
});

test("knows the limits of a task from its service", () => {
  const top = { Name: "web.2", Service: "web", Cpu: 2.9, MemoryBytes: 5 };
  const perNode = { ...top, Name: "web.n1" };
  const [row, other] = taskRows([top, perNode], [web], [liveNode()]);
  expect(other?.name).toBe("web.worker-1");
  expect(row).toMatchObject({ name: "web.2", cpu: { used: 2.9, reserved: 1, limit: 3 } });
  expect(row && isNearLimit(row.cpu)).toBe(true);
});

test("finds nodes whose tasks may use more than there is", () => {
  const services = new Map([
    ["s1", web],
    ["s2", free],
  ]);
  const own = tasks.filter(({ service }) => service === "s1");
  const [row] = nodeRows([liveNode({ cpus: 4, memoryBytes: 100 })], services, own, () => undefined);
  expect(row?.cpu).toEqual({ used: undefined, reserved: 2, limit: 6, capacity: 4 });
  expect(row && [isOvercommitted(row.cpu), isOvercommitted(row.memory)]).toEqual([true, false]);
  expect(row && isNearLimit(row.cpu)).toBe(false);
});

test("sorts by any column; what is not known comes last", () => {
  const row = (name: string, used: number | undefined, count: number): UsageRow => {
    const amounts = { used, reserved: 0, limit: undefined };
    return { id: name, name, tasks: count, cpu: amounts, memory: amounts };
  };
  const rows = [row("a", 1, 3), row("b", undefined, 2), row("c", 2, 2)];
  const sorted = (order: string | undefined): string =>
    sortRows(rows, parseOrder(order))
      .map(({ name }) => name)
      .join("");
  expect(sorted(undefined)).toBe("cab");
  expect(sorted("cpu")).toBe("acb");
  expect(sorted("-tasks")).toBe("abc");
  expect(sorted("-name")).toBe("cba");
  expect(sorted("-memory-limit")).toBe("abc");
  expect(parseOrder("-nonsense")).toEqual({ column: "cpu", isDescending: true });
});
