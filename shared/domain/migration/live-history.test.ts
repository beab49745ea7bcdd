import { expect, test } from "vitest";
import { migrateLiveState } from "./live-history.ts";

test("a recorded state gets the values of its sentences", () => {
  const { nodes, services, tasks } = migrateLiveState({
    nodes: [{ message: "node has left the swarm" }, {}],
    services: [
      { update: { message: "the canary waits: 1 of 2 tasks has the new spec" } },
      { waitsFor: "waits for `skep migrate move`: the Docker Swarm still runs it" },
    ],
    tasks: [{ message: "No such container" }, { message: "x", reason: { kind: "unpacking" } }],
  });
  expect(nodes.map(({ reason }) => reason)).toEqual([{ kind: "left" }, undefined]);
  expect(services).toMatchObject([
    { update: { reason: { kind: "canary-waits" } } },
    { role: "elsewhere" },
  ]);
  expect(tasks.map(({ reason }) => reason.kind)).toEqual(["no-container", "unpacking"]);
});
