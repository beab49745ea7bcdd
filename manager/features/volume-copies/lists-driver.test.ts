import { expect, test } from "vitest";
import { systemClock } from "../../../shared/node/clock.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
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
  const lists = new NodeLists({ ...source, isWhole: () => true, liveNodes: () => [] });
  const fresh = await lists.renew(new AbortController().signal);
  holdings.set("returns", data);
  const each = (read) => [...holdings.keys()].map(read);
  expect(each((id) => fresh.has(id, "data"))).toEqual([true, true, true]);
  expect(each((id) => fresh.has(id, "new"))).toEqual([false, undefined, undefined]);
  expect(each((id) => fresh.isExpected(id))).toEqual([false, true, true]);
  expect(each((id) => fresh.copy()[id].isWhole)).toEqual([true, false, false]);
});

test("a late answer to one renewal is no answer to the next", async () => {
  const clock = new HandClock();
  const [answers, awaited] = [new Map(), new Set()];
  const ask = (ids) => ids.map((id) => awaited.add(id));
  const holdings = new Map([["slow", new Map()]]);
  const lists = new NodeLists({
    clock,
    holdings,
    answers,
    awaited,
    ask,
    isWhole: () => true,
    liveNodes: () => [],
  });
  const renew = () => lists.renew(new AbortController().signal);
  const answer = () => answers.set("slow", {}) && awaited.delete("slow");
  await Promise.all([renew(), clock.advance(3_000)]);
  const second = await renew();
  answer();
  expect(second.has("slow", "new")).toBe(undefined);
  const third = renew();
  answer();
  await clock.advance(100);
  expect((await third).has("slow", "new")).toBe(false);
});

test("a node without a session or a first list may have any volume, however old the term", async () => {
  const clock = new HandClock();
  const holdings = new Map([["fails", new Map()]]);
  const source = { clock, holdings, answers: new Map(), awaited: new Set(), ask: () => {} };
  const lists = new NodeLists({ ...source, isWhole: () => false });
  await clock.advance(3_600_000);
  const [fresh] = await Promise.all([
    lists.renew(new AbortController().signal),
    clock.advance(100),
  ]);
  expect(["restarts", "fails"].map((id) => fresh.isExpected(id))).toEqual([true, true]);
});
