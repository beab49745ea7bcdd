import * as fc from "fast-check";
import { expect, test } from "vitest";
import { decodeOutbox, encodeOutbox } from "../../../shared/domain/gen/objects.ts";
import { BURST, compose, emptyOutbox, INTERVAL_MS, observe, settle, waitingOf } from "./outbox.ts";
import { problem } from "./testing.ts";

const step = fc.record({
  /** The severity of each of three troubles, if it lasts. */
  troubles: fc.array(fc.constantFrom(undefined, "warning", "critical"), {
    minLength: 3,
    maxLength: 3,
  }),
  afterMs: fc.constantFrom(1_000, 1_000, 4_000, 70_000, 20 * 60_000),
  /** After "crashed", the receiver has the message, and the next leader does not know that. */
  attempt: fc.constantFrom("delivered", "delivered", "failed", "crashed", "slow"),
});
const steps = fc.array(step, { maxLength: 80, size: "max" });

/** Runs the steps, and then lets a healthy receiver catch up with the last step's troubles. */
function play(given) {
  const last = {
    troubles: given.at(-1)?.troubles ?? [],
    afterMs: 10 * 60_000,
    attempt: "delivered",
  };
  const messages = new Map();
  const ids = [];
  let [outbox, now, occurrences, problems] = [emptyOutbox(0), 1_000_000, 0, []];
  for (const { troubles, afterMs, attempt } of [...given, ...Array(12).fill(last)]) {
    now += afterMs;
    problems = troubles.flatMap((severity, at) => {
      ids[at] = severity && (ids[at] ?? `trouble${at}@${occurrences++}`);
      return severity ? problem(ids[at], { severity }) : [];
    });
    const situation = { cluster: "prod", problems };
    outbox = compose(observe(outbox, situation, now), situation, `m${now}`, now);
    outbox = decodeOutbox(encodeOutbox(outbox));
    const { pending, retryMs } = outbox;
    if (pending === undefined || retryMs > now || attempt === "slow") continue;
    // A receiver that has the message already accepts it again.
    const isDelivered = attempt !== "failed" || messages.has(pending.id);
    if (isDelivered) {
      expect(pending).toEqual(messages.get(pending.id) ?? pending);
      messages.set(pending.id, pending);
    }
    if (attempt === "crashed") continue;
    outbox = settle(outbox, pending.id, { isDelivered, reason: "down" }, now);
  }
  return { outbox, problems, occurrences, messages: [...messages.values()] };
}

function believed(messages) {
  const open = new Map();
  const everStarted = new Set();
  for (const { news } of messages) {
    for (const { id } of [...news.started, ...news.passed]) {
      expect(everStarted, "a start is told once").not.toContain(id);
      everStarted.add(id);
    }
    for (const { id, severity } of news.started) open.set(id, severity);
    for (const { id, severity } of news.worsened) {
      expect([open.get(id), severity]).toEqual(["warning", "critical"]);
      open.set(id, severity);
    }
    for (const { id } of news.ended) expect(open.delete(id), "an end has a start").toBe(true);
  }
  return open;
}

test("safety: no start is told twice, no end without its start, and within the rate", async () => {
  await fc.assert(
    fc.property(steps, (given) => {
      const { messages } = play(given);
      believed(messages);
      for (const [at, { createdMs }] of messages.entries()) {
        expect(at + 1).toBeLessThanOrEqual(
          BURST + (createdMs - messages[0].createdMs) / INTERVAL_MS,
        );
      }
    }),
    { numRuns: 150 },
  );
});

test("liveness: the receiver ends up believing what is, and every occurrence is counted", async () => {
  await fc.assert(
    fc.property(steps, (given) => {
      const { outbox, problems, occurrences, messages } = play(given);
      const troubleOf = (id) => id.split("@")[0];
      const open = new Map([...believed(messages)].map(([id, one]) => [troubleOf(id), one]));
      expect([...open.keys()].sort()).toEqual(problems.map(({ id }) => troubleOf(id)));
      for (const { id, severity } of problems) {
        if (severity === "critical") expect(open.get(troubleOf(id))).toBe(severity);
      }
      expect(waitingOf(outbox)).toBe(0);
      const ends = messages.flatMap(({ news }) => [...news.ended, ...news.passed]);
      const counted = [...ends, ...outbox.problems].reduce((sum, { times }) => sum + times, 0);
      expect(counted).toBe(occurrences);
    }),
    { numRuns: 150 },
  );
});
