/** `npm run entrusted -- --seed N --seconds S --managers M` runs the scenario of README.md. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { HOSTS_NEED } from "../../../lib/hosts.ts";
import { install } from "../../../lib/machine.ts";
import { oneOf, readOptions, wholeNumber } from "../../../lib/options.ts";
import { runEntrusted } from "./run.ts";
import { drawSteps } from "./steps.ts";

const values = readOptions({
  seed: { type: "string", default: String(Date.now() % 1_000_000) },
  seconds: { type: "string", default: "300" },
  managers: { type: "string", default: "3" },
});
const steps = drawSteps(wholeNumber("seed", values.seed));
const forMs = wholeNumber("seconds", values.seconds) * 1000;
const managers = Number(oneOf("managers", values.managers, ["1", "2", "3"]));

for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => process.exit(130));
for (const tool of HOSTS_NEED) install(tool);
const logFolder = mkdtempSync(join(tmpdir(), "skep-entrusted-"));
// The hosts' logs show the same time.
const note = (what: string): void => console.log(new Date().toISOString().slice(11, 23), what);
const outcome = await runEntrusted({ managers, steps, forMs, note, logFolder });
const { faults, rows } = outcome;
console.log(`seed ${values.seed}: ${outcome.steps} steps, ${rows} rows, ${faults.length} faults`);
for (const fault of faults) console.log(`  ${fault}`);
if (faults.length === 0) rmSync(logFolder, { recursive: true });
else console.log(`The hosts' logs are in ${logFolder}.`);
process.exitCode = faults.length === 0 ? 0 : 1;
