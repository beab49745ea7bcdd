import { createHash } from "node:crypto";
import { createServer } from "node:http";
import type { Duplex } from "node:stream";
import { duplexPair } from "node:stream";
import { buffer } from "node:stream/consumers";
import { expect, test } from "vitest";
import { serveContent } from "../../shared/node/images/content-server.ts";
import { ContentStore } from "../../shared/node/images/content-store.ts";
import type { Digest, NodeId } from "../../shared/util/ids.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { seededRng } from "../../shared/util/rng.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { ClusterContent } from "./cluster-content-driver.ts";

async function storeWith(...texts: readonly string[]): Promise<ContentStore> {
  const store = new ContentStore(tempFolder());
  await store.prepare();
  for (const text of texts) await store.add(digestOf(text), [Buffer.from(text)]);
  return store;
}

const digestOf = (text: string): Digest =>
  `sha256:${createHash("sha256").update(text).digest("hex")}` as Digest;

/**
 * @param stores of the managers by their address
 * @param dead refuse connections, or are silent if their address says so
 */
function clusterOf(stores: Readonly<Record<string, ContentStore>>, ...dead: string[]) {
  const connect = (address: string): Duplex => {
    const [near, far] = duplexPair();
    const store = stores[address];
    near.on("error", () => {});
    if (address.startsWith("silent")) return near;
    if (store === undefined) setImmediate(() => near.destroy(new Error("connection refused")));
    else createServer(serveContent(store)("n1")).emit("connection", far);
    return near;
  };
  const addresses = [...Object.keys(stores), ...dead];
  return new ClusterContent({
    nodeId: "n1" as NodeId,
    managers: () => addresses.map((addr, i) => ({ nodeId: `m${i}` as NodeId, addr })),
    connect,
    rng: seededRng(7),
    logger: silentLogger,
  });
}

const signal = new AbortController().signal;

test("content is read from the manager that has it, also while others are dead", async () => {
  const cluster = clusterOf({ a: await storeWith(), b: await storeWith("layer") }, "c", "d");
  const path = { kind: "blobs", digest: digestOf("layer") } as const;
  const whole = await cluster.open(path, 0, signal);
  expect(whole && (await buffer(whole.stream)).toString()).toBe("layer");
  const rest = await cluster.open(path, 3, signal);
  expect([rest?.size, rest && (await buffer(rest.stream)).toString()]).toEqual([5, "er"]);
  expect(await cluster.open({ ...path, digest: digestOf("other") }, 0, signal)).toBeUndefined();
});

test("managers that lost their power do not delay a transfer", async () => {
  const text = JSON.stringify({ manifests: [] });
  const cluster = clusterOf({ a: await storeWith(text) }, "silent1", "silent2", "silent3");
  const digest = digestOf(text);
  expect(await cluster.has(digest, signal)).toBe(true);
  for (let i = 0; i < 5; i++) {
    const found = await cluster.open({ kind: "blobs", digest }, 0, signal);
    expect(found && (await buffer(found.stream)).toString()).toBe(text);
  }
});

test("a manifest is found without reading it", async () => {
  const manifest = JSON.stringify({ config: { digest: digestOf("c") }, layers: [] });
  const cluster = clusterOf({ a: await storeWith(manifest) });
  expect(await cluster.has(digestOf(manifest), signal)).toBe(true);
  expect(await cluster.has(digestOf("other"), signal)).toBe(false);
});

test("a manager that does not answer is not taken for one that lacks the image", async () => {
  const cluster = clusterOf({ a: await storeWith() }, "b");
  await expect(cluster.askPatiently(digestOf("any"), [], signal)).rejects.toThrow(
    "manager at b does not answer",
  );
});

test("a task does not wait for a manager that is down", async () => {
  const cluster = clusterOf({ a: await storeWith() }, "silent");
  expect(await cluster.askPatiently(digestOf("any"), ["m1" as NodeId], signal)).toBe(false);
});

test("deploys and backups wait only briefly for managers that are off", async () => {
  const cluster = clusterOf({ a: await storeWith() }, "refusing", "silent");
  const digest = digestOf("any");
  const asked = [cluster.has(digest, signal), cluster.read({ kind: "manifests", digest }, signal)];
  expect(await Promise.all(asked)).toEqual([false, undefined]);
}, 20_000);
