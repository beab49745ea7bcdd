import { getEventListeners } from "node:events";
import { expect, test, vi } from "vitest";
import { silentLogger } from "../../../../shared/util/logger.ts";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { HandClock } from "../../../../test/lib/hand-clock.ts";
import { TaskOutputs } from "./output-driver.ts";

const PORTS = {
  store: { view: (read) => read({ get: (_table, id) => ({ id }) }) },
  telemetry: { health: async () => [] },
  clock: new HandClock(),
  logger: silentLogger,
};

test("the end of a long log line is kept", async () => {
  const cluster = await ProblemCluster.withManagers();
  cluster.logOf = () => [`FATAL ${"nested exception; ".repeat(900)}Access denied`];
  cluster.crashEvery("d", 2_000);
  await cluster.create("web", on("d"));
  await cluster.run(20);
  expect(cluster.problems()[0].evidence.logLines).toEqual([
    expect.stringMatching(/^FATAL .{300,400}….{600,700}Access denied$/),
  ]);
});

test("reading the output of many tasks at once prints no warning of a leak", () => {
  const warn = vi.spyOn(process, "emitWarning");
  const { signal } = new AbortController();
  new TaskOutputs({ ...PORTS, logs: { async *read() {} } }, [], signal).want([..."abcdefgh"]);
  expect(getEventListeners(signal, "abort").length).toBeGreaterThan(10);
  expect(warn).not.toHaveBeenCalled();
  warn.mockRestore();
});

test("the task that has waited longest is read next", async () => {
  const asked = [];
  const ends = [];
  async function* read({ taskIds }) {
    asked.push(...taskIds);
    yield await new Promise((resolve) => ends.push(() => resolve({ lines: [] })));
  }
  const { signal } = new AbortController();
  const outputs = new TaskOutputs({ ...PORTS, logs: { read } }, [], signal);
  outputs.want([..."abcdefghij"]);
  outputs.want([..."zabcdefghj"]);
  expect(asked.join("")).toBe("abcdefgh");
  for (const end of ends) end();
  await vi.waitFor(() => expect(asked.join("")).toBe("abcdefghjz"));
});

test("a new leader reads the output that the last one did not get", () => {
  const read = vi.fn(async function* () {});
  const inherited = [{ evidence: { task: "a", logLines: ["no"] } }, { evidence: { task: "b" } }];
  const { signal } = new AbortController();
  new TaskOutputs({ ...PORTS, logs: { read } }, inherited, signal).want(["a", "b"]);
  expect(read.mock.calls.map(([{ taskIds }]) => taskIds)).toEqual([["b"]]);
});
