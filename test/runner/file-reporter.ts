/** Adds progress to vitest's output, and writes the results to the file in SKEP_TEST_REPORT. */
import { writeFileSync } from "node:fs";
import { relative } from "node:path";
import {
  DefaultReporter,
  type SerializedError,
  type TestCase,
  type TestModule,
  type TestRunEndReason,
  type TestSpecification,
} from "vitest/node";
import { LATER_TAGS } from "../lib/later.ts";
import { TAGS_FILTERS } from "./batches.ts";
import { durationOf, type FileResult, type RunReport } from "./report.ts";

const PROGRESS_MS = 15_000;
/** The runner sets this. Its batches share the terminal, so they draw no live summary. */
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
    const filter = this.ctx.config.tagsFilter?.[0];
    const results = files.map((file) => resultOf(file, filter));
    const report: RunReport = { files: results, strayErrors: errors.map(firstLine) };
    writeFileSync(REPORT, JSON.stringify(report));
  }
}

/** Returns why a test belongs to the later part, or undefined if it does not. */
function whyLater(test: TestCase): string | undefined {
  return Object.entries(LATER_TAGS).find(([tag]) => test.tags.includes(tag))?.[1];
}

/** Vitest calls the tests of the other part skipped. The result does not count them as such. */
function resultOf(file: TestModule, tagsFilter: string | undefined): FileResult {
  const all = [...file.children.allTests()];
  const [isEarly, isLater] = [tagsFilter === TAGS_FILTERS.early, tagsFilter === TAGS_FILTERS.later];
  const tests = all.filter((test) => (whyLater(test) === undefined ? !isLater : !isEarly));
  const inState = (state: string): readonly TestCase[] =>
    tests.filter((test) => test.result().state === state);
  const failed = inState("failed");
  // A file that fails to load may have no failed test.
  const broken = file.state() === "failed" && failed.length === 0;
  const errors = [
    ...file.errors().map(firstLine),
    ...[...file.children.allSuites()].flatMap((suite) => suite.errors().map(firstLine)),
    ...failed.map((test) => `${test.name}: ${firstLine(test.result().errors?.[0])}`),
  ];
  return {
    path: relative(process.cwd(), file.moduleId),
    passed: inState("passed").length,
    failed: broken ? 1 : failed.length,
    skipped: inState("skipped").map((test) => test.fullName),
    leftOut: isEarly ? all.flatMap((test) => whyLater(test) ?? []) : [],
    seconds: file.diagnostic().duration / 1000,
    error: errors[0] ?? "",
  };
}

function firstLine(error: { readonly message: string } | undefined): string {
  return error?.message.split("\n")[0] ?? "";
}
