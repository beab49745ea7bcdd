/** One-off runs, with the managers' own duties, the agents' task loops and a model of the disks. */

import { describe, expect, test } from "vitest";
import { Verdicts } from "../../../manager/features/problems/verdicts/verdicts.ts";
import { RUN } from "../../../manager/features/run/feature.ts";
import { findRun, statusOf, storedRuns } from "../../../manager/features/run/stored-runs.ts";
import { deployStack } from "../../../manager/features/stacks/deploy.ts";
import { apiAccessOf } from "../../../shared/domain/labels/api-access.ts";
import { expandSpec } from "../../../shared/domain/specs/expand-spec.ts";
import { MoveCluster } from "../../lib/move-cluster.ts";
import { mounting } from "../../lib/volume-cluster.ts";

class RunCluster extends MoveCluster {
  protected override startMore(ports, signal): void {
    super.startMore(ports, signal);
    RUN.actingDuty({ ...ports, views: this.leaderViews }, signal);
  }

  async call(action, subject: string, document: object = {}) {
    const act = (RUN.clusterActions[action] ?? action)(JSON.parse(JSON.stringify(document)));
    const context = {
      ...this.context,
      subject,
      client: "",
      views: this.leaderViews,
      hostNetworks: () => [],
    };
    return (await this.store.update((tx) => act(tx, context.now, context))).answer;
  }

  /** Detached, unless the request says otherwise. */
  async begin(service: string, request: object = {}) {
    const run = await this.call("run-service", service, { End: "day", ...request });
    await this.run(3);
    return { ...run, spec: this.store.view((tx) => findRun(tx, run.ID).service.spec) };
  }

  status({ ID }) {
    const status = this.store.view((tx) => statusOf(findRun(tx, ID)));
    return { ...status, Reason: String(status.Reason) };
  }

  get runs(): readonly string[] {
    return this.store.view(storedRuns).map(({ service }) => service.spec.Name);
  }
}

async function clusterWith(services): Promise<RunCluster> {
  const cluster = await RunCluster.start();
  for (const [name, spec] of Object.entries(services)) await cluster.create(name, spec);
  await cluster.run(5);
  return cluster;
}

const replicas = (Replicas: number) => ({ Mode: { Replicated: { Replicas } } });
const PLAIN = mounting([]);

describe("a run's life", () => {
  test("a run is told of the service's other runs, until their tasks have stopped", async () => {
    const cluster = await clusterWith({ app: PLAIN, other: PLAIN });
    const first = await cluster.begin("app");
    expect([first.Others, (await cluster.begin("other")).Others]).toEqual([[], []]);
    const second = await cluster.begin("app");
    expect(second.Others).toEqual([{ Name: first.Name, IsStopping: false }]);
    await cluster.store.update((tx) => tx.remove("service", first.ID));
    await cluster.run(20);
    await cluster.store.update((tx) => tx.remove("service", second.ID));
    expect((await cluster.begin("app")).Others).toEqual([{ Name: second.Name, IsStopping: true }]);
  });

  test("an attached run starts at its client's word, once, and a failure is no trouble", async () => {
    const cluster = await clusterWith({ app: mounting([], replicas(0)) });
    const run = await cluster.begin("app", { End: "client" });
    expect([cluster.status(run).State, cluster.nodesOf(run.Name)]).toEqual(["ready", []]);
    await cluster.call("start-run", run.ID);
    await cluster.run(2);
    cluster.machine(cluster.nodeOf(run.Name)).endAll(7);
    await cluster.run(20);
    expect([cluster.status(run).ExitCode, cluster.tasks(run.Name).length]).toEqual([7, 1]);
    const verdict = cluster.store.view((tx) =>
      new Verdicts().of(tx, tx.get("service", run.ID), []),
    );
    expect(verdict).toMatchObject({ state: "ended", isOk: true });
  });

  test("stays while its client calls, also through an election, and goes when that is silent", async () => {
    const cluster = await clusterWith({ app: PLAIN });
    const run = await cluster.begin("app", { End: "client" });
    await cluster.call("start-run", run.ID);
    await cluster.run(30);
    await cluster.call("hold-run", run.ID);
    await cluster.run(30);
    cluster.failOver();
    await cluster.run(35);
    expect(cluster.nodesOf(run.Name)).toHaveLength(1);
    await cluster.run(15);
    expect([cluster.runs, cluster.nodesOf(run.Name)]).toEqual([[], []]);
  });

  test("a detached run stays for a day after its end, unless it was told to go", async () => {
    const cluster = await clusterWith({ app: mounting([], replicas(0)) });
    const [kept, other] = [
      await cluster.begin("app"),
      await cluster.begin("app", { End: "command" }),
    ];
    await cluster.run(60);
    expect(cluster.runs.toSorted()).toEqual([kept.Name, other.Name].sort());
    for (const id of ["a", "b", "c"]) cluster.machine(id).endAll(0);
    await cluster.run(10);
    expect(cluster.runs).toEqual([kept.Name]);
    await cluster.clock.advance(86_400_000);
    await cluster.run(3);
    expect(cluster.runs).toEqual([]);
  });

  test("a drain stops it, and no other node takes it", async () => {
    const cluster = await clusterWith({ app: PLAIN });
    const run = await cluster.begin("app");
    await cluster.setAvailability(cluster.nodeOf(run.Name), "drain");
    await cluster.run(20);
    expect(cluster.status(run)).toEqual({
      Mark: expect.any(String),
      State: "shutdown",
      Reason: expect.stringContaining("drained"),
    });
    expect([cluster.nodesOf(run.Name), cluster.tasks(run.Name).length]).toEqual([[], 1]);
  });

  test("nobody changes it, a deploy that prunes leaves it, and a label makes no run", async () => {
    const cluster = await clusterWith({});
    await cluster.call(deployStack, "shop", {
      Spec: { Services: [{ ...PLAIN, Name: "shop_app" }] },
    });
    const run = await cluster.begin("shop_app");
    await cluster.call(deployStack, "shop", { Spec: { Services: [] }, Prune: true });
    expect(cluster.runs).toEqual([run.Name]);
    await expect(cluster.restart(run.Name)).rejects.toThrow("nobody changes");
    await expect(cluster.begin(run.Name)).rejects.toThrow("is a run itself");
    await cluster.add("old", {
      ...PLAIN,
      Labels: { "skep.run": '{"Service":"old","End":"client"}' },
    });
    await cluster.run(60);
    expect(cluster.nodesOf("old")).toHaveLength(1);
  });

  test("a service that only the file has gets its secret and its run, and is not deployed", async () => {
    const cluster = await clusterWith({});
    const Secrets = [
      { SecretName: "shop_key", File: { Name: "key", UID: "0", GID: "0", Mode: 0o444 } },
    ];
    const tool = { Name: "shop_tool", TaskTemplate: { ContainerSpec: { Image: "tool", Secrets } } };
    const send = (text: string) =>
      cluster.call("run-from-file", "shop", {
        Spec: { Services: [tool], Secrets: [{ Name: "shop_key", Data: btoa(text) }] },
        Run: { End: "day" },
      });
    expect(await send("one")).toMatchObject({ Refusals: [], Warnings: [] });
    expect((await send("two")).Warnings).toMatchObject([
      { Message: expect.stringContaining("deployed data") },
    ]);
    const counts = cluster.store.view((tx) => [tx.count("service"), tx.count("secret")]);
    expect([cluster.runs.length, counts]).toEqual([2, [2, 1]]);
  });
});

test("a run has its service's settings, and nothing that brings traffic or repeats", async () => {
  const ContainerSpec = {
    Image: "app",
    Hostname: "app",
    Labels: { "traefik.enable": "true" },
    Env: ["A=1", "WHO={{.Service.Name}}.{{.Task.Slot}}", 'L={{index .Service.Labels "a.b"}}'],
    FromLabels: { Privileged: true, PostStart: [{ Cmd: ["register"] }] },
  };
  const Resources = { Limits: { MemoryBytes: 1e9 }, Reservations: { MemoryBytes: 1e7 } };
  const cluster = await clusterWith({
    app: {
      Labels: { "a.b": "c", "skep.scale": "1..3", "skep.scale.cpu": "50%" },
      TaskTemplate: { ContainerSpec, Resources },
    },
  });
  const { spec, Name } = await cluster.begin("app", { Args: ["sh"], Env: ["A={{x}}"] });
  const context = { service: { id: "", name: Name, labels: {} }, node: {}, task: { slot: 1 } };
  const { ContainerSpec: container, Resources: room } = expandSpec(spec, context).TaskTemplate;
  expect(container).toMatchObject({ Args: ["sh"], Env: ["A={{x}}", "WHO=app.1", "L=c"] });
  expect([container.Hostname, container.Labels, container.FromLabels]).toEqual([
    undefined,
    {},
    { Privileged: true },
  ]);
  expect(Object.keys(spec.Labels)).toEqual(["skep.volume", "skep.run"]);
  expect(room).toEqual({ Limits: Resources.Limits, Reservations: {} });
});

describe("a run's data", () => {
  test("it reads at the home while the service writes, and holds no restart up", async () => {
    const cluster = await clusterWith({ db: mounting(["{{.Service.Name}}-{{.Task.Slot}}"]) });
    const home = cluster.nodeOf("db");
    const [reader, writer] = [
      await cluster.begin("db"),
      await cluster.begin("db", { WriteVolumes: true }),
    ];
    expect([reader.ReadOnly, writer.ReadOnly]).toEqual([["/v0"], []]);
    await cluster.restart("db");
    await cluster.run(10);
    expect([reader.Name, writer.Name, "db"].map((name) => cluster.nodeOf(name))).toEqual([
      home,
      home,
      home,
    ]);
    expect(cluster.homes()).toEqual({ "db-1": home });
  });

  test("it writes in place of a service at zero, which waits for its end", async () => {
    const cluster = await clusterWith({ db: mounting(["data"]) });
    const home = cluster.nodeOf("db");
    await cluster.scale("db", 0);
    await cluster.run(5);
    const [first, second] = [await cluster.begin("db"), await cluster.begin("db")];
    expect([cluster.nodeOf(first.Name), first.ReadOnly, second.ReadOnly]).toEqual([
      home,
      [],
      ["/v0"],
    ]);
    await cluster.scale("db", 1);
    await cluster.run(10);
    expect([cluster.nodesOf("db"), cluster.reasonOf("db")]).toEqual([
      [],
      expect.stringContaining(`the end of the one-off run ${first.Name}`),
    ]);
    await cluster.remove(first.Name);
    await cluster.run(10);
    expect(cluster.nodeOf("db")).toBe(home);
  });

  test.each([
    ["volume", "data"],
    [
      "folder",
      { Type: "bind", Source: "/srv/db", Target: "/d", BindOptions: { CreateMountpoint: true } },
    ],
  ])(
    "a %s without a home gets that of the run, where the service finds it",
    async (_kind, mount) => {
      const cluster = await clusterWith({ db: mounting([mount], replicas(0)) });
      for (const id of ["a", "b"]) await cluster.setAvailability(id, "pause");
      const run = await cluster.begin("db");
      await cluster.run(3);
      await cluster.remove(run.Name);
      for (const id of ["a", "b"]) await cluster.setAvailability(id, "active");
      await cluster.scale("db", 1);
      await cluster.run(10);
      expect([cluster.nodeOf("db"), Object.values(cluster.homes())]).toEqual(["c", ["c"]]);
    },
  );

  test("it reads a folder at its home, and leaves no home of its own", async () => {
    const folder = {
      Type: "bind",
      Source: "/srv/db",
      Target: "/d",
      BindOptions: { CreateMountpoint: true },
    };
    const cluster = await clusterWith({ db: mounting([folder]) });
    const homes = cluster.homes();
    const run = await cluster.begin("db");
    expect([cluster.nodeOf(run.Name), run.ReadOnly]).toEqual([cluster.nodeOf("db"), ["/d"]]);
    await cluster.remove(run.Name);
    await cluster.run(5);
    expect(cluster.homes()).toEqual(homes);
  });

  test("of replicas with a volume on each node, it gets the first one's", async () => {
    const cluster = await clusterWith({ web: mounting(["cache"], replicas(2)) });
    const run = await cluster.begin("web");
    expect([cluster.nodeOf(run.Name), cluster.homes()]).toEqual([
      cluster.tasks("web")[0].nodeId,
      {},
    ]);
  });

  test("it waits for a home that is down, even if its service would fail over", async () => {
    const cluster = await clusterWith({
      db: mounting(["data"], { Labels: { "skep.volume": "anywhere" } }),
    });
    const home = cluster.nodeOf("db");
    await cluster.scale("db", 0);
    await cluster.run(5);
    await cluster.setState(home, "down");
    const run = await cluster.begin("db");
    expect(cluster.status(run)).toMatchObject({
      State: "pending",
      Reason: expect.stringContaining("waits for volume data"),
    });
    await cluster.run(62);
    expect(cluster.runs).toEqual([]);
  });

  test("a move or a restore and a run refuse each other, until the run has ended", async () => {
    const cluster = await clusterWith({ db: mounting(["data"]) });
    const home = cluster.nodeOf("db");
    const other = home === "a" ? "b" : "a";
    const run = await cluster.begin("db");
    await expect(cluster.move("data", other)).rejects.toThrow(`skep service rm ${run.Name}`);
    await expect(cluster.restore("data")).rejects.toThrow(`skep service rm ${run.Name}`);
    cluster.machine(home).endAll(0);
    await cluster.run(10);
    await cluster.move("data", other);
    await expect(cluster.begin("db")).rejects.toThrow("is on its way");
    await cluster.runTo("keeping");
    expect([cluster.nodeOf("db"), cluster.tasks(run.Name).length, cluster.wrong]).toEqual([
      other,
      1,
      [],
    ]);
  });

  test("a drain takes a following volume away from under a run", async () => {
    const cluster = await clusterWith({
      db: mounting(["data"], { Labels: { "skep.volume": "follow" } }),
    });
    const home = cluster.nodeOf("db");
    const run = await cluster.begin("db");
    await cluster.setAvailability(home, "drain");
    await cluster.runTo("keeping");
    expect([cluster.nodeOf("db") === home, cluster.nodesOf(run.Name), cluster.wrong]).toEqual([
      false,
      [],
      [],
    ]);
  });
});

test("a run of a service with a read-only Docker socket gets no more of the API", async () => {
  const Labels = { "io.skep.api-default": "monitor" };
  const cluster = await clusterWith({ app: mounting([], { Labels }) });
  expect(apiAccessOf((await cluster.begin("app")).spec)).toBe("monitor");
});

test("a run gets the checks of a service, and a refused one stores nothing", async () => {
  const cluster = await clusterWith({ app: mounting([], { Labels: { "skep.api": "read" } }) });
  const Mounts = [{ Type: "bind", Source: "/var/run", Target: "/host" }];
  await expect(cluster.begin("app", { Mounts })).rejects.toThrow(/Mounts\[0\].*\/var\/run/);
  expect(cluster.runs).toEqual([]);
});
