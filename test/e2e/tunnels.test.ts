/** Tunnels between two hosts survive agent restarts. */
import { execFileSync } from "node:child_process";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { NetCommands } from "../../agent/network/kernel/commands/commands-driver.ts";
import type { Peer, Topology } from "../../agent/network/kernel/topology.ts";
import { tunnelAbility } from "../../agent/network/tunnel/ability-driver.ts";
import { tunnelAddress } from "../../agent/network/tunnel/tunnel-address.ts";
import { Tunnels } from "../../agent/network/tunnel/tunnel-loop.ts";
import { parseWireguardKey, type WireguardKey } from "../../shared/domain/network/values.ts";
import { systemClock } from "../../shared/node/clock.ts";
import { silentLogger } from "../../shared/util/logger.ts";
import { serveDatagrams, startFlow } from "../lib/datagrams.ts";
import { Lan, Station } from "../lib/hosts/lan.ts";
import { powerOff, Sandbox } from "../lib/hosts/sandbox.ts";
import { unavailable } from "../lib/machine.ts";
import { ip, ips } from "../lib/network-values.ts";
import { eventually } from "../lib/wait.ts";

const BOUND_MS = 10_000;
const PORT = 7946;
const KEY_PERIOD_MS = 1_500;

const keyOf = (bytes: Uint8Array | undefined): WireguardKey | "" =>
  parseWireguardKey(bytes ?? new Uint8Array()) ?? "";

class Agent {
  readonly tunnels: Tunnels;
  readonly station: Station;
  readonly networkHost: string;
  looks = 0;

  constructor(sandbox: Sandbox, station: Station, name: string, keyPeriodMs = 3_600_000) {
    this.station = station;
    this.networkHost = `boot/${statSync(`/run/netns/${station.namespace}`).ino}`;
    this.tunnels = new Tunnels({
      networkHost: this.networkHost,
      commands: new NetCommands(station.enter),
      folder: join(sandbox.folder, name),
      port: PORT,
      keyPeriodMs,
      clock: systemClock,
      logger: silentLogger,
      onLook: () => {
        this.looks++;
      },
    });
  }

  get key(): WireguardKey | "" {
    return keyOf(this.tunnels.describe().wireguardPublicKey);
  }

  get address(): string {
    return this.key === "" ? "" : tunnelAddress(this.key);
  }

  asPeer(): Peer {
    const told = this.tunnels.describe();
    const keys = [
      { key: this.key, port: told.wireguardPort ?? 0 },
      { key: keyOf(told.wireguardNextPublicKey), port: told.wireguardNextPort ?? 0 },
    ].flatMap(({ key, port }) => (key === "" || port === 0 ? [] : [{ key, port }]));
    const gateways = [{ overlayId: "secret", addresses: ips("10.0.1.2") }];
    const addr = ip(this.station.address);
    return { nodeId: this.networkHost, networkHost: this.networkHost, addr, keys, gateways };
  }

  async apply(other: Agent | undefined): Promise<void> {
    const signal = AbortSignal.timeout(BOUND_MS);
    const topology: Topology = {
      networks: other === undefined ? [] : [SECRET],
      peers: other === undefined ? [] : [other.asPeer()],
      members: [],
      services: [],
    };
    const address = ip(this.station.address);
    const underlay = { networkHost: this.networkHost, address, mtu: 1500, ipv6: true };
    await this.tunnels.makeRoom(topology, true, signal);
    await this.tunnels.apply({ topology, underlay, owned: true, verify: true }, signal);
  }

  processes(): readonly string[] {
    const inode = this.networkHost.split("/")[1] ?? "";
    return readdirSync("/proc").filter((pid) => {
      if (!/^\d+$/.test(pid)) return false;
      try {
        const words = readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0");
        return words[0]?.endsWith("wireguard-go") && words.some((word) => word.includes(inode));
      } catch {
        return false;
      }
    });
  }

  inside(...words: readonly string[]): string {
    const [file = "", ...args] = [...this.tunnels.space.commands.enter, ...words];
    return execFileSync(file, args, { encoding: "utf8" });
  }
}

const SECRET: Topology["networks"][number] = {
  ...{
    id: "secret",
    networkId: "secret",
    name: "secret",
    vni: 4097,
    subnets: [],
    internal: false,
    ingress: false,
  },
  ...{ encrypted: true, options: {}, dataPathPort: 0 },
};

describe.skipIf(unavailable("ip", "nft", "wg", "wireguard-go"))("WireGuard tunnels", () => {
  const sandbox = new Sandbox();
  let lan: Lan;
  let here: Agent;
  let there: Agent;

  beforeAll(async () => {
    lan = new Lan(sandbox);
    const stations = [1, 2].map((number) => new Station(sandbox, `host-${number}`, number));
    for (const station of stations) lan.attach(station);
    const [one, other] = stations.map((station) => new Agent(sandbox, station, station.name));
    if (one === undefined || other === undefined) throw new Error("no stations");
    [here, there] = [one, other];
    for (const agent of [here, there]) await agent.tunnels.open(AbortSignal.timeout(BOUND_MS));
    await here.apply(there);
    await there.apply(here);
  });
  afterAll(() => {
    for (const agent of [here, there]) agent?.tunnels.close();
    sandbox.remove();
  });

  const handshake = (agent: Agent, peer: Agent): number => {
    const { device } = agent.tunnels.status;
    const lines = agent.inside("wg", "show", device, "latest-handshakes").split("\n");
    return Number(lines.find((line) => line.startsWith(peer.key))?.split("\t")[1] ?? 0);
  };

  test("have a session with each other, and no other route out", async () => {
    expect(here.tunnels.status).toMatchObject({ lacking: "", failing: "" });
    await eventually("a handshake", BOUND_MS, () => handshake(here, there) > 0);
    const routes = here.inside("ip", "-6", "route", "show", "default").trim().split("\n");
    const { device } = here.tunnels.status;
    expect(routes).toEqual([expect.stringContaining(`dev ${device} src ${here.address}`)]);
    expect(here.inside("ip", "-4", "route").trim()).toBe("");
    expect(here.inside("ip", "-br", "link").trim().split("\n")).toHaveLength(2);
  });

  test("stay as they are when another agent takes over the network host", async () => {
    const [key, processes] = [here.key, here.processes()];
    const since = handshake(here, there);
    here.tunnels.close();
    const next = new Agent(sandbox, here.station, "next");
    await next.tunnels.open(AbortSignal.timeout(BOUND_MS));
    await next.apply(there);
    expect(next.key).toBe(key);
    expect(next.processes()).toEqual(processes);
    expect(handshake(next, there)).toBeGreaterThanOrEqual(since);
    here = next;
  });

  test("lose no packet when a key is replaced", async () => {
    here.tunnels.close();
    here = new Agent(sandbox, here.station, "next", KEY_PERIOD_MS);
    await here.tunnels.open(AbortSignal.timeout(BOUND_MS));
    const [to, from] = [there.tunnels.space.path, here.tunnels.space.path];
    const server = await serveDatagrams(to, PORT, "there", sandbox.folder);
    const flow = startFlow(from, there.address, PORT, sandbox.folder);
    const keys = new Set<string>();
    try {
      await eventually("it has been replaced twice", BOUND_MS, async () => {
        // As managers do: the peer applies the new key first.
        const next = keyOf(here.tunnels.describe().wireguardNextPublicKey);
        await there.apply(here);
        here.tunnels.known(next);
        await here.apply(there);
        keys.add(here.key);
        return keys.size === 3;
      });
      await eventually("the old one is out of use", BOUND_MS, async () => {
        return handshake(there, here) > 0;
      });
      const { sent, lost } = await flow.stop();
      expect(sent).toBeGreaterThan(100);
      expect(lost).toEqual([]);
    } finally {
      server.stop();
    }
  });

  test("are recreated when their process dies", async () => {
    const [pid = ""] = here.processes();
    let mtu = 1300;
    await eventually("it listens", BOUND_MS, () => {
      here.inside("ip", "link", "set", here.tunnels.status.device, "mtu", String(mtu++));
      return here.looks > 0;
    });
    await here.apply(there);
    const before = here.looks;
    process.kill(Number(pid), "SIGKILL");
    await eventually("it is heard of", BOUND_MS, () => here.looks > before);
    await here.apply(there);
    await eventually("a handshake", BOUND_MS, () => handshake(here, there) > 0);
    expect(here.processes()).not.toContain(pid);
  });

  test("have the same key and their sessions again after a power failure", async () => {
    const { key, networkHost, station } = here;
    here.tunnels.close();
    lan.detach(station);
    powerOff(join(sandbox.folder, station.name), [station.namespace]);
    lan.attach(station);
    here = new Agent(sandbox, station, "next");
    await here.tunnels.open(AbortSignal.timeout(BOUND_MS));
    expect(here.key).toBe(key);
    // A reboot creates a new namespace, and must remove the old one's tunnels.
    const inode = networkHost.split("/")[1] ?? "";
    if (here.networkHost !== networkHost)
      expect(readdirSync("/run/netns")).not.toContain(`sk-${inode}`);
    await here.apply(there);
    await eventually("a handshake", BOUND_MS, () => handshake(here, there) > 0);
  });

  test("are removed with the last encrypted network", async () => {
    const { name } = here.tunnels.space;
    await here.apply(undefined);
    expect(here.processes()).toEqual([]);
    expect(readdirSync("/run/netns")).not.toContain(name);
  });

  test("report a machine without WireGuard", async () => {
    const commands = new NetCommands(here.station.enter);
    const able = await tunnelAbility(commands, AbortSignal.timeout(BOUND_MS), []);
    expect(able).toEqual({ kind: "none", why: "wg (wireguard-tools) is not installed" });
  });
});
