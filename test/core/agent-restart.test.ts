/** An agent stops in an orderly way, on virtual time. */
import { expect, test } from "vitest";
import type { NodeId } from "../../shared/util/ids.ts";
import { settle } from "../lib/hand-clock.ts";
import { bench, createNodes, createTasks } from "./dispatch-bench.ts";

const TWO_MINUTES = 120_000;

async function oneNode() {
  const world = bench();
  const { clock, leader } = world;
  await createNodes(leader, "n1");
  const agent = world.agent("n1");
  await createTasks(leader, "n1", "t1");
  await clock.advance(1_000);
  expect(world.state("t1")).toBe("running");
  const status = () => leader.store.view((tx) => tx.get("node", "n1" as NodeId))?.status;
  const stop = async (tasksRunOn: boolean) => {
    const told = agent.session.announceStop(tasksRunOn);
    await settle();
    await clock.advance(1);
    return told;
  };
  return { ...world, ...agent, status, stop };
}

test("a node is disconnected while its agent restarts, down after two minutes", async () => {
  const { clock, status, stop, pairs } = await oneNode();
  const until = new Date(clock.now() + TWO_MINUTES).toISOString();
  await stop(true);
  expect(status()).toMatchObject({
    state: "disconnected",
    message: `its agent restarts and its tasks run on; down if it is not back by ${until}`,
  });
  await clock.advance(TWO_MINUTES - 1_000);
  expect(status()?.state).toBe("disconnected");
  expect(pairs).toHaveLength(1);
  await clock.advance(1_500);
  expect(status()).toMatchObject({
    state: "down",
    message: "its agent stopped and did not come back in time",
  });
});

test("a node is ready as soon as its agent is back", async () => {
  const { clock, leader, status, stop, agent } = await oneNode();
  await stop(true);
  agent("n1");
  await clock.advance(100);
  expect(status()).toMatchObject({ state: "ready", message: "" });
  const node = leader.store.view((tx) => tx.get("node", "n1" as NodeId));
  expect(node).not.toHaveProperty("awaitedUntilMs");
});

test("a node is down at once when its machine shuts down", async () => {
  const { status, stop } = await oneNode();
  await stop(false);
  expect(status()).toMatchObject({
    state: "down",
    message: "the machine or its container engine shuts down",
  });
});

test("a new leader keeps the deadline that the old leader set", async () => {
  const { clock, leader, status, stop } = await oneNode();
  await stop(true);
  await clock.advance(60_000);
  leader.consensus.loseLead();
  await clock.advance(1_000);
  leader.consensus.becomeLeader();
  await clock.advance(58_000);
  expect(status()?.state).toBe("disconnected");
  await clock.advance(2_000);
  expect(status()?.state).toBe("down");
});

test("a disconnected node gets time to reconnect after all managers were away", async () => {
  const { clock, leader, status, stop, agent } = await oneNode();
  await stop(true);
  leader.consensus.loseLead();
  await clock.advance(10 * TWO_MINUTES);
  leader.consensus.becomeLeader();
  await clock.advance(5_000);
  expect(status()?.state).toBe("disconnected");
  agent("n1");
  await clock.advance(1_000);
  expect(status()?.state).toBe("ready");
});

test("an agent that stops without a leader tells the next leader", async () => {
  const { clock, leader, status, session } = await oneNode();
  leader.consensus.loseLead();
  await clock.advance(100);
  const told = session.announceStop(true);
  await clock.advance(500);
  leader.consensus.becomeLeader();
  await clock.advance(1_400);
  await told;
  expect(status()?.state).toBe("disconnected");
});

test("an agent stops after two seconds if no manager answers", async () => {
  const { clock, leader, session } = await oneNode();
  leader.consensus.loseLead();
  let stopped = false;
  const told = session.announceStop(true).then(() => {
    stopped = true;
  });
  await clock.advance(1_900);
  expect(stopped).toBe(false);
  await clock.advance(200);
  await told;
});

test("the leader ignores statuses that an agent sends after announcing its stop", async () => {
  const { clock, pairs, state, status, session } = await oneNode();
  const told = session.announceStop(true);
  const updates = [{ taskId: "t1", status: { state: 704 } }];
  pairs.at(-1)?.client.send({ statuses: { seq: 99, updates } });
  await clock.advance(500);
  await told;
  expect(status()?.state).toBe("disconnected");
  expect(state("t1")).toBe("running");
});
