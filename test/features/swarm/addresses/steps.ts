/** Changes hosts' addresses, and checks that a service on all of them does not suffer. */
import { expect } from "vitest";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import { ROUTER_ADDRESS } from "../../../lib/hosts/lan.ts";
import type { Host } from "../../../lib/hosts.ts";
import { eventually } from "../../../lib/wait.ts";
import type { Site } from "../site.ts";

export const PORT = 8070;
const SOON_MS = 12_000;
/** Each of three tasks gets several. */
const REQUESTS = 9;
/** Serves its node's name. */
const SERVER = 'mkdir /www2; echo "$NODE" >/www2/index.html; exec httpd -f -p 8080 -h /www2';

/** An address of the hosts' network that no host starts with. */
export function spare(number: number): string {
  return ROUTER_ADDRESS.replace(/\d+$/, String(number));
}

/** Replaces the IPv4 addresses of eth0, and announces the first one, as a DHCP client does. */
export async function lease(host: Host, ...addresses: readonly string[]): Promise<void> {
  const script = [
    "sysctl -qw net.ipv4.conf.eth0.arp_notify=1",
    "ip -4 address flush dev eth0",
    ...addresses.map((address) => `ip address add ${address}/24 dev eth0`),
    ...(addresses.length > 0 ? [`ip route replace default via ${ROUTER_ADDRESS}`] : []),
    // Setting the hardware address makes the kernel announce its addresses.
    `ip link set eth0 address ${host.station.mac}`,
  ];
  await host.runOk("sh", "-ec", script.join("\n"));
}

export function inspect(asked: Host, host: Host, format: string): Promise<string> {
  return asked.dockerOk("node", "inspect", "--format", format, host.name);
}

export async function shows(asked: Host, host: Host, format: string, text: RegExp): Promise<void> {
  await eventually(`${host.name} shows ${text}`, SOON_MS, async () => {
    expect(await inspect(asked, host, format)).toMatch(text);
    return true;
  });
}

export function isReadyAt(asked: Host, host: Host, address: string): Promise<void> {
  const format = "{{.Status.State}} {{.Status.Addr}} {{.Status.Message}}";
  return shows(asked, host, format, new RegExp(`^ready ${address}$`));
}

export function createServer(
  site: Site,
  name: string,
  ...flags: readonly string[]
): Promise<string> {
  const env = ["--env", "NODE={{.Node.Hostname}}", "--entrypoint", "sh"];
  return site.create(name, ...env, ...flags, WEB_IMAGE, "-c", SERVER);
}

/** Starts `web` on every host, with a published port and on the network `moving`. */
export async function startWeb(site: Site, ...networkFlags: readonly string[]): Promise<void> {
  await site.manager.dockerOk("network", "create", "-d", "overlay", ...networkFlags, "moving");
  const flags = ["--replicas", "3", "--network", "moving", "--publish", `${PORT}:8080`];
  await createServer(site, "web", ...flags);
  await site.running("web", 3);
}

export async function removeWeb(site: Site): Promise<void> {
  await site.removeServices();
  await site.manager.dockerOk("network", "rm", "moving");
}

/** The running containers of a service, on all hosts. */
export async function containers(site: Site, service = "web"): Promise<readonly string[]> {
  const ps = ["ps", "--quiet", "--filter", `label=com.docker.swarm.service.name=${service}`];
  return Promise.all(site.hosts.nodes.map((host) => host.engine(...ps)));
}

/** Waits until exactly these hosts answer, through the mesh and the virtual address of `via`. */
export async function servedBy(site: Site, via: Host, hosts: readonly Host[]): Promise<void> {
  const names = hosts.map(({ name }) => name);
  const repeat = (command: string): string =>
    `for i in $(seq ${REQUESTS}); do ${command} || { echo lost; break; }; done | sort -u`;
  const container = await site.container(via, "web");
  await eventually(`${names.join(", ")} serve through ${via.name}`, SOON_MS, async () => {
    const mesh = await via.runOk("sh", "-c", repeat(`curl -sf -m 1 http://127.0.0.1:${PORT}/`));
    expect(mesh.split("\n"), "mesh").toEqual(names);
    const virtual = await site.exec(via, container, repeat("timeout 2 wget -qO- http://web:8080/"));
    expect(virtual.stdout.trim().split("\n"), "virtual address").toEqual(names);
    return true;
  });
}

/** Forms the swarm anew, with host-1 as its first manager. */
export async function formAnew(
  site: Site,
  flagsOf: (host: Host) => readonly string[],
): Promise<void> {
  await leaveAll(site);
  const { manager, worker, guarded } = site;
  await manager.skepOk("init", "--trusted-links", "all", ...flagsOf(manager));
  const token = await manager.dockerOk("swarm", "join-token", "-q", "worker");
  for (const host of [worker, guarded]) {
    await host.dockerOk("swarm", "join", "--token", token, ...flagsOf(host), manager.controlAddr);
  }
}

export async function leaveAll(site: Site): Promise<void> {
  for (const host of site.hosts.nodes.toReversed()) {
    const state = await host.dockerOk("info", "--format", "{{.Swarm.LocalNodeState}}");
    if (state !== "inactive") await host.dockerOk("swarm", "leave", "--force");
  }
}

/** Puts the hosts back as the site started them. */
export async function restoreSite(site: Site): Promise<void> {
  for (const host of site.hosts.nodes) await lease(host, host.address);
  await leaveAll(site);
  await site.hosts.init();
}
