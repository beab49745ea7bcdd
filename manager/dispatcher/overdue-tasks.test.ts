import { expect, test } from "vitest";
import type { Node } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { network, node, service, Tables, task } from "../../test/lib/network-world.ts";
import { NetworkView } from "./network-view.ts";

const DOWN_AT = 100_000;
const STEP_MS = 250;
const VOLUME = { ContainerSpec: { Mounts: [{ Type: "volume", Source: "data", Target: "/data" }] } };
const replicas = (Replicas: number) => ({ Mode: { Replicated: { Replicas } } });

function far(down: boolean): Node {
  const plain = node({ id: "b1", moved: false, down, process: false, on: ["front"] });
  return { ...plain, ...(down && { downSinceMs: DOWN_AT }) };
}

/** A task on node b1, and what network host a hears of it. Task 4 has no service. */
function world(spec: ServiceSpec | undefined, leadingSince = 0) {
  const [tables, view] = [new Tables(), new NetworkView()];
  const put = (...args: Parameters<Tables["put"]>) => view.note(tables.put(...args));
  const id = spec === undefined ? 4 : 1;
  put("network", network("front", true, "1"));
  put("node", node({ id: "a1", moved: false, down: false, process: false, on: ["front"] }));
  put("node", far(false));
  const plain = service({ id: 1, on: ["front"], publishes: false, alias: "db" });
  put("service", { ...plain, spec: { ...plain.spec, ...replicas(1), ...spec } });
  const running = { state: "running", desired: "running", withdrawn: false } as const;
  put("task", task({ id, node: "b1", on: ["front"], ...running }));
  view.sweep(leadingSince);
  const row = () => view.rowsOf("a").member(`t${id}/front`);
  let now = Math.max(DOWN_AT, leadingSince);
  const overdueAfterMs = (): number | undefined => {
    for (; now < DOWN_AT + 90_000; now += STEP_MS) {
      view.sweep(now);
      if (row()?.overdue) return now - DOWN_AT;
    }
    return undefined;
  };
  return { put, row, overdueAfterMs };
}

const waiting = (failover: string) => ({ Labels: { "skep.failover": failover } });
const atHome = (labels = {}) => ({
  Labels: { "skep.volume": "home", ...labels },
  TaskTemplate: VOLUME,
});

// A node is down after at least 1.5 s of silence.
test.each([
  ["replicas without data", replicas(3), 0],
  ["a single replica", {}, 13_500],
  ["a container without a service", undefined, 13_500],
  ["a chosen wait", waiting("1m"), 58_500],
  ["no failover", waiting("never"), undefined],
  ["a task that waits for its volume", atHome(), 13_500],
  ["the same without failover", atHome({ "skep.failover": "never" }), 13_500],
  ["the same with a shorter wait", atHome({ "skep.failover": "3s" }), 0],
])("is overdue after its wait for failover: %s", (_, spec, afterMs) => {
  const { put, row, overdueAfterMs } = world(spec);
  put("node", far(true));
  expect(row()?.nodeDown).toBe(true);
  expect(overdueAfterMs()).toBe(afterMs);
});

test("gives a node time to find a new leader", () => {
  const { put, overdueAfterMs } = world({}, DOWN_AT + 12_000);
  put("node", far(true));
  expect(overdueAfterMs()).toBe(18_000);
});

test("begins again when the node has been back", () => {
  const { put, row, overdueAfterMs } = world({});
  put("node", far(true));
  expect(overdueAfterMs()).toBe(13_500);
  put("node", far(false));
  expect([row()?.nodeDown, row()?.overdue]).toEqual([undefined, undefined]);
  put("node", { ...far(true), downSinceMs: DOWN_AT + 13_500 });
  expect(overdueAfterMs()).toBe(27_000);
});
