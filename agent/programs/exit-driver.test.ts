import { join } from "node:path";
import { expect, test } from "vitest";
import { BRIEF, outputOf, runProgram } from "../../shared/node/programs/run.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";

test("ends a process whose exit waits for a thread that hangs", async () => {
  const pipe = join(tempFolder(), "pipe");
  await outputOf(["mkfifo", pipe], BRIEF);
  const script = `
    (await import("./agent/programs/exit-driver.ts")).boundExit();
    (await import("node:fs")).readFile(process.argv[1], () => {});
    setTimeout(() => process.exit(0), 200);`;
  const node = [process.execPath, "--input-type=module", "-e", script, pipe];
  expect((await runProgram(node, BRIEF)).stderr).toBe("ended by SIGKILL");
}, 60_000);

test("leaves an ordinary exit its code", async () => {
  const script = `(await import("./agent/programs/exit-driver.ts")).boundExit(); process.exit(7);`;
  const node = [process.execPath, "--input-type=module", "-e", script];
  expect(await runProgram(node, BRIEF)).toMatchObject({ code: 7, stderr: "" });
}, 60_000);
