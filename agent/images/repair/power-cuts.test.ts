import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { silentLogger } from "../../../shared/util/logger.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { engine } from "../../engine/testing.ts";
import { EngineWrites } from "../../engine/writes/engine-writes-driver.ts";
import { repairImages } from "./repair-images-driver.ts";

const { signal } = new AbortController();
const TORN = 'file integrity checksum failed for "bin/app"';

async function machine() {
  const root = tempFolder();
  const folder = join(root, "notes");
  /** The error of each image's export. */
  const images = new Map([["earlier", TORN]]);
  const changes: string[] = [];
  const client = await engine(({ method, url = "" }, response) => {
    const path = decodeURIComponent(url).replace(/^\/v[\d.]+/, "");
    const send = (status: number, body: object) =>
      response.writeHead(status).end(JSON.stringify(body));
    if (path === "/info") return send(200, { DockerRootDir: root });
    if (path.startsWith("/containers/json")) return send(200, [{ ImageID: "used" }]);
    if (path.startsWith("/images/json"))
      return send(
        200,
        [...images.keys()].map((Id) => ({ Id })),
      );
    if (method !== "GET") changes.push(`${method} ${path}`);
    const [, id = ""] = /^\/images\/(?:get\?names=)?(\w+)/.exec(path) ?? [];
    if (method === "DELETE") images.delete(id);
    const message = images.get(id);
    return message === undefined ? send(404, {}) : send(message ? 500 : 200, { message });
  });
  const startEngine = async () => void changes.push("start");
  async function skepd(boot: string): Promise<EngineWrites> {
    const ports = { engine: client, startEngine, repairImages, clock: Date, logger: silentLogger };
    const writes = new EngineWrites({ ...ports, folder, boot });
    await writes.load();
    return writes;
  }
  return { root, images, changes, skepd, notes: () => readdirSync(folder) };
}

test("keeps a note for as long as a call runs, even if it fails", async () => {
  const { skepd, notes } = await machine();
  const call = () => Promise.reject(new Error(`${notes().length} note`));
  await expect((await skepd("a")).during({ kind: "load" }, call, signal)).rejects.toThrow("1 note");
  expect(notes()).toEqual([]);
});

test("removes only the torn and unused images that came during a call which a boot has cut", async () => {
  const { skepd, images, changes, notes } = await machine();
  await (await skepd("a")).begin({ kind: "load" }, signal);
  images.set("torn", TORN).set("whole", "").set("used", TORN);
  expect(await (await skepd("b")).awaitImage("torn", signal)).toBe(true);
  expect(changes).toEqual(["DELETE /images/torn:latest"]);
  expect(notes()).toEqual([]);
});

test.for([
  ["keeps the build cache after a crash of skepd", "a", []],
  ["drops the build cache after a power cut during a build", "b", ["POST /build/prune?all=true"]],
] as const)("%s", async ([, boot, expected]) => {
  const { skepd, changes } = await machine();
  await (await skepd("a")).begin({ kind: "build" }, signal);
  await (await skepd(boot)).repair();
  expect(changes).toEqual(expected);
});

test("refuses only new images while the repair fails, and tries again", async () => {
  const { skepd, images, changes } = await machine();
  await (await skepd("a")).begin({ kind: "load" }, signal);
  images.set("unchecked", "no space left on device");
  const writes = await skepd("b");
  await expect(writes.awaitImage("unchecked", signal)).rejects.toThrow("no space left");
  await expect(writes.begin({ kind: "pull", image: "x" }, signal)).rejects.toThrow("runbook");
  expect(await writes.awaitImage("earlier", signal)).toBe(false);
  images.set("unchecked", "");
  await writes.repair();
  expect(changes).toEqual([]);
});

test("fills the empty options of a new volume, leaves others, and starts the engine", async () => {
  const { root, skepd, changes } = await machine();
  const options = { type: "nfs", o: "addr=nas", device: ":/shop" };
  const volumes = ["empty", "whole", "missing"].map((name) => ({ name, options }));
  await (await skepd("a")).begin({ kind: "volumes", volumes }, signal);
  const fileOf = (name: string) => join(root, "volumes", name, "opts.json");
  for (const [name, text] of Object.entries({ empty: "", whole: "{}" })) {
    mkdirSync(join(root, "volumes", name), { recursive: true });
    writeFileSync(fileOf(name), text);
  }
  await skepd("b");
  const restored = JSON.parse(readFileSync(fileOf("empty"), "utf8"));
  expect(restored).toEqual({ MountType: "nfs", MountOpts: "addr=nas", MountDevice: ":/shop" });
  expect(readFileSync(fileOf("whole"), "utf8")).toBe("{}");
  expect(changes).toEqual(["start"]);
});
