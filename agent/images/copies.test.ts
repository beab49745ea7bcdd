/** Managers with real stores, which talk HTTP in memory. */
import { createHash } from "node:crypto";
import { readdirSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { type Duplex, duplexPair, type Readable } from "node:stream";
import { beforeEach, expect, test, vi } from "vitest";
import { systemClock as clock } from "../../shared/node/clock.ts";
import { serveContent } from "../../shared/node/images/content-server.ts";
import type { Digest, NodeId } from "../../shared/util/ids.ts";
import { silentLogger as logger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { Upstream } from "../http/upstream-driver.ts";
import { ClusterContent } from "./cluster-content-driver.ts";
import { Copies } from "./copies-driver.ts";
import { Images, type KeptImage } from "./images-driver.ts";
import { serveNodeImages } from "./node-images-server.ts";
import type { ClusterNode } from "./nodes-driver.ts";

const MIB = 1 << 20;
const NAME = "shop:7";
const LAYER = Buffer.alloc(3 * MIB, "layer");
const { signal } = new AbortController();
const digestOf = (bytes: Buffer): Digest =>
  `sha256:${createHash("sha256").update(bytes).digest("hex")}` as Digest;

let folder: string;
let source: Images;
let managers: Map<string, Images>;
/** Calls to these managers wait for the promise. */
let gates: Map<string, Promise<void>>;
let layerFetches: number;

async function start(name: string): Promise<Images> {
  const images = new Images({ dataRoot: join(folder, name), hostname: name, clock, logger });
  const connect = (): Duplex => {
    const [near, far] = duplexPair();
    const server = createServer(serveContent(source.store)(name));
    server.on("request", ({ method, url }) => {
      if (method === "GET" && url?.endsWith(digestOf(LAYER))) layerFetches++;
    });
    server.emit("connection", far);
    return near;
  };
  const others = () => [{ nodeId: "m1" as NodeId, addr: "m1" }];
  const nodeId = name as NodeId;
  await images.join(
    new ClusterContent({ nodeId, managers: others, connect, rng: seededRng(1), logger }),
  );
  managers.set(name, images);
  return images;
}

beforeEach(async () => {
  folder = tempFolder();
  [managers, gates, layerFetches] = [new Map(), new Map(), 0];
  source = await start("m1");
});

async function ask(
  node: NodeId,
  method: string,
  target: string,
  signal: AbortSignal,
  body?: string | Readable,
): Promise<unknown> {
  await gates.get(node);
  const [socket, far] = duplexPair();
  socket.once("close", () => far.destroy());
  serveNodeImages(managers.get(node) ?? expect.fail("it is dead"), logger)(far);
  const request = { method, target, signal, ...(typeof body === "object" && { body }) };
  const { status, value } = await new Upstream({ kind: "open", socket }, node).json(request);
  return status === 200 ? value : expect.fail(JSON.stringify(value));
}

function copiesTo(...names: readonly string[]): Copies {
  const nodes = names.map(
    (ID) => ({ ID, Description: {}, Status: { State: "ready" } }) as ClusterNode,
  );
  return new Copies({ nodes: { ask }, clock, logger, signal }, nodes);
}

async function keepImage(): Promise<KeptImage> {
  const config = Buffer.from("{}");
  const layers = [{ digest: digestOf(LAYER), size: LAYER.length }];
  const manifest = Buffer.from(JSON.stringify({ config: { digest: digestOf(config) }, layers }));
  for (const bytes of [config, LAYER, manifest]) await source.store.add(digestOf(bytes), [bytes]);
  return source.keep({ digest: digestOf(manifest), name: NAME, source: "m1" }, signal);
}

const incoming = (name: string): readonly string[] =>
  readdirSync(join(folder, name, "swarm/images/incoming"));
const holders = (): readonly string[] =>
  [...managers].flatMap(([name, { kept }]) => (kept.length > 0 ? name : []));
const soon = (check: () => unknown): Promise<unknown> => vi.waitFor(check, { timeout: 20_000 });

/** Returns when m2 has asked to keep the image, and has got the first MiB of its layer. */
async function beginCopy() {
  const [m2, copies, upload] = [await start("m2"), copiesTo("m2"), await source.store.begin()];
  copies.forward(NAME, upload);
  await upload.append([LAYER.subarray(0, MIB)]);
  await soon(() => expect(incoming("m2")).toHaveLength(1));
  const image = await keepImage();
  const made = copies.make(image);
  await soon(async () => expect((await m2.progressOf(NAME)).bytes).toBeGreaterThan(MIB));
  return { m2, upload, image, made };
}

test("a layer that is sent while the engine packs it is not fetched again", async () => {
  const { m2, upload, image, made } = await beginCopy();
  expect((await m2.progressOf(NAME)).size).toBe(LAYER.length);
  expect(holders(), "half a layer is no copy").toEqual(["m1"]);
  const copy = m2.copyOf(`${NAME}@${image.digest}`) ?? expect.fail("a task would pull twice");
  await upload.append([LAYER.subarray(MIB)]);
  await upload.commit(digestOf(LAYER));
  await copy.ended;
  expect([await made, holders(), layerFetches]).toEqual([[], ["m1", "m2"], 0]);
});

test("a layer that breaks off leaves nothing, and is fetched", async () => {
  const { m2, upload, made } = await beginCopy();
  await upload.discard();
  expect([await made, holders(), layerFetches]).toEqual([[], ["m1", "m2"], 1]);
  expect([incoming("m2"), (await m2.store.list()).length]).toEqual([[], 3]);
});

test("other bytes do not pass for the layer", async () => {
  const { m2, upload, made } = await beginCopy();
  await upload.append([Buffer.alloc(2 * MIB, "damaged")]);
  await upload.commit(undefined);
  await made;
  expect(LAYER.equals((await m2.store.read(digestOf(LAYER))) ?? Buffer.alloc(0))).toBe(true);
});

test("images that arrive together fetch a common layer once", async () => {
  const [m2, image] = [await start("m2"), await keepImage()];
  await Promise.all(["a:1", "b:1"].map((name) => m2.keep({ ...image, name }, signal)));
  expect(layerFetches).toBe(1);
});

test("waits for a majority of five, and the slow manager follows", async () => {
  for (const name of ["m2", "m3", "m4"]) await start(name);
  let open = (): void => {};
  gates.set("m4", new Promise((resolve) => (open = resolve)));
  const copies = copiesTo("m2", "m3", "m4", "m5");
  expect([await copies.make(await keepImage()), holders()]).toEqual([[], ["m1", "m2", "m3"]]);
  open();
  await soon(() => expect(copies.waiting).toEqual([]));
  expect(holders()).toContain("m4");
});

test("warns if no majority can have the image", async () => {
  expect(await copiesTo("m2", "m3").make(await keepImage())).toEqual([
    expect.stringMatching(/^shop:7 is on only 1 of 3 managers.* m2: it is dead; m3: it is dead$/),
  ]);
  expect(await copiesTo().make(await keepImage()), "a single manager").toEqual([]);
});
