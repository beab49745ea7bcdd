/** What a manager does about nodes before the previous release, on virtual time. */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { describe, expect, onTestFinished, test } from "vitest";
import { clusterForTest } from "../../manager/gateway/testing/gateway.ts";
import { FirstStart } from "../../manager/process/first-start-loop.ts";
import { PROTOCOL_VERSION, SKEP_VERSION } from "../../shared/domain/version.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { node } from "../lib/objects.ts";
import { streamPair } from "../lib/stream-pair.ts";
import { tempFolder } from "../lib/temp-folder.ts";
import { bench, createNodes, createTasks, LEADER } from "./dispatch-bench.ts";

const STEP = /host-w runs Skep 0\.6\.0, .* Upgrade every node to 0\.7\.0 first/;

describe("the only manager's first start in a cluster that is stored as 0.6.0", () => {
  async function upgraded() {
    const { clock, leader } = bench();
    const { store, consensus } = leader;
    const { nodeId } = consensus.status().leader;
    await store.update((tx) => {
      for (const one of [node(nodeId), node("w")])
        tx.create("node", { ...one, description: { ...one.description, skepVersion: "0.6.0" } });
    });
    const stateDir = tempFolder();
    mkdirSync(join(stateDir, "raft"));
    const life = new AbortController();
    onTestFinished(() => life.abort());
    const base = { store, consensus, clock, logger: silentLogger, signal: life.signal };
    const manager = () => {
      const start = { stateDir, how: { kind: "restart", forceNewCluster: false } };
      return new FirstStart({ ...base, start, identity: { nodeId }, isLoaded: () => true });
    };
    /** Returns how long the start took. */
    const run = async (first: FirstStart): Promise<number> => {
      const since = clock.now();
      let isOver = false;
      const running = first.run(() => {}).finally(() => (isOver = true));
      running.catch(() => {});
      while (!isOver) await Promise.all([clock.advance(250), setTimeout(1)]);
      return running.then(() => clock.now() - since);
    };
    return { manager, run };
  }

  test("is refused while the worker runs that release, also at the next try", async () => {
    const { manager, run } = await upgraded();
    for (const first of [manager(), manager()]) {
      first.hear("w", { name: "host-w", version: "0.6.0" });
      await expect(run(first)).rejects.toThrow(STEP);
      expect(first.hasBegun).toBe(false);
    }
  });

  test("goes on when the worker stays silent, and no later start minds that worker", async () => {
    const { manager, run } = await upgraded();
    expect(await run(manager())).toBeGreaterThanOrEqual(5_000);
    const later = manager();
    later.hear("w", { name: "host-w", version: "0.6.0" });
    await run(later);
    expect(later.hasBegun).toBe(true);
  });

  test("does not listen on once the worker has called with a new version", async () => {
    const { manager } = await upgraded();
    const first = manager();
    first.hear("w", { name: "host-w", version: SKEP_VERSION });
    expect(await first.run(() => expect.unreachable())).toBe(true);
    expect(await manager().run(() => expect.unreachable())).toBe(false);
    expect(first.hasBegun).toBe(true);
  });
});

describe("a worker that comes back with 0.6.0", () => {
  async function returned(awayMs: number) {
    const cluster = bench();
    const { clock, leader, dispatcher, agent } = cluster;
    await createNodes(leader, "w", "other");
    const worker = agent("w");
    agent("other");
    await createTasks(leader, "w", "t");
    await clock.advance(1_000);
    worker.kill();
    await clock.advance(awayMs);
    const knock = async (): Promise<string | undefined> => {
      const { client, server } = streamPair();
      const closed = new Promise((resolve) => client.onClose(resolve));
      const caller = { kind: "node", nodeId: "w", role: "worker", clusterId: "c" };
      dispatcher.session(server, { caller, peer: "10.0.0.9:5" });
      client.send({ hello: { protocolVersion: PROTOCOL_VERSION, skepVersion: "0.6.0" } });
      await clock.advance(2_000);
      return (await closed)?.message;
    };
    return { ...cluster, knock, stored: () => leader.store.view((tx) => tx.get("node", "w")) };
  }

  test("is refused, and is not down until it has stopped calling", async () => {
    const { clock, knock, stored, nodeState } = await returned(0);
    for (let knocks = 0; knocks < 100; knocks++) {
      expect(await knock()).toMatch(STEP);
      expect(nodeState("w")).toBe("disconnected");
    }
    expect(stored()).toMatchObject({
      description: { skepVersion: "0.6.0" },
      status: {
        message: "it runs Skep 0.6.0, which is too old: upgrade it to Skep 0.8.0 or later",
      },
    });
    await clock.advance(125_000);
    expect(nodeState("w")).toBe("down");
  });

  test("stays down if it was down, says why, and is ready after its upgrade", async () => {
    const { clock, knock, stored, agent, nodeState } = await returned(30_000);
    expect(await knock()).toMatch(STEP);
    expect(stored().status).toMatchObject({
      state: "down",
      message: expect.stringContaining("too old"),
    });
    agent("w");
    await clock.advance(5_000);
    expect(nodeState("w")).toBe("ready");
  });
});

test("a worker below the level that was down stays down, and ends its replaced task", async () => {
  const { clock, leader, agent, state, nodeState } = bench();
  await leader.store.update((tx) => {
    tx.raiseLevel();
    tx.create("cluster", clusterForTest());
  });
  await createNodes(leader, "w", "other");
  const worker = agent("w");
  agent("other");
  await createTasks(leader, "w", "t");
  await clock.advance(1_000);
  worker.kill();
  await clock.advance(30_000);
  expect([nodeState("w"), state("t")]).toEqual(["down", "running"]);
  await leader.store.update((tx) =>
    tx.update("task", { ...tx.get("task", "t"), desiredState: "shutdown" }),
  );
  const restarted = agent("w", [LEADER], "0.7.0");
  await clock.advance(1_000);
  restarted.pairs.at(-1).client.send({ stopping: { tasksRunOn: true } });
  await clock.advance(100);
  restarted.kill();
  expect(nodeState("w")).toBe("down");
  agent("w", [LEADER], "0.7.0");
  await clock.advance(200_000);
  expect([nodeState("w"), state("t")]).toEqual(["down", "shutdown"]);
  const { message } = leader.store.view((tx) => tx.get("node", "w")).status;
  expect(message).toContain("Skep 0.7.0, which is too old");
});
