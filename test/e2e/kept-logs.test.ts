/** Logs outlive their tasks on Docker, Podman and as processes, through deploys, floods and faults. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { SKEP } from "../lib/cluster.ts";
import { BUSYBOX_IMAGE, buildTestImages } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { findCommand, unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const WAIT_MS = 90_000;
const TEST_MS = 600_000;
const BUDGET_MB = 6;
const DEPLOYS = 20;
const STAY = "exec sleep 100000";

describe.skipIf(unavailable(...HOSTS_NEED))("kept logs", { ...LONG, timeout: TEST_MS }, () => {
  let hosts: Hosts;
  let [manager, docker20, processes, podman]: Host[] = [];

  beforeAll(async () => {
    hosts = await startHosts({
      count: 4,
      engine: ["docker-28", "docker-20", "none", "podman"],
      flags: ["--kept-logs-size", `${BUDGET_MB}m`],
    });
    [manager, docker20, processes, podman] = hosts.nodes;
    for (const host of [manager, docker20, podman]) {
      buildTestImages(host.engineAddress, findCommand("busybox") ?? manager.file("/bin/busybox"));
    }
    await hosts.init();
  }, TEST_MS);
  afterEach(async ({ task }) => {
    if (task.result?.state !== "fail") return;
    console.error(hosts.words());
    for (const { ID } of await manager.api("/services")) await manager.docker("service", "rm", ID);
  });
  afterAll(() => hosts?.stop());

  const logs = (...args: string[]) => manager.skep("logs", ...args);
  const imageOn = (host: Host) => (host === processes ? "host" : BUSYBOX_IMAGE);
  const linesOf = (text: string) => text.split("\n").filter(Boolean);

  /** Resolves when the service has printed `ready`. */
  async function create(name: string, host: Host, script: string, ...flags: string[]) {
    await manager.dockerOk(
      ...["service", "create", "-d", "--no-resolve-image", "--name", name, ...flags],
      ...["--constraint", `node.hostname==${host.name}`, "--stop-grace-period", "1ms"],
      ...[imageOn(host), "sh", "-c", `${script}; echo ready; ${STAY}`],
    );
    await printed(name, "ready");
  }

  const printed = (name: string, text: string) =>
    eventually(`${name} prints ${text}`, WAIT_MS, async () => {
      const query = { stdout: true, tail: 1 };
      return (await manager.api<string>(`/services/${name}/logs`, { query })).includes(text);
    });

  async function containersOn(host: Host): Promise<string[]> {
    if (host !== processes) return linesOf(await host.engine("ps", "-aq", "--no-trunc"));
    return readdirSync(join(host.plan.dataRoot, "process")).filter((name) => name.length === 25);
  }

  const emptied = (host: Host) =>
    eventually(`${host.name} is empty`, WAIT_MS, async () => !(await containersOn(host)).length);

  async function remove(name: string, host: Host) {
    await manager.dockerOk("service", "rm", name);
    await emptied(host);
  }

  function keptFiles(host: Host, part = ""): string[] {
    const root = join(host.plan.dataRoot, "logs");
    const names = existsSync(root) ? readdirSync(root, { recursive: true }) : [];
    return names.filter((name) => name.includes(`/${part}`)).map((name) => join(root, name));
  }

  const taskOf = (name: string) => manager.dockerOk("service", "ps", "-q", "--no-trunc", name);
  const allReady = () =>
    eventually("all nodes are ready", WAIT_MS, async () =>
      (await manager.api("/nodes")).every(({ Status }) => Status.State === "ready"),
    );

  async function deploy(release: number) {
    const on = (host: Host, own: number) => ({
      image: imageOn(host),
      command: ["sh", "-c", `echo order 1234 of release ${own} >&2; echo up ${own}.; ${STAY}`],
      stop_grace_period: "1ms",
      deploy: {
        placement: { constraints: [`node.hostname==${host.name}`] },
        update_config: { monitor: "1ms" },
      },
    });
    const services = {
      web: on(manager, release),
      worker: on(processes, release),
      console: { ...on(docker20, 1), tty: true },
      cache: on(podman, 1),
      mute: { ...on(docker20, 1), logging: { driver: "none" } },
    };
    const file = join(hosts.folder, "shop.json");
    writeFileSync(file, JSON.stringify({ version: "3.8", services }));
    await manager.dockerOk("stack", "deploy", "-d", "--resolve-image=never", "-c", file, "shop");
    // A tail of one line could be the other stream's.
    for (const [name, own] of Object.entries({
      web: release,
      worker: release,
      console: 1,
      cache: 1,
    })) {
      await eventually(`${name} runs release ${own}`, WAIT_MS, async () =>
        (await manager.api(`/services/shop_${name}/logs?stdout=1`)).includes(`up ${own}.`),
      );
    }
  }

  test("a line of the first version is found once, after 20 deploys and the stack's removal", async () => {
    for (let release = 1; release <= DEPLOYS; release++) await deploy(release);
    const check = async () => {
      const { code, stdout, stderr } = await logs("shop", "--since", "2d", "--grep", "release 1$");
      expect([code, stderr]).toEqual([0, ""]);
      expect(linesOf(stdout).sort()).toEqual(
        ["cache.1@host-4", "console.1@host-2", "web.1@host-1", "worker.1@host-3"].map((name) =>
          expect.stringMatching(`^shop_${name} +v1 \\w{12} \\| order 1234 of release 1$`),
        ),
      );
      const found = linesOf((await logs("shop", "--grep", "order 1234", "--json")).stdout).map(
        (line) => JSON.parse(line),
      );
      const times = found.map(({ time }) => time);
      expect(times).toEqual(times.toSorted());
      for (const name of ["shop_web", "shop_worker"]) {
        expect(
          found.filter(({ service }) => service === name).map(({ version }) => version),
        ).toEqual(Array.from({ length: DEPLOYS }, (_, at) => at + 1));
      }
    };
    await check();
    // Without a search, only the tasks that the cluster lists are read.
    const plain = await logs("shop");
    expect(plain.code).toBe(0);
    expect(plain.stdout).not.toMatch(/web.*release 1$/m);
    // The log of an ended task is safe before its container is removed.
    await manager.engine("container", "prune", "-f");
    await manager.dockerOk("stack", "rm", "shop");
    for (const host of hosts.nodes) await emptied(host);
    await check();
    await processes.reboot();
    await allReady();
    await eventually(
      "the node answers",
      WAIT_MS,
      async () => (await logs("shop", "-n0")).code === 0,
    );
    await check();
  });

  test("a later service of the same name is told apart by its id", async () => {
    await create("shop_web", manager, "echo order 1234 of release 1");
    const { stdout } = await logs("shop_web", "--grep", "release 1$", "--json");
    const ids = linesOf(stdout).map((line) => JSON.parse(line).serviceId);
    const id = await manager.dockerOk("service", "inspect", "-f", "{{.ID}}", "shop_web");
    expect(ids).toEqual([expect.not.stringMatching(id), id]);
    await remove("shop_web", manager);
  });

  test("a flood stays within the budget, evicts no quiet service, and its losses are said", async () => {
    const flood = "for i in 1 2; do head -c 7500000 /dev/urandom | base64 & sleep 1; wait; done";
    const limit = ["--log-driver=json-file", "--log-opt=max-size=5m", "--log-opt=max-file=3"];
    for (let round = 0; round < 2; round++) {
      await create("loud", manager, flood, ...limit);
      const { stderr } = await logs("loud", "--grep", "^ready$");
      expect(stderr).toMatch(/lines of loud\.1 \(task \w+\) before \S+ were dropped.*size limit/);
      await remove("loud", manager);
    }
    const oneFile = ["--log-driver=json-file", "--log-opt=max-size=10k"];
    await create("short", manager, "echo first; sleep 5; seq 1000", ...oneFile);
    await remove("short", manager);
    expect((await logs("short")).stderr).toMatch(/lines of short\.1 .* size limit/);
    const bytes = keptFiles(manager).reduce((sum, file) => sum + statSync(file).blocks * 512, 0);
    expect(bytes).toBeLessThanOrEqual(BUDGET_MB << 20);
    expect(bytes).toBeGreaterThan((BUDGET_MB << 20) / 2);
    const loud = await logs("loud", "--grep", "^ready$");
    expect([loud.code, linesOf(loud.stdout).length]).toEqual([0, 1]);
    expect(loud.stderr).toMatch(/node host-1: lines of loud up to \S+ were dropped.*its share/);
    const quiet = await logs("shop_web", "--grep", "up \\d+");
    expect([linesOf(quiet.stdout).length, quiet.stderr]).toEqual([DEPLOYS, ""]);
  });

  test("a node that is off costs its own lines, a warning and the exit code", async () => {
    docker20.cut();
    try {
      // First the managers take the node for ready, and then they know that it is down.
      for (const reason of ["it does not answer", "it is down"]) {
        const { code, stdout, stderr } = await logs("shop", "--grep", "up 1\\.");
        expect([code, linesOf(stdout).length]).toEqual([4, 3]);
        expect(stderr).toContain(`warning: node host-2: ${reason}, so its lines are missing`);
        await eventually("the node is down", WAIT_MS, async () => {
          return (await manager.api("/nodes/host-2")).Status.State === "down";
        });
      }
    } finally {
      docker20.heal();
      await allReady();
    }
  });

  test("a full disk blocks no removal, and the search says what was not kept", async () => {
    const folder = join(podman.plan.dataRoot, "logs");
    await podman.runOk("mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", folder);
    try {
      await podman.run("sh", "-c", `cat /dev/zero > ${folder}/filler`);
      await create("unlucky", podman, "echo lost");
      await remove("unlucky", podman);
      const { stdout, stderr } = await logs("unlucky", "--since", "1h");
      expect(stdout).toBe("");
      expect(stderr).toMatch(/lines of unlucky\.1 \(task \w+\) could not be kept: .*no space/);
    } finally {
      await podman.runOk("umount", folder);
    }
  });

  test("a damaged log of the engine blocks no removal, and its first lines are kept", async () => {
    await create("torn", manager, "echo before");
    const [id] = await containersOn(manager);
    const path = await manager.engine("inspect", "-f", "{{.LogPath}}", id);
    await manager.runOk("sh", "-c", `printf '\\0\\0 no JSON\\n' >> ${path}`);
    await remove("torn", manager);
    // Docker 28 ends a damaged log without an error, so the search has no warning to give.
    expect((await logs("torn", "--raw")).stdout).toBe("before\nready\n");
  });

  test("kill -9 during a copy loses and doubles no line, and damage costs one part", async () => {
    const count = 250_000;
    await create("counter", docker20, `seq ${count}`);
    const task = await taskOf("counter");
    const removed = manager.dockerOk("service", "rm", "counter");
    const deadline = Date.now() + WAIT_MS;
    while (keptFiles(docker20, task).length === 0 && Date.now() < deadline) await sleep(5);
    await docker20.crash();
    await removed;
    expect(keptFiles(docker20, `${task}.json`)).toEqual([]);
    await docker20.start();
    await emptied(docker20);
    await allReady();
    const all = Array.from({ length: count }, (_, at) => `${at + 1}\n`).join("");
    const whole = await logs("counter", "--raw");
    expect([whole.code, whole.stderr, whole.stdout === `${all}ready\n`]).toEqual([0, "", true]);

    truncateSync(keptFiles(docker20, `${task}.1.gz`)[0], 1000);
    const { code, stdout, stderr } = await logs("counter", "--raw", "--grep", `^(1|${count})$`);
    expect([code, stdout]).toEqual([4, `1\n${count}\n`]);
    expect(stderr).toMatch(/lines of counter\.1 \(task \w+\) from \S+ to \S+ can't be read/);
  });

  test("a search that takes for ever delays no skepd, and Ctrl-C ends it on all nodes", async () => {
    const searchers = () => [manager, processes].flatMap((host) => host.childPids("search/main"));
    await create("noise", processes, "head -c 3000000 /dev/urandom | base64");
    const slow = [30, 31, 32, 33].map((gap) => `[A-M].{${gap}}[a-m].{30}\\s`).join("|");
    const words = [
      SKEP,
      "-H",
      manager.host,
      "logs",
      "loud",
      "noise",
      "--grep",
      `(\\w+\\+?)+\\s|${slow}`,
    ];
    const client = spawn(process.execPath, words, { stdio: "ignore" });
    const ended = once(client, "exit");
    try {
      await eventually("both nodes search", WAIT_MS, () => searchers().length === 2);
      // However fast the machine is, this search now outlasts every limit on silence.
      for (const pid of searchers()) process.kill(pid, "SIGSTOP");
      for (let second = 0; second < 16; second++) {
        const states = (await manager.api("/nodes")).map(({ Status }) => Status.State);
        expect(states).toEqual(hosts.nodes.map(() => "ready"));
        await sleep(1000);
      }
      expect((await logs("noise", "--grep", "^ready$")).stdout).toContain("ready");
      expect(searchers()).toHaveLength(2);
    } finally {
      client.kill("SIGINT");
    }
    expect((await ended)[0]).toBe(130);
    await eventually("no node searches", 20_000, () => searchers().length === 0);
    await remove("noise", processes);
  });

  test("a service that ships its log elsewhere is still searched", async () => {
    const receive = `require("dgram").createSocket("udp4").on("message", (line) => {
      if (/shipped\\.1.*paid/.test(line)) process.exit(0);
    }).bind(5514, "127.0.0.1"); setTimeout(() => process.exit(1), ${WAIT_MS})`;
    const received = manager.run(process.execPath, "-e", receive);
    const options = ["syslog-address=udp://127.0.0.1:5514", "tag={{.Name}}"];
    const driver = ["--log-driver=syslog", ...options.map((one) => `--log-opt=${one}`)];
    await create("shipped", manager, "sleep 3; echo paid", ...driver);
    expect((await received).code).toBe(0);
    await remove("shipped", manager);
    expect(await logs("shipped", "--raw")).toMatchObject({ code: 0, stdout: "paid\nready\n" });
  });

  test("a node that leaves deletes its kept logs", async () => {
    expect(keptFiles(processes)).not.toEqual([]);
    const { NodeID } = (await processes.api("/info")).Swarm;
    await processes.dockerOk("swarm", "leave");
    expect(keptFiles(processes)).toEqual([]);
    await manager.dockerOk("node", "rm", "--force", NodeID);
  });
});
