/**
 * On the leader: decides each scaled service's count once a second, and stores the changes. A
 * service without a task is decided as soon as a report arrives, because a client may be waiting.
 */

import type { Service } from "../../../shared/domain/objects.ts";
import { rangeOf, wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isStopped } from "../../../shared/domain/specs/stopped.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { RECENT_LOADS } from "../../orchestrator/replicated.ts";
import { runDuty } from "../../store/duty.ts";
import type { ReadTx } from "../../store/types.ts";
import { updateInParts } from "../../store/update-in-parts.ts";
import { reasonOf } from "./describe.ts";
import { policyOf } from "./policy.ts";
import { SCALED_SERVICES, ScaledService } from "./scaled-service.ts";
import { LeaderSignals } from "./signals-loop.ts";
import { whyNotSeveral } from "./writes.ts";

const TICK_MS = 1_000;
/** After a pass, the duty rests this many times as long as the pass took. */
const REST_PER_PASS = 5;

interface ScaleStep {
  readonly service: Service;
  readonly replicas: number;
  readonly reason: string;
}

export class ScaleLoop {
  readonly #ports: ActingPorts;
  readonly #signal: AbortSignal;
  readonly #signals: LeaderSignals;
  readonly #services = new Map<ServiceId, ScaledService>();
  readonly #asleep = new Set<ServiceId>();
  #wake: () => void = () => {};
  #tickAt: Instant = 0;
  #restsUntil: Instant = 0;

  constructor(ports: ActingPorts, signal: AbortSignal) {
    this.#ports = ports;
    this.#signal = signal;
    const onNews = (): void => {
      if (this.#asleep.size > 0) this.#wake();
    };
    this.#signals = new LeaderSignals(ports, onNews, signal);
  }

  start(): void {
    this.#ports.views.publish(SCALED_SERVICES, this.#services, this.#signal);
    this.#ports.views.publish(
      RECENT_LOADS,
      (task) => this.#services.get(task.serviceId as ServiceId)?.usage.recentLoadOf(task),
      this.#signal,
    );
    this.#wake = runDuty(this.#ports, this.#signal, {
      load: (tx) => {
        this.#services.clear();
        this.#asleep.clear();
        tx.each("service", (service) => void this.#put(service.id, service));
      },
      apply: ({ table, before, after }) =>
        table === "service" && this.#put((after ?? before).id, after),
      plan: (tx, clockWentBack) => this.#plan(tx, clockWentBack),
      execute: async (steps) => (steps ? this.#execute(steps) : this.#restsUntil),
      failure: "cannot change the count of a service yet",
      neededBy: "cluster",
      retryMs: TICK_MS,
    });
  }

  /** Returns true if the service is new to this duty, leaves it, or has just lost its last task. */
  #put(id: ServiceId, service: Service | undefined): boolean {
    const range = service && rangeOf(service.spec);
    const wasAsleep = this.#asleep.delete(id);
    if (service && isStopped(service)) return this.#services.delete(id);
    // A stored label may not have passed this check.
    if (!service || !range || whyNotSeveral(service.spec, range.max) !== undefined) {
      return this.#services.delete(id);
    }
    if (wantedReplicas(service) === 0) this.#asleep.add(id);
    if (this.#services.has(id)) return this.#asleep.has(id) && !wasAsleep;
    this.#services.set(id, new ScaledService());
    return true;
  }

  /** Returns undefined during a rest. */
  #plan(tx: ReadTx, clockWentBack: boolean): readonly ScaleStep[] | undefined {
    const { clock } = this.#ports;
    const now = clock.now();
    if (now < this.#restsUntil && !clockWentBack) return undefined;
    const isTick = now >= this.#tickAt || clockWentBack || this.#services.size === 0;
    const ids = [...(isTick ? this.#services.keys() : this.#asleep)];
    const services = ids.flatMap((id) => tx.get("service", id) ?? []);
    if (isTick) {
      this.#signals.order(tx, services);
      this.#tickAt = now + TICK_MS;
    }
    const steps = services.flatMap((service) => this.#decide(tx, service, now));
    const plannedAt = clock.now();
    this.#restsUntil = plannedAt + Math.min(TICK_MS, REST_PER_PASS * (plannedAt - now));
    return steps;
  }

  #decide(tx: ReadTx, service: Service, now: Instant): readonly ScaleStep[] {
    const policy = policyOf(service.spec);
    const scaled = this.#services.get(service.id);
    const decision = policy && scaled?.decide(tx, service, policy, this.#signals, now);
    if (decision === undefined || decision.replicas === wantedReplicas(service)) return [];
    return [{ service, replicas: decision.replicas, reason: reasonOf(decision) }];
  }

  async #execute(steps: readonly ScaleStep[]): Promise<Instant | null> {
    const { store, clock } = this.#ports;
    await updateInParts(store, steps, this.#signal, (tx, { service, replicas, reason }) => {
      const stored = tx.get("service", service.id);
      // A user's write in the meantime wins, and the next pass decides again.
      const isSame = stored?.specVersion === service.specVersion && !isStopped(stored);
      if (!isSame || stored.scale?.isPinned || wantedReplicas(stored) !== wantedReplicas(service)) {
        return;
      }
      const scale = { replicas, isPinned: false, sinceMs: clock.now(), reason };
      tx.update("service", { ...stored, scale });
    });
    return this.#services.size === 0 ? null : this.#tickAt;
  }
}
