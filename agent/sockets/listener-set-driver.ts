/** Keeps a listener open for each wanted key, and retries those that can't be opened. */
import type { Clock, Timer } from "../../shared/util/clock.ts";
import { messageOf } from "../../shared/util/errors.ts";
import type { Listener } from "./bind-driver.ts";

export interface ListenerSetOptions {
  readonly open: (key: string) => Promise<Listener>;
  /** @param problem empty: it listens now */
  readonly onChange: (key: string, problem: string) => void;
  readonly retryMs: number;
  readonly clock: Clock;
}

interface Entry {
  listener: Listener | undefined;
  opening: boolean;
  problem: string;
}

export class ListenerSet {
  readonly #options: ListenerSetOptions;
  readonly #entries = new Map<string, Entry>();
  #retry: Timer | undefined;

  constructor(options: ListenerSetOptions) {
    this.#options = options;
  }

  /** Resolves when each listens or has failed. */
  async set(keys: Iterable<string>): Promise<void> {
    const wanted = new Set(keys);
    for (const [key, { listener }] of this.#entries) {
      if (wanted.has(key)) continue;
      listener?.close();
      this.#entries.delete(key);
    }
    for (const key of wanted) {
      if (this.#entries.has(key)) continue;
      this.#entries.set(key, { listener: undefined, opening: false, problem: "" });
    }
    await this.#openMissing();
  }

  open(): readonly string[] {
    return [...this.#entries].flatMap(([key, { listener }]) => (listener ? [key] : []));
  }

  problems(): readonly { readonly key: string; readonly reason: string }[] {
    return [...this.#entries].flatMap(([key, { problem }]) =>
      problem === "" ? [] : [{ key, reason: problem }],
    );
  }

  close(): void {
    void this.set([]);
  }

  async #openMissing(): Promise<void> {
    this.#retry?.cancel();
    this.#retry = undefined;
    const missing = [...this.#entries].filter(([, one]) => !one.listener && !one.opening);
    await Promise.all(missing.map(([key, entry]) => this.#open(key, entry)));
    if (missing.some(([key, { problem }]) => problem !== "" && this.#entries.has(key))) {
      const { clock, retryMs } = this.#options;
      this.#retry ??= clock.after(retryMs, () => void this.#openMissing());
    }
  }

  async #open(key: string, entry: Entry): Promise<void> {
    entry.opening = true;
    const isWanted = (): boolean => this.#entries.get(key) === entry;
    let problem = "";
    try {
      const listener = await this.#options.open(key);
      if (isWanted()) entry.listener = listener;
      else listener.close();
    } catch (error) {
      problem = messageOf(error);
    }
    entry.opening = false;
    const isNews = problem !== entry.problem || problem === "";
    entry.problem = problem;
    if (isNews && isWanted()) this.#options.onChange(key, problem);
  }
}
