/** The leader's duty: calls each heartbeat's URL once a minute, as long as it can commit. */
import type { Outbox, Receiver } from "../../../shared/domain/objects.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { MINUTE_MS } from "../../../shared/util/time-units.ts";
import { type DutyOptions, runDuty } from "../../store/duty.ts";
import type { Outcome } from "./adapters/post.ts";
import type { AttemptCounts } from "./metrics.ts";
import { noteAttempt } from "./outbox.ts";

export interface HeartbeatPorts extends DutyOptions {
  readonly counts: AttemptCounts;
  readonly ping: (receiver: Receiver, signal: AbortSignal) => Promise<Outcome>;
}

export function startHeartbeats(ports: HeartbeatPorts, signal: AbortSignal): void {
  const { store, clock, logger, counts, ping } = ports;
  const change = ({ id }: Receiver, changed: (outbox: Outbox) => Outbox): Promise<void> =>
    store.update((tx) => {
      const stored = tx.get("receiver", id);
      if (stored) tx.update("receiver", { ...stored, outbox: changed(stored.outbox) });
    }, signal);

  /** Returns the time of the next call. */
  const beat = async (receiver: Receiver): Promise<Instant> => {
    const dueMs = receiver.outbox.retryMs;
    const retryMs = clock.now() + MINUTE_MS;
    // A time beyond the next minute comes from a clock that was ahead.
    if (clock.now() < dueMs && dueMs <= retryMs) return dueMs;
    // This write is the proof that the leader commits, and lets the next leader keep the rhythm.
    await change(receiver, (outbox) => ({ ...outbox, retryMs }));
    const outcome = await ping(receiver, signal);
    signal.throwIfAborted();
    counts.add(receiver, outcome.isDelivered);
    if (!outcome.isDelivered) {
      logger.warn({ receiver: receiver.name, result: outcome.reason }, "cannot send a heartbeat");
    }
    await change(receiver, (outbox) => ({
      ...noteAttempt(outbox, outcome, clock.now()),
      failures: outcome.isDelivered ? 0 : outbox.failures + 1,
      retryMs,
    }));
    return retryMs;
  };

  runDuty(ports, signal, {
    apply: ({ table, kind }) => table === "receiver" && kind !== "update",
    plan: (tx) => [...tx.all("receiver")].filter(({ isHeartbeat }) => isHeartbeat),
    execute: async (receivers) =>
      receivers.length === 0 ? null : Math.min(...(await Promise.all(receivers.map(beat)))),
    failure: "cannot store a heartbeat",
  });
}
