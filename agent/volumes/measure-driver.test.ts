import * as fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { measure } from "./measure-driver.ts";

test("counts each file once, follows no link, and takes no rename for a write", async () => {
  const { signal } = new AbortController();
  const root = fs.mkdtempSync(join(tmpdir(), "skep-measure-"));
  onTestFinished(() => fs.rmSync(root, { recursive: true }));
  const [volume, deep] = [join(root, "volume"), join(root, "volume/deep")];
  fs.mkdirSync(deep, { recursive: true });
  fs.writeFileSync(join(root, "outside"), Buffer.alloc(1 << 20, 1));
  fs.symlinkSync(root, join(volume, "link"));
  fs.writeFileSync(join(volume, "rows"), Buffer.alloc(1 << 16, 1));
  fs.linkSync(join(volume, "rows"), join(deep, "again"));
  const odd = Buffer.concat([Buffer.from(`${deep}/`), Buffer.from([0xff])]);
  fs.writeFileSync(odd, "");

  const size = await measure(volume, Infinity, signal);
  expect(size).toMatchObject({ files: 4, lastWriteMs: Math.floor(fs.statSync(odd).ctimeMs) });
  expect(size.bytes >> 16).toBe(1);
  expect((await measure(volume, 1, signal)).files).toBe(1);
  fs.renameSync(volume, join(root, "old"));
  expect(await measure(join(root, "old"), Infinity, signal)).toEqual(size);
});
