/** A manager's leadership, and those who watch it and the status. */
import type { Term } from "../../../shared/util/ids.ts";
import type { Leadership, RaftStatus } from "../consensus.ts";

type Listener<T> = (value: T) => void;

export abstract class WatchedConsensus {
  readonly #statusListeners = new Set<Listener<RaftStatus>>();
  readonly #leadListeners = new Set<Listener<Leadership | undefined>>();
  #lead: { readonly leadership: Leadership; readonly abort: AbortController } | undefined;

  abstract status(): RaftStatus;

  onStatus(listener: Listener<RaftStatus>): { close(): void } {
    this.#statusListeners.add(listener);
    return { close: () => this.#statusListeners.delete(listener) };
  }

  leadership(): Leadership | undefined {
    return this.#lead?.leadership;
  }

  onLeadership(listener: Listener<Leadership | undefined>): { close(): void } {
    this.#leadListeners.add(listener);
    return { close: () => this.#leadListeners.delete(listener) };
  }

  protected announceStatus(): void {
    const status = this.status();
    for (const listener of [...this.#statusListeners]) listener(status);
  }

  protected beginLead(term: number): void {
    const abort = new AbortController();
    this.#lead = { leadership: { term: term as Term, signal: abort.signal }, abort };
    this.#announceLead();
  }

  protected endLead(reason: Error): void {
    const lead = this.#lead;
    this.#lead = undefined;
    lead?.abort.abort(reason);
    this.#announceLead();
  }

  #announceLead(): void {
    for (const listener of [...this.#leadListeners]) listener(this.leadership());
  }
}
