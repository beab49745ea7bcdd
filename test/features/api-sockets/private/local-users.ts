/** A node's ordinary users reach no private port of a task, and all that is meant to connect does. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { runCommand, SKEP } from "../../../lib/cluster.ts";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import type { Host } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import { ok, type Sequences, SOON_MS, type Stage } from "../../volumes/sequences/stage.ts";

const PRIVATE = 9000;
const serving = (...ports: number[]) => ({
  image: WEB_IMAGE,
  stop_signal: "SIGKILL",
  command: ["sh", "-c", `${ports.map((port) => `httpd -f -p ${port} -h /www &`).join(" ")} wait`],
});
const PROJECT = {
  services: {
    store: {
      ...serving(PRIVATE),
      networks: ["inner"],
      deploy: { mode: "global", labels: { "skep.lb.check": `${PRIVATE}/` } },
    },
    web: {
      ...serving(8080, 8081, PRIVATE),
      networks: ["inner", "outer"],
      ports: ["8080:8080"],
      deploy: {
        placement: { constraints: ["node.hostname==host-1"] },
        labels: { "skep.http": "shop.test:8081" },
      },
    },
  },
  networks: { inner: { internal: true }, outer: {} },
};

const NOBODY = ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups"];

async function reaches(host: Host, user: readonly string[], ...curl: string[]): Promise<boolean> {
  const { code, stderr } = await host.run("env", ...user, "curl", "-sSf", "-m", "5", ...curl);
  const REFUSED = 7;
  assert(code === 0 || code === REFUSED, `curl ended with ${code}: ${stderr}`);
  return code === 0;
}

async function addressesOf(stage: Stage, service: string, network: string): Promise<string[]> {
  const filters = JSON.stringify({ service: [service], "desired-state": ["running"] });
  const tasks = await stage.manager.api("/tasks", { query: { filters } });
  const addresses = tasks
    .flatMap((task) => task.NetworksAttachments)
    .filter(({ Network }) => Network.Spec.Name === network)
    .map(({ Addresses }) => Addresses[0].split("/")[0]);
  assert(addresses.length > 0);
  return addresses;
}

async function check(stage: Stage): Promise<void> {
  const { manager, hosts } = stage;
  const stores = await addressesOf(stage, "shop_store", "shop_inner");
  for (const host of hosts.nodes) {
    for (const url of stores.map((address) => `http://${address}:${PRIVATE}/`)) {
      await eventually(`root of ${host.name} gets ${url}`, SOON_MS, () => reaches(host, [], url));
      assert.equal(await reaches(host, NOBODY, url), false, `nobody of ${host.name} gets ${url}`);
    }
    assert(await reaches(host, NOBODY, "http://127.0.0.1:8080/"), "the published port");
  }
  const [inner, outer, ingress] = await Promise.all(
    ["shop_inner", "shop_outer", "ingress"].map((one) => addressesOf(stage, "shop_web", one)),
  );
  const privateAt = ([address]: string[]): string => `http://${address}:${PRIVATE}/`;
  const bridge = /dev (\S+)/.exec(await manager.runOk("ip", "route", "get", outer[0]))[1];
  const byOtherBridge = ["--interface", bridge, privateAt(inner)];
  assert(
    await reaches(manager, NOBODY, "--interface", bridge, privateAt(outer)),
    "a plain network",
  );
  assert.equal(await reaches(manager, NOBODY, ...byOtherBridge), false, "through another bridge");
  assert(await reaches(manager, [], privateAt(ingress)), "root, at the ingress address");
  assert.equal(await reaches(manager, NOBODY, privateAt(ingress)), false, "the ingress address");

  const site = ["-k", "--resolve", `shop.test:443:${manager.address}`, "https://shop.test/"];
  await eventually("the site answers", SOON_MS, () => reaches(manager, NOBODY, ...site));
  assert.equal(await stage.exec("shop_web", `wget -qO- http://store:${PRIVATE}/`), "skep");
}

const onEngine = (engine) => ({
  title: `nobody stays out of an internal network, on ${engine}`,
  hosts: { engine },
  async play(stage: Stage) {
    // The hosts of Debian 12 have no Compose 2, so `skep` runs outside them.
    const file = join(stage.project("shop", PROJECT), "compose.yaml");
    const up = [SKEP, "-H", stage.manager.host, "up", "-f", file];
    await ok(runCommand(process.execPath, up, { timeoutMs: 120_000 }));
    await check(stage);
  },
});

export const LOCAL_USERS: Sequences = {
  "users-upgrade": {
    title: "an upgrade closes the networks of a running stack to nobody, and restarts nothing",
    hosts: { release: "0.6.0" },
    async play(stage) {
      await ok(stage.releasedSkep("0.6.0", stage.project("shop", PROJECT), "up"));
      const [store] = await addressesOf(stage, "shop_store", "shop_inner");
      assert(await reaches(stage.manager, NOBODY, `http://${store}:${PRIVATE}/`));
      const ids = async () => (await stage.containers("shop_store")).map(({ id }) => id);
      const before = await ids();
      await stage.upgradeAll();
      await check(stage);
      assert.deepEqual(await ids(), before);
    },
  },
  "users-docker-20": onEngine("docker-20"),
  "users-podman": onEngine("podman"),
};
