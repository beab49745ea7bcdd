/** Every way to install or start Skep asks for the Node.js that package.json names. */
import { spawnSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import { textOf } from "../cli/features/setup/packages/archives.ts";
import { debianContents } from "../cli/features/setup/packages/contents.ts";
import { NODE_RELEASE, OLDEST_NODE } from "../cli/features/setup/packages/node-release.ts";
import { smallSkep } from "../cli/features/setup/packages/testing.ts";
import PACKAGE from "../package.json" with { type: "json" };
import { packageFile } from "../shared/node/package-file.ts";
import { pretendNode } from "./lib/pretended-node.ts";

const REQUIRED = PACKAGE.engines.node.replace(">=", "");

describe.each([
  ["skep", "cli/bin/skep.js"],
  ["skepd", "cli/bin/skepd.js"],
  ["skep", "dist/cli/skep.js"],
  ["skep", "dist/cli/daily.js"],
  ["skepd", "dist/agent/main.js"],
])("%s, started as %s,", (command, file) => {
  const runOn = (version: string) =>
    spawnSync(process.execPath, [packageFile(file), "--version"], {
      encoding: "utf8",
      env: { ...process.env, NODE_OPTIONS: pretendNode(version) },
    });
  const refusal = (version: string): string =>
    `${command}: Node.js ${REQUIRED} or later is required, but ${process.execPath} is ${version}`;

  test("refuses an older major version of Node.js in one line", () => {
    const stderr = `${refusal("25.99.9")}\n`;
    expect(runOn("25.99.9")).toMatchObject({ status: 1, stdout: "", stderr });
  });

  test.each(["26.9.9", "26.15.0"])("refuses Node.js %s, and names its hole", (version) => {
    const { status, stdout, stderr } = runOn(version);
    expect([status, stdout]).toEqual([1, ""]);
    expect(stderr).toContain(refusal(version));
    expect(stderr).toMatch(/^.*JSON\.parse \(CVE-2026-143945\)\n$/);
  });

  test.each([REQUIRED, "26.100.0", "27.0.0"])("starts on Node.js %s", (version) => {
    expect(runOn(version)).toMatchObject({ status: 0, stderr: "" });
  });
});

test("the packages include that Node.js, or depend on it", () => {
  expect(OLDEST_NODE).toBe(REQUIRED);
  const order = NODE_RELEASE.version.localeCompare(REQUIRED, "en", { numeric: true });
  expect(order).toBeGreaterThanOrEqual(0);
  const { control } = debianContents(smallSkep(), undefined);
  expect(textOf(control, "control")).toContain(`Depends: nodejs (>= ${REQUIRED}),`);
});

test("npm refuses to work in a checkout with an older one", () => {
  expect(PACKAGE.devEngines.runtime).toEqual({ name: "node", version: PACKAGE.engines.node });
});
