import { expect, onTestFinished, test } from "vitest";
import { probeTopic } from "../../../../shared/domain/verdict/probe-topic.ts";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { EVIDENCE, EvidenceBoard } from "./board.ts";
import { evidenceOf } from "./items.ts";
import { evidenceFamilies } from "./metrics.ts";

const OK = { all: { state: "ok" } };

/** The worker d reports its loops. */
async function start() {
  const cluster = await ProblemCluster.withManagers();
  const [board, life] = [new EvidenceBoard(), new AbortController()];
  onTestFinished(() => life.abort());
  cluster.views.publish(EVIDENCE, board, life.signal);
  await cluster.create("web", on("d"));
  await cluster.create("db", on("a"));
  await cluster.run(15);
  const report = (rows, whole = { state: "ok", round: 1 }) =>
    board.note("loop", "d", new Map(Object.entries({ "*": whole, ...rows })));
  const items = () =>
    cluster.store
      .view((tx) => evidenceOf(tx, cluster.views, [tx.get("node", "d")]))
      .filter(({ kind }) => kind === "loop");
  const failing = ({ cause, about = [] }) => {
    const ids = cluster.store.view((tx) =>
      about.map((name) => tx.by("service", "name", name)[0].id),
    );
    return { sweeping: { state: "failing", detail: "EACCES", cause, about: ids } };
  };
  return { cluster, board, report, failing, items };
}

test("a probe that falls silent is a problem, though nobody knows the cause", async () => {
  const { cluster, report, items } = await start();
  report(OK);
  await cluster.run(38);
  expect(cluster.problems()).toEqual([]);
  expect(items()).toMatchObject([{ state: "ok", ageMs: 38_000 }]);
  await cluster.run(10);
  expect(cluster.problems()).toMatchObject([{ kind: "no-evidence", nodes: [{ id: "d" }] }]);
  expect(evidenceFamilies(items()).map(({ samples }) => samples[0].value)).toEqual([0, 48]);
  report(OK);
  await cluster.run(6);
  expect(cluster.problems()).toEqual([]);
});

test("what a node does not report, or has skipped, is not checked and no problem", async () => {
  const { cluster, report, items } = await start();
  expect(items()).toMatchObject([{ state: "not-checked" }]);
  report({}, { state: "not-checked", detail: "no engine" });
  await cluster.run(60);
  expect(items()).toMatchObject([{ state: "not-checked", detail: "no engine" }]);
  expect(evidenceFamilies(items()).flatMap(({ samples }) => samples)).toEqual([]);
  expect(cluster.problems()).toEqual([]);
});

test("a clock that is set ahead makes nothing overdue", async () => {
  const { cluster, board, report, items } = await start();
  report(OK);
  board.advance(cluster.clock.now() + 3_600_000);
  expect(items()).toMatchObject([{ state: "ok" }]);
});

test.each([{}, { about: ["db"] }])(
  "a failing loop that no service of its node needs (%j) is a notice on every manager",
  async (more) => {
    const { cluster, report, failing } = await start();
    report(failing(more));
    await cluster.run(10);
    const text = "A part of Skep keeps failing on host-d. Sweeping: EACCES.";
    expect(cluster.manager("c").list()).toMatchObject({ problems: [], notices: [{ text }] });
  },
);

test.each([{ cause: "node" }, { cause: "cluster" }, { about: ["web"] }])(
  "a worker's failing loop that services need (%j) is a problem, which outlasts a restart",
  async (more) => {
    const { cluster, board, report, failing } = await start();
    report(failing(more));
    await cluster.run(10);
    board.note("loop", "d", undefined);
    report({}, { state: "not-checked", round: 0 });
    await cluster.run(10);
    expect(cluster.problems()).toMatchObject([
      { kind: "failing-loop", cause: "Sweeping: EACCES.", services: [{ name: "web" }] },
    ]);
    report(OK);
    await cluster.run(6);
    expect(cluster.problems()).toEqual([]);
  },
);

test("a node's report is refused or made safe to print", () => {
  const { parseReport } = probeTopic("loop");
  expect(() => parseReport({ state: "great" }, "x")).toThrow(/state/);
  expect(() => parseReport({}, "x")).toThrow(/state/);
  const { detail } = parseReport({ state: "failing", detail: "a\n\u001b[2J".repeat(500) }, "x");
  expect(detail).toMatch(/^\P{Cc}{1,400}$/u);
});
