/** Runs the edges' side of floating addresses with the real keepalived, in network namespaces. */
import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { FloatingLoop } from "../../../agent/features/sites/floating/floating-loop.ts";
import { parseOrder } from "../../../agent/features/sites/floating/order.ts";
import { NetCommands } from "../../../agent/network/kernel/commands/commands-driver.ts";
import { dialDirectly } from "../../../agent/sockets/dial/dial-driver.ts";
import { HEALTHY_TEXT } from "../../../shared/features/sites/route.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { runCommand } from "../../lib/cluster.ts";
import { Lan, Station } from "../../lib/hosts/lan.ts";
import { Sandbox } from "../../lib/hosts/sandbox.ts";
import { LONG } from "../../lib/later.ts";
import { unavailable } from "../../lib/machine.ts";

const V4 = { address: "203.0.113.50", prefix: 24, routerId: 200 };
const V6 = { address: "2001:db8:1::50", prefix: 64, routerId: 201 };
const CLOUD = { address: "192.0.2.7", prefix: 32, routerId: 202, byScript: true };
const POLL = { timeout: 30_000, interval: 100 };

/** The product's loop, with a web server in the place of HAProxy. */
class Edge {
  answer = { status: 200, text: HEALTHY_TEXT };
  readonly reports = new Map();
  readonly session = { connected: true, onConnected: () => ({ close() {} }) };
  readonly #server = createServer((_, response) =>
    response.writeHead(this.answer.status).end(this.answer.text),
  );
  readonly station: Station;
  readonly folder: string;
  readonly scriptFile: string;
  loop: FloatingLoop;

  constructor(sandbox: Sandbox, station: Station) {
    this.station = station;
    this.folder = join(sandbox.folder, station.name);
    this.scriptFile = `${this.folder}.sh`;
  }

  async start(): Promise<void> {
    await once(this.#server.listen(0, "127.0.0.1"), "listening");
    this.answer = { status: 200, text: HEALTHY_TEXT };
    this.reports.clear();
    this.session.connected = true;
    this.loop = new FloatingLoop({
      folder: this.folder,
      scriptFile: this.scriptFile,
      commands: new NetCommands(this.station.enter),
      dial: dialDirectly,
      edge: { host: "127.0.0.1", port: this.#server.address().port },
      session: this.session,
      report: (address, report) => this.reports.set(address, report),
      clock: systemClock,
      logger: silentLogger,
    });
  }

  async stop(isRestart = false): Promise<void> {
    await this.loop?.close(isRestart);
    this.#server.close();
  }

  async has({ address }): Promise<boolean> {
    return (await this.station.runOk("ip", "addr", "show", "to", address)) !== "";
  }
}

describe.skipIf(unavailable("ip", "curl", "keepalived"))("floating addresses", () => {
  const sandbox = new Sandbox();
  let [a, b]: Edge[] = [];
  let lan: Lan;

  beforeAll(() => {
    lan = new Lan(sandbox);
    [a, b] = ["a", "b"].map((name, at) => {
      const station = new Station(sandbox, name, at + 1);
      lan.attach(station);
      return new Edge(sandbox, station);
    });
  });
  afterEach(() => Promise.all([a.stop(), b.stop()]));
  afterAll(() => sandbox.remove());

  function order(addresses, { among = [a, b], drained = [], family = "address" } = {}): void {
    const edges = among.map(({ station }) => station[family]);
    for (const edge of among) {
      const [own, isDrained] = [edge.station[family], drained.includes(edge)];
      edge.loop.order(parseOrder({ addresses, edges, own, isDrained }));
    }
  }

  /** Waits until the kernels and the reports agree that only this edge has the addresses. */
  async function heldBy(holder: Edge | undefined, addresses = [V4, V6]): Promise<void> {
    const cases = addresses.flatMap((one) => [a, b].map((edge) => ({ one, edge })));
    const look = async ({ one, edge }) => [
      await edge.has(one),
      edge.reports.get(one.address)?.state === "holding",
    ];
    await expect
      .poll(() => Promise.all(cases.map(look)), POLL)
      .toEqual(cases.map(({ edge }) => [edge === holder, edge === holder]));
  }

  const comesTo = (edge: Edge, { address }, report: object): Promise<void> =>
    expect.poll(() => edge.reports.get(address), POLL).toMatchObject(report);

  /** Starts both edges, so that the first one holds the addresses. */
  async function begin(addresses = [V4, V6], family = "address"): Promise<void> {
    await Promise.all([a.start(), b.start()]);
    order(addresses, { among: [a], family });
    await heldBy(a, addresses);
    order(addresses, { family });
    for (const one of addresses) await comesTo(b, one, { state: "ready" });
  }

  test("stay on one edge that serves, and move before it drains or stops", async () => {
    await begin();
    await heldBy(a);
    a.answer = { status: 503, text: "" };
    await heldBy(b);
    a.answer = { status: 200, text: HEALTHY_TEXT };
    await comesTo(a, V4, { state: "ready" });
    order([V4, V6], { drained: [b] });
    await heldBy(a);
    await a.stop(true);
    await heldBy(b);
    order([V6], { among: [b] });
    await heldBy(undefined, [V4]);
    await heldBy(b, [V6]);
    b.loop.order(undefined);
    await heldBy(undefined);
  });

  test("move between edges that have IPv6 node addresses", LONG, async () => {
    await begin([V4, V6], "address6");
    a.answer = { status: 200, text: "Welcome to another web server" };
    await heldBy(b);
  });

  test.for([
    ["stay where they are when an edge returns from a cut", false],
    ["are announced at once by the edge that wins them after a cut", true],
  ])("%s", LONG, async ([, isConnected]) => {
    await begin([V4]);
    const router = (...words) => runCommand(lan.enter[0], [...lan.enter.slice(1), "ip", ...words]);
    const entry = [V4.address, "dev", "br0"];
    const [winner, loser] = isConnected ? [b, a] : [a, b];
    // Among equals, the edge with the higher node address wins.
    b.session.connected = isConnected;
    lan.block({ from: b.station }, { to: b.station });
    await comesTo(b, V4, { state: "holding" });
    // keepalived repeats a new holder's announcement after 5 s.
    await pause(6_000);
    await router("neigh", "replace", ...entry, "lladdr", loser.station.mac, "nud", "stale");
    lan.unblock(b.station);
    await heldBy(winner, [V4]);
    // This wait ends before keepalived's next regular announcement.
    await expect
      .poll(async () => (await router("neigh", "show", ...entry)).stdout, { timeout: 2_000 })
      .toContain(winner.station.mac);
  });

  test("leave an edge whose keepalived is killed", LONG, async () => {
    await begin();
    process.kill(-Number(readFileSync(join(a.folder, "keepalived.pid"), "utf8")), "SIGKILL");
    await heldBy(b);
    await comesTo(a, V4, { state: "ready", problem: "" });
  });

  test("stay on an only edge while its skepd restarts", LONG, async () => {
    await a.start();
    order([V4], { among: [a] });
    await comesTo(a, V4, { state: "holding" });
    await a.stop(true);
    expect(await a.has(V4)).toBe(true);
    await a.start();
    order([V4], { among: [a] });
    await comesTo(a, V4, { state: "holding" });
  });

  test("are moved by a script, and leave an edge whose script fails", async () => {
    const calls = join(sandbox.folder, "calls");
    const install = ({ scriptFile, station }: Edge, end: string): void =>
      writeFileSync(scriptFile, `#!/bin/sh\necho ${station.name} "$@" >> ${calls}\n${end}\n`, {
        mode: 0o755,
      });
    install(a, "exit 3");
    await Promise.all([a.start(), b.start()]);
    order([CLOUD]);
    await comesTo(a, CLOUD, { state: "unable", problem: expect.stringContaining("with code 3") });
    await comesTo(b, CLOUD, { state: "unable", problem: `the script ${b.scriptFile} is missing` });
    install(b, "");
    await comesTo(b, CLOUD, { state: "holding" });
    await Promise.all([a.stop(), b.stop()]);
    // The cloud may still route the address to either edge.
    expect([await a.has(CLOUD), await b.has(CLOUD)]).toEqual([true, true]);
    await a.loop.routed.removeAll(false);
    expect(await a.has(CLOUD)).toBe(false);
    await a.station.runOk("ip", "route", "add", CLOUD.address, "via", b.station.address);
    const refused = await a.station.run("curl", "--max-time", "5", `http://${CLOUD.address}:9/`);
    expect(refused.code, "the edge itself has answered, with a refusal").toBe(7);
    const lines = readFileSync(calls, "utf8").trim().split("\n");
    expect(lines[0]).toBe("a take 192.0.2.7");
    expect(lines.findLast((line) => line.startsWith("a"))).toBe("a release 192.0.2.7");
    expect(lines.filter((line) => line.startsWith("b"))).toEqual([
      "b take 192.0.2.7",
      "b release 192.0.2.7",
    ]);
  });
});
