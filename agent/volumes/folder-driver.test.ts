import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { isEmpty } from "./folder-driver.ts";

test("a folder is empty if it is missing or has no entry, also behind a link", async () => {
  const root = tempFolder();
  const at = (name) => join(root, name);
  for (const name of ["empty", "full"]) mkdirSync(at(name));
  writeFileSync(at("full/.hidden"), "");
  symlinkSync("full", at("link"));
  const answers = ["empty", "missing", "full", "link"].map((name) => isEmpty(at(name)));
  expect(await Promise.all(answers)).toEqual([true, true, false, false]);
  await expect(isEmpty(at("full/.hidden"))).rejects.toThrow("Not a directory");
});
