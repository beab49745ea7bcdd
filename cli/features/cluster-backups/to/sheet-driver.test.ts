import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { checkSheetFile, saveSheet } from "./sheet-driver.ts";

const context = { address: String };
const sheetWith = (password) => ({
  Cluster: "prod",
  ClusterID: "id",
  Place: "/mnt/b",
  Secrets: { password: "password" },
  Texts: { password },
});

test("a sheet never replaces one with another password", async () => {
  const folder = tempFolder();
  const [first, second] = ["sheet.txt", "sheet-2.txt"].map((name) => join(folder, name));
  const saved = [];
  for (const password of ["old-one", "old-one", "new-one", "new-one"])
    saved.push(await saveSheet(context, sheetWith(password), first));
  expect(saved).toEqual([first, first, second, second]);
  expect(readFileSync(first, "utf8")).toContain("\nold-one\n");
  expect(statSync(second).mode & 0o777).toBe(0o600);
});

test.each(["-", "/dev/null", "/", "/no/such/folder/sheet.txt"])(
  "refuses --sheet %s",
  async (file) => {
    await expect(checkSheetFile(context, file)).rejects.toThrow("expected the path of a file");
  },
);
