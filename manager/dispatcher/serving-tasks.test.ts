import { expect, test } from "vitest";
import type { Node, Task } from "../../shared/domain/objects.ts";
import { isStandby, ServingTasks } from "./serving-tasks.ts";

const nodeIn = (state: string, sickness?: string) => ({ status: { state, sickness } }) as Node;
const member = (id: string, passes: boolean) =>
  ({
    id,
    serviceId: "db",
    desiredState: "running",
    status: { state: "running", check: { passes } },
  }) as Task;

test("a serving task on a silent node keeps its traffic until another one passes", () => {
  const serving = new ServingTasks();
  const [primary, standby, promoted] = [member("a", true), member("b", false), member("b", true)];
  serving.put(primary, primary, nodeIn("down"));
  serving.put(standby, standby, nodeIn("ready"));
  expect([serving.isReady(primary), serving.isReady(standby)]).toEqual([true, false]);
  expect(serving.put(promoted, promoted, nodeIn("ready"))).toEqual(["a"]);
  expect([serving.isReady(primary), serving.isReady(promoted)]).toEqual([false, true]);
});

test("a failing task keeps its names until it stops, or its node is silent", () => {
  const task = member("b", false);
  expect(isStandby(task, nodeIn("ready"))).toBe(true);
  expect(isStandby(task, nodeIn("down"))).toBe(false);
  expect(isStandby({ ...task, desiredState: "shutdown" }, nodeIn("ready"))).toBe(false);
});

test("a task on a failing disk has traffic only while no healthy node has one", () => {
  const serving = new ServingTasks();
  const tasks = ["sick", "silent", "healthy"].map((id) => member(id, true));
  const [sick, silent, healthy] = tasks;
  const ready = () => tasks.filter((task) => serving.isReady(task)).map(({ id }) => id);
  serving.put(sick, sick, nodeIn("ready", "engine-disk"));
  serving.put(silent, silent, nodeIn("down"));
  expect(ready()).toEqual(["sick"]);
  expect(serving.put(healthy, healthy, nodeIn("ready", "skepd-disk"))).toEqual(["sick"]);
  expect(ready()).toEqual(["healthy"]);
  expect(serving.put(healthy, undefined, undefined)).toEqual(["sick"]);
  expect(ready()).toEqual(["sick"]);
});

test("an old task gets no connections while its successor is healthy, and then again", () => {
  const serving = new ServingTasks();
  const node = { status: { state: "ready" }, spec: {} };
  const taskOf = (id, specVersion, slot = 1) => ({
    id,
    serviceId: "web",
    slot,
    specVersion,
    desiredState: "running",
    status: { state: "running" },
  });
  const [old, other, next] = [taskOf("old", 1), taskOf("other", 1, 2), taskOf("next", 2)];
  const put = (task, on = node) => serving.put(task, task, on, true);
  const ready = () =>
    [old, other, next].filter((task) => serving.isReady(task)).map(({ id }) => id);
  for (const task of [old, other]) put(task);
  expect([put(next), ready()]).toEqual([["old"], ["other", "next"]]);
  expect([put({ ...next, status: { state: "failed" } }), ready()]).toEqual([
    ["old"],
    ["old", "other"],
  ]);
  put(next);
  put(next, { ...node, status: { state: "down" } });
  expect(ready()).toEqual(["old", "other"]);
  for (const task of [old, next]) serving.put(task, task, node, false);
  expect(ready()).toEqual(["old", "other", "next"]);
});
