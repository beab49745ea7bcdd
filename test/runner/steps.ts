/** Runs the steps of `npm run verify` until one fails, and joins their reports. */
import {
  durationOf,
  EMPTY_REPORT,
  hasFailure,
  joinReports,
  type RunReport,
  strayError,
} from "./report.ts";

export class Steps {
  readonly #print: (line: string) => void;
  #report: RunReport = EMPTY_REPORT;

  constructor(print: (line: string) => void) {
    this.#print = print;
  }

  get report(): RunReport {
    return this.#report;
  }

  get hasFailed(): boolean {
    return hasFailure(this.#report);
  }

  /** Does nothing after a failed step. An exception fails the step. */
  async run(name: string, step: () => Promise<RunReport>): Promise<void> {
    if (this.hasFailed) return;
    this.#print(`\n== ${name}`);
    const startedMs = performance.now();
    const report = await step().catch((error: unknown) => strayError(`${name}: ${error}`));
    this.#report = joinReports([this.#report, report]);
    const took = durationOf((performance.now() - startedMs) / 1000);
    this.#print(`== ${name}: ${this.hasFailed ? "failed" : "ok"}, ${took}`);
  }
}
