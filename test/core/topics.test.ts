/** Topics between a real dispatcher and real sessions, on virtual time. */
import { expect, test } from "vitest";
import type { Rows, Topic } from "../../shared/domain/topic.ts";
import { conform, integer, object } from "../../shared/util/document.ts";
import type { NodeId } from "../../shared/util/ids.ts";
import { bench, createNodes } from "./dispatch-bench.ts";

const REPORT = object({ done: integer(0, 100) });
const TOPIC: Topic<{ text: string }, { done?: number }> = {
  name: "chores",
  parseReport: (document) => conform(document, REPORT, ""),
  maxReports: 3,
};
const [N1, N2] = ["n1", "n2"] as [NodeId, NodeId];

const rows = (texts: Record<string, string>) =>
  new Map(Object.entries(texts).map(([key, text]) => [key, { text }]));

async function world() {
  const { clock, leader, dispatcher, agent } = bench();
  await createNodes(leader, "n1", "n2");
  const follow = (id: string) => {
    const node = agent(id);
    const got: Rows<{ text: string }>[] = [];
    const topic = node.session.topics.follow(TOPIC, (orders) => got.push(orders));
    return {
      ...node,
      ...topic,
      got,
      sentRows: () => node.sent.flatMap((m) => m.orders?.rows ?? []),
    };
  };
  const changes: NodeId[] = [];
  const open = () => {
    const topics = dispatcher.leading?.topics;
    if (topics === undefined) throw new Error("no leader");
    return topics.open(TOPIC, (nodeId) => changes.push(nodeId));
  };
  return { clock, leader, changes, open, topic: open(), one: follow("n1"), other: follow("n2") };
}

test("a node gets its own orders, and only the rows that change", async () => {
  const { clock, topic, one, other } = await world();
  await clock.advance(100);
  topic.order(new Map([[N1, rows({ a: "sweep", b: "wash" })]]));
  await clock.advance(100);
  topic.order(new Map([[N1, rows({ a: "sweep", c: "cook" })]]));
  await clock.advance(100);
  expect(one.got.at(-1)).toEqual(rows({ a: "sweep", c: "cook" }));
  expect(one.got.at(-1)?.get("a")).toBe(one.got[0]?.get("a"));
  expect(one.sentRows().map(({ key }) => key)).toEqual(["a", "b", "c", "b"]);
  expect(other.got).toEqual([new Map()]);
  topic.order(new Map());
  await clock.advance(100);
  expect(one.got.at(-1)).toEqual(new Map());
});

test("orders that need several messages arrive as one change", async () => {
  const { clock, topic, one } = await world();
  const many = rows(
    Object.fromEntries(Array.from({ length: 2_500 }, (_, n) => [n, "x".repeat(500)])),
  );
  topic.order(new Map([[N1, many]]));
  await clock.advance(100);
  expect(one.sent.filter(({ orders }) => orders).length).toBeGreaterThan(3);
  expect(one.got).toEqual([many]);
});

test("after an election a node keeps its orders until the new duty speaks, and reports again", async () => {
  const { clock, leader, open, topic, one } = await world();
  topic.order(new Map([[N1, rows({ a: "sweep" })]]));
  one.report("a", { done: 1 });
  one.report("gone", { done: 1 });
  await clock.advance(100);
  leader.consensus.loseLead();
  await clock.advance(1_000);
  one.report("a", { done: 50 });
  one.report("gone", undefined);
  leader.consensus.becomeLeader();
  const next = open();
  expect(next.reportsOf(N1)).toBeUndefined();
  await clock.advance(3_000);
  expect(one.got).toEqual([rows({ a: "sweep" })]);
  expect(next.reportsOf(N1)).toEqual(new Map([["a", { done: 50 }]]));
  expect(next.reportsOf(N2)).toEqual(new Map());
  next.order(new Map());
  await clock.advance(100);
  expect(one.got.at(-1)).toEqual(new Map());
});

test("a node's reports end with its session", async () => {
  const { clock, topic, changes, one } = await world();
  one.report("a", { done: 1 });
  await clock.advance(100);
  changes.length = 0;
  one.kill();
  await clock.advance(5_000);
  expect(topic.reportsOf(N1)).toBeUndefined();
  expect(changes).toEqual([N1]);
});

test("the leader drops invalid and surplus reports, and keeps the others", async () => {
  const { clock, topic, one } = await world();
  one.report("bad", { done: 1 });
  await clock.advance(100);
  one.report("bad", { done: 101 });
  for (const key of ["a", "b", "c", "d"]) one.report(key, { done: 1 });
  await clock.advance(100);
  expect([...(topic.reportsOf(N1)?.keys() ?? [])]).toEqual(["a", "b", "c"]);
  expect(one.session.connected).toBe(true);
});
