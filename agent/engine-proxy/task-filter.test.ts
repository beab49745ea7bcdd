import { expect, test } from "vitest";
import { TASK_LABEL, taskFilterOf } from "./task-filter.ts";

const query = (filters: unknown, more: object = {}): URLSearchParams =>
  new URLSearchParams({ ...more, filters: JSON.stringify(filters) });
const task = { Id: "t", Labels: { [TASK_LABEL]: "x" } };
const others = [{ Id: "a", Labels: null }, { Id: "b", Labels: { a: "b" } }, { Id: "c" }];

test("is-task=true becomes a label filter for the engine", () => {
  const found = taskFilterOf(query({ "is-task": { true: true }, label: ["a"] }, { limit: "2" }));
  expect(found?.choose).toBeUndefined();
  expect(Object.fromEntries(found?.query ?? [])).toEqual({
    filters: JSON.stringify({ label: ["a", TASK_LABEL] }),
    limit: "2",
  });
});

test("the engine gets all filters in one form, because it refuses a mix", () => {
  const found = taskFilterOf(query({ "is-task": { true: true }, name: { web: true } }));
  expect(found?.query.get("filters")).toBe(JSON.stringify({ name: ["web"], label: [TASK_LABEL] }));
});

test("is-task=false lists all containers, then drops tasks and applies the limit", () => {
  const found = taskFilterOf(query({ "is-task": ["false"], name: ["x"] }, { limit: "2" }));
  expect(Object.fromEntries(found?.query ?? [])).toEqual({ filters: '{"name":["x"]}', all: "1" });
  expect(found?.choose?.([task, ...others])).toEqual(others.slice(0, 2));
  expect(taskFilterOf(query({ "is-task": ["0"] }))?.choose?.([task, ...others])).toEqual(others);
});

test("leaves other filters alone and refuses an invalid is-task value", () => {
  for (const filters of [{}, { name: ["x"] }, [], "x"]) {
    expect(taskFilterOf(query(filters))).toBeUndefined();
  }
  expect(taskFilterOf(new URLSearchParams({ filters: "{" }))).toBeUndefined();
  for (const values of [["maybe"], [], ["true", "false"]]) {
    expect(() => taskFilterOf(query({ "is-task": values }))).toThrow(/invalid filter 'is-task=/);
  }
});
