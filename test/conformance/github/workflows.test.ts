import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { condaProgram, lacksConda } from "../../lib/hosts/conda.ts";
import { CHECKOUT } from "../../lib/manual.ts";

const cwd = join(CHECKOUT, ".github/workflows");

test.skipIf(lacksConda("actionlint"))("actionlint accepts the workflows and their scripts", () => {
  const workflows = readdirSync(cwd);
  expect(workflows).toContain("checks.yml");
  const args = ["-shellcheck", condaProgram("shellcheck"), ...workflows];
  const { status, stdout, stderr } = spawnSync(condaProgram("actionlint"), args, {
    cwd,
    encoding: "utf8",
  });
  expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: "", stderr: "" });
});
