/**
 * Tests every feature with each engine that other end-to-end tests lack, as docs/reference/compatibility.md
 * promises. `UPDATE=1` also tries their engine, and rewrites the page's table.
 */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { BUSYBOX_IMAGE, WEB_IMAGE } from "../lib/engine.ts";
import { CACHE } from "../lib/hosts/debian.ts";
import { DOCKER_29, type EngineName } from "../lib/hosts/engines.ts";
import { HOSTS_NEED, type Host, type Hosts, startHosts } from "../lib/hosts.ts";
import { longIf } from "../lib/later.ts";
import { unavailable } from "../lib/machine.ts";
import { readMatrix, withMatrix } from "../lib/matrix.ts";
import { eventually } from "../lib/wait.ts";

const DOCUMENT = fileURLToPath(new URL("../../docs/reference/compatibility.md", import.meta.url));
const ENGINES: Readonly<Record<string, EngineName>> = {
  "Docker 29": "docker-29",
  "Docker 28": "docker-28",
  "Docker 20.10": "docker-20",
  "Podman 5": "podman",
};
const WAIT_MS = 30_000;
const CREATE = ["service", "create", "--detach", "--quiet", "--no-resolve-image"];
/** `/cgi-bin/client` returns the client's address. */
const SERVE = [
  "printf '#!/bin/sh\\nprintf \"Content-Type: text/plain\\\\n\\\\n\";echo $REMOTE_ADDR'",
  "> /www/cgi-bin/client && chmod +x /www/cgi-bin/client",
  "&& exec httpd -f -p [::]:8080 -h /www",
].join(" ");

/** `web` runs on the first host, `probe` on the second, both on `net`. */
class World {
  readonly hosts: Hosts;

  constructor(hosts: Hosts) {
    this.hosts = hosts;
  }

  get first(): Host {
    return this.hosts.first;
  }

  get second(): Host {
    return this.hosts.node(1);
  }

  docker(...args: readonly string[]): Promise<string> {
    return this.first.dockerOk(...args);
  }

  async prepare(): Promise<void> {
    this.hosts.image();
    await this.hosts.init();
    await this.docker("network", "create", "-d", "overlay", "--attachable", "net");
    const at = (host: Host): string[] => ["--constraint", `node.hostname==${host.name}`];
    const web = ["--name", "web", "--network", "net", "-p", "8000:8080", ...at(this.first)];
    await this.docker(...CREATE, ...web, WEB_IMAGE, "sh", "-c", SERVE);
    await this.sleeper("probe", "--network", "net", ...at(this.second));
    await this.runs("web", 1);
  }

  async sleeper(name: string, ...flags: readonly string[]): Promise<void> {
    const quick = ["--name", name, "--stop-signal", "SIGKILL", ...flags];
    await this.docker(...CREATE, ...quick, BUSYBOX_IMAGE, "sleep", "1000000");
    await this.runs(name, 1);
  }

  async runs(service: string, count: number): Promise<void> {
    await eventually(`${service} runs ${count} times`, WAIT_MS, async () => {
      const format = ["--format", "{{.CurrentState}} {{.Error}}"];
      const states = await this.docker("service", "ps", service, ...format);
      const running = states.split("\n").filter((state) => state.startsWith("Running"));
      if (running.length !== count) throw new Error(states);
      return true;
    });
  }

  /** In the service's only container, on either host. */
  async inside(service: string, command: string): Promise<string> {
    const filter = ["--filter", `label=com.docker.swarm.service.name=${service}`];
    for (const host of this.hosts.nodes) {
      const [id = ""] = (await host.engine("ps", "-q", ...filter)).split("\n");
      if (id !== "") return host.dockerOk("exec", id, "sh", "-c", command);
    }
    throw new Error(`${service} has no container`);
  }

  remove(service: string): Promise<string> {
    return this.docker("service", "rm", service);
  }
}

const FEATURES: Readonly<Record<string, (world: World) => Promise<unknown>>> = {
  "services: create, scale, update, roll back, remove": async (world) => {
    await world.sleeper("app", "--update-monitor", "500ms", "--rollback-monitor", "500ms");
    await world.docker("service", "scale", "--detach=false", "app=3");
    await world.docker("service", "update", "--quiet", "--env-add", "A=1", "app");
    await world.docker("service", "rollback", "--quiet", "app");
    await world.runs("app", 3);
    await world.remove("app");
  },
  jobs: async (world) => {
    const job = ["--name", "job", "--mode", "replicated-job", "--restart-condition", "none"];
    await world.docker(...CREATE, ...job, BUSYBOX_IMAGE, "true");
    await eventually("the job is done", WAIT_MS, async () =>
      (await world.docker("service", "ps", "job", "--format", "{{.CurrentState}}")).startsWith(
        "Complete",
      ),
    );
    await world.remove("job");
  },
  "published ports, on every node, with the client's own address": async (world) => {
    const { client, nodes } = world.hosts;
    for (const { address, address6 } of nodes) {
      await answers(client, `http://${address}:8000/cgi-bin/client`, client.address);
      await answers(client, `http://[${address6}]:8000/cgi-bin/client`, client.address6);
    }
  },
  "names and virtual addresses across nodes": async (world) => {
    await eventually("web is found by its name", WAIT_MS, async () => {
      const page = await world.inside("probe", "wget -T 2 -q -O - http://web:8080/");
      return page === "skep";
    });
    // The engine knows a neighbour's host name, and gets a container's first query.
    const beside = ["--network", "net", "--constraint", `node.hostname==${world.second.name}`];
    await world.sleeper("named", "--hostname", "api", ...beside);
    const early = ["--name", "early", "--stop-signal", "SIGKILL", ...beside, BUSYBOX_IMAGE];
    const ask = "nslookup -type=a api > /first; sleep 1000000";
    await world.docker(...CREATE, ...early, "sh", "-c", ask);
    const format = "{{(index .Endpoint.VirtualIPs 0).Addr}}";
    const [address] = (await world.docker("service", "inspect", "-f", format, "named")).split("/");
    await eventually("the first answer is the virtual address", WAIT_MS, async () => {
      expect((await world.inside("early", "cat /first")).split(/\s/)).toContain(address);
      return true;
    });
    await world.docker("service", "rm", "named", "early");
  },
  "docker run and network connect on a cluster's network": async (world) => {
    const ask = ["sh", "-c", "wget -T 5 -q -O - http://web:8080/"];
    const run = ["run", "--rm", "--network", "net", BUSYBOX_IMAGE, ...ask];
    expect(await world.second.dockerOk(...run)).toBe("skep");
    await world.second.dockerOk("run", "-d", "--name", "late", BUSYBOX_IMAGE, "sleep", "100000");
    await world.second.dockerOk("network", "connect", "net", "late");
    await eventually("the container that was connected is answered", WAIT_MS, async () => {
      return (await world.second.dockerOk("exec", "late", ...ask)) === "skep";
    });
    await world.second.dockerOk("kill", "late");
    await world.second.dockerOk("rm", "-f", "late");
  },
  "docker run that connects to a virtual address at once": async (world) => {
    const format = "{{(index .Endpoint.VirtualIPs 1).Addr}}";
    const [address] = (await world.docker("service", "inspect", "-f", format, "web")).split("/");
    const ask = ["wget", "-T", "5", "-q", "-O", "-", `http://${address}:8080/`];
    const run = ["run", "--rm", "--network", "net", BUSYBOX_IMAGE, ...ask];
    expect(await world.second.dockerOk(...run)).toBe("skep");
  },
  "encrypted networks": async (world) => {
    await world.docker("network", "create", "-d", "overlay", "--opt", "encrypted", "secret");
    const both = ["--name", "both", "--mode", "global", "--network", "secret"];
    const hostname = ["--hostname", "{{.Node.Hostname}}"];
    await world.docker(...CREATE, ...both, ...hostname, WEB_IMAGE);
    await world.runs("both", 2);
    const seen = new Set<string>();
    await eventually("both tasks answer", WAIT_MS, async () => {
      const ask = "wget -T 2 -q -O - http://both:8080/cgi-bin/whoami";
      seen.add(await world.inside("both", ask));
      return world.hosts.nodes.every(({ name }) => seen.has(name));
    });
    await world.remove("both");
  },
  "secrets and configs": async (world) => {
    const file = join(world.hosts.folder, "words");
    writeFileSync(file, "hidden\n");
    await world.docker("secret", "create", "words", file);
    await world.docker("config", "create", "words", file);
    await world.sleeper("reader", "--secret", "words", "--config", "source=words,target=/words");
    expect(await world.inside("reader", "cat /run/secrets/words /words")).toBe("hidden\nhidden");
    await world.remove("reader");
  },
  "health checks": async (world) => {
    const health = ["--health-cmd", "test -e /ill && exit 1 || exit 0", "--health-retries", "1"];
    await world.sleeper("well", ...health, "--health-interval", "500ms");
    await world.inside("well", "touch /ill");
    await eventually("the unhealthy task is replaced", WAIT_MS, async () =>
      (
        await world.docker("service", "ps", "--no-trunc", "well", "--format", "{{.Error}}")
      ).includes("unhealthy"),
    );
    await world.remove("well");
  },
  "limits of memory and processors": async (world) => {
    await world.sleeper("small", "--limit-memory", "32m", "--limit-cpu", "0.5");
    const limit = "cat /sys/fs/cgroup/memory.max /sys/fs/cgroup/memory/memory.limit_in_bytes";
    expect(await world.inside("small", `${limit} 2>/dev/null || true`)).toBe(String(32 * 2 ** 20));
    const quota = "cat /sys/fs/cgroup/cpu.max /sys/fs/cgroup/cpu/cpu.cfs_quota_us";
    // Microseconds in each 100 ms.
    expect(await world.inside("small", `${quota} 2>/dev/null || true`)).toMatch(
      /^50000( 100000)?$/,
    );
    await world.remove("small");
  },
  "volumes, bind mounts and tmpfs": async (world) => {
    const mounts = ["volume,source=kept,target=/kept", "bind,source=/etc,target=/host"];
    const flags = [...mounts, "tmpfs,target=/memory"].flatMap((one) => ["--mount", `type=${one}`]);
    await world.sleeper("mounted", ...flags);
    await world.inside("mounted", "touch /kept/a /memory/b && test -e /host/hostname");
    await world.remove("mounted");
  },
  "logs of a service, exec, events": async (world) => {
    await world.inside("web", "echo said > /proc/1/fd/1");
    await eventually("the line is there", WAIT_MS, async () =>
      (await world.docker("service", "logs", "--raw", "web")).includes("said"),
    );
    const until = ["--since", "10m", "--until", "0s", "--filter", "type=service"];
    expect(await world.docker("events", ...until)).toContain("service create");
  },
  "exec, logs and cp of a task on another node": async (world) => {
    await world.docker(
      "exec",
      "probe.1",
      "sh",
      "-c",
      "echo said > /proc/1/fd/1; echo kept > /kept",
    );
    expect(await world.docker("logs", "probe.1")).toBe("said");
    await world.docker("cp", "probe.1:/kept", join(world.hosts.folder, "kept"));
    expect(readFileSync(join(world.hosts.folder, "kept"), "utf8")).toBe("kept\n");
    // The client gives the command a terminal of its own size.
    const exec = `docker -H ${world.first.host} exec -it probe.1 sh -c 'sleep 1; stty size; exit 5'`;
    const typed = `stty rows 33 cols 99; ${exec}`;
    const { code, stdout } = await world.first.run("script", "-qec", typed, "/dev/null");
    expect([code, stdout.includes("33 99")]).toEqual([5, true]);
  },
  "docker build": async (world) => {
    const context = writeContext(world, "built");
    await world.docker("build", "--network", "none", "-t", "skep-test/built", context);
    expect(await world.docker("run", "--rm", "skep-test/built", "cat", "/built")).toBe("built");
  },
  "DOCKER_BUILDKIT=0 docker build": async (world) => {
    const context = writeContext(world, "classic");
    const build = ["build", "--network", "none", "-t", "skep-test/classic", context];
    await world.first.runOk("env", "DOCKER_BUILDKIT=0", "docker", "-H", world.first.host, ...build);
    const run = ["run", "--rm", "skep-test/classic", "cat", "/built"];
    expect(await world.docker(...run)).toBe("classic");
  },
  "docker stack deploy": async (world) => {
    const file = join(world.hosts.folder, "stack.yml");
    const service = `{ image: "${BUSYBOX_IMAGE}", command: sleep 1000000, stop_signal: SIGKILL }`;
    writeFileSync(file, `version: "3.8"\nservices:\n  one: ${service}\n  two: ${service}\n`);
    const flags = ["--resolve-image", "never", "-c", file];
    await world.docker("stack", "deploy", ...flags, "pair");
    for (const name of ["one", "two"]) await world.runs(`pair_${name}`, 1);
    await world.docker("stack", "rm", "pair");
  },
  "docker compose": async (world) => {
    const file = join(world.hosts.folder, "compose.yml");
    const service = `{ image: "${BUSYBOX_IMAGE}", command: sleep 1000000, stop_signal: SIGKILL }`;
    writeFileSync(file, `name: composed\nservices:\n  db: ${service}\n  app: ${service}\n`);
    const compose = ["compose", "-f", file];
    await world.docker(...compose, "up", "--detach");
    const find = ["exec", "-T", "app", "nslookup", "db"];
    expect(await world.docker(...compose, ...find)).toContain("Address");
    await world.docker(...compose, "down");
  },
  "a restart of the engine": async (world) => {
    const there = ["--constraint", `node.hostname==${world.second.name}`];
    const restart = ["--restart-condition", "on-failure", "--restart-delay", "0s"];
    // The slow one keeps the engine up while skepd inspects the other.
    for (const [name, seconds] of Object.entries({ quick: 0, slow: 1 })) {
      const willing = `trap 'sleep ${seconds}; exit 0' TERM; while :; do sleep 0.1; done`;
      const flags = ["--name", name, ...there, ...restart];
      await world.docker(...CREATE, ...flags, BUSYBOX_IMAGE, "sh", "-c", willing);
    }
    for (const name of ["quick", "slow"]) await world.runs(name, 1);
    await world.second.stopEngine();
    await world.second.startEngine();
    for (const name of ["quick", "slow"]) {
      await eventually(`${name} runs again`, WAIT_MS, () => world.inside(name, "echo yes"));
      await world.remove(name);
    }
    await eventually("its task runs again", WAIT_MS, async () => {
      return (await world.inside("probe", "wget -T 2 -q -O - http://web:8080/")) === "skep";
    });
  },
  "a reboot": async (world) => {
    await world.second.reboot();
    await eventually("its task runs again", WAIT_MS, async () => {
      return (await world.inside("probe", "wget -T 2 -q -O - http://web:8080/")) === "skep";
    });
  },
  "swarm leave takes networks and containers along": async (world) => {
    await world.second.dockerOk("swarm", "leave");
    await eventually("nothing is left", WAIT_MS, async () => {
      const left = [
        await world.second.engine("ps", "-aq"),
        await world.second.runOk("sh", "-c", "ip -br link | grep '^sk' || true"),
      ].join("\n");
      if (left.trim() !== "") throw new Error(left);
      return true;
    });
  },
};

function writeContext({ hosts }: World, word: string): string {
  const context = join(hosts.folder, word);
  mkdirSync(context);
  writeFileSync(join(context, "Dockerfile"), `FROM ${BUSYBOX_IMAGE}\nRUN echo ${word} > /built\n`);
  return context;
}

const documented = readMatrix(readFileSync(DOCUMENT, "utf8"));
const update = process.env["UPDATE"] === "1";
const found: Record<string, Record<string, boolean>> = {};

function isTried(engine: EngineName): boolean {
  if (engine === "docker-29") return existsSync(join(CACHE, DOCKER_29));
  // All other tests use Docker 28.
  return update || engine !== "docker-28";
}

const tried = Object.entries(ENGINES).filter(([, engine]) => isTried(engine));

for (const [title, engine] of tried) {
  // CI keeps the oldest engine. Podman also takes part in the tests of images and current engines.
  const options = longIf(engine === "podman" && !update);
  describe.skipIf(unavailable(...HOSTS_NEED))(title, options, () => features(title, engine));
}

function features(title: string, engine: EngineName): void {
  let world: World;

  beforeAll(async () => {
    world = new World(await startHosts({ count: 2, engine }));
    const version = await world.first.engine("version", "--format", "{{.Server.Version}}");
    expect(version).toMatch(new RegExp(`^${title.split(" ")[1]}\\.`));
    await world.prepare();
  }, 600_000);
  afterAll(() => world?.hosts.stop());

  for (const [feature, use] of Object.entries(FEATURES)) {
    const works = documented[feature]?.[title] === true;
    // Known failures would only time out.
    test.skipIf(!works && !update)(feature, async () => {
      if (!update) return void (await use(world));
      found[feature] = { ...found[feature], [title]: await succeeds(use(world)) };
    });
  }
}

function succeeds(attempt: Promise<unknown>): Promise<boolean> {
  return attempt.then(
    () => true,
    (error: unknown) => {
      console.error(error);
      return false;
    },
  );
}

afterAll(() => {
  if (!update) return;
  const matrix = Object.fromEntries(
    Object.keys(FEATURES).map((feature) => [
      feature,
      Object.fromEntries(
        Object.keys(ENGINES).map((title) => [
          title,
          found[feature]?.[title] ?? documented[feature]?.[title] ?? false,
        ]),
      ),
    ]),
  );
  writeFileSync(DOCUMENT, withMatrix(readFileSync(DOCUMENT, "utf8"), matrix));
});

function answers(from: Hosts["client"], url: string, wanted: string): Promise<boolean> {
  return eventually(`${url} answers ${wanted}`, WAIT_MS, async () => {
    const page = (await from.curl(url)).replace("::ffff:", "").replace(/[[\]]/g, "");
    if (page !== wanted) throw new Error(page);
    return true;
  });
}
