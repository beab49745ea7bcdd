import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { MAX_UPLOADS } from "../../../manager/features/access/images/actions.ts";
import { callerHeaders } from "../../../shared/domain/api/api-caller.ts";
import { AGENT_HEADER } from "../../../shared/domain/api/docker-api.ts";
import { parseManifest } from "../../../shared/domain/images/image-manifest.ts";
import { ARRIVAL_MS } from "../images-driver.ts";
import { Layers } from "./layers-driver.ts";
import { configOf, digestOf, gzipped, JANE, MAX, teamsForTest } from "./testing.ts";
import { teamStacks } from "./uploads-driver.ts";

const { signal } = new AbortController();
const requestOf = (config) => ({ Name: "app", EngineID: digestOf(config), Config: btoa(config) });

test("an upload sends only the layers that its own stack lacks", async () => {
  const { push, images } = await teamsForTest();
  expect((await push(JANE, "shop", "app", ["base", "v1"])).sent).toEqual(["base", "v1"]);
  const second = await push(JANE, "shop", "app", ["base", "v2", "base"]);
  expect(second.sent).toEqual(["v2"]);
  expect((await push(MAX, "blog", "app", ["base", "v2"])).sent).toEqual(["base", "v2"]);
  const { layers } = parseManifest(await images.store.read(second.digest));
  expect(layers).toEqual(["base", "v2", "base"].map((text) => digestOf(gzipSync(text))));
  expect((await images.report("app:latest", signal)).builds).toEqual([]);
});

test("an unchanged build needs no content and no write, until the managers have removed it", async () => {
  const { push, uploads, images, store } = await teamsForTest();
  const { digest } = await push(JANE, "shop", "app", ["v1"]);
  const again = { Name: "app", EngineID: digestOf(configOf(["v1"])) };
  const stored = () => store.view((tx) => [...tx.all("uploadedImage")]);
  const before = stored();
  expect((await uploads.addImage(JANE, "shop", again)).Image.Digest).toBe(digest);
  expect(stored()).toEqual(before);
  expect((await uploads.addImage(MAX, "blog", again)).Image).toBeUndefined();
  await images.prune(new Set(), Date.now() + 1_000, signal);
  expect((await uploads.addImage(JANE, "shop", again)).Image).toBeUndefined();
  expect(await push(JANE, "shop", "app", ["v1"])).toMatchObject({ digest, sent: ["v1"] });
});

test("an upload counts as a deploy's build until a user pushes it", async () => {
  const { push, uploads, images } = await teamsForTest();
  await push(JANE, "shop", "app", ["v1"]);
  const again = { Name: "app", EngineID: digestOf(configOf(["v1"])) };
  await uploads.addImage(JANE, "shop", { ...again, Built: true });
  expect(images.kept).toMatchObject([{ isBuild: true }]);
  await uploads.addImage(JANE, "shop", again);
  expect(images.kept).toMatchObject([{ isBuild: false }]);
});

test("a login uploads only to its own stacks, and only skepd records an upload", async () => {
  const { push, uploads, nodes } = await teamsForTest();
  await expect(push(JANE, "blog", "app", ["v1"])).rejects.toThrow("does not have the stack blog");
  await expect(uploads.addLayer(JANE, "blog", digestOf("a"), gzipped("a"))).rejects.toThrow("blog");
  const image = { Name: "app", Digest: digestOf("a") };
  await expect(nodes.api("/agent/uploads/shop", callerHeaders(JANE), image)).rejects.toThrow(
    "page not found",
  );
});

test.each([
  ["other content", gzipSync("mine"), /unpacks to sha256:.*expected sha256:/],
  ["no gzip", Buffer.alloc(3 << 20, "theirs"), /incorrect header check/],
  ["a gzip that is cut short", gzipSync("theirs").subarray(0, 14), /unexpected end of file/],
  ["nothing", Buffer.alloc(0), /layer: /],
])("a layer with %s is refused, and leaves nothing", async (_, bytes, message) => {
  const { uploads, images } = await teamsForTest();
  const body = Readable.from([bytes, Buffer.alloc(0)]);
  await expect(uploads.addLayer(JANE, "shop", digestOf("theirs"), body)).rejects.toThrow(message);
  expect(await images.store.list()).toEqual([]);
});

const THEIRS = { type: "layers", diff_ids: [digestOf("theirs")] };
test.each([
  ["a second spelling of rootfs", configOf([], { ROOTFS: THEIRS }), /"ROOTFS": expected rootfs/],
  [
    "one that only Go folds",
    configOf([], { rootfſ: THEIRS }).replace("ſ", "\\u017f"),
    /expected rootfs/,
  ],
  [
    "a second spelling of diff_ids",
    configOf([], { rootfs: { diff_ids: [], Diff_IDs: THEIRS.diff_ids } }),
    /expected diff_ids/,
  ],
  ["the fields of a manifest", configOf([], { config: { digest: digestOf("c") } }), /a manifest/],
  ["the fields of an index", configOf([], { manifests: [] }), /a manifest/],
  ["a path for a layer", configOf([], { rootfs: { diff_ids: ["../x"] } }), /diff_ids\[0\]/],
  ["no platform", configOf([], { os: 7 }), /Config.os: 7/],
  ["no object", "null", /diff_ids/],
])("a configuration with %s is refused", async (_, config, message) => {
  const { uploads } = await teamsForTest();
  await expect(uploads.addImage(JANE, "shop", requestOf(config))).rejects.toThrow(message);
});

test.each(["host", "Shop", `app@${digestOf("a")}`, digestOf("a"), "a b", ""])(
  "the name '%s' is refused",
  async (name) => {
    const { push } = await teamsForTest();
    await expect(push(JANE, "shop", name, ["v1"])).rejects.toThrow(/^Name: /);
  },
);

test("unfinished uploads have limits for each stack, and expire", async () => {
  const { images } = await teamsForTest();
  let now = 0;
  const limits = { count: 2, bytes: 1_000, unpackedBytes: 10_000 };
  const layers = new Layers(images.store, { now: () => now }, limits);
  const send = (owner, text) => layers.receive(owner, digestOf(text), gzipped(text));
  await expect(send("a", "0".repeat(20_000))).rejects.toThrow("more than 9.77 KiB");
  const large = Array.from({ length: 100 }, (_, at) => digestOf(String(at))).join();
  await expect(send("a", large)).rejects.toThrow("more than 1000 B");
  await send("a", "1");
  await send("a", "2");
  await expect(send("a", "3")).rejects.toThrow("more than 2 layers");
  await send("b", "3");
  now += ARRIVAL_MS + 1;
  await send("a", "3");
  const found = await layers.find({ Owner: "a", Uploads: [] }, ["1", "3"].map(digestOf));
  expect([...found.keys()]).toEqual([digestOf("3")]);
});

test("a stack forgets replaced uploads first, then the oldest that no service uses", async () => {
  const { push, create, nodes } = await teamsForTest();
  await push(JANE, "shop", "db", ["db1"]);
  await create("shop", (await push(JANE, "shop", "db", ["db2"])).image);
  const headers = { ...callerHeaders(JANE), [AGENT_HEADER]: "1" };
  for (let tag = 0; tag < MAX_UPLOADS; tag++) {
    await nodes.api("/agent/uploads/shop", headers, { Name: `app:${tag}`, Digest: digestOf("a") });
  }
  const [{ Uploads }] = await teamStacks(nodes, JANE, "shop");
  expect(Uploads).toHaveLength(MAX_UPLOADS);
  expect(Uploads.slice(-2)).toMatchObject([
    { Name: "app:1" },
    { Name: "db:latest", EngineID: digestOf(configOf(["db2"])) },
  ]);
});
