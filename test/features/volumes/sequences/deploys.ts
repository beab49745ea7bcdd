/** A deploy changes what its file changes, and nothing else. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { addressFlags, runCommand, SKEP, wipe } from "../../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { debianRoot } from "../../../lib/hosts/debian.ts";
import { BOOKWORM } from "../../../lib/hosts/engines.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const IDLE = { image: BUSYBOX_IMAGE, init: true, command: ["sleep", "1d"] };

function specOf({ manager }: Stage, service: string): Promise<string> {
  return manager.dockerOk("service", "inspect", "--format", "{{json .Spec}}", service);
}

/** A worker loses its data root twice: while the database runs on, and with a boot. */
async function useFolderAfterInstall(stage: Stage): Promise<void> {
  const [manager, home] = [stage.manager, stage.host(3)];
  const path = "/var/tmp/rows";
  const db = {
    image: BUSYBOX_IMAGE,
    command: ["sleep", "1d"],
    stop_signal: "SIGKILL",
    restart: "always",
    network_mode: "none",
    volumes: [`${path}:/rows`],
    deploy: { placement: { constraints: [`node.hostname==${home.name}`] } },
  };
  const folder = stage.project("again", { services: { db } });
  await ok(stage.skepIn(folder, "up"));
  await stage.exec("again_db", "touch /rows/one");
  const use = (node: string) => stage.skep("volume", "use", path, node);
  assert.match(await refused(use("host-2")), /is in use by again_db\.1/);

  const install = async (end: () => unknown, start: () => Promise<unknown>): Promise<void> => {
    const oldId = await home.dockerOk("info", "--format", "{{.Swarm.NodeID}}");
    await end();
    wipe(home);
    await start();
    await manager.dockerOk("node", "rm", "--force", oldId);
    const token = await manager.dockerOk("swarm", "join-token", "-q", "worker");
    const flags = ["--token", token, ...addressFlags(home)];
    await home.dockerOk("swarm", "join", ...flags, manager.controlAddr);
  };
  const waitsWith = (reason: RegExp) =>
    eventually(`the task says ${reason}`, SOON_MS, async () => {
      const errors = ["service", "ps", "--no-trunc", "--format={{.Error}}", "again_db"];
      assert.match(await manager.dockerOk(...errors), reason);
      return true;
    });
  await install(
    () => home.stop(),
    () => home.start(),
  );
  await waitsWith(/waits for the end of container again_db\.1\..*stop it on host-3/);

  // After a boot, the machine can't prove that it is the home.
  await install(
    () => home.powerOff(),
    () => home.powerOn(),
  );
  await waitsWith(/To use that: `skep volume use \/var\/tmp\/rows host-3`/);
  assert.match(await ok(use(home.name)), /The home of folder \/var\/tmp\/rows is now host-3/);
  await ok(stage.skepIn(folder, "up"));
  assert.equal(await stage.exec("again_db", "ls /rows"), "one");
}

export const DEPLOYS: Sequences = {
  D14: {
    title: "a bind mount whose path changes in the file gets that path",
    async play(stage) {
      const up = async (name: string, mount: string, ...flags: string[]): Promise<string> => {
        const compose = { name: "paths", services: { app: { ...IDLE, volumes: [mount] } } };
        const folder = stage.project(name, compose);
        await ok(stage.skepIn(folder, "up", ...flags));
        return folder;
      };
      const folder = await up("paths", "./mysql/data:/var/lib/mysql");
      await stage.exec("paths_app", "touch /var/lib/mysql/table");
      await assert.rejects(up("paths", "./data:/www/uploads"), /no longer has its earlier data/);
      await up("paths", "./data:/www/uploads", "--yes");
      assert.equal(
        await stage.exec("paths_app", "touch /www/uploads/photo; ls /www/uploads"),
        "photo",
      );
      assert.ok(existsSync(join(folder, "data/photo")));

      await up("other-checkout", "./data:/www/uploads");
      assert.equal(await stage.exec("paths_app", "ls /www/uploads"), "photo");

      for (const path of ["old/files", "files"]) {
        await up("paths", `${join(stage.hosts.folder, path)}:/files`, "--yes");
        assert.equal(await stage.exec("paths_app", "ls /files; touch /files/one"), "");
      }
    },
  },

  profiles: {
    title: "the service of a profile that is not active is no orphan, and keeps what it uses",
    async play(stage) {
      const own = {
        networks: ["back"],
        secrets: ["key"],
        configs: ["note"],
        volumes: ["rows:/rows"],
      };
      const ops = { ...IDLE, ...own, profiles: ["ops"] };
      const file = (more: object) =>
        stage.project("profiles", {
          services: { web: IDLE, ops, ...more },
          networks: { back: {} },
          volumes: { rows: {} },
          secrets: { key: { file: "compose.yaml" } },
          configs: { note: { content: "a note" } },
        });
      await ok(stage.skepIn(file({ old: IDLE }), "up", "--profile", "ops"));
      const { id } = await stage.container("profiles_ops");
      const folder = file({});
      assert.match(await ok(stage.skepIn(folder, "up")), /the file lacks profiles_old\. /);
      const plan = ["plan", "--", process.execPath, SKEP, "up", "--prune"];
      for (const command of [["diff"], plan, ["up", "--remove-orphans"]]) {
        const said = await ok(stage.skepIn(folder, ...command));
        assert.match(said, /profiles_old/);
        assert.doesNotMatch(said, /profiles_(ops|back|key|note)/);
      }
      assert.equal(await ok(stage.skepIn(folder, "diff", "--exit-code")), "");
      assert.equal((await stage.container("profiles_ops")).id, id);
      const list = (kind: string) =>
        stage.manager.dockerOk(kind, "ls", "--filter", "name=profiles_", "--format", "{{.Name}}");
      const all = () => Promise.all(["service", "network", "secret", "config"].map(list));
      const kept = /^profiles_ops\sprofiles_web,.*profiles_back.*,profiles_key,profiles_note/s;
      assert.match((await all()).join(), kept);
      await ok(stage.skepIn(folder, "down", "--yes"));
      assert.deepEqual(await all(), ["", "", "", ""]);
    },
  },

  D15: {
    title: "a service of 0.2.0 keeps its restart policy until its file names one",
    hosts: { release: "0.2.0" },
    async play(stage) {
      const worker = { ...IDLE, command: ["sh", "-c", "until [ -e /end ]; do sleep 0.2; done"] };
      const folder = stage.project("old", { services: { worker } });
      await ok(stage.releasedSkep("0.2.0", folder, "stack", "deploy", "old"));
      const { id } = await stage.container("old_worker");
      for (const host of stage.hosts.nodes) await stage.upgrade(host, "0.3.0");
      await stage.upgradeAll();

      const diff = ["diff", "--exit-code", "-c", "compose.yaml", "old"];
      const before = await specOf(stage, "old_worker");
      assert.equal(await ok(stage.skepIn(folder, ...diff)), "");
      await ok(stage.skepIn(folder, "stack", "deploy", "old"));
      assert.equal(await specOf(stage, "old_worker"), before);
      await stage.exec("old_worker", "touch /end");
      await eventually("the worker runs again", SOON_MS, async () => {
        return (await stage.container("old_worker")).id !== id;
      });

      stage.project("old", { services: { worker: { ...worker, restart: "on-failure" } } });
      const { code, stdout } = await stage.skepIn(folder, ...diff);
      assert.match(`${code} ${stdout}`, /^2 .*any → on-failure/s);
    },
  },

  D16: {
    title: "the docker CLI replaces no task when it sorts, fills in or drops fields",
    async play(stage) {
      const db = {
        ...IDLE,
        volumes: ["rows:/a", "cache:/b", "./logs:/c"],
        environment: { A: "1", B: "2", C: "3" },
        ulimits: { nproc: 900, nofile: 900 },
        cap_add: ["NET_ADMIN", "CHOWN"],
        group_add: ["2000", "1000"],
        security_opt: ["no-new-privileges:true"],
        oom_score_adj: 100,
        ports: ["8443:443", "8080:80"],
        healthcheck: {
          test: ["CMD", "true"],
          interval: "1s",
          start_interval: "1s",
          start_period: "5s",
        },
      };
      const folder = stage.project("same", { services: { db }, volumes: { rows: {}, cache: {} } });
      await ok(stage.skepIn(folder, "up"));
      const { manager } = stage;
      const tasks = (): Promise<string> => manager.dockerOk("service", "ps", "-q", "same_db");
      const before = await tasks();

      const docker20 = join(await debianRoot(BOOKWORM), "usr/bin/docker");
      const clients = [
        (args: readonly string[]) => manager.docker(...args),
        (args: readonly string[]) => runCommand(docker20, ["-H", manager.host, ...args]),
      ];
      const commands = [
        "scale same_db=1",
        "update --label-add note=x same_db",
        "update --env-add B=2 same_db",
        "update --cap-add CHOWN same_db",
        "update --publish-add 8080:80 --group-rm none --restart-delay 5s same_db",
      ];
      for (const client of clients) {
        for (const command of commands) {
          await ok(client(["service", ...command.split(" ")]));
          assert.equal(await tasks(), before, `docker service ${command} has replaced the task`);
        }
      }
      await ok(stage.skepIn(folder, "up"));
      assert.equal(await tasks(), before);
    },
  },

  // This comes last of those that share hosts, because host-3 becomes another node.
  "use-folder": {
    title: "a node that was installed again gets its folder back, and no second writer",
    play: useFolderAfterInstall,
  },
};
