/** Upgrades and downgrades a cluster under load, and refuses an upgrade that would skip a release. */
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { addressFlags, SKEPD, TestCluster, type TestNode } from "../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { buildHttpImage, HTTP_HEALTH, HTTP_IMAGE } from "../lib/http-image/image.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { releaseProgram, releaseUnavailable } from "../lib/release.ts";
import { askSteadily } from "../lib/requests/steady-requests.ts";
import { eventually } from "../lib/wait.ts";

const PREVIOUS = "0.7.0";
const REPLICAS = 6;
const READY_MS = 30_000;
const PAUSE_MS = 20;

const ASKING = "while sleep 0.2; do nslookup -type=a asker > /dev/null; echo $?; done";

const skipped = unavailable(...HOSTS_NEED) || releaseUnavailable(PREVIOUS);

describe.skipIf(skipped)(`rolling upgrade from ${PREVIOUS}`, { timeout: 400_000 }, () => {
  let hosts: Hosts;
  let release: string;

  beforeAll(async () => {
    release = await releaseProgram(PREVIOUS);
    hosts = await startHosts({ count: 4, managers: 3, program: release });
    buildHttpImage(hosts.nodes.map(({ engineAddress }) => engineAddress));
    await hosts.init();
    const create = ["service", "create", "--quiet", "--no-resolve-image", "--name", "web"];
    const rest = ["--replicas", String(REPLICAS), "-p", "8000:8080", "--update-monitor", "500ms"];
    await hosts.first.dockerOk(...create, ...rest, ...HTTP_HEALTH, HTTP_IMAGE);
    hosts.image();
    await hosts.first.dockerOk("network", "create", "--driver", "overlay", "named");
    const asker = ["--name=asker", "--network=named", "--constraint=node.role==worker", "--detach"];
    const command = [BUSYBOX_IMAGE, "sh", "-c", ASKING];
    await hosts.first.dockerOk("service", "create", "--no-resolve-image", ...asker, ...command);
    await eventually("the asker resolves", READY_MS, async () => (await lookups()).includes("0"));
    await holdConnection();
  }, 600_000);
  afterAll(() => hosts?.stop());

  /** A task keeps one connection to a virtual address of the ingress network, and logs its echoes. */
  async function holdConnection(): Promise<void> {
    const create = (name: string, host: Host, port: string, script: string): Promise<string> => {
      const flags = [`--name=${name}`, `--constraint=node.hostname==${host.name}`, "-p", port];
      const quickly = ["--quiet", "--no-resolve-image", "--update-monitor=500ms"];
      const command = [BUSYBOX_IMAGE, "sh", "-c", script];
      return hosts.first.dockerOk("service", "create", ...quickly, ...flags, ...command);
    };
    // The server accepts only one connection, so the client's retries can't hide a cut.
    await create("echo", hosts.first, "8007:7", "nc -l -p 7 -e cat; exec sleep 3600");
    const format = "--format={{(index .Endpoint.VirtualIPs 0).Addr}}";
    const [address] = (await hosts.first.dockerOk("service", "inspect", format, "echo")).split("/");
    const talk = `while sleep 0.2; do echo x; done | nc ${address} 7 2> /dev/null`;
    await create("holder", hosts.node(3), "8008:8", `while true; do ${talk}; done`);
    await eventually("the connection is open", READY_MS, async () => (await echoes()) > 1);
  }

  const echoes = async (): Promise<number> => (await logOf("holder")).length;

  /** Waits until skepd is ready, as `systemctl restart` does. */
  async function restart(host: Host, program: string): Promise<void> {
    await host.stop();
    host.program = program;
    await host.start();
    await eventually(`${host.name} is ready`, READY_MS, async () => {
      await host.api("/readyz");
      return true;
    });
  }

  /** The leader goes last, so that the lead passes from one version to the other. */
  async function replaceAll(program: string): Promise<void> {
    const leader = await hosts.leader();
    const others = hosts.nodes.filter((host) => host !== leader);
    for (const host of [...others, leader]) await restart(host, program);
  }

  const containers = async (): Promise<readonly string[]> =>
    await Promise.all(hosts.nodes.map((host) => host.engine("ps", "--no-trunc", "-q")));

  async function logOf(service: string): Promise<readonly string[]> {
    const worker = hosts.node(3);
    const container = await worker.engine("ps", "--quiet", "--filter", `name=${service}`);
    return (await worker.engine("logs", container)).split("\n");
  }

  /** The exit status of each lookup so far. */
  const lookups = (): Promise<readonly string[]> => logOf("asker");

  /** Writes at each manager; returns the names of the configs that were acknowledged. */
  async function writeSteadily(over: () => boolean): Promise<readonly string[]> {
    const written: string[] = [];
    const write = async (manager: Host): Promise<void> => {
      while (!over()) {
        const body = { Name: `${manager.name}-${performance.now()}`, Data: "eA==", Labels: {} };
        await manager.api("/configs/create", { method: "POST", body }).then(
          () => written.push(body.Name),
          () => {}, // its skepd is down or stopping
        );
        await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
      }
    };
    await Promise.all(hosts.nodes.filter(({ plan }) => plan.role === "manager").map(write));
    return written;
  }

  test.each([
    { name: "to this build", to: () => SKEPD },
    { name: "and back", to: () => release },
  ])("$name", async ({ to }) => {
    const before = await containers();
    const asked = (await lookups()).length;
    const urls = hosts.nodes.map(({ address }) => `http://${address}:8000/`);
    let over = false;
    const writing = writeSteadily(() => over);
    const { requests, failures } = await askSteadily(hosts.client, urls, () => replaceAll(to()));
    over = true;
    expect(failures).toEqual([]);
    expect(requests).toBeGreaterThan(100);
    const written = await writing;
    const kept = new Set(
      (await hosts.first.dockerOk("config", "ls", "--format", "{{.Name}}")).split("\n"),
    );
    expect(written.length).toBeGreaterThan(10);
    expect(written.filter((name) => !kept.has(name))).toEqual([]);
    await eventually("the holder's table follows the ingress network", READY_MS, async () => {
      const worker = hosts.node(3);
      const holder = await worker.engine("ps", "--quiet", "--filter", "name=holder");
      const pid = await worker.engine("inspect", "--format", "{{.State.Pid}}", holder);
      const list = ["nft", "list", "set", "inet", "skep", "all_v4"];
      const virtual = await worker.runOk("nsenter", `--net=/proc/${pid}/ns/net`, ...list);
      return !virtual.includes("elements");
    });
    const echoed = await echoes();
    await eventually("the connection goes on", READY_MS, async () => (await echoes()) > echoed + 3);
    expect(await containers()).toEqual(before);
    expect(await hosts.first.skepOk("info")).toMatch(/^Level: +7\b/m);
    const { length } = await lookups();
    await eventually("names resolve", READY_MS, async () =>
      (await lookups()).includes("0", length),
    );
    await eventually("the other build's name server has ended", READY_MS, async () => {
      // The servers of all releases have this word in their command line.
      const pattern = "agent/network/names/[m]ain.js";
      return (await hosts.node(3).run("pgrep", "-cf", pattern)).stdout.trim() === "1";
    });
    expect(new Set((await lookups()).slice(asked))).toEqual(new Set(["0"]));
  });
});

const lacksOlder = unavailable("docker") || releaseUnavailable("0.6.0", PREVIOUS);

describe.skipIf(lacksOlder)(
  "by hand, beside a node of 0.6.0",
  { ...LONG, timeout: 300_000 },
  () => {
    const STEP = `runs Skep 0.6.0, and Skep ${SKEP_VERSION} works only with 0.7.0 or later. Upgrade every node to 0.7.0 first`;
    const SOON_MS = 60_000;

    const install = async (node: TestNode, program: string): Promise<void> => {
      await node.stop();
      node.program = program;
      await node.start();
    };
    const tasksAt = (manager: TestNode): Promise<string> =>
      manager.dockerOk("service", "ps", "--format", "{{.ID}} {{.Node}} {{.DesiredState}}", "db");
    const shows = (manager: TestNode, line: string): Promise<boolean> =>
      eventually(line, SOON_MS, async () => {
        const format = "{{.Hostname}} {{.Status}} {{.SkepVersion}}";
        return (await manager.skepOk("node", "ls", "--format", format)).includes(line);
      });
    const refuses = (manager: TestNode, other: RegExp): Promise<boolean> =>
      eventually(`${manager.name} names the step`, SOON_MS, async () => {
        const error = await manager.dockerOk("info", "--format", "{{.Swarm.Error}}");
        return error.includes(STEP) && other.test(error);
      });

    /** A cluster of 0.6.0 whose worker has a task that could run anywhere. */
    async function oldCluster(managers: number) {
      const old = await releaseProgram("0.6.0");
      const cluster = await TestCluster.start({ managers, workers: 1, program: old });
      onTestFinished(() => cluster.stop());
      const { first } = cluster;
      const names = cluster.nodes.slice(0, managers).map(({ name }) => name);
      for (const name of names)
        await first.dockerOk("node", "update", "--availability=pause", name);
      const create = ["service", "create", "--quiet", "--no-resolve-image", "--name=db"];
      await first.dockerOk(...create, "--update-monitor=100ms", "host", "sleep", "1000");
      for (const name of names)
        await first.dockerOk("node", "update", "--availability=active", name);
      return { cluster, old, worker: cluster.named("worker-1"), tasks: await tasksAt(first) };
    }

    test("the only manager names the step, and its earlier package can be put back", async () => {
      const { cluster, old, tasks } = await oldCluster(1);
      const manager = cluster.first;
      expect(await manager.skep("service", "ls")).toMatchObject({
        code: 0,
        stderr: expect.stringContaining(STEP),
      });
      await install(manager, SKEPD);
      await refuses(manager, /worker-1 runs/);
      await install(manager, old);
      await shows(manager, "worker-1 Ready 0.6.0");
      expect(await tasksAt(manager)).toBe(tasks);
    });

    test("a follower names an old node, and under a leader of 0.7.0 an old worker", async () => {
      const { cluster, old, tasks } = await oldCluster(3);
      const managers = cluster.nodes.slice(0, 3);
      const follower = async (): Promise<TestNode> => {
        const leader = await cluster.leader();
        return managers.find((one) => one !== leader);
      };
      const early = await follower();
      await install(early, SKEPD);
      await refuses(early, /(manager|worker)-\d runs/);
      await install(early, old);
      await shows(early, `${early.name} Ready 0.6.0`);

      for (const manager of managers) {
        await install(manager, await releaseProgram(PREVIOUS));
        await shows(manager, `${manager.name} Ready ${PREVIOUS}`);
      }
      const late = await follower();
      await install(late, SKEPD);
      await refuses(late, /worker-1 runs/);
      expect(await tasksAt(managers.find((one) => one !== late))).toBe(tasks);
    });

    test("a stopped cluster's managers come back one by one, and then its worker", async () => {
      const { cluster, old, tasks } = await oldCluster(3);
      await Promise.all(cluster.nodes.map((node) => node.stop()));
      const [first, ...others] = cluster.nodes;
      await install(first, SKEPD);
      await eventually("it answers without a quorum", SOON_MS, () =>
        first.api("/skep/v1/raft/status"),
      );
      for (const node of others) {
        await install(node, SKEPD);
        await shows(first, `${node.name} Ready ${SKEP_VERSION}`);
      }
      expect(await tasksAt(first)).toBe(tasks);

      // Nobody has used a feature, but the leader has stored what 0.6.0 would misread.
      await install(first, old);
      await eventually("0.6.0 refuses the data", SOON_MS, () =>
        first.log().includes("uses feature level 7"),
      );
    });

    test("a node that comes back old is refused, keeps its task, and stops no manager", async () => {
      const { cluster, old, worker, tasks } = await oldCluster(1);
      const manager = cluster.first;
      await worker.stop();
      await install(manager, SKEPD);
      await shows(manager, `${manager.name} Ready ${SKEP_VERSION}`);
      await install(worker, old);
      const isRefused = (): Promise<boolean> =>
        eventually("the worker's status says why", SOON_MS, async () => {
          const format = "--format={{.Status.State}}: {{.Status.Message}}";
          const status = await manager.dockerOk("node", "inspect", format, worker.name);
          return status.startsWith("disconnected: it runs Skep 0.6.0, which is too old");
        });
      await isRefused();
      await install(manager, SKEPD);
      await isRefused();
      await install(worker, SKEPD);
      await shows(manager, `worker-1 Ready ${SKEP_VERSION}`);
      expect(await tasksAt(manager)).toBe(tasks);

      await worker.dockerOk("swarm", "leave");
      await install(worker, old);
      const token = await manager.dockerOk("swarm", "join-token", "--quiet", "worker");
      const join = [
        "swarm",
        "join",
        "--token",
        token,
        ...addressFlags(worker),
        manager.controlAddr,
      ];
      expect((await worker.docker(...join)).stderr).toContain(`this node ${STEP}`);
    });
  },
);
