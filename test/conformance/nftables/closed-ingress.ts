/** Tests who reaches which port of a task at its ingress address. */
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { macOf } from "../../../agent/network/kernel/overlay/plan-overlay.ts";
import type { Station } from "../../lib/hosts/lan.ts";
import type { Sandbox } from "../../lib/hosts/sandbox.ts";
import { LONG } from "../../lib/later.ts";
import { ips } from "../../lib/network-values.ts";
import { ASKER, type Ports, ROUTED, type Tasks, WEB, WEB_ON_INGRESS } from "./cluster.ts";
import { Container, EDGE_UID, type Machine } from "./machine.ts";
import { type Asker, ask, hold, nobodyOn, serve, userOn, whileRule } from "./traffic.ts";

export interface IngressWorld {
  readonly nft: string;
  readonly sandbox: Sandbox;
  /** It has the task 11 and the asker, which belongs to no service. */
  readonly edge: Machine;
  /** It has the tasks 12 and 13. */
  readonly host: Machine;
  readonly other: Machine;
  readonly tasks: readonly Container[];
  readonly asker: Container;
  readonly tell: (options?: { closed?: boolean; tasks?: Tasks; ports?: Ports }) => Promise<void>;
}

const [PUBLISHED, PRIVATE, ECHO] = [80, 9900, 7];
const v4 = (last: number): string => `10.0.0.${last}`;
const v6 = (last: number): string => `fd53:6b65:7000::a00:${last.toString(16)}`;
const macAt = (last: number): string => macOf(ips(v4(last)));

/** Lists the ports that answer. TCP and UDP, and IPv4 and IPv6, each count by themselves. */
async function reached(from: Asker, last: number): Promise<readonly string[]> {
  const tries = [v4(last), v6(last)].flatMap((address) =>
    [PUBLISHED, ROUTED, PRIVATE].flatMap((port) =>
      (["tcp", "udp"] as const).map(async (protocol) => {
        const answers = await ask(from, protocol, address, port, 1);
        return answers.map(() => `${port}/${protocol}`);
      }),
    ),
  );
  return (await Promise.all(tries)).flat();
}

const twice = (...ports: string[]): string[] => [...ports, ...ports];
const ONLY_PUBLISHED = twice("80/tcp", "80/udp");
const EVERY_PORT = twice("80/tcp", "80/udp", "8000/tcp", "8000/udp", "9900/tcp", "9900/udp");

export function closedIngress(world: () => IngressWorld): void {
  beforeAll(async () => {
    const { tasks, sandbox } = world();
    for (const task of tasks.slice(0, 2)) {
      await Promise.all([ROUTED, PRIVATE].map((port) => serve(task, port, sandbox.folder)));
    }
  });
  afterAll(() => world().tell());

  /** Changes the asker's network until the test ends. */
  const change = async (command: string, undo: string): Promise<void> => {
    await world().asker.runOk("sh", "-c", command);
    onTestFinished(async () => void (await world().asker.runOk("sh", "-c", undo)));
  };
  /** Counts the TCP segments that a task has got, since an answer may go astray. */
  const segmentsIn = async (task: Container): Promise<string> => {
    const snmp = await task.runOk("grep", "^Tcp: [0-9]", "/proc/net/snmp");
    const InSegs = 10;
    return snmp.split(" ")[InSegs] ?? expect.unreachable();
  };
  const arrives = async (task: Container, address: string, port: number): Promise<boolean> => {
    const before = await segmentsIn(task);
    await ask(world().asker, "tcp", address, port, 1);
    return (await segmentsIn(task)) !== before;
  };

  test.each([11, 12])(
    "a container on an edge reaches only published ports: task %d",
    async (at) => {
      expect(await reached(world().asker, at)).toEqual(ONLY_PUBLISHED);
    },
  );

  test("the host balances a virtual address, for the published ports' targets alone", async () => {
    const { asker, tasks, tell } = world();
    const namesAt = async (from: Station, protocol: "tcp" | "udp", port: number, count: number) => {
      const answers = await ask(from, protocol, WEB_ON_INGRESS, port, count);
      return [answers.length, new Set(answers.map(({ name }) => name)).size];
    };
    expect(await namesAt(asker, "tcp", PUBLISHED, 6)).toEqual([6, 3]);
    expect((await namesAt(asker, "udp", PUBLISHED, 6))[0]).toBe(6);
    for (const port of [ROUTED, PRIVATE])
      expect(await namesAt(asker, "tcp", port, 1)).toEqual([0, 0]);
    // One connection of three leads back to the task itself.
    await world().edge.verify();
    await tell({ ports: new Map([[9000, PRIVATE]]) });
    onTestFinished(() => tell());
    expect(await namesAt(tasks[0], "tcp", PUBLISHED, 6)).toEqual([6, 3]);
  });

  test("a task sees the client of a virtual address, unless it has reached itself", async () => {
    const { asker, tasks, edge, tell } = world();
    // This turns on the hairpin mode of the tasks' ports.
    await edge.verify();
    await tell();
    const clientsAt = async (from: Station, protocol: "tcp" | "udp", address: string) => {
      const answers = await ask(from, protocol, address, PUBLISHED, 6);
      expect(answers).toHaveLength(6);
      return new Set(answers.map(({ client }) => client));
    };
    for (const protocol of ["tcp", "udp"] as const) {
      expect(await clientsAt(asker, protocol, WEB_ON_INGRESS)).toEqual(new Set([v4(ASKER)]));
    }
    expect(await clientsAt(tasks[0], "tcp", WEB_ON_INGRESS)).toEqual(new Set([v4(11), v4(1)]));
    // A published port shows a client of this network as its node.
    expect(await ask(asker, "tcp", v4(1), WEB.port, 1)).toMatchObject([{ client: v4(1) }]);
  });

  test("connections to a virtual address outlast the closing, and a restart", async () => {
    const { asker, tell, host, edge } = world();
    const ports = new Map([[7007, ECHO]]);
    onTestFinished(() => tell());
    await tell({ closed: false, ports });
    // Each of the three tasks gets one connection, and the last one is direct.
    const targets = [WEB_ON_INGRESS, WEB_ON_INGRESS, WEB_ON_INGRESS, v4(12)];
    const held = targets.map((address, at) => hold(asker, address, ECHO, 24_000 + at));
    const working = () => Promise.all(held.map((works) => works()));
    expect(await working()).not.toContain(false);
    for (const _ of ["upgrade", "restart"]) {
      for (const machine of [edge, host]) machine.forgetTables();
      await tell({ ports });
      held.push(hold(asker, WEB_ON_INGRESS, ECHO, 24_000 + held.length));
      expect(await working()).toEqual(held.map(() => true));
    }
  });

  test("a task learns that an idle client from before the closing has gone", async () => {
    const { asker, tasks, tell } = world();
    const options = { tasks: new Map([[12, "n2"]]), ports: new Map([[7007, ECHO]]) };
    onTestFinished(() => tell());
    await tell({ ...options, closed: false });
    const works = hold(asker, WEB_ON_INGRESS, ECHO, 24_100);
    expect(await works()).toBe(true);
    const open = () => tasks[1].runOk("ss", "-Htn", "state", "established", "dport = :24100");
    expect(await open()).toContain(":24100");
    await tell(options);
    works.close();
    await expect.poll(open).toBe("");
  });

  test("a virtual address without a task refuses at once", async () => {
    const { asker, tell } = world();
    await tell({ tasks: new Map() });
    onTestFinished(() => tell());
    const { stderr } = await asker.run("bash", "-c", `: </dev/tcp/${WEB_ON_INGRESS}/${PUBLISHED}`);
    expect(stderr).toContain("Connection refused");
  });

  test("a flow of datagrams to a virtual address leaves a task that has gone", async () => {
    const { asker, tell } = world();
    onTestFinished(() => tell());
    for (const [last, node] of [
      [11, "n1"],
      [12, "n2"],
    ] as const) {
      await tell({ tasks: new Map([[last, node]]) });
      const answers = await ask(asker, "udp", WEB_ON_INGRESS, PUBLISHED, 1, 23_000);
      expect(answers).toMatchObject([{ name: `task-${last}` }]);
    }
  });

  test("an edge reaches the routed port too, and another node does not", async () => {
    const { edge, other } = world();
    expect(await reached(edge.station, 12)).toEqual(twice("80/tcp", "80/udp", "8000/tcp"));
    expect(await reached(other.station, 12)).toEqual(ONLY_PUBLISHED);
  });

  test("a node's ordinary user reaches only published ports", async () => {
    const user = nobodyOn(world().host.station);
    expect(await reached(user, 12)).toEqual(ONLY_PUBLISHED);
    expect(await ask(user, "tcp", "127.0.0.1", WEB.port, 3)).toHaveLength(3);
  });

  test("of a node's ordinary users, only the proxy reaches a site's port", async () => {
    for (const { station } of [world().edge, world().host]) {
      expect(await ask(userOn(station, EDGE_UID), "tcp", v4(12), ROUTED, 1)).toHaveLength(1);
      expect(await ask(nobodyOn(station), "tcp", v4(12), ROUTED, 1)).toEqual([]);
    }
  });

  test("root on a task's own node reaches every port", LONG, async () => {
    expect(await reached(world().host.station, 12)).toEqual(EVERY_PORT);
  });

  test("a task that its node does not know yet accepts nothing", async () => {
    const { sandbox, edge, asker } = world();
    const early = new Container(sandbox, 31);
    await edge.station.runOk("ip", "netns", "add", early.namespace);
    await edge.connect(early);
    await serve(early, PUBLISHED, sandbox.folder);
    expect(await ask(edge.station, "tcp", v4(31), PUBLISHED, 1)).toHaveLength(1);
    expect(await ask(asker, "tcp", v4(31), PUBLISHED, 1)).toEqual([]);
  });

  test.each([
    ["IPv4", v4],
    ["IPv6", v6],
  ])("a container cannot pose as its edge: %s", LONG, async (_, at) => {
    const { tasks, nft, asker, tell } = world();
    const neighbour = (mac: string): Promise<void> =>
      change(
        `ip neigh replace ${at(12)} lladdr ${mac} dev eth1 nud permanent`,
        `ip neigh flush to ${at(12)} nud all; ip neigh flush to ${at(12)} nud permanent`,
      );
    const rule = `tcp dport ${ROUTED} ${at === v4 ? "ip" : "ip6"} saddr set ${at(1)}`;
    await whileRule(nft, asker, "output priority -400", rule, async () => {
      const tried = (): Promise<boolean> => arrives(tasks[1], at(12), ROUTED);
      await neighbour(macAt(1));
      expect(await tried(), "with its address, by way of the host").toBe(false);
      await neighbour(macAt(12));
      expect(await tried(), "with its address").toBe(false);
      const setMac = (last: number): string => `ip link set eth1 address ${macAt(last)}`;
      await change(setMac(1), setMac(ASKER));
      await neighbour(macAt(12));
      expect(await tried(), "with its hardware address too").toBe(false);
      await tell({ closed: false });
      expect(await tried(), "while the network is open").toBe(true);
      await tell();
    });
  });

  test("a container cannot pass off a connection as a reply", LONG, async () => {
    const { tasks, nft, asker } = world();
    const inItsName = `ip saddr set ${v4(11)} tcp sport set ${PRIVATE}`;
    // The first packet seems to go from the task's private port to an address of another node.
    await whileRule(nft, asker, "output priority -400", `tcp dport 4000 ${inItsName}`, () =>
      ask(asker, "tcp", v4(3), 4000, 1),
    );
    const back = `tcp dport ${PRIVATE} ip saddr set ${v4(3)} tcp sport set 4000`;
    await whileRule(nft, asker, "output priority -400", back, async () =>
      expect(await arrives(tasks[0], v4(11), PRIVATE)).toBe(false),
    );
  });

  test("the setting opens every port, and closing again cuts no connection", LONG, async () => {
    const { asker, tell, host, edge } = world();
    await tell({ closed: false });
    expect(await reached(asker, 12)).toEqual(EVERY_PORT);
    const held = [11, 12].map((last) => hold(asker, v4(last), ECHO, 22_000 + last));
    for (const works of held) expect(await works()).toBe(true);
    // An upgrade restarts skepd, which replaces the tables.
    for (const machine of [edge, host]) machine.forgetTables();
    await tell();
    expect(await reached(asker, 12)).toEqual(ONLY_PUBLISHED);
    for (const works of held) expect(await works()).toBe(true);
  });
}
