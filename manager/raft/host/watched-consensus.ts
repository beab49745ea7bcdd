/** A manager's leadership, and those who watch it and the status. */
import type { Term } from "../../../shared/util/ids.ts";
import type { Leadership, RaftStatus } from "../consensus.ts";

type Listener<T> = (value: T) => void;

/** Most listeners plan again after each call, which is work for a manager at rest. */
const REPORTS_A_REPEAT = 10;

export abstract class WatchedConsensus {
  readonly #statusListeners = new Map<Listener<RaftStatus>, "each-report" | undefined>();
  readonly #leadListeners = new Set<Listener<Leadership | undefined>>();
  #lead: { readonly leadership: Leadership; readonly abort: AbortController } | undefined;
  #told = "";
  #repeats = 0;

  abstract status(): RaftStatus;

  onStatus(listener: Listener<RaftStatus>, when?: "each-report"): { close(): void } {
    this.#statusListeners.set(listener, when);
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
    const text = JSON.stringify(status);
    this.#repeats = text === this.#told ? (this.#repeats + 1) % REPORTS_A_REPEAT : 0;
    this.#told = text;
    const isForAll = this.#repeats === 0;
    for (const [listener, when] of [...this.#statusListeners]) {
      if (isForAll || when === "each-report") listener(status);
    }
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
