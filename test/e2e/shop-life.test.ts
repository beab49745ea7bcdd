/**
 * Follows three sections of the guides with one application: it survives a server, gets new
 * passwords, and leaves Skep. Each test needs the one before it.
 */
import { cpSync, readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { setupCommand, startServers, YES } from "../features/setup/operator.ts";
import { loadImages } from "../features/setup/shop-images.ts";
import { condaProgram, lacksConda } from "../lib/hosts/conda.ts";
import type { Machine, Machines } from "../lib/hosts/machines.ts";
import { HOSTS_NEED } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { blocksOf } from "../lib/manual.ts";
import { eventually } from "../lib/wait.ts";

const PROJECT = new URL("../features/setup/shop/", import.meta.url);
const FOLDER = "/root/shop";
const SITE = "shop.example.com";
const WAIT_MS = 180_000;
const FIRST_PASSWORD = "the-first-password";
const CANNOT_RUN = unavailable(...HOSTS_NEED) || lacksConda("compose-5");

describe.skipIf(CANNOT_RUN)("a shop on three servers", { ...LONG, timeout: 900_000 }, () => {
  let servers: Machines;
  let [a, b, c]: Machine[] = [];
  const compose = parse(readFileSync(new URL("compose.yaml", PROJECT), "utf8"));
  const orders: string[] = [];

  /** Runs on the laptop. The block ends at its first command that fails. */
  const type = (block: string): Promise<string> =>
    servers.laptop.terminal(`set -eo pipefail; cd ${FOLDER}\n${block}`, YES).succeeds();
  const output = (line: string): Promise<string> =>
    servers.laptop.runOk("env", "-C", FOLDER, "sh", "-ec", line);
  const curl = (...args: readonly string[]): Promise<string> =>
    servers.laptop.runOk("curl", "-fsS", "--max-time", "15", ...args);
  const visit = ({ station }: Machine, ...args: readonly string[]): Promise<string> =>
    curl("--insecure", "--resolve", `${SITE}:443:${station.address}`, `https://${SITE}`, ...args);
  const showsAllOrders = (ask: () => Promise<string>): Promise<true> =>
    eventually("the site shows all orders", WAIT_MS, async () => {
      expect(await ask()).toBe(JSON.stringify({ uploads: orders, rows: orders, jobs: orders }));
      return true;
    });

  async function order(): Promise<void> {
    orders.push(`order-${orders.length + 1}`);
    await eventually("the site answers", WAIT_MS, () => visit(a));
    await visit(a, "--data", `order=${orders.at(-1)}`);
    await showsAllOrders(() => visit(a));
  }

  async function backUpTo(storage: Machine): Promise<void> {
    const to = ["backup", "to", `sftp:root@${storage.station.address}:/srv/skep`, "--yes"];
    const { stdout, stderr } = await servers.laptop.run("skep", ...to);
    const [key] = /^restrict.*\n/m.exec(stdout) ?? expect.fail(stdout + stderr);
    storage.write("/root/.ssh/authorized_keys", key);
    await servers.laptop.runOk("skep", ...to);
  }

  beforeAll(async () => {
    const names = ["a", "b", "c", "storage"];
    servers = await startServers({ machines: names.map((name) => ({ name, system: "prepared" })) });
    const { laptop, machines } = servers;
    [a, b, c] = machines;
    cpSync(PROJECT, laptop.file(FOLDER), { recursive: true });
    await loadImages(a);
    await type(setupCommand([a, b, c]));
    laptop.write(`${FOLDER}/db_password`, `${FIRST_PASSWORD}\n`);
    // All data begin on c, so that one loss takes them all.
    const deploy = type(`echo REDIS_PASSWORD=${FIRST_PASSWORD} > /root/variables
      skep env import /root/variables -p shop
      for node in a b; do skep node update --availability pause $node; done
      skep up
      for node in a b; do skep node update --availability active $node; done`);
    await Promise.all([deploy, backUpTo(machines[3])]);
    await order();
  }, 900_000);
  afterAll(() => servers?.stop());

  test("the site returns with its uploads, jobs and rows after their server dies", async () => {
    const [file, commands] = blocksOf(
      "docs/guides/failover.md",
      "From three servers to surviving one",
    );
    for (const [name, { deploy, ...fields }] of Object.entries(parse(file).services)) {
      const service = Object.assign(compose.services[name], fields);
      const labels = { ...service.deploy?.labels, ...deploy.labels };
      service.deploy = { ...service.deploy, labels };
    }
    servers.laptop.write(`${FOLDER}/compose.yaml`, stringify(compose));
    // Redis does this on a schedule. A file in its image's VOLUME would keep the cache on c.
    await output(`skep exec cache redis-cli -a ${FIRST_PASSWORD} save`);
    expect(await type(commands)).toContain("The cluster can lose c, but not its latest writes.");
    const names = await c.engine("ps", "--format", '{{.Label "com.docker.swarm.service.name"}}');
    for (const name of Object.keys(compose.services)) expect(names).toContain(`shop_${name}`);

    c.powerOff();
    for (const edge of [a, b]) await showsAllOrders(() => visit(edge));
    await order();
    await c.powerOn();
    await showsAllOrders(() => visit(c));
  });

  test("PostgreSQL and Redis take their new passwords, and refuse the old ones", async () => {
    const blocks = blocksOf("docs/guides/secrets.md", "Changing a database's password");
    for (const block of blocks) await type(block);

    const psql = (password: string): Promise<string> =>
      output(`skep exec -e PGPASSWORD=${password} db psql -h db -Atc 'select 1'`);
    expect(await psql("$(cat db_password)")).toBe("1");
    await expect(psql(FIRST_PASSWORD)).rejects.toThrow("password authentication failed");
    const redis = (password: string): Promise<string> =>
      output(`skep exec cache sh -c 'redis-cli auth ${password}'`);
    expect(await redis("$REDIS_PASSWORD")).toBe("OK");
    expect(await redis(FIRST_PASSWORD)).toContain("WRONGPASS");
    await order();
  });

  test("Compose runs the same data, secrets and images on one server without Skep", async () => {
    const [retire, save, leave] = blocksOf("docs/guides/machines.md", "Leaving Skep");
    const typeOnServer = (block: string): Promise<string> => {
      c.write("/root/typed", `cd ${FOLDER}\n${block}`);
      return type(`ssh -t ${c.login} bash -eo pipefail /root/typed`);
    };
    const runningImages = async (): Promise<readonly string[]> => {
      const ids = (await c.engine("ps", "--quiet")).split("\n");
      return (await c.engine("inspect", "--format", "{{.Image}}", ...ids)).split("\n").toSorted();
    };
    await type(retire);
    for (const retired of [a, b]) retired.powerOff();
    const images = await runningImages();

    // The server gets the project as git has it: without the secret and the variables.
    cpSync(PROJECT, c.file(FOLDER), { recursive: true });
    Object.assign(compose.services.web, { ports: ["80-81:8000"] });
    c.write(`${FOLDER}/compose.yaml`, stringify(compose));
    cpSync(condaProgram("compose-5"), c.file("/usr/local/lib/docker/cli-plugins/docker-compose"));
    await typeOnServer(save);
    await typeOnServer(leave);

    await showsAllOrders(() => curl(`http://${c.station.address}`));
    expect(await runningImages()).toEqual(images);
    const password = await output("cat db_password");
    expect(await c.runOk("cat", `${FOLDER}/db_password`)).toBe(password);
    const traces = `ls -d /usr/lib/skep /var/lib/skep /etc/skep /run/skep*; ip netns list
      { ps ax; nft list tables; } | grep '[s]kep'`;
    c.write("/root/traces", traces);
    expect((await c.run("sh", "/root/traces")).stdout).toBe("");
  });
});
