/** After a power cut that loses unsynced data, a node runs true images and keeps its volumes. */
import { existsSync, mkdtempSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import type { EngineName } from "../lib/hosts/engines.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import {
  cutAt,
  type LayeredImage,
  layeredImage,
  MANY_FILES,
  sizesOf,
} from "../lib/layered-image.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 40_000;

let hosts: Hosts;
let worker: Host;

function withWorker(engine: EngineName): void {
  beforeAll(async () => {
    const first = engine === "none" ? "none" : "docker-28";
    hosts = await startHosts({ count: 2, engine: [first, engine], disks: "two" });
    worker = hosts.node(1);
    if (engine !== "none") hosts.image();
    await hosts.init();
  });
  beforeEach(({ onTestFailed }) => onTestFailed(() => console.log(hosts.words())));
  afterAll(() => hosts?.stop());
}

const notesFolder = () => worker.file(join(worker.plan.dataRoot, "engine-writes"));
const notes = () => (existsSync(notesFolder()) ? readdirSync(notesFolder()) : []);

async function resume(): Promise<void> {
  await worker.startEngine();
  await worker.start();
}

function createService(name: string, ...words: readonly string[]): Promise<string> {
  const flags = ["--name", name, "--constraint=node.role==worker", "--restart-delay=100ms"];
  return hosts.first.dockerOk("service", "create", "-d", "--stop-signal=KILL", ...flags, ...words);
}

function inTask(service: string, ...command: readonly string[]): Promise<string> {
  return eventually(`${service} runs`, WAIT_MS, async () => {
    const id = await worker.engine("ps", "-q", "--filter", `name=${service}`);
    return worker.engine("exec", id, ...command);
  });
}

/** The container ends, so that the image is unused again. */
async function run(...words: readonly string[]): Promise<string> {
  return worker.engine("run", "--rm", "--network=none", "--pull=never", ...words);
}

async function expectWhole({ name, payload }: LayeredImage): Promise<void> {
  expect(await run(name, "cat", `/${payload}`)).toBe(payload);
}

/** The load never ends, so skepd keeps its note. */
async function beginLoad(archive: string): Promise<void> {
  const endless = '{ head -c 100 "$1"; sleep 1d; } | docker -H "$0" load';
  void worker.run("sh", "-c", endless, worker.host, archive);
  await eventually("the load has begun", WAIT_MS, () => notes().length > 0);
}

function testImages(): void {
  test("runs the true files of an image whose pull was cut", async () => {
    const { name, archive, payload } = await layeredImage(hosts.folder, MANY_FILES);
    await hosts.first.engine("load", "-i", archive);
    await Promise.all([createService("web", name), cutAt(worker, payload, `last-${payload}`)]);
    expect(await sizesOf(worker, payload)).toBe("0");
    await resume();
    expect(await inTask("web", "cat", `/${payload}`)).toBe(payload);
    await hosts.first.dockerOk("service", "rm", "web");
    await eventually("web is gone", WAIT_MS, async () => (await worker.engine("ps", "-aq")) === "");
  });

  test("keeps an image whose load has just succeeded", LONG, async () => {
    const image = await layeredImage(hosts.folder);
    await worker.dockerOk("load", "-i", image.archive);
    await worker.reboot();
    await expectWhole(image);
  });

  test("keeps the whole images of a cut load, and replaces the torn ones", LONG, async () => {
    const [whole, torn] = [await layeredImage(hosts.folder), await layeredImage(hosts.folder)];
    await beginLoad(torn.archive);
    await worker.engine("load", "-i", whole.archive);
    worker.syncDisks();
    await worker.engine("load", "-i", torn.archive);
    await cutAt(worker);
    expect(await sizesOf(worker, torn.payload)).toBe("0");
    await resume();
    await worker.dockerOk("load", "-i", torn.archive);
    await expectWhole(torn);
    await expectWhole(whole);
    expect(notes()).toEqual([]);
  });

  test("heals by the runbook after a load that bypassed skepd", LONG, async () => {
    const image = await layeredImage(hosts.folder);
    await worker.engine("load", "-i", image.archive);
    await cutAt(worker);
    await resume();
    expect(await sizesOf(worker, image.payload)).toBe("0");
    await worker.engine("load", "-i", image.archive);
    await worker.engine("rmi", image.name);
    await worker.engine("load", "-i", image.archive);
    await expectWhole(image);
  });
}

function testBuild(): void {
  test("builds the true files after a build that was cut", LONG, async () => {
    const folder = mkdtempSync(join(hosts.folder, "build-"));
    const steps = [
      `FROM ${BUSYBOX_IMAGE}`,
      "COPY copied /",
      "ARG WAIT",
      "RUN touch /began; sleep $WAIT",
    ];
    writeFileSync(join(folder, "Dockerfile"), steps.join("\n"));
    writeFileSync(join(folder, "copied"), "text");
    const build = ["build", "--network=none", "-t", "built", folder, "--build-arg"];
    await Promise.all([worker.docker(...build, "WAIT=1d"), cutAt(worker, "began")]);
    expect(notes()).not.toEqual([]);
    await resume();
    await worker.dockerOk(...build, "WAIT=0");
    expect(await run("built", "cat", "/copied")).toBe("text");
    await expect.poll(notes).toEqual([]);
  });
}

function testNewVolumes(): void {
  test("fills a new volume again whose filling from the image was cut", async () => {
    const { name, archive, payload } = await layeredImage(hosts.folder, MANY_FILES);
    await worker.dockerOk("load", "-i", archive);
    const flags = [`--mount=src=filled,dst=/last-${payload}`, "--no-resolve-image"];
    // The engine copies in the order of the folder's hashes, so any of a hundred files will do.
    await Promise.all([createService("filled", ...flags, name), cutAt(worker, "1[0-9][0-9]1")]);
    const volume = `${worker.engineRoot}/volumes/filled/_data`;
    const torn = await worker.runOk("find", volume, "-type", "f", "-empty", "-print", "-quit");
    await resume();
    expect(torn).not.toBe("");
    const bytes = await inTask("filled", "sh", "-c", "cd /last-* && cat * | wc -c");
    expect(Number(bytes)).toBe(MANY_FILES);
  });

  test("backs up a new volume whose repository's creation was cut", async () => {
    const place = join(worker.plan.dataRoot, "backups");
    const labels = ["--label=skep.backup=manual"];
    for (const [name, value] of Object.entries({ repository: place, password: "secret" })) {
      writeFileSync(join(hosts.folder, name), value);
      await hosts.first.dockerOk("secret", "create", name, join(hosts.folder, name));
      labels.push(`--label=skep.backup.${name}=${name}`);
    }
    // restic syncs the key before it writes the config.
    const cutInit = 'RESTIC_PASSWORD=secret restic --no-cache -r "$0" init && rm "$0/config"';
    await worker.runOk("sh", "-c", cutInit, join(place, "saved"));
    await createService(
      "saved",
      "--mount=src=saved,dst=/data",
      ...labels,
      BUSYBOX_IMAGE,
      "sleep",
      "1d",
    );
    await inTask("saved", "sh", "-c", "echo rows >/data/table");
    await eventually("a backup succeeds", WAIT_MS, () =>
      hosts.first.skepOk("volume", "backup", "saved"),
    );
    expect(await worker.runOk("ls", join(place, "saved"))).toContain("keys.unused");
  });
}

function testUsedImage(): void {
  test("reports a service whose torn image has a container, and heals by the advice", async () => {
    const { name, archive, payload } = await layeredImage(hosts.folder);
    await beginLoad(archive);
    await worker.engine("load", "-i", archive);
    await cutAt(worker);
    await worker.startEngine();
    const id = (await worker.engine("create", name)).slice(0, 12);
    await worker.start();
    await createService("held", "--no-resolve-image", name);
    const status = () => hosts.first.skep("status");
    const stdout = expect.stringMatching(new RegExp(`held.*docker rm -f ${id}`, "s"));
    await expect
      .poll(status, { timeout: 90_000, interval: 2_000 })
      .toMatchObject({ code: 5, stdout });
    await worker.dockerOk("rm", "-f", id);
    await worker.dockerOk("load", "-i", archive);
    expect(await inTask("held", "cat", `/${payload}`)).toBe(payload);
  });
}

describe.skipIf(unavailable(...HOSTS_NEED))("after a power cut, a node", () => {
  describe("with Docker 20.10", () => {
    withWorker("docker-20");
    testImages();
    testBuild();

    test("starts its engine, and has the old copy of a volume that has just moved", async () => {
      await createService("db", "--mount=src=data,dst=/data", BUSYBOX_IMAGE, "sleep", "1d");
      await inTask("db", "sh", "-c", "echo rows >/data/table");
      await hosts.first.dockerOk(
        "service",
        "update",
        "-d",
        "--constraint-rm=node.role==worker",
        "db",
      );
      await hosts.first.skepOk("volume", "move", "data", hosts.first.name);
      const copy = await eventually("the old copy is left", WAIT_MS, async () => {
        const names = (await worker.engine("volume", "ls", "-q")).split("\n");
        return !names.includes("data") && names[0];
      });
      await worker.reboot();
      expect(await run("-v", `${copy}:/old`, BUSYBOX_IMAGE, "cat", "/old/table")).toBe("rows");
    });

    test("heals by the runbook after a new volume that bypassed skepd", LONG, async () => {
      await worker.engine("volume", "create", "-o", "type=tmpfs", "-o", "device=tmpfs", "own");
      await cutAt(worker);
      await expect(worker.startEngine()).rejects.toThrow("error while unmarshaling volume options");
      const empty = ["-maxdepth", "2", "-name", "opts.json", "-empty"];
      await worker.runOk("find", join(worker.engineRoot, "volumes"), ...empty, "-delete");
      await resume();
      expect(await worker.engine("volume", "ls", "-q")).toContain("own");
    });

    test("keeps the options of a volume that a client has just made", LONG, async () => {
      await worker.dockerOk("volume", "create", "-o", "type=tmpfs", "-o", "device=tmpfs", "new");
      await worker.reboot();
      expect(await run("-v", "new:/m", BUSYBOX_IMAGE, "mount")).toContain("tmpfs on /m ");
    });

    test("restores the options of a volume whose creation was cut", LONG, async () => {
      // No test can hit the moment between the engine's write and skepd's sync, so this plays skepd.
      const volumes = [{ name: "memory", options: { type: "tmpfs", device: "tmpfs" } }];
      const note = { write: { kind: "volumes", volumes }, boot: "", root: worker.engineRoot };
      writeFileSync(join(notesFolder(), "cut.json"), JSON.stringify(note), { flush: true });
      await worker.engine("volume", "create", "-o", "type=tmpfs", "-o", "device=tmpfs", "memory");
      await cutAt(worker);
      await expect(worker.startEngine()).rejects.toThrow("did not come up");
      // skepd ends, because these hosts have no systemd that could start the engine.
      await worker.run(process.execPath, worker.program, ...worker.plan.flags);
      await resume();
      expect(await run("-v", "memory:/m", BUSYBOX_IMAGE, "cat", "/proc/mounts")).toContain(
        "tmpfs /m ",
      );
    });
  });

  for (const engine of ["docker-28", "docker-28-containerd", "podman"] as const) {
    describe(`with the engine ${engine}`, LONG, () => {
      withWorker(engine);
      testImages();
      if (engine !== "podman") testBuild();
      if (engine !== "docker-28") return;
      testNewVolumes();
      testUsedImage();
    });
  }

  describe("without an engine", LONG, () => {
    withWorker("none");

    test("runs a task again whose documents are empty", async () => {
      const runs = () => worker.runOk("pgrep", "-xf", "sleep 1d");
      await createService("plain", "--no-resolve-image", "host", "sleep", "1d");
      await eventually("the task runs", WAIT_MS, runs);
      const { dataRoot } = worker.plan;
      await worker.runOk("sh", "-c", 'echo | dd of="$0/commit" conv=fsync', dataRoot);
      await cutAt(worker);
      expect(await worker.runOk("find", dataRoot, "-name", "launch.json", "-empty")).not.toBe("");
      await resume();
      await eventually("the task runs again", WAIT_MS, runs);
    });
  });
});
