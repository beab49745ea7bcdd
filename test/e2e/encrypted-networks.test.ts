/** Encrypted networks on three real hosts, with all traffic captured. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Capture } from "../lib/capture.ts";
import { type Flow, namespaceOf, serveDatagrams, startFlow } from "../lib/datagrams.ts";
import { BUSYBOX_IMAGE, WEB_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, type Station, startHosts } from "../lib/hosts.ts";
import { IS_LONG, LONG } from "../lib/later.ts";
import { findCommand, type ToolName, unavailable } from "../lib/machine.ts";
import { countTo, framesOf, vnisOf } from "../lib/pcap.ts";
import { eventually } from "../lib/wait.ts";

const NEED: readonly ToolName[] = [...HOSTS_NEED, "wireguard-go", "wg", "tcpdump"];
const BOUND_MS = 30_000;
const PORTS = [7946, 7947] as const;
const DATAGRAMS = 9000;
const KEY_PERIOD_S = 20;
/** The file fills many full-size packets. */
const SERVE = [
  "dd if=/dev/zero of=/www/big bs=1000 count=2000",
  "&& exec httpd -f -p [::]:8080 -h /www",
].join(" ");
const BIG = "2000000";
/** Requests pass during all tests, and above all during faults. */
const PROBE: Readonly<Record<string, string>> = {
  secret: "while :; do timeout 2 wget -qO /dev/null secret-web:8080/?SECRET-WORDS; sleep 0.3; done",
  plain: "sleep 1000000",
};

interface Ring {
  readonly current: { readonly privateKey: string; readonly publicKey: string };
}

describe.skipIf(unavailable(...NEED))("encrypted networks", () => {
  let hosts: Hosts;
  let swarm: (...args: string[]) => Promise<string>;
  let captures: Capture[] = [];

  beforeAll(async () => {
    hosts = await startHosts({ count: 3, managers: IS_LONG ? 3 : 1 });
    hosts.image();
    await hosts.init();
    swarm = (...args) => hosts.first.dockerOk(...args);
    // Keeps tasks if skepd restarts slowly.
    await swarm("swarm", "update", "--dispatcher-heartbeat", "120s");
    // Not on the second host, which is switched off later.
    captures = await Promise.all([hosts.first, hosts.node(2)].map((host) => Capture.start(host)));
    await swarm("network", "create", "-d", "overlay", "--opt", "encrypted", "secret");
    await swarm("network", "create", "-d", "overlay", "plain");
    const create = ["service", "create", "--detach", "--no-resolve-image", "--quiet"];
    create.push("--mode", "global", "--stop-signal", "SIGKILL");
    for (const network of ["secret", "plain"]) {
      const web = ["--name", `${network}-web`, "--network", network];
      web.push("--hostname", "{{.Node.Hostname}}", WEB_IMAGE, "sh", "-c", SERVE);
      await swarm(...create, ...web);
      const probe = ["--name", `${network}-probe`, "--network", network];
      await swarm(...create, ...probe, BUSYBOX_IMAGE, "sh", "-c", PROBE[network] ?? "");
    }
    for (const network of ["secret", "plain"]) {
      for (const one of ["web", "probe"]) await running(`${network}-${one}`);
    }
  }, 600_000);
  afterAll(() => {
    for (const capture of captures) capture.stop();
    hosts?.stop();
  });

  const running = (service: string): Promise<boolean> =>
    eventually(`${service} runs everywhere`, BOUND_MS, async () => {
      const states = await swarm("service", "ps", service, "--format", "{{.CurrentState}}");
      const up = states.split("\n").filter((state) => state.startsWith("Running"));
      if (up.length !== 3) throw new Error(states);
      return true;
    });

  async function containerOf(host: Host, service: string): Promise<string> {
    const label = `label=com.docker.swarm.service.name=${service}`;
    return (await host.engine("ps", "-q", "--filter", label)).split("\n")[0] ?? "";
  }

  async function inspected(host: Host, service: string, format: string): Promise<string> {
    return host.engine("inspect", "-f", format, await containerOf(host, service));
  }

  const spaceOf = async (host: Host, service: string): Promise<string> =>
    namespaceOf(host, await inspected(host, service, "{{.State.Pid}}"));
  const addressOf = (host: Host, service: string): Promise<string> =>
    inspected(host, service, "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}");

  /** Empty without an answer within two seconds. */
  async function fetch(host: Host, network: string, path: string, at = "web"): Promise<string> {
    const name = at === "web" ? `${network}-web` : at;
    const command = `timeout 2 wget -qO- http://${name}:8080${path}`;
    return containerOf(host, `${network}-probe`)
      .then((id) => host.engine("exec", id, "sh", "-c", command))
      .catch(() => "");
  }

  async function allAnswer(network: string): Promise<void> {
    const ask = `timeout 2 wget -qO- http://${network}-web:8080/cgi-bin/whoami; echo`;
    // Entering a container is slow.
    const askSix = `for i in 1 2 3 4 5 6; do ${ask}; done`;
    const answer = async (host: Host): Promise<void> => {
      const probe = await eventually(`${host.name} has a probe`, BOUND_MS, async () => {
        return (await containerOf(host, `${network}-probe`)) || undefined;
      });
      const seen = new Set<string>();
      await eventually(`all tasks answer ${host.name}`, BOUND_MS, async () => {
        for (const name of (await host.engine("exec", probe, "sh", "-c", askSix)).split("\n")) {
          seen.add(name);
        }
        return hosts.nodes.every(({ name }) => seen.has(name));
      });
    };
    await Promise.all(hosts.nodes.map(answer));
  }

  /** 200 datagrams a second from each host to the next. */
  async function flowing<T>(disturbance: () => Promise<T>): Promise<T> {
    const servers = await Promise.all(
      hosts.nodes.map(async (host) =>
        serveDatagrams(await spaceOf(host, "secret-web"), DATAGRAMS, host.name, hosts.folder),
      ),
    );
    const flows: Flow[] = [];
    try {
      for (const [at, host] of hosts.nodes.entries()) {
        const to = await addressOf(hosts.node((at + 1) % 3), "secret-web");
        flows.push(startFlow(await spaceOf(host, "secret-probe"), to, DATAGRAMS, hosts.folder));
      }
      const result = await disturbance();
      for (const [at, flow] of flows.splice(0).entries()) {
        const { sent, lost } = await flow.stop();
        expect(sent, "of a flow that flows").toBeGreaterThan(100);
        expect(lost.length, `${at}: lost of ${sent}: ${lost}`).toBe(0);
      }
      return result;
    } finally {
      for (const flow of flows) await flow.stop();
      for (const server of servers) server.stop();
    }
  }

  const ringOf = ({ plan }: Host): Ring =>
    JSON.parse(
      readFileSync(join(plan.dataRoot, "swarm", "certificates", "swarm-wireguard.json"), "utf8"),
    ) as Ring;

  async function tunnelOf(
    host: Host,
  ): Promise<{ readonly space: string; readonly device: string }> {
    const networkHost = (await host.runOk("readlink", "/proc/self/ns/net")).replace(/\D/g, "");
    const space = `/run/netns/sk-${networkHost}`;
    const key = ringOf(host).current.publicKey;
    const keys = await host.runOk("nsenter", `--net=${space}`, "wg", "show", "all", "public-key");
    const line = keys.split("\n").find((one) => one.endsWith(key));
    return { space, device: line?.split("\t")[0] ?? "" };
  }

  test("docker network inspect shows that the network is encrypted", async () => {
    const options = await swarm("network", "inspect", "-f", "{{json .Options}}", "secret");
    expect(JSON.parse(options)).toHaveProperty("encrypted");
  });

  test("services reach each other across hosts by name, with packets of any size", async () => {
    await allAnswer("secret");
    for (const host of IS_LONG ? hosts.nodes : [hosts.first]) {
      for (const other of hosts.nodes) {
        const command = `timeout 5 wget -qO- http://${await addressOf(other, "secret-web")}:8080/big`;
        const id = await containerOf(host, "secret-probe");
        expect(await host.engine("exec", id, "sh", "-c", `${command} | wc -c`)).toBe(BIG);
      }
    }
  });

  test("each host has its own private key, readable by root alone", async () => {
    const [one, other] = [ringOf(hosts.first), ringOf(hosts.node(1))];
    expect(one.current.privateKey).not.toBe(other.current.privateKey);
    const file = join(hosts.first.plan.dataRoot, "swarm/certificates/swarm-wireguard.json");
    expect(await hosts.first.runOk("stat", "-c", "%a", file)).toBe("600");
  });

  test("recovers from every fault without sending anything unencrypted", {
    ...LONG,
    timeout: 600_000,
  }, async () => {
    const host = hosts.node(1);
    const faults: Readonly<Record<string, () => Promise<unknown>>> = {
      "kill of wireguard-go": async () => {
        const { device } = await tunnelOf(host);
        await host.runOk("pkill", "-KILL", "-f", `wireguard-go --foreground ${device}`);
      },
      "ip link del of the device": async () => {
        const { space, device } = await tunnelOf(host);
        await host.runOk("nsenter", `--net=${space}`, "ip", "link", "del", device);
      },
      "ip netns del": async () => {
        await host.runOk("ip", "netns", "del", (await tunnelOf(host)).space.replace(/.*\//, ""));
        // The nameless namespace carries the traffic until the agent replaces it and its VXLAN devices.
        const isReplaced = async () => (await tunnelOf(host)).device !== "";
        await eventually("a new namespace has the tunnel", 2 * BOUND_MS, isReplaced);
      },
      "ip link del of VXLAN devices": async () => {
        const links = await host.runOk("ip", "-br", "link");
        for (const [name] of links.matchAll(/^skx\w+/gm)) {
          await host.runOk("ip", "link", "del", name);
        }
      },
      "a reboot": () => host.reboot(),
    };
    for (const [what, fault] of Object.entries(faults)) {
      await fault();
      const begin = performance.now();
      await allAnswer("secret");
      console.log(`${what}: whole again after ${Math.round(performance.now() - begin)} ms`);
    }
  });

  test("tunnels survive kill -9 of skepd without losing a packet", LONG, async () => {
    const host = hosts.node(2);
    const { space } = await tunnelOf(host);
    const device = `wireguard-go.*skw${space.replace(/.*-/, "")}`;
    const processes = async (): Promise<readonly string[]> =>
      (await host.runOk("pgrep", "-f", device)).split("\n");
    const kept = (): number => host.log().split("manages the network host").length;
    const [pids, ownersBefore] = [await processes(), kept()];
    await flowing(async () => {
      await host.crash();
      await host.start();
      await eventually("the next one keeps the networks", BOUND_MS, () => kept() > ownersBefore);
      await allAnswer("secret");
    });
    expect((await tunnelOf(host)).space).toBe(space);
    expect(await processes()).toEqual(expect.arrayContaining([...pids]));
  });

  /** The last host's key before the first rotation. */
  let old: Ring["current"];

  test("rotates keys under traffic without losing a packet", {
    ...LONG,
    timeout: 400_000,
  }, async () => {
    // Not earlier: a host that is down for a whole period misses a key.
    for (const host of hosts.nodes) {
      const settings = { "wireguard-key-period": `${KEY_PERIOD_S}s` };
      writeFileSync(join(host.folder, "skepd.json"), JSON.stringify(settings));
      await host.stop();
      await host.start();
    }
    const before = hosts.nodes.map((host) => ringOf(host).current.publicKey);
    old = ringOf(hosts.node(2)).current;
    await flowing(() =>
      eventually("every host has another key", 2 * BOUND_MS, () =>
        hosts.nodes.every((host, at) => ringOf(host).current.publicKey !== before[at]),
      ),
    );
    await allAnswer("secret");
  });

  test("refuses a handshake with an old key", { ...LONG, timeout: 400_000 }, async () => {
    const host = hosts.node(2);
    const peers = async (): Promise<string> => {
      const { space } = await tunnelOf(hosts.first);
      return hosts.first.runOk("nsenter", `--net=${space}`, "wg", "show", "all", "peers");
    };
    await eventually("the first host has forgotten it", 2 * BOUND_MS, async () => {
      return !(await peers()).includes(old.publicKey);
    });
    expect(await handshakes(hosts.client, old.privateKey, hosts.first, 1_000)).toBe(false);
    // Shows that the old key was refused, not lost.
    const { privateKey } = ringOf(host).current;
    expect(await handshakes(hosts.client, privateKey, hosts.first, 3_000)).toBe(true);
    await allAnswer("secret");
  });

  /** Whether an outside machine completes a handshake with this key. */
  async function handshakes(
    who: Station,
    privateKey: string,
    host: Host,
    timeoutMs: number,
  ): Promise<boolean> {
    const { publicKey } = ringOf(host).current;
    const device = "skwtest";
    const file = join(hosts.folder, "key");
    writeFileSync(file, privateKey, { mode: 0o600 });
    const [nsenter = "", ...words] = [...who.enter, findCommand("wireguard-go") ?? ""];
    const child = spawn(nsenter, [...words, "--foreground", device], { stdio: "ignore" });
    const ended = once(child, "exit");
    try {
      await eventually("wireguard-go answers", 2_000, async () => {
        return (await who.run("wg", "show", device)).code === 0;
      });
      const peer = ["peer", publicKey, "endpoint", `${host.address}:${await portOf(host)}`];
      const more = ["allowed-ips", "fd00::/8", "persistent-keepalive", "1"];
      await who.runOk("ip", "link", "set", device, "up");
      await who.runOk("wg", "set", device, "private-key", file, ...peer, ...more);
      return await eventually("a handshake", timeoutMs, async () => {
        const shown = await who.runOk("wg", "show", device, "latest-handshakes");
        return Number(shown.split("\t")[1]) > 0;
      }).catch(() => false);
    } finally {
      child.kill("SIGKILL");
      await ended;
      rmSync(`/run/wireguard/${device}.sock`, { force: true });
    }
  }

  async function portOf(host: Host): Promise<string> {
    const { space, device } = await tunnelOf(host);
    return host.runOk("nsenter", `--net=${space}`, "wg", "show", device, "listen-port");
  }

  test("cuts off a host with a wrong key until its agent restores it", LONG, async () => {
    const host = hosts.node(2);
    const to = await addressOf(host, "secret-web");
    const { space, device } = await tunnelOf(host);
    const wrong = join(hosts.folder, "wrong");
    writeFileSync(wrong, await host.runOk("wg", "genkey"), { mode: 0o600 });
    // The agent would restore the right key at once.
    await host.crash();
    await host.runOk("nsenter", `--net=${space}`, "wg", "set", device, "private-key", wrong);
    const ask = (): Promise<string> => fetch(hosts.first, "secret", "/cgi-bin/whoami", to);
    await eventually("silence", BOUND_MS, async () => (await ask()) === "");
    await host.start();
    await eventually("it is put back", BOUND_MS, async () => (await ask()) === host.name);
  });

  test("skep network doctor reports a closed port, and nothing when all is well", async () => {
    const host = hosts.first;
    await eventually("nothing is wrong", BOUND_MS, async () => {
      const { code, stdout } = await host.skep("network", "doctor");
      if (code !== 0) throw new Error(stdout);
      return stdout.includes("secret: 2 peers have a session");
    });
    const rule = ["INPUT", "-p", "udp", "--dport", `${PORTS[0]}:${PORTS[1]}`, "-j", "DROP"];
    await host.runOk("iptables", "-I", ...rule);
    try {
      // Forces new handshakes, also of the next key: the host may switch to it at any moment. A
      // rotation may also remove a device first.
      const inside = ["nsenter", `--net=${(await tunnelOf(host)).space}`] as const;
      const devices = await host.runOk(...inside, "wg", "show", "interfaces");
      for (const device of devices.split(" "))
        await host.run(...inside, "ip", "link", "del", device);
      await eventually("it tells", BOUND_MS, async () => {
        const { code, stdout } = await host.skep("network", "doctor", "--json");
        if (code !== 1 || !stdout.includes("no encrypted session")) throw new Error(stdout);
        return true;
      });
    } finally {
      await host.runOk("iptables", "-D", ...rule);
    }
    await allAnswer("secret");
  });

  test("no capture shows its traffic unencrypted, unlike a plain network's", async () => {
    for (const host of hosts.nodes) {
      await fetch(host, "secret", "/cgi-bin/whoami?SECRET-WORDS");
      await eventually(`${host.name} asks on the plain network`, BOUND_MS, async () => {
        await fetch(host, "plain", "/cgi-bin/whoami?PLAIN-WORDS");
        return captures.every((capture) => capture.read().includes("PLAIN-WORDS"));
      });
    }
    const vniOf = async (network: string): Promise<number> => {
      const vxlans = JSON.parse(await hosts.first.runOk("ip", "-d", "-json", "link", "show")) as {
        readonly ifname: string;
        readonly linkinfo?: { readonly info_data?: { readonly id?: number } };
      }[];
      const id = await swarm("network", "inspect", "-f", "{{.Id}}", network);
      const device = vxlans.find(({ ifname }) => ifname === `skx${id.slice(0, 12)}`);
      return device?.linkinfo?.info_data?.id ?? 0;
    };
    const [secret, plain] = [await vniOf("secret"), await vniOf("plain")];
    for (const capture of captures) {
      const all = capture.read();
      const frames = framesOf(all);
      expect(all.includes("SECRET-WORDS")).toBe(false);
      expect(vnisOf(frames).has(plain)).toBe(true);
      expect(vnisOf(frames).has(secret)).toBe(false);
      expect(countTo(PORTS, frames)).toBeGreaterThan(100);
    }
  });

  test("the setting encrypts the plain network under its running containers", async () => {
    const containers = () => Promise.all(hosts.nodes.map((host) => host.engine("ps", "-q")));
    const before = await containers();
    await hosts.first.skepOk("settings", "set", "network-encryption", "on");
    const id = await containerOf(hosts.first, "plain-probe");
    for (const host of hosts.nodes) {
      await eventually(`both networks of ${host.name} use the tunnel`, BOUND_MS, async () => {
        const devices = await host.runOk("ip", "link", "show", "type", "vxlan");
        return devices.match(/link-netns/g)?.length === 2;
      });
    }
    for (const other of hosts.nodes.slice(1)) {
      const address = await addressOf(other, "plain-web");
      const command = `timeout 20 wget -qO- http://${address}:8080/big?SWITCHED-WORDS | wc -c`;
      expect(await hosts.first.engine("exec", id, "sh", "-c", command)).toBe(BIG);
    }
    for (const capture of captures) expect(capture.read().includes("SWITCHED-WORDS")).toBe(false);
    expect(await containers()).toEqual(before);
  });

  test("a host that leaves the swarm keeps no devices, files or processes", async () => {
    const host = hosts.node(2);
    const { space } = await tunnelOf(host);
    await host.dockerOk("swarm", "leave", "--force");
    await eventually("it is as it was", BOUND_MS, async () => {
      const left = await host.runOk("ip", "-br", "link");
      if (/^sk/m.test(left)) throw new Error(left);
      const files = [space, space.replace("/run/netns/sk-", "/run/skep-network/wireguard-")];
      const kept = await host.run("ls", files[0] ?? "", `${files[1]}.json`);
      if (kept.stdout !== "") throw new Error(kept.stdout);
      const networkHost = space.replace(/.*-/, "");
      return (await host.run("pgrep", "-f", `wireguard-go.*skw${networkHost}`)).code === 1;
    });
  });
});
