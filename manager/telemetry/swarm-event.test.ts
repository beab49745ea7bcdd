import { describe, expect, test } from "vitest";
import type { JobRun, Network, Node, Service } from "../../shared/domain/objects.ts";
import type { NetworkId } from "../../shared/util/ids.ts";
import { META, node, service, task } from "../../test/lib/objects.ts";
import { FEATURES } from "../process/features.ts";
import type { Change } from "../store/types.ts";
import { eventsOf } from "./swarm-event.ts";

const place = { index: 12, order: 3 };
const of = (change: Change) => eventsOf(change, place, 5_000, FEATURES);
const updated = (before: Service, after: Service): Change => ({
  table: "service",
  kind: "update",
  before,
  after,
});
const nodeUpdated = (before: Node, after: Node): Change => ({
  table: "node",
  kind: "update",
  before,
  after,
});

const web = service("web");
const withImage = (Image: string) => service("web", { TaskTemplate: { ContainerSpec: { Image } } });
const withReplicas = (Replicas: number) => service("web", { Mode: { Replicated: { Replicas } } });

const scheduled = (...runs: readonly JobRun[]): Service => ({
  ...web,
  schedule: { decidedMs: 0, paused: false, runs },
});

describe("event attributes describe the change", () => {
  const status = { startedMs: 0, message: "" };
  const rows: readonly [string, Change, Record<string, string>][] = [
    ["a new service", { table: "service", kind: "create", after: web }, { name: "web" }],
    [
      "image",
      updated(withImage("a"), withImage("b")),
      { name: "web", "image.old": "a", "image.new": "b" },
    ],
    [
      "replicas",
      updated(withReplicas(2), withReplicas(5)),
      { name: "web", "replicas.old": "2", "replicas.new": "5" },
    ],
    [
      "the first update begins",
      updated(web, { ...web, updateStatus: { state: "updating", ...status } }),
      { name: "web", "updatestate.new": "updating" },
    ],
    [
      "the update ends",
      updated(
        { ...web, updateStatus: { state: "updating", ...status } },
        { ...web, updateStatus: { state: "completed", ...status } },
      ),
      { name: "web", "updatestate.old": "updating", "updatestate.new": "completed" },
    ],
    [
      "a scheduled job starts",
      updated(scheduled(), scheduled({ tickMs: 0, startedMs: 1, result: "running" })),
      { name: "web", run: "running", "run.due": "1970-01-01T00:00:00.000Z" },
    ],
    [
      "it ends",
      updated(
        scheduled({ startedMs: 1, result: "running" }),
        scheduled({ startedMs: 1, endedMs: 2, result: "complete" }),
      ),
      { name: "web", run: "complete" },
    ],
    [
      "its schedule is paused",
      updated(scheduled(), { ...web, schedule: { decidedMs: 0, paused: true, runs: [] } }),
      { name: "web", schedule: "paused" },
    ],
    [
      "a node goes down",
      nodeUpdated(node("n1"), node("n1", { state: "down" })),
      { name: "host-n1", "state.old": "ready", "state.new": "down" },
    ],
    [
      "a node is drained",
      nodeUpdated(node("n1"), node("n1", { availability: "drain" })),
      { name: "host-n1", "availability.old": "active", "availability.new": "drain" },
    ],
    [
      "a node becomes a manager",
      nodeUpdated(node("n1"), { ...node("n1"), role: "manager" }),
      { name: "host-n1", "role.old": "worker", "role.new": "manager" },
    ],
    ["a node leaves", { table: "node", kind: "remove", before: node("n1") }, { name: "host-n1" }],
  ];
  test.each(rows)("%s", (_name, change, attributes) => {
    const [event] = of(change);
    expect(event?.attributes).toEqual(attributes);
    expect(event?.type).toBe(change.table);
    expect(event?.action).toBe(change.kind);
  });
});

test("events have the write's time and order; removals have the current time", () => {
  const meta = { ...META, updatedMs: 1_234 };
  const created = of({ table: "service", kind: "create", after: { ...web, meta } });
  expect(created[0]).toMatchObject({ id: "web", timeMs: 1_234, timeNanos: 1_203 });
  const network: Network = {
    id: "net" as NetworkId,
    meta,
    spec: { Name: "front" },
    pendingDelete: false,
  };
  const removed = of({ table: "network", kind: "remove", before: network });
  expect(removed[0]).toMatchObject({ attributes: { name: "front" }, timeMs: 5_000 });
});

test("task changes produce no events", () => {
  expect(of({ table: "task", kind: "create", after: task("t", "web") })).toEqual([]);
});
