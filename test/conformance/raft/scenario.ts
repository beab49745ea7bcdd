import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { Refusal, refuse, words } from "../../lib/options.ts";
import { declare } from "../../programs/program.ts";
import { describeFailure, runScript } from "./run-script.ts";
import { ABSENT, scriptFiles, testdataDirectory } from "./testdata.ts";

/** INIT_CWD is where the user called npm. */
function existing(path: string, name: string): string {
  const candidates = [resolve(process.env["INIT_CWD"] ?? "", path), resolve(path)];
  return candidates.find((one) => existsSync(one)) ?? refuse(name, path, "a file or a folder");
}

export const program = declare({
  needs: "build",
  options: {
    paths: words("scripts or folders; ../shared/raft-testdata by default", "PATH", existing),
  },
  async run({ paths }, run) {
    const chosen = paths.length > 0 ? paths : [testdataDirectory(process.env) ?? []].flat();
    if (chosen.length === 0) throw new Refusal(ABSENT);
    const files = chosen.flatMap(scriptFiles);
    if (files.length === 0) throw new Refusal(`no scripts (*.txt) in ${chosen.join(", ")}`);
    let passed = 0;
    for (const file of files) {
      const outcome = runScript(readFileSync(file, "utf8"));
      if (outcome.kind === "failed") run.fault(describeFailure(file, outcome.failure));
      else if (outcome.kind === "unusable") run.fault(`${file}: ${outcome.reason}`);
      else {
        passed++;
        console.log(`ok    ${file} (${outcome.commands} commands)`);
      }
    }
    console.log(`${passed} of ${files.length} scripts passed`);
  },
});
