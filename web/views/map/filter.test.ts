import { expect, test } from "vitest";
import { liveNode, liveService, liveTask } from "../../testing.ts";
import { MapFilter, termOf, withTerm } from "./filter.ts";

const node = liveNode({ labels: { disk: "ssd" } });
const subject = {
  name: "shop_web.1",
  task: liveTask(),
  service: liveService({ stack: "shop", labels: { tier: "front" }, image: "nginx:1.27" }),
};

test.each([
  ["", true],
  ["web", true],
  ["WEB worker", true],
  ["web db", false],
  ["nginx:1.27", true],
  ["stack:shop", true],
  ["stack:sho", false],
  ["label:tier", true],
  ["label:tier=front", true],
  ["label:tier=back", false],
  ["label:disk=ssd", true],
  ["node:worker-1", true],
  ["node:web", false],
  ["is:running", true],
  ["is:failed", false],
  ["is:problem", false],
])("%j matches the task: %s", (query, matches) => {
  expect(new MapFilter(query).matchesTask(subject, node)).toBe(matches);
});

test("a task without a node is found by what it is", () => {
  const task = liveTask({ node: "", state: "pending" });
  expect(new MapFilter("is:waiting web").matchesTask({ ...subject, task }, undefined)).toBe(true);
  expect(new MapFilter("worker").matchesTask({ ...subject, task }, undefined)).toBe(false);
});

test.each([
  ["worker", "ready", true],
  ["is:absent", "ready", false],
  ["is:absent", "down", true],
  ["is:worker is:down", "down", true],
  ["stack:shop", "ready", false],
] as const)("%j matches a node that is %s: %s", (query, state, matches) => {
  expect(new MapFilter(query).matchesNode({ ...node, state })).toBe(matches);
});

test("a word is replaced where it was chosen from a list", () => {
  expect(withTerm("web stack:a", "stack", "b")).toBe("web stack:b");
  expect(withTerm("web stack:a", "stack", "")).toBe("web");
  expect(termOf("web stack:a", "stack")).toBe("a");
  expect(termOf("web", "stack")).toBe("");
});
