/**
 * Sends real packets through the product's firewall rules with each Debian release's nftables: nft
 * accepts rules that do not work.
 */
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { macOf } from "../../../agent/network/kernel/overlay/plan-overlay.ts";
import { debianRoot } from "../../lib/hosts/debian.ts";
import { BOOKWORM, FORKY, TRIXIE } from "../../lib/hosts/engines.ts";
import { Lan, Station } from "../../lib/hosts/lan.ts";
import { Sandbox } from "../../lib/hosts/sandbox.ts";
import { LONG, longIf } from "../../lib/later.ts";
import { unavailable } from "../../lib/machine.ts";
import { ips } from "../../lib/network-values.ts";
import { datagramsIn, type ForgedFrame, type ForgedSource, sendFrame } from "../../lib/vxlan.ts";
import { eventually } from "../../lib/wait.ts";
import { closedIngress } from "./closed-ingress.ts";
import {
  ASKER,
  type ClusterNode,
  type Ports,
  STICKY,
  stateFor,
  type Tasks,
  WEB,
  WEB_ON_INGRESS,
} from "./cluster.ts";
import { Container, folderOf, Machine } from "./machine.ts";
import { type Answer, ask, hold, nobodyOn, serve, whileRule } from "./traffic.ts";

/** nftables 1.0.6, 1.1.3 and (when written) 1.1.7. */
const OF_DEBIAN = [BOOKWORM, TRIXIE, FORKY].map((release) => ({
  name: release.suite,
  command: async () => `chroot ${await debianRoot(release)} nft`,
}));
/** The path of one more nft to try, such as 1.0.2, which no Debian release has. */
const OTHER = process.env["SKEP_TEST_NFT"];
const VERSIONS = OTHER
  ? [...OF_DEBIAN, { name: "SKEP_TEST_NFT", command: async () => OTHER }]
  : OF_DEBIAN;
const ASKED = 9;
/** Enough for the kernel to choose each of its source ports for VXLAN. */
const FLOWS = 1_000;
const SETTLE_MS = 100;
/** The kernel's source port for VXLAN, which needs root. */
const ROOTS_PORT = { port: 900 };
const TASKS: Tasks = new Map([
  [11, "n1"],
  [12, "n2"],
  [13, "n2"],
]);
const NO_PORTS: Ports = new Map();
const ECHO_PORT = 7;
const OVERDUE = { nodeDown: true, overdue: true };
const ALL = ["task-11", "task-12", "task-13"];

const isSkipped = unavailable("ip", "nft", "mmdebstrap");
// CI keeps the oldest. The tests on hosts use the newest.
for (const { name, command } of VERSIONS) {
  const options = longIf(name === TRIXIE.suite || name === FORKY.suite);
  describe.skipIf(isSkipped)(`nftables of ${name}`, options, () => rules(command));
}

function rules(command: () => Promise<string>): void {
  const sandbox = new Sandbox();
  let nft: string;
  let client: Station;
  let containers: readonly Container[];
  let asker: Container;
  let first: Machine;
  let second: Machine;
  let third: Machine;

  const tell = async (
    tasks: Tasks,
    {
      shared = ["ingress", "front"],
      ports = NO_PORTS,
      closed = true,
      internal = false,
      change = (members) => members,
    } = {},
    only?: Machine,
  ): Promise<void> => {
    const machines = [first, second, third];
    const nodes = machines.map(
      ({ station, networkHost }, at): ClusterNode => ({
        ...{ id: `n${at + 1}`, networkHost, addr: station.address, last: at + 1 },
      }),
    );
    for (const [at, machine] of machines.entries()) {
      const node = nodes[at];
      if (only !== undefined && machine !== only) continue;
      const state = stateFor(node, nodes, tasks, shared, ports, closed);
      const networks = state.networks.map((one) => ({
        ...one,
        internal: internal && !one.ingress,
      }));
      await machine.apply({ ...state, networks, members: change(state.members) });
    }
    await first.virtual(asker);
  };

  beforeAll(async () => {
    const lan = new Lan(sandbox);
    const path = folderOf(sandbox, await command());
    nft = `${path}/nft`;
    const machine = (number: number): Machine => {
      const station = new Station(sandbox, `host-${number}`, number);
      lan.attach(station);
      return new Machine(station, path);
    };
    [first, second, third] = [machine(1), machine(2), machine(3)];
    client = new Station(sandbox, "client", 100);
    lan.attach(client);
    containers = [...TASKS.keys()].map((last) => new Container(sandbox, last));
    asker = new Container(sandbox, ASKER);
    for (const { station } of [first, second, third]) {
      // As an engine does for its first IPv6 network.
      await station.runOk("sysctl", "-q", "-w", "net.ipv6.conf.all.forwarding=1");
    }
    for (const { namespace } of [...containers, asker]) {
      await client.runOk("ip", "netns", "add", namespace);
    }
    await tell(TASKS);
    for (const container of containers) {
      await (TASKS.get(container.last) === "n1" ? first : second).connect(container);
      await serve(container, 80, sandbox.folder);
      await serve(container, ECHO_PORT, sandbox.folder, "echo");
    }
    await first.connect(asker);
  });
  afterAll(() => sandbox.remove());

  /** Whether a frame reaches a task on the first host. */
  const arrives = async (
    sender: Station,
    frame: Partial<ForgedFrame> = {},
    source: ForgedSource = {},
  ): Promise<boolean> => {
    const [target] = containers;
    if (target === undefined) throw new Error("there is a task");
    const before = await datagramsIn(target);
    const host = first.station.address;
    const inner = { vni: 4097, from: "10.0.1.12", to: "10.0.1.11", port: 9 };
    await sendFrame(sender, { host, ...inner, ...frame }, source);
    await pause(SETTLE_MS);
    return (await datagramsIn(target)) > before;
  };

  const names = (answers: readonly Answer[]): readonly string[] =>
    [...new Set(answers.map(({ name }) => name))].toSorted();

  test("a virtual address spreads connections evenly over all tasks", async () => {
    const answers = await ask(asker, "tcp", WEB.virtual, 80, ASKED);
    const each = ALL.map((name) => answers.filter((one) => one.name === name).length);
    expect(each).toEqual([3, 3, 3]);
  });

  /** Returns what the host's probes give. `calls` is code. */
  const probed = (calls: string): Promise<string> => {
    const driver = new URL(
      "../../../agent/network/kernel/container/probe-driver.ts",
      import.meta.url,
    );
    const script = `const { askTable, probeTable } = await import("${driver}");
      console.log(${calls});`;
    const node = ["--input-type=module", "-e", script];
    return first.station.runOk(process.execPath, ...node);
  };

  test("only a container that has the table answers the host's probe", async () => {
    const calls = `await probeTable("10.0.1.${ASKER}"), await probeTable("10.0.1.11")`;
    expect(await probed(calls)).toBe("true false");
  });

  test("the host's probe outlasts a lost datagram", async () => {
    const rule = "udp dport 9 numgen inc mod 2 == 0 drop";
    await whileRule(nft, asker, "input priority -400", rule, async () => {
      expect(await probed(`await askTable("10.0.1.${ASKER}", 10000)`)).toBe("answered");
    });
  });

  test("a connection to a lost task is reset at its next packet, and no other", async () => {
    const lose = (members) =>
      members.map((one) => (one.nodeId === "n2" ? { ...one, ...OVERDUE } : one));
    const tasks = new Map([[12, "n2"]]);
    const ports = new Map([[7007, ECHO_PORT]]);
    await tell(tasks, { ports });
    onTestFinished(() => tell(TASKS));
    const lost = [
      hold(asker, WEB.virtual, ECHO_PORT, 0),
      hold(asker, WEB_ON_INGRESS, ECHO_PORT, 0),
      hold(asker, "10.0.1.12", ECHO_PORT, 0),
      hold(client, first.station.address6, 7007, 0),
    ];
    const kept = hold(asker, "10.0.1.11", ECHO_PORT, 0);
    for (const works of [...lost, kept]) await eventually("it echoes", 30_000, works);
    await tell(tasks, { ports, change: lose }, first);
    const errors = await Promise.all(lost.map((one) => one.failure()));
    expect(errors).toEqual(lost.map(() => "ECONNRESET"));
    expect(await kept()).toBe(true);
  });

  test("the sets that rules fill have a limit, although they declare none", async () => {
    for (const station of [first.station, asker]) {
      const sets = await station.runOk(nft, "list sets");
      const learning = sets.split("\tset ").filter((set) => set.includes("flags dynamic"));
      expect(learning.length).toBeGreaterThan(0);
      for (const set of learning) expect(set).toContain("size 65535");
    }
  });

  test("every flow reaches another node, whichever source port its frames get", LONG, async () => {
    const answers = await ask(asker, "udp", "10.0.1.12", 80, FLOWS);
    expect(answers.length).toBe(FLOWS);
  });

  test("a sticky service sends a client's connections and datagrams to one task", async () => {
    const connections = await ask(asker, "tcp", STICKY.virtual, 80, ASKED);
    const datagrams = await ask(asker, "udp", STICKY.virtual, 80, ASKED);
    expect([connections.length, datagrams.length]).toEqual([ASKED, ASKED]);
    expect(names([...connections, ...datagrams])).toHaveLength(1);
  });

  test.each([
    ["IPv4", () => first.station.address, () => client.address],
    ["IPv6", () => first.station.address6, () => client.address6],
  ])("a published port reaches all tasks, and they see the client: %s", async (_, at, from) => {
    const answers = await ask(client, "tcp", at(), WEB.port, ASKED);
    expect(answers).toHaveLength(ASKED);
    expect(names(answers)).toEqual(ALL);
    expect(new Set(answers.map((one) => one.client))).toEqual(new Set([from()]));
    const datagrams = await ask(client, "udp", at(), WEB.port, 2 * ASKED);
    expect(datagrams).toHaveLength(2 * ASKED);
    expect(names(datagrams).length).toBeGreaterThan(1);
  });

  test("each of a service's several ports leads to its own target port", LONG, async () => {
    for (const container of containers) await serve(container, 81, sandbox.folder);
    const ports: Ports = new Map([[9000, 81]]);
    const reached = async (): Promise<readonly string[]> => {
      const all: Answer[] = [];
      for (const family of ["address", "address6"] as const) {
        for (const protocol of ["tcp", "udp"] as const) {
          for (const [port, target] of new Map([[WEB.port, 80], ...ports])) {
            const answers = await ask(client, protocol, first.station[family], port, ASKED);
            const expected = { port: String(target), client: client[family] };
            expect(answers).toMatchObject(Array.from({ length: ASKED }, () => expected));
            all.push(...answers);
          }
        }
      }
      return names(all);
    };
    await tell(TASKS, { ports });
    expect(await reached()).toEqual(ALL);
    await tell(new Map([[12, "n2"]]), { ports });
    expect(await reached()).toEqual(["task-12"]);
    await tell(TASKS);
    expect(await ask(client, "tcp", first.station.address, 9000, 1)).toEqual([]);
  });

  test("long ranges of ports lead to their own target ports", async () => {
    for (const container of containers) await serve(container, 1299, sandbox.folder);
    const range = (published: number) =>
      Array.from({ length: 300 }, (_, at) => [published + at, 1000 + at] as const);
    await tell(TASKS, { ports: new Map([...range(1000), ...range(3000)]) });
    for (const family of ["address", "address6"] as const) {
      for (const protocol of ["tcp", "udp"] as const) {
        const at = (port: number) => ask(client, protocol, first.station[family], port, 1);
        const answers = await Promise.all([1299, 3299, 3300, WEB.port].map(at));
        expect(answers.map(([one]) => one?.port)).toEqual(["1299", "1299", undefined, "80"]);
      }
    }
    await tell(TASKS);
  });

  describe.each([
    ["a virtual address", 21_000, () => asker, () => WEB.virtual],
    ["a published port", 21_010, () => client, () => first.station.address],
    ["a published port by IPv6", 21_020, () => client, () => first.station.address6],
    ["the host's own published port", 21_030, () => first.station, () => first.station.address],
  ])("a connection through %s", (_, sourcePort, from, address) => {
    const tellTask = (last: number) =>
      tell(new Map([[last, "n2"]]), { ports: new Map([[ECHO_PORT, ECHO_PORT]]) });
    const taskAt = (last: number): Container =>
      containers.find((one) => one.last === last) ?? expect.unreachable();
    beforeEach(() => tellTask(12));
    afterAll(() => tell(TASKS));

    test("has five days, also after a restart of skepd", async () => {
      const works = hold(from(), address(), ECHO_PORT, sourcePort);
      expect(await works()).toBe(true);
      first.forgetTables();
      await tellTask(12);
      expect(await works()).toBe(true);
      const tracker = from() === asker ? asker : first.station;
      const entry = new RegExp(`(\\d+) ESTABLISHED .* sport=${sourcePort} `);
      const seconds = async (): Promise<number> =>
        Number(entry.exec(await tracker.runOk("cat", "/proc/net/nf_conntrack"))?.[1]);
      await expect.poll(seconds).toBeGreaterThan(5 * 86_400);
    });

    test("survives packets outside its window, from either side", async () => {
      const works = hold(from(), address(), ECHO_PORT, sourcePort + 1);
      expect(await works()).toBe(true);
      // One of two numbers lies ahead of the window.
      for (const sender of [from(), taskAt(12)]) {
        for (const sequence of [2 ** 30, 3 * 2 ** 30]) {
          const rule = `tcp flags psh numgen inc mod 1000 0 tcp sequence set ${sequence}`;
          await whileRule(nft, sender, "output priority -400", rule, async () =>
            expect(await works()).toBe(true),
          );
        }
      }
      expect(await works()).toBe(true);
    });

    test("may have the client port of one whose task has vanished", async () => {
      const ended = hold(from(), address(), ECHO_PORT, sourcePort + 2);
      expect(await ended()).toBe(true);
      await whileRule(nft, taskAt(12), "input priority 0", "drop", async () => {
        const close = () => from().runOk("ss", "--kill", `sport = :${sourcePort + 2}`);
        await whileRule(nft, from(), "output priority -400", "tcp flags rst drop", close);
        await tellTask(13);
        const works = hold(from(), address(), ECHO_PORT, sourcePort + 2);
        expect([await works(), await works()]).toEqual([true, true]);
        for (const restart of ["a restart of skepd", "a second one"]) {
          first.forgetTables();
          await tellTask(13);
          expect(await works(), restart).toBe(true);
        }
      });
    });
  });

  describe("a connection that begins while the nodes close its port", () => {
    const remote: Tasks = new Map([[12, "n2"]]);
    const open = (port: number, target: number) => ({ ports: new Map([[port, target]]) });
    /** The task's node closes the port first, and drops the SYN that the entry node sends on. */
    const connectTooLate = async (from: Station, address: string, port: number) => {
      const works = hold(from, address, port, port + 10_000);
      const entries = () => first.station.runOk("cat", "/proc/net/nf_conntrack");
      const unanswered = new RegExp(`SYN_SENT .* dport=${port} .*UNREPLIED`);
      await expect.poll(entries, { timeout: 10_000 }).toMatch(unanswered);
      return works;
    };
    afterAll(() => tell(TASKS));

    test.each([
      ["from a client", 9100, () => client, () => first.station.address],
      ["by IPv6", 9101, () => client, () => first.station.address6],
      ["from the node itself", 9102, () => first.station, () => first.station.address],
    ])("reaches the program that has the port next: %s", async (_, port, from, address) => {
      await tell(remote, open(port, ECHO_PORT));
      await serve(first.station, port, sandbox.folder, "echo");
      await tell(remote, {}, second);
      const works = await connectTooLate(from(), address(), port);
      await tell(remote, {}, first);
      expect(await works()).toBe(true);
    });

    test("reaches the port's new target in the same task", async () => {
      await tell(remote, open(9103, ECHO_PORT + 1));
      await tell(remote, open(9103, ECHO_PORT), second);
      const works = await connectTooLate(client, first.station.address, 9103);
      await tell(remote, open(9103, ECHO_PORT), first);
      expect(await works()).toBe(true);
    });
  });

  describe.each(["address", "address6"] as const)("connections to one task, by %s", (family) => {
    const through = ({ station }: Machine, sourcePort: number) =>
      hold(client, station[family], ECHO_PORT, sourcePort);
    const tellOneTask = () =>
      tell(new Map([[12, "n2"]]), { ports: new Map([[ECHO_PORT, ECHO_PORT]]) });
    beforeAll(tellOneTask);
    afterAll(() => tell(TASKS));

    test("may come from the same client port through each node", async () => {
      const connections = [first, second, third].map((machine) => through(machine, 20_000));
      for (const works of [...connections, ...connections]) expect(await works()).toBe(true);
    });

    test("get their zones back from the periodic check", async () => {
      await second.removeZones();
      await second.verify();
      await tellOneTask();
      const connections = [first, third].map((machine) => through(machine, 20_002));
      for (const works of [...connections, ...connections]) expect(await works()).toBe(true);
    });

    test("survive the upgrade of a node that had no conntrack zones", async () => {
      await second.removeZones();
      const works = through(first, 20_001);
      expect(await works()).toBe(true);
      for (const _ of ["the upgrade", "a later restart"]) {
        second.forgetTables();
        await tellOneTask();
        expect([await works(), await works()]).toEqual([true, true]);
      }
    });
  });

  describe("the closed ingress network", () =>
    closedIngress(() => ({
      ...{ nft, sandbox, asker, edge: first, other: third, host: second, tasks: containers },
      tell: (options) => tell(options?.tasks ?? TASKS, options),
    })));

  test("only root reaches the tasks of an internal network from a node", async () => {
    const reached = (who) =>
      Promise.all(
        ["10.0.1.11", "10.0.1.12"].flatMap((address) =>
          ["tcp", "udp"].map(async (kind) => (await ask(who, kind, address, 80, 1)).length),
        ),
      );
    const user = nobodyOn(first.station);
    expect(await reached(user)).toEqual([1, 1, 1, 1]);
    await tell(TASKS, { internal: true });
    onTestFinished(() => tell(TASKS));
    expect(await reached(user)).toEqual([0, 0, 0, 0]);
    expect(await reached(first.station)).toEqual([1, 1, 1, 1]);
    expect(await reached(asker)).toEqual([1, 1, 1, 1]);
    expect(await ask(user, "tcp", first.station.address, WEB.port, 3)).toHaveLength(3);
  });

  test("traffic follows tasks that are added and removed", async () => {
    await tell(new Map([[12, "n2"]]));
    expect(names(await ask(asker, "tcp", WEB.virtual, 80, ASKED))).toEqual(["task-12"]);
    expect(names(await ask(client, "tcp", first.station.address, WEB.port, ASKED))).toEqual([
      "task-12",
    ]);
    await tell(TASKS);
    expect(names(await ask(asker, "tcp", WEB.virtual, 80, ASKED))).toEqual(ALL);
    expect(names(await ask(client, "tcp", first.station.address, WEB.port, ASKED))).toEqual(ALL);
  });

  test("a node accepts frames only from nodes on the same network", async () => {
    const peer = second.station;
    expect(await arrives(peer, {}, ROOTS_PORT), "the other node").toBe(true);
    expect(await arrives(client, {}, ROOTS_PORT), "a machine of the LAN").toBe(false);
    expect(await arrives(peer), "a user of the other node").toBe(false);
    const posing = { mac: "02:42:0a:00:01:15" };
    expect(await arrives(peer, posing, ROOTS_PORT), "as a task of another node").toBe(false);
    const [own, other] = containers;
    if (own === undefined || other === undefined) throw new Error("there are tasks");
    expect(await arrives(other, {}, ROOTS_PORT), "a container of the other node").toBe(false);
    await own.runOk("ip", "addr", "add", `${peer.address}/32`, "dev", "eth1");
    const forged = { ...ROOTS_PORT, address: peer.address };
    expect(await arrives(own, {}, forged), "a container as the other node").toBe(false);
  });

  test("a node sends no frames into a network that it is not on", async () => {
    await tell(TASKS, { shared: ["ingress"] });
    expect(await arrives(second.station, {}, ROOTS_PORT)).toBe(false);
    await tell(TASKS);
    expect(await arrives(second.station, {}, ROOTS_PORT)).toBe(true);
  });

  test("a machine on the LAN cannot reach containers through a node", async () => {
    const { address } = first.station;
    await client.runOk("ip", "route", "add", "10.0.1.0/24", "via", address);
    expect(await ask(client, "tcp", "10.0.1.11", 80, 1), "a task").toEqual([]);
    expect(await ask(client, "udp", "10.0.1.11", 80, 1), "a task, by a datagram").toEqual([]);
    await serve(first.station, 123, sandbox.folder);
    expect(await ask(client, "udp", "10.0.1.1", 123, 1), "the bridge's address").toEqual([]);
    expect(await ask(client, "udp", address, 123, 1), "the host itself").toHaveLength(1);
    expect(await ask(asker, "udp", "10.0.1.1", 123, 1), "from the network").toHaveLength(1);
  });

  test("a forged hardware address does not receive another container's packets", async () => {
    const [target] = containers;
    if (target === undefined) throw new Error("there is a task");
    /** Whether a packet with a forged hardware address arrives. */
    const arrivesAs = async (device: string, base: string, last: number): Promise<boolean> => {
      const macAt = (at: number): string => macOf(ips(`${base}.${at}`));
      const set = (mac: string): Promise<string> =>
        asker.runOk("ip", "link", "set", device, "address", mac);
      const before = await datagramsIn(target);
      await set(macAt(last));
      // The forged address's owner would get the ARP answer.
      const known = ["lladdr", macAt(11), "dev", device, "nud", "permanent"];
      await asker.runOk("ip", "neigh", "replace", `${base}.11`, ...known);
      await ask(asker, "udp", `${base}.11`, 80, 1);
      await set(macAt(ASKER));
      return (await datagramsIn(target)) > before;
    };
    expect(await arrivesAs("eth0", "10.0.1", 12), "as a task elsewhere").toBe(true);
    const there = await ask(target, "tcp", "10.0.1.12", 80, 1);
    expect(names(there), "which has its own packets").toEqual(["task-12"]);
    expect(await arrivesAs("eth1", "10.0.0", 2), "as another node").toBe(false);
  });
}
