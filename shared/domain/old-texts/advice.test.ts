import { expect, test } from "vitest";
import { targetOfOldCommand } from "./advice.ts";

const node = { id: "n1", name: "b" };

test.each([
  ["skep why web", { kind: "cluster" }],
  ["docker service update --with-registry-auth web", { kind: "cluster" }],
  ["docker swarm ca --rotate", { kind: "cluster" }],
  ["skep access confirm", { kind: "manager-root" }],
  ["docker system df --verbose", { kind: "system", node }],
  ["journalctl -u skepd", { kind: "system", node }],
])("finds where 0.5.0 wants %s to run", (command, target) => {
  expect(targetOfOldCommand(command, node)).toEqual(target);
});
