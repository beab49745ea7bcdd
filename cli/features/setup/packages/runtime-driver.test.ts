/** Downloads go to a server of the test's own. */
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { tempFolder } from "../../../../test/lib/temp-folder.ts";
import { encodeTarGz } from "./archives.ts";
import { cacheFolder, sha256Of } from "./cache-driver.ts";
import { nodeArchive } from "./download-driver.ts";
import { OLDEST_NODE } from "./node-release.ts";
import { officialRuntime, readRuntime } from "./runtime-driver.ts";
import { smallRuntime } from "./testing.ts";

const NAME = "node-v24.1.2-linux-arm64.tar.gz";
const ARM = smallRuntime("arm64");
const ARCHIVE = await encodeTarGz(
  new Map(ARM.files)
    .set("lib/node_modules/npm/LICENSE", { data: Buffer.from("npm's") })
    .set("bin/npm", { linkTo: "../lib/node_modules/npm/bin/npm-cli.js" }),
  "node-v24.1.2-linux-arm64",
  new Date(0),
);
const RELEASE = { version: "24.1.2", sha256: { amd64: "", arm64: sha256Of(ARCHIVE) } };
const OFFICIAL = { ...ARM, version: RELEASE.version };

const whole: RequestListener = (_request, response) => void response.end(ARCHIVE);
const half: RequestListener = (_request, response) =>
  void response.writeHead(200, { "content-length": ARCHIVE.length }).write(ARCHIVE.subarray(0, 99));

async function mirror(answer: RequestListener) {
  const asked: unknown[] = [];
  const server = createServer((request, response) => {
    asked.push(request.url);
    answer(request, response);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/dist/`;
  const env = { SKEP_NODE_MIRROR: url, XDG_CACHE_HOME: tempFolder() };
  const stop = new AbortController();
  const surroundings = { env, note: () => {}, signal: stop.signal };
  const get = () => officialRuntime("arm64", surroundings, RELEASE);
  return { asked, server, stop, surroundings, get, cache: cacheFolder(env) };
}

describe("Node's own build", () => {
  test("is downloaded once, and gives only the program and its licence", async () => {
    const { asked, get, cache } = await mirror(whole);
    expect([await get(), await get()]).toEqual([OFFICIAL, OFFICIAL]);
    expect(asked).toEqual([`/dist/v24.1.2/${NAME}`]);
    expect(readdirSync(cache)).toEqual([NAME]);
  });

  test("may be behind a redirect", async () => {
    const { get } = await mirror((request, response) => {
      if (request.url === "/moved") whole(request, response);
      else response.writeHead(302, { location: "/moved" }).end();
    });
    expect(await get()).toEqual(OFFICIAL);
  });

  test("is downloaded again if the cached file has changed", async () => {
    const { asked, get, cache } = await mirror(whole);
    await get();
    writeFileSync(join(cache, NAME), ARCHIVE.subarray(1));
    expect([await get(), await get()]).toEqual([OFFICIAL, OFFICIAL]);
    expect(asked).toHaveLength(2);
  });

  test.each<[string, RequestListener, RegExp]>([
    ["another file", (_, response) => response.end("other"), /SHA-256 is d9298\w+, expected \w+/],
    ["a missing file", (_, response) => response.writeHead(404).end(), /answer is 404 Not Found/],
    [
      "a cut download",
      (request, response) => {
        half(request, response);
        response.write("", () => response.destroy());
      },
      /other side closed/,
    ],
    [
      "redirects in a circle",
      (_, response) => response.writeHead(302, { location: "/again" }).end(),
      /redirect count exceeded/,
    ],
  ])("is not taken from %s, and nothing is kept", async (_name, answer, reason) => {
    const { get, cache } = await mirror(answer);
    const message = await get().then(String, String);
    expect(message).toMatch(reason);
    expect(message).toContain(`download the file yourself to ${join(cache, NAME)}`);
    expect(readdirSync(cache)).toEqual([]);
  });

  test("is given up when the server falls silent", async () => {
    const { surroundings } = await mirror(half);
    await expect(nodeArchive(RELEASE, "arm64", surroundings, 50)).rejects.toThrow(
      "nothing came for 0.05 s",
    );
  });

  test("is given up at Ctrl-C", async () => {
    const { get, server, stop, cache } = await mirror(half);
    server.once("request", () => stop.abort());
    await expect(get()).rejects.toMatchObject({ exitCode: 130 });
    expect(existsSync(join(cache, NAME))).toBe(false);
  });

  test.each([
    ["127.0.0.1/dist", '"127.0.0.1/dist"'],
    ["http://me:secret@127.0.0.1/", '"http://…@127.0.0.1/"'],
  ])("is not asked of the mirror %s", async (url, shown) => {
    const { get, surroundings } = await mirror(whole);
    surroundings.env.SKEP_NODE_MIRROR = url;
    await expect(get()).rejects.toThrow(`SKEP_NODE_MIRROR is ${shown}, expected a URL`);
  });
});

test.each([
  ["linux", {}, "/home/me/.cache/skep"],
  ["darwin", {}, "/home/me/Library/Caches/skep"],
  ["darwin", { XDG_CACHE_HOME: "/fast" }, "/fast/skep"],
  ["linux", { XDG_CACHE_HOME: "" }, "/home/me/.cache/skep"],
])("the cache on %s with %o is %s", (platform, env, folder) => {
  expect(cacheFolder({ HOME: "/home/me", ...env }, platform)).toBe(folder);
});

test("a folder's runtime needs a licence and a program for Linux, and keeps its libraries", () => {
  const folder = tempFolder();
  for (const name of ["bin", "lib"]) mkdirSync(join(folder, name));
  for (const path of ["bin/node", "lib/libuv.so.1", "lib/libuv.a"]) {
    writeFileSync(join(folder, path), "text");
  }
  expect(() => readRuntime(folder)).toThrow("it lacks LICENSE");
  writeFileSync(join(folder, "LICENSE"), "text");
  expect(() => readRuntime(folder)).toThrow("bin/node is not for Linux on amd64 or arm64");
  writeFileSync(join(folder, "bin/node"), (ARM.files.get("bin/node") as { data: Buffer }).data);
  const { architecture, files } = readRuntime(folder);
  expect([architecture, ...files.keys()]).toEqual([
    "arm64",
    "bin/node",
    "LICENSE",
    "lib/libuv.so.1",
  ]);
  const library = join(folder, "lib/libnode.so.147");
  writeFileSync(library, "\0node.js/v26.9.0\0");
  expect(() => readRuntime(folder)).toThrow("it is Node.js 26.9.0, and Skep starts only with");
  writeFileSync(library, `\0node.js/v${OLDEST_NODE}\0`);
  expect(readRuntime(folder).architecture).toBe("arm64");
});
