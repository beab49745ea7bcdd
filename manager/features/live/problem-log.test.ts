import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { EMPTY_LEDGER } from "../problems/ledger.ts";
import { loopForTest, sendState } from "./testing.ts";

const problem = (id: string, startedMs: number) => ({ id, startedMs, title: `secret ${id}` });

test("the timeline has the problems of its range, also after a restart", async () => {
  const folder = tempFolder();
  const clock = new HandClock();
  const first = loopForTest({ folder, clock }).loop;
  sendState(first, { index: 1, atMs: 1 });
  const show = (atMs: number, problems: object[], ended: object[] = []) =>
    first.handle({
      kind: "problems",
      list: { atMs, problems },
      ledger: { ...EMPTY_LEDGER, ended },
    });
  const [healed, own, lasting] = [problem("healed", 10), problem("own", 20), problem("on", 50)];
  show(25, [healed, own]);
  show(35, [own], [{ ...healed, endedMs: 30 }]);
  // The leader knows nothing of this manager's own problem.
  show(60, [lasting], [{ ...healed, endedMs: 30 }]);
  first.close();

  const { loop } = loopForTest({ folder, clock });
  const within = (fromMs: number, toMs: number) =>
    loop.timeline(fromMs, toMs, 1).problems.map(({ id, endedMs }) => [id, endedMs]);
  expect(within(0, 9)).toEqual([]);
  expect(within(15, 25)).toEqual([
    ["healed", 30],
    ["own", 60],
  ]);
  expect(within(61, 99)).toEqual([["on", undefined]]);
  expect(loop.keptProblems.list.problems).toEqual([lasting]);
  expect(readFileSync(join(folder, "problems-1"), "latin1")).not.toContain("secret");
});
