/** Every way to install or start Skep asks for the Node.js that package.json names. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { textOf } from "../cli/features/setup/packages/archives.ts";
import { debianContents } from "../cli/features/setup/packages/contents.ts";
import { NODE_RELEASE } from "../cli/features/setup/packages/node-release.ts";
import { smallSkep } from "../cli/features/setup/packages/testing.ts";
import PACKAGE from "../package.json" with { type: "json" };
import { packageFile } from "../shared/node/package-file.ts";
import { tempFolder } from "./lib/temp-folder.ts";

const REQUIRED = Number(PACKAGE.engines.node.replace(">=", ""));

test.each(["skep", "skepd"])("%s refuses an older Node.js in one line", (command) => {
  const older = `${REQUIRED - 1}.9.0`;
  const preload = join(tempFolder(), "older.cjs");
  writeFileSync(preload, `Object.defineProperty(process.versions, "node", { value: "${older}" });`);
  const args = ["--require", preload, packageFile(`cli/bin/${command}.js`), "--version"];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({
    status: 1,
    stdout: "",
    stderr: `${command}: Node.js ${REQUIRED} or later is required, but ${process.execPath} is ${older}\n`,
  });
});

test("the packages include that Node.js, or depend on it", () => {
  expect(Number.parseInt(NODE_RELEASE.version, 10)).toBeGreaterThanOrEqual(REQUIRED);
  const { control } = debianContents(smallSkep(), undefined);
  expect(textOf(control, "control")).toContain(`Depends: nodejs (>= ${REQUIRED}),`);
});

test("npm refuses to work in a checkout with an older one", () => {
  expect(PACKAGE.devEngines.runtime).toEqual({ name: "node", version: PACKAGE.engines.node });
});
