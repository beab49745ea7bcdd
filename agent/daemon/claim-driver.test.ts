import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { claimDataRoot } from "./claim-driver.ts";

let dataRoot: string;
const file = (): string => join(dataRoot, "owner.json");

beforeEach(() => {
  dataRoot = mkdtempSync(join(tmpdir(), "skep-claim-"));
});
afterEach(() => rmSync(dataRoot, { recursive: true }));

test("refuses a data root that a running skepd uses, and names its pid", () => {
  claimDataRoot(dataRoot);
  expect(() => claimDataRoot(dataRoot)).toThrow(
    `data-root ${dataRoot}: already in use by skepd, process ${process.pid}`,
  );
});

test("a released data root can be claimed again", () => {
  claimDataRoot(dataRoot)();
  expect(existsSync(file())).toBe(false);
  claimDataRoot(dataRoot);
});

test.each([
  ["another process of that pid", (claim: object) => JSON.stringify({ ...claim, startTicks: "1" })],
  ["a process of an earlier boot", (claim: object) => JSON.stringify({ ...claim, bootId: "x" })],
  ["an interrupted write", () => '{"pid":'],
])("takes over the stale claim of a killed skepd: %s", (_name, leave) => {
  claimDataRoot(dataRoot);
  writeFileSync(file(), leave(JSON.parse(readFileSync(file(), "utf8")) as object));
  claimDataRoot(dataRoot);
  expect(JSON.parse(readFileSync(file(), "utf8"))).toMatchObject({ pid: process.pid });
});
