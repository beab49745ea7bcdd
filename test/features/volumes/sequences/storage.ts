/** A task gets the storage that its file names, and Skep says when a path is no longer what it was. */
import assert from "node:assert/strict";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { eventually } from "../../../lib/wait.ts";
import { makeImage } from "./image-volumes.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const app = (...volumes: string[]) => ({
  image: BUSYBOX_IMAGE,
  command: ["sleep", "1d"],
  stop_signal: "SIGKILL",
  volumes,
  deploy: {
    placement: { constraints: ["node.role==manager"] },
    restart_policy: { delay: "100ms" },
    update_config: { monitor: "100ms" },
  },
});
const bound = (device: string) => ({ driver_opts: { type: "none", o: "bind", device } });
const shell = (stage: Stage, script: string) => ok(stage.manager.run("sh", "-ec", script));

/** Waits for a problem of each service, and returns all problems by their first service. */
function problemsOf(stage: Stage, ...services: string[]) {
  return eventually(`${services} have problems`, 2 * SOON_MS, async () => {
    const { problems } = JSON.parse((await stage.skep("status", "--json")).stdout);
    const found = Object.fromEntries(problems.map((one) => [one.services[0]?.name, one]));
    return services.every((name) => name in found) && found;
  });
}

async function crash(stage: Stage, service: string): Promise<void> {
  const { host, id } = await stage.container(service);
  await host.engine("kill", id);
}

const ON_DOCKER: Sequences = {
  "new-device": {
    title: "tasks get the device that the file names, and the earlier one keeps its data",
    async play(stage) {
      await shell(stage, "mkdir -p /srv/one /srv/two; touch /srv/one/first /srv/two/second");
      const up = (volume: object, ...flags: string[]) => {
        const file = { services: { db: app("data:/d") }, volumes: { data: volume } };
        return stage.skepIn(stage.project("share", file), "up", ...flags);
      };
      const files = () => stage.exec("share_db", "ls /d | xargs");
      await ok(up(bound("/srv/one")));
      await stage.exec("share_db", "echo 1 > /d/row");
      await refused(up(bound("/srv/two"), "--careful"));
      await ok(up(bound("/srv/two"), "--yes"));
      assert.equal(await files(), "second");
      await ok(up({}));
      assert.equal(await files(), "second");
      await ok(up(bound("/srv/one"), "--yes"));
      assert.equal(await files(), "first row");
      await ok(stage.skep("down", "-p", "share", "--volumes", "--yes"));
      await shell(stage, "ls /srv/one/row /srv/two/second");
    },
  },

  "changed-paths": {
    title: "a path that changes under a task is reported, and the next task waits for its disk",
    async play(stage) {
      await shell(
        stage,
        `mkdir /srv/p; cd /srv/p; mkdir deleted covered disk a b; ln -s a link; ln -s b steady
         touch conf app.db disk/stale b/row; mount -t tmpfs none disk; mkdir /srv/spare; mount --bind disk /srv/spare`,
      );
      const services = {
        deleted: app("/srv/p/deleted:/d"),
        covered: app("/srv/p/covered:/d"),
        link: app("/srv/p/link:/d"),
        disk: app("disk:/d"),
        file: app("/srv/p/app.db:/app.db"),
        harmless: app("/srv/p/conf:/conf", "/srv/p/steady:/d", "plain:/plain"),
      };
      const volumes = { disk: bound("/srv/p/disk"), plain: {} };
      await ok(stage.skepIn(stage.project("p", { services, volumes }), "up"));
      await stage.exec("p_disk", "touch /d/row");
      const before = await stage.manager.engine("ps", "-q", "--filter", "name=p_");
      await shell(
        stage,
        `cd /srv/p; rmdir deleted; mkdir deleted; mount -t tmpfs none covered; mkdir covered/lost+found
         ln -sfn b link; umount disk; touch new; mv new conf; touch new; mv new app.db`,
      );
      await stage.exec("p_file", "echo row >> /app.db");
      const found = await problemsOf(stage, "p_deleted", "p_covered", "p_link", "p_disk", "p_file");
      assert.match(found.p_deleted.cause, /was deleted/);
      assert.match(found.p_covered.cause, /another mount now covers/);
      assert.match(found.p_link.cause, /is at \/srv\/p\/a\./);
      assert.equal(found.p_harmless, undefined);
      assert.equal(await stage.manager.engine("ps", "-q", "--filter", "name=p_"), before);

      await crash(stage, "p_disk");
      await crash(stage, "p_covered");
      await eventually("the status names the disk", SOON_MS, async () =>
        /no longer mounted at \/srv\/p\/disk/.test((await stage.skep("status", "--json")).stdout),
      );
      assert.deepEqual(await stage.containers("p_covered"), []);
      await shell(stage, "mount --bind /srv/spare /srv/p/disk");
      assert.equal(await stage.exec("p_disk", "ls /d"), "row");
      const tasks = await stage.manager.dockerOk("service", "ps", "--no-trunc", "p_covered");
      await shell(stage, /`(rm \S+)`/.exec(tasks)[1]);
      assert.equal(await stage.exec("p_covered", "ls /d"), "lost+found");
    },
  },

  "moved-project": {
    title: "a project that has moved is reported, and one command continues with its data",
    async play(stage) {
      const old = stage.project("moving", { name: "moving", services: { db: app("./data:/d") } });
      await ok(stage.skepIn(old, "up"));
      await stage.exec("moving_db", "echo kept > /d/row");
      const folder = `${old}-new`;
      await shell(stage, `mv ${old} ${folder}`);
      const { next } = (await problemsOf(stage, "moving_db")).moving_db;
      assert.equal(next.command, `cd ${folder} && skep up --project-name moving`);
      await crash(stage, "moving_db");
      await eventually("the waiting task has the same advice", SOON_MS, async () =>
        /moved its project/.test((await stage.skep("status", "--json")).stdout),
      );
      await ok(stage.skepIn(folder, "up", "--project-name", "moving"));
      assert.equal(await stage.exec("moving_db", "cat /d/row"), "kept");
      await eventually("all is well", SOON_MS, async () => (await stage.skep("status")).code === 0);
    },
  },

  "unread-image": {
    title: "an image that the deploy could not read keeps the data in its VOLUME",
    async play(stage) {
      const { manager } = stage;
      // Nothing listens there, so each pull fails.
      const image = "127.0.0.1:5999/late:1";
      const folder = stage.project("late", { services: { db: { ...app(), image } } });
      await makeImage([manager], "early");
      await manager.dockerOk("node", "update", "--availability", "pause", manager.name);
      const deploy = stage.skepIn(folder, "up");
      await eventually("the service exists", SOON_MS, () =>
        manager.dockerOk("service", "ps", "late_db"),
      );
      await manager.engine("tag", "early", image);
      await manager.dockerOk("node", "update", "--availability", "active", manager.name);
      assert.match(await ok(deploy), /no node could read the image/);
      await stage.exec("late_db", "touch /uploads/row");
      await crash(stage, "late_db");
      assert.equal(await stage.exec("late_db", "ls /uploads"), "row");
    },
  },

  "deleted-volume": {
    title: "a deploy starts afresh after the volume was removed at the engine",
    async play(stage) {
      const folder = stage.project("anew", {
        services: { db: app("data:/d") },
        volumes: { data: {} },
      });
      await ok(stage.skepIn(folder, "up"));
      await ok(stage.skepIn(folder, "down", "--yes"));
      await eventually("the volume is deleted", SOON_MS, () =>
        stage.manager.engine("volume", "rm", "anew_data"),
      );
      await ok(stage.skepIn(folder, "up"));
      await stage.container("anew_db");
    },
  },
};

export const STORAGE: Sequences = {
  ...ON_DOCKER,
  "podman-storage": {
    title: "new devices and changed paths are handled on Podman too",
    hosts: { engine: "podman" },
    async play(stage) {
      await ON_DOCKER["new-device"].play(stage);
      await ON_DOCKER["changed-paths"].play(stage);
    },
  },
};
