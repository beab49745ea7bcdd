/** Exports each scaled service's range, signals and steps. Only the leader has samples. */
import { rangeOf, wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import { counter, gauge, type MetricFamily } from "../../../shared/util/metrics.ts";
import type { FeatureMetrics } from "../../api/feature.ts";
import type { Change, ReadTx } from "../../store/types.ts";
import type { ViewReader } from "../../topics/duty-views.ts";
import { policyOf } from "./policy.ts";
import { serverOf } from "./reporter.ts";
import type { Reading } from "./rule.ts";
import { SCALED_SERVICES } from "./scaled-service.ts";

const NO_STEPS = { up: 0, down: 0 };

export class ScaleMetrics implements FeatureMetrics {
  readonly #steps = new Map<ServiceId, typeof NO_STEPS>();

  record({ table, before, after }: Change): void {
    if (table !== "service" || before === undefined) return;
    if (after?.scale === undefined) return void this.#steps.delete(before.id);
    const change = wantedReplicas(after) - wantedReplicas(before);
    if (change === 0) return;
    cached(this.#steps, after.id, () => ({ ...NO_STEPS }))[change > 0 ? "up" : "down"] += 1;
  }

  families(tx: ReadTx, _isLeader: boolean, _now: Instant, views: ViewReader): MetricFamily[] {
    const services = [...(views.read(SCALED_SERVICES) ?? [])].flatMap(([id, { last }]) => {
      const { spec = {}, scale } = tx.get("service", id) ?? {};
      const range = rangeOf(spec);
      const labels = { service_id: id, service: spec.Name ?? "" };
      return range ? [{ id, labels, range, last, isPinned: scale?.isPinned === true }] : [];
    });
    if (services.length === 0) return [];
    const ofServices = (pick: (one: (typeof services)[number]) => number | undefined) =>
      services.flatMap((one) => sampleOf(one.labels, pick(one)));
    const ofSignals = (pick: (reading: Reading) => number | undefined) =>
      services.flatMap(({ labels, last }) =>
        (last?.situation.readings ?? []).flatMap((reading) =>
          sampleOf({ ...labels, signal: reading.signal }, pick(reading)),
        ),
      );
    const steps = services.flatMap(({ id, labels }) =>
      Object.entries(this.#steps.get(id) ?? NO_STEPS).flatMap(([direction, value]) =>
        sampleOf({ ...labels, direction }, value),
      ),
    );
    return [
      gauge(
        "skep_scale_min_replicas",
        "The lower end of skep.scale.",
        ofServices(({ range }) => range.min),
      ),
      gauge(
        "skep_scale_max_replicas",
        "The upper end of skep.scale.",
        ofServices(({ range }) => range.max),
      ),
      gauge(
        "skep_scale_wished_replicas",
        "Replicas that the load asks for, regardless of the range.",
        ofServices(({ last }) => last?.decision.wish),
      ),
      gauge(
        "skep_scale_pinned",
        "1 while the count is pinned.",
        ofServices(({ isPinned }) => Number(isPinned)),
      ),
      gauge(
        "skep_scale_signal_up",
        "1 while the signal works.",
        ofSignals(({ problem }) => Number(problem === undefined)),
      ),
      gauge(
        "skep_scale_signal_server",
        "1 for the service that a signal asks.",
        services.flatMap(({ id, labels }) =>
          serversOf(tx, id).flatMap((server) => sampleOf({ ...labels, ...server }, 1)),
        ),
      ),
      gauge(
        "skep_scale_signal_load",
        "The load of all tasks together.",
        ofSignals(({ total }) => total),
      ),
      gauge(
        "skep_scale_signal_target",
        "The load that one task should have.",
        ofSignals(({ target }) => target),
      ),
      counter("skep_scale_steps_total", "Changes of the count, while this manager led.", steps),
    ];
  }
}

function serversOf(tx: ReadTx, id: ServiceId): readonly Record<"signal" | "server", string>[] {
  const service = tx.get("service", id);
  if (service === undefined) return [];
  return (policyOf(service.spec)?.queries ?? []).flatMap(({ question: { signal, url } }) => {
    const server = serverOf(tx, service, url.host)?.spec.Name;
    return server === undefined ? [] : { signal, server };
  });
}

function sampleOf(labels: Readonly<Record<string, string>>, value: number | undefined) {
  return value === undefined || !Number.isFinite(value) ? [] : [{ labels, value }];
}
