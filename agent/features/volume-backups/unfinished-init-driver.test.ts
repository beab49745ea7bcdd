import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { moveUnusedKeys } from "./unfinished-init-driver.ts";

test.for([
  ["moves the key of an interrupted init aside", "config-tmp-1", "keys.unused"],
  ["leaves the key of a whole repository", "config", "keys"],
  ["leaves the key of backups that have lost their config", "data/pack", "keys"],
])("%s", async ([, other, place]) => {
  const folder = tempFolder();
  for (const name of ["keys", "data"]) mkdirSync(join(folder, name));
  for (const name of ["keys/a", other]) writeFileSync(join(folder, name), name);
  await moveUnusedKeys(folder);
  expect(readFileSync(join(folder, place, "a"), "utf8")).toBe("keys/a");
});
