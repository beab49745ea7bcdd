/** Clusters that are made by hand on public addresses. */
import { renameSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { addressFlags } from "../lib/cluster.ts";
import { WEB_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const BOUND_MS = 45_000;
const ENCRYPT = "skep settings set network-encryption on";
const SUITE = { ...LONG, timeout: 6 * BOUND_MS };

describe.skipIf(unavailable(...HOSTS_NEED, "wireguard-go", "wg"))("public addresses", SUITE, () => {
  let hosts: Hosts;
  let [a, b]: Host[] = [];

  beforeAll(async () => {
    // Each host has a private address too.
    hosts = await startHosts({ count: 2, hoster: { mtu: 1450 } });
    hosts.image();
    [a, b] = hosts.nodes;
  }, 600_000);
  afterAll(() => hosts?.stop());
  beforeEach(async () => {
    for (const host of [b, a]) {
      if ((await stateOf(host)) !== "inactive") await host.dockerOk("swarm", "leave", "--force");
    }
  }, BOUND_MS);

  const stateOf = (host: Host) => host.dockerOk("info", "--format", "{{.Swarm.LocalNodeState}}");
  const init = (...flags: string[]) =>
    a.dockerOk("swarm", "init", "--advertise-addr", a.address, ...flags);
  const joinB = async (...flags: string[]) => {
    const token = await a.dockerOk("swarm", "join-token", "-q", "worker");
    const own = ["--advertise-addr", b.address, ...flags];
    return b.docker("swarm", "join", "--token", token, ...own, `${a.address}:2377`);
  };
  const ingressOptions = () =>
    eventually("there is an ingress network", BOUND_MS, () =>
      a.dockerOk("network", "inspect", "-f", "{{.Options}}", "ingress"),
    );
  const statusSays = (pattern: RegExp) =>
    eventually(`skep status says ${pattern}`, BOUND_MS, async () => {
      const status = await a.skep("status");
      expect(status.stdout).toMatch(pattern);
      return status;
    });

  async function withoutWireguard<T>(host: Host, action: () => Promise<T>): Promise<T> {
    const program = host.file("/usr/bin/wg");
    renameSync(program, `${program}.off`);
    try {
      return await action();
    } finally {
      renameSync(`${program}.off`, program);
    }
  }

  test("an init encrypts, a join needs WireGuard, and a closed port is a problem", async () => {
    await init();
    expect(await ingressOptions()).toContain("encrypted");
    expect((await withoutWireguard(b, joinB)).stderr).toContain("wg (wireguard-tools) is not");

    for (const host of [a, b]) host.dropIncoming("udp dport 7946-7947");
    expect(await joinB()).toMatchObject({ code: 0 });
    const service = ["service", "create", "--detach", "--no-resolve-image", "--name", "web"];
    await a.dockerOk(...service, "--publish", "8080:8080", "--stop-signal", "SIGKILL", WEB_IMAGE);
    expect((await statusSays(/Open 794[67]\/udp \(WireGuard\)/)).code).toBe(5);
    for (const host of [a, b]) host.heal();
    for (const { address } of [a, b]) {
      const url = `http://${address}:8080/cgi-bin/whoami`;
      await eventually(`${address} answers`, BOUND_MS, () => hosts.outsider.curl(url));
    }
    await statusSays(/^✔ All is well/);
  });

  test("a plain cluster refuses a second node, until its links are trusted or encrypted", async () => {
    await withoutWireguard(a, init);
    await a.stop();
    await a.start();
    expect(await ingressOptions()).not.toContain("encrypted");
    const { stderr } = await joinB();
    expect(stderr).toContain(ENCRYPT);
    expect(await a.dockerOk("node", "ls", "--format", "{{.Hostname}}")).toBe(a.name);
    expect(await stateOf(b)).toBe("inactive");

    const [, trust = ""] = /`skep (settings set trusted-links [^`]+)`/.exec(stderr) ?? [];
    await a.skepOk(...trust.split(" "));
    expect(await joinB()).toMatchObject({ code: 0 });
    await statusSays(/^✔ All is well/);

    await a.skepOk("settings", "set", "trusted-links", "none");
    const headline = /^! The network ingress is not encrypted .*settings set network-encryption on/;
    expect((await statusSays(headline)).code).toBe(0);
    await a.skepOk("settings", "set", "network-encryption", "on");
    await statusSays(/^✔ All is well/);
  });

  test("a private data path stays plain", async () => {
    await init("--data-path-addr", a.station.hosterAddress);
    expect(await ingressOptions()).not.toContain("encrypted");
    expect((await joinB()).stderr).toContain(ENCRYPT);
    expect(await joinB("--data-path-addr", b.station.hosterAddress)).toMatchObject({ code: 0 });
    await statusSays(/^✔ All is well/);
  });

  test("a private cluster that is restored on a public address is encrypted before a join", async () => {
    const backup = join(hosts.folder, "private.backup");
    await a.dockerOk("swarm", "init", ...addressFlags(a));
    expect(await ingressOptions()).not.toContain("encrypted");
    await a.skepOk("backup", "create", backup);
    await a.dockerOk("swarm", "leave", "--force");
    await a.skepOk("backup", "restore", "--advertise-addr", a.address, backup);
    expect((await joinB()).stderr).toContain(ENCRYPT);
    await a.skepOk("settings", "set", "network-encryption", "on");
    expect(await joinB()).toMatchObject({ code: 0 });
    expect(await ingressOptions()).toContain("encrypted");
  });
});
