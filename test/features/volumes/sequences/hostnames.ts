/** A program that files its data under its host name finds them again. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { runCommand } from "../../../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import { debianRoot } from "../../../lib/hosts/debian.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, type Sequences, SOON_MS, type Stage } from "./stage.ts";

const RABBITMQ = {
  suite: "bookworm",
  packages: ["rabbitmq-server"],
  works: "test -x /usr/lib/rabbitmq/bin/rabbitmq-server",
};
const UNUSED = ["./usr/share", "*python*", "perl*", "*gconv*", "libapt*", "./usr/lib/systemd"];
const PROGRAMS = "/usr/lib/rabbitmq/bin";
const SLEEPS = { image: BUSYBOX_IMAGE, command: ["sleep", "1d"], stop_signal: "SIGKILL" };
const QUICK = { restart_policy: { delay: "100ms" }, update_config: { monitor: "1s" } };

/** Like the official image, it has its data and its home in /var/lib/rabbitmq. */
async function loadRabbitMq({ hosts, manager }: Stage): Promise<void> {
  const archive = join(hosts.folder, "rabbitmq.tar");
  const without = UNUSED.map((pattern) => `--exclude=${pattern}`);
  await ok(runCommand("tar", ["-C", await debianRoot(RABBITMQ), ...without, "-cf", archive, "."]));
  const flags = [
    `ENV PATH=${PROGRAMS}:/usr/bin:/bin HOME=/var/lib/rabbitmq`,
    "USER rabbitmq",
    'CMD ["rabbitmq-server"]',
  ].flatMap((change) => ["--change", change]);
  await manager.engine("import", ...flags, archive, "mq");
}

function rabbitmqctl(stage: Stage, command: string): Promise<string> {
  // The client would write a cookie of its own if the server had none yet.
  const script = `test -s ~/.erlang.cookie && rabbitmqctl -q ${command}`;
  return eventually(`rabbitmqctl ${command}`, 6 * SOON_MS, async () => {
    return `${await stage.exec("bus_mq", script)}\n`;
  });
}

async function crash(stage: Stage, service: string): Promise<void> {
  const { host, id } = await stage.container(service);
  await host.engine("kill", id);
  await stage.container(service);
}

export const HOSTNAMES: Sequences = {
  rabbitmq: {
    title: "RabbitMQ without a hostname keeps its users through a crash",
    async play(stage) {
      await loadRabbitMq(stage);
      const deploy = { ...QUICK, placement: { constraints: ["node.role==manager"] } };
      const mq = { image: "mq", volumes: ["data:/var/lib/rabbitmq"], deploy };
      await ok(
        stage.skepIn(stage.project("bus", { services: { mq }, volumes: { data: {} } }), "up"),
      );
      await rabbitmqctl(stage, "add_user ada sesame");
      // Mnesia writes its log to the disk a moment later.
      await rabbitmqctl(stage, "eval 'mnesia:sync_log().'");
      await crash(stage, "bus_mq");
      assert.match(await rabbitmqctl(stage, "list_users"), /^ada/m);
    },
  },
  "restored-name": {
    title: "a host name resolves, and goes with a backup to another volume, and with a move",
    async play(stage) {
      const place = join(stage.hosts.folder, "named-backups");
      mkdirSync(place);
      for (const [secret, text] of Object.entries({ "named-url": place, "named-key": "sesame" })) {
        writeFileSync(join(stage.hosts.folder, secret), text);
        await ok(stage.skep("secret", "create", secret, join(stage.hosts.folder, secret)));
      }
      const labels = {
        "skep.backup": "manual",
        "skep.backup.repository": "named-url",
        "skep.backup.password": "named-key",
      };
      const withVolume = (name) => ({
        ...SLEEPS,
        volumes: [`${name}:/data`],
        deploy: { ...QUICK, labels },
      });
      const services = {
        one: withVolume("one"),
        two: withVolume("two"),
        own: { ...withVolume("own"), hostname: "mine" },
      };
      const folder = stage.project("named", { services, volumes: { one: {}, two: {}, own: {} } });
      await ok(stage.skepIn(folder, "up"));
      assert.equal(await stage.exec("named_own", "hostname"), "mine");
      const name = await stage.exec("named_one", "hostname | tee /data/name");
      const resolves = (host) => stage.exec("named_two", `ping -c1 -W1 ${host} 2>&1 | head -n1`);
      assert.match(await resolves("mine"), /^PING/);
      assert.match(await resolves(name), /^PING/);
      await ok(stage.skep("volume", "backup", "named_one"));
      await ok(stage.skep("volume", "restore", "named_two", "--from", "named_one", "--yes"));
      const { host } = await stage.container("named_two");
      await ok(
        stage.skep("volume", "move", "named_two", stage.host(host === stage.host(2) ? 3 : 2).name),
      );
      assert.equal(await stage.exec("named_two", "cat /data/name; hostname"), `${name}\n${name}`);
    },
  },
  "adopted-name": {
    title: "a docker CLI's service keeps the name under which it wrote its image's VOLUME",
    async play(stage) {
      const mount = ["--mount", "type=volume,target=/data", "--restart-delay", "100ms"];
      const create = ["service", "create", "-d", "--name", "adopted", "--stop-signal", "KILL"];
      await ok(stage.manager.docker(...create, ...mount, BUSYBOX_IMAGE, "sleep", "1d"));
      const name = await stage.exec("adopted", "hostname | tee /data/name");
      await crash(stage, "adopted");
      assert.equal(await stage.exec("adopted", "cat /data/name; hostname"), `${name}\n${name}`);
    },
  },
  "migrated-name": {
    title: "a service from a Swarm keeps the name of its container there",
    hosts: { swarm: true },
    async play(stage) {
      const db = {
        ...SLEEPS,
        volumes: ["data:/data"],
        deploy: { ...QUICK, endpoint_mode: "dnsrr" },
      };
      const folder = stage.project("s", {
        version: "3.8",
        services: { db },
        volumes: { data: {} },
      });
      await stage.manager.engine("stack", "deploy", "-c", join(folder, "compose.yaml"), "s");
      const name = await stage.exec("s_db", "hostname");
      await ok(stage.skep("migrate", "import"));
      await ok(stage.skep("migrate", "move", "--yes"));
      assert.notEqual((await stage.container("s_db")).id, name);
      assert.equal(await stage.exec("s_db", "hostname"), name);
      await crash(stage, "s_db");
      assert.equal(await stage.exec("s_db", "hostname"), name);
    },
  },
};
