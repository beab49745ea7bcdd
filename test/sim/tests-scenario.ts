import { randomSeed, whole, words } from "../lib/options.ts";
import { declare } from "../programs/program.ts";
import { runVitest } from "../programs/tests.ts";

export const program = declare({
  needs: "build",
  options: {
    seed: randomSeed("the first seed"),
    seeds: whole("how many seeds", 2),
    files: words("parts of the files' names; all by default", "FILE", String),
  },
  run({ seed, seeds, files }, run) {
    const chosen = Array.from({ length: seeds }, (_, at) => seed + at);
    const all = files.length === 0 ? ["test/sim/", ".sim.test.ts"] : files;
    // A test with seeds has its seed in its name.
    const only = new RegExp(`\\b(${chosen.join("|")})\\b`);
    return runVitest(run, ["--maxWorkers=1", ...all], only, { SIM_SEEDS: chosen.join() });
  },
});
