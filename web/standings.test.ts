import { expect, test } from "vitest";
import { nodes, services, tasks } from "./cluster.ts";
import { rowOf } from "./standings.ts";
import { liveNode, liveService, liveTask } from "./testing.ts";

const set = (table, object) => table.change(new Map([[object.id, object]]));

test("a verdict follows the service's tasks, their nodes, and who awaits its end", () => {
  const migrate = liveService({ name: "migrate" });
  const verdict = () => rowOf(migrate, []).verdict;
  set(nodes, liveNode());
  set(services, migrate);
  expect(verdict().state).toBe("starting");
  set(tasks, liveTask());
  expect(verdict().state).toBe("well");
  set(nodes, liveNode({ state: "down" }));
  expect(verdict().reason).toBe("its node worker-1 is down");
  set(tasks, liveTask({ state: "complete", desired: "shutdown" }));
  expect(verdict()).toMatchObject({ state: "ended", isOk: false });
  set(services, liveService({ id: "s2", labels: { "skep.after": "migrate:completed" } }));
  expect(verdict()).toMatchObject({ state: "ended", isOk: true });
});

test("a global service lacks no replica on a node that its constraints exclude", () => {
  const constraints = ["node.labels.agent!=no"];
  const agent = liveService({ id: "s3", mode: "global", replicas: undefined, constraints });
  set(nodes, liveNode());
  set(tasks, liveTask({ id: "t3", service: "s3", state: "rejected", desired: "shutdown" }));
  expect(rowOf(agent, []).verdict.state).toBe("down");
  set(nodes, liveNode({ labels: { agent: "no" } }));
  expect(rowOf(agent, []).verdict).toMatchObject({ isOk: true, wanted: 0 });
});

test("a global service is not well while a node that should have its task has none", () => {
  const description = { hostname: "a", os: "linux", architecture: "x86_64", engineLabels: {} };
  const constraints = ["node.platform.arch!=aarch64"];
  const agent = liveService({ id: "s4", mode: "global", replicas: undefined, constraints });
  const verdict = () => rowOf(agent, []).verdict;
  set(nodes, liveNode({ description }));
  set(tasks, liveTask({ id: "t4", service: "s4" }));
  set(nodes, liveNode({ id: "arm", description: { ...description, architecture: "aarch64" } }));
  set(nodes, liveNode({ id: "paused", availability: "pause", description }));
  expect(verdict()).toMatchObject({ state: "well", wanted: 1 });
  set(nodes, liveNode({ id: "new", description }));
  expect(verdict()).toMatchObject({ state: "starting", ready: 1, wanted: 2 });
});
