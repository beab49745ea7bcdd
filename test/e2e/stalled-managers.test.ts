/** Managers that still answer in Raft, but can't write: the lead moves, and the status names them. */
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";

const WAIT = { timeout: 70_000, interval: 1_000 };

describe.skipIf(unavailable(...HOSTS_NEED))("three managers", { ...LONG, timeout: 240_000 }, () => {
  let hosts: Hosts;
  let writes = 0;

  beforeAll(async () => {
    hosts = await startHosts({ count: 3, managers: 3, engine: "none", disks: "one" });
    await hosts.init();
  }, 600_000);
  afterEach(({ task }) => {
    if (task.result?.state === "fail") console.log(hosts.words());
  });
  afterAll(() => hosts?.stop());

  async function get(host: Host, path: string) {
    const socket = ["--noproxy", "*", "--unix-socket", host.plan.socket];
    return JSON.parse(await host.runOk("curl", "-sm", "10", ...socket, `http://localhost${path}`));
  }
  const term = async (host: Host) => (await get(host, "/skep/v1/raft/status")).Term;
  const list = (host: Host) => get(host, "/skep/v1/problems?indispensable=1");
  const write = (host: Host) =>
    host.dockerOk("config", "create", `c${++writes}`, "/etc/os-release");

  async function roles() {
    const leader = await hosts.leader();
    return [leader, ...hosts.nodes.filter((host) => host !== leader)];
  }

  async function allAreGreen() {
    for (const host of hosts.nodes) {
      const state = () => list(host).then(({ problems, settling }) => ({ problems, settling }));
      await expect.poll(state, WAIT).toEqual({ problems: [] });
    }
  }

  async function timed(what: string, sinceMs: number, work: Promise<unknown>) {
    await work;
    console.log(`${what} after ${Math.round(performance.now() - sinceMs)} ms`);
  }

  async function takesWrite(host: Host) {
    await expect.poll(() => write(host), { ...WAIT, interval: 100 }).toMatch(/\w/);
  }

  async function namesDisk(asked: Host, broken: Host) {
    const others = hosts.nodes.filter((host) => host !== broken).map(({ name }) => name);
    await expect
      .poll(() => list(asked), WAIT)
      .toMatchObject({
        problems: [{ kind: "failing-disk", nodes: [{ name: broken.name }] }],
        indispensable: { nodes: others },
      });
  }

  test("keep their leader while each disk pauses during a write", async () => {
    await allAreGreen();
    const before = await term(hosts.first);
    expect(before).toBeGreaterThan(0);
    for (const host of hosts.nodes) {
      host.disk("skepd").freeze();
      await Promise.all([write(hosts.first), pause(2_000).then(() => host.disk("skepd").thaw())]);
    }
    expect(await term(hosts.first)).toBe(before);
  });

  test("replace a leader whose disk hangs, which still answers and later catches up", async () => {
    const [leader, other] = await roles();
    leader.disk("skepd").freeze();
    const frozenMs = performance.now();
    let nextTerm: number;
    try {
      await timed("a hanging disk: writes went on", frozenMs, takesWrite(other));
      nextTerm = await term(other);
      const { stdout, stderr } = await leader.skep("status");
      expect(stdout, stderr).toContain("The quorum is at risk");
      await timed("a problem named the disk", frozenMs, namesDisk(other, leader));
      await namesDisk(leader, leader);
    } finally {
      leader.disk("skepd").thaw();
    }
    await timed("the thaw: all were green", performance.now(), allAreGreen());
    await leader.dockerOk("config", "inspect", await write(leader));
    expect(await term(leader)).toBe(nextTerm);
  });

  test("name a follower that can't reach the leader's control port", async () => {
    const [, follower] = await roles();
    const chain = "chain sent { type filter hook output priority 0; tcp dport 2377 drop; }";
    await follower.runOk("nft", `table inet fault { ${chain}; }`);
    try {
      for (const host of hosts.nodes) {
        const problems = async () => JSON.stringify((await list(host)).problems);
        const harm = host === follower ? "gets no answer" : "passes no requests";
        await expect.poll(problems, WAIT).toContain(`${follower.name} ${harm}`);
      }
    } finally {
      await follower.runOk("nft", "delete table inet fault");
    }
    await timed("an open port: all were green", performance.now(), allAreGreen());
  });

  test("replace a leader whose disk returns errors", async () => {
    const [leader, other] = await roles();
    leader.disk("skepd").fail();
    const failedMs = performance.now();
    await timed("a failed disk: writes went on", failedMs, takesWrite(other));
    await namesDisk(other, leader);
    await leader.reboot();
    await allAreGreen();
  });
});
