import { expect, test } from "vitest";
import { slowStartWarnings } from "./slow-start.ts";

const node = (hostname: string, skepVersion: string) => ({
  description: { hostname, skepVersion },
});
const MIXED = [node("new", "0.3.0"), node("old", "0.2.0")];
const SLOW = { Labels: { "skep.start.timeout": "5m" } };
const UNCHECKED = { TaskTemplate: { ContainerSpec: { Healthcheck: { Test: ["NONE"] } } } };

test("names the older nodes when a service gets skep.start.timeout", () => {
  expect(slowStartWarnings(MIXED, SLOW, {})).toEqual([expect.stringContaining(": on old, a task")]);
});

test.each([
  ["all nodes are upgraded", MIXED.slice(0, 1), SLOW, undefined],
  ["the service has no such label", MIXED, {}, undefined],
  ["the service had the label before", MIXED, SLOW, SLOW],
  ["the service has no health check", MIXED, { ...SLOW, ...UNCHECKED }, undefined],
])("does not warn if %s", (_, nodes, spec, stored) => {
  expect(slowStartWarnings(nodes, spec, stored)).toEqual([]);
});
