/** A list is not settled in the moments in which its manager waits, and has seen nothing yet. */
import { expect, onTestFinished, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { service } from "../../../test/lib/objects.ts";
import { clusterForTest } from "../../gateway/testing/gateway.ts";
import { storeForTest } from "../../store/testing.ts";
import { NO_VIEWS } from "../../topics/duty-views.ts";
import { ProblemsLoop } from "./problems-loop.ts";

const SELF = { nodeId: "self", raftId: 1, reachable: true };
const OTHER = { nodeId: "other", raftId: 2, reachable: true };

/** Its two services are so large that a judge counts them in two turns. */
async function managerForTest() {
  const { store } = storeForTest();
  await store.update((tx) => {
    tx.create("cluster", clusterForTest());
    for (const name of ["a", "b"]) {
      tx.create("service", service(name, { Mode: { Replicated: { Replicas: 1_000 } } }));
    }
  });
  const [clock, life] = [new HandClock(), new AbortController()];
  onTestFinished(() => life.abort());
  let leader: typeof SELF | undefined;
  let term = new AbortController();
  /** What a client reads between two turns of a count, and while the leader is asked. */
  const whileWaiting: boolean[] = [];
  let loop: ProblemsLoop | undefined;
  loop = new ProblemsLoop(
    {
      store,
      views: NO_VIEWS,
      features: [],
      logger: silentLogger,
      clock: {
        now: () => clock.now(),
        after(ms, fire) {
          if (ms === 0 && loop) whileWaiting.push(loop.isSettled());
          return clock.after(ms, fire);
        },
      },
      consensus: {
        status: () => ({ raftId: SELF.raftId, term: 1, members: [SELF, OTHER], leader }),
        leadership: () => (leader === SELF ? { term: 1, signal: term.signal } : undefined),
      },
      async askLeader() {
        whileWaiting.push(loop.isSettled());
        return { version: "", isSettled: true };
      },
    },
    life.signal,
  );
  loop.restore(undefined);
  async function elect(next: typeof leader, forMs: number) {
    term.abort();
    term = new AbortController();
    leader = next;
    whileWaiting.length = 0;
    await clock.advance(forMs);
  }
  return { loop, elect, whileWaiting };
}

test.each([
  ["counts after a lost quorum", undefined, SELF],
  ["counts after it has followed", OTHER, SELF],
  ["asks the leader after a lost quorum", undefined, OTHER],
])("the list is not settled while its manager %s", async (_, before, after) => {
  const { loop, elect, whileWaiting } = await managerForTest();
  await elect(before, 12_000);
  expect(loop.isSettled()).toBe(true);
  await elect(after, 1_000);
  expect(whileWaiting).toEqual([false]);
});

test("a leader that wins the next term between two passes waits for the nodes again", async () => {
  const { loop, elect } = await managerForTest();
  await elect(SELF, 12_000);
  expect(loop.isSettled()).toBe(true);
  await elect(SELF, 9_000);
  expect(loop.isSettled()).toBe(false);
});
