import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { TaskLogWriter } from "./log-writer-driver.ts";

test("the log stays within its size limit when much output arrives at once", () => {
  const folder = mkdtempSync(join(tmpdir(), "skep-log-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const writer = new TaskLogWriter(folder, 8_000);
  const lines = Array.from({ length: 3_000 }, (_, n) => `line ${n}\n`);
  writer.write("stdout", Buffer.from(lines.join("")));
  writer.close();
  const [older = "", newer = ""] = ["log.1", "log"].map((name) =>
    readFileSync(join(folder, name), "utf8"),
  );
  expect(older.length).toBeLessThanOrEqual(8_000);
  expect(newer.length).toBeLessThanOrEqual(8_000);
  expect(newer.trimEnd().split("\n").at(-1)).toMatch(/line 2999$/);
});
