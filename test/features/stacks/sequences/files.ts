/** A task gets the files that its project has, or the command is refused. */
import assert from "node:assert/strict";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { SKEP } from "../../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, type Stage } from "../../volumes/sequences/stage.ts";

const deploy = { update_config: { monitor: "1s" } };
const IDLE = { image: BUSYBOX_IMAGE, init: true, command: ["sleep", "1d"], deploy };

/** A checkout on a worker's own disk, which the manager lacks. The project is in its folder `stack`. */
function laptop(stage: Stage, user: string, stack: string) {
  const [host, folder] = [stage.host(3), `/home/${user}/${stack}`];
  const pathOf = (name: string): string => host.file(join(folder, name));
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(pathOf(name)), { recursive: true });
    writeFileSync(pathOf(name), text);
  };
  return {
    write,
    remove: (name: string) => rmSync(pathOf(name)),
    mount: (...volumes: readonly string[]) =>
      write("compose.yaml", JSON.stringify({ services: { web: { ...IDLE, volumes } } })),
    skep: (...args: readonly string[]) =>
      host.run("env", "-C", folder, process.execPath, SKEP, "-H", stage.manager.host, ...args),
  };
}

async function besideProject(stage: Stage): Promise<void> {
  const mounts = ["../common/config.xml:/etc/config.xml:ro", "../common/pages:/pages:ro"];
  const [ann, bob] = ["ann", "bob"].map((user) => {
    const one = laptop(stage, user, "beside");
    one.write("../common/config.xml", "one");
    one.write("../common/pages/index", "page");
    one.mount(...mounts);
    return one;
  });
  const read = () => stage.exec("beside_web", "cat /etc/config.xml /pages/index");
  await ok(ann.skep("up"));
  assert.equal(await read(), "onepage");
  await ok(bob.skep("diff", "--exit-code"));
  bob.write("../common/config.xml", "two");
  await ok(bob.skep("up"));
  ann.remove("../common/config.xml");
  assert.match(await refused(ann.skep("up")), /config.xml does not exist/);
  for (const source of ["../common/config.xml", "/home/bob/common/config.xml"]) {
    bob.mount(`${source}:/etc/other.xml`);
    assert.match(await refused(bob.skep("stack", "deploy", "beside")), /with :ro by a relative/);
  }
  assert.equal(await read(), "twopage");
}

async function missingFolder(stage: Stage): Promise<void> {
  const ann = laptop(stage, "ann", "lacks");
  ann.write("data/rows", "row");
  ann.mount("./data:/data");
  const refusal = await refused(ann.skep("stack", "deploy", "lacks"));
  assert.match(refusal, /does not have this folder.*skep .*volume import/);
  assert.doesNotMatch(await ok(stage.skep("service", "ls")), /lacks_web/);
  // Users of Swarm copy the project to the nodes.
  for (const host of [stage.host(1), stage.host(2)])
    await host.runOk("sh", "-c", 'mkdir -p "$0" && echo row >"$0/rows"', "/home/ann/lacks/data");
  await ok(ann.skep("stack", "deploy", "lacks", "--wait"));
  assert.equal(await stage.exec("lacks_web", "cat /data/rows"), "row");
}

async function editedFiles(stage: Stage): Promise<void> {
  const web = { ...IDLE, volumes: ["./site.conf:/site.conf:ro"], secrets: ["key"] };
  const secrets = { key: { file: "./key" } };
  const folder = stage.project("edited", { services: { web, other: IDLE }, secrets });
  const write = (name: string, text: string) => writeFileSync(join(folder, name), text);
  const skep = (...args: readonly string[]) => stage.skepIn(folder, ...args);
  const read = () => stage.exec("edited_web", "cat /site.conf /run/secrets/key");
  write("site.conf", "one");
  write("key", "s3cret");
  await ok(skep("up"));
  await ok(skep("restart"));
  const { id } = await stage.container("edited_web");
  write("site.conf", "two");
  assert.match(await refused(skep("restart")), /content of \/site.conf, .*skep .*up/);
  write("key", "n3w");
  const refusal = await refused(skep("restart", "web"));
  assert.match(refusal, /the secret \S*key/);
  assert.doesNotMatch(refusal, /s3cret|n3w/);
  assert.equal((await stage.container("edited_web")).id, id);
  await ok(skep("restart", "other"));
  await ok(stage.skep("restart", "edited_web"));
  await ok(skep("stop"));
  assert.match(await refused(skep("start")), /would start with the deployed content/);
  await ok(skep("up"));
  assert.equal(await read(), "twon3w");
  await ok(skep("stack", "rollback", "edited"));
  await ok(skep("restart"));
  await ok(skep("up"));
  write("rotated", "r0tated");
  await ok(skep("secret", "set", "edited_key", "rotated"));
  await ok(skep("restart"));
  rmSync(join(folder, "key"));
  await ok(skep("restart"));
  assert.equal(await read(), "twor0tated");
}

async function rotatedSecret(stage: Stage): Promise<void> {
  const web = { ...IDLE, secrets: ["key"] };
  const folder = stage.project("rotated", {
    services: { web },
    secrets: { key: { file: "./key" } },
  });
  const skep = (...args: readonly string[]) => stage.skepIn(folder, ...args);
  const docker = (...args: readonly string[]) => stage.manager.docker(...args);
  const read = () => stage.exec("rotated_web", "cat /run/secrets/key");
  const rotate = async () => {
    await ok(skep("secret", "set", "rotated_key", "fresh"));
    await eventually("the rotation has finished", 60_000, async () => {
      const [{ UpdateStatus }] = JSON.parse(await ok(docker("service", "inspect", "rotated_web")));
      return UpdateStatus?.State === "completed" && (await read()) === "fresh";
    });
  };
  writeFileSync(join(folder, "key"), "leaked");
  writeFileSync(join(folder, "fresh"), "fresh");
  await ok(skep("up"));
  assert.match(await refused(skep("secret", "set", "key", "fresh")), /full name .* rotated_key/);
  await rotate();
  for (const revive of [
    () => skep("up"),
    () => skep("stack", "rollback", "rotated"),
    () => skep("service", "rollback", "rotated_web"),
    () => docker("service", "rollback", "rotated_web"),
    () => docker("stack", "deploy", "-c", join(folder, "compose.yaml"), "rotated"),
  ])
    assert.match(await refused(revive()), /earlier data of the secret rotated_key/);
  await ok(skep("service", "rollback", "--yes", "rotated_web"));
  assert.equal(await read(), "leaked");
  await eventually("the status has a notice", 30_000, async () =>
    (await skep("status")).stdout.includes("rotated_web still has earlier data"),
  );
  await rotate();
  const outside = stage.project("outside", {
    services: { web },
    secrets: { key: { external: true } },
  });
  await ok(stage.skepIn(outside, "secret", "set", "key", join(folder, "fresh")));
}

export const FILES: Sequences = {
  "rotated-secret": {
    title: "no rollback or deploy brings back a rotated secret unless you ask",
    play: rotatedSecret,
  },
  "beside-project": {
    title: "a read-only path beside the project is copied from a laptop",
    play: besideProject,
  },
  "missing-folder": {
    title: "`skep stack deploy` binds no project folder that the nodes lack",
    play: missingFolder,
  },
  "edited-files": {
    title: "a restart does not pass over an edited file",
    play: editedFiles,
  },
};
