import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { isEmptyOrMissing, isSeenEmpty } from "./empty-folder-driver.ts";

function folders(): (name: string) => string {
  const root = tempFolder();
  const at = (name) => join(root, name);
  for (const name of ["empty", "full"]) {
    mkdirSync(at(name));
    symlinkSync(name, at(`link-to-${name}`));
  }
  writeFileSync(at("full/.hidden"), "");
  return at;
}

test.each([
  ["empty", true, true],
  ["link-to-empty", true, true],
  ["missing", true, false],
  ["full", false, false],
  ["link-to-full", false, false],
])("the folder %s is empty or missing: %s, and seen empty: %s", async (name, ...answers) => {
  const path = folders()(name);
  expect([await isEmptyOrMissing(path), await isSeenEmpty(path)]).toEqual(answers);
});

test("a path that can't be read never counts as empty", async () => {
  const file = folders()("full/.hidden");
  await expect(isEmptyOrMissing(file)).rejects.toThrow("Not a directory");
  expect(await isSeenEmpty(file)).toBe(false);
});
