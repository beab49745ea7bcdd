import { createHash } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readlinkSync } from "node:fs";
import { createServer } from "node:http";
import { type Duplex, duplexPair } from "node:stream";
import { text } from "node:stream/consumers";
import { beforeEach, expect, test, vi } from "vitest";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import type { Digest } from "../../util/ids.ts";
import { serveContent } from "./content-server.ts";
import { ContentStore } from "./content-store.ts";

let folder: string;
let store: ContentStore;

beforeEach(async () => {
  folder = tempFolder();
  store = new ContentStore(folder);
  await store.prepare();
});

async function add(bytes: Buffer): Promise<Digest> {
  const digest = `sha256:${createHash("sha256").update(bytes).digest("hex")}` as Digest;
  await store.add(digest, [bytes]);
  return digest;
}

function connect(serve = serveContent(store), node = "n1"): Duplex {
  const [near, far] = duplexPair();
  createServer(serve(node)).emit("connection", far);
  return near;
}

const asks = (path: string, last = true): string =>
  `GET /v2/image/${path} HTTP/1.1\r\nHost: m\r\n${last ? "Connection: close\r\n" : ""}\r\n`;

const openFiles = (): number =>
  readdirSync("/proc/self/fd").filter((fd) => {
    try {
      return readlinkSync(`/proc/self/fd/${fd}`).startsWith(folder);
    } catch {
      return false; // of this listing
    }
  }).length;

test("a malformed digest is not found, and ends no manager", async () => {
  const client = connect();
  client.write(asks("blobs/%"));
  expect(await text(client)).toMatch(/^HTTP\/1.1 404 /);
});

test("content that is too large for a manifest leaves no file open", async () => {
  const digest = await add(Buffer.alloc((4 << 20) + 1));
  const client = connect();
  client.write(asks(`manifests/${digest}`));
  expect(await text(client)).toContain("expected at most 4 MB");
  await expect.poll(openFiles).toBe(0);
});

test("a node that does not read its manifests holds one in memory, not all", async () => {
  const config = { digest: `sha256:${"1".repeat(64)}` };
  const digest = await add(Buffer.from(JSON.stringify({ config, pad: "x".repeat(3 << 20) })));
  const opened = vi.spyOn(store, "open");
  const serve = serveContent(store);
  const client = connect(serve);
  client.write(asks(`manifests/${digest}`, false).repeat(20));
  const other = connect(serve, "n2");
  other.write(asks(`manifests/${digest}`));
  expect(await text(other)).toMatch(/^HTTP\/1.1 200 /);
  expect(opened).toHaveBeenCalledTimes(2);
  client.destroy();
});

test("nodes that read slowly do not keep the others out", async () => {
  const digest = await add(Buffer.alloc(3 << 20));
  const clock = new HandClock();
  const serve = serveContent(store, clock);
  const slow = ["n1", "n2", "n3", "n4"].map((node) => connect(serve, node));
  for (const client of slow) client.write(asks(`blobs/${digest}`));
  await Promise.all(slow.map((client) => once(client, "readable")));
  const other = connect(serve, "n5");
  other.write(asks(`blobs/${digest}`));
  const answer = text(other);
  await clock.advance(60_000);
  expect(await answer).toMatch(/^HTTP\/1.1 200 /);
  for (const client of slow) client.destroy();
});
