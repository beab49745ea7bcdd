import { describe, expect, test } from "vitest";
import { taskError } from "../../../../shared/domain/task-reasons/words.ts";
import type { NodeId, ServiceId, TaskId } from "../../../../shared/util/ids.ts";
import { ItemQueue } from "../../../../shared/util/item-queue.ts";
import { seededRng } from "../../../../shared/util/rng.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { task } from "../../../../test/lib/objects.ts";
import type { LogLine } from "../../../api/log-types.ts";
import { storeForTest } from "../../../store/testing.ts";
import { LogBroker } from "./log-broker-server.ts";
import { Reading, tasksToRead } from "./reading.ts";

const n1 = "n1" as NodeId;
const line = (taskId: string, timestampMs: number): LogLine => ({
  taskId: taskId as TaskId,
  nodeId: "liar" as NodeId,
  serviceId: "" as ServiceId,
  timestampMs,
  timestampNanos: 0,
  stream: "stdout",
  data: new Uint8Array(),
});
const running = (id: string, nodeId: string = n1) => task(id, "web", { nodeId, state: "running" });

test("reads each started task once, even if it was requested twice", async () => {
  const { store } = storeForTest();
  await store.update((tx) => {
    for (const state of ["assigned", "running", "failed", "rejected"] as const) {
      tx.create("task", task(state, "web", { nodeId: n1, state }));
    }
    tx.create("task", task("other", "db", { nodeId: n1, state: "running" }));
  });
  const options = { stdout: true, stderr: true, follow: false, tail: -1, sinceMs: 0, untilMs: 0 };
  const asked = { serviceIds: ["web"], taskIds: ["running", "other", "none"], options };
  expect(store.view((tx) => tasksToRead(tx, asked)).map(({ id }) => id)).toEqual([
    "failed",
    "other",
    "running",
  ]);
});

test.each([
  [false, ["slow", "starts"]],
  [true, ["slow"]],
])("with follow=%s, reads the starting tasks %j", async (follow, expected) => {
  const { store } = storeForTest();
  const starts = task("starts", "web", { nodeId: n1, state: "starting" });
  await store.update((tx) => {
    tx.create("task", starts);
    tx.create("task", {
      ...starts,
      id: "slow",
      status: { ...starts.status, ...taskError({ kind: "not-healthy-yet" }) },
    });
  });
  const asked = { serviceIds: ["web"], taskIds: [], options: { follow } };
  expect(store.view((tx) => tasksToRead(tx, asked)).map(({ id }) => id)).toEqual(expected);
});

test("a follower gets all lines of a later task, and an error when the leader steps down", async () => {
  const { store } = storeForTest();
  await store.update((tx) => tx.create("task", running("early")));
  const tails = [];
  let agents = {
    onConnection: () => ({ close() {} }),
    sendSubscription: (_node, { options }) => tails.push(options?.tail) > 0,
  };
  const clock = new HandClock();
  const broker = new LogBroker({ store, clock, rng: seededRng(1), agents: () => agents });
  const [selector, options] = [
    { serviceIds: ["web"], taskIds: [] },
    { follow: true, tail: 0 },
  ];
  const ended = broker.read(selector, options, new AbortController().signal).next().catch(String);
  await store.update((tx) => tx.create("task", running("late")));
  await clock.advance(5_000);
  expect(tails).toEqual([0, -1]);
  agents = undefined;
  await clock.advance(5_000);
  expect(await ended).toContain("this manager does not lead");
});

describe("a log reading", () => {
  test("ends when every node has sent all its lines or is lost", () => {
    const reading = new Reading(false);
    reading.add([running("t1"), running("t2", "n2")]);
    reading.done(n1, "");
    expect(reading.finished).toBe(false);
    reading.lost("n2" as NodeId);
    expect(reading.finished).toBe(true);
    expect(reading.warning()).toBe(
      "warning: incomplete log stream. some logs could not be retrieved for the following " +
        "reasons: node n2 is not available",
    );
    expect(reading.warning()).toBeUndefined();
  });

  test("without tasks ends at once, unless it follows", () => {
    expect(new Reading(false).finished).toBe(true);
    expect(new Reading(true).finished).toBe(false);
  });

  test("accepts only lines of tasks that it requested from that node", () => {
    const reading = new Reading(false);
    reading.add([running("t1"), running("t2", "n2")]);
    const taken = reading.take(n1, [line("t1", 1), line("t2", 1), line("t9", 1)]);
    expect(taken).toMatchObject([{ taskId: "t1", nodeId: "n1", serviceId: "web" }]);
  });

  test("resumes from the last line received and drops repeated lines", () => {
    const reading = new Reading(true);
    reading.add([running("t1")]);
    reading.take(n1, [line("t1", 5), line("t1", 7)]);
    expect(reading.resume(n1)).toEqual({ taskIds: ["t1"], sinceMs: 7 });
    expect(reading.take(n1, [line("t1", 5), line("t1", 7), line("t1", 9)])).toMatchObject([
      { timestampMs: 9 },
    ]);
  });

  test("resumes from the start for a node that has sent nothing", () => {
    const reading = new Reading(true);
    reading.add([running("t1")]);
    expect(reading.resume(n1)).toEqual({ taskIds: ["t1"], sinceMs: undefined });
    expect(reading.resume("n9" as NodeId)).toBeUndefined();
  });
});

describe("the reader's queue", () => {
  test("reports when it is full and when it has room again", async () => {
    let room = 0;
    const queue = new ItemQueue<string>(
      10,
      (item) => item.length,
      () => {
        room++;
      },
    );
    expect(queue.push("12345")).toBe(true);
    expect(queue.push("67890")).toBe(false);
    const reader = queue.read();
    await reader.next();
    expect(room).toBe(0);
    await reader.next();
    expect(room).toBe(1);
    queue.finish();
    expect((await reader.next()).done).toBe(true);
  });

  test("delivers its items before the error that ended it", async () => {
    const queue = new ItemQueue<string>(
      10,
      () => 1,
      () => {},
    );
    queue.push("a");
    queue.finish(new Error("lost"));
    const seen: string[] = [];
    const read = async (): Promise<void> => {
      for await (const item of queue.read()) seen.push(item);
    };
    await expect(read()).rejects.toThrow("lost");
    expect(seen).toEqual(["a"]);
  });
});
