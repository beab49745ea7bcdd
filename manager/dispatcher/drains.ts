/** For each task that is about to stop, the wait until no node uses it. */

import type { Instant } from "../../shared/util/clock.ts";
import type { TaskId } from "../../shared/util/ids.ts";
import { SetMap } from "../../shared/util/set-map.ts";
import { type Asked, Confirmation } from "./confirmation.ts";

/**
 * Less than an agent waits for permission to stop. Dead agents are down after 3 s, but one without
 * CPU time may still send connections.
 */
const DRAIN_MS = 20_000;
/** All agents find a new leader within this time. */
const BLIND_MS = 2_000;

export class Drains {
  readonly #drains = new Map<TaskId, Confirmation>();
  /** Edges with requests to a task. One in reserve has left its site long before its drain. */
  readonly #holders = new SetMap<TaskId, Asked>();
  #blindMs = 0;

  get all(): ReadonlyMap<TaskId, Confirmation> {
    return this.#drains;
  }

  /** For a new leader, which does not know yet which agents use a task. */
  awaitAgents(): void {
    this.#blindMs = BLIND_MS;
  }

  /** The caller adds the sessions to wait for, and then settles it. */
  begin(id: TaskId, onDone: () => void): Confirmation {
    const drain = new Confirmation(DRAIN_MS, this.#blindMs, onDone);
    for (const edge of this.#holders.get(id)) drain.hold(edge);
    this.#drains.set(id, drain);
    return drain;
  }

  cancel(id: TaskId): void {
    this.#drains.delete(id);
  }

  /** For a task that has left its node. */
  forget(id: TaskId): void {
    this.cancel(id);
    for (const edge of this.#holders.get(id)) this.#holders.remove(id, edge);
  }

  hold(id: TaskId, edge: Asked): void {
    this.#holders.add(id, edge);
    this.#drains.get(id)?.hold(edge);
  }

  release(id: TaskId, edge: Asked): void {
    this.#holders.remove(id, edge);
    this.#drains.get(id)?.release(edge);
  }

  releaseAll(edge: Asked): void {
    for (const id of this.#holders.keys()) this.release(id, edge);
  }

  sweep(now: Instant, leadingSince: Instant): void {
    if (now - leadingSince >= BLIND_MS) this.#blindMs = 0;
    for (const drain of this.#drains.values()) drain.sweep(now);
  }
}
