/** Keeps logs in a real folder, and searches them as the child process does. */
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { RUN_ENDS } from "../../../shared/domain/labels/run-label.ts";
import { WHOLE_LOGS } from "../../../shared/features/logs/search.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { LogKeeper } from "./keeper-loop.ts";
import { budgetOf } from "./kept-log.ts";
import { hasLog, logTaskOf } from "./log-task.ts";
import { textBlocks } from "./log-text.ts";
import { planSearch } from "./plan-search.ts";
import { findLines } from "./search/find-driver.ts";
import { LogStore } from "./store-driver.ts";

const HOUR = 3_600_000;
const never = new AbortController().signal;
const taskOf = (id: string, service = "web") => {
  return {
    id,
    service,
    runOf: "",
    serviceId: "s1",
    stack: "shop",
    slot: 1,
    version: 1,
    createdMs: 0,
  };
};
const chunk = (timestampMs: number, text: string, stream = "stdout") => {
  return { stream, timestampMs, timestampNanos: 0, data: Buffer.from(text) };
};
async function* streamOf(items, failure?: Error) {
  yield* items;
  if (failure) throw failure;
}

async function open({ folder = tempFolder(), maxBytes = 1 << 20, clock = new HandClock() } = {}) {
  const store = new LogStore({ folder, maxBytes, lifeMs: HOUR, clock, logger: silentLogger });
  await store.load();
  /** Each line becomes a part. */
  const keep = (task, chunks, { failure, signal = never } = {}) => {
    const blocks = textBlocks(streamOf(chunks, failure), 1);
    return store.keep({ task, endedMs: clock.now(), blocks, rotatedMs: () => 0 }, signal);
  };
  return { store, keep, folder, clock, maxBytes };
}

async function search({ store }, asked = {}, containers = []) {
  const search = { ...WHOLE_LOGS, stacks: ["shop"], ...asked };
  const { logs: kept, damagedTasks, options } = store;
  const plan = planSearch(search, { ...options, containers, kept, damagedTasks }, 0);
  const job = {
    search,
    opening: plan.remarks,
    containers: plan.containers,
    kept: plan.kept.map((log) => ({
      task: log.task,
      parts: log.parts.map((part) => ({ ...part, path: store.pathOf(log, part) })),
    })),
  };
  const live = () =>
    streamOf([Buffer.from("1970-01-01T00:00:00.002000000Z o li"), Buffer.from("ve\n")]);
  const said: string[] = [];
  for await (const entries of findLines(job, live)) {
    said.push(...entries.map(({ kind, text }) => (kind === "line" ? text : `${kind}: ${text}`)));
  }
  return said;
}

describe("a search", () => {
  test.each([
    [{}, "a1 b2 a3 b4 a5"],
    [{ grep: "a" }, "a1 a3 a5"],
    [{ grep: "1970" }, ""],
    [{ sinceMs: 2, untilMs: 4 }, "b2 a3 b4"],
    [{ tail: 1 }, "b4 a5"],
    [{ tail: 0 }, ""],
    [{ last: 3 }, "a3 b4 a5"],
    [{ last: 2, untilMs: 3 }, "b2 a3"],
    [{ stacks: [], services: ["db"] }, "b2 b4"],
    [{ slot: 2 }, ""],
  ])("for %j finds %j, also after a restart", async (asked, expected) => {
    const node = await open();
    await node.keep(taskOf("a"), [chunk(1, "a1\n"), chunk(3, "a3\n"), chunk(5, "a5")]);
    await node.keep(taskOf("b", "db"), [chunk(2, "b2\n"), chunk(4, "b4\n", "stderr")]);
    expect((await search(await open(node), asked)).join(" ")).toBe(expected);
  });

  test("finds text across the pieces into which the engine has cut a line", async () => {
    const node = await open();
    await node.keep(taskOf("a"), [chunk(1, "ord"), chunk(2, "e\n", "stderr"), chunk(1, "er\n")]);
    expect(await search(node, { grep: "order" })).toEqual(["order"]);
  });

  test("reads a task's container only if its kept log is not whole", async () => {
    const node = await open();
    await node.keep(taskOf("a"), [chunk(1, "kept\n")]);
    expect(await search(node, {}, [taskOf("a")])).toEqual(["kept"]);
    await node.keep(taskOf("a"), [chunk(1, "kept\n")], { failure: new Error("engine away") });
    expect(await search(node, {}, [taskOf("a")])).toEqual(["live"]);
    expect(await search(node)).toEqual([
      expect.stringMatching(/^dropped: .*: engine away$/),
      "kept",
    ]);
  });

  test("says so if the engine has reported damage in the log", async () => {
    const node = await open();
    await node.keep(taskOf("a"), [chunk(1, "kept\n"), chunk(0, "Error grabbing logs: bad JSON\n")]);
    expect(await search(node)).toEqual([
      expect.stringMatching(/^dropped: .* could not be kept: Error grabbing logs: bad JSON$/),
      "kept",
    ]);
  });

  test("keeps the lines of a first try if the second brings none", async () => {
    const node = await open();
    await node.keep(taskOf("a"), [chunk(1, "kept\n")], { failure: new Error("engine away") });
    await node.keep(taskOf("a"), [], { failure: new Error("still away") });
    expect(await search(node)).toContain("kept");
  });

  test("finds a run by its service, and a task by the start of its id", async () => {
    const node = await open();
    await node.keep({ ...taskOf("abcdefghijklmnop", "web-run-1"), runOf: "web" }, [
      chunk(1, "ran"),
    ]);
    expect(await search(node, { stacks: [], services: ["web"] })).toEqual(["ran"]);
    expect(await search(node, { stacks: [], tasks: ["abcdefghijkl"] })).toEqual(["ran"]);
    expect(await search(node, { stacks: [], tasks: ["abc"] })).toEqual([]);
  });

  test("names a damaged part or record, and reads the rest", async () => {
    const node = await open();
    await node.keep(taskOf("a"), [chunk(1, "a1\n"), chunk(2, "a2\n")]);
    await node.keep(taskOf("b"), [chunk(3, "b3\n")]);
    writeFileSync(join(node.folder, "a.0.gz"), "");
    writeFileSync(join(node.folder, "b.json"), "{");
    expect(await search(await open(node))).toEqual([
      "missing: the kept log of task b is damaged",
      "a2",
      expect.stringMatching(/^missing: lines of web\.1 \(task a\) .*a\.0\.gz is damaged/),
    ]);
    expect(await search(await open(node), { sinceMs: Date.now() + 60_000 })).toEqual([]);
  });
});

describe("the store", () => {
  const noise = (ms: number) => chunk(ms, `${randomBytes(20_000).toString("base64")}\n`);

  test("takes space from the largest service, and says so after a restart too", async () => {
    const node = await open({ maxBytes: 120_000 });
    await node.keep(taskOf("q", "quiet"), [chunk(1, "quiet\n")]);
    for (let round = 1; round <= 30; round++) {
      await node.keep(taskOf(`l${round}`, "loud"), [noise(round), noise(round), noise(round)]);
      expect(node.store.usedBytes).toBeLessThanOrEqual(120_000);
    }
    expect((await search(await open(node))).map((text) => (text.length > 999 ? "" : text))).toEqual(
      [
        expect.stringMatching(
          /^dropped: lines of loud up to 1970-01-01T00:00:00\.029Z were dropped/,
        ),
        ...["quiet", "", "", "", ""],
      ],
    );
  });

  test("keeps the newest of very many small logs", async () => {
    const node = await open({ maxBytes: 46_000 });
    for (let run = 1; run <= 20; run++)
      await node.keep(taskOf(`r${run}`), [chunk(run, `${run}\n`)]);
    const said = await search(node);
    expect(said).toEqual([expect.stringMatching(/^dropped: .*015Z/), "16", "17", "18", "19", "20"]);
  });

  test("deletes a log when its time has passed", async () => {
    const node = await open();
    await node.keep(taskOf("a"), [chunk(1, "a1\n")]);
    await node.clock.advance(HOUR - 1);
    expect(node.store.logs).toHaveLength(1);
    await node.clock.advance(1);
    await expect.poll(() => readdirSync(node.folder)).toEqual([]);
  });

  test("leaves nothing of an empty log, or of a copy that a stop or a crash has ended", async () => {
    const node = await open();
    await node.keep(taskOf("empty"), []);
    const stopped = node.keep(taskOf("a"), [chunk(1, "a1\n")], { signal: AbortSignal.abort() });
    await expect(stopped).rejects.toThrow();
    await node.keep(taskOf("b"), [chunk(1, "b1\n")]);
    rmSync(join(node.folder, "b.json"));
    await open(node);
    expect(readdirSync(node.folder)).toEqual([]);
  });

  test.each([
    ["a large disk gives all", 500, 9_000, 1_000],
    ["a fifth of the disk stays free", 500, 2_100, 600],
    ["a full disk keeps what is there", 500, 0, 500],
  ])("%s", (_name, usedBytes, freeBytes, expected) => {
    const disk = { totalBytes: 10_000, freeBytes };
    expect(budgetOf(1_000, usedBytes, disk)).toBe(expected);
  });
});

test("an attached run has no log to keep, and a detached one has that of its service", () => {
  const run = (End: string) => {
    const Labels = { "skep.run": JSON.stringify({ Service: "shop_db", Stack: "shop", End }) };
    const spec = { Name: "shop_db-run-abcdef", Labels, Mode: { ReplicatedJob: {} } };
    return { task: { serviceId: "s1", meta: {} }, spec };
  };
  expect(RUN_ENDS.filter((end) => !hasLog(run(end)))).toEqual(["client"]);
  expect(logTaskOf(run("day"))).toMatchObject({ runOf: "shop_db", stack: "shop" });
});

test("an engine that hangs on a log delays the removal by a minute, and the first lines are kept", async () => {
  const node = await open();
  let isHanging = false;
  const runtime = {
    inspect: async () => ({ state: "exited", finishedMs: null }),
    async *logs(_id, _request, signal: AbortSignal) {
      yield chunk(1, "first\n");
      isHanging = true;
      await once(signal, "abort");
    },
  };
  const options = { ...node, loaded: Promise.resolve(), logger: silentLogger, signal: never };
  const task = { id: "a", serviceName: "web", serviceId: "s1", slot: 1, meta: { createdMs: 0 } };
  const removal = new LogKeeper({ ...options, runtime }).beforeRemove({ task, spec: {} });
  await expect.poll(() => isHanging).toBe(true);
  await node.clock.advance(60_000);
  await removal;
  expect(await search(node, { services: ["web"] })).toEqual([
    expect.stringMatching(/could not be kept: the copy took more than a minute$/),
    "first",
  ]);
});
