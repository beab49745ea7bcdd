import { describe, expect, test } from "vitest";
import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import { folderVolumeName } from "../../../../shared/domain/volumes/folder-volumes.ts";
import { firstNameOf, originOf } from "../../../../shared/domain/volumes/image-volumes.ts";
import { mountsOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { NODE_ID } from "../../../gateway/testing/gateway.ts";
import { CONTAINERS } from "../../../image-volumes/containers-driver.ts";
import { keepWritten } from "../../../image-volumes/written.ts";
import { ownerOfVolume } from "../../../store/owners.ts";
import { theCluster } from "../../../store/the-cluster.ts";
import { inFirstSlot, usualNameOf } from "../../../volumes/lasting-mounts.ts";
import { app, bind, denied, file, ok, teamsForTest, volume } from "./testing.ts";

const SOCKET = bind("/var/run/docker.sock");
const PORT = { EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] } };
const ONLY_SKEP = "only Skep sets that label";
const ANONYMOUS = "a".repeat(64);

const lasting = (name) =>
  volume(name, {
    Target: "/bin",
    VolumeOptions: { Labels: { [STACK_LABEL]: "shop", "skep.lasting": "image" } },
  });

function startTask(store, { id: serviceId, spec }) {
  const container = { containerId: "c", pid: 1, exitCode: 0 };
  const status = { state: "running", timestampMs: 0, message: "", container };
  const lists = { networks: [], endpointPorts: [], assignedGeneric: [] };
  const place = { serviceId, serviceName: spec.Name, slot: 1, nodeId: NODE_ID, specVersion: 1 };
  const task = { id: "t", meta: {}, ...place, desiredState: "running", status, ...lists };
  return store.update((tx) => tx.create("task", task));
}

test.for([
  ["stays sealed", [], false],
  ["is free with the stack's grant", ["socket=full"], true],
])("the volume of a removed service %s until its task has ended", async ([, grants, isFree]) => {
  const { admin, jane, named, store } = await teamsForTest();
  await ok(admin.post("/skep/v1/access/stacks/shop/grants", { Grants: grants }));
  await ok(admin.deploy({ Services: [app("web", { Mounts: [SOCKET, volume("shop_bin")] })] }));
  await startTask(store, named("service", "shop_web"));
  await ok(jane.send("DELETE", "/services/shop_web"));
  const write = (name) => jane.create(app(name, { Mounts: [volume("shop_bin")] }));
  if (isFree) await ok(write("early"));
  else expect(await denied(write("early"))).toContain("would reach shop_web");
  await store.update((tx) => {
    const task = tx.get("task", "t");
    tx.update("task", { ...task, status: { ...task.status, state: "shutdown" } });
  });
  await ok(write("late"));
});

test("a sealed service may be scaled to replicas that share its volume", async () => {
  const { admin, jane, named } = await teamsForTest();
  const Mounts = [SOCKET, volume("shop_bin")];
  const Labels = { "com.docker.stack.namespace": "shop", "skep.volume": "home" };
  const web = (Replicas) => app("web", { Mounts }, { Labels, Mode: { Replicated: { Replicas } } });
  await ok(admin.create(web(1)));
  await ok(jane.update(web(2)));
  expect(named("service", "shop_web").spec.SharesHome).toBe(true);
});

test("a volume stays sealed while a task stops that an ended update has not waited for", async () => {
  const { admin, jane, named, store } = await teamsForTest();
  const web = (Mounts, Replicas) => app("web", { Mounts }, { Mode: { Replicated: { Replicas } } });
  const change = (table, id, fields) =>
    store.update((tx) => tx.update(table, { ...tx.get(table, id), ...fields }));
  const bin = volume("shop_bin");
  await ok(admin.create(web([SOCKET, bin], 1)));
  await startTask(store, named("service", "shop_web"));
  await ok(jane.update(web([bin], 0)));
  await change("task", "t", { desiredState: "remove" });
  const updateStatus = { state: "completed", message: "" };
  await change("service", named("service", "shop_web").id, { updateStatus });
  const write = () => jane.create(app("writer", { Mounts: [bin] }));
  expect(await denied(write())).toContain("would reach shop_web");
  await change("task", "t", { status: { state: "shutdown", timestampMs: 0, message: "" } });
  await ok(write());
});

describe("an anonymous volume of a service that the caller may not change", () => {
  const containers = { volumesOf: async () => ({ "/var/lib/db": ANONYMOUS }) };
  const views = { read: (key) => (key === CONTAINERS ? containers : undefined) };

  async function running(spec) {
    const { admin, jane, named, store } = await teamsForTest([], views);
    await ok(admin.deploy({ Services: [spec] }));
    await startTask(store, named("service", "shop_web"));
    return {
      jane,
      keep: () => jane.post("/skep/v1/stop", { Services: ["shop_web"] }),
      owner: () => store.view((tx) => ownerOfVolume(tx, ANONYMOUS)),
    };
  }

  test("is kept by a stop if the service only has a port", async () => {
    const { keep, owner } = await running(app("web", {}, PORT));
    await ok(keep());
    expect(owner()).toBe("owner1");
  });

  test("is kept by a stop if the service reaches its node", async () => {
    const { keep, owner } = await running(app("web", { Mounts: [SOCKET] }));
    await ok(keep());
    expect(owner()).toBe("owner1");
  });
});

test("a team goes on with the anonymous volume that its task has written", async () => {
  const { jane, named, store } = await teamsForTest();
  const volumes = () => mountsOf(named("service", "shop_web").spec).map(firstNameOf);
  await ok(jane.create(app("web")));
  await startTask(store, named("service", "shop_web"));
  await store.update((tx) => {
    tx.update("cluster", { ...theCluster(tx), waitsForVolumes: true });
    keepWritten(tx, "t", { "/var/lib/db": ANONYMOUS });
  });
  expect(store.view((tx) => ownerOfVolume(tx, ANONYMOUS))).toBe("owner1");
  await ok(jane.update(app("web", { Image: "app:2" })));
  await ok(jane.update({ ...named("service", "shop_web").spec, Mode: { Replicated: {} } }));
  await ok(jane.send("DELETE", "/services/shop_web"));
  await ok(jane.create(app("web")));
  expect(volumes()).toEqual([ANONYMOUS]);
});

test("new code fills no new volume that a rollback would give to the admin's spec", async () => {
  const { admin, jane } = await teamsForTest();
  await ok(admin.deploy({ Services: [app("web", { Mounts: [SOCKET] })] }));
  const usual = usualNameOf(app("web"), "/data");
  const asUp = { AnonymousVolumes: "keep", SeenVolumes: { shop_web: { Paths: ["/data"] } } };
  const deploy = (container) => jane.deploy({ Services: [app("web", container)] }, asUp);
  expect(await denied(deploy({ Command: ["sh"] }))).toContain(`share the volume ${usual}`);
  await ok(jane.create(app("writer", { Mounts: [volume(usual)] })));
  expect(await denied(deploy({}))).toContain(`share the volume ${usual}`);
  await ok(jane.update(app("web", { Mounts: [volume("shop_fresh")] })));
});

test("new code fills no anonymous volume that a failed update would give to the admin's spec", async () => {
  const { admin, jane } = await teamsForTest();
  await ok(admin.deploy({ Services: [app("web", { Mounts: [SOCKET] })] }));
  const goesBack = { UpdateConfig: { FailureAction: "rollback" } };
  const newCode = (rest) => jane.update(app("web", { Command: ["sh"] }, rest));
  expect(await denied(newCode(goesBack))).toContain("a rollback would");
  await ok(jane.update(app("web", {}, goesBack)));
  await ok(newCode({ ...goesBack, Labels: { "skep.image-volumes": "discard" } }));
  await ok(newCode({}));
});

test("a traffic check is code, which must not share a volume with the admin's spec", async () => {
  const { admin, jane } = await teamsForTest();
  const data = volume("shop_data");
  await ok(admin.deploy({ Services: [app("web", { Mounts: [SOCKET, data] })] }));
  const checked = app("web", { Mounts: [data] }, { Labels: { "skep.lb.check": "cmd:id" } });
  expect(await denied(jane.update(checked))).toContain("share the volume shop_data");
  await ok(jane.update(app("web", { Mounts: [data] })));
});

test.for(["skep.lasting", "skep.migrate.kept", "skep.folder", "skep.of-a-later-version"])(
  "a limited caller only sends back the label %s of a mount",
  async (label) => {
    const { admin, jane } = await teamsForTest();
    const mount = volume("shop_data", { VolumeOptions: { Labels: { [label]: "image" } } });
    const web = (one = mount, rest = {}) => app("web", { Mounts: [one] }, rest);
    const Run = { End: "day", Mounts: [mount] };
    await ok(jane.create(app("plain")));
    for (const call of [
      () => jane.create(web()),
      () => jane.update({ ...web(), Name: "shop_plain" }),
      () => jane.deploy({ Services: [web()] }),
      () => jane.post("/skep/v1/runs?service=shop_plain", Run),
      () => jane.post("/skep/v1/stacks/shop/run", { Spec: { Services: [app("new")] }, Run }),
    ]) {
      expect(await denied(call())).toContain(`"${label}": ${ONLY_SKEP}`);
    }
    await ok(admin.create(web()));
    await ok(jane.update(web(mount, { Mode: { Replicated: { Replicas: 0 } } })));
    for (const change of [{ Source: "shop_other" }, { Target: "/bin" }])
      expect(await denied(jane.update(web({ ...mount, ...change })))).toContain(ONLY_SKEP);
  },
);

test("a limited caller only sends back Skep's label of a secret", async () => {
  const { admin, jane } = await teamsForTest();
  const key = (text) => ({
    ...file("key", text),
    Labels: { [STACK_LABEL]: "shop", "skep.migrate.source": "x" },
  });
  expect(await denied(jane.post("/secrets/create", key("1")))).toContain(ONLY_SKEP);
  expect(await denied(jane.deploy({ Configs: [key("1")] }))).toContain(ONLY_SKEP);
  await ok(admin.post("/secrets/create", key("1")));
  await ok(jane.change("secret", key("2")));
});

test("skep up gives a limited caller's folders and anonymous volumes their volumes", async () => {
  const { jane, named } = await teamsForTest();
  const Labels = { [STACK_LABEL]: "shop", "skep.folder": "data/db" };
  const folder = volume(folderVolumeName("shop", "data/db", "0123abcd"), {
    VolumeOptions: { Labels },
  });
  const anonymous = volume(usualNameOf(app("web"), "/cache"), { Target: "/cache" });
  const asUp = { AnonymousVolumes: "keep", SeenVolumes: { shop_web: { Paths: ["/var/lib"] } } };
  for (const Image of ["app:1", "app:2"])
    await ok(jane.deploy({ Services: [app("web", { Image, Mounts: [folder, anonymous] })] }, asUp));
  const { spec } = named("service", "shop_web");
  expect(mountsOf(spec).map(originOf)).toEqual([undefined, "file", "image"]);
  await ok(jane.update({ ...spec, Labels: { ...spec.Labels, team: "a" } }));
  await ok(jane.post("/skep/v1/runs?service=shop_web", { End: "day" }));
  await ok(jane.post("/skep/v1/stacks/shop/rollback", { To: 1 }));
});

describe("another stack's service that mounts the same volume", () => {
  const other = (mount, container = {}) =>
    app(
      "logs",
      {
        Labels: { [STACK_LABEL]: "billing" },
        Hostname: "logs",
        ...container,
        Mounts: [mount, ...(container.Mounts ?? [])],
      },
      { TaskTemplate: { Networks: [{ Target: "billing_net", Aliases: ["logs", "sink"] }] } },
      "billing",
    );

  test("leaves the volume to its team unless it reaches its node", async () => {
    const { admin, jane } = await teamsForTest();
    const web = (Image) => app("web", { Image, Mounts: [volume("shop_data")] });
    const reading = volume("shop_data", { ReadOnly: true });
    const ofNode = volume("billing_{{.Node.Hostname}}", { Target: "/state" });
    await ok(jane.create(web("app:1")));
    await ok(admin.create(other(reading, { Mounts: [ofNode] })));
    await ok(jane.update(web("app:2")));
    await ok(admin.update(other(reading, { Mounts: [bind("/var/log")] })));
    expect(await denied(jane.update(web("app:1")))).toContain("has access to its node");
  });

  test("lets a grant of its volume work", async () => {
    const { admin, jane } = await teamsForTest(["volume=billing_data"]);
    await ok(admin.create(other(volume("billing_data"))));
    await ok(jane.create(app("web", { Mounts: [volume("billing_data")] })));
  });
});

describe.each([
  ["a folder of its node", { Mounts: [bind("/srv")] }, {}, "--path /srv"],
  ["a port", { Mounts: [] }, PORT, "--port 8080"],
])("a service that has %s beyond the caller's grants", (_what, { Mounts }, rest, grant) => {
  const agent = (...more) => app("agent", { Mounts: [...Mounts, ...more] }, rest);
  const usual = usualNameOf(agent(), "/data");
  const asUp = {
    AnonymousVolumes: "keep",
    SeenVolumes: { shop_agent: { Paths: ["/data"] }, shop_web: { Paths: [] } },
  };

  async function deployed(grants) {
    const teams = await teamsForTest(grants);
    await ok(teams.admin.deploy({ Services: [agent(), app("web")] }));
    return { ...teams, mounted: () => mountsOf(teams.named("service", "shop_agent").spec) };
  }

  test("gets no mount that the client has labelled as lasting", async () => {
    const { jane, mounted } = await deployed();
    for (const mount of [
      lasting("shop_new"),
      lasting(ANONYMOUS),
      lasting(usualNameOf(agent(), "/bin")),
      { ...lasting("shop_new"), Target: "/data" },
      { ...lasting(inFirstSlot(usual)), Target: "/data/" },
    ]) {
      const shared = [agent(mount), app("web", { Mounts: [mount] })];
      for (const Services of [shared, [agent(mount)]]) {
        for (const how of [{}, asUp, { Check: true }])
          expect(await denied(jane.deploy({ Services }, how))).toContain(ONLY_SKEP);
      }
      expect(await denied(jane.update(agent(mount)))).toContain(ONLY_SKEP);
    }
    const respelt = { Name: "shop_agent", ...rest };
    respelt.tasktemplate = {
      containerspec: { image: "app:1", mounts: [...Mounts, lasting(usual)] },
    };
    expect(await denied(jane.deploy({ Services: [respelt] }, asUp))).toContain(ONLY_SKEP);
    const anonymous = volume(usualNameOf(agent(), "/bin"), { Target: "/bin" });
    expect(await denied(jane.deploy({ Services: [agent(anonymous)] }, asUp))).toContain(grant);
    expect(mounted()).toEqual(Mounts);
  });

  test("keeps its image's VOLUME in the caller's deploy, and can be deployed again", async () => {
    const { jane, named, mounted } = await deployed();
    await ok(jane.deploy({ Services: [agent(), app("web")] }, asUp));
    expect(mounted().map(firstNameOf)).toContain(usual);
    const { spec, specVersion } = named("service", "shop_agent");
    await ok(jane.deploy({ Services: [agent(), app("web")] }, asUp));
    await ok(jane.deploy({ Services: [spec] }, asUp));
    expect(named("service", "shop_agent").specVersion).toBe(specVersion);
    await ok(jane.update({ ...spec, Mode: { Replicated: { Replicas: 2 } } }));
  });

  test("gets no mount from the rollback of an update that drops that", async () => {
    const { jane } = await deployed(["path=/home/jane"]);
    const own = (...Mounts) => app("agent", { Mounts });
    const folder = { ...lasting("/home/jane"), Type: "bind" };
    for (const mount of [lasting("shop_new"), lasting(""), folder]) {
      expect(await denied(jane.update(own(mount)))).toContain(ONLY_SKEP);
      expect(await denied(jane.deploy({ Services: [own(mount)] }))).toContain(ONLY_SKEP);
    }
    await ok(jane.deploy({ Services: [own()] }, asUp));
    await denied(jane.update(own(lasting("shop_new"))));
  });
});

test("the volume that Skep gives to a service that reaches its node gets no writer", async () => {
  const { admin, jane } = await teamsForTest();
  const agent = app("agent", { Mounts: [SOCKET] });
  await ok(admin.deploy({ Services: [app("a"), agent, app("z")] }));
  const asUp = { AnonymousVolumes: "keep", SeenVolumes: { shop_agent: { Paths: ["/data"] } } };
  const usual = usualNameOf(agent, "/data");
  for (const name of ["a", "z"]) {
    const Services = [agent, app(name, { Mounts: [volume(usual)] })];
    expect(await denied(jane.deploy({ Services }, asUp))).toContain("--socket full");
  }
});

test.for(["skep.lasting", "skep.migrate.kept"])(
  "an admin who gives access to a node hears of the team's mount that %s keeps",
  async (label) => {
    const { admin } = await teamsForTest();
    const VolumeOptions = { Labels: { [label]: "image" } };
    const Mounts = [{ ...volume("shop_new"), Target: "/bin", VolumeOptions }];
    await ok(admin.deploy({ Services: [app("agent", { Mounts })] }));
    const warnings = async (container: object, rest = {}) =>
      (await ok(admin.deploy({ Services: [app("agent", container, rest)] }))).Warnings.map(
        ({ Message }) => Message,
      );
    expect(await warnings({}, PORT)).toEqual([]);
    expect(await warnings({ Mounts: [bind("/srv")] })).toEqual([
      expect.stringContaining("keeps the volume shop_new at /bin, which the logins"),
    ]);
    expect(await warnings({ Mounts: [bind("/srv")], Env: ["A=1"] })).toEqual([]);
  },
);

test("an admin's name leads to a team's upload only within the team's grants", async () => {
  const { admin, client, login } = await teamsForTest();
  const Image = `proxy:3@sha256:${ANONYMOUS}`;
  const byName = client("root", undefined, [Image]);
  const proxy = (rest) => app("proxy", { Image, Mounts: [SOCKET], ...rest });
  await ok(byName.create(app("proxy", { Image }, PORT)));
  for (const { message } of [
    await byName.update(proxy()),
    await byName.deploy({ Services: [proxy()] }),
    await byName.create({ ...proxy(), Name: "shop_second" }),
  ]) {
    expect(message).toContain(`To run it, name ${Image}`);
  }
  await ok(admin.update(proxy()));
  await ok(byName.update(proxy({ Env: ["A=1"] })));
  await login("jane", "deploy", ["shop"], ["socket=full"]);
  await ok(byName.create({ ...proxy(), Name: "shop_second" }));
});

test("a check passes an admin's unchanged service without its digest, and a deploy does not", async () => {
  const { admin, jane } = await teamsForTest();
  const web = (Image, Mounts) => ({ Services: [app("web", { Image, Mounts })] });
  const mounts = [SOCKET, volume("shop_data")];
  await ok(admin.deploy(web(`app:1@sha256:${ANONYMOUS}`, mounts)));
  const refusals = async (spec) => (await ok(jane.deploy(spec, { Check: true }))).Refusals;
  expect(await refusals(web("app:1", mounts))).toEqual([]);
  expect(await refusals(web("app:1", mounts.slice(1)))).toEqual([]);
  expect(await refusals(web("app:2", mounts))).toHaveLength(1);
  expect(await denied(jane.deploy(web("app:1", mounts)))).toContain("--socket full");
});
