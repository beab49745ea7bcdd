/** `npm run verify` with the long tests. It leaves out the files that other scenarios run. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { declare } from "../programs/program.ts";

export const program = declare({
  options: {},
  async run(_options, run) {
    // With CI set, a test that this machine cannot run fails instead of being skipped.
    const env = { ...process.env, CI: "true", SKEP_TEST_LONG: "1" };
    const args = ["--conditions=raft-source", "test/verify.ts"];
    // In a group of its own, so that one signal ends all its processes.
    const verify = spawn(process.execPath, args, {
      stdio: ["ignore", "inherit", "inherit"],
      env,
      detached: true,
    });
    run.atEnd(() => {
      const { pid, exitCode, signalCode } = verify;
      if (pid !== undefined && exitCode === null && signalCode === null) process.kill(-pid);
    });
    const [code] = await once(verify, "exit");
    if (code !== 0) run.fault(`verify ended with code ${code}`);
  },
});
