/** Keeps one outbox for each receiver up to date, and sends its messages. */

import type { Outbox, Receiver } from "../../../shared/domain/objects.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import { type Instant, nextTick } from "../../../shared/util/clock.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { newId } from "../../../shared/util/ids.ts";
import { isSame } from "../../../shared/util/is-same.ts";
import type { Rng } from "../../../shared/util/rng.ts";
import type { Consensus } from "../../raft/consensus.ts";
import type { DutyOptions } from "../../store/duty.ts";
import { onChange } from "../../store/on-change.ts";
import type { Outcome } from "./adapters/post.ts";
import type { AttemptCounts } from "./metrics.ts";
import { compose, observe, type Situation, settle } from "./outbox.ts";
import type { Message } from "./wording.ts";

export interface CourierPorts extends DutyOptions {
  readonly consensus: Pick<Consensus, "status" | "onStatus">;
  readonly rng: Rng;
  readonly counts: AttemptCounts;
  readonly post: (receiver: Receiver, message: Message, signal: AbortSignal) => Promise<Outcome>;
}

/** Where the outboxes are kept, and what goes into them. */
export interface Outboxes {
  read(receiver: Receiver): Outbox;
  /** Resolves once the changed outbox is durable. */
  change(receiver: Receiver, change: (outbox: Outbox) => Outbox): Promise<void>;
  /** Runs once in each pass. Returns undefined while it is too early to say. */
  look(now: Instant): ((receiver: Receiver, outbox: Outbox) => Situation) | undefined;
}

const PASS_MS = 1_000;

interface Flight {
  readonly messageId: string;
  readonly ended: AbortController;
  outcome?: Outcome;
}

/** Has no timer while the cluster has no receiver. */
export function startCourier(ports: CourierPorts, outboxes: Outboxes, signal: AbortSignal): void {
  const { store, clock, rng, logger, counts, post } = ports;
  /** By the receiver's id. An attempt stays here until its outcome is durable. */
  const flights = new Map<string, Flight>();

  const send = async (receiver: Receiver, message: Message): Promise<void> => {
    const flight: Flight = { messageId: message.id, ended: new AbortController() };
    flights.set(receiver.id, flight);
    const outcome = await post(receiver, message, flight.ended.signal);
    if (flight.ended.signal.aborted) return;
    flight.outcome = outcome;
    counts.add(receiver, outcome.isDelivered);
    const said = { receiver: receiver.name, message: message.id, result: outcome.reason };
    if (outcome.isDelivered) logger.info(said, "sent a notification");
    else logger.warn(said, "cannot send a notification yet");
    reconciler.wake();
  };

  const serve = async (receiver: Receiver, look: ReturnType<Outboxes["look"]>): Promise<void> => {
    const now = clock.now();
    const { messageId = "", outcome } = flights.get(receiver.id) ?? {};
    const nextId = `msg_${newId(rng)}`;
    const settled = (outbox: Outbox): Outbox =>
      outcome === undefined ? outbox : settle(outbox, messageId, outcome, now);
    const before = outboxes.read(receiver);
    const situation = look?.(receiver, settled(before));
    const advance = (outbox: Outbox): Outbox =>
      situation === undefined
        ? settled(outbox)
        : compose(observe(settled(outbox), situation, now), situation, nextId, now);
    if (!isSame(before, advance(before))) await outboxes.change(receiver, advance);
    if (outcome !== undefined) flights.delete(receiver.id);
    const current = store.view((tx) => tx.get("receiver", receiver.id));
    if (current === undefined || flights.has(current.id) || signal.aborted) return;
    const { pending, retryMs } = outboxes.read(current);
    if (pending !== undefined && retryMs <= now) void send(current, pending);
  };

  const dropFlights = (kept: readonly Receiver[]): void => {
    for (const [id, flight] of flights) {
      if (kept.some((receiver) => receiver.id === id)) continue;
      flight.ended.abort();
      flights.delete(id);
    }
  };

  const reconciler = new Reconciler({
    loop: { name: "storing notifications" },
    clock,
    signal,
    retryMs: PASS_MS,
    pass: async () => {
      const receivers = store.view((tx) =>
        [...tx.all("receiver")].filter((one) => !one.isHeartbeat),
      );
      dropFlights(receivers);
      if (receivers.length === 0) return null;
      const look = outboxes.look(clock.now());
      const results = await Promise.allSettled(receivers.map((one) => serve(one, look)));
      for (const result of results) if (result.status === "rejected") throw result.reason;
      return nextTick(clock, PASS_MS);
    },
    onFailure: (error) => logger.warn({ error: messageOf(error) }, "cannot store a notification"),
  });
  const wake = (): void => reconciler.wake();
  onChange(store, ({ table, kind }) => table === "receiver" && kind !== "update", wake, signal);
  signal.addEventListener("abort", () => dropFlights([]), { once: true });
  wake();
}
