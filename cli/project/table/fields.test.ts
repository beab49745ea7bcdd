import { existsSync, readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { convertProject, convertWeb } from "../testing.ts";
import { PROJECT } from "./fields.ts";

/** The specification is no part of the project. */
const SCHEMA =
  process.env["COMPOSE_SPEC"] ??
  new URL("../../../../shared/reference/compose-spec.json", import.meta.url);
if (!existsSync(SCHEMA)) console.warn("skipped: no compose-spec.json; name it in COMPOSE_SPEC");

/** Returns paths like `services.*.ports.target`, each with its entry. */
function rowsOf(field, path = []) {
  if (field.use !== "fields") return [{ path, field }];
  return Object.entries(field.fields).flatMap(([name, inner]) => rowsOf(inner, [...path, name]));
}

function pathsOf(schema, node = schema, path = []) {
  if (node.$ref !== undefined) {
    const [, section, name] = node.$ref.split("/");
    return pathsOf(schema, schema[section][name], path);
  }
  const forms = [node.oneOf, node.anyOf, node.allOf, node.items].flat().filter(Boolean);
  const named = Object.entries(node.patternProperties ?? {}).filter(([name]) => name !== "^x-");
  return [
    ...forms.flatMap((form) => pathsOf(schema, form, path)),
    ...named.flatMap(([, inner]) => pathsOf(schema, inner, [...path, "*"])),
    ...Object.entries(node.properties ?? {}).flatMap(([name, inner]) => [
      [...path, name].join("."),
      ...pathsOf(schema, inner, [...path, name]),
    ]),
  ];
}

const ROWS = rowsOf(PROJECT);

describe.skipIf(!existsSync(SCHEMA))("the table and the Compose specification", () => {
  const specified = () => [...new Set(pathsOf(JSON.parse(readFileSync(SCHEMA, "utf8"))))];

  test("every field has an entry", () => {
    const hasEntry = (name) =>
      ROWS.some(({ path, field }) => {
        const row = path.join(".");
        // Compose turns the old `external: { name }` into `name`.
        const coversInner = field.use !== "applied" || path.at(-1) === "external";
        return (
          row === name || row.startsWith(`${name}.`) || (coversInner && name.startsWith(`${row}.`))
        );
      });
    expect(specified().length).toBeGreaterThan(250);
    expect(specified().filter((name) => !hasEntry(name))).toEqual([]);
  });

  test("every entry is a field", () => {
    // Copies of the specification from before Compose 5.3 lack this field.
    const names = [...specified(), "services.*.pre_start"];
    expect(ROWS.map(({ path }) => path.join(".")).filter((row) => !names.includes(row))).toEqual(
      [],
    );
  });
});

const RATE = [{ path: "/dev/sda", rate: "1" }];
const CHANGES = {
  parallelism: 2,
  delay: "1s",
  failure_action: "rollback",
  monitor: "2s",
  max_failure_ratio: 0.5,
  order: "start-first",
};
const REQUESTS = [
  { capabilities: ["gpu"], count: 2 },
  { driver: "cdi", device_ids: ["a.com/b=c"] },
];
const USE = [{ source: "a", target: "/a", uid: "1", gid: "2", mode: "0400" }];
const HOOKS = [
  { command: ["a"], user: "a", privileged: true, working_dir: "/a", environment: { A: "b" } },
];
const DECLARED = { name: "other", labels: { a: "b" } };
const OBJECTS = {
  a: { ...DECLARED, file: "/a", template_driver: "golang" },
  b: { environment: "B" },
  c: { external: true },
};

/** Has every field that the table calls applied. */
const FULL = {
  services: {
    web: {
      image: "web",
      command: ["a"],
      entrypoint: ["b"],
      environment: { A: "b" },
      hostname: "a",
      domainname: "b",
      user: "a",
      group_add: ["b"],
      working_dir: "/a",
      init: true,
      tty: true,
      stdin_open: true,
      read_only: true,
      stop_grace_period: "1s",
      stop_signal: "SIGHUP",
      isolation: "process",
      runtime: "runsc",
      annotations: { a: "b" },
      sysctls: { a: "b" },
      storage_opt: { size: "1G" },
      logging: { driver: "local", options: { a: "b" } },
      labels: { "traefik.http.routers.a.rule": "a" },
      expose: ["1"],
      platform: "linux/amd64",
      healthcheck: {
        test: ["CMD", "a"],
        interval: "1s",
        timeout: "2s",
        retries: 3,
        start_period: "4s",
        start_interval: "5s",
      },
      depends_on: { db: { condition: "service_healthy", required: false } },
      pre_start: HOOKS,
      post_start: HOOKS,
      pre_stop: HOOKS,
      cpuset: "0",
      cpu_shares: 2,
      cpu_quota: 3,
      cpu_period: 4,
      cpu_rt_period: 5,
      cpu_rt_runtime: 6,
      mem_swappiness: "7",
      memswap_limit: "8",
      shm_size: "9",
      oom_kill_disable: true,
      oom_score_adj: 1,
      cgroup: "host",
      cgroup_parent: "a",
      ulimits: { nofile: { soft: 1, hard: 2 } },
      blkio_config: {
        weight: 10,
        weight_device: [{ path: "/dev/sda", weight: 20 }],
        device_read_bps: RATE,
        device_read_iops: RATE,
        device_write_bps: RATE,
        device_write_iops: RATE,
      },
      cap_add: ["A"],
      cap_drop: ["B"],
      privileged: true,
      security_opt: ["no-new-privileges"],
      userns_mode: "host",
      uts: "host",
      ipc: "host",
      pid: "host",
      device_cgroup_rules: ["c 1:3 r"],
      devices: [{ source: "/dev/a", target: "/dev/b", permissions: "r" }],
      dns: ["192.0.2.1"],
      dns_opt: ["a"],
      dns_search: ["b"],
      extra_hosts: ["a=192.0.2.1"],
      container_name: "c",
      links: ["db:database"],
      external_links: ["a:b"],
      networks: {
        default: null,
        n: {
          aliases: ["a"],
          driver_opts: { a: "b" },
          ipv4_address: "192.0.2.2",
          ipv6_address: "fd00::2",
        },
      },
      ports: [{ mode: "host", host_ip: "127.0.0.1", target: 2, published: "3", protocol: "udp" }],
      volumes: [
        {
          type: "bind",
          source: "/a",
          target: "/a",
          read_only: true,
          consistency: "cached",
          bind: { propagation: "rshared", create_host_path: true, recursive: "disabled" },
        },
        {
          type: "volume",
          source: "v",
          target: "/v",
          volume: { labels: { c: "d" }, nocopy: true, subpath: "a" },
        },
        { type: "volume", source: "w", target: "/w" },
        { type: "tmpfs", target: "/t", tmpfs: { size: "1", mode: 0o700 } },
        { type: "image", source: "a", target: "/i", image: { subpath: "a" } },
      ],
      tmpfs: ["/run"],
      use_api_socket: true,
      configs: USE,
      secrets: USE,
    },
    db: {
      image: "db",
      scale: 2,
      restart: "no",
      cpus: 1,
      mem_limit: "1",
      mem_reservation: "2",
      pids_limit: 3,
      healthcheck: { disable: true },
      volumes_from: ["web"],
      gpus: REQUESTS,
    },
    worker: {
      image: "worker",
      network_mode: "host",
      deploy: {
        mode: "replicated-job",
        replicas: 2,
        endpoint_mode: "dnsrr",
        labels: { a: "b" },
        update_config: CHANGES,
        rollback_config: CHANGES,
        restart_policy: { condition: "none", delay: "1s", max_attempts: 2, window: "3s" },
        placement: {
          constraints: ["a==b"],
          preferences: [{ spread: "a" }],
          max_replicas_per_node: 1,
        },
        resources: {
          limits: { cpus: 1, memory: "2", pids: 3 },
          reservations: {
            cpus: 1,
            memory: "2",
            devices: REQUESTS,
            generic_resources: [{ discrete_resource_spec: { kind: "a", value: 1 } }],
          },
        },
      },
    },
    other: { image: "other", networks: { e: null } },
  },
  networks: {
    e: { external: true },
    n: {
      ...DECLARED,
      driver: "macvlan",
      driver_opts: { a: "b" },
      internal: true,
      attachable: true,
      enable_ipv4: true,
      enable_ipv6: true,
      ipam: {
        driver: "a",
        options: { a: "b" },
        config: [{ subnet: "a", ip_range: "b", gateway: "c", aux_addresses: { a: "b" } }],
      },
    },
  },
  volumes: { v: { ...DECLARED, driver: "a", driver_opts: { a: "b" } }, w: { external: true } },
  secrets: { ...OBJECTS, d: { driver: "a", driver_opts: { a: "b" } } },
  configs: { ...OBJECTS, d: { content: "a" } },
};

function without(value, [name, ...rest]) {
  if (Array.isArray(value)) return value.map((item) => without(item, [name, ...rest]));
  if (typeof value !== "object" || value === null) return value;
  const entries = Object.entries(value).flatMap(([key, inner]) => {
    if (name !== "*" && key !== name) return [[key, inner]];
    return rest.length === 0 ? [] : [[key, without(inner, rest)]];
  });
  return Object.fromEntries(entries);
}

/** images/ reads the policy, and every request below `gpus` is for a GPU. */
const READ_ELSEWHERE = ["services.*.pull_policy", "services.*.gpus.capabilities"];

test("every field that the table calls applied changes the result", () => {
  const input = {
    files: new Map([["/a", { data: Buffer.from("a"), isExecutable: false }]]),
    variables: new Map([["B", "b"]]),
  };
  const result = (project) => JSON.stringify(convertProject(project, input));
  const unread = ROWS.filter(({ field }) => field.use === "applied")
    .filter(({ path }) => result(without(FULL, path)) === result(FULL))
    .map(({ path }) => path.join("."));
  expect(unread).toEqual(READ_ELSEWHERE);
});

describe("a field that the table lacks", () => {
  test.each([
    [{ teleport: true }, "services.web.teleport"],
    [{ constructor: "a" }, "services.web.constructor"],
    [{ ports: [{ target: 80, speed: 1 }] }, "services.web.ports.0.speed"],
    [
      { deploy: { resources: { limits: { disk: 1 } } } },
      "services.web.deploy.resources.limits.disk",
    ],
  ])("is refused: %j", (service, path) => {
    expect(convertWeb(service).said).toEqual([
      expect.stringMatching(`^lost ${path}: .*does not know`),
    ]);
  });

  test("passes if it begins with x-", () => {
    expect(convertWeb({ "x-a": 1, deploy: { "x-b": { c: 1 } } }, { "x-c": 1 }).said).toEqual([]);
  });
});
