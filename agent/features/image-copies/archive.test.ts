import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { packTar, unpackTar } from "modern-tar";
import { expect, test } from "vitest";
import { checkedArchive } from "./archive-driver.ts";

const digestOf = (text) => `sha256:${createHash("sha256").update(text).digest("hex")}`;
const CONFIG = '{"os":"linux"}';
const MANIFEST = JSON.stringify({ config: { digest: digestOf(CONFIG) } });
const INDEX = JSON.stringify({
  manifests: [{ digest: digestOf("absent") }, { digest: digestOf(MANIFEST) }],
});
const LAYER = "x".repeat(5 << 20);
const LISTED = [{ Config: "c", Layers: ["a/layer", "b/layer"], RepoTags: ["postgres:17"] }];
const FILES = {
  c: CONFIG,
  m: MANIFEST,
  "index.json": INDEX,
  "a/layer": LAYER,
  "manifest.json": JSON.stringify(LISTED),
};

async function rewritten({ id = digestOf(CONFIG), changes = {}, maxBytes = 1e9, cutAt = 1e9 }) {
  const files = Object.entries({ ...FILES, ...changes });
  const saved = await packTar([
    { header: { name: "b/layer", type: "symlink", linkname: "../a/layer", size: 0 } },
    ...files.map(([name, body]) => ({ header: { name, size: body.length }, body })),
  ]);
  const archive = checkedArchive(Readable.from([saved.subarray(0, cutAt)]), {
    id,
    tag: "copy:1",
    maxBytes,
  });
  const entries = await unpackTar(await buffer(archive));
  return new Map(entries.map(({ header, data }) => [header.name, Buffer.from(data).toString()]));
}

test.each([
  ["configuration", CONFIG],
  ["manifest", MANIFEST],
  ["index", INDEX],
])("an image whose id is that of its %s arrives without the sender's names", async (_, text) => {
  const files = await rewritten({ id: digestOf(text) });
  const [{ Config, Layers, RepoTags }] = JSON.parse(files.get("manifest.json"));
  expect([files.get(Config), RepoTags]).toEqual([CONFIG, ["copy:1"]]);
  expect(Layers.map((name) => files.get(name) === LAYER)).toEqual([true, true]);
  expect(files.has("index.json")).toBe(false);
});

test.each([
  ["another configuration", { changes: { c: "{}" } }, /another image/],
  ["another one below the index", { id: digestOf(INDEX), changes: { c: "{}" } }, /another image/],
  ["a missing layer", { changes: { "manifest.json": '[{"Config":"c","Layers":["z"]}]' } }, /lacks/],
  ["too many bytes", { maxBytes: 1_000 }, /larger/],
  ["an early end", { cutAt: 100_000 }, /truncated/i],
])("an archive with %s fails", async (_, options, message) => {
  await expect(rewritten(options)).rejects.toThrow(message);
});
