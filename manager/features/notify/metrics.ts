/** Tells Prometheus how many messages were sent, and whether a receiver fails. */
import type { Receiver } from "../../../shared/domain/objects.ts";
import { counter, gauge, type Sample } from "../../../shared/util/metrics.ts";
import type { FeatureMetrics } from "../../api/feature.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import { waitingOf } from "./outbox.ts";

/** Counts the attempts of one manager. */
export class AttemptCounts {
  readonly #byReceiver = new Map<string, { sent: number; failed: number }>();

  add(receiver: Receiver, isDelivered: boolean): void {
    const counts = this.of(receiver);
    counts[isDelivered ? "sent" : "failed"]++;
    this.#byReceiver.set(receiver.id, counts);
  }

  of({ id }: Receiver): { sent: number; failed: number } {
    return this.#byReceiver.get(id) ?? { sent: 0, failed: 0 };
  }
}

export const ATTEMPT_COUNTS: DutyView<AttemptCounts> = { name: "notifications" };

function failuresOf({ outbox, isHeartbeat }: Receiver): number {
  return isHeartbeat || waitingOf(outbox) > 0 ? outbox.failures : 0;
}

export function notifyMetrics(): FeatureMetrics {
  return {
    families(tx, isLeader, _now, views) {
      const receivers = [...tx.all("receiver")];
      const counts = views.read(ATTEMPT_COUNTS);
      if (receivers.length === 0 || counts === undefined) return [];
      const each = (value: (receiver: Receiver) => number): readonly Sample[] =>
        receivers.map((one) => ({ labels: { receiver: one.name }, value: value(one) }));
      return [
        counter(
          "skep_notifications_sent_total",
          "Messages that this manager has delivered to a receiver.",
          each((one) => counts.of(one).sent),
        ),
        counter(
          "skep_notifications_failed_total",
          "Attempts of this manager that failed to deliver a message.",
          each((one) => counts.of(one).failed),
        ),
        gauge(
          "skep_notifications_failed_attempts",
          "Attempts in a row that failed to deliver what waits for a receiver.",
          isLeader ? each(failuresOf) : [],
        ),
      ];
    },
  };
}
