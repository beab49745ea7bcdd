import { truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { MAX_INPUT_BYTES, readInputFile, readInputText } from "./input-file.ts";

const READERS = [
  ["at once", async (path: string) => readInputFile(path)],
  ["in steps", readInputText],
] as const;

test.each(READERS)(
  "reads a file of the largest size %s, and refuses one more byte",
  async (_, read) => {
    const path = join(tempFolder(), "file");
    writeFileSync(path, "a".repeat(MAX_INPUT_BYTES));
    expect((await read(path)).length).toBe(MAX_INPUT_BYTES);
    truncateSync(path, MAX_INPUT_BYTES + 1);
    await expect(read(path)).rejects.toThrow(
      `cannot read ${path}: it is too large: expected at most 4 MiB`,
    );
  },
);

test.each(READERS)("stops reading an endless file %s", async (_, read) => {
  await expect(read("/dev/zero")).rejects.toThrow("too large");
});
