import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  utimesSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { writeFileAtomic } from "../../../shared/node/atomic-file.ts";
import { ContentStore } from "../../../shared/node/images/content-store.ts";
import { clearFailures, failingLoops } from "../../../shared/node/loop-health.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { HandClock } from "../../../test/lib/hand-clock.ts";
import { tempFolder } from "../../../test/lib/temp-folder.ts";
import { engine } from "../../engine/testing.ts";
import { EngineWrites } from "../../engine/writes/engine-writes-driver.ts";
import { TASK_LABEL } from "../../runtime/docker/container-plan.ts";
import { ImagePuller } from "../../runtime/docker/pull-driver.ts";
import { DeclaredVolumes } from "../declared-volumes-driver.ts";
import { repairImages } from "./repair-images-driver.ts";

const flush = vi.fn(async () => {});
const writeFile = vi.fn(writeFileAtomic);

/** Other test files share this process's record of failing loops. */
const reported = () => failingLoops().filter(({ name }) => /repairing|power cut/.test(name));

function reset(): void {
  flush.mockReset();
  writeFile.mockReset();
  for (const loop of reported()) clearFailures(loop);
}

beforeEach(reset);
afterEach(reset);

const { signal } = new AbortController();
const TORN = 'file integrity checksum failed for "bin/app"';

async function machine() {
  const root = tempFolder();
  const folder = join(root, "notes");
  /** The error of each image's export. */
  const images = new Map([["earlier", TORN]]);
  const changes: string[] = [];
  /** Replaces the answers to the paths that begin with a key. */
  const answers = new Map<string, () => readonly [number, object]>();
  const clock = new HandClock();
  const respond = ({ method, url = "" }, response) => {
    const path = decodeURIComponent(url).replace(/^\/v[\d.]+/, "");
    const send = (status: number, body: object) =>
      response.writeHead(status).end(JSON.stringify(body));
    for (const [start, answer] of answers) if (path.startsWith(start)) return send(...answer());
    if (path === "/info") return send(200, { DockerRootDir: root });
    if (path.startsWith("/containers/json")) return send(200, [{ Id: "c1", ImageID: "used" }]);
    if (path === "/containers/c1/json") return send(200, {});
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
  };
  // An earlier answer would break off the upload of an archive.
  const client = await engine((request, response) => {
    request.resume().on("end", () => respond(request, response));
  });
  const startEngine = async () => void changes.push("start");
  async function skepd(boot: string): Promise<EngineWrites> {
    const ports = { engine: client, startEngine, repairImages, clock, logger: silentLogger };
    const writes = new EngineWrites({ ...ports, flush, writeFile, folder, boot });
    await writes.load();
    return writes;
  }
  async function puller(boot: string): Promise<() => Promise<string>> {
    const pulls = new ImagePuller(client, Date.now, undefined, await skepd(boot));
    return () => pulls.ensure({ image: "earlier" }, signal);
  }
  return {
    root,
    client,
    clock,
    answers,
    puller,
    images,
    changes,
    skepd,
    notes: () => readdirSync(folder),
  };
}

/** The engine has the tag `earlier`, and the registry has nothing newer. */
async function machineWithTag() {
  const made = await machine();
  const pull = vi.fn((): readonly [number, object] => [200, { status: "Image is up to date" }]);
  made.answers.set("/images/earlier", () => [200, { Id: "earlier" }]).set("/images/create", pull);
  return { ...made, pull };
}

function expectNotice(text: string): void {
  expect(reported()).toMatchObject([{ neededBy: undefined, error: expect.stringContaining(text) }]);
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
  expectNotice("damaged the image used");
  expect(notes()).toHaveLength(1);
});

test("refuses a damaged image across restarts, and removes it once its container is gone", async () => {
  const { skepd, images, answers, clock, notes } = await machine();
  await (await skepd("a")).begin({ kind: "load" }, signal);
  images.set("used", TORN);
  await (await skepd("b")).repair();
  reset();
  const writes = await skepd("b");
  await expect(writes.awaitImage("used", signal)).rejects.toThrow("docker rm -f c1");
  expectNotice("damaged the image used");
  await writes.during({ kind: "load" }, async () => images.set("later", ""), signal);
  expect(await writes.awaitImage("later", signal)).toBe(false);
  answers.set("/containers/json", () => [200, []]).set("/containers/c1", () => [404, {}]);
  await clock.advance(30_000);
  await expect.poll(reported, { timeout: 20_000 }).toEqual([]);
  await writes.repair();
  expect([...images.keys(), ...notes()]).toEqual(["earlier", "later"]);
});

test.for([
  ["names a removed image that can't be pulled", [], [expect.stringContaining("app:1; build")]],
  ["is silent about a removed image of a registry", [`app@sha256:${"a".repeat(64)}`], []],
] as const)("repairs before a client's container, and %s", async ([, RepoDigests, notices]) => {
  const { skepd, images, answers } = await machine();
  await (await skepd("a")).begin({ kind: "load" }, signal);
  images.set("app", TORN);
  const image = { Id: "app", RepoTags: ["app:1"], RepoDigests };
  answers.set("/images/json", () => [200, images.has("app") ? [image] : []]);
  await (await skepd("b")).flushNewImages(signal);
  expect(images.has("app")).toBe(false);
  expect(reported().map(({ error }) => error)).toEqual(notices);
});

/** Docker has copied a file into the volume `data`, and skepd has not flushed yet. */
async function machineThatFills(container: object = {}, sinceMs = Date.now() - 1_000) {
  const made = await machine();
  await made.clock.advance(sinceMs - made.clock.now());
  const finish = await (await made.skepd("a")).begin({ kind: "fill", names: ["data"] }, signal);
  const data = join(made.root, "volumes/data/_data");
  mkdirSync(data, { recursive: true });
  writeFileSync(join(data, "seed"), "text");
  utimesSync(join(data, "seed"), 1, 1);
  const user = { Id: "c1", State: "created", Labels: { [TASK_LABEL]: "t1" }, ...container };
  made.answers.set("/volumes/data", () => [200, {}]).set("/containers/json", () => [200, [user]]);
  return { ...made, data, finish };
}

test("flushes a volume that Docker has filled", async () => {
  const { finish, notes } = await machineThatFills();
  await finish();
  expect(flush).toHaveBeenCalledOnce();
  expect(notes()).toEqual([]);
});

test("moves the files of a cut filling aside, and removes the unstarted container", async () => {
  const { skepd, root, clock, data, changes } = await machineThatFills();
  await (await skepd("b")).awaitVolumes(["data"], signal);
  expect(readdirSync(data)).toEqual([]);
  expect(readdirSync(join(root, "skep-torn-volumes", `data-${clock.now()}`))).toEqual(["seed"]);
  expect(changes).toEqual(["DELETE /containers/c1"]);
});

test("leaves files from before the cut filling, as on a disk that was mounted since", async () => {
  const { skepd, data } = await machineThatFills({}, Date.now() + 60_000);
  await (await skepd("b")).awaitVolumes(["data"], signal);
  expect(readdirSync(data)).toEqual(["seed"]);
});

test.for([
  ["a task has run on it", { State: "exited" }, ""],
  ["a user's container mounts it", { Labels: {} }, ""],
  ["somebody has written to it", {}, "rows"],
] as const)("only reports the volume of a cut filling if %s", async ([, container, text]) => {
  const { skepd, data, changes } = await machineThatFills(container);
  writeFileSync(join(data, "table"), text);
  await (await skepd("b")).awaitVolumes(["data"], signal);
  expect(readdirSync(data)).toEqual(["seed", "table"]);
  expect(changes).toEqual([]);
  expectNotice("the volume data may have empty copies");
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

test("notes and flushes the pull that reads an image's volumes", async () => {
  const { root, client, skepd } = await machineWithTag();
  const none = () => undefined;
  const source = { nameOf: none, copyOf: none, askPatiently: async () => false, credentials: "" };
  const declared = new DeclaredVolumes({ ...source, store: new ContentStore(root) });
  declared.follow(client, Date.now, await skepd("a"));
  await declared.read("shop", { credentials: "" }, signal);
  expect(writeFile).toHaveBeenCalledOnce();
  expect(flush).toHaveBeenCalledOnce();
});

test.for(["/info", "/containers/json"])("starts no older image if %s fails", async (path) => {
  const { skepd, answers, puller, pull } = await machineWithTag();
  await (await skepd("a")).begin({ kind: "load" }, signal);
  answers.set(path, () => [500, { message: "broken" }]);
  const ensure = await puller("b");
  await expect(ensure()).rejects.toThrow("broken");
  answers.delete(path);
  await ensure();
  expect(pull).toHaveBeenCalledOnce();
});

test("pulls and flushes although the engine can't list its images", async () => {
  const { answers, puller, pull } = await machineWithTag();
  answers.set("/images/json", () => [500, {}]);
  await (await puller("a"))();
  expect(pull).toHaveBeenCalledOnce();
  expect(flush).toHaveBeenCalledOnce();
});

test("pulls although skepd's disk is full", async () => {
  const { puller, pull } = await machineWithTag();
  writeFile.mockRejectedValue(new Error("ENOSPC"));
  await (await puller("a"))();
  expect(pull).toHaveBeenCalledOnce();
});

test("waits only once for skepd's disk while it hangs", async () => {
  const { clock, puller, pull } = await machineWithTag();
  writeFile.mockImplementation(() => new Promise(() => void clock.advance(20_000)));
  const ensure = await puller("a");
  await ensure();
  await ensure();
  expect(pull).toHaveBeenCalledTimes(2);
  expect(writeFile).toHaveBeenCalledOnce();
});

test.for([
  ["skips the flush if the image is up to date", 200, "Already exists", "earlier", 0],
  ["skips the flush if the registry refuses", 404, "", "earlier", 0],
  ["flushes a new layer of a known image", 200, "Pull complete", "earlier", 1],
  ["flushes a new image without reported layers", 200, "", "new", 1],
] as const)("%s", async ([, code, status, id, flushes]) => {
  const { images, puller, pull, notes } = await machineWithTag();
  pull.mockImplementation(() => {
    images.set(id, "");
    return [code, { status }];
  });
  expect(await (await puller("a"))()).toBe("earlier");
  expect(flush).toHaveBeenCalledTimes(flushes);
  expect(notes()).toEqual([]);
});

test.for([
  ["archives the image of a pulled tag", "shop:1", 1],
  ["only removes the image of a pulled digest", `shop@sha256:${"a".repeat(64)}`, 0],
] as const)("with containerd's store, %s", async ([, image, loads]) => {
  const { skepd, images, answers } = await machine();
  const load = vi.fn(() => [200, {}] as const);
  answers
    .set("/info", () => [200, { DriverStatus: [["driver-type", "io.containerd.snapshotter.v1"]] }])
    .set("/images/shop", () => [200, { Id: "new" }])
    .set("/images/prune", () => [200, {}])
    .set("/images/load", load);
  await (await skepd("a")).begin({ kind: "pull", image }, signal);
  images.set("new", "");
  await (await skepd("b")).repair();
  expect(images.has("new")).toBe(false);
  expect(load).toHaveBeenCalledTimes(loads);
});

test("leaves a tag with the newer image when it loads an earlier attempt's archive", async () => {
  const { skepd, root, images, answers, changes } = await machine();
  images.set("old", "");
  answers.set("/images/load", () => {
    answers.set("/images/json", () => [200, [{ Id: "rebuilt", RepoTags: ["app:2"] }]]);
    return [200, {}];
  });
  await (await skepd("a")).begin({ kind: "load" }, signal);
  writeFileSync(join(root, "notes", "old.tar"), "archive");
  writeFileSync(join(root, "notes", "old.tar.tags"), "host:5000/app:1\napp:2");
  answers.set("/info", () => [200, {}]);
  await (await skepd("b")).repair();
  expect(changes).toEqual(["POST /images/old:latest/tag?repo=host:5000/app&tag=1"]);
});

test("does not remove a build that takes a torn image's tag during the repair", async () => {
  const { skepd, images, answers, changes } = await machine();
  await (await skepd("a")).begin({ kind: "load" }, signal);
  images.set("torn", TORN);
  let RepoTags = ["app:1"];
  answers.set("/images/json", () => [200, images.has("torn") ? [{ Id: "torn", RepoTags }] : []]);
  answers.set("/images/get", () => {
    RepoTags = [];
    return [500, { message: TORN }];
  });
  await (await skepd("b")).repair();
  expect(changes).toEqual(["DELETE /images/torn:latest"]);
});

test("flushes for a client's container once an open build has made an image", async () => {
  const { skepd, images } = await machine();
  const writes = await skepd("a");
  await writes.begin({ kind: "build" }, signal);
  await writes.flushNewImages(signal);
  expect(flush).not.toHaveBeenCalled();
  images.set("built", "");
  await writes.flushNewImages(signal);
  expect(flush).toHaveBeenCalledOnce();
});

test("ends the problem of a failed repair without waiting for a pull", async () => {
  const { skepd, images, clock, notes } = await machine();
  await (await skepd("a")).begin({ kind: "load" }, signal);
  images.set("new", "no space left on device");
  await expect((await skepd("b")).repair()).rejects.toThrow("no space left");
  expect(reported()).toMatchObject([{ neededBy: "node" }]);
  images.set("new", "");
  await clock.advance(5_000);
  await expect.poll(reported, { timeout: 20_000 }).toEqual([]);
  expect(notes()).toEqual([]);
});

test.for([
  ["Podman has no check", true, "needs Podman 5.2"],
  ["Docker's layers are unreadable", false, "may not read"],
] as const)(
  "removes torn images and goes on if %s",
  async ([, isPodman, notice], { skip, onTestFinished }) => {
    const { root, client, skepd, images, notes } = await machine();
    await (await skepd("a")).begin({ kind: "load" }, signal);
    images.set("torn", TORN);
    const writes = await skepd("b");
    if (isPodman) vi.spyOn(client, "isPodman").mockResolvedValue(true);
    else {
      const hidden = join(root, "image");
      mkdirSync(join(hidden, "overlay2"), { recursive: true });
      chmodSync(hidden, 0);
      onTestFinished(() => chmodSync(hidden, 0o700));
      skip(existsSync(join(hidden, "overlay2")), "root may read every folder");
    }
    await writes.repair();
    expect(images.has("torn")).toBe(false);
    expect(notes()).toEqual([]);
    expectNotice(notice);
  },
);
