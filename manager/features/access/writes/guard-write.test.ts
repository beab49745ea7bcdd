import { describe, expect, test } from "vitest";
import { STACK_LABEL } from "../../../../shared/domain/labels/service-labels.ts";
import { newMeta } from "../../../store/new-meta.ts";
import { requireEntry } from "../needs/entry.ts";
import { rightsOf } from "../rights.ts";
import { app, bind, denied, file, inStack, ok, teamsForTest, volume } from "./testing.ts";

const labelled = (Labels) => app("web", {}, { Labels });
const mounting = (mount) => app("web", { Mounts: [mount] });
const onNetwork = (Target, rest) =>
  app("web", {}, { TaskTemplate: { Networks: [{ Target, ...rest }] } });
const BOUND = { DriverConfig: { Options: { type: "none", o: "bind", device: "/" } } };
const redis = (url) =>
  labelled({
    "skep.scale": "1..3",
    "skep.scale.redis": "jobs",
    "skep.scale.redis.target": "5",
    "skep.scale.redis.url": url,
  });
const backedUp = (repository) =>
  app(
    "web",
    { Mounts: [volume("shop_data")] },
    {
      Labels: {
        "skep.backup": "@daily",
        "skep.backup.repository": repository,
        "skep.backup.password": "password",
      },
    },
  );

function extract(login, query) {
  const search = new URLSearchParams({ id: "5c".repeat(32), path: ".", ...query });
  return login.send("GET", `/skep/v1/volumes/extract?${search}`);
}

async function withBackupSecrets(grants) {
  const teams = await teamsForTest(grants);
  await ok(
    teams.admin.post("/secrets/create", { ...file("", "/backups"), Name: "place", Labels: {} }),
  );
  await ok(teams.jane.post("/secrets/create", file("folder", "/etc/cron.d")));
  await ok(teams.jane.post("/secrets/create", file("password", "p")));
  return teams;
}

/** Each row has a spec, the field that the refusal names, and the grant. */
const WAYS_OUT = {
  "a bind": [() => mounting(bind("/etc")), "Mounts[0].Source", "path=/etc"],
  "a volume's options": [
    () => mounting(volume("shop_root", { VolumeOptions: BOUND })),
    "DriverConfig.Options",
    "allow=volume-options",
  ],
  "a device": [() => labelled({ "skep.device": "/dev/sda" }), "skep.device", "device=/dev/sda"],
  "the Docker socket": [() => mounting(bind("/var/run/docker.sock")), "Source", "socket=full"],
  "a process": [() => app("web", { Image: "host", Command: ["id"] }), "Image", "allow=process"],
  "a backup into a folder": [() => backedUp("folder"), "skep.backup.repository", "backup=own"],
  "an admin's repository": [() => backedUp("place"), "skep.backup.repository", "backup=place"],
  "a signal's URL": [() => redis("redis://localhost:6379"), "redis.url", "signal=localhost"],
  "another stack's signal": [() => redis("redis://billing_db"), "redis.url", "signal=billing_db"],
  "another stack's secret": [
    ({ secret }) => app("web", secret("billing_key")),
    "Secrets[0]",
    "secret=billing_key",
  ],
  "another stack's volume": [
    () => mounting(volume("billing_data")),
    "Source",
    "volume=billing_data",
  ],
  "a host": [
    () => labelled({ "skep.http": "pay.example.com:80" }),
    "skep.http",
    "host=pay.example.com",
  ],
  "a port": [
    () => app("web", {}, { EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 22 }] } }),
    "PublishedPort",
    "port=22/tcp",
  ],
};

describe.each(Object.entries(WAYS_OUT))("%s", (name, [specOf, field, grant]) => {
  const command = `skep access update jane --${grant.replace("=", " ")}`;

  test("is refused on every way to a spec, and passes with the grant", async () => {
    const teams = await withBackupSecrets();
    const { admin, jane, login, named, finishUpdate } = teams;
    const spec = specOf(teams);
    const refusals = [
      await denied(jane.create(spec)),
      await denied(jane.deploy({ Services: [spec] })),
    ];
    const check = await ok(jane.deploy({ Services: [spec] }, { Check: true }));
    expect(check.Refusals).toMatchObject([{ Kind: "service", Name: "shop_web", IsDenied: true }]);
    expect(named("service", "shop_web")).toBeUndefined();

    await ok(admin.deploy({ Services: [spec] }));
    refusals.push(await denied(jane.post("/skep/v1/runs?service=shop_web", { End: "day" })));
    await ok(admin.deploy({ Services: [app("web")] }));
    await finishUpdate("shop_web");
    const { specVersion } = named("service", "shop_web");
    refusals.push(
      await denied(jane.update(spec)),
      await denied(jane.update(app("web"), "&rollback=previous")),
      await denied(jane.post("/skep/v1/services/shop_web/rollback", { To: 1 })),
      await denied(jane.post("/skep/v1/stacks/shop/rollback", { To: 1 })),
    );
    for (const message of refusals) {
      expect(message).toContain(field);
      expect(message).toContain(command);
    }
    expect(named("service", "shop_web").specVersion).toBe(specVersion);

    await login("jane", "deploy", ["shop"], [grant]);
    await ok(jane.update(spec, "&guard=accept"));
    expect(named("service", "shop_web").specVersion, name).toBe(specVersion + 1);
  });
});

test("a plan refuses the same", async () => {
  const teams = await withBackupSecrets();
  const { jane } = teams;
  const plan = `/skep/v1/plans/${(await ok(jane.post("/skep/v1/plans"))).ID}/docker`;
  for (const [specOf, , grant] of Object.values(WAYS_OUT)) {
    const spec = specOf(teams);
    const deploy = jane.post(`${plan}/skep/v1/stacks/shop/deploy`, { Spec: { Services: [spec] } });
    for (const call of [deploy, jane.post(`${plan}/services/create`, spec)]) {
      expect(await denied(call)).toContain(`--${grant.replace("=", " ")}`);
    }
  }
  await ok(jane.post(`${plan}/services/create`, app("web")));
}, 120_000);

test("an everyday stack needs no grant", async () => {
  const { jane, named } = await teamsForTest();
  const Labels = { [STACK_LABEL]: "shop" };
  const Networks = [{ Target: "shop_default", Aliases: ["db", "db.internal"] }];
  const container = {
    Labels: { ...Labels, "skep.image-id": "sha256:1" },
    Hostname: "db",
    Mounts: [
      volume("shop_data_{{.Task.Slot}}", {
        VolumeOptions: { Labels, DriverConfig: { Name: "local" } },
      }),
      { Type: "tmpfs", Target: "/tmp", TmpfsOptions: { SizeBytes: 1e6 } },
    ],
    Secrets: [{ SecretName: "shop_key", File: { Name: "key", UID: "0", GID: "0", Mode: 0o444 } }],
    Privileges: { CredentialSpec: null, SELinuxContext: null, NoNewPrivileges: true },
    CapabilityDrop: ["ALL"],
    CapabilityAdd: ["CAP_CHOWN", "CAP_NET_BIND_SERVICE"],
    Sysctls: { "net.core.somaxconn": "1024" },
    Ulimits: [{ Name: "nofile", Soft: 9, Hard: 9 }],
    Isolation: "default",
    DNSConfig: {},
    ReadOnly: true,
  };
  const LogDriver = { Name: "json-file", Options: { "max-size": "1m" } };
  const ofDb = {
    "skep.post-start": '[{"Cmd":["sync"],"User":"root"}]',
    "skep.engine-options": '{"Tmpfs":{"/run":"uid=5,mode=1777,size=64m"},"CpuShares":5}',
    "skep.shm-size": "1g",
    "skep.lb.check": "cmd:pg_isready",
    "skep.lb.serve": "one",
    "com.docker.stack.image": "app:1",
  };
  const step = { Labels: { "skep.step-of": "shop_web" } };
  const { Labels: scaled } = redis("redis://queue:6379");
  const Services = [
    app("db", container, {
      Labels: ofDb,
      TaskTemplate: { Networks, LogDriver, Runtime: "container" },
    }),
    app("web", {}, { Labels: { ...scaled, "skep.after": "db:healthy,web-pre-start-1:completed" } }),
    app("web-pre-start-1", step, { Mode: { ReplicatedJob: {} } }),
    app("queue"),
  ];
  const network = {
    Attachable: true,
    CheckDuplicate: true,
    IPAM: { Driver: "default", Config: [] },
  };
  const stack = {
    Services,
    Networks: [inStack("shop", "default", network)],
    Secrets: [file("key", "1")],
  };
  const seen = { AnonymousVolumes: "keep", SeenVolumes: { shop_queue: { Paths: ["/data"] } } };
  await ok(jane.deploy(stack, seen));
  await ok(jane.deploy({ ...stack, Secrets: [file("key", "2")] }, seen));
  await ok(jane.post("/skep/v1/stacks/shop/rollback", {}));
  const run = await ok(jane.post("/skep/v1/runs?service=shop_db", { End: "client" }));
  await ok(jane.post(`/skep/v1/runs/${run.ID}/start`));
  expect(named("service", run.Name).owner).toBe("owner1");
  await ok(jane.deploy({ Services: [app("queue")] }, { Prune: true }));
  expect(named("service", "shop_db")).toBeUndefined();
});

test("judges a run's own mounts, capabilities and service", async () => {
  const { jane } = await teamsForTest();
  await ok(jane.create(app("web")));
  const run = (service, request) =>
    jane.post(`/skep/v1/runs?service=${service}`, { End: "day", ...request });
  expect(await denied(run("shop_web", { Mounts: [bind("/")] }))).toContain(
    "--path / --socket full",
  );
  expect(await denied(run("shop_web", { CapabilityAdd: ["sys_admin"] }))).toContain(
    "--capability SYS_ADMIN",
  );
  expect((await run("billing_db")).status).toBe(404);
  const ofFile = (Spec) => jane.post("/skep/v1/stacks/shop/run", { Spec, Run: { End: "day" } });
  await denied(ofFile({ Services: [app("new", { Mounts: [bind("/etc")] })] }));
  await denied(
    ofFile({ Services: [app("new")], Secrets: [{ ...file("", "guess"), Name: "billing_key" }] }),
  );
  await ok(ofFile({ Services: [app("new")] }));
});

describe("names", () => {
  test("give nothing of another stack, whatever their prefix or label", async () => {
    const { admin, jane, named } = await teamsForTest();
    await ok(admin.deploy({ Secrets: [file("key", "k", "shop_x")] }, {}, "shop_x"));
    await denied(jane.create(app("x_db")));
    await denied(jane.create(app("X_db")));
    await denied(jane.create({ ...app("web"), Name: "web" }));
    await denied(jane.create(app("web", {}, {}, "billing")));
    await denied(jane.create(mounting(volume("shop_x_data"))));
    await denied(jane.deploy({ Secrets: [file("x_key", "mine")] }));
    await denied(jane.deploy({}, { Prune: true }, "billing"));
    await ok(jane.create({ ...app("web"), Labels: {} }));
    expect(named("service", "shop_web").owner).toBe("owner1");
    await denied(jane.update(labelled({ [STACK_LABEL]: "billing" })));
  });

  test("of other stacks' secrets get the same answer for right and wrong data", async () => {
    const { admin, jane } = await teamsForTest();
    const guess = (text) => ({ ...file("", text), Name: "common" });
    await ok(admin.post("/secrets/create", { ...guess("right"), Labels: {} }));
    await ok(admin.change("secret", guess("right")));
    const refusalOf = (text) => denied(jane.deploy({ Secrets: [guess(text)] }));
    expect(await refusalOf("right")).toBe(await refusalOf("wrong"));
  });

  test("of other stacks lead to no action", async () => {
    const { jane, control, named } = await teamsForTest();
    const caller = JSON.stringify({ kind: "login", name: "jane", from: "", accessId: "jane" });
    const signal = AbortSignal.timeout(5_000);
    const { id } = named("service", "billing_db");
    for (const [kind, name] of [
      ["service", "db"],
      ["secret", "key"],
      ["network", "net"],
    ]) {
      const request = { kind, id: named(kind, `billing_${name}`).id, force: false, caller };
      await expect(control.remove(request, signal)).rejects.toThrow("in no stack of jane");
    }
    const action = { serviceId: id, action: "unpin", argumentsJson: new Uint8Array(), caller };
    await expect(control.actOnService(action, signal)).rejects.toThrow("not found");
    for (const verb of ["stop", "start", "restart"]) {
      expect((await jane.post(`/skep/v1/${verb}`, { Services: ["billing_db"] })).status).toBe(404);
    }
    const Name = "billing_data";
    for (const path of ["volumes/backup", "volumes/snapshots", "volume-moves"]) {
      await denied(jane.post(`/skep/v1/${path}`, { Name, Node: "n" }));
    }
    await denied(jane.post("/skep/v1/volumes/restore", { Volumes: [{ Name }] }));
    await ok(jane.create(app("own", { Mounts: [volume("shop_data")] })));
    const ID = "5c".repeat(32);
    for (const [path, body] of [
      ["restore", { Volumes: [{ Name: "shop_data", From: Name, ID }] }],
      ["restore", { Volumes: [{ Name, From: "shop_data", ID }] }],
    ])
      expect(await denied(jane.post(`/skep/v1/volumes/${path}`, body))).toContain(Name);
    await denied(extract(jane, { name: Name }));
    for (const name of [Name, "/srv/pg", "shop_db:/srv/pg"])
      await denied(jane.post("/skep/v1/volumes/use", { Names: [name], Node: "n" }));
    await denied(jane.post(`/skep/v1/volumes/${Name}/remove`, {}));
    await denied(jane.post(`/skep/v1/volumes/${Name}/discard`, {}));
  });

  test("of other stacks stay out of refusals", async () => {
    const { admin, jane, named } = await teamsForTest(["port=8080", "host=*.example.com"]);
    const port = { EndpointSpec: { Ports: [{ TargetPort: 80, PublishedPort: 8080 }] } };
    const site = { Labels: { "skep.http": "a.example.com:80" } };
    await ok(admin.create({ ...app("", {}, { ...port, ...site }, "billing"), Name: "ledger" }));
    for (const spec of [app("web", {}, port), app("web", {}, site)]) {
      for (const { message } of [
        await jane.create(spec),
        await jane.deploy({ Services: [spec] }),
      ]) {
        expect(message).toMatch(/in use|belongs to/);
        expect(message).not.toMatch(new RegExp(`ledger|${named("service", "ledger").id}`));
      }
    }
  });

  test("on a shared network are the stack's own", async () => {
    const { jane } = await teamsForTest(["network=billing_net"]);
    for (const alias of ["db", "billing_db", "shop_api.example.com"]) {
      const spec = onNetwork("billing_net", { Aliases: [alias] });
      expect(await denied(jane.create(spec))).toContain("--allow shared-names");
    }
    await ok(jane.create(onNetwork("billing_net", { Aliases: ["web", "shop-api"] })));
  });
});

test("takes only the images that skepd has listed, or that the stack has had", async () => {
  const { admin, jane } = await teamsForTest();
  await ok(admin.create(app("api", { Image: "private:1" }, {}, "billing")));
  expect(await denied(jane.create(app("web", { Image: "private:1" })))).toContain("Image");
  await ok(jane.deploy({ Services: [app("web", { Image: "unbuilt:1" })] }, { Check: true }));
  await ok(admin.create(app("api", { Image: "private:1" })));
  await ok(jane.create(app("web", { Image: "private:1" })));
});

test("sends a stored registry login to no other repository", async () => {
  const { admin, jane, named } = await teamsForTest();
  await ok(admin.create(app("web", { Image: "private:1" }), { "x-registry-auth": "e30=" }));
  await ok(jane.update(app("web", { Image: "private:1", Env: ["A=1"] })));
  expect(named("service", "shop_web").registryAuth).toBeDefined();
  await ok(jane.update(app("web"), "&registryAuthFrom=previous-spec"));
  expect(named("service", "shop_web").registryAuth).toBeUndefined();
});

describe("a service that has more than the caller's grants", () => {
  async function withAgent() {
    const teams = await teamsForTest();
    await ok(teams.jane.post("/secrets/create", file("script", "true")));
    const Mounts = [bind("/var/run/docker.sock"), volume("shop_data")];
    const container = { Mounts, ...teams.secret("shop_script") };
    const agent = (more = {}, rest = {}) => app("agent", { ...container, ...more }, rest);
    await ok(teams.admin.deploy({ Services: [agent()] }));
    return { ...teams, agent };
  }

  const enter =
    ({ store, named }, name, specVersion) =>
    () => {
      const { id, specVersion: newest } = named("service", name);
      const task = {
        id: "t",
        serviceId: id,
        serviceName: name,
        specVersion: specVersion ?? newest,
      };
      store.view((tx) =>
        requireEntry(tx, rightsOf(tx, { kind: "login", accessId: "jane" }, 0), task),
      );
    };

  test("may be scaled, restarted, stopped, deployed unchanged and removed", async () => {
    const { jane, agent } = await withAgent();
    await ok(jane.deploy({ Services: [agent(), app("web")], Secrets: [file("script", "true")] }));
    await ok(jane.update(agent()));
    await ok(jane.update(agent({}, { Mode: { Replicated: { Replicas: 3 } } })));
    await ok(jane.post("/skep/v1/services/shop_agent/restart"));
    await ok(jane.post("/skep/v1/stop", { Services: ["shop_agent"] }));
    await ok(jane.post("/skep/v1/start", { Services: ["shop_agent"] }));
    await ok(jane.send("DELETE", "/services/shop_agent"));
  });

  test("gets no code of the caller's", async () => {
    const teams = await withAgent();
    const { jane, agent } = teams;
    const { Mounts } = agent().TaskTemplate.ContainerSpec;
    const changes = [
      agent({ Image: "app:2" }),
      agent({ Command: ["sh"] }),
      agent({ Env: ["LD_PRELOAD=x"] }),
      agent({ Healthcheck: { Test: ["CMD", "sh"] } }),
      agent({}, { Labels: { "skep.pre-stop": '[{"Cmd":["sh"]}]' } }),
      agent({ Mounts: [...Mounts, volume("shop_new", { Target: "/bin" })] }),
    ];
    for (const spec of changes) expect(await denied(jane.update(spec))).toContain("--socket full");
    expect(await denied(jane.change("secret", file("script", "evil")))).toContain("--socket full");
    await denied(jane.deploy({ Secrets: [file("script", "evil")] }));
    await denied(jane.create(mounting(volume("shop_data"))));
    await denied(jane.post("/skep/v1/volumes/restore", { Volumes: [{ Name: "shop_data" }] }));
    expect(enter(teams, "shop_agent")).toThrow("--socket full");
    const reading = (NoCopy) =>
      mounting(volume("shop_data", { ReadOnly: true, VolumeOptions: { NoCopy } }));
    expect(await denied(jane.create(reading(false)))).toContain("nocopy");
    await ok(jane.create(reading(true)));
    expect(enter(teams, "shop_web")).not.toThrow();
    await ok(teams.admin.update(mounting(volume("shop_data"))));
    expect(enter(teams, "shop_web")).toThrow("the volume shop_data");
    expect(enter(teams, "billing_db")).toThrow("no stack of jane");
  });

  test("is the caller's again once an update has dropped that", async () => {
    const teams = await withAgent();
    const { jane, agent, finishUpdate } = teams;
    const Mounts = [volume("shop_data")];
    await denied(jane.update(agent({ Mounts, Image: "app:2" })));
    await ok(jane.update(agent({ Mounts })));
    // The old tasks still run, and a failure would bring them back.
    await denied(jane.update(agent({ Mounts, Image: "app:2" })));
    await denied(jane.change("secret", file("script", "new")));
    await finishUpdate("shop_agent");
    expect(enter(teams, "shop_agent", 1)).toThrow("--socket full");
    expect(enter(teams, "shop_agent")).not.toThrow();
    await ok(jane.change("secret", file("script", "new")));
    await ok(jane.update(agent({ Mounts, Image: "app:2" })));
  });

  test("gets no volume of the caller's through an automatic rollback", async () => {
    const { jane, agent } = await withAgent();
    await ok(jane.create(mounting(volume("shop_evil"))));
    const lasting = { Target: "/bin", VolumeOptions: { Labels: { "skep.lasting": "image" } } };
    await denied(jane.update(agent({ Mounts: [volume("shop_evil", lasting)] })));
    await ok(jane.create(app("other", { Mounts: [volume("shop_v1")] })));
    const Labels = { [STACK_LABEL]: "shop", "skep.lasting": "image" };
    const ofSlot = volume("shop_v{{.Task.Slot}}", { Target: "/bin", VolumeOptions: { Labels } });
    const { Mounts } = agent().TaskTemplate.ContainerSpec;
    await denied(jane.update(agent({ Mounts: [...Mounts, ofSlot] })));
    const fresh = { ...ofSlot, Source: "shop_fresh" };
    const writer = app("a", { Mounts: [volume("shop_fresh")] });
    await denied(jane.deploy({ Services: [writer, agent({ Mounts: [...Mounts, fresh] })] }));
    await ok(jane.update(agent({ Mounts: [], Image: "app:2" })));
  });
});

describe("a team's secret", () => {
  test("does not take the place of a granted repository", async () => {
    const { jane } = await withBackupSecrets(["backup=place"]);
    await ok(jane.create(backedUp("place")));
    expect(await denied(jane.post("/secrets/create", file("place", "/etc")))).toContain(
      "--backup own",
    );
    const Secrets = { repository: "shop_folder" };
    await denied(jane.post("/skep/v1/volumes/snapshots", { Name: "shop_data", Secrets }));
    await denied(extract(jane, { name: "shop_data", ...Secrets }));
    await denied(extract(jane, { name: "shop_web:/etc" }));
  });

  test("gets no new data while the cluster or another stack finds it by its name", async () => {
    const { admin, jane, store } = await withBackupSecrets();
    const Labels = { ...redis("redis://db").Labels, "skep.scale.redis.secret": "shop_password" };
    await ok(
      admin.create(
        app("worker", {}, { Labels: { ...Labels, [STACK_LABEL]: "billing" } }, "billing"),
      ),
    );
    await denied(jane.change("secret", file("password", "new")));
    const schedule = { schedule: "", sinceMs: 0, keep: "", triedVolumes: "", savedVolumes: "" };
    const secrets = { repository: "shop_later" };
    await store.update((tx) =>
      tx.create("clusterBackup", { id: "c", meta: newMeta(), ...schedule, secrets }),
    );
    await denied(jane.post("/secrets/create", file("later", "/tmp")));
  });

  test("gets no data of a stack that comes later", async () => {
    const { admin, jane } = await teamsForTest();
    await ok(jane.post("/secrets/create", file("x_key", "mine")));
    const { message } = await admin.deploy(
      { Secrets: [file("key", "theirs", "shop_x")] },
      {},
      "shop_x",
    );
    expect(message).toContain("belongs to the stack shop");
  });
});

test("the role read changes nothing, and deploy nothing of the cluster", async () => {
  const { control, login } = await teamsForTest();
  await login("bob", "read", ["shop"]);
  const signal = AbortSignal.timeout(5_000);
  const of = (accessId) => JSON.stringify({ kind: "login", name: accessId, from: "", accessId });
  const specJson = Buffer.from(JSON.stringify(app("web")));
  const create = { kind: "service", specJson, registryAuth: new Uint8Array(), caller: of("bob") };
  await expect(control.create(create, signal)).rejects.toThrow("expected deploy");
  const limit = {
    action: "task-limit",
    argumentsJson: Buffer.from('{"MaxTasks":1}'),
    caller: of("jane"),
  };
  await expect(control.actOnCluster(limit, signal)).rejects.toThrow("expected admin");
});

test("a team rotates its own secret", async () => {
  const { jane } = await teamsForTest();
  await ok(jane.post("/secrets/create", file("key", "first")));
  const { Version } = await ok(jane.send("GET", "/secrets/shop_key"));
  const path = `/skep/v1/secrets/shop_key/update?version=${Version.Index}`;
  await ok(jane.post(path, file("key", "second")));
  expect(await ok(jane.send("GET", "/skep/v1/secrets/shop_key/history"))).toHaveLength(2);
});
