import { seededRng } from "../../../shared/util/rng.ts";
import { ENGINE } from "../../lib/hosts/engine-option.ts";
import { ENGINES, type EngineName } from "../../lib/hosts/engines.ts";
import { choice, oneOf, optional, randomSeed, some, value } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { runMoves, STEPS, VICTIMS } from "./moves.ts";
import { runTrials, trialsPattern } from "./trials.ts";

/** The shortest steps take about this long. */
const MAX_DELAY_MS = 100;
const WORKER_ENGINES = (Object.keys(ENGINES) as EngineName[]).filter((one) => one !== "docker-20");

export const program = declare({
  needs: "hosts",
  options: {
    cases: some("see README.md", ["moves", "trials"]),
    engine: ENGINE,
    seed: randomSeed("moves: draws the moments of the kills"),
    victims: some("moves: who is killed", VICTIMS),
    steps: some("moves: in which steps", STEPS),
    managers: choice("moves: how many hosts are managers", [3, 1]),
    trials: value("trials: runs those whose name matches", ".", trialsPattern),
    workerEngine: optional("trials: the second host's engine", "ENGINE", oneOf(WORKER_ENGINES)),
  },
  async run({ cases, engine, seed, victims, steps, managers, trials, workerEngine }, run) {
    const { note } = run;
    if (cases.includes("moves")) {
      note(`seed ${seed}`);
      const rng = seededRng(seed);
      const kills = steps.flatMap((step) =>
        victims.map((victim) => ({ victim, step, afterMs: rng.below(MAX_DELAY_MS) })),
      );
      const outcome = await runMoves({ managers, engine, kills, note, logFolder: run.logFolder() });
      note(`${outcome.kills} kills, ${outcome.moved} moves, ${outcome.rows} rows`);
      for (const fault of outcome.faults) run.fault(fault);
    }
    if (cases.includes("trials")) {
      const second = workerEngine ?? (engine === "docker-20" ? "docker-28" : engine);
      for (const name of await runTrials([engine, second], trials, note)) run.fault(name);
    }
  },
});
