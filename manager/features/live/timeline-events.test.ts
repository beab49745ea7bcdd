import { describe, expect, it } from "vitest";
import { readTaskText } from "../../../shared/domain/migration/task-texts.ts";
import { liveMaps } from "../../../shared/features/live/live-tables.ts";
import type {
  LiveChanges,
  LiveNode,
  LiveService,
  LiveTask,
  TimelineEvent,
} from "../../../shared/features/live/protocol.ts";
import { countEvents, EventLog } from "./event-log.ts";
import { electionEvent, happeningsOf } from "./timeline-events.ts";

const NODE: LiveNode = {
  ...{ id: "n2", name: "node-2", role: "worker", state: "ready", availability: "active" },
  ...{ addr: "192.0.2.2", labels: {}, cpus: 2, memoryBytes: 4e9, engine: "Docker 28", skep: "1" },
};
const SHOP: LiveService = {
  ...{ id: "s", name: "shop", mode: "replicated", replicas: 3, image: "shop:1", version: 1 },
  ...{ ports: [], labels: {}, createdMs: 0 },
  ...{ reservedCpus: 0, reservedBytes: 0, limitCpus: 0, limitBytes: 0 },
};
const TASK: LiveTask = {
  ...{ id: "t", service: "s", slot: 3, node: "n2", version: 1, state: "running" },
  ...{ desired: "running", sinceMs: 0, createdMs: 0 },
};
const STATE = liveMaps({ nodes: [NODE], services: [SHOP], tasks: [TASK] });

const task = (patch: Partial<LiveTask>): LiveChanges => ({
  set: { tasks: [{ id: "t", reason: readTaskText(patch.message ?? "", ""), ...patch }] },
});
const node = (patch: Partial<LiveNode>): LiveChanges => ({
  set: { nodes: [{ id: "n2", ...patch }] },
});
const service = (patch: Partial<LiveService>): LiveChanges => ({
  set: { services: [{ id: "s", ...patch }] },
});
const update = (more: Partial<NonNullable<LiveService["update"]>>): LiveChanges =>
  service({ update: { state: "updating", startedMs: 1, message: "", ...more } });

const ROWS: readonly (readonly [changes: LiveChanges, text: string | undefined])[] = [
  [task({ state: "complete" }), undefined],
  [
    task({ state: "failed", exitCode: 137, message: "task: non-zero exit (137): out of memory" }),
    "shop.3 failed on node-2: exit code 137 (out of memory)",
  ],
  [
    task({ state: "failed", exitCode: 1, message: "task: non-zero exit (1)" }),
    "shop.3 failed on node-2: exit code 1",
  ],
  [
    task({ state: "rejected", message: "No such image: shop:2" }),
    "shop.3 failed on node-2: No such image: shop:2",
  ],
  [task({ unhealthy: true }), "shop.3 is unhealthy on node-2"],
  [
    task({ state: "failed", exitCode: 143, message: "dockerexec: unhealthy container" }),
    "shop.3 is unhealthy on node-2",
  ],
  [
    { set: { services: [{ ...SHOP, id: "new", name: "web" }] } },
    "web was created: shop:1 with 3 tasks",
  ],
  [{ removed: { services: ["s"] } }, "shop was removed"],
  [service({ replicas: 1 }), "shop was scaled from 3 to 1 task"],
  [service({ labels: { a: "b" } }), undefined],
  [
    service({ image: "shop:2", update: { state: "updating", startedMs: 1, message: "" } }),
    "shop is updated to shop:2",
  ],
  [update({ state: "paused", message: "task t failed" }), "shop paused its update: task t failed"],
  [update({ state: "rollback_started" }), "shop rolls back"],
  [update({ state: "completed" }), "shop finished its update"],
  [node({ state: "down", message: "heartbeat failure" }), "node-2 is down: heartbeat failure"],
  [node({ availability: "drain" }), "node-2 is drained"],
  [node({ role: "manager" }), "node-2 is a manager now"],
  [{ removed: { nodes: ["n2"] } }, "node-2 was removed from the cluster"],
  [
    { set: { nodes: [{ ...NODE, id: "n3", name: "node-3" }] } },
    "node-3 joined the cluster as a worker",
  ],
];

describe("the timeline", () => {
  it.each(ROWS)("%j: %s", (changes, text) => {
    expect(happeningsOf(STATE, changes, 5).map((one) => one.text)).toEqual(text ? [text] : []);
  });

  it("says what a new spec changed and who asked for it", () => {
    const deploy = { version: 2, changed: ["Env"], by: "jane" };
    const told = (changes: LiveChanges, note = deploy) =>
      happeningsOf(STATE, changes, 5, new Map([["s", note]])).map((one) => [one.text, one.deploy]);
    expect(told(update({}))).toEqual([["shop is updated", deploy]]);
    expect(told(service({ version: 2 }))).toEqual([["shop was updated", deploy]]);
    expect(told(service({ version: 2 }), { ...deploy, changed: [] })).toEqual([]);
    const scaled = "shop was scaled from 3 to 1 task";
    const scaling = { ...deploy, changed: ["Replicas 3 → 1"] };
    expect(told(service({ replicas: 1 }), scaling)).toEqual([[scaled, scaling]]);
    const both = { ...deploy, changed: ["Image shop:1 → shop:2", "Replicas 3 → 1"] };
    expect(told(service({ replicas: 1 }), both)).toEqual([
      ["shop was updated", both],
      [scaled, undefined],
    ]);
  });

  it("does not blame a task whose service was removed", () => {
    const gone = liveMaps({ nodes: [NODE], services: [], tasks: [TASK] });
    expect(happeningsOf(gone, task({ state: "failed" }), 5)).toEqual([]);
  });

  it("names the previous leader and the time without one", () => {
    const election = { term: 7, node: "n2" };
    const textOf = (before: string | undefined, withoutMs = 0): string =>
      electionEvent(
        STATE,
        before === undefined ? undefined : { term: 6, node: before },
        election,
        0,
        withoutMs,
      ).text;
    expect(textOf("n1")).toBe("node-2 leads the cluster, after n1");
    expect(textOf("n2", 12_300)).toBe("node-2 leads the cluster again; 12 s without a leader");
    expect(textOf(undefined)).toBe("node-2 leads the cluster");
  });
});

describe("a crash loop", () => {
  const failed = task({ state: "failed", exitCode: 1 });
  const play = (log: EventLog, everyMs: number, times: number): readonly TimelineEvent[] =>
    Array.from({ length: times }, (_, at) => happeningsOf(STATE, failed, at * everyMs))
      .flat()
      .flatMap((one) => log.add(one) ?? []);

  it("is one event that counts, sent only now and then", () => {
    const log = new EventLog(() => 0);
    const sent = play(log, 1_000, 100);
    expect(sent).toHaveLength(10);
    expect(new Set(sent.map(({ id }) => id)).size).toBe(1);
    expect(log.between(0, 1e9)).toMatchObject([
      {
        atMs: 0,
        lastMs: 99_000,
        count: 100,
        text: "shop.3 failed on node-2: exit code 1, and 99 more",
      },
    ]);
    expect(log.takeUnsent().map(({ count }) => count)).toEqual([100]);
    expect(log.takeUnsent()).toEqual([]);
  });

  it("opens into its parts, and counts each at its own time", () => {
    const log = new EventLog(() => 0);
    play(log, 10_000, 30);
    const events = log.between(100_000, 300_000);
    const seconds = events[0].parts.map(({ atMs }) => atMs / 1_000);
    expect(seconds).toEqual([...Array.from({ length: 19 }, (_, at) => 10 * at), 290]);
    expect(countEvents(events, 100_000, 300_000, 2).failure).toEqual([9, 11]);
  });

  it("has an event of its own for another exit code", () => {
    const log = new EventLog(() => 0);
    for (const [atMs, exitCode] of [
      [0, 11],
      [240_000, 22],
    ])
      log.add(happeningsOf(STATE, task({ state: "failed", exitCode }), atMs)[0]);
    expect(log.between(0, 1e9)).toMatchObject([
      { atMs: 0, text: "shop.3 failed on node-2: exit code 11" },
      { atMs: 240_000, text: "shop.3 failed on node-2: exit code 22" },
    ]);
  });

  it("goes on in a new event after ten minutes", () => {
    const log = new EventLog(() => 0);
    play(log, 60_000, 25);
    expect(log.between(0, 1e9).map(({ count }) => count)).toEqual([10, 10, 5]);
  });
});

it("forgets events that are too old", () => {
  let oldestMs = 0;
  const log = new EventLog(() => oldestMs);
  const event = { kind: "node", text: "" } as const;
  for (const atMs of [0, 500, 1_400]) {
    oldestMs = atMs - 1_000;
    log.put({ ...event, id: `${atMs}`, atMs });
  }
  expect(log.between(0, 1e9).map(({ atMs }) => atMs)).toEqual([500, 1_400]);
});

it("shows each of several quick scalings at its time", () => {
  const log = new EventLog(() => 0);
  for (const [at, replicas] of [2, 0, 1].entries())
    log.add(happeningsOf(STATE, service({ replicas }), at * 1_000)[0]);
  expect(log.between(0, 1e9).map(({ atMs, text }) => `${atMs} ${text}`)).toEqual([
    "0 shop was scaled from 3 to 2 tasks",
    "1000 shop was scaled from 3 to 0 tasks",
    "2000 shop was scaled from 3 to 1 task",
  ]);
});
