import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { findCopiedFiles } from "./copied-files-driver.ts";
import { filesIn } from "./volume-files-driver.ts";

function folderWith(files) {
  const folder = mkdtempSync(join(tempFolder(), "files-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

const image = (files) => (isWanted) =>
  filesIn([execFileSync("tar", ["-C", folderWith(files), "-c", "."])], isWanted);
const OLD = { "src/version.php": "6.8.1", "src/index.php": "", "src/lib.php": "library" };
const NEW = { ...OLD, "src/version.php": "6.8.2" };
const MOVED = { "opt/version.php": "6.8.1", "opt/index.php": "", "bin/sh": "newer" };
const COPY = { "version.php": "6.8.1", "index.php": "" };

test.each([
  ["copies that the next image replaces", COPY, NEW, true, 2],
  ["such copies beside data", { ...COPY, upload: "photo" }, NEW, true, 2],
  ["nothing but a renamed copy", { page: "6.8.1" }, NEW, true, 1],
  ["a renamed copy beside data", { page: "6.8.1", rows: "1" }, NEW, false, 1],
  ["copies that the next image has elsewhere", COPY, MOVED, false, 2],
  ["an empty file of the program's own", { ...COPY, installed: "" }, NEW, true, 2],
  ["only data", { "version.php": "mine!" }, NEW, false, 0],
])("a volume with %s", async (_, files, next, isOutdated, copies) => {
  const { signal } = new AbortController();
  const found = await findCopiedFiles(folderWith(files), image(OLD), image(next), signal);
  expect([found.isOutdated, found.files.size]).toEqual([isOutdated, copies]);
});
