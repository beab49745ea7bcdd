/** Runs the steps of `npm run verify`, also side by side, and joins their reports. */
import type { Stop } from "./lanes.ts";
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
  readonly #stop: Stop;
  #report: RunReport = EMPTY_REPORT;

  constructor(print: (line: string) => void, stop: Stop) {
    this.#print = print;
    this.#stop = stop;
  }

  get report(): RunReport {
    return this.#report;
  }

  /** Does nothing once the run has stopped. A failure stops it, and an exception is a failure. */
  async run(name: string, step: () => Promise<RunReport>): Promise<void> {
    if (this.#stop.isAsked) return;
    this.#print(`\n== ${name}`);
    const startedMs = performance.now();
    const report = await step().catch((error: unknown) => strayError(`${name}: ${error}`));
    this.#report = joinReports([this.#report, report]);
    const took = durationOf((performance.now() - startedMs) / 1000);
    const unlessFailed = this.#stop.isAsked ? "stopped" : "ok";
    if (hasFailure(report)) this.#stop.ask();
    this.#print(`== ${name}: ${hasFailure(report) ? "failed" : unlessFailed}, ${took}`);
  }
}
