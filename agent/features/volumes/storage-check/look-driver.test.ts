import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { isStillWritten } from "./look-driver.ts";

/** Waits for the next tick of the file system's clock. */
const TICK = "touch before; until touch after; [ after -nt before ]; do :; done";

test.each([
  ["before its replacement", `echo b >> db; ${TICK}; mv db old; echo c > db`, false],
  [
    "before an older file took its place",
    `touch new; ${TICK}; echo b >> db; ${TICK}; mv db old; mv new db`,
    false,
  ],
  ["after its replacement", `mv db old; echo c > db; ${TICK}; echo b >> old`, true],
])("a file that was last written %s", async (_name, script, isWritten) => {
  const cwd = tempFolder();
  execFileSync("bash", ["-ec", `echo a > db; ${script}`], { cwd });
  expect(await isStillWritten({ held: `${cwd}/old`, path: `${cwd}/db` })).toBe(isWritten);
});
