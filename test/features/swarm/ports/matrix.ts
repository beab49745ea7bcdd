/** Every caller asks every address for every published port, and holds connections in each state. */
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { BUSYBOX_IMAGE } from "../../../lib/engine.ts";
import type { Host } from "../../../lib/hosts.ts";
import { LONG } from "../../../lib/later.ts";
import { eventually } from "../../../lib/wait.ts";
import { ON_SWARM, on, type Site, WAIT_MS } from "../site.ts";
import {
  allAnswer,
  type Cell,
  inside,
  type Place,
  PROTOCOLS,
  publish,
  runIn,
  STATES,
  server,
  taskOf,
  wrongOf,
} from "./programs.ts";

/** Service `on-host-N` runs on host N. It has the ingress port 810N and the host-mode port 820N. */
const INGRESS = 8100;
const HOST_MODE = 8200;
/** The host-mode port of the global service `bare`, which is on no network. */
const BARE = 8300;
const CONTAINERS = { docker0: "bridge", "a user's bridge": "ports-own", attached: "ports" };
const SLEEP = [BUSYBOX_IMAGE, "sleep", "3600"];

interface Caller {
  readonly name: string;
  readonly place: Place;
  /** Undefined: not on a node. */
  readonly host?: Host;
  readonly hasIpv6: boolean;
}

export function matrix(site: Site): void {
  const numberOf = (host: Host): number => site.hosts.nodes.indexOf(host) + 1;
  const callingHosts = (): readonly Host[] => [site.worker, site.guarded];

  beforeAll(async () => {
    const { manager, hosts } = site;
    await manager.dockerOk("network", "create", "--driver", "overlay", "--attachable", "ports");
    for (const host of hosts.nodes) {
      const [name, number] = [`on-${host.name}`, numberOf(host)];
      const ports = [...publish(INGRESS + number, 80), ...publish(HOST_MODE + number, 81, "host")];
      await site.create(name, ...on(host), "--network", "ports", ...ports, ...server(name, 80, 81));
    }
    const bare = [...publish(BARE, 82, "host"), ...server("bare", 82)];
    await site.create("bare", "--mode", "global", ...bare);
    await site.create("portless", "--mode", "global", "--network", "ports", ...SLEEP);
    for (const host of hosts.nodes) await site.running(`on-${host.name}`, 1);
    for (const service of ["bare", "portless"]) await site.running(service, 3);
    const start = async (host: Host): Promise<void> => {
      await host.dockerOk("network", "create", "ports-own");
      for (const network of Object.values(CONTAINERS)) {
        const flags = ["--detach", "--name", `on-${network}-${host.name}`, "--network", network];
        await host.dockerOk("run", ...flags, ...SLEEP);
      }
    };
    await Promise.all(callingHosts().map(start));
    const cells = hosts.nodes.flatMap((host) => cellsAt(host, host.address));
    await allAnswer(hosts.client, cells);
  });

  afterAll(async () => {
    for (const host of callingHosts()) {
      const names = Object.values(CONTAINERS).map((network) => `on-${network}-${host.name}`);
      await host.dockerOk("rm", "--force", ...names);
      await host.dockerOk("network", "rm", "ports-own");
    }
    await site.removeServices();
    const remove = (): Promise<string> => site.manager.dockerOk("network", "rm", "ports");
    await eventually("the network is unused", WAIT_MS, remove);
  });

  /** What an address of that host answers. Swarm's mesh needs IPVS. */
  function cellsAt(host: Host, address: string): readonly Cell[] {
    const mesh = site.hosts.nodes.map((one) => ({
      port: INGRESS + numberOf(one),
      expected: `on-${one.name}:80`,
    }));
    const ports = [
      ...(ON_SWARM ? [] : mesh),
      { port: HOST_MODE + numberOf(host), expected: `on-${host.name}:81` },
      { port: BARE, expected: "bare:82" },
    ];
    return ports.flatMap((one) => PROTOCOLS.map((protocol) => ({ ...one, protocol, address })));
  }

  async function callersOn(host: Host): Promise<readonly Caller[]> {
    const places = {
      "a task with ports": taskOf(site, host, `on-${host.name}`),
      "a task without ports": taskOf(site, host, "portless"),
      "a task without networks": taskOf(site, host, "bare"),
      ...Object.fromEntries(
        Object.entries(CONTAINERS).map(([kind, network]) => [
          `a container, ${kind},`,
          inside(host, `on-${network}-${host.name}`),
        ]),
      ),
    };
    const containers = Object.entries(places).map(async ([kind, place]) => ({
      ...{ name: `${kind} on ${host.name}`, place: await place, host },
      hasIpv6: kind === "a task with ports" && !ON_SWARM,
    }));
    return [
      { name: host.name, place: host, host, hasIpv6: true },
      ...(await Promise.all(containers)),
    ];
  }

  async function cellsOf({ place, host, hasIpv6 }: Caller): Promise<readonly Cell[]> {
    const cells = site.hosts.nodes.flatMap((one) => [
      ...cellsAt(one, one.address),
      ...(hasIpv6 ? cellsAt(one, one.address6) : []),
    ]);
    if (host === undefined) return cells;
    if (place === host) return [...cells, ...cellsAt(host, "127.0.0.1")];
    const [, gateway = ""] = /via (\S+)/.exec(await runIn(place, "ip", "route", "show")) ?? [];
    return [...cells, ...cellsAt(host, gateway)];
  }

  test("every caller reaches every published port at every address", async () => {
    const { client, outsider } = site.hosts;
    const callers: readonly Caller[] = [
      ...[client, outsider].map((place) => ({ name: place.name, place, hasIpv6: true })),
      ...(await Promise.all(callingHosts().map(callersOn))).flat(),
    ];
    const wrong = callers.map(async (caller) => {
      const cells = (await cellsOf(caller)).filter((cell) => !isExcepted(caller, cell));
      return (await wrongOf(caller.place, cells)).map((line) => `${caller.name}: ${line}`);
    });
    expect((await Promise.all(wrong)).flat()).toEqual([]);
  });

  /** The engine's proxy serves these, as a program of the host, so a firewall applies to them. */
  function isExcepted({ host, place }: Caller, { address, port }: Cell): boolean {
    const { guarded, hosts } = site;
    if (port < HOST_MODE || place === guarded) return false;
    if (address === guarded.address6 && port === BARE) return true;
    const others = hosts.nodes.filter((one) => one !== guarded);
    const isThere = !others.some((one) => [one.address, one.address6].includes(address));
    // In Swarm no task has an IPv6 address.
    return isThere && (host === guarded || (ON_SWARM && address === guarded.address6));
  }

  /** Holds connections in each state, on each kind of way. Returns those that broke. */
  async function brokenAfter(waitMs: number, meanwhile: () => Promise<void>): Promise<string[]> {
    const { manager, worker, guarded, hosts } = site;
    const held = (cells: readonly Cell[]): readonly Cell[] =>
      cells
        .filter(({ protocol }) => protocol === "tcp")
        .flatMap((cell) => STATES.map((state) => ({ ...cell, state, waitMs })));
    const format = ["--format", "{{(index .Endpoint.VirtualIPs 1).Addr}}"];
    const cidr = await manager.dockerOk("service", "inspect", ...format, `on-${guarded.name}`);
    const [address = ""] = cidr.split("/");
    const virtual: Cell = { protocol: "tcp", address, port: 80, expected: `on-${guarded.name}:80` };
    const mesh = (at: Host): readonly Cell[] =>
      cellsAt(at, at.address).filter(({ port }) => port < HOST_MODE);
    const ways: readonly (readonly [Place, readonly Cell[]])[] = [
      [hosts.client, [...cellsAt(guarded, guarded.address), ...mesh(worker)]],
      [hosts.outsider, cellsAt(worker, worker.address6).filter(({ port }) => port < HOST_MODE)],
      [worker, mesh(worker)],
      [await taskOf(site, worker, "portless"), [virtual, ...mesh(manager)]],
      [await taskOf(site, worker, `on-${worker.name}`), [virtual, ...mesh(worker)]],
    ];
    const wrong = Promise.all(ways.map(([from, cells]) => wrongOf(from, held(cells), WAIT_MS)));
    await meanwhile();
    return (await wrong).flat();
  }

  test.skipIf(ON_SWARM)(
    "connections outlast the kernel's timeouts in every state",
    LONG,
    async () => {
      const { worker, hosts } = site;
      const tasks = ["portless", `on-${worker.name}`].map((name) => taskOf(site, worker, name));
      const names = ["close_wait", "fin_wait", "max_retrans"].map(
        (state) => `net.netfilter.nf_conntrack_tcp_timeout_${state}`,
      );
      for (const place of [...hosts.nodes, ...(await Promise.all(tasks))]) {
        const before = (await runIn(place, "sysctl", ...names)).replaceAll(" ", "").split("\n");
        onTestFinished(async () => void (await runIn(place, "sysctl", "-w", ...before)));
        await runIn(place, "sysctl", "-w", ...names.map((name) => `${name}=1`));
      }
      const lastsFiveDays = async (): Promise<void> => {
        const table = (): Promise<string> => worker.runOk("cat", "/proc/net/nf_conntrack");
        const lasting = / 43[3-5]\d{3} CLOSE_WAIT .* dport=810\d /;
        await eventually("an entry has five days", WAIT_MS, async () =>
          lasting.test(await table()),
        );
      };
      expect(await brokenAfter(4_000, lastsFiveDays)).toEqual([]);
    },
  );

  test.skipIf(ON_SWARM)("connections rest for minutes while skepd restarts", LONG, async () => {
    const restart = async (): Promise<void> => {
      const table = (): Promise<string> => site.worker.runOk("cat", "/proc/net/nf_conntrack");
      await eventually("they rest", WAIT_MS, async () => /CLOSE_WAIT/.test(await table()));
      await site.worker.stop();
      await site.worker.start();
    };
    expect(await brokenAfter(130_000, restart)).toEqual([]);
  });
}
