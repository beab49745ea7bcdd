/** Upgrades a plain cluster of the previous release, and encrypts its networks under load. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { SKEP_VERSION } from "../../../shared/domain/version.ts";
import { Capture } from "../../lib/capture.ts";
import { SKEPD } from "../../lib/cluster.ts";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { LAST_RELEASE, releaseProgram } from "../../lib/release.ts";
import { eventually } from "../../lib/wait.ts";
import { declare, type Run } from "../../programs/program.ts";
import { type Client, type Gaps, MARKER, serveEchoes, underLoad } from "./load.ts";
import { READY_MS, Shop } from "./shop.ts";

const SWITCH = ["settings", "set", "network-encryption", "on"] as const;
const AIM_MS = 5_000;
/** The load goes on for this time after a change, which the nodes apply after the command's end. */
const AFTER_MS = 3_000;

interface Scene {
  readonly run: Run;
  readonly hosts: Hosts;
  readonly shop: Shop;
  readonly clients: readonly Client[];
}

async function restart(hosts: Hosts, host: Host): Promise<void> {
  await host.stop();
  host.program = SKEPD;
  await host.start();
  await eventually(`${host.name} has reported its version`, READY_MS, async () => {
    const format = "--format={{.Hostname}} {{.SkepVersion}}";
    return (await hosts.first.skepOk("node", "ls", format)).includes(
      `${host.name} ${SKEP_VERSION}`,
    );
  });
  await eventually(`${host.name} is ready`, READY_MS, () => host.api("/readyz").then(() => true));
}

function report({ run }: Scene, what: string, gaps: Gaps): void {
  const seconds = (ms: number): string => `${(ms / 1_000).toFixed(1)} s`;
  for (const [flow, ms] of Object.entries(gaps)) {
    if (ms === null) run.fault(`${what}: ${flow}: no answer`);
    else run.note(`  ${flow}: ${seconds(ms)}`);
  }
  const longest = Math.max(...Object.values(gaps).map((ms) => ms ?? Number.POSITIVE_INFINITY));
  run.note(`${what}: the longest gap is ${seconds(longest)} (aim: ${seconds(AIM_MS)})`);
}

async function measure(scene: Scene, what: string, change: () => Promise<unknown>): Promise<void> {
  const gaps = await underLoad(scene.clients, () => change().then(() => sleep(AFTER_MS)));
  report(scene, what, gaps);
}

async function isRefused({ run, hosts, shop }: Scene, args: readonly string[], words: RegExp) {
  const before = await shop.encryptedNetworks();
  const { code, stderr } = await hosts.first.skep(...args);
  run.note(`refused: ${stderr.trim()}`);
  assert.equal(code, 1);
  assert.match(stderr, words);
  assert.deepEqual(await shop.encryptedNetworks(), before);
  assert.equal(await hosts.first.skepOk("settings", "get", "network-encryption"), "off");
}

/** True if the marker crosses between the hosts. The visitors' own requests don't count. */
async function showsMarker(scene: Scene, what: string): Promise<boolean> {
  const { first, client } = scene.hosts;
  const capture = await Capture.start(first, { filter: `not host ${client.address}` });
  try {
    await measure(scene, what, async () => {});
    assert(capture.read().length > 100_000, "the capture has missed the load");
    return capture.read().includes(MARKER);
  } finally {
    capture.stop();
  }
}

async function upgrade(scene: Scene): Promise<void> {
  const { hosts, shop } = scene;
  for (const host of hosts.nodes) await restart(hosts, host);
  assert.doesNotMatch(await hosts.first.skepOk(...shop.deploying()), /network/);
  assert.deepEqual(await shop.encryptedNetworks(), []);
  assert(await showsMarker(scene, "after the upgrade"), "a plain network hides the marker");
}

async function meetObstacles(scene: Scene): Promise<void> {
  const { hosts, shop } = scene;
  const host = hosts.node(1);
  await isRefused(scene, shop.deploying("{internal: true}"), /Internal from false to true/);
  host.dropIncoming("udp dport 7946");
  await isRefused(scene, SWITCH, /host-2.* but not through the tunnel\. Open 7946\/udp/);
  await isRefused(scene, shop.deploying("{driver_opts: {encrypted: ''}}"), /Open 7946\/udp/);
  host.heal();
  host.dropIncoming("ip frag-off & 0x3fff != 0");
  await isRefused(scene, SWITCH, /large packets get lost.*host-2/);
  host.heal();
}

async function encrypt(scene: Scene): Promise<void> {
  const { run, hosts, shop } = scene;
  const { first } = hosts;
  const deploy = shop.deploying("{driver_opts: {encrypted: ''}}");
  assert.match(await first.skepOk("plan", "skep", ...deploy), /shop_back/);
  await measure(scene, "encrypted in a file", () => first.skepOk(...deploy));
  assert.deepEqual(await shop.encryptedNetworks(), ["shop_back"]);
  await measure(scene, "the setting", async () => run.note((await first.skep(...SWITCH)).stderr));
  assert.deepEqual(await shop.encryptedNetworks(), ["ingress", "shop_back", "shop_default"]);
  assert(!(await showsMarker(scene, "encrypted")), "the marker crosses in clear text");
}

/** The machine that was off during the switch gets a new task, which talks to an old one. */
async function comeBack(scene: Scene): Promise<void> {
  const { run, hosts, shop } = scene;
  const late = hosts.node(3);
  await late.powerOn();
  await hosts.first.skepOk(...shop.deploying());
  await hosts.first.skepOk("settings", "set", "network-encryption", "off");
  await restart(hosts, await hosts.leader());
  run.atEnd(await serveEchoes(await shop.enter(late, await shop.webOn(late))));
  const toLate = await shop.between("guest", late, "shop_default", "to the returned node");
  const all = { ...scene, clients: [...scene.clients, toLate] };
  assert(!(await showsMarker(all, "after restarts")), "the marker crosses in clear text again");
}

export const program = declare({
  needs: "debian",
  options: {},
  async run(_options, run) {
    const engine = ["docker-28", "docker-28", "podman", "docker-28"] as const;
    const release = await releaseProgram(LAST_RELEASE);
    const hosts = run.keep(await startHosts({ count: 4, managers: 3, engine, program: release }));
    hosts.image();
    await hosts.init();
    const shop = new Shop(hosts);
    await shop.open();
    const staying = hosts.nodes.slice(0, 3);
    for (const host of staying.slice(1)) {
      run.atEnd(await serveEchoes(await shop.enter(host, await shop.webOn(host))));
    }
    const web = await shop.webOn(hosts.first);
    const clients = [
      shop.visitors(),
      await shop.between(web, hosts.node(1), "shop_back", "task to task"),
      await shop.between("guest", hosts.node(2), "shop_default", "attached container to Podman"),
    ];
    const scene = { run, hosts, shop, clients };
    await measure(scene, `on ${LAST_RELEASE}`, async () => {});
    const containers = await shop.containers(staying);

    await upgrade(scene);
    await meetObstacles(scene);
    hosts.node(3).powerOff();
    await eventually("host-4 is down", READY_MS, async () => {
      const format = "--format={{.Status.State}}";
      return (await hosts.first.dockerOk("node", "inspect", format, "host-4")) === "down";
    });
    await encrypt(scene);
    await comeBack(scene);
    assert.deepEqual(await shop.containers(staying), containers);
    run.note(`none of ${containers.length} containers has restarted`);
    await eventually("skep status reports no problem", READY_MS, () =>
      hosts.first.skepOk("status"),
    );
  },
});
