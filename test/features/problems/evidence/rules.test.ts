import { describe, expect, test } from "vitest";
import {
  acknowledged,
  CHECKS,
  disturbances,
  falseOutages,
  judgeFault,
  judgeLoad,
  judgeRepair,
  type Trace,
} from "./rules.ts";

const HOSTS = ["a", "b", "c"];
const BLAME = { names: ["a", "web"], witnesses: ["b", "c"] };
const problem = (nodes: readonly string[], services: readonly string[] = []) => ({
  exitCode: 5,
  problems: [
    {
      title: "broken",
      nodes: nodes.map((name) => ({ name })),
      services: services.map((name) => ({ name })),
    },
  ],
});
const GREEN = { exitCode: 0, problems: [] };
const SILENT = { exitCode: 4, problems: [] };
const NAMED = problem(["a"]);
const [always, never] = [() => true, () => false];
const OPEN = { kind: "open" };
const violated = (part: string) => ({ kind: "violated", reason: expect.stringContaining(part) });

/** Each second has every check and one reading on each host. Only writes at `a` can fail. */
function traceOf(
  seconds: number,
  fails: (second: number) => boolean,
  status: (second: number, host: string) => typeof NAMED = () => GREEN,
): Trace {
  const moments = Array.from({ length: seconds + 1 }, (_, second) =>
    HOSTS.map((host) => ({ second, host, startMs: second * 1_000, endMs: second * 1_000 })),
  ).flat();
  const outcomes = moments.flatMap((at) =>
    CHECKS.map((check) => {
      const error = check === "write" && at.host === "a" && fails(at.second) ? "503" : undefined;
      return { ...at, id: `${at.host}${at.second}`, check, error };
    }),
  );
  const readings = moments.map((at) => ({ ...at, ...status(at.second, at.host) }));
  return { hosts: HOSTS, outcomes, readings, nowMs: seconds * 1_000 };
}

test.each([
  ["a site's notice names a fault of the application", true, "site-errors", "passed"],
  ["another notice does not", true, "unwritable-mount", "violated"],
  ["no notice names a fault of the cluster", undefined, "site-errors", "violated"],
])("%s", (_, isNoticeEnough, kind, expected) => {
  const notices = [{ kind, nodes: [], services: [{ name: "web" }] }];
  const trace = traceOf(60, always, () => ({ ...GREEN, notices }));
  expect(judgeFault(trace, 0, { ...BLAME, isNoticeEnough }).kind).toBe(expected);
});

test.each([
  ["a service whose check succeeds is not called down", never, 1],
  ["a service whose check fails may be called down", always, 0],
  ["so may one that has just come back", (second) => second < 25, 0],
])("%s", (_, fails, count) => {
  const services = [{ name: "db", state: "down" }];
  const trace = { ...traceOf(40, fails, () => ({ ...NAMED, services })), hosts: ["a"] };
  expect(falseOutages(trace, { db: "write" })).toHaveLength(count);
});

describe("during a fault", () => {
  test.each([
    ["green is allowed for 59 s of failures", traceOf(59, always), OPEN],
    ["green is wrong after 60 s", traceOf(60, always), violated("is green")],
    ["the time counts from the first failure", traceOf(69, (at) => at >= 10), OPEN],
    ["rare failures are an outage too", traceOf(60, (at) => at % 20 === 0), violated("is green")],
    ["a long pause begins a new outage", traceOf(80, (at) => at < 5 || at > 30), OPEN],
    ["green is right once the failures have ended", traceOf(70, (at) => at < 58), OPEN],
    [
      "another node's problem does not count",
      traceOf(60, always, () => problem(["c"])),
      violated("names neither"),
    ],
    [
      "a healthy manager must answer",
      traceOf(60, always, (_, host) => (host === "b" ? SILENT : NAMED)),
      violated("on b exits with 4"),
    ],
    [
      "the victim must not be green",
      traceOf(60, always, (_, host) => (host === "a" ? GREEN : NAMED)),
      violated("on a is green"),
    ],
    [
      "a green victim keeps the fault going",
      traceOf(30, always, (_, host) => (host === "a" ? GREEN : NAMED)),
      OPEN,
    ],
    [
      "the victim need not answer",
      traceOf(70, always, (_, host) => (host === "a" ? SILENT : NAMED)),
      { kind: "passed", sinceMs: 0 },
    ],
    [
      "naming the service is enough",
      traceOf(30, always, (at) => (at < 25 ? GREEN : problem([], ["web"]))),
      { kind: "passed", sinceMs: 25_000 },
    ],
    [
      "a flickering problem does not pass",
      traceOf(31, always, (at) => (at % 2 ? NAMED : GREEN)),
      OPEN,
    ],
    [
      "one late green reading is wrong",
      traceOf(90, always, (at) => (at === 70 ? GREEN : NAMED)),
      violated("is green"),
    ],
    ["harm may begin late", traceOf(40, never), OPEN],
    ["a fault that does no harm passes", traceOf(41, never), { kind: "passed" }],
    ["a silent observer proves nothing", { ...traceOf(50, never), outcomes: [] }, OPEN],
  ])("%s", (_, trace, ruling) => {
    expect(judgeFault(trace, 0, BLAME)).toEqual(ruling);
  });
});

describe("after a repair at 30 s", () => {
  test.each([
    ["a problem may stay for 59 s", traceOf(89, never, () => NAMED), OPEN],
    ["a problem is wrong after 60 s", traceOf(90, never, () => NAMED), violated("(broken)")],
    [
      "every manager must answer",
      traceOf(90, never, (_, host) => (host === "a" ? SILENT : GREEN)),
      violated("on a exits with 4"),
    ],
    [
      "requests must succeed after 60 s",
      traceOf(90, (at) => at > 50),
      violated('"write" fails at a'),
    ],
    ["green is wrong while a long outage lasts", traceOf(60, always), violated("is green")],
    ["green alone does not pass", traceOf(50, always), OPEN],
    ["earlier readings do not count", traceOf(31, never), OPEN],
    [
      "steady health passes",
      traceOf(
        50,
        (at) => at < 35,
        (at) => (at < 45 ? NAMED : GREEN),
      ),
      { kind: "passed", sinceMs: 45_000 },
    ],
  ])("%s", (_, trace, ruling) => {
    expect(judgeRepair(trace, 30_000)).toEqual(ruling);
  });
});

describe("harmless load", () => {
  test("needs every reading to be green", () => {
    expect(judgeLoad(traceOf(40, never))).toEqual({ kind: "passed" });
    const once = traceOf(40, never, (at) => (at === 7 ? NAMED : GREEN));
    expect(judgeLoad(once)).toEqual(violated("under harmless load"));
  });

  test("causes no election, and replaces only the tasks that it deploys", () => {
    const census = (term: number, id: string) => ({
      term,
      tasks: [{ id, service: "web", host: "a" }],
    });
    const before = census(2, "old");
    expect(disturbances(before, before)).toEqual([]);
    expect(disturbances(before, census(2, "new"), "web")).toEqual([]);
    expect(disturbances(before, census(3, "new"), "db")).toEqual([
      "harmless load caused an election, from term 2 to 3",
      "harmless load replaced the task of web on a",
    ]);
  });
});

test("a failed write is not acknowledged", () => {
  expect(acknowledged(traceOf(0, always).outcomes, "write")).toEqual(["b0", "c0"]);
});
