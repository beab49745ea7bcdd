import { createHash } from "node:crypto";
import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { readdirSync } from "node:fs";
import type { Server } from "node:http";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { ContentStore } from "../../shared/node/images/content-store.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { tempFolder } from "../../test/lib/temp-folder.ts";
import { Registry } from "./registry-server.ts";

let folder: string;
let registry: Registry;
let url: string;

beforeEach(async () => {
  folder = tempFolder();
  const store = new ContentStore(folder);
  await store.prepare();
  const elsewhere = async (): Promise<undefined> => undefined;
  const portFile = join(folder, "port");
  registry = new Registry({ store, elsewhere, portFile, logger: silentLogger });
  url = `http://127.0.0.1:${await registry.listen()}`;
});
afterEach(() => registry.close());

test("listens on the port that it is given, or on none", async () => {
  const port = Number(new URL(url).port);
  const elsewhere = async (): Promise<undefined> => undefined;
  const portFile = join(folder, "other-port");
  const store = new ContentStore(join(folder, "other"));
  const other = new Registry({ store, elsewhere, portFile, logger: silentLogger });
  await expect(other.listen(port)).rejects.toThrow("EADDRINUSE");
  registry.close();
  registry = other;
  expect(await other.listen(port)).toBe(port);
});

function ask(method: string, path: string, body?: string): Promise<Response> {
  const login = JSON.parse(Buffer.from(registry.credentials, "base64url").toString());
  const basic = Buffer.from(`${login.username}:${login.password}`).toString("base64");
  const headers = { authorization: `Basic ${basic}` };
  return fetch(new URL(path, url), { method, headers, ...(body !== undefined && { body }) });
}

test("a layer that arrives damaged leaves nothing on the disk", async () => {
  const digest = `sha256:${createHash("sha256").update("layer").digest("hex")}`;
  const begun = await ask("POST", "/v2/shop/blobs/uploads/");
  const location = begun.headers.get("location") ?? "";
  const refused = await ask("PUT", `${location}?digest=${digest}`, "damaged");
  expect([refused.status, await refused.text()]).toEqual([
    500,
    expect.stringContaining("expected"),
  ]);
  await registry.discardUploads();
  expect(readdirSync(join(folder, "incoming"))).toEqual([]);
});

test("a layer may take any time to arrive, and the head of a request may not", async () => {
  let server: Server | undefined;
  const note = (message: unknown): void => {
    server = (message as { readonly server: Server }).server;
  };
  subscribe("http.server.request.start", note);
  await ask("POST", "/v2/shop/blobs/uploads/");
  unsubscribe("http.server.request.start", note);
  await registry.discardUploads();
  expect([server?.requestTimeout, server?.headersTimeout]).toEqual([0, 30_000]);
});
