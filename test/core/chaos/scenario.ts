import { randomSeed, whole } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { runChaos } from "./run.ts";

export const program = declare({
  needs: "hosts",
  options: { seed: randomSeed("draws the faults"), seconds: whole("how long the faults last", 60) },
  async run({ seed, seconds }, { note, fault }) {
    note(`seed ${seed}`);
    const outcome = await runChaos({ seed, forMs: seconds * 1000, note });
    const { verdict, lost, answered, unknown, refusals, diskFull } = outcome;
    note(`${answered} answers, ${unknown} without; ${verdict.kind}; ${diskFull} × disk full`);
    for (const [why, count] of refusals) console.log(`  ${count} × ${why}`);
    if (verdict.kind === "not-linearizable") fault(`${verdict.key}: ${verdict.why}`);
    for (const line of lost) fault(`lost: ${line}`);
  },
});
