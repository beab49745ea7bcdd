import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { condaProgram, lacksConda } from "../../lib/hosts/conda.ts";
import { blocksOf, CHECKOUT } from "../../lib/manual.ts";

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

test.skipIf(lacksConda("actionlint"))(
  "actionlint accepts the workflow of the guide on environments",
  () => {
    const [, input] = blocksOf("docs/guides/environments.md", "A workflow for GitHub");
    expect(input).toContain("--preview");
    const args = ["-shellcheck", condaProgram("shellcheck"), "-"];
    const { status, stdout, stderr } = spawnSync(condaProgram("actionlint"), args, {
      input,
      encoding: "utf8",
    });
    expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: "", stderr: "" });
  },
);
