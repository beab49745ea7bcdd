import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { MountCheck } from "./mount-check-loop.ts";

const NFS = { device: "0:50", path: "/mnt/nfs", entrance: "/x", isServed: true };
/** By the task's name without its number. */
const MOUNTS = {
  nfs: [{ ...NFS, isWritable: true }],
  reader: [{ ...NFS, isWritable: false }],
  disk: [{ device: "8:1", path: "/srv", entrance: "/y", isServed: false, isWritable: true }],
};

function start(...running: string[]) {
  return startWith({}, running);
}

async function startWith(given: object, running: string[]) {
  const clock = new HandClock();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const answer = Promise.resolve("sound");
  const node = {
    passes: 0,
    looks: 0,
    pid: 7,
    answer,
    reports: new Map(),
    full: new Map(),
    ...given,
  };
  let onStatus = (_id, _status) => {};
  const worker = {
    statuses() {
      node.passes++;
      return running.map((id) => [id, { state: "running" }]);
    },
    onStatus(listener) {
      onStatus = listener;
      return { close() {} };
    },
    mountsOf: (id) => [{ Source: id }],
    pidOf: () => node.pid,
  };
  await new MountCheck({
    worker,
    clock,
    logger: silentLogger,
    signal: life.signal,
    watchedMountsOf: async (_pid, [{ Source }]) => MOUNTS[Source.replace(/\d$/, "")] ?? [],
    stateOf() {
      node.looks++;
      return node.answer;
    },
    report(fault, key, row) {
      const reports = fault === "full" ? node.full : node.reports;
      if (row) reports.set(key, row);
      else reports.delete(key);
    },
  }).start();
  const run = async (seconds: number) => {
    for (let done = 0; done < seconds; done++) await clock.advance(1_000);
  };
  const add = (id: string) => {
    running.push(id);
    onStatus(id, { state: "running" });
  };
  return { node, run, add, running };
}

test("a node without mounts to watch does not wake up, until a task with a served one runs", async () => {
  const { node, run, add } = await start("local");
  await run(300);
  expect(node).toMatchObject({ passes: 1, looks: 0 });
  add("nfs1");
  await run(61);
  expect([node.looks, node.reports.size]).toEqual([2, 0]);
});

test("a mount that hangs gets one look, and is reported until it answers", async () => {
  const { node, run } = await start("nfs1", "local", "nfs2");
  let answer = (_state: string) => {};
  node.answer = new Promise((resolve) => (answer = resolve));
  await run(300);
  expect(node.looks).toBe(2);
  expect([...node.reports.values()]).toEqual([{ path: "/mnt/nfs", tasks: ["nfs1", "nfs2"] }]);
  answer("sound");
  await run(1);
  expect(node.reports.size).toBe(0);
});

test("a mount that fails is reported until its last task has ended", async () => {
  const { node, run, running } = await start("nfs1");
  node.answer = Promise.resolve("silent");
  await run(31);
  expect(node.reports.size).toBe(1);
  running.pop();
  await run(300);
  expect([node.reports.size, node.passes]).toEqual([0, 3]);
});

test("after a restart of skepd, a mount that hangs is reported as soon as its task's process is known", async () => {
  const { node, run } = await startWith({ pid: 0, answer: new Promise(() => {}) }, ["nfs1"]);
  node.pid = 7;
  await run(1);
  expect([...node.reports.values()]).toEqual([{ path: "/mnt/nfs", tasks: ["nfs1"] }]);
});

test("a mount at which skepd may not look is not reported", async () => {
  const { node, run } = await startWith({ answer: Promise.reject(new Error("EACCES")) }, ["nfs1"]);
  await run(1);
  expect([node.looks, node.reports.size]).toEqual([1, 0]);
});

test("a full mount is reported with the tasks that write there, until it has room", async () => {
  const { node, run } = await startWith({ answer: Promise.resolve("full") }, [
    "disk",
    "nfs1",
    "reader",
  ]);
  await run(1);
  expect([...node.full.values(), ...node.reports.values()]).toEqual([
    { path: "/srv", tasks: ["disk"] },
    { path: "/mnt/nfs", tasks: ["nfs1"] },
  ]);
  node.answer = Promise.resolve("sound");
  await run(31);
  expect(node.full.size).toBe(0);
});
