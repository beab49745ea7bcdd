import { createHash, randomBytes } from "node:crypto";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Digest } from "../../util/ids.ts";
import { ContentStore } from "./content-store.ts";

const DIGEST = `sha256:${createHash("sha256").update("layer").digest("hex")}` as Digest;
let folder: string;
let store: ContentStore;

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), "skep-store-"));
  store = new ContentStore(folder);
  await store.prepare();
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

test("keeps content only under its digest", async () => {
  const forged = store.add(DIGEST, [Buffer.from("lay"), Buffer.from("er!")]);
  await expect(forged).rejects.toThrow(/received sha256:\w+: expected sha256:/);
  expect(await store.sizeOf(DIGEST)).toBeUndefined();
  expect(readdirSync(join(folder, "incoming"))).toEqual([]);
  await store.add(DIGEST, [Buffer.from("lay"), Buffer.from("er")]);
  expect(await store.sizeOf(DIGEST)).toBe(5);
});

test("removes what an earlier process did not finish", async () => {
  writeFileSync(join(folder, "incoming", "upload"), "lay");
  expect(readdirSync(join(folder, "incoming"))).toHaveLength(1);
  await new ContentStore(folder).prepare();
  expect(readdirSync(join(folder, "incoming"))).toEqual([]);
});

test("keeps parts of any size in order, and a late follower reads them all", async () => {
  const parts = [1, 700_000, 0, 9_000_000, 348_575, 5].map((size) => randomBytes(size));
  const whole = Buffer.concat(parts);
  const upload = await store.begin();
  const early = buffer(upload.follow());
  await upload.append(parts.slice(0, 4));
  await upload.append(parts.slice(4));
  await upload.commit(`sha256:${createHash("sha256").update(whole).digest("hex")}` as Digest);
  const read = [await early, await buffer(upload.follow())];
  expect(read.map((bytes) => bytes.equals(whole))).toEqual([true, true]);
});
