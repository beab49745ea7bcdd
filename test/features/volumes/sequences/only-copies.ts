/** No clean-up deletes a stopped service's data, and a dead skepd brings no second writer. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import type { EngineName } from "../../../lib/hosts/engines.ts";
import type { Host } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequence, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const FAILOVER_MS = 60_000;

/** Starts the service on the host, to which no constraint keeps it afterwards. */
async function createOn(stage: Stage, host: Host, name: string, ...flags: string[]) {
  const pin = `node.hostname==${host.name}`;
  const task = ["--stop-signal=KILL", ...flags, BUSYBOX_IMAGE, "sleep", "1d"];
  await stage.manager.dockerOk(
    "service",
    "create",
    "-d",
    "--name",
    name,
    "--constraint",
    pin,
    ...task,
  );
  await stage.container(name, host);
  await stage.manager.dockerOk("service", "update", "--quiet", "--constraint-rm", pin, name);
}

async function backupFlags(stage: Stage, labels: object): Promise<string[]> {
  const folder = join(stage.hosts.folder, "backups");
  mkdirSync(folder);
  for (const [secret, text] of Object.entries({ repository: folder, password: "sesame" })) {
    writeFileSync(join(stage.hosts.folder, secret), text);
    await stage.manager.dockerOk("secret", "create", secret, join(stage.hosts.folder, secret));
  }
  const secrets = { "skep.backup.repository": "repository", "skep.backup.password": "password" };
  return Object.entries({ ...secrets, ...labels }).map((label) => `--label=${label.join("=")}`);
}

const volumesOn = async (host: Host): Promise<string[]> =>
  (await host.engine("volume", "ls", "-q")).split("\n").filter(Boolean).sort();

const hostsOf = async (stage: Stage, service: string): Promise<string[]> =>
  (await stage.containers(service)).map(({ host }) => host.name).sort();

const statusHas = (stage: Stage, pattern: RegExp, waitMs = SOON_MS) =>
  eventually(`skep status has ${pattern}`, waitMs, async () => {
    assert.match((await stage.skep("status")).stdout.replaceAll(/\s+/g, " "), pattern);
    return true;
  });

function prunes(engine: EngineName): Sequence {
  return {
    title: `skepd's socket spares the volumes of stopped services, with ${engine}`,
    hosts: { engine },
    async play(stage) {
      const [manager, worker] = [stage.manager, stage.host(2)];
      const pairs = [
        [manager, "stopped"],
        [worker, "zero"],
      ] as const;
      for (const [host, name] of pairs) {
        await createOn(stage, host, name, `--mount=source=${name},target=/data`);
        await stage.exec(name, "echo 1 >/data/row");
      }
      await ok(stage.skep("stop", "stopped"));
      await ok(stage.skep("scale", "zero=0"));
      // The CLI of Docker 20.10 has no `--all`, and means that without it.
      const prune = ["volume", "prune", engine === "docker-20" ? "-f" : "-af"];
      // `docker system prune` fails with Podman, which has no build cache to prune.
      const cleanUp =
        engine === "podman" ? ["container", "prune", "-f"] : ["system", "prune", "-f", "--volumes"];
      for (const [host, name] of pairs) {
        await host.engine("volume", "create", "unused");
        await eventually("no container has the volume", SOON_MS, async () => {
          await host.dockerOk(...cleanUp);
          return (await host.engine("ps", "-aq")) === "";
        });
        await host.dockerOk(...prune);
        assert.match(await refused(host.docker("volume", "rm", "-f", name)), /in use by service/);
        assert.deepEqual(await volumesOn(host), [name]);
      }

      await manager.stop();
      await worker.dockerOk(...prune);
      assert.match(await refused(worker.docker("volume", "rm", "zero")), /no manager says/);
      assert.deepEqual(await volumesOn(worker), ["zero"]);
      await manager.start();
      await stage.ready();

      await worker.engine("volume", "rm", "zero");
      await statusHas(stage, /The volume zero is gone from host-2/, 15_000);
      assert.match(await refused(stage.skep("status")), /skep volume forget zero/);
      await ok(stage.skep("start", "stopped"));
      assert.equal(await stage.exec("stopped", "cat /data/row"), "1");
    },
  };
}

export const ONLY_COPIES: Sequences = {
  prunes: prunes("docker-28"),
  "prunes-docker-20": prunes("docker-20"),
  "prunes-podman": prunes("podman"),
  "unpaused-snapshot": {
    title: "a script restores a snapshot whose files may not fit only with a yes",
    hosts: {},
    async play(stage) {
      const flags = await backupFlags(stage, {
        "skep.backup": "manual",
        "skep.backup.pause": "off",
      });
      await createOn(stage, stage.host(2), "db", "--mount=source=rows,target=/data", ...flags);
      await stage.exec("db", "echo 1 >/data/row");
      await ok(stage.skep("volume", "backup", "rows"));
      await stage.exec("db", "echo 2 >/data/row");
      assert.match(
        await refused(stage.skep("volume", "restore", "rows")),
        /may be inconsistent.*--accept doubtful-snapshot/,
      );
      assert.equal(await stage.exec("db", "cat /data/row"), "2");
      await ok(stage.skep("volume", "restore", "--yes", "rows"));
      assert.equal(await stage.exec("db", "cat /data/row"), "1");
    },
  },
  "dead-skepd": {
    title: "a machine that answers gets no second writer, and its backup ages meanwhile",
    hosts: {},
    async play(stage) {
      const home = stage.host(2);
      for (const host of stage.hosts.nodes) await host.runOk("mkdir", "-p", "/srv/a", "/srv/b");
      const folder = (path: string) => [
        `--mount=type=bind,source=${path},target=/data`,
        "--label=skep.volume=anywhere",
      ];
      const restores = await backupFlags(stage, {
        "skep.backup": "*/10 * * * * *",
        "skep.backup.restore": "30s",
        "skep.failover": "10s",
      });
      await createOn(stage, home, "db", "--mount=source=rows,target=/data", ...restores);
      await createOn(stage, home, "files", ...folder("/srv/a"), "--label=skep.failover=3s");
      await createOn(stage, home, "before", ...folder("/srv/b"));
      await createOn(stage, home, "web");
      await stage.exec("db", "echo 1 >/data/row");
      await eventually("a backup is made", FAILOVER_MS, async () => {
        return (await stage.skep("volume", "snapshots", "-q", "rows")).stdout !== "";
      });

      await home.crash();
      await stage.manager.dockerOk("service", "rm", "before");
      const task = [...folder("/srv/b"), BUSYBOX_IMAGE, "sleep", "1d"];
      await stage.manager.dockerOk("service", "create", "-d", "--name=after", ...task);
      await eventually("web fails over", FAILOVER_MS, async () => (await hostsOf(stage, "web"))[1]);
      await statusHas(stage, /the machine of host-2 still answers/);
      assert.match(await refused(stage.manager.docker("node", "rm", "host-2")), /still answers/);
      await pause(25_000);
      const places = () => Promise.all(["db", "files", "after"].map((one) => hostsOf(stage, one)));
      assert.deepEqual(await places(), [["host-2"], ["host-2"], []]);

      home.powerOff();
      for (const name of ["files", "after"])
        await eventually(`${name} runs`, FAILOVER_MS, async () => (await hostsOf(stage, name))[0]);
      await statusHas(stage, /allows an age of 30s, but host-2 may have written until/);
      await pause(15_000);
      assert.deepEqual(await hostsOf(stage, "db"), []);
      await ok(stage.skep("volume", "restore", "--home-is-off", "rows"));
      await stage.container("db");
    },
  },
};
