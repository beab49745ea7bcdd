/** Walks every field and label of a service's spec, through the gateway, as each role. */
import { expect, test } from "vitest";
import { SERVICE_SPEC } from "../../../../shared/domain/spec.ts";
import { grantOption, isGranted, parseGrant } from "../../../../shared/features/access/grants.ts";
import { SERVICE_LABELS } from "../../../process/features.ts";
import { rightsOf } from "../rights.ts";
import { app, denied, ok, teamsForTest } from "../writes/testing.ts";
import { RULES_BY_LABEL } from "./labels.ts";
import { lackedFor } from "./lacking.ts";

const CONTAINER = "TaskTemplate.ContainerSpec";
const MOUNT = `${CONTAINER}.Mounts[]`;
const GENERIC = "TaskTemplate.Resources.Reservations.GenericResources[]";

/** By field: a value that leads out of the stack, and its grant. Every other field must be free. */
const GUARDED = {
  Labels: [{ "traefik.http.routers.x.rule": "Host(`a`)" }, "label=traefik"],
  [`${CONTAINER}.Image`]: ["docker.io/library/host:latest", "allow=process"],
  [`${CONTAINER}.Labels`]: [{ "com.docker.stack.namespace": "billing" }, "label=docker"],
  ...Object.fromEntries([
    ...["Config", "File", "Registry"].map((name) => [
      `${CONTAINER}.Privileges.CredentialSpec.${name}`,
      ["x"],
    ]),
    ...[
      "SELinuxContext.User",
      "SELinuxContext.Role",
      "SELinuxContext.Type",
      "SELinuxContext.Level",
      "Seccomp.Profile",
    ].map((name) => [`${CONTAINER}.Privileges.${name}`, ["x", "allow=unconfined"]]),
    ...["Secrets", "Configs"].flatMap((list) => [
      [`${CONTAINER}.${list}[].File.Name`, ["/x,source=/"]],
      [`${CONTAINER}.${list}[].File.Mode`, [0o4755, "allow=privileged"]],
    ]),
    ...["TaskTemplate.Networks[]", "Networks[]"].flatMap((list) => [
      [`${list}.Target`, ["host", "network=host"]],
      [`${list}.DriverOpts`, [{ a: "b" }, "allow=network-options"]],
      [`${list}.Addresses`, [["10.0.0.9"]]],
    ]),
    ...["PostStart", "PreStop"].map((list) => [
      `${CONTAINER}.FromLabels.${list}[].Privileged`,
      [true, "allow=privileged"],
    ]),
  ]),
  [`${CONTAINER}.Privileges.SELinuxContext.Disable`]: [true, "allow=unconfined"],
  [`${CONTAINER}.Privileges.Seccomp.Mode`]: ["unconfined", "allow=unconfined"],
  [`${CONTAINER}.Privileges.AppArmor.Mode`]: ["disabled", "allow=unconfined"],
  [`${MOUNT}.Type`]: ["image", "allow=image-mounts"],
  [`${MOUNT}.Source`]: ["billing_data", "volume=billing_data"],
  [`${MOUNT}.Target`]: ["/x,type=bind,source=/"],
  [`${MOUNT}.Consistency`]: ["x,type=bind"],
  [`${MOUNT}.BindOptions.Propagation`]: ["rshared", "allow=namespaces"],
  [`${MOUNT}.VolumeOptions.Labels`]: [{ "skep.created-for": "x" }],
  [`${MOUNT}.VolumeOptions.Subpath`]: ["../x"],
  [`${MOUNT}.VolumeOptions.DriverConfig.Name`]: ["nfs", "allow=volume-options"],
  [`${MOUNT}.VolumeOptions.DriverConfig.Options`]: [{ device: "/" }, "allow=volume-options"],
  [`${MOUNT}.ImageOptions.Subpath`]: ["x,type=bind"],
  [`${MOUNT}.TmpfsOptions.Options`]: [[["rbind"]], "allow=volume-options"],
  [`${CONTAINER}.Secrets[].SecretID`]: ["other", "secret=shop_key"],
  [`${CONTAINER}.Configs[].ConfigID`]: ["other", "config=shop_conf"],
  [`${CONTAINER}.Sysctls`]: [{ "kernel.core_pattern": "|x" }, "allow=kernel"],
  [`${CONTAINER}.CapabilityAdd`]: [["cap_sys_admin"], "capability=SYS_ADMIN"],
  [`${CONTAINER}.Ulimits[].Name`]: ["rtprio", "allow=kernel"],
  [`${CONTAINER}.OomScoreAdj`]: [-1000, "allow=kernel"],
  [`${CONTAINER}.FromLabels.Privileged`]: [true, "allow=privileged"],
  [`${CONTAINER}.FromLabels.Devices`]: [["/dev/sda:/dev/x:rwm"], "device=/dev/sda"],
  [`${CONTAINER}.FromLabels.Gpus`]: [["all"], "device=gpu"],
  [`${CONTAINER}.FromLabels.EngineOptions`]: ['{"PidMode":"host"}', "allow=namespaces"],
  "TaskTemplate.PluginSpec": [{ Name: "x" }],
  "TaskTemplate.NetworkAttachmentSpec.ContainerID": ["x"],
  "TaskTemplate.Runtime": ["plugin"],
  [`${GENERIC}.NamedResourceSpec.Kind`]: ["GPU", "device=gpu"],
  [`${GENERIC}.DiscreteResourceSpec.Kind`]: ["fpga", "device=fpga"],
  "TaskTemplate.LogDriver.Name": ["syslog", "log-driver=syslog"],
  "TaskTemplate.LogDriver.Options": [{ path: "/etc/x" }, "log-driver=default"],
  "EndpointSpec.Ports[].PublishedPort": [22, "port=22/tcp"],
};

const SECRET = "secret=billing_key";
const BACKUP = ["billing_key", "backup=billing_key"];
const PRIVILEGED_HOOK = ['[{"Cmd":["id"],"Privileged":true}]', "allow=privileged"];

const GUARDED_LABELS = {
  "skep.address": ["billing_net=10.0.1.9", "allow=shared-names"],
  "skep.after": ["x_db:healthy", "service=shop_x_db"],
  "skep.api": ["read", "socket=read"],
  ...Object.fromEntries(
    ["ca", "credentials", "known-hosts", "password", "repository", "ssh-key"].map((role) => [
      `skep.backup.${role}`,
      BACKUP,
    ]),
  ),
  "skep.device": ["vendor.com/class=name", "device=vendor.com/class=name"],
  "skep.engine-options": ['{"Runtime":"x"}', "allow=privileged"],
  "skep.gpus": ["0", "device=gpu"],
  "skep.http": ["pay.example.com:80/x", "host=pay.example.com"],
  "skep.http.auth": ["secret:billing_key", SECRET],
  "skep.http.redirect": ["old.example.com", "host=old.example.com"],
  "skep.http.tls": ["secret:billing_key", "certificate=billing_key"],
  "skep.post-start": PRIVILEGED_HOOK,
  "skep.pre-stop": PRIVILEGED_HOOK,
  "skep.privileged": ["on", "allow=privileged"],
  "skep.scale.promql.secret": ["billing_key", SECRET],
  "skep.scale.promql.url": ["http://prometheus.example.com", "signal=prometheus.example.com"],
  "skep.scale.queue": ["bullmq:mail", "signal=tasks.billing_db"],
  "skep.scale.redis.secret": ["billing_key", SECRET],
  "skep.scale.redis.url": ["redis://tasks.billing_db", "signal=tasks.billing_db"],
};

/** The labels beside which the others have an effect. */
const COMPANIONS = {
  "skep.backup": { "skep.backup": "manual" },
  "skep.http": { "skep.http": "shop.example.com:80" },
  "skep.scale": { "skep.scale": "1..3" },
  ...Object.fromEntries(
    [
      ["redis", "redis://queue"],
      ["promql", "http://prometheus"],
    ].map(([name, url]) => {
      const label = `skep.scale.${name}`;
      return [label, { [label]: "jobs", [`${label}.url`]: url, [`${label}.target`]: "1" }];
    }),
  ),
};

function leavesOf(shape, path = "") {
  if (shape.kind === "list" && shape.of.kind === "object") return leavesOf(shape.of, `${path}[]`);
  if (shape.kind !== "object") return [[path, shape]];
  return Object.entries(shape.fields).flatMap(([name, field]) =>
    leavesOf(field, path === "" ? name : `${path}.${name}`),
  );
}

function sampleOf(shape) {
  if (shape.kind === "list") return [sampleOf(shape.of)];
  if (shape.kind === "choice") return shape.values[0];
  return { string: "x", boolean: true, integer: 1, number: 1, map: { a: "b" } }[shape.kind];
}

/** @param items what a new item of each list begins with */
function withField(spec, path, value, items) {
  const [step, ...rest] = path.split(".");
  if (rest.length === 0) return { ...spec, [step]: value };
  const name = step.replace("[]", "");
  const inner = withField(
    name === step ? (spec[name] ?? {}) : (items[name] ?? {}),
    rest.join("."),
    value,
    items,
  );
  return { ...spec, [name]: name === step ? inner : [inner] };
}

async function forWalk() {
  const teams = await teamsForTest(["host=shop.example.com", "port=auto"]);
  const { admin, jane, named, store, login } = teams;
  const Data = "eA==";
  await ok(jane.post("/secrets/create", { Name: "shop_key", Data }));
  await ok(jane.post("/configs/create", { Name: "shop_conf", Data }));
  await ok(jane.post("/networks/create", { Name: "shop_net" }));
  await ok(admin.create(app("db", {}, {}, "shop_x")));
  const File = { Name: "x" };
  const items = {
    Mounts: { Type: "volume", Source: "shop_data", Target: "/data" },
    Secrets: { File, SecretName: "shop_key", SecretID: named("secret", "shop_key").id },
    Configs: { File, ConfigName: "shop_conf", ConfigID: named("config", "shop_conf").id },
    Networks: { Target: named("network", "shop_net").id },
    Ports: { TargetPort: 80 },
    Ulimits: { Name: "nofile" },
  };
  const others = [await login("bob", "read", ["shop"]), await login("eve", "deploy", ["other"])];
  const lacked = (spec) =>
    store.view((tx) =>
      lackedFor(tx, rightsOf(tx, { kind: "login", accessId: "jane" }, 0), spec, "owner1"),
    );
  const check = (client, spec) => client.deploy({ Services: [spec] }, { Check: true });
  const root = await login("root", "admin", []);
  /** Returns the denials that the role deploy gets. Asserts what the other roles get. */
  async function denialsOf(spec) {
    for (const other of others) expect((await check(other, spec)).status).toBe(403);
    const [ofAdmin, ofJane] = [await ok(check(root, spec)), await ok(check(jane, spec))].map(
      ({ Refusals }) => Refusals.filter(({ IsDenied }) => IsDenied).map(({ Message }) => Message),
    );
    expect(ofAdmin).toEqual([]);
    return ofJane;
  }
  return { ...teams, items, lacked, denialsOf, check };
}

test("every field is free, or needs the listed grant or an admin", async () => {
  const { jane, items, lacked, denialsOf, check } = await forWalk();
  const leaves = leavesOf(SERVICE_SPEC);
  expect(leaves.map(([path]) => path)).toEqual(expect.arrayContaining(Object.keys(GUARDED)));
  for (const [path, shape] of leaves.filter(([path]) => path !== "Name")) {
    const [value = sampleOf(shape), grant] = GUARDED[path] ?? [];
    const spec = withField(app("web"), path, value, items);
    expect(
      lacked(spec).map((need) => need.grant),
      path,
    ).toEqual(path in GUARDED ? [grant] : []);
    if (path.endsWith("VolumeOptions.Labels")) {
      expect(await denied(check(jane, spec))).toContain("only Skep sets that label");
      continue;
    }
    const denials = await denialsOf(spec);
    // The leader ignores these in a request, and finds the ids by the names.
    const isIgnored = /FromLabels|ID$/.test(path) && !path.includes("Attachment");
    if (path in GUARDED && !isIgnored)
      expect((await ok(check(jane, spec))).Refusals, path).toHaveLength(1);
    else if (!/(Secret|Config)Name$/.test(path)) expect(denials, path).toEqual([]);
  }
}, 120_000);

test("a field that Skep does not know needs an admin, at any depth, unless it is empty", async () => {
  const { items, lacked } = await forWalk();
  const parents = new Set(leavesOf(SERVICE_SPEC).map(([path]) => path.replace(/\w+$/, "")));
  for (const parent of parents) {
    const [set, empty] = ["/", ""].map((value) =>
      lacked(withField(app("web"), `${parent}Later`, value, items)),
    );
    const field = `${parent.replaceAll("[]", "[0]")}Later`;
    expect([set, empty]).toEqual([[{ field, value: '"/"', grant: undefined, stack: "shop" }], []]);
  }
});

test("every label is free, or needs the listed grant", async () => {
  const { denialsOf } = await forWalk();
  expect([...RULES_BY_LABEL.keys()].sort()).toEqual(SERVICE_LABELS.map(({ name }) => name).sort());
  for (const { name, examples } of SERVICE_LABELS) {
    const [value = examples[0], grant] = GUARDED_LABELS[name] ?? [];
    const beside = Object.entries(COMPANIONS).flatMap(([first, labels]) =>
      name.startsWith(first) ? [labels] : [],
    );
    const denials = await denialsOf(
      app(
        "web",
        { Env: ["REDIS_URL=redis://:sesame@tasks.billing_db"] },
        { Labels: Object.assign({}, ...beside, { [name]: value }) },
      ),
    );
    expect(RULES_BY_LABEL.get(name).needs !== "", name).toBe(grant !== undefined);
    if (grant === undefined) expect(denials, name).toEqual([]);
    else {
      expect(denials, name).toEqual([expect.stringContaining(`Labels["${name}"]`)]);
      expect(denials[0]).toContain(`skep access update jane ${grantOption(grant)}`);
      expect(parseGrant(grant)).toBe(grant);
    }
  }
  const unknown = app("web", {}, { Labels: { "skep.of-a-later-version": "on" } });
  expect(await denialsOf(unknown)).toEqual([expect.stringContaining("no admin")]);
}, 120_000);

test.each([
  [{ Driver: "macvlan", Scope: "swarm" }, "--allow network-options"],
  [{ IPAM: { Config: [{ Subnet: "192.168.7.0/24" }] } }, "--allow network-options"],
  [{ Options: { "com.docker.network.bridge.name": "eth0" } }, "--allow network-options"],
  [{ Later: true }, "no admin"],
])("refuses the network %j", async (spec, remedy) => {
  const { jane } = await teamsForTest();
  const { status, message } = await jane.post("/networks/create", { Name: "shop_net", ...spec });
  expect([status, message]).toEqual([403, expect.stringContaining(remedy)]);
});

test.each([
  ["host=*.Shop.example.com", "host=a.b.shop.example.com", true],
  ["host=*.shop.example.com", "host=shop.example.com", false],
  ["host=*.shop.example.com", "host=myshop.example.com", false],
  ["host=a.example.com", "host=*.example.com", false],
  ["port=8000-8010", "port=8010/udp", true],
  ["port=8000-8010/tcp", "port=8000/udp", false],
  ["port=1-65535", "port=auto", false],
  ["path=/srv/shop/", "path=/srv/shop:ro", true],
  ["path=/srv/shop:ro", "path=/srv/shop", false],
  ["path=/srv/shop", "path=/srv/shop/link", false],
  ["socket=read", "socket=full", false],
  ["capability=cap_net_admin", "capability=NET_ADMIN", true],
  ["secret=key", "config=key", false],
])("%s covers %s: %s", (typed, needed, expected) => {
  expect(isGranted([parseGrant(typed)], needed)).toBe(expected);
});
