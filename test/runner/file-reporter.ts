/**
 * Adds progress to vitest's output, and writes the results to the file in SKEP_TEST_REPORT. Under
 * the runner, it stops the run after a final failure, and ends its own part when the run stops.
 * The runner prints the totals, so there it lists only failed files and those with real engines.
 */
import { writeFileSync } from "node:fs";
import { relative } from "node:path";
import {
  DefaultReporter,
  type SerializedError,
  type TestCase,
  type TestModule,
  type TestRunEndReason,
  type TestSpecification,
  type Vitest,
} from "vitest/node";
import { IS_LONG, LATER_TAGS, LONG_TAG } from "../lib/later.ts";
import { type Project, TAGS_FILTERS } from "./batches.ts";
import { durationOf, type FileResult, type RunReport } from "./report.ts";
import { runFolder, stopIn } from "./run-folder.ts";

const PROGRESS_MS = 30_000;
const LOOK_MS = 500;
const WITH_PROCESSES: readonly string[] = ["processes", "integration"] satisfies Project[];
/** The runner sets this. Its batches share the terminal, so they draw no live summary. */
const REPORT = process.env["SKEP_TEST_REPORT"];
const FOLDER = runFolder();
const STOP = FOLDER === undefined ? undefined : stopIn(FOLDER);

export class FileReporter extends DefaultReporter {
  #startedMs = 0;
  #saidMs = 0;
  #looking: NodeJS.Timeout | undefined;
  /** The files that had ended when the run was stopped. */
  #endedBeforeStop: ReadonlySet<string> | undefined;
  readonly #ended = new Set<string>();

  constructor() {
    super({ summary: REPORT === undefined });
  }

  /** Vitest's own method prints a banner. */
  override onInit(vitest: Vitest): void {
    if (REPORT === undefined) super.onInit(vitest);
    else this.ctx = vitest;
  }

  protected override printTestModule(file: TestModule): void {
    const isListed = file.state() === "failed" || file.project.name === "integration";
    if (REPORT === undefined || isListed) super.printTestModule(file);
  }

  override reportTestSummary(...totals: Parameters<DefaultReporter["reportTestSummary"]>): void {
    if (REPORT === undefined) super.reportTestSummary(...totals);
  }

  override onTestRunStart(files: readonly TestSpecification[]): void {
    super.onTestRunStart(files);
    this.#startedMs = performance.now();
    this.#saidMs = files.length > 1 ? this.#startedMs : Number.POSITIVE_INFINITY;
    this.#looking = setInterval(() => this.#obeyStop(), LOOK_MS).unref();
  }

  /** Vitest skips the remaining tests, and still runs the hooks that remove hosts. */
  #obeyStop(): void {
    if (STOP?.isAsked !== true) return;
    clearInterval(this.#looking);
    this.#endedBeforeStop = new Set(this.#ended);
    void this.ctx.cancelCurrentRun("test-failure");
  }

  override onTestModuleEnd(file: TestModule): void {
    super.onTestModuleEnd(file);
    this.#ended.add(file.id);
    if (file.state() === "failed" && !hasProcesses(file)) STOP?.ask();
    const now = performance.now();
    if (now - this.#saidMs < PROGRESS_MS) return;
    this.#saidMs = now;
    const took = durationOf((now - this.#startedMs) / 1000);
    const path = relative(process.cwd(), file.moduleId);
    this.log(`test: ${this.#ended.size} files after ${took}, the last ${path}`);
  }

  override onTestRunEnd(
    files: readonly TestModule[],
    errors: readonly SerializedError[],
    reason: TestRunEndReason,
  ): void {
    super.onTestRunEnd(files, errors, reason);
    clearInterval(this.#looking);
    const whole = this.#endedBeforeStop;
    if (REPORT === undefined || (reason === "interrupted" && whole === undefined)) return;
    const filter = this.ctx.config.tagsFilter?.[0];
    const results = files
      .filter((file) => whole?.has(file.id) ?? true)
      .map((file) => resultOf(file, filter));
    const report: RunReport = { files: results, strayErrors: errors.map(firstLine) };
    writeFileSync(REPORT, JSON.stringify(report));
  }
}

function hasProcesses(file: TestModule): boolean {
  return WITH_PROCESSES.includes(file.project.name);
}

/** Returns why a test belongs to the later part, or undefined if it does not. */
function whyLater(test: TestCase): string | undefined {
  return Object.entries(LATER_TAGS).find(([tag]) => test.tags.includes(tag))?.[1];
}

function isLeftToRelease(test: TestCase): boolean {
  return !IS_LONG && test.tags.includes(LONG_TAG) && test.result().state === "skipped";
}

/** Vitest calls a test skipped if it is left to another run. The result does not. */
function resultOf(file: TestModule, tagsFilter: string | undefined): FileResult {
  const declared = [...file.children.allTests()];
  const all = declared.filter((test) => !isLeftToRelease(test));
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
    hasProcesses: hasProcesses(file),
    passed: inState("passed").length,
    failed: broken ? 1 : failed.length,
    skipped: inState("skipped").map((test) => test.fullName),
    leftOut: isEarly ? all.flatMap((test) => whyLater(test) ?? []) : [],
    // The early part has counted those of its files.
    leftToRelease: isLater ? 0 : declared.length - all.length,
    seconds: file.diagnostic().duration / 1000,
    error: errors[0] ?? "",
  };
}

function firstLine(error: { readonly message: string } | undefined): string {
  return error?.message.split("\n")[0] ?? "";
}
