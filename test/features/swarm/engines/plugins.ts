/** Services that use a plugin which the engine manages. */
import { chmodSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { loadProgramImage } from "../../../lib/hosts/program-image.ts";
import type { Host } from "../../../lib/hosts.ts";
import { LONG } from "../../../lib/later.ts";
import { eventually } from "../../../lib/wait.ts";
import { ON_SWARM, on, type Site, WAIT_MS } from "../site.ts";

const SOCAT_IMAGE = "skep-test/plugin-root:latest";
const SCRIPT = fileURLToPath(new URL("./plugin.sh", import.meta.url));
const TALKER = [BUSYBOX_IMAGE, "sh", "-c", "echo hello; exec sleep 1000000"];

/** Makes a plugin that is a volume driver and a log driver. It is not enabled yet. */
export async function createPlugin(host: Host, name: string): Promise<void> {
  const folder = join(host.folder, `plugin-${name.replace(/\W/g, "-")}`);
  const root = join(folder, "rootfs");
  mkdirSync(join(root, "data"), { recursive: true });
  await loadProgramImage([host], SOCAT_IMAGE, ["socat"]);
  const container = await host.engine("create", SOCAT_IMAGE);
  const unpack = 'docker -H "$1" export "$2" | tar -x -C "$3"';
  await host.runOk("sh", "-c", unpack, "sh", host.engineAddress, container, root);
  await host.engine("rm", container);
  await host.engine("rmi", SOCAT_IMAGE);
  cpSync(SCRIPT, join(root, "serve"));
  chmodSync(join(root, "serve"), 0o755);
  // The engine refuses a second plugin with the same files.
  writeFileSync(join(root, "name"), name);
  const config = {
    entrypoint: ["/bin/socat", "UNIX-LISTEN:/run/docker/plugins/p.sock,fork", "EXEC:/serve"],
    interface: { types: ["docker.volumedriver/1.0", "docker.logdriver/1.0"], socket: "p.sock" },
    network: { type: "host" },
    propagatedMount: "/data",
  };
  writeFileSync(join(folder, "config.json"), JSON.stringify(config));
  await host.engine("plugin", "create", name, folder);
}

export function plugins(site: Site): void {
  const volume = (name: string, driver: string): readonly string[] => [
    "--mount",
    `type=volume,src=${name},dst=/data,volume-driver=${driver}`,
  ];
  const waitsForPlugin = (service: string): Promise<unknown> =>
    eventually(`${service} waits for its plugin`, WAIT_MS, async () => {
      const format = ["--no-trunc", "--format", "{{.Error}}"];
      return /missing plugin/.test(
        await site.manager.dockerOk("service", "ps", ...format, service),
      );
    });
  const listed = async (host: Host): Promise<readonly string[]> => {
    const format = "{{range .Description.Engine.Plugins}}{{.Type}}={{.Name}} {{end}}";
    const all = await site.manager.dockerOk("node", "inspect", "--format", format, host.name);
    return all.split(" ").filter((one) => one.includes(":"));
  };
  const logs = (service: string, pattern: RegExp): Promise<unknown> =>
    eventually(`the log of ${service} matches ${pattern}`, WAIT_MS, async () => {
      const { stdout, stderr } = await site.manager.docker("service", "logs", "--raw", service);
      if (!pattern.test(stdout + stderr)) throw new Error(stdout + stderr);
      return true;
    });

  test("services wait for a managed plugin, and run once it is enabled", async () => {
    const { worker } = site;
    await createPlugin(worker, "store");
    await site.create("kept", ...volume("files", "store"), ...TALKER);
    await site.create("logged", "--log-driver", "store:latest", ...TALKER);
    const silent = ["--log-driver", "store", "--log-opt", "cache-disabled=true"];
    await site.create("silent", "--mode", "global", ...silent, ...TALKER);
    for (const service of ["kept", "logged", "silent"]) await waitsForPlugin(service);
    expect(await listed(worker)).toEqual([]);

    await worker.dockerOk("plugin", "enable", "store");
    for (const service of ["kept", "logged", "silent"]) await site.running(service, 1);
    expect(await listed(worker)).toEqual(["Log=store:latest", "Volume=store:latest"]);
    const container = await site.container(worker, "kept");
    expect((await site.exec(worker, container, "cat /data/maker")).stdout).toBe("plugin\n");
    // The engine keeps a copy for a driver that can't read, unless it is told not to.
    await logs("logged", /^hello$/m);
    // Swarm prints nothing here.
    if (!ON_SWARM) await logs("silent", /does not support reading/);

    await site.removeServices();
    // The task has stopped, but its container may not be removed yet.
    await eventually("the volume is free", WAIT_MS, () => worker.engine("volume", "rm", "files"));
    await worker.dockerOk("plugin", "rm", "--force", "store");
    await eventually("the node has no plugin", WAIT_MS, async () => {
      return (await listed(worker)).length === 0;
    });
  }, 180_000);

  // Swarm accepts the default and drops it.
  test.skipIf(ON_SWARM)("the swarm's default log driver may be a plugin", LONG, async () => {
    const { manager, worker } = site;
    const setDefaults = async (TaskDefaults: object): Promise<void> => {
      const curl = ["-fsS", "--unix-socket", manager.host.replace("unix://", "")];
      const { Spec, Version } = JSON.parse(await manager.runOk("curl", ...curl, "http://d/swarm"));
      const body = ["--json", JSON.stringify({ ...Spec, TaskDefaults })];
      const update = `http://d/swarm/update?version=${Version.Index}`;
      await manager.runOk("curl", ...curl, ...body, update);
    };
    await createPlugin(worker, "usual");
    await worker.dockerOk("plugin", "enable", "usual");
    await setDefaults({ LogDriver: { Name: "usual" } });
    await site.create("plain", ...on(worker), ...TALKER);
    const container = await site.container(worker, "plain");
    const format = "{{.HostConfig.LogConfig.Type}}";
    expect(await worker.engine("inspect", "-f", format, container)).toBe("usual");
    await logs("plain", /^hello$/m);
    await setDefaults({ LogDriver: {} });
    await site.removeServices();
    await worker.dockerOk("plugin", "rm", "--force", "usual");
  });

  test("a plugin's volume follows its task, and a tag must match", {
    ...LONG,
    timeout: 240_000,
  }, async () => {
    const { manager, worker, guarded } = site;
    const name = "team/store:v1";
    for (const host of [worker, guarded]) {
      await createPlugin(host, name);
      await host.engine("plugin", "enable", name);
    }
    await site.create("untagged", ...volume("other", "team/store"), ...TALKER);
    await site.create("db", ...on(worker), ...volume("shared", name), ...TALKER);
    await site.running("db", 1);
    const [, from = ""] = on(worker);
    const [, to = ""] = on(guarded);
    const move = ["--detach", "--constraint-rm", from, "--constraint-add", to];
    await manager.dockerOk("service", "update", "--no-resolve-image", ...move, "db");
    const container = await site.container(guarded, "db");
    await waitsForPlugin("untagged");

    // A node that loses a plugin keeps the tasks that run.
    await guarded.engine("plugin", "disable", "--force", name);
    await eventually("the node has no plugin", WAIT_MS, async () => {
      return (await listed(guarded)).length === 0;
    });
    expect(await site.container(guarded, "db")).toBe(container);

    await guarded.engine("plugin", "enable", name);
    await site.removeServices();
    for (const host of [worker, guarded]) {
      await host.engine("volume", "rm", "shared");
      await host.dockerOk("plugin", "rm", "--force", name);
    }
  });
}
