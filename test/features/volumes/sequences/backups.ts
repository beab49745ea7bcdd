/** A backup that is reported as good holds the data. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readFileSync,
  readlinkSync,
  renameSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const IMAGE = "skep-test/busybox";
const IDLE = ["sh", "-c", "trap exit TERM; while :; do sleep 0.2; done"];

async function createSecrets(stage: Stage, name: string) {
  const folder = join(stage.hosts.folder, `${name}-backups`);
  mkdirSync(folder);
  for (const [secret, text] of Object.entries({ url: folder, password: "sesame" })) {
    const file = join(stage.hosts.folder, `${name}-${secret}`);
    writeFileSync(file, text);
    await stage.manager.dockerOk("secret", "create", `${name}-${secret}`, file);
  }
  const labels = {
    "skep.backup.repository": `${name}-url`,
    "skep.backup.password": `${name}-password`,
  };
  return { folder, labels };
}

/** The service and its volume have one name. Resolves with the folder of the backups. */
async function deploy(stage: Stage, name: string, more: object = {}, ...flags: string[]) {
  const { folder, labels } = await createSecrets(stage, name);
  const all = { "skep.backup": "manual", ...labels, ...more };
  await stage.manager.dockerOk(
    ...["service", "create", "-d", "--name", name, "--mount", `source=${name},target=/data`],
    ...Object.entries(all).flatMap((label) => ["--label", label.join("=")]),
    ...(flags.length > 0 ? flags : [IMAGE]),
    ...IDLE,
  );
  await stage.container(name);
  await eventually(`${name} has a home`, SOON_MS, async () => {
    const volumes = JSON.parse((await stage.skep("volume", "ls", "--json")).stdout);
    return volumes.some(({ Name, State }) => Name === name && /ready|not local/.test(State));
  });
  return folder;
}

const backUp = (stage: Stage, ...args: string[]) => stage.skep("volume", "backup", ...args);

const update = (stage: Stage, ...args: string[]) =>
  ok(stage.manager.run("docker", "-H", stage.manager.host, "service", "update", "-d", ...args));

async function snapshots(stage: Stage, name: string): Promise<readonly string[]> {
  const { stdout } = await stage.skep("volume", "snapshots", name, "--json");
  return JSON.parse(stdout).map(({ ID }) => ID.slice(0, 8));
}

function status(stage: Stage, pattern: RegExp, isShown = true): Promise<boolean> {
  return eventually(`skep status ${isShown ? "has" : "lacks"} ${pattern}`, SOON_MS, async () => {
    return pattern.test((await stage.skep("status")).stdout) === isShown;
  });
}

const COMMAND = "skep.backup.command";
const PIPELINE = "cat /tmp/source | gzip > /data/dump.gz";
const FILL = "head -c 50000 /dev/urandom > /tmp/source; head -c 500000 /dev/urandom > /data/rows";

export const BACKUPS: Sequences = {
  D9: {
    title: "a failing pipeline fails the backup, and an empty dump removes no snapshot",
    async play(stage) {
      await deploy(stage, "d9", { [COMMAND]: PIPELINE, "skep.backup.keep": "2" });
      await stage.exec("d9", FILL);
      assert.doesNotMatch(await ok(backUp(stage, "d9")), /warning/);
      const [real] = await snapshots(stage, "d9");
      await stage.exec("d9", "rm /tmp/source");
      for (const _ of [1, 2]) assert.match(await refused(backUp(stage, "d9")), /exited with 1/);
      assert.deepEqual(await snapshots(stage, "d9"), [real]);

      await stage.exec("d9", "touch /tmp/source");
      for (const _ of [1, 2]) assert.match(await ok(backUp(stage, "d9")), /dump\.gz has 20 B/);
      await status(stage, /backup of d9 is far smaller/);
      assert.equal((await snapshots(stage, "d9"))[0], real);
      const question = await refused(stage.skep("volume", "restore", "d9"));
      assert.match(question, new RegExp(`choose one:\\s+--snapshot ${real}`));
      await ok(backUp(stage, "--accept-size", "d9"));
      await status(stage, /far smaller/, false);
      assert.doesNotMatch(await ok(backUp(stage, "d9")), /warning/);
      assert.equal((await snapshots(stage, "d9")).length, 2);
    },
  },

  "script-dump": {
    title: "the dump of a script is measured too",
    async play(stage) {
      await deploy(stage, "script", { [COMMAND]: "sh /tmp/script" });
      await stage.exec("script", `${FILL}; echo '${PIPELINE}' > /tmp/script`);
      await ok(backUp(stage, "script"));
      await stage.exec("script", "rm /tmp/source");
      assert.match(await ok(backUp(stage, "script")), /dump\.gz has 20 B/);
    },
  },

  D10: {
    title: "a repository that is gone fails each backup, until the operator asks for a new one",
    async play(stage) {
      const folder = await deploy(stage, "d10");
      await stage.exec("d10", "echo row > /data/rows");
      await ok(backUp(stage, "d10"));
      renameSync(folder, `${folder}-unmounted`);
      mkdirSync(folder);
      for (const _ of [1, 2]) assert.match(await refused(backUp(stage, "d10")), /is gone/);
      assert.ok(!existsSync(join(folder, "d10")));
      await status(stage, /backup of d10 has failed/);
      assert.doesNotMatch(await ok(backUp(stage, "--new-repository", "d10")), /warning/);
      await ok(backUp(stage, "d10"));
    },
  },

  D11: {
    title:
      "a volume that binds a folder is backed up, and one with other options is refused by name",
    async play(stage) {
      const bind = (device: string) => ({ type: "none", o: "bind", device });
      const create = (host, name: string, options: object) =>
        host.engine(
          "volume",
          "create",
          ...Object.entries(options).map((one) => `-o${one.join("=")}`),
          name,
        );
      for (const host of stage.hosts.nodes) {
        await host.runOk("mkdir", "-p", "/srv/d11", "/srv/filed");
        await create(host, "d11", bind("/srv/d11"));
        await create(host, "memory", { type: "tmpfs", device: "tmpfs" });
      }
      const folder = await deploy(stage, "d11");
      const { labels } = await createSecrets(stage, "filed");
      const db = {
        image: IMAGE,
        command: IDLE,
        volumes: ["rows:/data"],
        deploy: { labels: { "skep.backup": "manual", ...labels } },
      };
      const volumes = { rows: { driver_opts: bind("/srv/filed") } };
      await ok(stage.skepIn(stage.project("filed", { services: { db }, volumes }), "up"));
      for (const [service, volume] of [
        ["d11", "d11"],
        ["filed_db", "filed_rows"],
      ]) {
        await stage.exec(service, "echo row > /data/rows");
        assert.match(await ok(backUp(stage, volume)), /\(4 ?B\).* were paused/);
        assert.equal((await snapshots(stage, volume)).length, 1);
        assert.match(await ok(stage.skep("volume", "ls")), new RegExp(`${volume} .*${service}`));
        assert.match(await refused(stage.skep("volume", "restore", volume)), /binds a folder/);
      }
      const restic = ["RESTIC_PASSWORD=sesame", "restic", "-r", join(folder, "d11")];
      const dumped = await stage.manager.runOk("env", ...restic, "dump", "latest", "/d11/rows");
      assert.equal(dumped.trim(), "row");

      await deploy(stage, "memory");
      await status(stage, /Volume memory is not backed up/);
      assert.match(await refused(backUp(stage, "memory")), /volume memory, because .* options/);
    },
  },

  "lost-place": {
    title: "neither a removed volume's name nor a new volume makes a repository in a lost place",
    async play(stage) {
      const pinned = ["--constraint", "node.hostname==host-2", IMAGE];
      const folder = await deploy(stage, "lost", {}, ...pinned);
      await ok(backUp(stage, "lost"));
      const mount = (name: string) => `--mount-add=source=${name},target=/data`;
      let mounted = "lost";
      const replace = async (name: string): Promise<void> => {
        await ok(stage.skep("volume", "leave", mounted));
        await update(stage, "--detach=false", "-q", mount(name), "lost");
        mounted = name;
      };
      await replace("beside");
      await ok(backUp(stage, "beside"));
      await eventually("the volume is removed", SOON_MS, () =>
        ok(stage.skep("volume", "rm", "--yes", "lost")),
      );
      renameSync(folder, `${folder}-unmounted`);
      mkdirSync(folder);
      for (const name of ["lost", "third"]) {
        await replace(name);
        assert.match(await refused(backUp(stage, name)), /is gone/);
        assert.ok(!existsSync(join(folder, name)));
      }
      await ok(backUp(stage, "--new-repository", "third"));
    },
  },

  "stopped-backups": {
    title: "the command that ends a volume's backups warns, and leaves a problem",
    async play(stage) {
      await deploy(stage, "stopped");
      await stage.exec("stopped", "echo row > /data/rows");
      await ok(backUp(stage, "stopped"));
      const problem = /olume stopped is no longer backed up/;
      const labels = ["", ".repository", ".password"].map((end) => `--label-rm=skep.backup${end}`);
      assert.match(await update(stage, ...labels, "stopped"), problem);
      await status(stage, problem);
      const { stdout } = await stage.skep("service", "history", "stopped", "--json");
      const last = Math.max(...JSON.parse(stdout).map(({ Version }) => Version));
      await ok(stage.skep("service", "rollback", "-d", "stopped"));
      await status(stage, problem, false);
      const back = stage.skep("service", "rollback", "-d", "--to", `${last}`, "stopped");
      assert.match(await ok(back), problem);
      await status(stage, problem);
      await ok(backUp(stage, "--accept-stop", "stopped"));
      await status(stage, problem, false);
    },
  },

  "renamed-volume": {
    title: "a deploy that renames a volume warns, and its removal ends the problem",
    async play(stage) {
      const labels = { "skep.backup": "manual", ...(await createSecrets(stage, "shop")).labels };
      const up = (volume: string) => {
        const db = {
          image: IMAGE,
          command: IDLE,
          volumes: [`${volume}:/data`],
          deploy: { labels },
        };
        const folder = stage.project("shop", { services: { db }, volumes: { [volume]: {} } });
        return ok(stage.skepIn(folder, "up"));
      };
      await up("old");
      const { host } = await stage.container("shop_db");
      await ok(backUp(stage, "shop_old"));
      const problem = /olume shop_old is no longer backed up/;
      assert.match(await up("new"), problem);
      await status(stage, problem);
      await host.engine("container", "prune", "-f");
      await host.engine("volume", "rm", "shop_old");
      await status(stage, problem, false);
    },
  },

  E6: {
    title:
      "a volume that is written again after `skep down` is a problem if it has lost its backups",
    async play(stage) {
      const labels = { "skep.backup": "manual", ...(await createSecrets(stage, "e6")).labels };
      const db = { image: IMAGE, command: IDLE, volumes: ["data:/data"] };
      const folder = stage.project("e6", { services: { db }, volumes: { data: {} } });
      await ok(stage.skepIn(folder, "up"));
      await update(
        stage,
        ...Object.entries(labels).map(([k, v]) => `--label-add=${k}=${v}`),
        "e6_db",
      );
      await ok(backUp(stage, "e6_data"));
      await ok(stage.skepIn(folder, "down", "--yes"));
      const problem = /olume e6_data is no longer backed up/;
      assert.match(await ok(stage.skepIn(folder, "up")), problem);
      await status(stage, problem);
      await status(stage, /1 volume is no longer backed up/);
      await ok(backUp(stage, "--accept-stop", "e6_data"));
      await status(stage, problem, false);
    },
  },

  E11: {
    title: "data come back into another stack, as single files, and as of a time",
    async play(stage) {
      const { folder, labels } = await createSecrets(stage, "live");
      const up = (name: string, node: number, labels: object) => {
        const deploy = { labels, placement: { constraints: [`node.hostname==host-${node}`] } };
        const db = { image: IMAGE, command: IDLE, volumes: ["data:/data"], deploy };
        return ok(
          stage.skepIn(stage.project(name, { services: { db }, volumes: { data: {} } }), "up"),
        );
      };
      await Promise.all([
        up("live", 2, { "skep.backup": "manual", ...labels }),
        up("stage", 3, {}),
      ]);
      const sum = await stage.exec(
        "live_db",
        `cd /data; echo first > rows; mkdir -p "a b/empty"; ln -s /etc "a b/link"; chmod 640 rows
        head -c 20000000 /dev/urandom > "a b/größe"; sha256sum < "a b/größe"`,
      );
      await ok(backUp(stage, "live_data"));
      const at = ["--at", new Date().toISOString()];
      await stage.exec("live_db", "echo second > /data/rows");
      await ok(backUp(stage, "live_data"));
      const before = [(await stage.container("live_db")).id, await snapshots(stage, "live_data")];

      const restore = (...args: string[]) => stage.skep("volume", "restore", ...args);
      await ok(restore("stage_data", "--from", "live_data"));
      assert.equal(await stage.exec("stage_db", "cat /data/rows"), "second");
      await ok(restore("--stack", "stage", "--from", "live", ...at));
      assert.equal(await stage.exec("stage_db", "cat /data/rows"), "first");

      const here = join(stage.hosts.folder, "live");
      const extract = (...args: string[]) =>
        stage.skepIn(here, "volume", "extract", "data", ...args);
      await ok(extract("rows", ...at));
      assert.match(await refused(extract("rows")), /rows exists already/);
      assert.equal(readFileSync(join(here, "rows"), "utf8"), "first\n");
      assert.equal(statSync(join(here, "rows")).mode & 0o777, 0o640);
      await ok(extract("/a b/", "copy"));
      const hash = createHash("sha256").update(readFileSync(join(here, "copy/größe")));
      assert.equal(hash.digest("hex"), sum.slice(0, 64));
      assert.equal(readlinkSync(join(here, "copy/link")), "/etc");
      assert.ok(statSync(join(here, "copy/empty")).isDirectory());
      await ok(extract(".", "--node", "host-1"));
      assert.equal(readFileSync(join(here, "live_data/rows"), "utf8"), "second\n");
      assert.match(await refused(extract("gone")), /host-2: snapshot \w+ has no "gone"/);
      assert.match(await refused(extract("../x")), /expected a path below/);
      const after = [(await stage.container("live_db")).id, await snapshots(stage, "live_data")];
      assert.deepEqual(after, before);
      assert.ok(!existsSync(join(folder, "stage_data")));

      assert.match(await refused(restore("--stack", "live", "--at", "2d")), /no snapshot from/);
      await ok(restore("--stack", "live", ...at));
      assert.equal(await stage.exec("live_db", "cat /data/rows"), "first");
    },
  },

  "left-out": {
    title: "a backup names the files in an image's VOLUME, and a shell without pipefail",
    async play(stage) {
      const host = stage.host(2);
      // This sh refuses -o, as an old dash does.
      const script = `rm /bin/sh; printf '%s\\n' '#!/bin/busybox ash' '[ "$1" = -o ] && exit 2' \\
        'exec /bin/busybox ash "$@"' > /bin/sh; chmod +x /bin/sh`;
      await host.engine("run", "--name", "left-out-base", IMAGE, "sh", "-c", script);
      await host.engine("commit", "-c", "VOLUME /uploads /unused", "left-out-base", "left-out");
      const place = ["--constraint", `node.hostname==${host.name}`, "--no-resolve-image"];
      const labels = { [COMMAND]: PIPELINE, "skep.image-volumes": "discard" };
      await deploy(stage, "left", labels, ...place, "left-out");
      await stage.exec("left", `${FILL}; echo photo > /uploads/photo`);
      const output = await ok(backUp(stage, "left"));
      assert.match(output, /neither bash nor an sh with pipefail.*files in \/uploads are left out/);
      assert.doesNotMatch(output, /unused/);
    },
  },

  E7: {
    title: "a snapshot says how it was taken, and a restore and a recovery follow that",
    hosts: {},
    async play(stage) {
      const spare = stage.host(3);
      await spare.dockerOk("swarm", "leave", "--force");
      await stage.manager.dockerOk("node", "rm", "--force", spare.name);
      const dumping = { [COMMAND]: "echo rows > /data/dump.sql" };
      const [folder] = await Promise.all(
        ["torn", "whole"].map((one) => deploy(stage, one, dumping)),
      );
      await stage.exec("whole", "echo rows > /data/rows");
      await ok(stage.skep("stop", "whole"));
      await Promise.all(["torn", "whole"].map((name) => ok(backUp(stage, name))));
      await update(stage, "--label-add=skep.backup.pause=1m", "torn");
      assert.match(await ok(stage.skep("volume", "snapshots", "torn")), /running, with a dump/);
      const restore = (name: string) => ok(stage.skep("volume", "restore", name, "--dry-run"));
      assert.match(await restore("torn"), /warning: .* Only the dump/);
      assert.doesNotMatch(await restore("whole"), /warning/);

      const secrets = ["--repository", "torn-url", "--password", "torn-password"];
      await ok(stage.skep("backup", "schedule", "manual", ...secrets));
      for (const host of [stage.host(1), stage.host(2)]) host.powerOff();
      const { stdout, stderr } = await spare.skep(
        ...["recover", "--yes", "--repository", folder, "--advertise-addr", spare.address],
        ...["--password-file", join(stage.hosts.folder, "torn-password")],
      );
      assert.match(stdout + stderr, /Restored volume whole/);
      assert.match(stdout + stderr, /recover --start torn/);
      assert.doesNotMatch(stdout + stderr, /--start whole/);
    },
  },

  "size-drop": {
    title: "a drop in size outlives a move and a restart of the manager, and ends with a restore",
    hosts: { engine: "docker-20" },
    async play(stage) {
      await deploy(stage, "drop", { "skep.backup.keep": "1" });
      await stage.exec("drop", FILL);
      await ok(backUp(stage, "drop"));
      const [real] = await snapshots(stage, "drop");
      await stage.exec("drop", "rm /data/rows");
      assert.match(await ok(backUp(stage, "drop")), /the volume is empty/);
      const { host } = await stage.container("drop");
      const other = stage.hosts.nodes.find((one) => one !== host);
      await ok(stage.skep("volume", "move", "drop", other.name));
      await stage.upgrade(stage.manager);
      await stage.exec("drop", "echo row > /data/rows");
      assert.match(await ok(backUp(stage, "drop")), new RegExp(`in snapshot ${real}`));
      await ok(stage.skep("volume", "restore", "drop", "--snapshot", real));
      await status(stage, /far smaller/, false);
      assert.equal(await stage.exec("drop", "wc -c < /data/rows"), "500000");
      assert.doesNotMatch(await ok(backUp(stage, "drop")), /warning/);
      assert.equal((await snapshots(stage, "drop")).length, 1);
    },
  },
};
