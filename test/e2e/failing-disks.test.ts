/** A site on three managers, whose disks hang or answer with errors. */
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 45_000;
const TEST_MS = 400_000;
/** Each request writes to the container's disk, and answers with the node's name. */
const SERVER = `mkdir -p /www/cgi-bin
printf '#!/bin/sh\\necho x >/www/visit && printf "Content-Type: text/plain\\\\r\\\\n\\\\r\\\\n%s"' $NODE >/www/cgi-bin/node
chmod +x /www/cgi-bin/node; exec httpd -f -p 8080 -h /www`;

describe.skipIf(unavailable(...HOSTS_NEED))("a node whose disk fails", LONG, () => {
  let hosts: Hosts;
  /** The tests ask this host, whose disks work. */
  let witness: Host;
  let victim: Host;

  beforeAll(async () => {
    hosts = await startHosts({ count: 3, managers: 3, disks: "two" });
    await hosts.init();
    hosts.image();
  }, 600_000);
  afterEach(async ({ task }) => {
    if (task.result?.state !== "fail") return;
    console.error((await witness.skep("status", "--verbose")).stdout, hosts.words());
  });
  afterAll(() => hosts?.stop());

  const until = (what: string, check: () => Promise<void>) =>
    eventually(what, WAIT_MS, () => check().then(() => true));
  const problems = async () => JSON.parse((await witness.skep("status", "--json")).stdout).problems;
  const isGreen = () =>
    until("the status is green", async () => expect(await problems()).toEqual([]));
  const isBlamed = (verb: string, folder: string) =>
    until("one problem names the disk", async () =>
      expect(await problems()).toMatchObject([
        { title: `A disk of ${victim.name} ${verb}`, cause: expect.stringContaining(folder) },
      ]),
    );
  /** Returns the nodes of the running tasks. */
  const running = async (...flags: readonly string[]) => {
    const list = await witness.dockerOk(
      "service",
      "ps",
      "--format={{.Node}} {{.CurrentState}}",
      ...flags,
      "web",
    );
    return [...list.matchAll(/^(\S+) Running/gm)].map(([, node]) => node);
  };
  const isReplaced = (...flags: readonly string[]) =>
    until("three replicas run on other nodes", async () =>
      expect(await running(...flags)).toEqual(
        Array(3).fill(expect.not.stringContaining(victim.name)),
      ),
    );
  /** Asks each host's edge and published port. */
  const isServedBy = (servers: readonly Host[]) =>
    until("only these nodes answer", async () => {
      for (const { address } of hosts.nodes) {
        const flags = ["-sSk", "--fail-early", "-m2", "-w\\n", "--connect-to", `::${address}:`];
        for (const origin of ["https://web.test", "http://web.test:8000"]) {
          const answers = await witness.runOk("curl", ...flags, `${origin}/cgi-bin/node?[1-20]`);
          const names = new Set(answers.trim().split("\n"));
          expect(names, `${origin} at ${address}`).toEqual(
            new Set(servers.map(({ name }) => name)),
          );
        }
      }
    });
  const others = () => hosts.nodes.filter((host) => host !== victim);

  async function deploy(victimRole: "leader" | "follower"): Promise<void> {
    const leader = await hosts.leader();
    victim = victimRole === "leader" ? leader : hosts.nodes.find((host) => host !== leader);
    [witness] = others();
    await witness.docker("service", "rm", "web");
    await witness.dockerOk(
      ...["service", "create", "-d", "--no-resolve-image", "--name=web", "--replicas=3"],
      ...["--label=skep.http=web.test:8080", "--publish=8000:8080"],
      ...["--env=NODE={{.Node.Hostname}}", "--stop-signal=KILL"],
      ...["--health-cmd=test -x /www/cgi-bin/node", "--health-interval=2s"],
      ...[BUSYBOX_IMAGE, "sh", "-c", SERVER],
    );
    await isServedBy(hosts.nodes);
  }

  test(
    "keeps its task while skepd's disk hangs, and loses it when the engine's does",
    async () => {
      await deploy("follower");
      try {
        victim.disk("skepd").freeze();
        await isBlamed("hangs", victim.plan.dataRoot);
        await isServedBy(hosts.nodes);
        victim.disk("engine").freeze();
        await isBlamed("hangs", victim.engineRoot);
        await isReplaced("--filter=desired-state=running");
        await isServedBy(others());
      } finally {
        victim.disk("skepd").thaw();
        victim.disk("engine").thaw();
      }
      await isReplaced();
      await isGreen();
    },
    TEST_MS,
  );

  test.each([
    ["leader", ["skepd", "engine"]],
    ["follower", ["engine"]],
  ])(
    "loses its requests and its task, until a reboot: a %s with errors of %j",
    async (role, disks) => {
      await deploy(role);
      try {
        for (const disk of disks) victim.disk(disk).fail();
        await isBlamed("fails", victim.engineRoot);
        await isServedBy(others());
        await isReplaced();
      } finally {
        await victim.reboot();
      }
      await isGreen();
    },
    TEST_MS,
  );
});
