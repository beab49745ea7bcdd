/** Checks, installs and runs the files of a release, which `npm run package` builds. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  copyFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { inspectPackage } from "../../cli/features/setup/packages/inspect-driver.ts";
import { INSTALLED } from "../../cli/features/setup/packages/layout.ts";
import { OLDEST_NODE } from "../../cli/features/setup/packages/node-release.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { expectBundledRuntime, nodesOf, setupCommand, YES } from "../features/setup/operator.ts";
import { arm64Emulator, layOutArm64Runtime } from "../lib/arm64.ts";
import { ownRuntime } from "../lib/bundled-package.ts";
import { type CommandResult, runCommand } from "../lib/cluster.ts";
import { layOutBusybox } from "../lib/engine.ts";
import { outputOf } from "../lib/hosts/lan.ts";
import { type Machines, startMachines } from "../lib/hosts/machines.ts";
import { StockMachine } from "../lib/hosts/stock-machine.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { expectToRunCluster } from "../lib/installed-skep.ts";
import { IS_LONG, LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { blocksOf } from "../lib/manual.ts";
import { eventually } from "../lib/wait.ts";

const BUILD_TIMEOUT_MS = 900_000;
const CONFIG = "/etc/skep/skepd.json";
const BUNDLED = `skep_${SKEP_VERSION}_amd64.deb`;
const ARCHIVE = `skep-${SKEP_VERSION}-linux-amd64.tar.gz`;
const TARBALL = `skep-${SKEP_VERSION}.tgz`;
const SBOM = `skep-${SKEP_VERSION}.cdx.json`;
const STATE = "/var/lib/skep";
const ROOT = fileURLToPath(new URL("../..", import.meta.url));
const NEEDED = [
  "package/LICENSE",
  "package/README.md",
  "package/CHANGELOG.md",
  "package/docs/README.md",
  "package/docs/guides/operations.md",
  "package/docs/reference/compatibility.md",
  "package/docs/reference/openapi.json",
  "package/proto/raft.proto",
  "package/deploy/systemd/skepd.service",
  "package/deploy/examples/hello/compose.yaml",
  "package/deploy/examples/guestbook/Dockerfile",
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
  if (IS_LONG) {
    const runtimes = [await ownRuntime(), await layOutArm64Runtime(join(folder, "arm64"))];
    build.push(...runtimes.flatMap((runtime) => ["--runtime", runtime]));
  }
  const last = IS_LONG ? "-arm64.tar.gz" : ".deb";
  const child = spawn("env", build, { stdio: ["ignore", "pipe", "inherit"] });
  built = once(child, "exit");
  for await (const line of createInterface(child.stdout)) if (line.endsWith(last)) break;
}, BUILD_TIMEOUT_MS);
afterAll(async () => {
  await built;
  rmSync(folder, { recursive: true, force: true });
});

describe("the npm package", { timeout: 300_000 }, () => {
  const tarball = (): string => join(folder, TARBALL);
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

  test("has the files that the CLI puts into a server's package", async () => {
    const named = (listing: string, pattern: RegExp): readonly string[] =>
      [...listing.matchAll(pattern)].map(([, path = ""]) => path).sort();
    const deb = await here("dpkg-deb", "--contents", join(folder, `skep_${SKEP_VERSION}_all.deb`));
    expect(named(deb, /^-.* \.\/usr\/lib\/skep\/(.*)$/gm)).toEqual(
      named(await here("tar", "-tzf", tarball()), /^package\/(.*)$/gm),
    );
  });

  test("has the licence of each package that the SBOM lists, and of no other", async () => {
    const licences = ["package/dist/licences.txt", "package/dist/web/licences.txt"];
    const texts = await here("tar", "-xzOf", tarball(), ...licences);
    const licensed = [...texts.matchAll(/(?:^|\), )([@\w./-]+) (\d+\.\d+\.\d\S*) \(/gm)];
    const { components } = JSON.parse(readFileSync(join(folder, SBOM), "utf8"));
    const listed = components.filter(({ type }) => type === "library");
    expect(listed.map(({ name }) => name)).toEqual(expect.arrayContaining(["pino", "preact"]));
    expect(new Set(listed.map(({ name, version }) => `${name} ${version}`))).toEqual(
      new Set(licensed.map(([, name, version]) => `${name} ${version}`)),
    );
  });

  test("installs where Node.js says macOS, and names what needs Linux", LONG, async () => {
    const preload = join(folder, "darwin.cjs");
    writeFileSync(preload, 'Object.defineProperty(process, "platform", { value: "darwin" });');
    const onMac = (...words: readonly string[]): Promise<CommandResult> =>
      runCommand("env", [`NODE_OPTIONS=--require=${preload}`, ...words]);
    const place = join(folder, "mac");
    const alone = ["--offline", "--cache", join(folder, "empty"), "--no-audit", "--no-fund"];
    const installed = await onMac("npm", "install", "-g", "--prefix", place, ...alone, tarball());
    expect(installed, installed.stderr).toMatchObject({ code: 0 });

    const [skep, skepd] = [join(place, "bin/skep"), join(place, "bin/skepd")];
    const stderr = expect.stringContaining("needs Linux, and this is macOS");
    expect(await onMac(skepd)).toMatchObject({ code: 2, stderr });
    expect(await onMac(skep, "local")).toMatchObject({ code: 1, stderr });
    expect(await onMac(skep, "local", "down")).toMatchObject({ code: 1, stderr });
    expect((await onMac(skepd, "--help")).stdout).toContain("Usage: skepd");
  });
});

test("a package that dpkg-deb has compressed with xz is read too", async () => {
  const tree = join(folder, "repacked");
  await here("dpkg-deb", "--raw-extract", join(folder, `skep_${SKEP_VERSION}_all.deb`), tree);
  rmSync(join(tree, INSTALLED.root, "dist"), { recursive: true });
  await here("dpkg-deb", "-Zxz", "-z0", "--build", tree, `${tree}.deb`);
  const expected = { version: SKEP_VERSION, architecture: "all" };
  expect(await inspectPackage(`${tree}.deb`)).toMatchObject(expected);
});

test("skepd and skep of the package for arm64 run under qemu", LONG, async () => {
  const root = join(folder, "on-arm64");
  await here("dpkg-deb", "--extract", join(folder, `skep_${SKEP_VERSION}_arm64.deb`), root);
  const [qemu, ...node] = [...(await arm64Emulator()), join(root, INSTALLED.node)];
  const host = `unix://${root}/skep.sock`;
  const config = { hosts: [host], engine: "none", "metrics-addr": "" };
  writeFileSync(join(root, "skepd.json"), JSON.stringify(config));
  const flags = ["--config-file", `${root}/skepd.json`];
  flags.push("--data-root", `${root}/data`, "--exec-root", `${root}/run`);
  const skepd = spawn(qemu, [...node, join(root, INSTALLED.skepd), ...flags], { stdio: "inherit" });
  const ended = once(skepd, "exit");
  onTestFinished(() => void skepd.kill("SIGKILL"));
  const ask = ["--silent", "--fail", "--unix-socket", `${root}/skep.sock`, "http://skep/version"];
  const version = await eventually("skepd answers", 180_000, () => here("curl", ...ask));
  expect(JSON.parse(version)).toMatchObject({ Arch: "arm64" });
  const info = await here(qemu, ...node, join(root, INSTALLED.skep), "-H", host, "info");
  expect(info).toMatch(/^Swarm: +inactive$/m);
  skepd.kill("SIGTERM");
  expect(await ended).toEqual([0, null]);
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

  test("apt refuses the package without a runtime beside Debian's Node.js", async () => {
    const { code, stdout, stderr } = await machine.run("apt-get", "install", "--yes", deb);
    expect(code).not.toBe(0);
    expect(stdout + stderr).toContain(`Depends: nodejs (>= ${OLDEST_NODE})`);
  });

  test("the deb package starts skepd after the engine, and at every boot", async () => {
    await machine.runOk("systemctl", "stop", "docker.socket", "docker.service");
    await machine.runOk("rm", "-f", "/run/docker.sock");
    await install(await newNodejs(), deb, await lateEngine());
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

  const programOf = async (pid: string): Promise<string> =>
    machine.runOk("readlink", `/proc/${pid}/exe`);
  const skepdPid = (): Promise<string> =>
    machine.runOk("systemctl", "show", "--value", "--property=MainPID", "skepd");
  const managerPid = (): Promise<string> => machine.runOk("pgrep", "-f", "dist/manager/main.js");

  test("the package with a runtime takes its place, and keeps the tasks", LONG, async () => {
    const before = await containers();
    await install(share(BUNDLED));
    await eventually("the manager answers", 60_000, () => machine.runOk("skep", "node", "ls"));
    expect(await programOf(await skepdPid())).toBe(INSTALLED.node);
    expect(await programOf(await managerPid())).toBe(INSTALLED.node);
    expect(await containers()).toBe(before);
    await answers();
  });

  test("a skepd whose runtime was replaced still starts its manager", LONG, async () => {
    const [skepd, manager] = [await skepdPid(), await managerPid()];
    await machine.runOk("dpkg", "--unpack", join(machine.folder, BUNDLED));
    expect(await programOf(skepd)).toContain("(deleted)");
    await machine.runOk("sh", "-c", `kill -KILL ${manager}`);
    await eventually("a new manager answers", 90_000, async () => {
      expect(await programOf(await managerPid())).toBe(INSTALLED.node);
      return machine.runOk("skep", "service", "ls");
    });
    expect(await skepdPid()).toBe(skepd);
    await machine.runOk("dpkg", "--configure", "--pending");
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
    // CI builds only the package without a runtime.
    copyFileSync(IS_LONG ? join(folder, BUNDLED) : deb, join(machine.folder, BUNDLED));
    const state = await follow("The Debian package", "skep info");
    expect(state).toMatch(/^Swarm: +inactive$/m);
    await machine.runOk("apt-get", "purge", "--yes", "skep");
    expect(await has(INSTALLED.root)).toBe(false);
  });

  test("the manual's commands install and remove the plain archive", LONG, async () => {
    share(ARCHIVE);
    expect(await follow("The plain archive", "skep info")).toMatch(/^Swarm: +inactive$/m);
    const root = `/opt/skep-${SKEP_VERSION}`;
    expect(await programOf(await skepdPid())).toBe(`${root}/runtime/bin/node`);
    expect(await machine.runOk("systemctl", "is-enabled", "skepd")).toBe("enabled");

    await machine.runOk("sh", "-c", `echo '{}' > ${CONFIG}; ${root}/install`);
    expect(await machine.runOk("cat", CONFIG)).toBe("{}");
    await machine.runOk("chmod", "o+w", root);
    expect((await machine.run(`${root}/install`)).stderr).toContain(`can change ${root}.`);

    await follow("Remove the plain archive", `rm -r ${STATE} ${CONFIG}`);
    expect(await Promise.all([root, "/usr/local/bin/skep"].map(has))).toEqual([false, false]);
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

  /** Replaces Debian's `nodejs`, as NodeSource's package does. */
  async function newNodejs(): Promise<string> {
    const tree = join(machine.folder, "nodejs");
    const control = `Package: nodejs\nVersion: ${process.versions.node}\nArchitecture: amd64\n`;
    for (const name of ["DEBIAN", "usr/bin"]) mkdirSync(join(tree, name), { recursive: true });
    writeFileSync(join(tree, "DEBIAN/control"), `${control}Maintainer: test\nDescription: test\n`);
    cpSync(await ownRuntime(), join(tree, "opt/nodejs"), { recursive: true });
    symlinkSync("/opt/nodejs/bin/node", join(tree, "usr/bin/node"));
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

test("SHA256SUMS has the checksum of every file", { timeout: BUILD_TIMEOUT_MS }, async () => {
  expect(await built).toEqual([0, null]);
  const files = [TARBALL, SBOM, `skep_${SKEP_VERSION}_all.deb`];
  if (IS_LONG) {
    const forArm = [BUNDLED, ARCHIVE].map((file) => file.replace("amd64", "arm64"));
    files.push(BUNDLED, ARCHIVE, ...forArm, `skep-${SKEP_VERSION}-image.tar.gz`);
  }
  const checked = await here("env", "-C", folder, "LC_ALL=C", "sha256sum", "-c", "SHA256SUMS");
  expect(checked.split("\n")).toEqual(files.map((file) => `${file}: OK`));
});

describe.skipIf(unavailable(...HOSTS_NEED))(
  "on a laptop without a checkout",
  { ...LONG, timeout: 900_000 },
  () => {
    let servers: Machines;
    /** The laptop's copy of a file of the release. */
    const download = (file: string): string => join(servers.folder, file);

    beforeAll(async () => {
      expect(await built).toEqual([0, null]);
      servers = await startMachines({
        privateNetwork: true,
        machines: [
          { name: "a", system: "prepared" },
          { name: "b", system: "prepared" },
        ],
      });
      for (const file of [TARBALL, BUNDLED, ARCHIVE, "SHA256SUMS"]) {
        copyFileSync(join(folder, file), download(file));
      }
      // The laptop has mounts of its own, so this hides the checkout only there.
      await servers.laptop.runOk("mount", "-t", "tmpfs", "tmpfs", ROOT);
      expect(await servers.laptop.runOk("ls", "-A", ROOT)).toBe("");
      const [check] = blocksOf("docs/start/installing.md", "Check the files");
      await servers.laptop.runOk("env", "-C", servers.folder, "sh", "-ec", check);
    }, 900_000);
    afterAll(() => servers?.stop());

    const putOnPath = (skep: string): Promise<string> =>
      servers.laptop.runOk("ln", "-sf", skep, "/usr/local/bin/skep");

    test("the npm package's CLI sets up a machine with the Debian package", async () => {
      const {
        laptop,
        machines: [a],
      } = servers;
      // The laptop has Node.js but no npm, so npm writes into the folder that the laptop shares.
      const prefix = join(servers.folder, "npm");
      const alone = ["--offline", "--cache", join(folder, "empty"), "--no-audit", "--no-fund"];
      await here("npm", "install", "--global", "--prefix", prefix, ...alone, download(TARBALL));
      await putOnPath(join(prefix, "bin/skep"));

      const setup = setupCommand([a], "--package", download(BUNDLED));
      expect(await laptop.terminal(setup, YES).succeeds()).toContain("The cluster is ready");
      expect(await nodesOf(laptop)).toEqual([expect.stringMatching(/^a ready manager /)]);
      await expectBundledRuntime(a);
    });

    test("the archive's CLI adds a machine with a package of its own files", async () => {
      const {
        laptop,
        machines: [, b],
      } = servers;
      await laptop.runOk("tar", "-xzf", download(ARCHIVE), "-C", "/opt");
      await putOnPath(`/opt/skep-${SKEP_VERSION}/bin/skep`);

      const shown = await laptop.terminal(`skep node add ${b.login}`, YES).succeeds();
      expect(shown).toContain(`Building ${BUNDLED}`);
      const nodes = await laptop.runOk(
        "skep",
        "node",
        "ls",
        "--format",
        "{{.Status}} {{.SkepVersion}}",
      );
      expect(nodes.split("\n")).toEqual(Array(2).fill(`Ready ${SKEP_VERSION}`));
      await expectBundledRuntime(b);
    });
  },
);
