import { expect, test } from "vitest";
import { RecentOomKills } from "./recent-oom-kills.ts";

const HOUR_MS = 3_600_000;

test("reports a count until a day after it has last risen, and again at the next kill", () => {
  const kills = new RecentOomKills();
  const reported = (hour: number, oomKills: number) =>
    kills.update([{ taskId: "t", oomKills }], hour * HOUR_MS).get("t")?.count;
  expect(reported(0, 1)).toBe(1);
  expect(reported(10, 3)).toBe(3);
  expect(reported(33, 3)).toBe(3);
  expect(reported(34, 3)).toBeUndefined();
  expect(reported(35, 3)).toBeUndefined();
  expect(reported(36, 4)).toBe(4);
});

test("withdraws the report of a task that has ended, and says nothing of tasks without kills", () => {
  const kills = new RecentOomKills();
  const others = [{ taskId: "healthy", oomKills: 0 }, { taskId: "without-cgroup" }];
  kills.update([...others, { taskId: "t", oomKills: 2 }], 0);
  expect([...kills.update(others, 1)]).toEqual([["t", undefined]]);
  expect([...kills.update(others, 2)]).toEqual([]);
});
