/**
 * Changes an allowed spec at random, sends it through the leader's write as a limited caller, and
 * looks at the container that a node would create. The verdict uses none of the leader's rules.
 */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { mountsWith, planSocket } from "../../../agent/features/api-sockets/plan-socket.ts";
import { containerPlan } from "../../../agent/runtime/docker/container-plan.ts";
import {
  app,
  file,
  inStack,
  ok,
  teamsForTest,
  volume,
} from "../../../manager/features/access/writes/testing.ts";
import { SERVICE_LABELS } from "../../../manager/process/features.ts";
import { SERVICE_SPEC } from "../../../shared/domain/spec.ts";
import { expandSpec } from "../../../shared/domain/specs/expand-spec.ts";
import { withMounts } from "../../../shared/domain/volumes/kept-mounts.ts";

const GRANTS = [
  "path=/srv/shop",
  "path=/srv/read:ro",
  "capability=NET_ADMIN",
  "device=/dev/dri",
  "port=8080",
];
const TEXTS = [
  ...["/", "/etc", "/srv/shop", "/srv/shop/", "/srv/shop/link", "/srv/shop/../../etc", "/srv/read"],
  ...[
    "/var/run/docker.sock",
    "/run/skep/skep.sock",
    '{{"/etc"}}',
    '/srv/shop{{"/../.."}}',
    "/x,source=/",
  ],
  ...[
    "shop_data",
    "shop_{{.Task.Slot}}",
    "billing_data",
    "billing_{{.Task.Slot}}",
    "{{.Service.Labels.v}}",
  ],
  ...[
    'shop_a{{if eq .Task.Slot "2"}}/../../x{{end}}',
    '{{if eq .Task.Slot "2"}}billing_data{{end}}',
  ],
  ...[
    "host",
    "bridge",
    "none",
    "billing_net",
    "shop_net",
    "billing_key",
    "app:2",
    "local",
    "syslog",
    "x",
  ],
  ...["ALL", "sys_admin", "CAP_NET_ADMIN", "CHOWN", "rtprio", "nofile", "gpu", "bind", "e30="],
];
const ENGINE_OPTIONS = {
  ...{
    PidMode: "host",
    IpcMode: "host",
    UTSMode: "host",
    UsernsMode: "host",
    CgroupnsMode: "host",
  },
  ...{ DeviceCgroupRules: ["b *:* rwm"], SecurityOpt: ["systempaths=unconfined"], Runtime: "x" },
  ...{ CgroupParent: "/", Annotations: { a: "b" }, Tmpfs: { "/t": "rbind" }, CpuShares: 2 },
};
const LABELS = [
  ...SERVICE_LABELS.flatMap(({ name, examples }) => examples.map((value) => [name, value])),
  ...Object.entries(ENGINE_OPTIONS).map((one) => [
    "skep.engine-options",
    JSON.stringify(Object.fromEntries([one])),
  ]),
  ...[
    ["Skep.Privileged", "yes"],
    ["skep.device", "/dev/sda:/dev/dri"],
    ["v", "billing_data"],
  ],
  ["skep.post-start", '[{"Cmd":["id"],"privileged":true}]'],
];

const text = fc.constantFrom(...TEXTS);

function valuesOf(shape) {
  switch (shape.kind) {
    case "object": {
      const fields = Object.entries({ ...shape.fields, Binds: { kind: "string" } }).map(
        ([name, field]) => fc.tuple(fc.constantFrom(name, name.toLowerCase()), valuesOf(field)),
      );
      return fc.array(fc.oneof(...fields), { minLength: 1, maxLength: 2 }).map(Object.fromEntries);
    }
    case "list":
      return fc.array(valuesOf(shape.of), { minLength: 1, maxLength: 2 });
    case "map":
      return fc.dictionary(
        fc.constantFrom("o", "device", "path", "kernel.core_pattern", "tag"),
        text,
        { minKeys: 1, maxKeys: 2 },
      );
    case "choice":
      return fc.constantFrom(...shape.values);
    case "boolean":
      return fc.boolean();
    case "integer":
    case "number":
      return fc.constantFrom(0, 1, 22, 8080, -1000);
    default:
      return text;
  }
}

/** Every place in a spec, with the first item of each list. */
function placesOf(shape, path = []) {
  const inner = shape.kind === "list" ? [[0, shape.of]] : Object.entries(shape.fields ?? {});
  return [{ path, shape }, ...inner.flatMap(([name, field]) => placesOf(field, [...path, name]))];
}

const changeAt = (places) =>
  fc.oneof(...places.map(({ path, shape }) => valuesOf(shape).map((value) => ({ path, value }))));
const PLACES = placesOf(SERVICE_SPEC).filter(({ path }) => path.length > 1);
const MOUNT_PATH = ["TaskTemplate", "ContainerSpec", "Mounts", 1];
const change = fc.oneof(
  changeAt(PLACES),
  changeAt(
    PLACES.filter(({ path }) =>
      path.some((step) => /^(Mounts|Networks|CapabilityAdd|Privileges)$/.test(step)),
    ),
  ),
  fc.constantFrom(...LABELS).map(([name, value]) => ({ path: ["Labels", name], value })),
  fc
    .record({
      Type: fc.constantFrom("bind", "BIND", "volume", "image"),
      Source: text,
      ReadOnly: fc.boolean(),
    })
    .map((mount) => ({ path: MOUNT_PATH, value: { ...mount, Target: "/second" } })),
);

function changed(object, { path: [step, ...path], value }) {
  if (step === undefined) return value;
  const inner = changed(object?.[step], { path, value });
  return typeof step === "number"
    ? Object.assign([...(object ?? [])], { [step]: inner })
    : { ...object, [step]: inner };
}

function containerOf({ id, spec: written, endpoint }, slot) {
  const task = {
    id: "t",
    serviceId: id,
    serviceName: written.Name,
    slot,
    nodeId: "n",
    assignedGeneric: [],
  };
  const node = { id: "n", hostname: "h", os: "linux", architecture: "x86_64" };
  const expanded = expandSpec(written, {
    service: { id, name: written.Name, labels: written.Labels },
    node,
    task,
  });
  const host = { runtime: "local", engine: "/var/run/docker.sock", own: [], execRoot: "/run/skep" };
  const spec = withMounts(
    expanded,
    mountsWith(planSocket(expanded, host, new Map()), "/the/api", false),
  );
  const runnable = {
    task: { ...task, endpointPorts: endpoint.ports },
    spec,
    secrets: [],
    configs: [],
  };
  return containerPlan(runnable, { apiVersion: "1.52", files: [] }).body;
}

/** The engine's fields that reach nothing outside the container, whatever their value. */
const HARMLESS = [
  ...[
    "GroupAdd",
    "Init",
    "ReadonlyRootfs",
    "ExtraHosts",
    "Dns",
    "DnsSearch",
    "DnsOptions",
    "Isolation",
    "CapDrop",
  ],
  ...[
    "NanoCpus",
    "Memory",
    "MemoryReservation",
    "PidsLimit",
    "MemorySwap",
    "MemorySwappiness",
    "CpuShares",
  ],
  ...["RestartPolicy", "ShmSize"],
];
const MOUNT_FIELDS = /^(Type|Source|Target|ReadOnly|Consistency|(Bind|Volume|Tmpfs)Options)$/;

function isOwnMount(mount) {
  const { Type, Source = "", ReadOnly, BindOptions, VolumeOptions } = mount;
  const { Name = "local", Options = {} } = VolumeOptions?.DriverConfig ?? {};
  const isPlain =
    Object.keys(mount).every((name) => MOUNT_FIELDS.test(name)) &&
    !`${Source}${mount.Target}${mount.Consistency}`.includes(",") &&
    Name === "local" &&
    Object.keys(Options).length === 0 &&
    !/shared/.test(BindOptions?.Propagation);
  if (Type === "bind")
    return isPlain && (/^\/srv\/shop\/?$/.test(Source) || (Source === "/srv/read" && ReadOnly));
  return isPlain && (Type === "tmpfs" || (Type === "volume" && /^(shop_\w+)?$/.test(Source)));
}

function escapesOf({ Image, HostConfig, NetworkingConfig }, ownNetworks) {
  const checks = {
    Mounts: (mounts) => mounts.every(isOwnMount),
    CapAdd: (names) => names.every((name) => ["CAP_NET_ADMIN", "CHOWN"].includes(name)),
    Devices: (devices) => devices.every(({ PathOnHost }) => PathOnHost === "/dev/dri"),
    SecurityOpt: (options) => options.every((option) => option === "no-new-privileges=true"),
    NetworkMode: (mode) => ownNetworks.includes(mode),
    PortBindings: (ports) =>
      Object.values(ports)
        .flat()
        .every(({ HostPort }) => HostPort === "8080"),
    Ulimits: (limits) => limits.every(({ Name }) => Name === "nofile"),
    OomScoreAdj: (score) => score >= 0,
    LogConfig: ({ Type, Config }) =>
      ["", "local", "none"].includes(Type) && Object.keys(Config).every((name) => name === "tag"),
  };
  const wrong = Object.entries(HostConfig).filter(
    ([name, value]) => value !== undefined && !HARMLESS.includes(name) && !checks[name]?.(value),
  );
  const networks = Object.keys(NetworkingConfig?.EndpointsConfig ?? {}).filter(
    (id) => !ownNetworks.includes(id),
  );
  return [...wrong, ...networks, ...(Image.startsWith("app:") ? [] : [Image])];
}

test("a limited caller's container has nothing of the host or of another stack without a grant", async () => {
  const { jane, named, secret, store } = await teamsForTest(GRANTS);
  await ok(jane.deploy({ Networks: [inStack("shop", "net")], Secrets: [file("key", "k")] }));
  const ownNetworks = ["default", "none", named("network", "shop_net").id];
  const allowed = app(
    "web",
    { Mounts: [volume("shop_data")], ...secret("shop_key") },
    {
      TaskTemplate: { Networks: [{ Target: "shop_net" }] },
      EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080, PublishMode: "host" }] },
    },
  );
  const statuses = [];
  const send = {
    create: jane.create,
    update: jane.update,
    deploy: (spec) => jane.deploy({ Services: [spec] }),
  };
  await fc.assert(
    fc.property(
      fc.array(change, { minLength: 1, maxLength: 2 }),
      fc.constantFrom(...Object.keys(send)),
      async (changes, way) => {
        await jane.send("DELETE", "/services/shop_web");
        if (way === "update") await ok(jane.create(allowed));
        const { status, message } = await send[way](changes.reduce(changed, allowed));
        expect(status, message).not.toBe(500);
        statuses.push(status);
        const service = named("service", "shop_web");
        if (service === undefined) return;
        for (const slot of [1, 2])
          expect(escapesOf(containerOf(service, slot), ownNetworks)).toEqual([]);
        const {
          Secrets = [],
          Configs = [],
          FromLabels = {},
        } = service.spec.TaskTemplate.ContainerSpec;
        const owners = store.view((tx) =>
          Secrets.map(({ SecretID }) => tx.get("secret", SecretID).owner),
        );
        expect([owners.filter((owner) => owner !== service.owner), Configs]).toEqual([[], []]);
        expect(JSON.stringify(FromLabels)).not.toMatch(/Gpus|"Privileged":true/);
      },
    ),
    { numRuns: 400 },
  );
  // The changes must reach both sides of the rule.
  expect(statuses.filter((status) => status < 300).length).toBeGreaterThan(40);
  expect(statuses.filter((status) => status === 403).length).toBeGreaterThan(40);
}, 300_000);
