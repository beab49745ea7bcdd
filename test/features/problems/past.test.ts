/** What `skep status` says in each second of an outage, and what the page later shows of that second. */

import { expect, onTestFinished, test } from "vitest";
import { statusLines } from "../../../cli/features/problems/status-text.ts";
import {
  batchOf,
  loopForTest,
  projectState,
  sendState,
} from "../../../manager/features/live/testing.ts";
import { describeVerdict } from "../../../shared/domain/verdict/verdict.ts";
import { serviceRow, standingOf } from "../../../web/service-state.ts";
import { tempFolder } from "../../lib/temp-folder.ts";
import { on, ProblemCluster } from "./problem-cluster.ts";

/** A follower with a live thread, and a service on the node d. */
async function recorded(spec = {}) {
  const cluster = await ProblemCluster.withManagers();
  const { store, clock } = cluster;
  const manager = cluster.manager();
  await cluster.add("web", on("d", spec));
  await cluster.run(20);
  const { loop } = loopForTest({ folder: tempFolder(), clock });
  onTestFinished(() => loop.close());
  store.watch(
    (tx) => sendState(loop, { index: tx.index, atMs: clock.now() }, projectState(tx)),
    (batch) =>
      loop.handle({ kind: "batches", batches: [{ ...batchOf(batch), atMs: clock.now() }] }),
  );
  const sendList = () =>
    loop.handle({ kind: "problems", list: manager.list(), ledger: manager.copy("").ledger });
  sendList();
  manager.onChange(sendList);
  const moments = [];
  const watch = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      await cluster.run(1);
      // The history joins the changes of 200 ms into one line.
      await clock.advance(250);
      moments.push({ ...manager.list(), services: manager.verdicts() });
      await clock.advance(250);
    }
  };
  return { cluster, loop, moments, watch };
}

function asThePageJudges({ state: { nodes, services, tasks }, shown: list }) {
  const nodeOf = (id) => nodes.find((node) => node.id === id);
  const verdicts = services.map(
    (one) => serviceRow(standingOf(one, tasks, nodeOf, false), nodeOf, list.problems).verdict,
  );
  return { ...list, services: verdicts };
}

const textOf = (list) =>
  [...statusLines({ list }, { columns: 200 }), ...list.services.map(describeVerdict)].join("\n");

test("each moment of an outage is later shown as skep status showed it", async () => {
  const { cluster, loop, moments, watch } = await recorded({
    Mode: { Replicated: { Replicas: 2 } },
  });
  cluster.logOf = () => [`it is ${cluster.clock.now()}`];
  await watch(3);
  cluster.crashEvery("d", 2_000);
  await watch(40);
  cluster.crashEvery("d", undefined);
  await watch(40);

  const said = moments.map(textOf);
  expect(said[30]).toContain("CRITICAL: web keeps crashing");
  expect(said.at(-1)).toContain("web is well");
  const shown = [];
  for (const { atMs } of moments) shown.push(textOf(asThePageJudges(await loop.at(atMs))));
  expect(shown).toEqual(said);
});

test.each([
  ["with an error", 3, 5],
  ["with 0", 0, 5],
  ["where no ended task is kept", 3, 0],
])("a service that exits every 8 s %s keeps one verdict", async (_how, exitCode, history) => {
  const { cluster, loop, moments, watch } = await recorded();
  await cluster.keepHistory(history);
  cluster.crashEvery("d", 8_000, exitCode);
  await watch(70);

  const since = moments.slice(moments.findIndex(({ problems }) => problems.length > 0));
  expect(since.length).toBeGreaterThan(30);
  const verdicts = new Set();
  for (const list of since) {
    const page = asThePageJudges(await loop.at(list.atMs));
    for (const { services, problems } of [list, page])
      verdicts.add(`${problems[0]?.severity}: ${describeVerdict(services[0])}`);
  }
  expect([...verdicts]).toEqual([
    expect.stringMatching(/^critical: web is down \(0 of 1 replica\)/),
  ]);
});
