import { expect, onTestFinished, test } from "vitest";
import { BASE_LEVEL, FEATURE_LEVEL } from "../../shared/domain/feature-level.ts";
import { LEVEL_HOLD_LABEL } from "../../shared/domain/level-hold.ts";
import type { NodeState } from "../../shared/domain/objects.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { MINUTE_MS } from "../../shared/util/time-units.ts";
import { HandClock } from "../../test/lib/hand-clock.ts";
import { node } from "../../test/lib/objects.ts";
import { clusterForTest } from "../gateway/testing/gateway.ts";
import { DutyViews } from "../topics/duty-views.ts";
import { describeRise } from "./cluster-level.ts";
import { LAST_BACKUP, LEVEL_TRIAL, startLevelLoop } from "./level-loop.ts";
import { storeForTest } from "./testing.ts";
import { onlyCluster } from "./the-cluster.ts";
import type { WriteTx } from "./types.ts";

/** The loop looks every two seconds. */
const SLACK_MS = 5_000;

const reports =
  (id: string, skepVersion: string, state: NodeState = "ready") =>
  (tx: WriteTx): void => {
    const fresh = node(id, { state });
    const reported = { ...fresh, description: { ...fresh.description, skepVersion } };
    const stored = tx.get("node", id);
    if (stored === undefined) tx.create("node", reported);
    else tx.update("node", { ...reported, meta: stored.meta });
  };

const sets =
  (value: string) =>
  (tx: WriteTx): void =>
    tx.update("cluster", { ...onlyCluster(tx), spec: { Labels: { [LEVEL_HOLD_LABEL]: value } } });

/** A cluster of the previous release, whose two nodes have just been upgraded. */
async function upgraded() {
  const hand = new HandClock();
  let setMs = 0;
  const clock = Object.assign(hand, { uptimeMs: () => hand.now() - setMs });
  const { store, consensus } = storeForTest({ clock });
  await store.update((tx) => {
    tx.create("cluster", clusterForTest());
    for (const id of ["a", "b"]) reports(id, SKEP_VERSION)(tx);
  });
  const views = new DutyViews();
  let life = new AbortController();
  onTestFinished(() => life.abort());
  const restart = (): void => {
    life.abort();
    life = new AbortController();
    startLevelLoop({ store, consensus, clock, logger: silentLogger, views }, life.signal);
  };
  restart();
  const levelAfter = async (ms: number): Promise<number> => {
    await clock.advance(ms);
    return store.view((tx) => tx.level);
  };
  return {
    store,
    consensus,
    views,
    restart,
    levelAfter,
    info: () => store.view((tx) => describeRise(tx, views.read(LEVEL_TRIAL)())),
    setClock(byMs: number): void {
      setMs += byMs;
      clock.set(byMs);
    },
    async expectRiseAfter(minutes: number): Promise<void> {
      expect(await levelAfter(minutes * MINUTE_MS - SLACK_MS)).toBe(BASE_LEVEL);
      expect(await levelAfter(2 * SLACK_MS)).toBe(FEATURE_LEVEL);
    },
  };
}

test("the level rises after ten minutes, which other changes do not prolong", async () => {
  const { store, levelAfter, info, expectRiseAfter } = await upgraded();
  await levelAfter(6 * MINUTE_MS);
  await store.update(reports("joined", SKEP_VERSION));
  await store.update(sets("auto"));
  expect(info()).toBe("rises to 8 in 4 min");
  await expectRiseAfter(4);
  expect(info()).toBeUndefined();
});

test.each([
  ["a node that goes back", reports("b", "0.7.0"), reports("b", SKEP_VERSION)],
  ["an older node that joins", reports("c", "0.7.0"), reports("c", SKEP_VERSION)],
  ["an older node that is gone", reports("c", "0.7.0", "down"), (tx) => tx.remove("node", "c")],
  ["a node that is away", reports("b", SKEP_VERSION, "disconnected"), reports("b", SKEP_VERSION)],
  ["the setting", sets("hold"), sets("auto")],
  ["a misspelt setting", sets("Hold"), sets("auto")],
])("%s holds the level, and the ten minutes begin again", async (_what, hold, release) => {
  const { store, levelAfter, expectRiseAfter } = await upgraded();
  await levelAfter(9 * MINUTE_MS);
  await store.update(hold);
  expect(await levelAfter(60 * MINUTE_MS)).toBe(BASE_LEVEL);
  await store.update(release);
  await expectRiseAfter(10);
});

test("a follower raises nothing, and counts again when it leads", async () => {
  const { consensus, levelAfter, expectRiseAfter } = await upgraded();
  consensus.loseLead();
  expect(await levelAfter(30 * MINUTE_MS)).toBe(BASE_LEVEL);
  consensus.becomeLeader();
  await expectRiseAfter(10);
});

test("a restarted manager counts again", async () => {
  const { restart, levelAfter, expectRiseAfter } = await upgraded();
  await levelAfter(9 * MINUTE_MS);
  restart();
  await expectRiseAfter(10);
});

test.each([60, -60])("a clock that is set by %i minutes changes nothing", async (minutes) => {
  const { setClock, levelAfter, expectRiseAfter } = await upgraded();
  await levelAfter(MINUTE_MS);
  setClock(minutes * MINUTE_MS);
  await expectRiseAfter(9);
});

test("a setting that is written just before the rise still holds the level", async () => {
  const { store, levelAfter } = await upgraded();
  const update = store.update.bind(store);
  store.update = (write, signal) => {
    void update(sets("hold"));
    return update(write, signal);
  };
  expect(await levelAfter(11 * MINUTE_MS)).toBe(BASE_LEVEL);
  expect(store.view(describeRise)).toBe(
    "does not rise to 8 while the setting feature-level is hold",
  );
});

test("the level rises only after a backup of the state at the old level", async () => {
  const { store, views, levelAfter, info } = await upgraded();
  const saved = [];
  let isFull = true;
  const backUp = async () => {
    if (isFull) throw new Error("the disk is full");
    saved.push(store.view((tx) => tx.level));
  };
  views.publish(LAST_BACKUP, backUp, new AbortController().signal);
  expect(await levelAfter(30 * MINUTE_MS)).toBe(BASE_LEVEL);
  expect(info()).toContain("while the leader cannot write a backup: the disk is full");
  isFull = false;
  expect(await levelAfter(2 * MINUTE_MS)).toBe(FEATURE_LEVEL);
  expect(saved).toEqual([BASE_LEVEL]);
});
