/** A service's tasks and recent failures by node. */
import type { Instant } from "../../shared/util/clock.ts";
import type { SmallMap } from "./small-map.ts";

/** As in Swarm, a node with this many failures in the window comes last. */
export const FAULTY_FAILURES = 5;
export const FAILURE_WINDOW_MS = 300_000;

/** By node slot, without zeros. */
export type TasksByNode = SmallMap<number, number>;

export class FailureHistory {
  readonly #bySpec = new Map<string, Map<number, Instant[]>>();

  get none(): boolean {
    return this.#bySpec.size === 0;
  }

  record(specKey: string, slot: number, at: Instant): void {
    const byNode = this.#bySpec.getOrInsertComputed(specKey, () => new Map());
    const times = (byNode.get(slot) ?? []).filter((time) => time > at - FAILURE_WINDOW_MS);
    times.push(at);
    byNode.set(slot, times);
  }

  forgetSpec(specKey: string): void {
    this.#bySpec.delete(specKey);
  }

  forgetNode(slot: number): void {
    for (const byNode of this.#bySpec.values()) byNode.delete(slot);
  }

  faulty(specKey: string, now: Instant): ReadonlyMap<number, number> | undefined {
    const byNode = this.#bySpec.get(specKey);
    if (byNode === undefined) return undefined;
    const faulty = new Map<number, number>();
    for (const [slot, times] of byNode) {
      const recent = times.filter((time) => time > now - FAILURE_WINDOW_MS);
      if (recent.length === 0) byNode.delete(slot);
      else byNode.set(slot, recent);
      if (recent.length >= FAULTY_FAILURES) faulty.set(slot, recent.length);
    }
    if (byNode.size === 0) this.#bySpec.delete(specKey);
    return faulty.size === 0 ? undefined : faulty;
  }
}
