/** Connections to and from a lost task end by every way, and no other connection does. */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { runCommand } from "../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { closeFirewall } from "../lib/hosts/firewall.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 60_000;
const POLL = { timeout: WAIT_MS, interval: 200 };
/** The wait for failover and three rounds of probes, with time to spare. */
const BEYOND_WAIT_MS = 20_000;
const CREATE = ["service", "create", "--detach", "--no-resolve-image", "--stop-signal", "SIGKILL"];
const ECHO = [BUSYBOX_IMAGE, "busybox", "nc", "-ll", "-p", "7", "-e", "busybox", "cat"];

/** Opens a connection to each address, and prints what happens. Each line of input makes all send. */
const CLIENT = `
  const sockets = process.argv.slice(1).map((to) => {
    const [, host, port] = /(.*):(.*)/.exec(to);
    const say = (state) => console.log(to, state);
    return require("net").connect({ host, port }, () => say("open"))
      .on("data", (text) => say(String(text).trim()))
      .on("error", ({ code }) => say(code));
  });
  process.stdin.on("data", (text) => sockets.forEach((one) => one.destroyed || one.write(text)));
`;

interface Client {
  /** What has last happened to each connection. */
  readonly states: Record<string, string>;
  send(word: string): void;
}

describe.skipIf(unavailable(...HOSTS_NEED))("lost tasks", { ...LONG, timeout: 5 * WAIT_MS }, () => {
  let hosts: Hosts;
  let near: Host;
  let far: Host;
  /** Each place, with the addresses by which it reaches a task on `far`. */
  let ways: readonly (readonly [enter: readonly string[], addresses: readonly string[]])[];

  /** The same for the task on `far`, as a client of the one on `near`. */
  let back: (typeof ways)[number];
  /** The number of connections that the server on `near` has. */
  const served = async (): Promise<number> => {
    const list = ["-Htn", "state", "established", "sport = :7"];
    const { stdout } = await runCommand("nsenter", [ways[0][0][1], "ss", ...list]);
    return stdout.split("\n").filter(Boolean).length;
  };

  const open = ([enter, addresses]: (typeof ways)[number]): Client => {
    const [nsenter = "", ...words] = [...enter, process.execPath, "-e", CLIENT, ...addresses];
    const child = spawn(nsenter, words, { stdio: ["pipe", "pipe", "inherit"] });
    onTestFinished(() => void child.kill());
    const states = Object.fromEntries(addresses.map((to) => [to, "connecting"]));
    createInterface(child.stdout).on("line", (line) => {
      const [to = "", state = ""] = line.split(" ");
      states[to] = state;
    });
    return { states, send: (word) => void child.stdin.write(`${word}\n`) };
  };
  const others = (clients: readonly Client[], state: RegExp): readonly string[] =>
    clients.flatMap(({ states }, at) =>
      Object.entries(states).flatMap(([to, is]) => (state.test(is) ? [] : `${at} ${to} ${is}`)),
    );
  const become = (clients: readonly Client[], state: RegExp): Promise<void> =>
    expect.poll(() => others(clients, state), POLL).toEqual([]);
  const echo = async (clients: readonly Client[], word: string): Promise<void> => {
    for (const client of clients) client.send(word);
    await become(clients, new RegExp(`^${word}$`));
  };
  const farIs = (state: string): Promise<void> => {
    const ask = ["node", "inspect", "--format", "{{.Status.State}}", far.name];
    return expect.poll(() => near.dockerOk(...ask), POLL).toMatch(state);
  };

  beforeAll(async () => {
    hosts = await startHosts({ count: 2, engine: ["docker-20", "docker-28"] });
    [near, far] = [hosts.first, hosts.node(1)];
    hosts.image();
    await hosts.init();
    await closeFirewall(far, "nftables");
    const create = ["network", "create", "-d", "overlay"];
    await near.dockerOk(...create, "--ipv6", "--subnet", "fd00:1::/64", "plain");
    await near.dockerOk(...create, "--internal", "--opt", "encrypted", "secret");
    const on = ({ name }: Host) => ["--constraint", `node.hostname==${name}`];
    const networks = ["--network", "plain", "--network", "secret"];
    await near.dockerOk(
      ...[
        ...CREATE,
        "--name",
        "db",
        "--hostname=db{{.Task.Slot}}",
        "-p",
        "8000:7",
        ...on(far),
        ...networks,
      ],
      ...["--mount", "type=volume,source=data,target=/data", ...ECHO],
    );
    await near.dockerOk(
      ...CREATE,
      "--name",
      "app",
      "-p",
      "8001:7",
      ...on(near),
      ...networks,
      ...ECHO,
    );
    const replicas = () => near.dockerOk("service", "ls", "--format", "{{.Replicas}}");
    await eventually("both tasks run", 3 * WAIT_MS, async () =>
      /1\/1\s+1\/1/.test(await replicas()),
    );

    const app = await near.engine("ps", "-q", "--filter", "name=^app");
    const pid = await near.engine("inspect", "--format", "{{.State.Pid}}", app);
    const lookUp = async (name: string): Promise<readonly string[]> => {
      const { stdout } = await near.docker("exec", app, "nslookup", name);
      return [...stdout.matchAll(/^Address: ((?:10\.|fd00:)\S+)$/gm)].map(([, ip]) => `${ip}:7`);
    };
    const names = ["db.plain", "db.secret", "db1.plain", "db1.secret"];
    const byName = async () => (await Promise.all(names.map(lookUp))).flat();
    await eventually("the names have addresses", WAIT_MS, async () => (await byName()).length >= 5);
    const published = [`${near.address}:8000`, `${near.address6}:8000`];
    ways = [
      [
        ["nsenter", `--net=${near.file(`/proc/${pid}/ns/net`)}`],
        [...(await byName()), ...published],
      ],
      [near.station.enter, ["127.0.0.1:8000", ...published]],
      [hosts.outsider.enter, published],
    ];
    const db = await far.engine("ps", "-q", "--filter", "name=^db");
    const dbPid = await far.engine("inspect", "--format", "{{.State.Pid}}", db);
    const toApp = await Promise.all(["app.plain", "app.secret", "tasks.app"].map(lookUp));
    back = [["nsenter", `--net=${far.file(`/proc/${dbPid}/ns/net`)}`], [...new Set(toApp.flat())]];
    expect(back[1].length).toBeGreaterThanOrEqual(4);
  }, 600_000);
  beforeEach(({ onTestFailed }) => onTestFailed(() => console.log(hosts.words())));
  afterAll(() => hosts?.stop());

  test("keeps the connections to a node that has only lost its skepd", async () => {
    const clients = [...ways, back].map(open);
    await echo(clients, "before");
    far.kill("SIGKILL");
    await farIs("down");
    await pause(BEYOND_WAIT_MS);
    await echo(clients, "after");
    await far.start();
    await farIs("ready");
  });

  test("ends the connections to and from a node that is cut off, and lets new ones in when it is back", async () => {
    const [waiting, sending] = [ways.map(open), ways.map(open)];
    const bystander = open([ways[0][0], [`${near.address}:8001`]]);
    await echo([...waiting, ...sending, bystander, open(back)], "before");
    far.cut();
    for (const client of sending) client.send("unheard");
    await farIs("down");
    const downAt = Date.now();
    await pause(5_000);
    expect(others([...waiting, ...sending], /^before$/), "within the wait").toEqual([]);
    expect(await served(), "within the wait").toBe(back[1].length + 1);

    await become([...waiting.slice(0, 2), ...sending.slice(0, 2)], /^ECONN(ABORTED|RESET)$/);
    console.log(`the connections ended ${Date.now() - downAt} ms after the node was down`);
    // The node can't reach the sockets of another machine.
    waiting[2].send("next");
    await become([waiting[2], sending[2]], /^ECONNRESET$/);
    await become(ways.map(open), /^ECONNREFUSED$/);
    await expect.poll(served, POLL).toBe(1);
    await echo([bystander], "after");

    far.heal();
    await farIs("ready");
    await expect
      .poll(
        async () => (await near.run("nft", "list", "set", "inet", "skep", "lost_v4")).stdout,
        POLL,
      )
      .not.toMatch("elements");
    await echo(ways.map(open), "again");
  });

  test("ends the connections to a node that is removed before the wait is over", async () => {
    await near.dockerOk(
      "service",
      "update",
      "--detach",
      "--label-add",
      "skep.failover=1h",
      "--label-add",
      "skep.volume=anywhere",
      "db",
    );
    const clients = ways.map(open);
    await echo(clients, "before");
    far.powerOff();
    await farIs("down");
    await near.dockerOk("node", "rm", "--force", far.name);
    await become(clients.slice(0, 2), /^ECONNABORTED$/);
    clients[2].send("next");
    await become([clients[2]], /^ECONNRESET$/);
  });
});
