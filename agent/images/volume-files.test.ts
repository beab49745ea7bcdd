import { execFileSync } from "node:child_process";
import { linkSync, mkdirSync, mkdtempSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { digestOf, filesIn, hasOnly } from "./volume-files-driver.ts";

const LONG = `deep/${"n".repeat(120)}`;
const FILES = { index: "x".repeat(700), [`${LONG}ä`]: "" };
const { signal } = new AbortController();

function folderWith(files: Record<string, string>, time = 1): string {
  const folder = mkdtempSync(join(tempFolder(), "files-"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
    utimesSync(join(folder, name), time, time);
  }
  return folder;
}

const archiveOf = (folder: string, format = "gnu"): Buffer =>
  execFileSync("tar", [`--format=${format}`, "-C", folder, "-c", "."]);

test.each(["pax", "gnu"])("only names and contents tell two %s archives apart", async (format) => {
  const digest = async (files, time?: number) =>
    digestOf(await filesIn([archiveOf(folderWith(files, time), format)]));
  const first = await digest(FILES);
  expect(await digest(FILES, 2)).toBe(first);
  expect(await digest({ ...FILES, index: `${"x".repeat(699)}y` })).not.toBe(first);
  expect(await digest({ index: FILES.index, [`${LONG}b`]: "" })).not.toBe(first);
  expect(await digest({ "sub/.gitkeep": "" })).toBe("");
});

test.each(["pax", "gnu"])("a folder has only the files of its %s archive", async (format) => {
  const folder = folderWith(FILES);
  linkSync(join(folder, "index"), join(folder, "hard"));
  symlinkSync(LONG, join(folder, "soft"));
  const files = await filesIn([archiveOf(folder, format)]);
  expect(await hasOnly(folder, files, signal)).toBe(true);
  for (const more of [{ index: "edited" }, { "deep/upload": "" }])
    expect(await hasOnly(folderWith({ ...FILES, ...more }), files, signal)).toBe(false);
});

test("an archive may arrive in any pieces, but must be whole", async () => {
  const archive = archiveOf(folderWith({ index: "x".repeat(5_000) }));
  const pieces = [archive.subarray(0, 700), archive.subarray(700)];
  expect(await filesIn(pieces)).toEqual(await filesIn([archive]));
  await expect(filesIn([archive.subarray(0, 3_000)])).rejects.toThrow("ends inside");
});
