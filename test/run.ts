/** `npm test [PATH…]` builds and runs the tests, if possible in a current Debian. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { prepareInside, runInside } from "./lib/hosts/inside.ts";
import { sayWhatIsMissing } from "./lib/machine.ts";
import {
  afterSecondRun,
  durationOf,
  type FileResult,
  failures,
  MOST_SECOND_PASSES,
  type RunReport,
  secondPasses,
  slowest,
  tallyOf,
  toRunAgain,
} from "./lib/report.ts";

const SLOWEST = 15;
/** See lib/shards.ts. */
const SHARDS = ["1/2", "2/2"];

type Run = (words: readonly string[], shared?: readonly string[]) => Promise<number>;

interface Outcome extends RunReport {
  readonly ok: boolean;
}

async function run([command = "", ...args]: readonly string[]): Promise<number> {
  const child = spawn(command, args, { stdio: "inherit" });
  const [code] = (await once(child, "exit")) as [number | null];
  return code ?? 1;
}

/** Leaves the processor to tests of real engines and clocks, which mostly wait. */
const gently: Run = (words) => run(["nice", ...words]);

async function vitest(where: Run, args: readonly string[]): Promise<Outcome> {
  const folder = mkdtempSync(join(tmpdir(), "skep-test-"));
  try {
    const report = join(folder, "report.json");
    // Tests reach no other machine, and each of their thousand Node processes would parse the file.
    const unset = ["-u", "NODE_EXTRA_CA_CERTS"];
    const node = ["env", ...unset, `SKEP_TEST_REPORT=${report}`, process.execPath];
    const program = [...node, "node_modules/vitest/vitest.mjs", "run"];
    const code = await where([...program, "--passWithNoTests", ...args], [folder]);
    return { ok: code === 0, ...(JSON.parse(readFileSync(report, "utf8")) as RunReport) };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function main(paths: readonly string[]): Promise<number> {
  const started = performance.now();
  say("fetching Debian's packages in the background");
  const preparing = prepareInside();
  preparing.catch(() => {}); // awaited below
  const built = await run(["npm", "run", "--silent", "build"]);
  if (built !== 0) return built;
  const alone = vitest(gently, ["--project", "unit", "--project", "sim", ...paths]);
  const reason = await preparing;
  if (reason !== undefined) {
    say(`this machine's own engine and programs are used: ${reason}`);
    sayWhatIsMissing(say);
  }
  const where = reason === undefined ? runInside : run;
  const integration = ["--project", "integration", ...paths];
  const together = await Promise.all(
    SHARDS.map((shard) => vitest(where, [`--shard=${shard}`, ...integration])),
  );
  const first = [await alone, ...together];
  // No file answers for them, so no second run can make up for them.
  const strayErrors = first.flatMap((one) => one.strayErrors);
  let ok =
    strayErrors.length === 0 && first.every((one) => one.ok || tallyOf(one.files).failed > 0);
  let files: readonly FileResult[] = first.flatMap((one) => one.files);
  const again = toRunAgain(files);
  if (again.length > 0) {
    say(`failed, and run once more by themselves: ${again.join(", ")}`);
    const second = [
      await vitest(run, ["--project", "unit", ...again]),
      await vitest(where, ["--project", "integration", ...again]),
    ];
    ok &&= second.every((one) => one.ok);
    for (const one of second) files = afterSecondRun(files, one.files);
  }
  say(`took ${durationOf((performance.now() - started) / 1000)}; the slowest files:`);
  for (const line of slowest(files, SLOWEST)) console.log(line);
  const second = secondPasses(files);
  if (second.length > 0) say(`passed in a second run only, after:\n${second.join("\n")}`);
  const steady = second.length <= MOST_SECOND_PASSES;
  if (!steady) say(`that is more than ${MOST_SECOND_PASSES} files: the tests fail`);
  const tally = tallyOf(files);
  if (tally.failed > 0) say(`failed:\n${failures(files).join("\n")}`);
  if (strayErrors.length > 0) say(`errors outside of tests:\n  ${strayErrors.join("\n  ")}`);
  if (tally.skipped > 0) say(`${tally.skipped} skipped`);
  console.log(`${tally.passed} passed, ${tally.failed} failed`);
  return ok && steady && tally.passed > 0 && tally.failed === 0 ? 0 : 1;
}

function say(line: string): void {
  console.log(`test: ${line}`);
}

process.exitCode = await main(process.argv.slice(2));
