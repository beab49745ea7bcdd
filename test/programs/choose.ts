/** Chooses what `npm run check` runs after `npm test`, and estimates how long that takes. */
import { dirname, join } from "node:path";
import type { Durations } from "../runner/queue.ts";
import type { Owner } from "./owners.ts";
import { MOST_CLUSTERS, type Part } from "./release-parts.ts";

export interface Scenario extends Part {
  /** The file that declares it. */
  readonly file: string;
  readonly testFiles: readonly string[];
}

export interface Checkout {
  readonly owners: Readonly<Record<string, Owner>>;
  readonly scenarios: Readonly<Record<string, Scenario>>;
  /** Vitest's files, and those of them that need real engines. */
  readonly tests: readonly string[];
  readonly integration: readonly string[];
  /** Returns an empty text for a file that is gone. */
  readonly read: (path: string) => string;
}

export interface Choice {
  readonly owners: readonly string[];
  readonly tests: readonly string[];
  readonly scenarios: readonly string[];
}

/** Nearly all tests use these, so a change of them counts as one of the core. */
const TOOLS = /^test\/((lib|programs|runner)\/|[^/]+$)/;
const IMPORT = /^(?:import|export) (?!type )[^;]*?from "([^"]+)"|\bimport\("([^"]+)"\)/gm;
const TEST_CODE = /^test\/|\.test\.ts$|\/testing[./]/;
/** The static checks and `npm test` cover these. */
const PROSE_AND_BENCHMARKS = /\.md$|^(docs|test\/bench)\/|^LICENSE$/;
const LONG_MARK = /^import \{[^}]*\b(LONG|IS_LONG|longIf)\b[^}]*\} from "[^"]*\/later\.ts"/m;
const ANY_MARK = /^import [^;]* from "[^"]*\/later\.ts"/m;
/** For a file that has no recorded duration. */
const USUAL_SECONDS = 30;

export function featureOf(path: string): string | undefined {
  return /^[^/]+\/features\/([^/]+)\//.exec(path)?.[1];
}

/** Returns the file, and all test code but the tools that it imports, also indirectly. */
export function sourcesOf(file: string, read: Checkout["read"]): readonly string[] {
  const found = new Set([file]);
  for (const one of found) {
    for (const path of ownImportsOf(one, read)) {
      if (TEST_CODE.test(path) && !TOOLS.test(path)) found.add(path);
    }
  }
  return [...found];
}

function hasMark(file: string, mark: RegExp, read: Checkout["read"]): boolean {
  return sourcesOf(file, read).some((path) => mark.test(read(path)));
}

export function hasLongTests(file: string, read: Checkout["read"]): boolean {
  return hasMark(file, LONG_MARK, read);
}

function isLeftByNpmTest(file: string, { integration, read }: Checkout): boolean {
  return integration.includes(file) || hasMark(file, ANY_MARK, read);
}

function ownersOf(path: string, { owners }: Checkout): readonly string[] {
  const names = Object.keys(owners);
  // A test file changes no other test.
  if (path.endsWith(".test.ts")) return [];
  const named = names.filter((name) => owners[name].paths?.some((start) => path.startsWith(start)));
  if (PROSE_AND_BENCHMARKS.test(path)) return named;
  const all = [...named, ...names.filter((name) => name === featureOf(path))];
  // `choose` finds the tests that import other test code.
  const isImported = TEST_CODE.test(path) && !TOOLS.test(path) && path.endsWith(".ts");
  return all.length > 0 || isImported ? all : ["core"];
}

/** @param changed paths, also of files that are gone */
export function choose(
  named: readonly string[],
  changed: readonly string[],
  checkout: Checkout,
): Choice {
  const owners = sorted([...named, ...changed.flatMap((path) => ownersOf(path, checkout))]);
  const hasChanged = (file: string): boolean =>
    sourcesOf(file, checkout.read).some((path) => changed.includes(path));
  const scenarios = sorted([
    ...owners.flatMap((name) => checkout.owners[name].scenarios ?? []),
    ...Object.keys(checkout.scenarios).filter((name) => hasChanged(checkout.scenarios[name].file)),
  ]);
  const tests = sorted([
    ...owners.flatMap((name) => checkout.owners[name].tests ?? []),
    ...checkout.tests
      .filter((file) => owners.includes(featureOf(file) ?? "") || hasChanged(file))
      .filter((file) => isLeftByNpmTest(file, checkout)),
  ]);
  const inScenarios = scenarios.flatMap((name) => checkout.scenarios[name].testFiles);
  return { owners, scenarios, tests: tests.filter((file) => !inScenarios.includes(file)) };
}

function sorted(names: readonly string[]): readonly string[] {
  return [...new Set(names)].sort();
}

/** A scenario's files share its time. */
export function minutesOfTest(file: string, { scenarios }: Checkout, recorded: Durations): number {
  const part = Object.values(scenarios).find(({ testFiles }) => testFiles.includes(file));
  if (part !== undefined) return part.minutes / part.testFiles.length;
  return (recorded[file] ?? USUAL_SECONDS) / 60;
}

/** The test files run two at a time. Then the scenarios run as in `runParts`. */
export function minutesOf(choice: Choice, checkout: Checkout, recorded: Durations): number {
  const inLanes = (lanes: number, all: readonly number[]): number =>
    Math.max(...all, all.reduce((sum, minutes) => sum + minutes, 0) / lanes);
  const parts = choice.scenarios.map((name) => checkout.scenarios[name]);
  const ofParts = (lanes: number, fits: (part: Part) => unknown): number =>
    inLanes(
      lanes,
      parts.flatMap((part) => (fits(part) ? [part.minutes] : [])),
    );
  const tests = choice.tests.map((file) => minutesOfTest(file, checkout, recorded));
  const clusters = ofParts(MOST_CLUSTERS, (part) => !part.isAlone && !part.onlyComputes);
  const computing = ofParts(1, (part) => part.onlyComputes);
  return inLanes(2, tests) + ofParts(1, (part) => part.isAlone) + Math.max(clusters, computing);
}

/** Returns the paths of the project's modules whose values a file imports. */
function ownImportsOf(path: string, read: Checkout["read"]): readonly string[] {
  return [...read(path).matchAll(IMPORT)]
    .map(([, plain, lazy]) => plain ?? lazy)
    .filter((name) => name.startsWith("."))
    .map((name) => join(dirname(path), name));
}
