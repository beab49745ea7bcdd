import { beforeAll, describe, expect, test } from "vitest";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import { service, type TaskOptions, task } from "../../test/lib/objects.ts";
import { storeForTest } from "../store/testing.ts";
import { findTask } from "./find-task.ts";

const { store } = storeForTest();
const OLD = "aaaaaaaaaaaaaaaaaaaaaaaa1";
const NEW = "aaaaaaaaaaaaaaaaaaaaaaaa2";
const GLOBAL = "bbbbbbbbbbbbbbbbbbbbbbbbb";
const WAITING = "ccccccccccccccccccccccccc";

function started(id: string, of: string, options: TaskOptions, containerId: string) {
  const one = task(id, of, { nodeId: "n1" as NodeId, ...options });
  const container = { containerId, pid: 1, exitCode: 0 };
  return { ...one, id: id as TaskId, status: { ...one.status, container } };
}

beforeAll(async () => {
  await store.update((tx) => {
    tx.create("service", service("web", { Name: "web" }));
    tx.create("service", service("logger", { Name: "logger" }));
    tx.create("task", started(OLD, "web", { slot: 1, state: "failed" }, "f00df00df00d1"));
    tx.create("task", started(NEW, "web", { slot: 1, state: "running" }, "f00df00df00d2"));
    tx.create("task", started(GLOBAL, "logger", { slot: 0, state: "running" }, "beefbeefbeef1"));
    tx.create("task", task(WAITING, "web", { slot: 2, state: "pending" }));
  });
});

const find = (input: string, taskIds = true) =>
  store.view((tx) => findTask(tx, input, { taskIds }))?.id;

describe("finds a task", () => {
  test.each([
    ["by its slot, the running one first", "web.1", NEW],
    ["by its full name", `web.1.${OLD}`, OLD],
    ["of a global service by its node", "logger.n1", GLOBAL],
    ["by its container's id", "f00df00df00d1", OLD],
    ["by the beginning of its container's id", "beefbeefbeef", GLOBAL],
    ["by its id", NEW, NEW],
    ["by the beginning of its id", GLOBAL.slice(0, 12), GLOBAL],
  ])("%s", (_how, input, id) => {
    expect(find(input)).toBe(id);
  });
});

test.each([
  ["a slot without a task", "web.9"],
  ["a task without a container", "web.2"],
  ["another service's slot", "nobody.1"],
  ["a short beginning of an id", "beef"],
  ["nothing", ""],
])("does not find %s", (_what, input) => {
  expect(find(input)).toBeUndefined();
});

test("leaves bare ids of tasks to `docker inspect`", () => {
  expect(find(NEW, false)).toBeUndefined();
  expect(find("f00df00df00d2", false)).toBe(NEW);
});

test("refuses a beginning that several ids have", () => {
  expect(() => find("aaaaaaaaaaaa")).toThrow("is ambiguous: tasks");
});

test("finds a task by its kept host name, unless another one has that too", async () => {
  const hostname = "0123456789ab";
  const add = (id: string, state: TaskOptions["state"]) =>
    store.update((tx) => {
      tx.raiseLevel();
      tx.create("task", { ...started(id, "logger", { slot: 3, state }, id), hostname });
    });
  await add("ended", "failed");
  await add("current", "running");
  expect(find(hostname, false)).toBe("current");
  await add("namesake", "starting");
  expect(find(hostname, false)).toBeUndefined();
});
