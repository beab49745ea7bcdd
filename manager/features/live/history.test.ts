import { readdirSync, readFileSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { LiveTask } from "../../../shared/features/live/protocol.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { EMPTY_LEDGER } from "../problems/ledger.ts";
import type { LiveBatch } from "./feed-messages.ts";
import { expiredSegments, segmentName } from "./history-segments.ts";
import type { LiveLoop } from "./live-loop.ts";
import { type LoopForTest, loopForTest, sendState } from "./testing.ts";

const START = 1_000_000;
let folder = "";
const loops: LiveLoop[] = [];

beforeEach(() => {
  folder = tempFolder();
});

afterEach(() => {
  for (const loop of loops.splice(0)) loop.close();
});

function open(clock: HandClock, maxBytes?: number): LoopForTest {
  const opened = loopForTest({ folder, clock, ...(maxBytes !== undefined && { maxBytes }) });
  loops.push(opened.loop);
  return opened;
}

function batch(index: number, atMs: number): LiveBatch {
  const task = { id: "t", service: "s", state: "running", sinceMs: atMs } as LiveTask;
  return { index, atMs, changes: { set: { tasks: [task] } } };
}

async function play(loop: LiveLoop, clock: HandClock, indexes: readonly number[]): Promise<void> {
  for (const index of indexes) {
    loop.handle({ kind: "batches", batches: [batch(index, clock.now())] });
    await clock.advance(1_000);
  }
}

const indexAt = async (loop: LiveLoop, time: number): Promise<number | undefined> =>
  (await loop.at(time))?.index;
const filesOf = (kind: string): readonly string[] =>
  readdirSync(folder)
    .filter((name) => name.endsWith(kind))
    .sort();

describe("the history on disk", () => {
  it("records an entry once, even if the log brings it again after a restart", async () => {
    const clock = new HandClock(START);
    const first = open(clock).loop;
    await play(first, clock, [1, 2, 3]);
    first.close();
    const sizes = (): readonly number[] =>
      filesOf(".states").map((name) => readFileSync(join(folder, name)).length);
    const before = sizes();
    const { loop } = open(clock);
    sendState(loop, { index: 0, atMs: 0 });
    const late = [1, 2, 3].map((index, at) => batch(index, START + 1_000 * at));
    loop.handle({ kind: "batches", batches: late });
    await clock.advance(5_000);
    expect(sizes()).toEqual(before);
    expect(await indexAt(loop, START + 1_500)).toBe(2);
  });

  it("says since when it lacks entries that a snapshot replaced", async () => {
    const clock = new HandClock(START);
    const first = open(clock).loop;
    await play(first, clock, [1, 2]);
    first.close();
    const { loop } = open(clock);
    await clock.advance(60_000);
    const atMs = clock.now();
    sendState(loop, { index: 900, atMs });
    expect(loop.timeline(START, atMs + 1, 1).gaps).toEqual([[START + 1_000, atMs]]);
    await clock.advance(1_000);
    await play(loop, clock, [901]);
    expect(await indexAt(loop, atMs)).toBe(900);
    expect(await indexAt(loop, START + 1_000)).toBe(2);
    expect(await indexAt(loop, atMs - 1)).toBeUndefined();
  });

  it("has nothing for a time that has not come", async () => {
    const clock = new HandClock(START);
    const { loop } = open(clock);
    await play(loop, clock, [1]);
    expect(await indexAt(loop, clock.now())).toBe(1);
    expect(await indexAt(loop, clock.now() + 60_000)).toBeUndefined();
  });

  it("has the list of problems of each time at which the manager ran, and of no other", async () => {
    const clock = new HandClock(START);
    const show = (loop: LiveLoop, title: string) => {
      const list = { atMs: clock.now(), problems: [{ id: "p", title }] };
      loop.handle({ kind: "problems", list, ledger: EMPTY_LEDGER });
    };
    const first = open(clock).loop;
    await play(first, clock, [1]);
    show(first, "down");
    await clock.advance(60_000);
    show(first, "back");
    await clock.advance(5_000);
    first.close();
    loops.pop();
    await clock.advance(60_000);
    const { loop } = open(clock);
    show(loop, "later");
    await play(loop, clock, [2]);
    await clock.advance(30_000);
    const titles = [];
    for (const second of [0, 1, 60, 61, 65, 100, 126, 150])
      titles.push((await loop.at(START + second * 1_000)).shown?.problems[0].title ?? "-");
    expect(titles).toEqual(["-", "down", "down", "back", "back", "-", "later", "later"]);
  });

  it.each([
    ["torn", (file: string) => truncateSync(file, readFileSync(file).length - 3)],
    [
      "damaged",
      (file: string) => {
        const bytes = readFileSync(file);
        bytes[bytes.length - 3] = (bytes.at(-3) ?? 0) ^ 1;
        writeFileSync(file, bytes);
      },
    ],
    ["lost", (file: string) => writeFileSync(file, "")],
  ])("fills a %s tail with what the log brings again", async (_how, harm) => {
    const clock = new HandClock(START);
    const first = open(clock).loop;
    // The pauses let the history write each entry for itself.
    for (const index of [1, 2, 3]) {
      await play(first, clock, [index]);
      await clock.advance(2_000);
    }
    first.close();
    harm(join(folder, filesOf(".states").at(-1) ?? ""));
    const { loop } = open(clock);
    sendState(loop, { index: 0, atMs: 0 });
    const late = [1, 2, 3].map((index, at) => batch(index, START + 3_000 * at));
    loop.handle({ kind: "batches", batches: late });
    await play(loop, clock, [4]);
    for (const [at, index] of [1, 2, 3].entries()) {
      expect(await indexAt(loop, START + 3_000 * at)).toBe(index);
    }
  });

  it("costs nothing else when the disk is full, says so once, and goes on later", async () => {
    const clock = new HandClock(START);
    const { loop, logged } = open(clock);
    const name = segmentName({ index: 1, fromMs: START });
    symlinkSync("/dev/full", join(folder, `${name}.states`));
    await play(loop, clock, [1, 2, 3]);
    expect(logged).toEqual([expect.stringMatching(/history is not recorded: ENOSPC/)]);
    expect(await indexAt(loop, clock.now())).toBe(3);
    await clock.advance(60_000);
    await play(loop, clock, [4, 5]);
    expect(logged).toEqual([expect.anything(), "the cluster's history is recorded again"]);
    expect(await indexAt(loop, clock.now() - 1_500)).toBe(4);
  });

  it("goes on when the clock, which was ahead, is set right", async () => {
    const clock = new HandClock(START + 3_600_000);
    const totals = { nodes: { n1: [0.5, 100] }, services: {} };
    const askUsage = async (): Promise<Uint8Array> => Buffer.from(JSON.stringify(totals));
    const { loop, logged } = loopForTest({ folder, clock, askUsage });
    loops.push(loop);
    await play(loop, clock, [1]);
    await clock.advance(10_000);
    const name = segmentName({ index: 2, fromMs: clock.now() + 86_400_000 });
    symlinkSync("/dev/full", join(folder, `${name}.states`));
    clock.set(86_400_000);
    await play(loop, clock, [2]);
    expect(logged).toHaveLength(1);
    clock.set(-90_000_000);
    const fromMs = clock.now();
    await play(loop, clock, [3]);
    await clock.advance(120_000);
    expect(logged.at(-1)).toBe("the cluster's history is recorded again");
    const range = { fromMs, toMs: clock.now(), points: 2 };
    expect((await loop.usage.chart({ kind: "cluster" }, range)).lines).toHaveLength(1);
  });

  it("loses nothing to a clock that is years ahead for a while", async () => {
    const clock = new HandClock(START);
    const totals = { nodes: { n1: [0.5, 100] }, services: {} };
    const askUsage = async (): Promise<Uint8Array> => Buffer.from(JSON.stringify(totals));
    const { loop } = loopForTest({ folder, clock, askUsage });
    loops.push(loop);
    const minute = async (index: number): Promise<void> => {
      await play(loop, clock, [index]);
      await clock.advance(59_000);
    };
    await minute(1);
    clock.freeze(25 * 3_600_000);
    const fromMs = clock.now();
    await minute(2);
    clock.set(1e11);
    await clock.advance(60_000);
    clock.set(-1e11);
    await minute(3);
    expect(await indexAt(loop, START)).toBe(1);
    const range = { fromMs, toMs: clock.now(), points: 3 };
    const { lines } = await loop.usage.chart({ kind: "cluster" }, range);
    expect(lines[0]?.cpu.at(-1)).toBe(0.5);
  });

  it("stays within its size and loses the oldest first", async () => {
    const clock = new HandClock(START);
    const { loop } = open(clock, 600);
    for (let day = 0; day < 5; day++) {
      await play(loop, clock, [2 * day + 1, 2 * day + 2]);
      clock.freeze(25 * 3_600_000);
    }
    const { recordedFromMs } = loop.timeline(START, clock.now(), 1);
    expect(recordedFromMs).toBeGreaterThan(START);
    expect(await indexAt(loop, START)).toBeUndefined();
    expect(await indexAt(loop, recordedFromMs)).toBeGreaterThan(1);
  });

  it("tells of an election when it happened, also if this manager was away then", async () => {
    const clock = new HandClock(START);
    const first = open(clock).loop;
    const see = (loop: LiveLoop, term: number, leader: string | undefined): void => {
      loop.handle({ kind: "managers", seen: { term, leader, reachable: {}, isBehind: false } });
    };
    const textsOf = (loop: LiveLoop): readonly unknown[] =>
      loop.timeline(0, 1e9, 1).events.map(({ atMs, text }) => [atMs - START, text]);
    see(first, 1, "a");
    const election = { term: 1, node: "a" };
    first.handle({ kind: "batches", batches: [{ ...batch(1, START), election }] });
    await clock.advance(1_000);
    see(first, 1, undefined);
    await clock.advance(4_000);
    see(first, 2, "b");
    await clock.advance(1_000);
    const live = [5_000, "b leads the cluster, after a; 4 s without a leader"];
    expect(textsOf(first)).toEqual([live]);
    first.close();
    const { loop } = open(clock);
    await clock.advance(60_000);
    sendState(loop, { index: 1, atMs: START });
    see(loop, 1, undefined);
    see(loop, 3, "c");
    const late = { ...batch(2, START + 9_000), election: { term: 3, node: "c" } };
    loop.handle({ kind: "batches", batches: [late] });
    expect(textsOf(loop)).toEqual([live, [9_000, "c leads the cluster, after b"]]);
  });

  it("keeps events over a restart", async () => {
    const clock = new HandClock(START);
    const first = open(clock).loop;
    const service = { id: "s", name: "web", image: "nginx", replicas: 1 };
    const changes = { set: { services: [service] } };
    first.handle({ kind: "batches", batches: [{ index: 1, atMs: START, changes }] });
    first.close();
    const { events, counts } = open(clock).loop.timeline(START, START + 10, 2);
    expect(events.map(({ text }) => text)).toEqual(["web was created: nginx with 1 task"]);
    expect(counts.deploy).toEqual([1, 0]);
  });
});

it("removes segments that are not needed for the last week, and then the oldest", () => {
  const segments = [0, 10, 20, 30].map((fromMs) => ({ fromMs, index: fromMs, bytes: 100 }));
  const limits = { now: 100, maxAgeMs: 85, maxBytes: 1_000 };
  const left = (more: Partial<typeof limits>): readonly number[] =>
    expiredSegments(segments, { ...limits, ...more }).map(({ fromMs }) => fromMs);
  expect(left({})).toEqual([0]);
  expect(left({ maxBytes: 250 })).toEqual([0, 10]);
  expect(left({ maxBytes: 0 })).toEqual([0, 10, 20]);
});
