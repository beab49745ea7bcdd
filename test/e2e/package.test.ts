/** Installs and runs the npm package, the Debian package and the image. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { type CommandResult, runCommand } from "../lib/cluster.ts";
import { layOutBusybox } from "../lib/engine.ts";
import { outputOf } from "../lib/hosts/lan.ts";
import { StockMachine } from "../lib/hosts/stock-machine.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { expectToRunCluster } from "../lib/installed-skep.ts";
import { IS_LONG, LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { blocksOf } from "../lib/manual.ts";
import { eventually } from "../lib/wait.ts";

const BUILD_TIMEOUT_MS = 900_000;
const CONFIG = "/etc/skep/skepd.json";
const STATE = "/var/lib/skep";
const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const NEEDED = [
  "package/LICENSE",
  "package/README.md",
  "package/CHANGELOG.md",
  "package/docs/README.md",
  "package/docs/operations.md",
  "package/docs/reference/compatibility.md",
  "package/proto/raft.proto",
  "package/deploy/systemd/skepd.service",
  "package/deploy/examples/web/server.js",
  "package/dist/agent/runtime/process/shim/main.js",
  "package/dist/licences.txt",
];

async function here(command: string, ...args: readonly string[]): Promise<string> {
  const result = await runCommand(command, args, { timeoutMs: BUILD_TIMEOUT_MS });
  return outputOf("here", [command, ...args], result);
}

let folder: string;
/** Resolves when all is built. The container image comes last, and takes longest. */
let built: Promise<unknown>;

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), "skep-package-"));
  // The commit's date is unknown where the tests cannot see git's history.
  const settings = ["SOURCE_DATE_EPOCH=0", ...(IS_LONG ? [] : ["WITHOUT_IMAGE=1"])];
  const build = ["-C", ROOT, ...settings, "npm", "run", "package", "--", folder];
  const child = spawn("env", build, { stdio: ["ignore", "pipe", "inherit"] });
  built = once(child, "exit");
  for await (const line of createInterface(child.stdout)) if (line.endsWith(".deb")) break;
}, BUILD_TIMEOUT_MS);
afterAll(async () => {
  await built;
  rmSync(folder, { recursive: true, force: true });
});

describe("the npm package", { timeout: 300_000 }, () => {
  const tarball = (): string => join(folder, `skep-${SKEP_VERSION}.tgz`);
  const npx = (...args: readonly string[]): Promise<CommandResult> =>
    runCommand("npx", ["--prefix", join(folder, "place"), "--no-install", ...args]);

  test("contains all needed files and no tests", async () => {
    const { stdout } = await runCommand("tar", ["-tzf", tarball()]);
    const files = stdout.trim().split("\n");
    expect(files).toEqual(expect.arrayContaining(NEEDED));
    expect(files.filter((file) => /node_modules|\.test\.|\/testing[./]|\.ts$/.test(file))).toEqual(
      [],
    );
  });

  test("installs without a registry and runs from an empty folder", async () => {
    const place = join(folder, "place");
    // The package bundles its dependencies.
    const alone = ["--offline", "--cache", join(folder, "empty"), "--no-audit", "--no-fund"];
    const installed = await runCommand("npm", ["install", "--prefix", place, ...alone, tarball()]);
    expect(installed, installed.stderr).toMatchObject({ code: 0 });
    expect((await npx("skep", "--version")).stdout).toBe(`${SKEP_VERSION}\n`);
    expect((await npx("skepd", "--help")).stdout).toContain("Usage: skepd");

    await expectToRunCluster(join(place, "node_modules/.bin/skep"), join(folder, "cluster"));
  });
});

describe.skipIf(unavailable(...HOSTS_NEED))("on a stock machine", { timeout: 300_000 }, () => {
  let machine: StockMachine;
  let deb: string;
  let nodeId: string;

  beforeAll(async () => {
    machine = await StockMachine.boot();
    deb = share(`skep_${SKEP_VERSION}_all.deb`);
  }, 600_000);
  afterAll(() => machine?.remove());

  const share = (file: string): string => {
    copyFileSync(join(folder, file), join(machine.folder, file));
    return join(machine.folder, file);
  };
  const install = (...files: readonly string[]): Promise<string> =>
    machine.runOk("apt-get", "install", "--yes", ...files);
  /** Runs a section's commands of the page on installing, beside the shared files. */
  const follow = (heading: string, more = ""): Promise<string> => {
    const script = blocksOf("docs/start/installing.md", heading).join("") + more;
    return machine.runOk("env", "-C", machine.folder, "-u", "DOCKER_HOST", "sh", "-ec", script);
  };
  const answers = (): Promise<true> =>
    eventually("the service answers", 60_000, async () => {
      expect(await machine.station.curl(`http://${machine.station.address}:8080/`)).toBe("skep");
      return true;
    });
  const has = async (path: string): Promise<boolean> =>
    (await machine.run("test", "-e", path)).code === 0;
  const containers = (): Promise<string> => machine.runOk("docker", "ps", "--quiet", "--no-trunc");

  test("the deb package starts skepd after the engine, and at every boot", async () => {
    await machine.runOk("systemctl", "stop", "docker.socket", "docker.service");
    await machine.runOk("rm", "-f", "/run/docker.sock");
    await install(deb, await lateEngine());
    expect(await machine.runOk("skep", "--version")).toBe(SKEP_VERSION);
    expect(await machine.runOk("find", "/usr/lib/skep", "-name", "*.cache")).toContain("manager");
    const { address } = machine.station;
    // The API must answer as soon as the installation ends.
    await machine.runOk("docker", "swarm", "init", "--advertise-addr", address);
    nodeId = await machine.runOk("docker", "info", "--format", "{{.Swarm.NodeID}}");

    const tree = join(machine.folder, "web.tar");
    await here("tar", "-C", layOutBusybox(machine.folder), "-cf", tree, ".");
    await machine.runOk("docker", "import", tree, "web:1");
    const service = ["service", "create", "--detach", "--name", "web", "--publish", "8080:8080"];
    service.push("--mount", "type=bind,source=/var/run/docker.sock,target=/docker.sock");
    await machine.runOk("docker", ...service, "web:1", "httpd", "-f", "-p", "8080", "-h", "/www");
    await answers();

    await machine.reboot();
    await answers();
    expect(await machine.runOk("docker", "info", "--format", "{{.Swarm.NodeID}}")).toBe(nodeId);
  });

  test("an upgrade keeps tasks and configuration", LONG, async () => {
    const before = await containers();
    const configuration = '{ "metrics-addr": "127.0.0.1:9400" }\n';
    writeFileSync(join(machine.folder, "skepd.json"), configuration);
    await machine.runOk("cp", join(machine.folder, "skepd.json"), CONFIG);
    await install(await newer());
    expect(await machine.runOk("cat", CONFIG)).toBe(configuration.trim());
    await machine.runOk("curl", "--silent", "--fail", "http://127.0.0.1:9400/healthz");
    expect(await containers()).toBe(before);
    await answers();
    const pid = await machine.runOk("docker", "inspect", "--format", "{{.State.Pid}}", before);
    const asTask = ["-H", `unix:///proc/${pid}/root/docker.sock`];
    expect(await machine.runOk("docker", ...asTask, "node", "ls", "--quiet")).toBe(nodeId);
  });

  test("configuration and state stay until the package is purged", async () => {
    await machine.runOk("docker", "swarm", "leave", "--force");
    await machine.runOk("apt-get", "remove", "--yes", "skep");
    expect((await machine.run("systemctl", "is-active", "skepd")).stdout).toBe("inactive\n");
    const paths = ["/usr/sbin/skepd", "/usr/lib/skep", CONFIG, STATE];
    expect(await Promise.all(paths.map(has))).toEqual([false, false, true, true]);
    await machine.runOk("apt-get", "purge", "--yes", "skep");
    expect([await has(CONFIG), await has(STATE)]).toEqual([false, false]);
  });
  test("the manual's commands install the deb package", async () => {
    const state = await follow("The Debian package", "skep info");
    expect(state).toMatch(/^Swarm: +inactive$/m);
    await machine.runOk("apt-get", "purge", "--yes", "skep");
  });

  test("the container image runs skepd", { ...LONG, timeout: BUILD_TIMEOUT_MS }, async () => {
    expect(await built).toEqual([0, null]);
    const engine = (...args: readonly string[]): Promise<string> =>
      machine.runOk("docker", "-H", "unix:///var/run/docker.sock", ...args);
    share(`skep-${SKEP_VERSION}-image.tar.gz`);
    await follow("The image");

    const licences = ["--entrypoint=cat", `skep:${SKEP_VERSION}`, "/usr/share/doc/skep/copyright"];
    expect(await engine("run", "--rm", ...licences)).toContain("@grpc/grpc-js");
    await eventually("skepd answers", 60_000, () => machine.runOk("docker", "version"));
    await machine.runOk("mkdir", "-p", "/srv/only-on-the-host");
    const ask = ["--silent", "--unix-socket", "/run/skep/skep.sock"];
    const seen = await machine.runOk(
      "curl",
      ...ask,
      "http://skep/skep/v1/path?path=/srv/only-on-the-host",
    );
    expect(JSON.parse(seen)).toMatchObject({ Kind: "folder" });
  });

  /** Starts Docker after Skep is configured, as the recommended docker.io may. */
  async function lateEngine(): Promise<string> {
    const tree = join(machine.folder, "late-engine");
    const control = "Package: late-engine\nVersion: 1\nArchitecture: all\nDepends: skep\n";
    mkdirSync(join(tree, "DEBIAN"), { recursive: true });
    writeFileSync(join(tree, "DEBIAN/control"), `${control}Maintainer: test\nDescription: test\n`);
    const postinst = "#!/bin/sh\nsystemctl start docker.service\n";
    writeFileSync(join(tree, "DEBIAN/postinst"), postinst, { mode: 0o755 });
    await here("dpkg-deb", "-Znone", "--build", tree, `${tree}.deb`);
    return `${tree}.deb`;
  }

  /** The same files with a higher version. */
  async function newer(): Promise<string> {
    const tree = join(machine.folder, "newer");
    await here("dpkg-deb", "--raw-extract", deb, tree);
    await here("sed", "-i", "s/^Version: .*/Version: 999/", join(tree, "DEBIAN/control"));
    await here("dpkg-deb", "-Znone", "--build", tree, `${tree}.deb`);
    return `${tree}.deb`;
  }
});
