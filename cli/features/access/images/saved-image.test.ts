import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { gunzipSync, gzipSync } from "node:zlib";
import { packTar } from "modern-tar";
import { expect, test } from "vitest";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { gzipOf, readSavedImage } from "./saved-image.ts";

const CONFIG = JSON.stringify({
  os: "linux",
  architecture: "arm64",
  rootfs: { diff_ids: ["a", "b", "a"] },
});
const LARGE = "b".repeat(3 << 20);

const file = (name, body) => ({ header: { name, size: Buffer.byteLength(body) }, body });
const link = (name, linkname, type = "symlink") => ({ header: { name, type, linkname, size: 0 } });
const manifest = (Config, Layers) => file("manifest.json", JSON.stringify([{ Config, Layers }]));

async function read(entries, cut = Number.POSITIVE_INFINITY) {
  const archive = Buffer.from(await packTar(entries)).subarray(0, cut);
  const parts = Array.from({ length: Math.ceil(archive.length / 50_000) }, (_, at) =>
    archive.subarray(at * 50_000, (at + 1) * 50_000),
  );
  return readSavedImage(Readable.from(parts), tempFolder());
}

test.each([
  [
    "Docker before 25",
    [
      { header: { name: "1/", type: "directory", size: 0 } },
      link("0/layer.tar", "../1/layer.tar"),
      file("1/layer.tar", "first"),
      file("2/layer.tar", LARGE),
      file("c.json", CONFIG),
      manifest("c.json", ["1/layer.tar", "2/layer.tar", "0/layer.tar"]),
    ],
  ],
  [
    "the containerd store",
    [
      file("blobs/sha256/1", gzipSync("first")),
      file("blobs/sha256/2", gzipSync(LARGE)),
      file("blobs/sha256/c", CONFIG),
      file("index.json", "{}"),
      manifest("blobs/sha256/c", ["blobs/sha256/1", "blobs/sha256/2", "blobs/sha256/1"]),
    ],
  ],
  [
    "Podman",
    [
      manifest("c.json", ["a.tar", "b.tar", "x.tar"]),
      file("./a.tar", "first"),
      file("b.tar", LARGE),
      link("x.tar", "a.tar", "link"),
      file("c.json", CONFIG),
    ],
  ],
])("reads the layers that %s saves, each once and as gzip", async (_, entries) => {
  const { config, platform, layers } = await read(entries);
  expect([String(config), platform, [...layers.keys()]]).toEqual([
    CONFIG,
    "linux/arm64",
    ["a", "b"],
  ]);
  for (const [digest, content] of [
    ["a", "first"],
    ["b", LARGE],
  ]) {
    let bytes = 0;
    const stream = await gzipOf(layers.get(digest), (count) => {
      bytes += count;
    });
    expect(String(gunzipSync(await buffer(stream))) === content).toBe(true);
    expect(bytes).toBe(layers.get(digest).size);
  }
});

test("an archive that lacks a layer, or is cut short, is refused", async () => {
  const entries = [file("c", CONFIG), manifest("c", ["a", "../b", "a"]), file("a", LARGE)];
  await expect(read(entries)).rejects.toThrow("it lacks the file ../b");
  await expect(read(entries, 1 << 20)).rejects.toThrow("truncated");
});
