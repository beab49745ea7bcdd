/** Plays seeds of verdict-faults.ts and verdict-healthy.ts. */
import { flag, whole } from "../lib/options.ts";
import { declare } from "../programs/program.ts";
import { playFaults } from "./verdict-faults.ts";
import { playHealthy } from "./verdict-healthy.ts";

export const program = declare({
  needs: "build",
  options: {
    seed: whole("the first seed", 1, 0),
    seeds: whole("how many seeds", 1),
    trace: flag("prints every event"),
  },
  async run({ seed: first, seeds, trace }, run) {
    const tracing = trace ? { onTrace: (line: string) => console.log(line) } : {};
    for (let seed = first; seed < first + seeds; seed++) {
      for (const [name, play] of Object.entries({ faults: playFaults, healthy: playHealthy })) {
        const { violation, managers, seen } = await play({ seed, ...tracing });
        console.log(
          `seed ${seed} ${violation ? "FAIL" : "ok  "} ${name}, ${managers} managers, ` +
            `"all is well" ${seen.allWell} times, a shortfall overdue ${seen.overdue} times`,
        );
        if (violation === undefined) continue;
        const again = `npm run scenario -- sim-verdict --seed ${seed} --trace`;
        run.fault(`seed ${seed}, ${name}: ${violation.message}\nagain: ${again}`);
      }
    }
  },
});
