import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { prune } from "../../deploy/package/prune.mjs";

test("the build deletes its old programs, and nothing behind a symbolic link", () => {
  const root = mkdtempSync(join(tmpdir(), "skep-prune-"));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const old = ["dist/a/old.js", "dist/a/old.js.map", "dist/a/old.js.v20.20.2-x64.cache"];
  const kept = ["dist/a/new.js", "dist/a/new.js.map", "dist/web/page.js", "elsewhere/other.js"];
  for (const file of [...old, ...kept]) {
    mkdirSync(dirname(join(root, file)), { recursive: true });
    writeFileSync(join(root, file), "");
  }
  symlinkSync(join(root, "elsewhere"), join(root, "dist/link"));
  prune(join(root, "dist"), new Set([join(root, "dist/a/new.js")]));
  expect([...old, ...kept].filter((file) => existsSync(join(root, file)))).toEqual(kept);
});
