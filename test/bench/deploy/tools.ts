/** The same site with three replicas, as each tool deploys it from a laptop. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Hosts, HostsOptions } from "../../lib/hosts.ts";
import { startHostsRegistry } from "../../lib/registry.ts";
import { buildRelease, LAST_RELEASE, type Release, releaseProgram } from "../../lib/release.ts";
import { Desk } from "./desk.ts";

export interface Site {
  readonly desk: Desk;
  readonly urls: readonly string[];
  /** Builds, deploys and waits. */
  readonly up: string;
  readonly status: string;
  readonly logs: string;
}

export interface Tool {
  hosts(): Promise<HostsOptions>;
  prepare(hosts: Hosts, roundTripMs: number): Promise<Site>;
}

const DOCKERFILE = "FROM skep-test/busybox\nCOPY page /www/page\n";

/** The image's httpd ends on SIGTERM. */
const WEB = {
  build: ".",
  command: ["httpd", "-f", "-p", "8080", "-h", "/www"],
  healthcheck: { test: ["CMD", "wget", "-qO-", "http://127.0.0.1:8080/page"], interval: "30s" },
  ports: ["8080:8080"],
  deploy: { replicas: 3 },
};

export function writeProject(desk: Desk, differences: object = {}): void {
  desk.write("Dockerfile", DOCKERFILE);
  desk.write("compose.yaml", JSON.stringify({ services: { web: { ...WEB, ...differences } } }));
}

const onEach = ({ nodes }: Hosts): string[] =>
  nodes.map(({ address }) => `http://${address}:8080/page`);

function skep(differences: object, release?: Release): Tool {
  return {
    hosts: async () => ({ count: 3, program: release && (await releaseProgram(release)) }),
    async prepare(hosts, roundTripMs) {
      const [desk] = await Promise.all([Desk.start(hosts, roundTripMs), hosts.init()]);
      writeProject(desk, differences);
      const program = release ? await copyRelease(release, hosts) : "skep";
      const [up, status, logs] = ["up", "status", "logs shop"].map((one) => `${program} ${one}`);
      return { desk, urls: onEach(hosts), up, status, logs };
    },
  };
}

/** The laptop sees the hosts' folder, but not the cache. Returns the release's `skep`. */
async function copyRelease(release: Release, hosts: Hosts): Promise<string> {
  const copy = join(hosts.folder, "release");
  await hosts.first.runOk("cp", "-a", await buildRelease(release), copy);
  return `${process.execPath} ${copy}/cli/bin/skep.js`;
}

/** Compose has one host, so each replica gets a port. */
const compose: Tool = {
  hosts: async () => ({ count: 1, orchestrator: "swarm" }),
  async prepare(hosts, roundTripMs) {
    const desk = await Desk.start(hosts, roundTripMs);
    writeProject(desk, { ports: ["8080-8082:8080"] });
    return {
      desk,
      urls: [8080, 8081, 8082].map((port) => `http://${hosts.first.address}:${port}/page`),
      up: "docker compose up --detach --build --wait",
      status: "docker compose ps",
      logs: "docker compose logs",
    };
  },
};

/** Swarm's routing mesh needs IPVS, which the kernel may lack. So each host publishes its own replica. */
const swarm: Tool = {
  hosts: async () => ({ count: 3, orchestrator: "swarm" }),
  async prepare(hosts, roundTripMs) {
    const [desk, registry] = await Promise.all([
      Desk.start(hosts, roundTripMs),
      startHostsRegistry(hosts),
      hosts.init(),
    ]);
    const login = "/root/.docker/config.json";
    desk.laptop.write(login, readFileSync(hosts.first.file(login), "utf8"));
    writeProject(desk, {
      image: `${registry.address}/shop-web`,
      ports: [{ target: 8080, published: 8080, mode: "host" }],
      deploy: { ...WEB.deploy, endpoint_mode: "dnsrr" },
    });
    const deploy = "docker stack deploy -c compose.yaml --with-registry-auth --detach=false shop";
    return {
      desk,
      urls: onEach(hosts),
      up: `docker compose build && docker compose push && ${deploy}`,
      status: "docker service ls",
      logs: "docker service logs shop_web",
    };
  },
};

/** A site with routes has this order by default. One with only a published port must ask for it. */
const START_FIRST = { deploy: { ...WEB.deploy, update_config: { order: "start-first" } } };

export const TOOLS = {
  skep: skep({}),
  "start-first": skep(START_FIRST),
  [LAST_RELEASE]: skep({}, LAST_RELEASE),
  compose,
  swarm,
};
