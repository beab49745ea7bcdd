import { expect, test } from "vitest";
import { defaultTarget } from "./command-target.ts";

const node = { id: "n1", name: "b" };

test.each([
  ["skep why web", { kind: "cluster" }],
  ["docker service update --with-registry-auth web", { kind: "cluster" }],
  ["docker swarm ca --rotate", { kind: "cluster" }],
  ["docker system df --verbose", { kind: "system", node }],
  ["journalctl -u skepd", { kind: "system", node }],
])("finds where %s must run", (command, target) => {
  expect(defaultTarget(command, node)).toEqual(target);
});
