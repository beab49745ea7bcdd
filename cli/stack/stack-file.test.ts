import { describe, expect, test } from "vitest";
import { toStackFile, unknownLabelWarnings, withImageIds } from "./stack-file.ts";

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
    const { file, ignored, refused, built } = toStackFile("shop", CONFIG);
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
    expect(ignored).toEqual(["web.container_name", "db.privileged"]);
    expect(refused).toEqual([]);
    expect([...built]).toEqual([["web", "shop-web"]]);
  });

  const rows: readonly [string, object, string][] = [
    ["network_mode", { network_mode: "host" }, "web.network_mode: host"],
    ["a range", { ports: [{ target: 80, published: "80-90" }] }, "web.ports.published: 80-90"],
    [
      "an address of a port",
      { ports: [{ target: 80, published: "80", host_ip: "127.0.0.1" }] },
      "web.ports.host_ip: 127.0.0.1",
    ],
    ["volumes_from", { volumes_from: ["db"] }, "web.volumes_from"],
  ];
  test.each(rows)("refuses %s", (_, service, reason) => {
    const { refused } = toStackFile("shop", { services: { web: { image: "i", ...service } } });
    expect(refused).toEqual([expect.stringContaining(reason)]);
  });

  test("refuses a config's content by its name", () => {
    const config = { services: {}, configs: { motd: { name: "shop_motd", content: "hi" } } };
    expect(toStackFile("shop", config).refused).toEqual(["configs.motd.content: use file"]);
  });
});

test("a rebuilt image changes its service only", () => {
  const file = { services: { web: { image: "w", labels: { a: "b" } }, db: { image: "d" } } };
  expect(withImageIds(file, new Map([["web", "sha256:1"]]))).toEqual({
    services: {
      web: { image: "w", labels: { a: "b", "skep.image-id": "sha256:1" } },
      db: { image: "d" },
    },
  });
});

test("warns of a service's unknown skep.* label", () => {
  const labels = { "skep.owner": "x", "skep.rebalance": "auto", team: "a" };
  const { file } = toStackFile("shop", { services: { web: { image: "a", deploy: { labels } } } });
  expect(unknownLabelWarnings(file)).toEqual([
    "web: skep.owner: Skep does not know this label, so it has no effect",
  ]);
});
