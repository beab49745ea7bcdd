import { getEventListeners } from "node:events";
import { expect, test } from "vitest";
import { sleep } from "../../../shared/node/sleep.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { type Look, ReconcileLoop } from "./reconcile-loop.ts";

function reconciler() {
  const looks: Look[] = [];
  const ends: unknown[] = [];
  const fails: Error[] = [];
  let held = Promise.resolve();
  /** Blocks passes until the returned function is called. */
  const hold = (): (() => void) => {
    let release = (): void => {};
    held = new Promise((resolve) => {
      release = resolve;
    });
    return release;
  };
  const clock = new HandClock();
  const end = new AbortController();
  const all = new ReconcileLoop({
    pass: async (look, _signal, hurry) => {
      looks.push(look);
      const error = fails.pop();
      if (error !== undefined) throw error;
      await held;
      return !hurry.aborted;
    },
    onEnd: (error) => void ends.push(error),
    clock,
    signal: end.signal,
  });
  return { all, looks, ends, fails, hold, clock, end };
}
const NEVER = new AbortController().signal;
const turn = (): Promise<void> => new Promise(setImmediate);

test("the first pass checks everything; next() waits for a later pass", async () => {
  const { all, looks, hold } = reconciler();
  await all.next(NEVER);
  const release = hold();
  const first = all.next(NEVER);
  await turn();
  const second = all.next(NEVER);
  release();
  await Promise.all([first, second]);
  expect(looks).toEqual(["rules", "no", "no"]);
});

test("any() waits for a pass without requesting one", async () => {
  const { all, looks } = reconciler();
  await all.next(NEVER);
  let seen = 0;
  const waits = (async () => {
    for (; seen < 3; seen++) await all.any(NEVER);
  })();
  await turn();
  expect([seen, looks.length]).toEqual([0, 1]);
  for (let told = 0; told < 3; told++) {
    await all.next(NEVER);
    await turn();
  }
  await waits;
  expect(looks).toHaveLength(4);
});

test("a wait ends when its signal aborts", async () => {
  const { all } = reconciler();
  const bound = new AbortController();
  const any = all.any(bound.signal);
  bound.abort(new Error("late"));
  await any;
  await expect(all.next(bound.signal)).rejects.toThrow("late");
});

test("retries a failed pass with a full check before it answers callers", async () => {
  const { all, looks, ends, fails, clock } = reconciler();
  await all.next(NEVER);
  const error = new Error("nft is away");
  fails.push(error);
  let done = false;
  const asked = all.next(NEVER).then(() => {
    done = true;
  });
  await turn();
  expect([done, ends]).toEqual([false, [undefined, error]]);
  await clock.advance(1_000);
  await asked;
  expect(looks).toEqual(["rules", "no", "rules"]);
});

test("a requested change interrupts a check, which runs again after a quiet second", async () => {
  const { all, looks, hold, clock } = reconciler();
  await all.next(NEVER);
  await clock.advance(1_000);
  const release = hold();
  all.look("other");
  await turn();
  const changed = all.next(NEVER);
  release();
  await changed;
  await clock.advance(999);
  expect(looks).toEqual(["rules", "other", "no"]);
  await clock.advance(1);
  expect(looks).toEqual(["rules", "other", "no", "other"]);
});

test("changes delay a check for 10 s at most, a rules check never", async () => {
  const { all, looks, hold, clock } = reconciler();
  await all.next(NEVER);
  const release = hold();
  const first = all.next(NEVER);
  all.look("other");
  const second = all.next(NEVER);
  await clock.advance(10_000);
  release();
  await Promise.all([first, second]);
  all.look("rules");
  await turn();
  await all.next(NEVER);
  expect(looks).toEqual(["rules", "no", "other", "rules", "no"]);
});

test("planned checks share the earliest time and the most urgent kind", async () => {
  const { all, looks, clock } = reconciler();
  await all.next(NEVER);
  all.look("other", 30_000);
  all.look("rules", 100);
  all.look("other", 1_000);
  await clock.advance(99);
  expect(looks).toEqual(["rules"]);
  await clock.advance(60_000);
  expect(looks).toEqual(["rules", "rules"]);
});

test("any number of waiters share the loop's listener, and end with the loop", async () => {
  const { all, hold, end } = reconciler();
  hold();
  const before = getEventListeners(end.signal, "abort").length;
  const waiters = Array.from({ length: 50 }, () => all.next(end.signal));
  expect(getEventListeners(end.signal, "abort")).toHaveLength(before);
  end.abort(new Error("skepd stops"));
  for (const { status } of await Promise.allSettled(waiters)) expect(status).toBe("rejected");
});

test("a look for unwatched changes does not replace a wider one", async () => {
  const { all, looks, clock } = reconciler();
  await all.next(NEVER);
  all.look("other", 30_000);
  all.look("unwatched", 30_000);
  await clock.advance(30_000);
  all.look("unwatched", 30_000);
  await clock.advance(30_000);
  expect(looks).toEqual(["rules", "other", "unwatched"]);
});

test("a caller never gets a pass that only looks for unwatched changes", async () => {
  const { all, looks, hold, clock } = reconciler();
  await all.next(NEVER);
  const release = hold();
  const first = all.next(NEVER);
  await turn();
  all.look("unwatched");
  await clock.advance(10_000);
  const second = all.next(NEVER);
  release();
  await Promise.all([first, second]);
  expect(looks).toEqual(["rules", "no", "other"]);
});

const LATE = "networks a: not applied on this node yet";

/** Waits with a limit of 30 s for `passes` passes that each take `passMs`. */
async function waitForPasses({ passMs, passes, fails = false, isRequested = true }) {
  const clock = new HandClock(0);
  const end = new AbortController();
  const all = new ReconcileLoop({
    pass: async () => {
      await sleep(clock, passMs);
      if (fails) throw new Error("nft: no answer within 30 s");
      return true;
    },
    onEnd: () => {},
    clock,
    signal: end.signal,
  });
  const outcome = all
    .patiently({ subject: "networks a", ms: 30_000 }, NEVER, async (bound) => {
      for (let ended = 0; ended < passes; ended++) {
        await (isRequested ? all.next(bound) : all.any(bound));
        bound.throwIfAborted();
      }
    })
    .then(
      () => ["applied", clock.now()],
      ({ message }) => [message, clock.now()],
    );
  await clock.advance(700_000);
  end.abort();
  return outcome;
}

test.each([
  ["outlasts slow passes", { passMs: 100_000, passes: 2 }, ["applied", 200_000]],
  ["ends if no pass runs", { passMs: 0, passes: 1, isRequested: false }, [LATE, 30_000]],
  ["ends after a pass has failed", { passMs: 40_000, passes: 1, fails: true }, [LATE, 60_000]],
  ["ends if pass after pass leaves it out", { passMs: 7_000, passes: 1_000 }, [LATE, 60_000]],
  ["ends if a pass never does", { passMs: 1e9, passes: 1 }, [LATE, 600_000]],
])("a patient wait %s", async (_name, passes, outcome) => {
  expect(await waitForPasses(passes)).toEqual(outcome);
});

test("a patient wait passes on its caller's reason to stop", async () => {
  const { all, hold } = reconciler();
  hold();
  const caller = new AbortController();
  const limit = { subject: "networks a", ms: 30_000 };
  const waiting = all.patiently(limit, caller.signal, (bound) => all.next(bound));
  caller.abort(new Error("the task is not wanted any more"));
  await expect(waiting).rejects.toThrow("the task is not wanted any more");
});
