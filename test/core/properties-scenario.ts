import { readFileSync } from "node:fs";
import { randomSeed } from "../lib/options.ts";
import { projectFiles } from "../lib/project-files.ts";
import { declare } from "../programs/program.ts";
import { ONLY, runVitest } from "../programs/tests.ts";

export const program = declare({
  options: { seed: randomSeed("draws the examples"), only: ONLY },
  run({ seed, only }, run) {
    run.note(`seed ${seed}`);
    const files = projectFiles(process.cwd()).filter(
      (file) => file.endsWith(".test.ts") && readFileSync(file, "utf8").includes('"fast-check"'),
    );
    const args = ["--project=unit", "--project=sim", "--maxWorkers=1", ...files];
    return runVitest(run, args, only, { PROPERTY_SEED: seed });
  },
});
