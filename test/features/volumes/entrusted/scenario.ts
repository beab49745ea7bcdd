import { choice, randomSeed, whole } from "../../../lib/options.ts";
import { declare } from "../../../programs/program.ts";
import { runEntrusted } from "./run.ts";
import { drawSteps } from "./steps.ts";

export const program = declare({
  needs: "hosts",
  options: {
    seed: randomSeed("draws the faults"),
    seconds: whole("how long the faults last", 300, 0),
    managers: choice("how many of the three hosts are managers", [3, 2, 1]),
  },
  async run({ seed, seconds, managers }, { note, fault, logFolder }) {
    note(`seed ${seed}`);
    const plan = { managers, steps: drawSteps(seed), forMs: seconds * 1000 };
    const { steps, rows, faults } = await runEntrusted({
      ...plan,
      release: "0.2.0",
      note,
      logFolder: logFolder(),
    });
    note(`${steps} steps, ${rows} rows`);
    for (const one of faults) fault(one);
  },
});
