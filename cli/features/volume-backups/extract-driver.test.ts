import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { packTar } from "modern-tar";
import { expect, test } from "vitest";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { freeTarget, saveExtraction } from "./extract-driver.ts";

const { signal } = new AbortController();
const answer = (head: object, body: Uint8Array | string) =>
  Readable.from([Buffer.from(`${JSON.stringify(head)}\n`), Buffer.from(body)]);
const FOLDER = { type: "dir", path: "top", mode: 0o755 };
const file = (name: string) => ({ header: { name, size: 1 }, body: "x" });
const link = (name: string, linkname: string, type = "symlink") => ({
  header: { name, size: 0, type, linkname },
});

test.each([
  ["a parent", () => [file("top/../../escaped")]],
  ["an absolute path", (outside) => [file(`${outside}/escaped`)]],
  ["a path through a link", (outside) => [link("top/l", outside), file("top/l/escaped")]],
  ["a link's own name", (outside) => [link("top/l", `${outside}/escaped`), file("top/l")]],
  ["a hard link", (outside) => [link("top/l", `${outside}/kept`, "link")]],
  ["one name twice", () => [file("top/a"), file("top/a")]],
])("writes nothing of an archive with %s", async (_, entries) => {
  const outside = tempFolder();
  writeFileSync(join(outside, "kept"), "");
  const sent = answer(FOLDER, await packTar(entries(outside)));
  await expect(saveExtraction(sent, join(outside, "copy"), signal)).rejects.toThrow("not written");
  expect(readdirSync(outside)).toEqual(["kept"]);
});

test("writes nothing of an answer that ends early", async () => {
  const folder = tempFolder();
  const archive = await packTar([file("top/a"), file("top/b")]);
  for (const sent of [
    answer({ type: "file", size: 5, mode: 0o600 }, "abc"),
    answer(FOLDER, archive.subarray(0, 1536)),
    Readable.from([]),
  ])
    await expect(saveExtraction(sent, join(folder, "copy"), signal)).rejects.toThrow("not written");
  expect(readdirSync(folder)).toEqual([]);
});

test("replaces nothing, also if the name is taken during the copy", async () => {
  const folder = tempFolder();
  mkdirSync(join(folder, "into"));
  symlinkSync("nowhere", join(folder, "link"));
  await expect(freeTarget(join(folder, "link"), "a")).rejects.toThrow("exists already");
  const target = await freeTarget(join(folder, "into"), "a");
  expect(target).toBe(join(folder, "into/a"));
  writeFileSync(target, "mine");
  const sent = answer({ type: "file", size: 3, mode: 0o600 }, "abc");
  await expect(saveExtraction(sent, target, signal)).rejects.toThrow("EEXIST");
  expect(readFileSync(target, "utf8")).toBe("mine");
});
