/** Scenarios that are vitest's files, run longer or with other seeds than in CI. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { flag, type Options, optional, pattern, type Values } from "../lib/options.ts";
import { declare, type Program, type Run } from "./program.ts";

type Variables = Readonly<Record<string, string | number>>;

export const ONLY = optional("runs only the tests whose name matches", "PATTERN", pattern);

/** Vitest joins the names of suites and tests with " > ". A space in the pattern matches that too. */
function namePattern(only: RegExp): string {
  return only.source.replaceAll(" ", "(?: > | )");
}

/** @param args vitest's, such as files */
export async function runVitest(
  run: Run,
  args: readonly string[],
  only: RegExp | undefined,
  variables: Variables,
): Promise<void> {
  const file = join(run.folder(), "report.json");
  const words = [
    ...Object.entries(variables).map(([name, text]) => `${name}=${text}`),
    ...[process.execPath, "node_modules/vitest/vitest.mjs", "run", ...args],
    ...["--reporter=verbose", "--hideSkippedTests", "--reporter=json", `--outputFile=${file}`],
    ...(only === undefined ? [] : [`--testNamePattern=${namePattern(only)}`]),
  ];
  const vitest = spawn("env", words, { stdio: "inherit" });
  run.atEnd(() => vitest.kill());
  const [code] = await once(vitest, "exit");
  if (code !== 0) run.fault(`vitest ended with code ${code}`);
  else if (JSON.parse(readFileSync(file, "utf8")).numPassedTests === 0) run.fault("no test ran");
}

/** The files run in the tests' Debian. Without `--short`, in their long form (lib/later.ts). */
export function longTests<O extends Options>(scenario: {
  readonly files: readonly string[];
  readonly options?: O;
  readonly variables?: (options: Values<O>) => Variables;
}): Program {
  const { files, options, variables } = scenario;
  return declare({
    needs: "debian",
    testFiles: files,
    options: { only: ONLY, short: flag("runs what CI runs"), ...options },
    run: (given, run) =>
      runVitest(run, files, given.only, {
        SKEP_TEST_LONG: given.short ? 0 : 1,
        ...variables?.(given as Values<O>),
      }),
  });
}
