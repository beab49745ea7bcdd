import { expect, test } from "vitest";
import { PoolReach, siteResult } from "./pool-reach.ts";

const NONE = { sent: 0, answered: 0, errors: 0, unconnected: 0, broken: 0, abandoned: 0 };
/** What a task does in a round. */
const ROUNDS = {
  ".": {},
  a: { sent: 2, answered: 2 },
  b: { sent: 1, broken: 1 },
  m: { sent: 9, answered: 1, broken: 8 },
  e: { sent: 1, answered: 1, errors: 1 },
  E: { sent: 9, answered: 9, errors: 9 },
  o: { sent: 9, answered: 9, errors: 6 },
  g: { sent: 2, abandoned: 2 },
  h: { sent: 8, answered: 4, abandoned: 4 },
  f: { sent: 40, answered: 37, abandoned: 3 },
  s: { sent: 4, answered: 4, abandoned: 4 },
  w: { sent: 1 },
  d: { isUp: false },
  r: { isUp: false, sent: 1 },
};

/** Each text has a letter for each round of one task. */
function play(tasks: string[], site = {}, pool = new PoolReach()) {
  for (let round = 0; round < tasks[0].length; round++) {
    const servers = tasks.map((letters, at) => ({
      name: `t${at}`,
      isUp: true,
      ...NONE,
      ...ROUNDS[letters[round]],
    }));
    const errors = servers.reduce((sum, one) => sum + one.errors + one.broken, 0);
    const sent = servers.reduce((sum, one) => sum + one.sent, 0);
    pool.note({ backend: { ...NONE, sent, errors }, servers }, site);
  }
  return pool;
}

function told(...pools: PoolReach[]): string {
  const { state, cause = "", about = [] } = siteResult(pools);
  return [state, cause, ...about].join(" ").trim();
}

test.each([
  ["no visitors", ["...."], "not-checked"],
  ["a recent answer", ["a..."], "ok"],
  ["an old answer", ["a............"], "not-checked"],
  ["a burst of failures", ["abb"], "ok"],
  ["one broken replica of three", ["aaa", "bbb", "aaa"], "failing broken t1"],
  ["failures of rare visitors", ["b.....b.....b......"], "failing broken t0"],
  ["failures that are minutes apart", [`b${".".repeat(24)}`.repeat(3).concat("b")], "not-checked"],
  ["failures whose visitors have gone", ["bbb...."], "not-checked"],
  ["an answer after failures", ["bbba"], "ok bad-gateway"],
  ["bad requests among good ones", ["mmmm"], "ok bad-gateway"],
  ["the application's own errors", ["aeee"], "ok errors"],
  ["nothing but errors, so far", ["eee"], "not-checked errors"],
  ["one task that is down", ["ddd", "aaa"], "ok bypassed t0"],
  ["all tasks down for a moment", ["arr"], "ok"],
  ["all tasks down without visitors", ["dddd"], "not-checked bypassed t0"],
  ["all tasks down", ["rdd", "ddd"], "failing no-connection t0 t1"],
  ["tasks that are up again", ["rrr."], "not-checked"],
  ["impatient visitors", ["gggg", "gggg"], "not-checked abandoned t0 t1"],
  ["pages that hang beside pages that work", ["hhh", "hhh"], "ok abandoned"],
  ["those pages after their repair", ["hhhaaaa", "hhhaaaa"], "ok"],
  ["a few visitors who click on", ["ffff"], "ok"],
  ["streams that their visitors end", ["ssss"], "ok"],
  ["one task that answers nobody", ["ggg", "aaa"], "failing unanswered t0"],
])("judges %s", (_what, tasks, result) => {
  expect(told(play(tasks))).toBe(result);
});

test("blames no task of a sticky site for its impatient visitor", () => {
  expect(told(play(["ggg", "aaa"], { sticky: true }))).toBe("ok abandoned t0");
});

test("knocks once for a long poll, and at a frozen task until it reacts", () => {
  const pool = play(["aw", "ag", "aa"]);
  expect(pool.doubted).toEqual(["t0", "t1"]);
  pool.noteKnock("t0", true);
  pool.noteKnock("t1", false);
  expect(told(pool)).toBe("ok");
  pool.noteKnock("t1", false);
  play(["..", "..", ".."], {}, pool);
  expect([pool.doubted, told(play(["a"]), pool)]).toEqual([["t1"], "failing frozen t1"]);
  pool.noteKnock("t1", true);
  expect([pool.doubted, told(pool)]).toEqual([[], "ok"]);
});

test.each([
  ["still waits", ".", "ok busy t0"],
  ["gets the answer", "a", "ok"],
  ["gives up", "g", "failing frozen t0"],
  ["gets a 504", "b", "failing frozen t0"],
])("judges a silent worker whose visitor %s", (_what, round, result) => {
  const pool = play(["ag"]);
  pool.noteKnock("t0", true);
  play(["w"], {}, pool);
  for (let count = 0; count < 6; count++) pool.noteKnock("t0", false);
  expect(told(play([round], {}, pool))).toBe(result);
});

test("believes an answer more than a knock", () => {
  const pool = play(["wa"]);
  for (let count = 0; count < 3; count++) pool.noteKnock("t0", false);
  expect(told(pool)).toBe("ok");
});

test("fails from the first 503 for want of a task, until the service rests", () => {
  const pool = new PoolReach();
  const round = (errors, site = {}) => {
    pool.note({ backend: { ...NONE, errors }, servers: [] }, site);
    return told(pool);
  };
  expect([round(0), round(1), round(0), round(1, { rests: true })]).toEqual([
    "not-checked",
    "failing no-task",
    "failing no-task",
    "not-checked",
  ]);
});

test.each([
  ["an answer", `a${".".repeat(20)}`, true],
  ["a request that is still unanswered", `w${".".repeat(20)}`, false],
  ["its task has gone down", "d".repeat(20), false],
])("knows whether a pool needs watching long after %s", (_what, task, isAtRest) => {
  expect(play([task]).isAtRest).toBe(isAtRest);
});

/** Plays the rounds, and gives each of the edge's own requests this reply. */
function playAsking(tasks: string[], reply, pool = new PoolReach()) {
  let asked = 0;
  for (let round = 0; round < tasks[0].length; round++) {
    play(
      tasks.map((letters) => letters[round]),
      {},
      pool,
    );
    const { toAsk } = pool.outage;
    asked += toAsk.length;
    if (toAsk.length > 0) pool.outage.noteReplies(new Map(toAsk.map((name) => [name, reply])));
  }
  return { pool, asked };
}

const MINUTE = 12;
const minuteOf = (letter: string): string => letter.repeat(MINUTE);

test.each([
  ["errors for less than a minute", ["e".repeat(MINUTE - 1)], "error", "not-checked errors"],
  ["errors for a minute", [minuteOf("e")], "error", "failing all-errors t0"],
  ["one error on a quiet site", [`e${minuteOf(".")}`], "error", "failing all-errors t0"],
  ["one broken URL on a quiet site", [minuteOf("e")], "works", "not-checked errors"],
  ["a rare answer among errors", [`EEEEEoEEEEEE`], "error", "failing all-errors t0"],
  ["a third of errors", [minuteOf("e"), minuteOf("a")], "error", "ok errors"],
  ["requests that hang", [minuteOf("g")], "silent", "failing all-waiting t0"],
  ["a visitor who still waits", [`w${minuteOf(".")}`], "silent", "failing all-waiting t0"],
  ["a long poll", [`w${minuteOf(".")}`], "works", "not-checked"],
  ["maintenance", [minuteOf("e")], "maintenance", "not-checked maintenance t0"],
  ["answers after an outage", [`${minuteOf("e")}aa`], "error", "ok errors"],
  ["a stray answer during an outage", [`${minuteOf("e")}aee`], "error", "failing all-errors t0"],
  ["a busy API without a page at its path", [minuteOf("E")], "absent", "failing all-errors t0"],
  ["one broken URL of such an API", [minuteOf("e")], "absent", "not-checked errors"],
])("judges the application by %s", (_what, tasks, reply, result) => {
  expect(told(playAsking(tasks, reply).pool)).toBe(result);
});

test("sends no request to a site that works, and about one a minute for a broken URL", () => {
  expect(playAsking(["awa.".repeat(30)], "works").asked).toBe(0);
  expect(playAsking(["e".repeat(10 * MINUTE)], "works").asked).toBe(12);
});

test("an outage lasts without visitors, until the edge's own request succeeds", () => {
  const { pool } = playAsking([`e${".".repeat(100)}`], "error");
  expect([told(pool), pool.isAtRest]).toEqual(["failing all-errors t0", false]);
  expect(told(playAsking([".."], "works", pool).pool)).toBe("not-checked");
});

test("blames only the replicas that were seen to fail", () => {
  const tasks = [minuteOf("."), minuteOf("."), minuteOf("."), minuteOf("."), minuteOf("e")];
  expect(told(playAsking(tasks, "error").pool)).toBe("failing all-errors t0 t1 t2 t4");
});
