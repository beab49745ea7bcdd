/** `npm run volumes -- --cases moves --victims source --steps finishing` runs README.md's cases. */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { seededRng } from "../../../shared/util/rng.ts";
import { ENGINES, type EngineName } from "../../lib/hosts/engines.ts";
import { HOSTS_NEED } from "../../lib/hosts.ts";
import { install } from "../../lib/machine.ts";
import { oneOf, readOptions, wholeNumber } from "../../lib/options.ts";
import { runBackupFaults, runDeadHome } from "../volume-backups/cases.ts";
import { runMoves, STEPS, VICTIMS } from "./moves.ts";
import { runTrials } from "./trials.ts";

/** The shortest steps take about this long. */
const MAX_DELAY_MS = 100;
const CASES = ["moves", "trials", "dead-home", "faults"] as const;

const values = readOptions({
  cases: { type: "string", default: CASES.join(",") },
  seed: { type: "string", default: String(Date.now() % 1_000_000) },
  victims: { type: "string", default: VICTIMS.join(",") },
  steps: { type: "string", default: STEPS.join(",") },
  managers: { type: "string", default: "3" },
  engine: { type: "string", default: "docker-28" },
  "worker-engine": { type: "string", default: "" },
  trials: { type: "string", default: "." },
});
const cases = values.cases.split(",").map((one) => oneOf("cases", one, CASES));
const rng = seededRng(wholeNumber("seed", values.seed));
const victims = values.victims.split(",").map((one) => oneOf("victims", one, VICTIMS));
const steps = values.steps.split(",").map((one) => oneOf("steps", one, STEPS));
const managers = Number(oneOf("managers", values.managers, ["1", "3"]));
const engines = Object.keys(ENGINES) as EngineName[];
const engine = oneOf("engine", values.engine, engines);
const workerEngine = oneOf(
  "worker-engine",
  values["worker-engine"] || (engine === "docker-20" ? "docker-28" : engine),
  engines.filter((one) => one !== "docker-20"),
);

// The hosts' logs show the same time.
const note = (what: string): void => console.log(new Date().toISOString().slice(11, 23), what);

async function moveAmidKills(): Promise<void> {
  const kills = steps.flatMap((step) =>
    victims.map((victim) => ({ victim, step, afterMs: rng.below(MAX_DELAY_MS) })),
  );
  const logFolder = mkdtempSync(join(tmpdir(), "skep-volumes-"));
  const { faults, moved, rows, ...outcome } = await runMoves({
    managers,
    engine,
    kills,
    note,
    logFolder,
  });
  const counts = `${outcome.kills} kills, ${moved} moves, ${rows} rows, ${faults.length} faults`;
  console.log(`seed ${values.seed}: ${counts}`);
  for (const fault of faults) console.log(`  ${fault}`);
  if (faults.length === 0) rmSync(logFolder, { recursive: true });
  else {
    console.log(`The hosts' logs are in ${logFolder}.`);
    process.exitCode = 1;
  }
}

for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => process.exit(130));
for (const tool of HOSTS_NEED) install(tool);
if (cases.includes("moves")) await moveAmidKills();
if (cases.includes("trials")) {
  const failed = await runTrials([engine, workerEngine], new RegExp(values.trials), note);
  if (failed.length > 0) process.exitCode = 1;
}
if (cases.includes("dead-home")) await runDeadHome(engine, note);
if (cases.includes("faults")) await runBackupFaults(engine, note);
