import { describe, expect, test } from "vitest";
import { toStackFile, unknownLabelWarnings } from "./stack-file.ts";

/** As `docker compose config --format json` prints it. */
const CONFIG = {
  name: "shop",
  services: {
    web: {
      build: { context: "/src", dockerfile: "Dockerfile" },
      command: null,
      container_name: "web",
      depends_on: {
        db: { condition: "service_healthy", required: true },
        migrate: { condition: "service_completed_successfully", required: true },
        debug: { condition: "service_started", required: false },
      },
      deploy: { resources: { limits: { cpus: 0.5 } }, placement: {} },
      entrypoint: null,
      extra_hosts: ["old=192.0.2.1"],
      mem_limit: "67108864",
      networks: { default: null },
      ports: [{ mode: "ingress", target: 80, published: "8080", protocol: "tcp" }],
      restart: "unless-stopped",
      secrets: [{ source: "key", target: "key", mode: "0400" }],
      volumes: [
        { type: "bind", source: "/a", target: "/a", bind: { create_host_path: true } },
        { type: "tmpfs", target: "/t", tmpfs: { size: "1024" } },
      ],
    },
    db: { image: "postgres", networks: { default: null }, privileged: true, restart: "no" },
    migrate: { image: "migrate", depends_on: { db: { condition: "service_started" } } },
  },
  networks: { default: { name: "shop_default", driver: "bridge", ipam: {} } },
  secrets: { key: { name: "shop_key", file: "/key" } },
};

describe("a Compose file becomes a stack file", () => {
  test("with the same meaning, and a name for what is lost", () => {
    const { file, lacks } = toStackFile("shop", CONFIG);
    expect(JSON.parse(JSON.stringify(file))).toEqual({
      services: {
        web: {
          image: "shop-web",
          deploy: {
            labels: { "skep.after": "db:healthy,migrate:completed" },
            resources: { limits: { cpus: "0.5", memory: "67108864" } },
          },
          extra_hosts: ["old:192.0.2.1"],
          networks: { default: null },
          ports: [{ mode: "ingress", target: 80, published: 8080, protocol: "tcp" }],
          secrets: [{ source: "key", target: "key", mode: 0o400 }],
          volumes: [
            { type: "bind", source: "/a", target: "/a" },
            { type: "tmpfs", target: "/t", tmpfs: { size: 1024 } },
          ],
        },
        db: {
          image: "postgres",
          deploy: { restart_policy: { condition: "none" } },
          networks: { default: null },
        },
        migrate: {
          image: "migrate",
          deploy: {
            labels: { "skep.after": "db:started" },
            restart_policy: { condition: "on-failure" },
          },
        },
      },
      networks: { default: { name: "shop_default" } },
      secrets: { key: { name: "shop_key", file: "/key" } },
    });
    expect(lacks).toEqual(["web.container_name", "db.privileged"]);
  });

  test.each([
    [{ network_mode: "host" }, "web.network_mode"],
    [{ ports: [{ target: 80, published: "80-90" }] }, "web.ports.published"],
    [{ ports: [{ target: 80, published: "80", host_ip: "127.0.0.1" }] }, "web.ports.host_ip"],
    [{ volumes_from: ["db"] }, "web.volumes_from"],
    [{ tmpfs: ["/tmp"] }, "web.tmpfs"],
  ])("which lacks %j and opens no port for it", (service, field) => {
    const { file, lacks } = toStackFile("shop", { services: { web: { image: "i", ...service } } });
    expect([lacks, file.services.web.ports]).toEqual([[field], undefined]);
  });

  test("which lacks a config's content", () => {
    const config = { services: {}, configs: { motd: { name: "shop_motd", content: "hi" } } };
    expect(toStackFile("shop", config).lacks).toEqual(["configs.motd.content"]);
  });
});

test("warns of a service's unknown skep.* label", () => {
  const labels = { "skep.owner": "x", "skep.rebalance": "auto", team: "a" };
  const { file } = toStackFile("shop", { services: { web: { image: "a", deploy: { labels } } } });
  expect(unknownLabelWarnings(file)).toEqual([
    "web: skep.owner: Skep does not know this label, so it has no effect",
  ]);
});
