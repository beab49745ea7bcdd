import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { projectFiles } from "./project-files.ts";

test("lists the files of an export without git, except the ignored ones", () => {
  const root = mkdtempSync(join(tmpdir(), "skep-export-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const file of ["a/b.ts", "a/dist/b.js", "a/c.tgz", "dist/d.js", "dist.md"]) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), "");
  }
  writeFileSync(join(root, ".gitignore"), "dist/\n*.tgz\n");
  expect(projectFiles(root).toSorted()).toEqual([".gitignore", "a/b.ts", "dist.md"]);
});
