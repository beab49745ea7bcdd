/** Fills a Docker Swarm with what its users have. README.md lists the services. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { WEB_IMAGE } from "../../../lib/engine.ts";
import { condaProgram } from "../../../lib/hosts/conda.ts";
import { loadProgramImage } from "../../../lib/hosts/program-image.ts";
import type { Hosts } from "../../../lib/hosts.ts";
import { startHostsRegistry } from "../../../lib/registry.ts";
import { CHANGES, loadPostgresImage } from "../../volumes/entrusted/postgres-image.ts";

export const BINARY = Buffer.from(Array.from({ length: 512 }, (_, at) => (at * 7) % 256));
export const TEMPLATED = "shop_web has hunter2";
export const PROXY_PORT = 8000;
export const MESH_PORT = 8081;
/** The service `notes_keeper` fails on any node but the one whose id is in this file, if it exists. */
export const ONLY_ON = "/srv/notes/only-on";

/** The log of PostgreSQL lies in the image's anonymous volume, and it does not start without it. */
const SERVE = `#!/bin/sh
set -e
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  initdb --username=postgres --auth=trust --no-locale --no-sync --waldir=/wal/log
  echo 'host all all all trust' >>"$PGDATA/pg_hba.conf"
  echo 'create table written (id text primary key)' | postgres --single postgres
fi
exec postgres -c listen_addresses='*' -c unix_socket_directories=/tmp -c shared_buffers=16MB
`;

/** The Swarm's virtual addresses need IPVS, which the kernel may lack. */
const BY_NAME = { endpoint_mode: "dnsrr" };
const RESTS = { image: WEB_IMAGE, command: ["sleep", "infinity"], init: true };

function shop(privateImage: string, secret: (name: string, data: string | Buffer) => object) {
  const labels = {
    "traefik.enable": "true",
    "traefik.http.routers.web.rule": "PathPrefix(`/`)",
    "traefik.http.services.web.loadbalancer.server.port": "8080",
  };
  const services = {
    db: {
      image: "pg",
      stop_signal: "SIGINT",
      volumes: ["data:/var/lib/postgresql/data"],
      healthcheck: { test: ["CMD", "pg_isready", "-h", "127.0.0.1"], interval: "2s", retries: 60 },
      deploy: BY_NAME,
    },
    client: {
      image: "pg",
      command: ["write-rows"],
      // This covers the image's anonymous volume, so the clients have no data.
      volumes: [{ type: "tmpfs", target: "/wal" }],
      deploy: { ...BY_NAME, replicas: 2 },
    },
    web: {
      image: privateImage,
      secrets: ["binary", "password", "templated"],
      deploy: {
        ...BY_NAME,
        labels,
        replicas: 2,
        placement: { constraints: ["node.labels.web==on"] },
      },
    },
    shards: {
      ...RESTS,
      volumes: ["shard:/named", "/anonymous"],
      deploy: { ...BY_NAME, replicas: 3 },
    },
    agent: {
      ...RESTS,
      volumes: ["local:/named", "/anonymous"],
      deploy: { ...BY_NAME, mode: "global" },
    },
  };
  return {
    services,
    volumes: { data: {}, local: {}, shard: { name: "shard-{{.Task.Slot}}" } },
    secrets: {
      binary: secret("binary", BINARY),
      password: secret("password", "hunter2"),
      templated: {
        ...secret("templated", '{{.Service.Name}} has {{secret "password"}}'),
        template_driver: "golang",
      },
    },
  };
}

const PROXY = {
  image: "traefik",
  command: [
    "traefik",
    "--global.checknewversion=false",
    "--global.sendanonymoususage=false",
    "--entrypoints.web.address=:80",
    "--providers.swarm.exposedbydefault=false",
  ],
  ports: [{ target: 80, published: PROXY_PORT, mode: "host" }],
  volumes: ["/var/run/docker.sock:/var/run/docker.sock:ro"],
  deploy: { ...BY_NAME, placement: { constraints: ["node.hostname==host-1"] } },
};

const SITE = { image: WEB_IMAGE, ports: [`${MESH_PORT}:8080`], deploy: { replicas: 2 } };

const KEEPER = {
  ...RESTS,
  command: [
    "sh",
    "-c",
    `grep -qs . /named/only-on && ! grep -q "$$NODE" /named/only-on || exec sleep infinity; echo not here; exit 7`,
  ],
  environment: { NODE: "{{.Node.ID}}" },
  volumes: ["/srv/notes:/named", "/anonymous"],
  deploy: { ...BY_NAME, restart_policy: { delay: "1s" } },
};

/** @param isWhole adds Traefik, and the stacks `front` and `notes` */
export async function fillSwarm(hosts: Hosts, isWhole: boolean): Promise<void> {
  const { first, nodes, folder } = hosts;
  const write = (name: string, content: string | Buffer): string => {
    writeFileSync(join(folder, name), content);
    return join(folder, name);
  };
  const deploy = (name: string, stack: object): Promise<string> => {
    const file = write(`${name}.yml`, JSON.stringify({ version: "3.8", ...stack }));
    return first.engine("stack", "deploy", "--with-registry-auth", "-c", file, name);
  };
  const privateImage = await loadImages(hosts, isWhole);
  for (const { name } of nodes.slice(0, 2)) {
    await first.engine("node", "update", "--label-add", "web=on", name);
  }
  const stack = shop(privateImage, (name, data) => ({ file: write(name, data) }));
  await deploy("shop", {
    ...stack,
    services: { ...stack.services, ...(isWhole && { proxy: PROXY }) },
  });
  const job = ["--name", "shop_job", "--mode", "replicated-job", "--network", "shop_default"];
  const quietly = ["--detach", "--no-resolve-image", "--endpoint-mode", "dnsrr"];
  await first.engine("service", "create", ...quietly, ...job, WEB_IMAGE, "true");
  if (!isWhole) return;
  for (const host of nodes) await host.runOk("mkdir", "-p", "/srv/notes");
  await deploy("front", { services: { site: SITE } });
  await deploy("notes", { services: { keeper: KEEPER } });
}

/** Returns the name of an image that only the registry has, and only for those who log in. */
async function loadImages(hosts: Hosts, isWhole: boolean): Promise<string> {
  const { first, nodes } = hosts;
  hosts.image();
  // Docker 20.10 imports no image with a stop signal.
  const changes = [...CHANGES.filter((one) => !one.startsWith("STOPSIGNAL")), "VOLUME /wal"];
  const volume = { folders: { "/wal": 1000 }, changes };
  await loadPostgresImage(nodes, { programs: [], scripts: { serve: SERVE }, ...volume });
  // Traefik needs the dynamic loader, which ldd lists only for a program with libraries.
  if (isWhole) await loadProgramImage([first], "traefik", [condaProgram("traefik"), "true"]);
  const image = `${(await startHostsRegistry(hosts)).address}/private:1`;
  const made = await first.engine("create", WEB_IMAGE);
  await first.engine("commit", "--change", "LABEL private=yes", made, image);
  await first.engine("rm", made);
  await first.engine("push", image);
  return image;
}
