import { mkdirSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { seePath } from "../../../shared/node/look-at-path.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { hasBackupsOnShare } from "./folder-driver.ts";

test.each([
  ["a share with the repository", true, ["data"], true],
  ["a share before the first backup", true, [], true],
  ["a share that lacks a repository", true, ["data", "logs"], false],
  ["the node's own disk", false, ["data"], false],
])("judges %s", async (_name, IsShared, repositories, counts) => {
  const path = tempFolder();
  for (const name of ["data", "logs"]) mkdirSync(`${path}/${name}`);
  writeFileSync(`${path}/data/config`, "");
  const look = async (one: string) => ({ ...(await seePath("", one)), IsShared });
  expect(await hasBackupsOnShare({ path, repositories }, look)).toBe(counts);
});
