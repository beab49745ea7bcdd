import { expect, test } from "vitest";
import { node, service, task } from "../../test/lib/objects.ts";
import { SchedulerView } from "./scheduler-view.ts";

const NOW = 1_000_000;

test("keeps resources reserved until a removed service's tasks have stopped", () => {
  const view = new SchedulerView();
  const Resources = { Reservations: { NanoCPUs: 1e9 } };
  const web = service("web", { TaskTemplate: { Resources } });
  view.putService(web);
  view.putNode(node("a"));
  view.putTask(task("t", "web", { state: "running", nodeId: "a" }), NOW);
  view.removeService(web);
  view.putTask(task("t", "web", { state: "running", nodeId: "a", desired: "remove" }), NOW);
  expect(view.node(node("a").id)?.freeNanoCpus).toBe(3e9);
});

test("tasks with an unknown spec do not block the next service", () => {
  const view = new SchedulerView();
  view.putNode(node("a"));
  view.putTask(task("t", "gone", { state: "running", nodeId: "a" }), NOW);
  view.putService(service("next"));
  expect(view.taskCount).toBe(1);
  expect(view.node(node("a").id)?.activeTasks).toBe(1);
});

test("forgets a removed network, but not its successor of the same name", () => {
  const view = new SchedulerView();
  const [old, next] = ["old", "next"].map((id) => ({ id, spec: { Name: "app", Driver: id } }));
  let services = 0;
  const keyOn = (Target: string) => {
    const id = `web-${services++}`;
    view.putService(service(id, { TaskTemplate: { Networks: [{ Target }] } }));
    return view.requirementsOf(task("t", id, {}))?.class.key;
  };
  for (const after of [old, next]) view.apply({ table: "network", kind: "create", after }, NOW);
  expect(keyOn("old")).not.toBe(keyOn("unknown"));
  view.apply({ table: "network", kind: "remove", before: old }, NOW);
  expect(keyOn("old")).toBe(keyOn("unknown"));
  expect(keyOn("app")).toBe(keyOn("next"));
  view.apply({ table: "network", kind: "remove", before: next }, NOW);
  expect(keyOn("app")).toBe(keyOn("unknown"));
});
