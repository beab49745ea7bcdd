import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { condaProgram, lacksConda } from "../../lib/hosts/conda.ts";

const cwd = fileURLToPath(new URL("../../../deploy/stacks/postgres-ha", import.meta.url));

test.skipIf(lacksConda("shellcheck"))("ShellCheck accepts the PostgreSQL stack's scripts", () => {
  const scripts = readdirSync(cwd).filter((name) => name.endsWith(".sh"));
  expect(scripts).toContain("member.sh");
  const { status, stdout } = spawnSync(condaProgram("shellcheck"), scripts, {
    cwd,
    encoding: "utf8",
  });
  expect({ status, stdout }).toEqual({ status: 0, stdout: "" });
});
