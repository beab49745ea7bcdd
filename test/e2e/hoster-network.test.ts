/** Two hosts on a hoster's private network, which has their name server and an MTU of 1280. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { engineNetworkName } from "../../shared/domain/network/engine-names.ts";
import { SKEPD } from "../lib/cluster.ts";
import { lostEchoes, serveEchoes } from "../lib/echoes.ts";
import { WEB_IMAGE } from "../lib/engine.ts";
import { startInternet } from "../lib/hosts/internet.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { LAST_RELEASE, releaseProgram, releaseUnavailable } from "../lib/release.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 50_000;
const ECHO = 7;
const NETWORKS = { plain: "encrypted=false", secret: "encrypted" };
const PORTS = ["7:7", "7:7/udp", "8080:8080"];

const isSkipped =
  unavailable(...HOSTS_NEED, "wireguard-go", "wg") || releaseUnavailable(LAST_RELEASE);

describe.skipIf(isSkipped)("at a hoster", { ...LONG, timeout: 180_000 }, () => {
  let hosts: Hosts;
  let near: Host;
  let far: Host;

  beforeAll(async () => {
    const program = await releaseProgram(LAST_RELEASE);
    hosts = await startHosts({ count: 2, hoster: { mtu: 1280 }, program });
    [near, far] = hosts.nodes;
    await (await startInternet(hosts)).names.point("outside.test", "192.0.2.7");
    await far.runOk("ip", "route", "add", "10.1.1.0/24", "dev", "eth1", "table", "52");
    hosts.image();
    await hosts.init();
    for (const [name, option] of Object.entries(NETWORKS))
      await createNetwork(name, "--ipv6", `--opt=${option}`);
    await Promise.all([create("asker", near, []), create("web", far, PORTS)]);
    await serveEchoes(await inside(far), ECHO, hosts.folder);
  }, 400_000);
  afterEach(async ({ task }) => {
    if (task.result?.state === "fail")
      console.error((await near.skep("status", "--verbose")).stdout, hosts.words());
  });
  afterAll(() => hosts?.stop());

  const createNetwork = (name: string, ...flags: string[]) =>
    near.dockerOk("network", "create", "--driver=overlay", ...flags, name);

  function create(name: string, host: Host, ports: readonly string[]): Promise<string> {
    return near.dockerOk(
      ...["service", "create", "-q", "--no-resolve-image", `--name=${name}`],
      ...["--stop-signal=SIGKILL", "--update-monitor=500ms"],
      `--constraint=node.hostname==${host.name}`,
      ...Object.keys(NETWORKS).map((network) => `--network=${network}`),
      ...ports.map((port) => `--publish=${port}`),
      ...[WEB_IMAGE, "httpd", "-f", "-p", "0.0.0.0:8080", "-h", "/bin"],
    );
  }

  const update = (...flags: string[]) =>
    near.dockerOk("service", "update", "-q", "--no-resolve-image", ...flags, "web");

  async function restartAll(program: string): Promise<void> {
    await Promise.all(hosts.nodes.map((host) => host.stop()));
    for (const host of hosts.nodes) {
      host.program = program;
      await host.start();
      await eventually("the node is ready", WAIT_MS, () => host.api("/readyz").then(() => true));
    }
  }

  /** Each host runs one container. */
  const containerOn = async (host: Host) =>
    JSON.parse(await host.engine("inspect", await host.engine("ps", "-q")))[0];
  const inside = async (host: Host) => [
    ...host.enter,
    "nsenter",
    `--net=/proc/${(await containerOn(host)).State.Pid}/ns/net`,
  ];
  const inspect = (network: string, format: string) =>
    near.dockerOk("network", "inspect", "-f", format, network);
  const download = () =>
    hosts.client
      .curl(`http://${near.address}:8080/busybox`, "-r", "0-20000", "-o", "/dev/null")
      .then(() => true);
  const lookUp = (host: Host) => host.runOk("timeout", "3", "getent", "ahostsv4", "outside.test");

  const statusBecomes = (problems: object[], notices: object[]) =>
    eventually("the status agrees", WAIT_MS, async () => {
      expect({ notices: [], ...(await near.api("/skep/v1/problems")) }).toMatchObject({
        problems,
        notices,
      });
      return true;
    });

  const pathsWork = () =>
    eventually("all paths were seen to work", WAIT_MS, async () => {
      const { evidence } = await near.api("/skep/v1/evidence");
      const seen = evidence.filter(({ kind }) => kind === "path" || kind === "network");
      expect(seen).toMatchObject(Array(4).fill({ state: "ok" }));
      return true;
    });

  async function expectPortsToEcho(): Promise<void> {
    for (const address of [near.address, near.address6])
      expect.soft(await lostEchoes(hosts.client.enter, address, ECHO), address).toEqual([]);
  }

  test("chosen subnets avoid the routes and the name server of every node", async () => {
    const subnets = ["ingress", "plain", "secret"].map((name) =>
      inspect(name, "{{(index .IPAM.Config 0).Subnet}}"),
    );
    expect(await Promise.all(subnets)).toEqual(["10.1.0.0/24", "10.1.2.0/24", "10.1.3.0/24"]);
    for (const host of hosts.nodes) expect(await lookUp(host)).toContain("192.0.2.7");
  });

  test("large packets get through after an upgrade, which keeps the containers", async () => {
    const before = await Promise.all(hosts.nodes.map(inside));
    await restartAll(SKEPD);
    await eventually("the download ends", WAIT_MS, download);
    expect(await Promise.all(hosts.nodes.map(inside))).toEqual(before);
    // The download needs only one node's new rules, and a datagram is sent only once.
    await pathsWork();
    await expectPortsToEcho();
  });

  test.each(Object.keys(NETWORKS))("tasks exchange packets of all sizes on %s", async (name) => {
    const { Networks } = (await containerOn(far)).NetworkSettings;
    const { IPAddress, GlobalIPv6Address } =
      Networks[engineNetworkName(await inspect(name, "{{.Id}}"))];
    for (const address of [IPAddress, GlobalIPv6Address])
      expect.soft(await lostEchoes(await inside(near), address, ECHO), address).toEqual([]);
  });

  test("the status and the doctor are green, with a notice of the port without IPv6", async () => {
    await pathsWork();
    await expect(hosts.client.curl(`http://[${near.address6}]:8080/`)).rejects.toThrow(/exit 7/);
    await statusBecomes([], [{ kind: "ipv4-only", services: [{ name: "web" }] }]);
    await near.skepOk("network", "doctor");
  });

  test("a subnet that hides the name server is reported, and the guide's steps leave it", async () => {
    async function replaceIngress(flag: string): Promise<void> {
      await update("--publish-rm=7", "--publish-rm=7/udp", "--publish-rm=8080");
      await near.runOk("sh", "-c", `echo y | docker -H ${near.host} network rm ingress`);
      await createNetwork("ingress", "--ingress", flag);
      await update(...PORTS.map((port) => `--publish-add=${port}`));
    }
    await replaceIngress("--subnet=10.0.0.0/24");
    await expect(lookUp(far)).rejects.toThrow();
    const title = "The subnet of ingress collides with a network of host-1 and host-2";
    await statusBecomes([{ title }], [{ kind: "ipv4-only" }]);

    await replaceIngress("--opt=encrypted");
    await statusBecomes([], [{ kind: "ipv4-only" }]);
    for (const host of hosts.nodes) expect(await lookUp(host)).toContain("192.0.2.7");
    await serveEchoes(await inside(far), ECHO, hosts.folder);
    await expectPortsToEcho();
  });

  test("a stack's colliding subnet gets a warning, and a new name moves the stack off it", async () => {
    const file = join(hosts.folder, "shop.yaml");
    const app = {
      image: WEB_IMAGE,
      command: ["sleep", "999"],
      stop_signal: "SIGKILL",
      deploy: { mode: "global" },
    };
    function deploy(network: object) {
      writeFileSync(file, JSON.stringify({ services: { app }, networks: { default: network } }));
      return near.skep("up", "-c", file, "shop");
    }
    const route = () => far.runOk("ip", "route", "get", "10.0.5.99");
    expect(await deploy({ ipam: { config: [{ subnet: "10.0.5.0/24" }] } })).toMatchObject({
      code: 0,
      stderr: expect.stringContaining("10.0.5.0/24 overlaps 10.0.0.0/16"),
    });
    expect(await route()).toContain("dev skb");
    expect(await deploy({ name: "shop_moved" })).toMatchObject({ code: 0 });
    await eventually("the route is back", WAIT_MS, async () =>
      (await route()).includes("dev eth1"),
    );
  });
});
