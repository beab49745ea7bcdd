import { ENGINE } from "../../lib/hosts/engine-option.ts";
import { some } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { runBackupFaults, runDeadHome, runManyFiles, runPauses } from "./cases.ts";

export const program = declare({
  needs: "hosts",
  options: {
    cases: some("what is played", ["dead-home", "faults", "pauses", "files"]),
    engine: ENGINE,
  },
  async run({ cases, engine }, { note }) {
    if (cases.includes("dead-home")) await runDeadHome(engine, note);
    if (cases.includes("faults")) await runBackupFaults(engine, note);
    if (cases.includes("pauses") && engine !== "none") await runPauses(engine, note);
    if (cases.includes("files") && engine !== "none") await runManyFiles(engine, note);
  },
});
