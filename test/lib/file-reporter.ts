/** vitest's report with progress. Also writes results for `npm test` to SKEP_TEST_REPORT. */
import { writeFileSync } from "node:fs";
import { relative } from "node:path";
import {
  DefaultReporter,
  type SerializedError,
  type TestModule,
  type TestRunEndReason,
  type TestSpecification,
} from "vitest/node";
import { durationOf, type FileResult, type RunReport } from "./report.ts";

const PROGRESS_MS = 15_000;
/** Set by `npm test`, whose runs share the terminal. */
const REPORT = process.env["SKEP_TEST_REPORT"];

export class FileReporter extends DefaultReporter {
  #done = 0;
  #startedMs = 0;
  #saidMs = 0;

  constructor() {
    super({ summary: REPORT === undefined });
  }

  override onTestRunStart(files: readonly TestSpecification[]): void {
    super.onTestRunStart(files);
    this.#startedMs = performance.now();
  }

  override onTestModuleEnd(file: TestModule): void {
    super.onTestModuleEnd(file);
    this.#done++;
    const now = performance.now();
    if (now - this.#saidMs < PROGRESS_MS) return;
    this.#saidMs = now;
    const took = durationOf((now - this.#startedMs) / 1000);
    const path = relative(process.cwd(), file.moduleId);
    this.log(`test: ${this.#done} files after ${took}, the last ${path}`);
  }

  override onTestRunEnd(
    files: readonly TestModule[],
    errors: readonly SerializedError[],
    reason: TestRunEndReason,
  ): void {
    super.onTestRunEnd(files, errors, reason);
    if (REPORT === undefined || reason === "interrupted") return;
    const report: RunReport = { files: files.map(resultOf), strayErrors: errors.map(firstLine) };
    writeFileSync(REPORT, JSON.stringify(report));
  }
}

function resultOf(file: TestModule): FileResult {
  const tests = [...file.children.allTests()];
  const count = (state: string): number =>
    tests.filter((test) => test.result().state === state).length;
  const failed = count("failed");
  // A file that fails to load may have no failed test.
  const broken = file.state() === "failed" && failed === 0;
  const errors = [
    ...file.errors().map(firstLine),
    ...[...file.children.allSuites()].flatMap((suite) => suite.errors().map(firstLine)),
    ...tests
      .filter((test) => test.result().state === "failed")
      .map((test) => `${test.name}: ${firstLine(test.result().errors?.[0])}`),
  ];
  return {
    path: relative(process.cwd(), file.moduleId),
    passed: count("passed"),
    failed: broken ? 1 : failed,
    skipped: count("skipped"),
    seconds: file.diagnostic().duration / 1000,
    error: errors[0] ?? "",
  };
}

function firstLine(error: { readonly message: string } | undefined): string {
  return error?.message.split("\n")[0] ?? "";
}
