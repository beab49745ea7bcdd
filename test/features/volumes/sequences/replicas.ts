/** Replicas see each other's files, and what an earlier release has split stays where it is. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { eventually } from "../../../lib/wait.ts";
import { IDLE, isGreen } from "./edits.ts";
import { type Container, ok, refused, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const SHARED = { "skep.volume": "shared" };
const ONE_WRITER = /replicas would write the volume .*skep.volume=shared/s;

function file(stage: Stage, name: string, deploy: object, more: object = {}): string {
  const web = { ...IDLE, volumes: ["uploads:/uploads"], deploy };
  return stage.project(name, { services: { web }, volumes: { uploads: {} }, ...more });
}

function replicas(stage: Stage, service: string, count: number): Promise<readonly Container[]> {
  return eventually(`${service} runs ${count} times`, SOON_MS, async () => {
    const all = await stage.containers(service);
    return all.length === count && all;
  });
}

const shell = ({ host, id }: Container, script: string) =>
  host.engine("exec", id, "sh", "-c", script);

/** Each replica writes a file that is named after its node. */
async function upload(all: readonly Container[]): Promise<void> {
  for (const one of all) {
    const path = `/uploads/${one.host.name}`;
    await shell(one, `echo photo > ${path}; chown 1234 ${path}`);
  }
}

/** Resolves with the node on which all replicas run. */
async function allSee(stage: Stage, service: string, count: number, files: readonly string[]) {
  const all = await replicas(stage, service, count);
  for (const one of all) assert.deepEqual((await shell(one, "ls /uploads")).split("\n"), files);
  const [home, ...others] = new Set(all.map(({ host }) => host));
  assert.ok(home !== undefined && others.length === 0, `${service} runs on several nodes`);
  return home;
}

export const REPLICAS: Sequences = {
  "shared-uploads": {
    title: "two replicas of a first skep up share a volume, through scaling, a backup and a move",
    async play(stage) {
      const repository = join(stage.hosts.folder, "both-backups");
      mkdirSync(repository);
      const labels = {
        "skep.backup": "manual",
        "skep.backup.repository": "url",
        "skep.backup.password": "password",
      };
      const secrets = { url: { file: "url" }, password: { file: "password" } };
      const folder = file(stage, "both", { replicas: 2, labels }, { secrets });
      writeFileSync(join(folder, "url"), repository);
      writeFileSync(join(folder, "password"), "sesame");
      await ok(stage.skepIn(folder, "up"));
      const first = await replicas(stage, "both_web", 2);
      for (const [at, one] of first.entries()) await shell(one, `echo photo > /uploads/${at}`);
      const home = await allSee(stage, "both_web", 2, ["0", "1"]);
      await stage.manager.dockerOk("service", "scale", "-d", "both_web=3");
      await allSee(stage, "both_web", 3, ["0", "1"]);

      const since = String(Date.now() / 1000);
      await ok(stage.skep("volume", "backup", "both_uploads"));
      const events = ["--since", since, "--until", String(Date.now() / 1000)];
      const paused = await home.engine("events", ...events, "--filter", "event=pause");
      assert.equal(new Set(paused.match(/name=both_web\.\d/g)).size, 3);

      const target = stage.hosts.nodes.find((host) => host !== home);
      await ok(stage.skep("volume", "move", "both_uploads", target.name));
      assert.equal(await allSee(stage, "both_web", 3, ["0", "1"]), target);
      await shell((await replicas(stage, "both_web", 3))[2], "rm /uploads/1");
      await ok(stage.skep("volume", "restore", "--yes", "both_uploads"));
      await allSee(stage, "both_web", 3, ["0", "1"]);

      await ok(stage.skepIn(folder, "scale", "web=0"));
      await replicas(stage, "both_web", 0);
      await ok(stage.skepIn(folder, "up"));
      await ok(stage.skepIn(folder, "down", "--yes"));
      await ok(stage.skepIn(folder, "up"));
      assert.equal(await allSee(stage, "both_web", 2, ["0", "1"]), target);
      await isGreen(stage);
    },
  },

  "second-writer": {
    title: "no client gives data a second writer without the label, and then the volume follows",
    async play(stage) {
      const { manager } = stage;
      await ok(stage.skepIn(file(stage, "grown", {}), "up"));
      await stage.exec("grown_web", "echo photo > /uploads/0");
      const first = await stage.container("grown_web");
      const two = file(stage, "grown", { replicas: 2 });
      assert.match(await refused(stage.skepIn(two, "up", "--yes")), ONE_WRITER);
      assert.match(await refused(stage.skepIn(two, "scale", "web=2")), ONE_WRITER);
      const scale = manager.docker("service", "scale", "-d", "grown_web=2");
      assert.match(await refused(scale), ONE_WRITER);

      const labels = { "skep.volume": "shared,follow" };
      const limited = { replicas: 2, labels, placement: { max_replicas_per_node: 1 } };
      assert.match(await refused(stage.skepIn(file(stage, "grown", limited), "up")), /on one node/);
      await ok(stage.skepIn(file(stage, "grown", { replicas: 2, labels }), "up"));
      assert.equal(await allSee(stage, "grown_web", 2, ["0"]), first.host);
      assert.ok((await stage.containers("grown_web")).some(({ id }) => id === first.id));

      await manager.dockerOk("node", "update", "--availability", "drain", first.host.name);
      await eventually("both replicas have moved", 3 * SOON_MS, async () => {
        return (await allSee(stage, "grown_web", 2, ["0"])) !== first.host;
      });
      await manager.dockerOk("node", "update", "--availability", "active", first.host.name);
    },
  },

  "split-upgrade": {
    title: "the upgrade leaves split volumes alone, and the notice's steps merge them",
    hosts: { release: "0.6.0" },
    async play(stage) {
      const { manager } = stage;
      const old = (folder: string, ...args: string[]) =>
        ok(stage.releasedSkep("0.6.0", folder, ...args));
      await old(file(stage, "born", { replicas: 3 }), "up");
      await old(file(stage, "scaled", {}), "up");
      await stage.exec("scaled_web", "mkdir /uploads/first; touch /uploads/first/photo");
      await old(file(stage, "scaled", { replicas: 3 }), "up", "--yes");
      const stacks = ["born", "scaled"];
      const containers = async () => {
        const all = await Promise.all(stacks.map((name) => replicas(stage, `${name}_web`, 3)));
        return all.flat();
      };
      const before = await containers();
      await upload(before);

      await stage.upgradeAll();
      for (const name of stacks) await ok(stage.skepIn(file(stage, name, { replicas: 3 }), "up"));
      const status = await eventually("both have the notice", 2 * SOON_MS, async () => {
        const { notices = [] } = JSON.parse((await stage.skep("status", "--json")).stdout);
        const split = notices.filter(({ kind }) => kind === "split-volume");
        return split.length === 2 && split;
      });
      console.log((await stage.skep("status")).stdout);
      assert.deepEqual(await containers(), before);

      const hostnames = stage.hosts.nodes.map(({ name }) => name);
      for (const name of stacks) {
        const { text } = status.find(({ services }) => services[0].name === `${name}_web`);
        const commands = [...text.matchAll(/`(.+?)`/g)].map(([, command]) => command);
        assert.equal(commands.pop(), "skep up");
        const [, ...scale] = commands.pop().split(" ");
        for (const copy of commands)
          await ok(
            manager.run("env", `DOCKER_HOST=${manager.host}`, "bash", "-o", "pipefail", "-c", copy),
          );
        await ok(stage.skep(...scale));
        await ok(stage.skepIn(file(stage, name, { replicas: 3, labels: SHARED }), "up"));
        await allSee(
          stage,
          `${name}_web`,
          3,
          name === "born" ? hostnames : ["first", ...hostnames],
        );
        const [one] = await stage.containers(`${name}_web`);
        assert.equal(await shell(one, "stat -c %u /uploads/host-* | uniq"), "1234");
      }
      await isGreen(stage);
      assert.doesNotMatch(await ok(stage.skep("status")), /each other's files/);
    },
  },
};
