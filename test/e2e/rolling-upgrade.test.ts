/** Upgrades and downgrades a cluster under load. */
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { SKEPD } from "../lib/cluster.ts";
import { BUSYBOX_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { buildHttpImage, HTTP_HEALTH, HTTP_IMAGE } from "../lib/http-image/image.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { releaseProgram, releaseUnavailable } from "../lib/release.ts";
import { askSteadily } from "../lib/requests/steady-requests.ts";
import { eventually } from "../lib/wait.ts";

/** The upgrade from 0.3.0 closes the ingress network under a connection. */
const RELEASES = [
  { from: "0.4.0", wasClosed: true, options: {} },
  { from: "0.3.0", wasClosed: false, options: LONG },
] as const;
const REPLICAS = 6;
const READY_MS = 30_000;
const PAUSE_MS = 20;

const ASKING = "while sleep 0.2; do nslookup -type=a asker > /dev/null; echo $?; done";

const skipped =
  unavailable(...HOSTS_NEED) || releaseUnavailable(...RELEASES.map(({ from }) => from));

for (const one of RELEASES) {
  const options = { timeout: 400_000, ...one.options };
  describe.skipIf(skipped)(`rolling upgrade from ${one.from}`, options, () => upgradeTests(one));
}

function upgradeTests({ from, wasClosed }: (typeof RELEASES)[number]): void {
  let hosts: Hosts;
  let release: string;

  beforeAll(async () => {
    release = await releaseProgram(from);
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
    { name: "to this build", to: () => SKEPD, isClosed: true },
    { name: "and back", to: () => release, isClosed: wasClosed },
  ])("$name", async ({ to, isClosed }) => {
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
      return virtual.includes("elements") !== isClosed;
    });
    const echoed = await echoes();
    await eventually("the connection goes on", READY_MS, async () => (await echoes()) > echoed + 3);
    expect(await containers()).toEqual(before);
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
}
