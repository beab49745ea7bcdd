import {
  chmodSync,
  chownSync,
  mkdirSync,
  mkdtempSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { needing } from "../../test/lib/later.ts";
import { findOwnFolder, makeOwnFolder } from "./own-folder.ts";

let base: string;
beforeEach(() => {
  base = mkdtempSync(join(tmpdir(), "skep-own-"));
});
afterEach(() => rmSync(base, { recursive: true }));

test("creates a folder and accepts it again later", () => {
  const path = join(base, "a", "b");
  expect(findOwnFolder(path)).toBeUndefined();
  expect(makeOwnFolder(path, 0o700)).toBe(path);
  expect(statSync(path).mode & 0o777).toBe(0o700);
  expect(makeOwnFolder(path, 0o700)).toBe(path);
  expect(findOwnFolder(path)).toBe(path);
});

test.each<[string, (path: string) => void, RegExp]>([
  ["a link", (path) => symlinkSync("/", path), /is not a directory/],
  [
    "a folder that others can write to",
    (path) => {
      mkdirSync(path);
      chmodSync(path, 0o777);
    },
    /can be written to by other users/,
  ],
])("refuses %s", (_name, prepare, problem) => {
  const path = join(base, "skep");
  prepare(path);
  expect(() => makeOwnFolder(path, 0o700)).toThrow(problem);
  expect(() => findOwnFolder(path)).toThrow(problem);
});

test("refuses a folder that other users can replace", () => {
  const path = join(base, "open", "skep");
  mkdirSync(path, { recursive: true });
  chmodSync(join(base, "open"), 0o777);
  expect(() => makeOwnFolder(path, 0o700)).toThrow(
    /is below .*\/open, which other users can write/,
  );
  // Like /tmp.
  chmodSync(join(base, "open"), 0o1777);
  expect(makeOwnFolder(path, 0o700)).toBe(path);
});

test("refuses another user's folder", needing("root"), () => {
  const path = join(base, "skep");
  mkdirSync(path);
  chownSync(path, 12_345, 12_345);
  expect(() => makeOwnFolder(path, 0o700)).toThrow(/belongs to user 12345, not to 0/);
});
