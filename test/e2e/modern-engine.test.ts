/** First steps on a swarm of current Docker and Podman. */

import { writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packageFile } from "../../shared/node/package-file.ts";
import { BUSYBOX_IMAGE, WEB_IMAGE } from "../lib/engine.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { LONG } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { eventually } from "../lib/wait.ts";

const SKEP = packageFile("cli/bin/skep.js");
const BOUND_MS = 60_000;
const WHO = "/cgi-bin/whoami";
/** A container's host name is this many digits of its id. */
const SHORT_ID = 12;

const card = (name: string, ...indexes: readonly number[]): object => ({
  name,
  containerEdits: {
    deviceNodes: indexes.map((index) => ({ path: `/dev/card${index}`, hostPath: "/dev/null" })),
  },
});
/** Two stand-ins for GPUs, under the names that NVIDIA's tool would give them. */
const CDI_SPEC = {
  cdiVersion: "0.6.0",
  kind: "skep.test/gpu",
  devices: [card("0", 0), card("1", 1), card("GPU-aa", 0), card("GPU-bb", 1), card("all", 0, 1)],
};

describe.skipIf(unavailable(...HOSTS_NEED))("current engines", { timeout: 4 * BOUND_MS }, () => {
  let hosts: Hosts;
  let swarm: (...args: string[]) => Promise<string>;

  beforeAll(async () => {
    hosts = await startHosts({ count: 3, engine: ["docker-28", "docker-28", "podman"] });
    hosts.image();
    await hosts.node(1).runOk("mkdir", "-p", "/etc/cdi");
    writeFileSync(hosts.node(1).file("/etc/cdi/gpu.json"), JSON.stringify(CDI_SPEC));
    await hosts.init();
    swarm = (...args) => hosts.first.dockerOk(...args);
    for (const name of ["front", "back"]) {
      await swarm("network", "create", "-d", "overlay", "--attachable", name);
    }
    const create = ["service", "create", "--detach", "--no-resolve-image", "--quiet"];
    const both = ["--mode", "global", "--network", "front", "--network", "back"];
    const health = ["--health-cmd", "true", "--health-interval", "1s"];
    await swarm(...create, "--name", "web", "-p", "8000:8080", ...both, ...health, WEB_IMAGE);
    await swarm(...create, "--name", "probe", ...both, BUSYBOX_IMAGE, "sleep", "1000000");
    for (const service of ["web", "probe"]) {
      await eventually(`${service} runs everywhere`, BOUND_MS, async () => {
        const states = await swarm("service", "ps", service, "--format", "{{.CurrentState}}");
        return states.split("\n").filter((state) => state.startsWith("Running")).length === 3;
      });
    }
  }, 600_000);
  afterAll(() => hosts?.stop());

  const containerOf = async (host: Host, service: string): Promise<string> => {
    const label = `label=com.docker.swarm.service.name=${service}`;
    const ids = await host.dockerOk("ps", "-q", "--no-trunc", "--filter", label);
    return (ids.split("\n")[0] ?? "").slice(0, SHORT_ID);
  };

  async function allAnswer(what: string, ask: () => Promise<string>): Promise<void> {
    const wanted = await Promise.all(hosts.nodes.map((host) => containerOf(host, "web")));
    const seen = new Set<string>();
    await eventually(`${what}: ${wanted.join(", ")} answer`, BOUND_MS, async () => {
      seen.add(await ask());
      return wanted.every((name) => seen.has(name));
    });
  }

  const wget = (name: string): readonly string[] => ["wget", "-T", "5", "-qO-", name];

  test("a published port reaches every task, on every node, over IPv4 and IPv6", async () => {
    for (const host of hosts.nodes) {
      for (const at of [host.address, `[${host.address6}]`]) {
        const url = `http://${at}:8000${WHO}`;
        await allAnswer(url, () => hosts.client.curl(url));
      }
    }
  });

  test("services reach each other across hosts on each of their networks", LONG, async () => {
    for (const host of hosts.nodes) {
      const probe = await containerOf(host, "probe");
      for (const network of ["front", "back"]) {
        const url = `http://tasks.web.${network}:8080${WHO}`;
        await allAnswer(`${url} from ${host.name}`, () =>
          host.dockerOk("exec", probe, ...wget(url)),
        );
      }
    }
  });

  test("`skep forward` reaches a port on a task's own loopback, on every engine", async () => {
    const serve = "mkdir /w; hostname >/w/name; httpd -p 127.0.0.1:81 -h /w";
    const tasks = (await swarm("service", "ps", "-q", "--no-trunc", "probe")).split("\n");
    const skep = `${process.execPath} ${SKEP} -H ${hosts.first.host}`;
    const answers: string[] = [];
    for (const [index, task] of tasks.entries()) {
      await hosts.first.runOk("sh", "-c", `${skep} exec ${task} -- sh -c '${serve}'`);
      const ask = `curl -s --retry 30 --retry-delay 1 --retry-connrefused 127.0.0.1:910${index}/name`;
      const both = `${skep} forward ${task} 910${index}:81 >/dev/null & ${ask}; kill $!; wait`;
      answers.push(await hosts.first.runOk("sh", "-c", both));
    }
    const wanted = await Promise.all(hosts.nodes.map((host) => containerOf(host, "probe")));
    expect(answers.sort()).toEqual(wanted.sort());
  });

  test("other nodes find a container that was connected to a second network", LONG, async () => {
    const [first, second] = [hosts.node(0), hosts.node(1)];
    await second.dockerOk("run", "-d", "--name", "late", "--network", "front", WEB_IMAGE);
    await second.dockerOk("network", "connect", "back", "late");
    const name = await second.dockerOk("inspect", "-f", "{{.Config.Hostname}}", "late");
    for (const network of ["front", "back"]) {
      await eventually(`late answers on ${network}`, BOUND_MS, async () => {
        const url = `http://late.${network}:8080${WHO}`;
        const answer = await first.dockerOk(
          "exec",
          await containerOf(first, "probe"),
          ...wget(url),
        );
        return answer === name;
      });
    }
    await second.dockerOk("rm", "-f", "late");
  });

  test("a container also resolves names on the engine's own networks", LONG, async () => {
    const host = hosts.node(1);
    await host.dockerOk("network", "create", "shop_default");
    const db = ["run", "-d", "--name", "shop-db-1", "--network", "shop_default"];
    await host.dockerOk(...db, "--network-alias", "db", WEB_IMAGE);
    const app = ["run", "-d", "--name", "shop-app-1", "--network", "front", BUSYBOX_IMAGE];
    await host.dockerOk(...app, "sleep", "1000000");
    await host.dockerOk("network", "connect", "shop_default", "shop-app-1");
    for (const name of ["db", "web"]) {
      await eventually(`${name} is found`, BOUND_MS, () =>
        host.dockerOk("exec", "shop-app-1", ...wget(`http://${name}:8080${WHO}`)),
      );
    }
    await host.dockerOk("rm", "-f", "shop-db-1", "shop-app-1");
    await host.dockerOk("network", "rm", "shop_default");
  });

  test("a container can get more aliases before its first start", async () => {
    const [first, second] = [hosts.node(0), hosts.node(1)];
    await second.dockerOk("create", "--name", "fresh", "--network", "front", WEB_IMAGE);
    await second.dockerOk("network", "connect", "--alias", "nick", "front", "fresh");
    await second.dockerOk("start", "fresh");
    await eventually("nick answers", BOUND_MS, async () => {
      const probe = await containerOf(first, "probe");
      return first.dockerOk("exec", probe, ...wget(`http://nick:8080${WHO}`));
    });
    await second.dockerOk("rm", "-f", "fresh");
  });

  test("three tasks on two GPUs: two see one card each, and the third waits", async () => {
    const flags = ["--replicas", "3", "--generic-resource", "gpu=1", "--init"];
    const labels = ["--label", "skep.device=/dev/zero:/dev/stick", "--label", "skep.shm-size=1m"];
    const create = ["service", "create", "--detach", "--no-resolve-image", "--name", "train"];
    await swarm(...create, ...flags, ...labels, BUSYBOX_IMAGE, "sleep", "1000000");
    await eventually("two tasks run, and one waits", BOUND_MS, async () => {
      const states = await swarm("service", "ps", "--no-trunc", "train");
      return (
        states.match(/Running +Running/g)?.length === 2 && states.includes("insufficient resources")
      );
    });
    const host = hosts.node(1);
    const ids = (await host.engine("ps", "-q", "--filter", "name=train")).split("\n");
    const look = "echo /dev/card* /dev/stick* $(df /dev/shm | awk 'END { print $2 }')";
    const seen = await Promise.all(ids.map((id) => host.engine("exec", id, "sh", "-c", look)));
    expect(seen.sort()).toEqual(["/dev/card0 /dev/stick 1024", "/dev/card1 /dev/stick 1024"]);
    await swarm("service", "rm", "train");
  });

  test("an attachable network can be removed right after its last container", async () => {
    await swarm("network", "create", "-d", "overlay", "--attachable", "brief");
    await swarm("run", "-d", "--name", "guest", "--network", "brief", WEB_IMAGE);
    await swarm("rm", "-f", "guest");
    await swarm("network", "rm", "brief");
  });
});
