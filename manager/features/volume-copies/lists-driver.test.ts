import { expect, test } from "vitest";
import { systemClock } from "../../../shared/node/clock.ts";
import { NodeLists } from "./lists-driver.ts";

test("after a renewal, only a node that has answered can say that it lacks a volume", async () => {
  const data = new Map([["data", { copies: [{ role: "other" }] }]]);
  const holdings = new Map([
    ["answers", data],
    ["fails", data],
  ]);
  const answers = new Map([["fails", {}]]);
  const ask = () => answers.set("answers", {});
  const source = { clock: systemClock, holdings, answers, awaited: new Set(), ask };
  const lists = new NodeLists({ ...source, isWhole: () => true });
  const fresh = await lists.renew(new AbortController().signal);
  holdings.set("returns", data);
  const each = (read) => [...holdings.keys()].map(read);
  expect(each((id) => fresh.has(id, "data"))).toEqual([true, true, true]);
  expect(each((id) => fresh.has(id, "new"))).toEqual([false, undefined, undefined]);
  expect(each((id) => fresh.isExpected(id))).toEqual([false, true, true]);
  expect(each((id) => fresh.copy()[id].isWhole)).toEqual([true, false, false]);
});
