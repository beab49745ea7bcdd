/** The homes of bind mounts' folders, from the scheduler to the agent's task loop. */
import { describe, expect, test } from "vitest";
import { explainName } from "../../../manager/features/plan/why.ts";
import { obstacleOf } from "../../../manager/features/rebalance/rebalance-plan.ts";
import { useCopies } from "../../../manager/features/volume-copies/use.ts";
import { DutyViews } from "../../../manager/topics/duty-views.ts";
import type { Mount, ServiceSpec } from "../../../shared/domain/spec.ts";
import type { PathNotes } from "../../../shared/domain/volumes/folders.ts";
import { newReview } from "../../lib/review.ts";
import { labelled, on, START_FIRST } from "../../lib/volume-cases.ts";
import { mounting, VolumeCluster } from "../../lib/volume-cluster.ts";

const NODES = ["a", "b", "c"];
const plain = (Source: string): Mount => ({ Type: "bind", Source, Target: Source });
const made = (Source: string, ReadOnly = false): Mount => ({
  ...plain(Source),
  ReadOnly,
  BindOptions: { CreateMountpoint: true },
});
const replicas = (Replicas: number): ServiceSpec => ({ Mode: { Replicated: { Replicas } } });
const noted = (notes: PathNotes): ServiceSpec => ({
  Labels: { "skep.paths": JSON.stringify(notes) },
});
/** Two writers of one folder must be different programs, or the leader takes one for a rename. */
const tool = (mount: Mount, spec: ServiceSpec = {}): ServiceSpec => {
  const { TaskTemplate, ...rest } = mounting([mount], spec);
  const ContainerSpec = { ...TaskTemplate.ContainerSpec, Image: "tool" };
  return { ...rest, TaskTemplate: { ...TaskTemplate, ContainerSpec } };
};
const nodesWith = (cluster: VolumeCluster, path: string): readonly string[] =>
  NODES.filter((id) => cluster.machine(id).folders.has(path));

/** The service db runs with /srv/pg. Its home is the busiest node, so the last choice. */
async function withDb(
  spec: ServiceSpec = {},
  policy: "home" | "anywhere" = "home",
): Promise<{ cluster: VolumeCluster; home: string }> {
  const cluster = await VolumeCluster.start(policy);
  await cluster.create("db", mounting([made("/srv/pg")], spec));
  await cluster.run(4);
  const home = cluster.nodeOf("db");
  await cluster.create("busy", mounting([], { ...on(home), ...replicas(3) }));
  await cluster.run(2);
  return { cluster, home };
}

describe("a service that writes a folder", () => {
  test("returns to it after an update, a crash, a scale and a new deploy", async () => {
    const { cluster, home } = await withDb();
    const changes = [
      () => cluster.restart("db"),
      () => cluster.machine(home).endAll(1),
      async () => {
        await cluster.update("db", { ...replicas(3), ...labelled("shared") });
        await cluster.run();
        await cluster.update("db", { ...replicas(1), Labels: {} });
      },
      () => cluster.remove("db").then(() => cluster.create("db", mounting([made("/srv/pg/")]))),
    ];
    cluster.machine(home).folders.set("/srv/pg/", "filled:1");
    for (const change of changes) {
      await change();
      cluster.failOver();
      await cluster.run();
      expect(cluster.nodeOf("db")).toBe(home);
    }
    expect(nodesWith(cluster, "/srv/pg")).toEqual([home]);
    expect(cluster.events).toEqual([]);
    expect(cluster.list()).toMatchObject([{ Name: "/srv/pg", State: "ready", Services: ["db"] }]);
  });

  test.for(["home", "anywhere"] as const)(
    "waits for its node under the policy %s",
    async (policy) => {
      const { cluster, home } = await withDb({}, policy);
      await cluster.setAvailability(home, "drain");
      await cluster.run();
      expect(cluster.reasonOf("db")).toContain(`waits for folder /srv/pg on host-${home}`);
      expect(cluster.reasonOf("db")).toContain("`skep volume forget /srv/pg`");
      const why = cluster.store.view((tx) => explainName(tx, "db", cluster.clock.now()));
      expect(why.Volumes).toMatchObject([{ Name: "/srv/pg", State: "node drained" }]);
      await cluster.setAvailability(home, "active");
      await cluster.setState(home, "down");
      await cluster.run(30);
      expect(nodesWith(cluster, "/srv/pg")).toEqual([home]);
      await cluster.forget("/srv/pg");
      await cluster.run();
      expect(nodesWith(cluster, "/srv/pg")).toHaveLength(2);
      expect(cluster.events.at(-1)?.["warning"]).toContain("with a new folder /srv/pg");
    },
  );

  test("fails over with the label anywhere", async () => {
    const { cluster, home } = await withDb(labelled("anywhere"));
    await cluster.setAvailability(home, "drain");
    await cluster.run();
    expect(cluster.nodeOf("db")).not.toBe(home);
  });

  test("never runs twice", async () => {
    const { cluster, home } = await withDb(START_FIRST);
    cluster.machine(home).stopMs = 3_000;
    await cluster.restart("db");
    await cluster.run();
    expect([cluster.nodeOf("db"), cluster.machine(home).mostWriters]).toEqual([home, 1]);
  });

  test("waits while the folder is gone or another empty one, and takes a restored one", async () => {
    const { cluster, home } = await withDb();
    const { folders } = cluster.machine(home);
    folders.delete("/srv/pg");
    cluster.machine(home).endAll(255);
    await cluster.run();
    expect(cluster.reasonOf("db")).toContain(`folder /srv/pg is gone from host-${home}`);
    expect(nodesWith(cluster, "/srv/pg")).toEqual([]);
    folders.set("/srv/pg", "empty:other");
    await cluster.run();
    expect(cluster.reasonOf("db")).toContain("is not the one that had the data");
    folders.set("/srv/pg", "filled:other");
    await cluster.run();
    expect([cluster.nodeOf("db"), cluster.events]).toEqual([home, []]);
  });
});

describe("skep volume use with a folder", () => {
  const use = (
    { store, clock }: VolumeCluster,
    Node: string,
    path = "/srv/pg",
    ...more: string[]
  ) =>
    store.update((tx) =>
      useCopies({ Names: [path, ...more], Node })(tx, clock.now(), {
        views: new DutyViews(),
        review: newReview(),
      }),
    );

  /** The home is down, and the node `new` has its name. */
  async function reinstalled(second = made("/srv/pg", true)) {
    const { cluster, home } = await withDb();
    await cluster.create("second", tool(second));
    await cluster.run();
    await cluster.setState(home, "down");
    cluster.machine(home).endAll(255);
    await cluster.addNode("new");
    await cluster.store.update((tx) => {
      const node = tx.get("node", "new");
      tx.update("node", {
        ...node,
        description: { ...node.description, hostname: `host-${home}` },
      });
    });
    await cluster.run(30);
    return { cluster, home };
  }

  test.for(["down", "removed"])("is the advice when the home is %s", async (state) => {
    const { cluster, home } = await reinstalled();
    if (state === "removed") await cluster.removeNode(home);
    cluster.machine("new").folders.set("/srv/pg", "filled:1");
    await cluster.run();
    const word = state === "removed" ? `host-${home}` : "new";
    const when = state === "removed" ? "To use that" : "If the node is off for good";
    const advice = `may still have /srv/pg. ${when}: \`skep volume use /srv/pg ${word}\`.`;
    expect(cluster.reasonOf("db")).toContain(advice);
    expect(cluster.list()[0].Advice).toContain(advice);
    await use(cluster, word);
    await cluster.run();
    expect(["db", "second"].map((name) => cluster.nodeOf(name))).toEqual(["new", "new"]);
    expect(cluster.events).toEqual([]);
  });

  test("starts on no missing or empty folder, and can be corrected", async () => {
    const { cluster, home } = await reinstalled();
    await cluster.remove("second");
    await use(cluster, "new");
    await cluster.run();
    expect(cluster.reasonOf("db")).toContain("folder /srv/pg is gone from");
    cluster.machine("new").folders.set("/srv/pg", "empty:other");
    await cluster.run();
    expect(cluster.reasonOf("db")).toContain("is not the one that had the data");
    const other = NODES.find((id) => id !== home);
    cluster.machine(other).folders.set("/srv/pg", "filled:2");
    await use(cluster, other, "/srv/pg/");
    await cluster.run();
    expect([cluster.nodeOf("db"), cluster.machine("new").mostWriters]).toEqual([other, 0]);
  });

  test("leaves no overlapping folder behind, and no task that uses one", async () => {
    const { cluster, home } = await withDb();
    const other = NODES.find((id) => id !== home);
    await cluster.create("worker", tool(made("/srv/pg/wal")));
    await cluster.create("readers", mounting([made("/srv/pg", true)], replicas(2)));
    await cluster.run();
    for (const name of ["db", "worker", "readers"]) {
      await expect(use(cluster, other)).rejects.toThrow("is in use by");
      await cluster.scale(name, 0);
      await cluster.run();
    }
    await expect(use(cluster, other)).rejects.toThrow(`overlaps /srv/pg/wal, which would stay`);
    await expect(use(cluster, other, "/srv/pg/wal")).rejects.toThrow("overlaps /srv/pg, which");
    for (const path of ["/srv/pg", "/srv/pg/wal"])
      cluster.machine(other).folders.set(path, "filled:1");
    await use(cluster, other, "/srv/pg", "/srv/pg/wal");
    for (const name of ["db", "worker"]) await cluster.scale(name, 1);
    await cluster.run();
    expect(["db", "worker"].map((name) => cluster.nodeOf(name))).toEqual([other, other]);
  });

  test("takes overlapping folders along to a machine that has joined again", async () => {
    const { cluster } = await reinstalled(made("/srv/pg/wal"));
    for (const path of ["/srv/pg", "/srv/pg/wal"])
      cluster.machine("new").folders.set(path, "filled:1");
    const { answer } = await use(cluster, "new");
    expect(answer.Folders.map(({ Path }) => Path)).toEqual(["/srv/pg", "/srv/pg/wal"]);
    await cluster.run();
    expect(["db", "second"].map((name) => cluster.nodeOf(name))).toEqual(["new", "new"]);
  });

  test("is no advice in a recovered cluster, and ends no wait for a word on a dump", async () => {
    const { cluster, home } = await reinstalled();
    const wait = (isHeld: boolean) =>
      cluster.store.update((tx) => {
        const awaited = { name: "db:/srv/pg", path: "/srv/pg", nodeIds: [home], isHeld };
        tx.update("cluster", { ...[...tx.all("cluster")][0], awaitedVolumes: [awaited] });
      });
    await wait(false);
    expect(cluster.list()[0].Advice).toBeUndefined();
    await wait(true);
    await expect(use(cluster, "new")).rejects.toThrow("`skep recover` says what to do");
  });

  test("refuses a folder in use, and one without a home", async () => {
    const { cluster, home } = await withDb();
    const other = NODES.find((id) => id !== home);
    await expect(use(cluster, other)).rejects.toThrow("folder /srv/pg is in use by db.1");
    await expect(use(cluster, other, "/srv/none")).rejects.toThrow("has no home");
    const before = cluster.tasks("db");
    await use(cluster, home);
    await cluster.run();
    expect(cluster.tasks("db")).toEqual(before);
  });
});

describe("services that share a folder", () => {
  test.for([
    ["the same one", made("/srv/pg"), 1],
    ["one inside", made("/srv/pg/wal"), 1],
    ["one around it, read by replicas", made("/srv", true), 2],
  ] as const)("follow its home: %s", async ([, mount, count]) => {
    const { cluster, home } = await withDb();
    await cluster.create("other", tool(mount, replicas(count)));
    await cluster.run();
    expect(cluster.nodesOf("other")).toEqual(Array(count).fill(home));
    const obstacle = cluster.store.view((tx) =>
      obstacleOf(tx, tx.by("service", "name", "other")[0]),
    );
    expect(obstacle).toMatch(/^its tasks run where their/);
    await cluster.setAvailability(home, "drain");
    await cluster.run();
    expect(cluster.nodesOf("other")).toEqual([]);
    expect(cluster.reasonOf("other")).toContain(`on host-${home}`);
  });

  test("start where one of them must run, whichever comes first", async () => {
    const cluster = await VolumeCluster.start();
    await cluster.create("writer", mounting([made("/srv/site/html")]));
    await cluster.create("reader", mounting([made("/srv/site", true)], replicas(2)));
    await cluster.create("editor", tool(made("/srv/site/html"), on("c")));
    await cluster.run();
    expect(["writer", "reader", "editor"].flatMap((name) => cluster.nodesOf(name))).toEqual(
      Array(4).fill("c"),
    );
    expect(cluster.list()).toMatchObject([{ NodeID: "c", Services: ["editor", "writer"] }]);
  });

  test("have a folder each if their constraints keep them apart", async () => {
    const cluster = await VolumeCluster.start();
    await cluster.create("first", mounting([made("/srv/pg")], on("a")));
    await cluster.create("second", mounting([made("/srv/pg")], on("b")));
    await cluster.run();
    expect([cluster.nodeOf("first"), cluster.nodeOf("second")]).toEqual(["a", "b"]);
    await expect(cluster.forget("/srv/pg")).rejects.toThrow("expected one of first:/srv/pg (on");
    await cluster.remove("first");
    await cluster.run();
    await cluster.forget("first:/srv/pg");
    await cluster.run();
    expect(cluster.homes()["second:/srv/pg"]).toBe("b");
  });
});

describe("no home binds", () => {
  test.for([
    ["the engine's socket", made("/var/run/docker.sock")],
    ["a folder that services only read", made("/mnt/media", true)],
    ["a plain bind mount in which no node has found data", plain("/mnt/media")],
  ] as const)("%s", async ([, mount]) => {
    const cluster = await VolumeCluster.start();
    for (const id of NODES) cluster.machine(id).folders.set(mount.Source ?? "", "filled:1");
    await cluster.create("one", mounting([mount]));
    await cluster.create("many", mounting([mount], replicas(3)));
    await cluster.run();
    expect(cluster.nodesOf("many")).toEqual(NODES);
    const first = cluster.nodeOf("one");
    await cluster.setAvailability(first, "drain");
    await cluster.run();
    expect(cluster.nodeOf("one")).not.toBe(first);
    expect(cluster.list()).toEqual([]);
  });

  test("replicas that each write their node's folder", async () => {
    const cluster = await VolumeCluster.start();
    await cluster.create("cache", mounting([made("/srv/cache")], replicas(3)));
    await cluster.run();
    expect([cluster.nodesOf("cache"), nodesWith(cluster, "/srv/cache")]).toEqual([NODES, NODES]);
  });

  test("a folder on NFS, but no node makes a local one in its place", async () => {
    const cluster = await VolumeCluster.start();
    for (const id of ["a", "c"]) cluster.machine(id).folders.set("/nfs/pg", "shared");
    await cluster.create("db", mounting([made("/nfs/pg")], on("a")));
    await cluster.run();
    await cluster.update("db", { TaskTemplate: { Placement: {} } });
    await cluster.setAvailability("a", "drain");
    await cluster.run(30);
    expect([cluster.nodeOf("db"), nodesWith(cluster, "/nfs/pg")]).toEqual(["c", ["a", "c"]]);
    expect(cluster.events).toEqual([]);
  });
});

describe("a folder that the deploy saw on a node", () => {
  test("keeps all replicas there until it is forgotten", async () => {
    const cluster = await VolumeCluster.start("anywhere");
    const spec = { ...noted({ "/app/html": { Node: "c" } }), ...replicas(3) };
    await cluster.create("web", mounting([made("/app/html", true)], spec));
    await cluster.run();
    expect(cluster.nodesOf("web")).toEqual(["c", "c", "c"]);
    await cluster.setAvailability("c", "drain");
    await cluster.run();
    expect(cluster.reasonOf("web")).toContain("waits for folder /app/html on host-c");
    await cluster.forget("/app/html");
    await cluster.run();
    expect(cluster.nodesOf("web")).toHaveLength(3);
  });

  test.for([
    [false, "c"],
    [true, "a"],
  ] as const)("outlasts `stack rm` unless it is read-only: %s", async ([readOnly, expected]) => {
    const cluster = await VolumeCluster.start();
    const from = (Node: string): ServiceSpec =>
      mounting([made("/app/data", readOnly)], noted({ "/app/data": { Node } }));
    await cluster.create("web", from("c"));
    await cluster.run();
    await cluster.remove("web");
    await cluster.run(1);
    await cluster.create("web", from("a"));
    await cluster.run();
    expect(cluster.nodeOf("web")).toBe(expected);
  });

  test("gets its home from the label without a new task", async () => {
    const cluster = await VolumeCluster.start("anywhere");
    for (const id of NODES) cluster.machine(id).folders.set("/app/data", `filled:${id}`);
    await cluster.create("db", mounting([plain("/app/data")]));
    await cluster.run();
    const home = cluster.nodeOf("db");
    await cluster.update("db", noted({ "/app/data": { Node: home } }));
    await cluster.create("busy", mounting([], { ...on(home), ...replicas(3) }));
    await cluster.run();
    expect(cluster.tasks("db")).toHaveLength(1);
    await cluster.restart("db");
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe(home);
  });

  test("keeps a task that writes it, though another node has content there too", async () => {
    const cluster = await VolumeCluster.start();
    for (const id of NODES) cluster.machine(id).folders.set("/srv/pg", `filled:${id}`);
    const notes = noted({ "/srv/pg": { Node: "c", Found: true } });
    await cluster.create("db", mounting([plain("/srv/pg")], notes));
    await cluster.run();
    await cluster.setAvailability("c", "drain");
    await cluster.run(30);
    expect(cluster.reasonOf("db")).toContain("waits for folder /srv/pg on host-c");
    await cluster.act("set-volume-policy", { Policy: "anywhere" });
    await cluster.run();
    expect(cluster.nodeOf("db")).not.toBe("c");
  });

  test("lets a reader move to a node that has content there too, and else makes it wait", async () => {
    const cluster = await VolumeCluster.start();
    cluster.machine("c").folders.set("/srv/pg", "filled:c");
    cluster.machine("a").folders.set("/srv/pg", "empty:a");
    const notes = noted({ "/srv/pg": { Node: "c", Found: true } });
    await cluster.create("db", mounting([{ ...plain("/srv/pg"), ReadOnly: true }], notes));
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe("c");
    await cluster.setAvailability("c", "drain");
    await cluster.run(30);
    expect(cluster.reasonOf("db")).toContain("waits for folder /srv/pg on host-c");
    await cluster.addNode("d");
    cluster.machine("d").folders.set("/srv/pg", "filled:d");
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe("d");
  });
});

test("a data folder's volume gets more replicas only with a constraint for its home", async () => {
  const VolumeOptions = { Labels: { "skep.folder": "data" } };
  const data = [
    { Type: "volume", Source: "shop_folder-data-0a1b2c3d", Target: "/d", VolumeOptions },
  ];
  const cluster = await VolumeCluster.start("home");
  await cluster.create("db", mounting(data));
  await cluster.run(4);
  const home = cluster.nodeOf("db");
  const other = NODES.find((id) => id !== home);
  const refusal = `add the constraint node.hostname==host-${home}`;
  await expect(cluster.update("db", mounting(data, replicas(3)))).rejects.toThrow(refusal);
  await cluster.update("db", mounting(data, { ...on(home), ...replicas(2) }));
  await cluster.run(20);
  expect(cluster.nodesOf("db")).toEqual([home, home]);
  const moved = mounting(data, { ...on(other), ...replicas(2) });
  await expect(cluster.update("db", moved)).rejects.toThrow(refusal);
  await cluster.update("db", mounting(data, { ...on(home), ...replicas(3) }));
});
