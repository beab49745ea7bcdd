/** `npm run check` runs what a change should pass before it lands. See README.md. */
import { table } from "../../cli/base/output.ts";
import { flag, oneOf, optional, Refusal, randomSeed, readOptions, words } from "../lib/options.ts";
import { WITH_SIMULATIONS } from "../runner/batches.ts";
import { hasFailure, withoutFiles } from "../runner/report.ts";
import { staticChecks } from "../runner/static-checks.ts";
import { Steps } from "../runner/steps.ts";
import { conclude, filesOf, LONG_DURATIONS, runForReport, STOP } from "../runner/vitest-driver.ts";
import { changedSince, readCheckout, SOAK_MINUTES } from "./checkout-driver.ts";
import { choose, minutesOf, minutesOfTest } from "./choose.ts";
import { AREAS, FEATURES } from "./owners.ts";

const USUAL_BASE = "origin/main";
/** Of the static checks and `npm test`. */
const FIRST_MINUTES = 8;

const { named, since, list, seed } = readOptions(
  `npm run check -- [NAME…] [options] runs the static checks, \`npm test\`, and the long tests and
scenarios of what has changed or is named.
The features are: ${Object.keys(FEATURES).join(", ")}
The other names are: ${Object.keys(AREAS).join(", ")}`,
  {
    named: words("what to check", "NAME", oneOf(Object.keys({ ...FEATURES, ...AREAS }))),
    since: optional(
      `checks what has changed since then; without names, ${USUAL_BASE} by default`,
      "COMMIT",
      String,
    ),
    list: flag("only lists what would run"),
    seed: randomSeed("for the scenarios that draw"),
  },
);

function changedFiles(): readonly string[] {
  if (since === undefined && named.length > 0) return [];
  try {
    const changed = changedSince(since ?? USUAL_BASE);
    console.log(`changed files since ${since ?? USUAL_BASE}: ${changed.length}`);
    return changed;
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    console.error(error.message);
    process.exit(2);
  }
}

const changed = changedFiles();
const checkout = await readCheckout(await filesOf("integration"));
const choice = choose(named, changed, checkout);
const { owners, tests, scenarios } = choice;

const row = (what: string, minutes: number) => ({ what, minutes: Math.ceil(minutes) || 1 });
const rows = [
  row("the static checks, and npm test with the simulations", FIRST_MINUTES),
  ...tests.map((file) => row(file, minutesOfTest(file, checkout, LONG_DURATIONS))),
  ...scenarios.map((name) => row(`scenario ${name}`, checkout.scenarios[name].minutes)),
];
console.log(`chosen: ${owners.join(", ") || "no feature"}\n`);
console.log(table(rows, { what: "WHAT RUNS", minutes: "MINUTES" }));
const minutes = Math.ceil(FIRST_MINUTES + minutesOf(choice, checkout, LONG_DURATIONS));
console.log(`\nThat takes about ${minutes} minutes on two cores, where some run side by side.`);
if (list) process.exit(0);

const steps = new Steps(console.log, STOP);
const npmTest = (variables: readonly string[], args: readonly string[]) =>
  runForReport("npm test", [...variables, "npm", "test", "--silent", "--", ...args]);

await staticChecks(steps);
await steps.run("npm test", async () => {
  const report = await npmTest([], [WITH_SIMULATIONS]);
  // The next step runs these files whole, and counts their tests.
  return hasFailure(report) ? report : withoutFiles(report, tests);
});
if (tests.length > 0) {
  // With CI set, a test that this machine cannot run fails instead of being skipped.
  await steps.run("long tests", () => npmTest(["CI=true", "SKEP_TEST_LONG=1"], tests));
}
if (scenarios.length > 0) {
  const options = ["--no-build", `--seed=${seed}`, `--soak-minutes=${SOAK_MINUTES}`];
  const command = ["npm", "run", "--silent", "release-check", "--", ...options, ...scenarios];
  await steps.run("scenarios", () => runForReport("the scenarios", command));
}
conclude(steps.report);
