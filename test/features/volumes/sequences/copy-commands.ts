/** `skep volume use`, `discard` and `rm` touch exactly what they name, on every engine. */

import assert from "node:assert/strict";
import { join } from "node:path";
import { addressFlags, SKEP, wipe } from "../../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import type { EngineName } from "../../../lib/hosts/engines.ts";
import type { Host } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequence, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const MOUNTS = ["--mount", "source=rows,target=/a", "--mount", "source=wal,target=/b"];

const volumesOn = async (host: Host): Promise<string> =>
  (await host.engine("volume", "ls", "-q"))
    .split("\n")
    .map((name) => name.replace(/\.old\..*/, ".old"))
    .sort()
    .join(" ");

const hasVolumes = (host: Host, names: string): Promise<boolean> =>
  eventually(`${host.name} has ${names}`, SOON_MS, async () => {
    assert.equal(await volumesOn(host), names);
    return true;
  });

/** Runs `skep` on a terminal, and types the answer. */
async function onTerminal({ manager }: Stage, answer: string, words: string): Promise<string> {
  const command = `${process.execPath} ${SKEP} -H ${manager.host} ${words}`;
  const script = `echo ${answer} | CI= script -qec "$0" /dev/null`;
  return (await manager.run("sh", "-c", script, command)).stdout;
}

async function play(stage: Stage, engine: EngineName): Promise<void> {
  const [second, third] = [stage.host(2), stage.host(3)];
  const files = async () => (await stage.exec("db", "echo /a/* /b/*")).trim();
  const create = ["service", "create", "--name=db", "--detach", "--no-resolve-image", ...MOUNTS];
  const pin = "node.hostname==host-2";
  const task = ["--stop-signal=SIGKILL", BUSYBOX_IMAGE, "sleep", "100d"];
  await stage.manager.dockerOk(...create, "--constraint", pin, ...task);
  await stage.exec("db", "echo 1 > /a/first; echo 1 > /b/first");
  await stage.manager.dockerOk("service", "update", "--quiet", "--constraint-rm", pin, "db");
  await ok(stage.skep("volume", "move", "rows", "host-3"));
  await stage.exec("db", "touch /a/second /b/second");
  await hasVolumes(second, "rows.old wal.old");

  await second.engine("volume", "create", "unused");
  await second.dockerOk("volume", "prune", "-f");
  // The CLI of Docker 20.10 has no `--all`, and means that without it.
  if (engine !== "docker-20") {
    assert.equal(await volumesOn(second), "rows.old unused wal.old");
    await second.dockerOk("volume", "prune", "-af");
  }
  if (engine !== "podman") await second.engine("system", "prune", "-f", "--volumes");
  assert.equal(await volumesOn(second), "rows.old wal.old");
  const sized = /current on host-3 \([\d.]+ \w+, written .+\), old \w+ on host-2 \(.+ left\)/;
  await eventually("the list has both sizes", SOON_MS, async () =>
    sized.test(await ok(stage.skep("volume", "ls"))),
  );

  // A container can read an old copy, and what it writes there is in no other copy.
  const [old = ""] = (await second.engine("volume", "ls", "-q")).split("\n").sort();
  await second.engine("run", "--rm", "-v", `${old}:/a`, BUSYBOX_IMAGE, "cp", "/a/first", "/a/late");
  assert.match(
    await refused(stage.skep("volume", "discard", "rows")),
    /no other copy has.*--accept only-copy/,
  );
  const asked = await onTerminal(stage, "n", "volume discard rows");
  assert.match(asked, /old \w+ on host-2 .*exist nowhere else.*nothing was changed/s);
  assert.doesNotMatch(await onTerminal(stage, "y", "volume discard wal"), /nowhere else/);
  await hasVolumes(second, "rows.old");

  // The other volume of the task moves along.
  await ok(stage.skep("volume", "use", "rows", "host-2"));
  await stage.container("db", second);
  assert.equal(await files(), "/a/first /a/late /b/first /b/second");
  await hasVolumes(third, "rows.old wal.old");

  assert.match(await refused(stage.skep("volume", "rm", "rows")), /in use by service db/);
  await stage.removeServices();
  await second.engine("create", "--name=holder", "-v", "rows:/a", BUSYBOX_IMAGE, "true");
  const remove = () => stage.skep("volume", "rm", "--yes", "rows");
  await eventually("only the container keeps the volume", SOON_MS, async () =>
    /a container mounts volume rows/.test(await refused(remove())),
  );
  await second.engine("rm", "holder");
  assert.match(
    await refused(stage.skep("volume", "rm", "rows")),
    /no other copy has.*--accept only-copy/,
  );
  assert.match(await ok(remove()), /a copy of rows stays: old \w+ on host-3/);
  assert.deepEqual([await volumesOn(second), await volumesOn(third)], ["wal", "rows.old wal.old"]);

  await third.engine("volume", "create", "homeless");
  await ok(stage.skep("volume", "rm", "homeless"));
  assert.match(
    await refused(stage.skep("volume", "discard", "rows")),
    /no other copy has.*--accept only-copy/,
  );
  await ok(stage.skep("volume", "discard", "--yes", "rows"));
  await hasVolumes(third, "wal.old");
}

/** The manager's data root is lost while its engine and the database run on. */
async function restoreBesideWriter(stage: Stage): Promise<void> {
  const { manager } = stage;
  const backup = join(stage.hosts.folder, "cluster.backup");
  const create = ["service", "create", "--name=db", "--detach", "--no-resolve-image", ...MOUNTS];
  const task = ["--stop-signal=SIGKILL", BUSYBOX_IMAGE, "sleep", "100d"];
  await manager.dockerOk(...create, "--constraint", "node.role==manager", ...task);
  const { id } = await stage.container("db");
  await ok(stage.skep("backup", "create", backup));
  await stage.exec("db", "touch /a/late");
  await manager.stop();
  wipe(manager);
  await manager.start();
  await ok(stage.skep("backup", "restore", backup, ...addressFlags(manager)));
  const nodes = await manager.dockerOk("node", "ls", "-q", "--filter", "name=host-1");
  const self = await manager.dockerOk("info", "--format", "{{.Swarm.NodeID}}");
  await manager.dockerOk("node", "rm", "--force", nodes.replace(self, "").trim());
  const errors = () => manager.dockerOk("service", "ps", "--no-trunc", "--format={{.Error}}", "db");
  await eventually("the task names the container", SOON_MS, async () => {
    assert.match(await errors(), /waits for the end of container db\.1\..*stop it on host-1/);
    return true;
  });
  assert.equal((await stage.container("db")).id, id);
  await manager.engine("stop", id);
  assert.equal(await stage.exec("db", "ls /a"), "late");
}

const on = (engine: EngineName): Sequence => ({
  title: `old copies survive a prune, and commands delete what they name, with ${engine}`,
  hosts: { engine },
  play: (stage) => play(stage, engine),
});

export const COPY_COMMANDS: Sequences = {
  "restore-beside-writer": {
    title: "a restored manager starts no second writer beside the container of its former self",
    hosts: {},
    play: restoreBesideWriter,
  },
  "commands-docker-28": on("docker-28"),
  "commands-docker-20": on("docker-20"),
  "commands-podman": on("podman"),
};
