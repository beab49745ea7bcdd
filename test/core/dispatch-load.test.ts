/** Dispatcher and agents on virtual time, with many nodes and on busy machines. */
import { expect, test } from "vitest";
import { WINDOW } from "../../manager/dispatcher/dispatch-window.ts";
import { bench, createNodes, createTasks } from "./dispatch-bench.ts";

test("a service on many nodes starts although a whole window of them is cut off", async () => {
  const { clock, leader, agent, state } = bench();
  const ids = Array.from({ length: 3 * WINDOW }, (_, at) => `n${at}`);
  await createNodes(leader, ...ids);
  const agents = ids.map((id) => agent(id));
  await clock.advance(100);
  for (const one of agents.slice(0, WINDOW)) one.isolate(true);
  await Promise.all(ids.map((id) => createTasks(leader, id, `t-${id}`)));
  const running = (): readonly string[] => ids.filter((id) => state(`t-${id}`) === "running");
  await clock.advance(100);
  expect(running()).toEqual([]);
  await clock.advance(1_000);
  expect(running()).toEqual(ids.slice(WINDOW));
});

test("an agent whose timers are late keeps its session", async () => {
  const { clock, leader, agent } = bench();
  await createNodes(leader, "n1");
  const { pairs, session } = agent("n1");
  await clock.advance(1_000);
  for (let beat = 0; beat < 10; beat++) {
    clock.freeze(1_400);
    // It has spoken just now, so it sends no heartbeat, and the leader has nothing to answer.
    session.sendUsage({});
    await clock.advance(0);
    clock.freeze(1_900);
    await clock.advance(0);
  }
  expect(pairs).toHaveLength(1);
});
