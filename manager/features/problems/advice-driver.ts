/** Has the rules judge each advised command, so that advice that will be questioned says so. */

import { sleep } from "../../../shared/node/sleep.ts";
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import type { Finding } from "../../../shared/util/error-reason.ts";
import type { Change, Store } from "../../store/types.ts";
import type { Ledger } from "./ledger.ts";
import { type AdvisedRequest, requestOf, withQuestions } from "./questioned-advice.ts";

export interface TrialPorts {
  readonly store: Pick<Store, "view">;
  readonly clock: Clock;
  /** Returns what the rules find in the request, and stores nothing. It never rejects. */
  readonly rehearse?: (request: AdvisedRequest, signal: AbortSignal) => Promise<readonly Finding[]>;
}

/** A trial may ask nodes, so it is repeated only after a change of these tables, and after a pause. */
const JUDGED_TABLES = ["service", "secret", "stackVariables", "mountRecord", "node"];
const PAUSE_MS = 10_000;
/** A new problem waits this long for its trial, so that its first reader gets the whole advice. */
const WAIT_MS = 500;

export class AdviceTrials {
  /** By the command. A trial that is under way has the time Infinity. */
  readonly #trials = new Map<string, { atMs: Instant; findings: readonly Finding[] }>();
  #changedMs: Instant = 0;

  note(changes: readonly Change[], now: Instant): void {
    if (changes.some(({ table }) => JUDGED_TABLES.includes(table))) this.#changedMs = now;
  }

  async annotate(ledger: Ledger, ports: TrialPorts, signal: AbortSignal): Promise<Ledger> {
    const { store, clock, rehearse } = ports;
    const now = clock.now();
    const steps = ledger.open.flatMap(({ problem }) => problem.next.alternatives ?? []);
    const commands = new Set<string>(steps.map(({ command }) => command));
    for (const old of this.#trials.keys()) if (!commands.has(old)) this.#trials.delete(old);
    const started = [...commands].flatMap((command) => {
      const trial = this.#trials.getOrInsert(command, { atMs: -Infinity, findings: [] });
      const isDue = trial.atMs <= this.#changedMs && now - trial.atMs >= PAUSE_MS;
      const request = isDue && store.view((tx) => requestOf(tx, command));
      if (!request || rehearse === undefined) return [];
      trial.atMs = Infinity;
      return rehearse(request, signal).then((findings) =>
        Object.assign(trial, { atMs: now, findings }),
      );
    });
    if (started.length > 0)
      await Promise.race([Promise.all(started), sleep(clock, WAIT_MS, signal)]);
    return withQuestions(ledger, (command) => this.#trials.get(command)?.findings ?? []);
  }
}
