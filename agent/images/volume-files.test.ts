import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { digestOfArchive } from "./volume-files-driver.ts";

const LONG = `deep/${"n".repeat(120)}`;

function archiveOf(files: Record<string, string>, format = "pax", time = 1): Buffer {
  const folder = mkdtempSync(join(tempFolder(), "files-"));
  mkdirSync(join(folder, "empty"));
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
    utimesSync(join(folder, name), time, time);
  }
  return execFileSync("tar", [`--format=${format}`, "-C", folder, "-c", "."]);
}

test.each(["pax", "gnu"])("only names and contents tell two %s archives apart", async (format) => {
  const files = { index: "x".repeat(700), [`${LONG}a`]: "" };
  const digest = (more: object, time?: number) =>
    digestOfArchive([archiveOf({ ...more }, format, time)]);
  const first = await digest(files);
  expect(await digest(files, 2)).toBe(first);
  expect(await digest({ ...files, index: `${"x".repeat(699)}y` })).not.toBe(first);
  expect(await digest({ index: files.index, [`${LONG}b`]: "" })).not.toBe(first);
});

test("folders and placeholders are no files", async () => {
  expect(await digestOfArchive([archiveOf({ "sub/.gitkeep": "" })])).toBe("");
});

test("an archive may arrive in any pieces, but must be whole", async () => {
  const archive = archiveOf({ index: "x".repeat(5_000) }, "gnu");
  const pieces = [archive.subarray(0, 700), archive.subarray(700)];
  expect(await digestOfArchive(pieces)).toBe(await digestOfArchive([archive]));
  await expect(digestOfArchive([archive.subarray(0, 3_000)])).rejects.toThrow("ends inside");
});
