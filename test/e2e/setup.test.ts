/** A cluster's life on two machines behind ssh. See test/features/setup/README.md. */
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import {
  expectBundledRuntime,
  expectNoChangeBy,
  nodesOf,
  SUDO,
  setupCommand,
  startServers,
  YES,
} from "../features/setup/operator.ts";
import {
  containersOn,
  RELEASE,
  releasedPackage,
  silentPackage,
} from "../features/setup/released-cluster.ts";
import { LABELS, type Storage, startStorage } from "../features/volume-backups/storage.ts";
import { layOutBusybox } from "../lib/engine.ts";
import { lacksConda } from "../lib/hosts/conda.ts";
import type { Machine, Machines } from "../lib/hosts/machines.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { releaseUnavailable } from "../lib/release.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 90_000;

describe.skipIf(unavailable(...HOSTS_NEED))("on a private network", { timeout: 900_000 }, () => {
  let servers: Machines;

  beforeAll(async () => {
    servers = await startServers({
      privateNetwork: true,
      machines: [
        { name: "a", system: "prepared", user: "admin" },
        { name: "b", system: "prepared" },
      ],
    });
    const { laptop } = servers;
    await laptop.runOk("docker", "context", "create", "mine", "--docker", "host=unix:///run/mine");
    await laptop.runOk("docker", "context", "use", "mine");
  }, 900_000);
  afterAll(() => servers?.stop());

  test("skep setup forms a cluster that skep and docker reach", async () => {
    const { laptop, machines } = servers;
    const shown = await laptop.terminal(setupCommand(machines), SUDO, YES).succeeds();
    expect(shown).toContain("private network");
    expect(shown).toContain("The cluster is ready: 2 nodes, 1 manager.");
    expect(await nodesOf(laptop)).toEqual(["a ready manager 10.0.0.1", "b ready worker 10.0.0.2"]);
    expect(await laptop.runOk("docker", "context", "show")).toBe("mine");
    expect(await laptop.runOk("skep", "node", "ls")).toMatch(/ a +Ready/i);
    for (const machine of machines) await expectBundledRuntime(machine);
  });

  test("a second run changes nothing", async () => {
    await expectNoChangeBy(servers, setupCommand(servers.machines));
  });

  test("a change names its cluster, and no network takes the machines' subnet", LONG, async () => {
    const { laptop } = servers;
    const changed = await laptop.run("skep", "node", "update", "--label-add", "disk=ssd", "b");
    expect(changed).toMatchObject({ code: 0, stderr: expect.stringContaining("admin@a") });
    const subnet = "network inspect --format '{{(index .IPAM.Config 0).Subnet}}' ingress";
    expect(await laptop.runOk("sh", "-c", `docker --context skep ${subnet}`)).toMatch(/^10\.[1-9]/);
  });

  // These are the short forms of setup-upgrade, run, setup-retire and cluster-backups.
  describe.skipIf(releaseUnavailable(RELEASE) || lacksConda("rclone"))("the last release", () => {
    let [a, b]: Machine[] = [];
    let storage: Storage;
    const sh = (script: string) => servers.laptop.run("bash", "-o", "pipefail", "-c", script);
    const skep = (...args: readonly string[]) => servers.laptop.runOk("skep", ...args);
    /** Each start of the service adds a line. */
    const notesOn = (machine: Machine): Promise<string> =>
      eventually(`notes runs on ${machine.name}`, WAIT_MS, async () => {
        const id = await machine.engine("ps", "--quiet", "--filter", "name=^notes.1");
        return machine.engine("exec", id, "cat", "/data/file");
      });

    beforeAll(async () => {
      const { laptop, machines, folder } = servers;
      [a, b] = machines;
      const purge = "skep leave --force; apt-get purge --yes skep";
      await Promise.all(machines.map((machine) => machine.runOk("sh", "-ec", purge)));
      const setup = setupCommand(machines, "--package", await releasedPackage(folder));
      await laptop.terminal(setup, SUDO, YES).succeeds();
      storage = await startStorage({ client: laptop.station, folder });
      for (const [name, file] of Object.entries(storage.secrets))
        await a.runOk("docker", "secret", "create", name, file);

      // Only the manager has the image, and the worker gets the volume.
      const root = layOutBusybox(mkdtempSync(join(folder, "image-")));
      await a.runOk("tar", "-C", root, "-cf", `${root}.tar`, ".");
      await a.engine("import", `${root}.tar`, "notes:1");
      await a.runOk("skep", "node", "update", "--availability", "pause", "a");
      await a.runOk(
        ...["docker", "service", "create", "--quiet", "--name", "notes"],
        ...Object.entries(LABELS).flatMap(([name, text]) => ["--label", `${name}=${text}`]),
        ...["--mount", "source=notes,target=/data", "notes:1", "sh", "-c"],
        "trap exit TERM; hostname >> /data/file; sleep 1d & wait",
      );
      await a.runOk("skep", "node", "update", "--availability", "active", "a");
    }, 900_000);
    afterAll(() => storage?.stop());

    test(
      "skep upgrade rolls the package back after this build has led and written",
      LONG,
      async () => {
        const { laptop } = servers;
        const silent = await silentPackage(laptop.variables["SKEP_PACKAGE"], SKEP_VERSION);
        const versionOfA = () =>
          a.runOk("skep", "node", "ls", "--filter=name=a", "--format={{.SkepVersion}}");
        const [before, notes] = [await containersOn(b), await notesOn(b)];
        const terminal = laptop.terminal(`skep upgrade --package ${silent}`, SUDO, YES);
        await eventually(
          "this build leads",
          4 * WAIT_MS,
          async () => (await versionOfA()) === SKEP_VERSION,
        );
        await a.runOk("sh", "-c", "echo text | skep config create written -");
        await a.runOk("docker", "service", "update", "--detach", "--label-add=by=new", "notes");

        expect(await terminal.ends(), terminal.text).toBe(1);
        expect(terminal.text).toMatch(/rolled back/);
        await eventually(
          "the release leads",
          WAIT_MS,
          async () => (await versionOfA()) === RELEASE,
        );
        expect(await a.runOk("docker", "config", "ls", "--format={{.Name}}")).toBe("written");
        const label = ["service", "inspect", "--format={{.Spec.Labels.by}}", "notes"];
        expect(await a.runOk("docker", ...label)).toBe("new");
        await a.runOk("docker", "config", "rm", "written");
        expect([await containersOn(b), await notesOn(b)]).toEqual([before, notes]);
      },
    );

    test("skep upgrade takes it to this build, and restarts no container", async () => {
      const before = await containersOn(b);
      expect(before).toContain("/notes.1.");
      const shown = await servers.laptop.terminal("skep upgrade", SUDO, YES).succeeds();
      expect(shown).toContain(`${RELEASE} -> ${SKEP_VERSION}`);
      expect(shown).toContain(`Upgraded 2 nodes to Skep ${SKEP_VERSION}.`);
      const nodes = await skep("node", "ls", "--format", "{{.Status}} {{.SkepVersion}}");
      expect(nodes.split("\n")).toEqual(Array(2).fill(`Ready ${SKEP_VERSION}`));
      expect(await containersOn(b)).toBe(before);
      expect(await skep("backup", "ls")).toContain(`the last state of Skep ${RELEASE}`);
    });

    test("skep run has its input, output and exit code, and only reads the volume", async () => {
      const script = "cat /data/file -; echo lost > /data/file; exit 7";
      expect(await sh(`echo input | skep run notes sh -c '${script}'`)).toEqual({
        code: 7,
        stdout: `${await notesOn(b)}\ninput\n`,
        stderr: expect.stringContaining("Read-only file system"),
      });
      await eventually("the run is gone", WAIT_MS, async () => {
        const service = await skep("service", "ls", "--quiet", "--filter", "label=skep.run");
        return service + (await b.engine("ps", "-aq", "--filter", "name=-run-")) === "";
      });
    });

    test("skep node retire moves the data, also after its reader has left", async () => {
      const before = await notesOn(b);
      expect(await sh("skep node retire --yes b 2>&1 | head -n 1")).toMatchObject({ code: 0 });
      expect(await nodesOf(servers.laptop)).toEqual(["a ready manager 10.0.0.1"]);
      expect((await notesOn(a)).split("\n")).toEqual([before, expect.any(String)]);
      expect(await containersOn(b)).toBe("");
    });

    test("the cluster's backup brings the image and the data to another machine", async () => {
      const before = await notesOn(a);
      await skep("volume", "backup", "notes");
      const secrets = ["--repository", "url", "--password", "password", "--credentials", "keys"];
      const sheet = await skep("backup", "schedule", "manual", ...secrets);
      a.powerOff();
      await b.runOk("skep", "leave");
      await b.engine("system", "prune", "--all", "--force");
      const oldCopy = await b.engine("volume", "ls", "--quiet");
      expect(oldCopy).toMatch(/^notes\.old\.\S+$/);
      await b.engine("volume", "rm", oldCopy);
      expect(await b.engine("image", "ls", "--quiet")).toBe("");
      const { password, keys } = storage.secrets;
      const shown = await b.runOk(
        ...["skep", "recover", "--repository", /recover --repository '?([^\s']+)/.exec(sheet)[1]],
        ...["--password-file", password, "--credentials-file", keys],
        ...["--advertise-addr", b.station.privateAddress, "--yes"],
      );
      expect(shown).toContain("The cluster is recovered");
      await expect
        .poll(async () => (await notesOn(b)).split("\n"), { timeout: WAIT_MS })
        .toEqual([...before.split("\n"), expect.any(String)]);
    });
  });
});
