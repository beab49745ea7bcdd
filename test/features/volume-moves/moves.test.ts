/** Moves of volumes, with the managers' own duties and a model of the nodes' disks. */
import { afterEach, describe, expect, test } from "vitest";
import type { MoveStep } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { MoveCluster } from "../../lib/move-cluster.ts";
import { mounting } from "../../lib/volume-cluster.ts";

const BEFORE_HOME: readonly MoveStep[] = [
  "probing",
  "copying",
  "stopping",
  "finishing",
  "adopting",
];
const JOB: ServiceSpec = { Mode: { ReplicatedJob: {} } };
const on = (...Constraints: readonly string[]): ServiceSpec => ({
  TaskTemplate: { Placement: { Constraints } },
});

let cluster: MoveCluster;

async function start(spec: ServiceSpec = {}, policy?: "anywhere"): Promise<void> {
  cluster = await MoveCluster.withServices({ db: mounting(["data"], spec) }, policy);
}

afterEach(() => expect(cluster.wrong).toEqual([]));

describe("a move", () => {
  test("takes the task and all its writes to the target, and tells of each step", async () => {
    await start();
    const { ID } = await cluster.move("data", "host-b");
    expect(cluster.list()[0]?.State).toBe("moving to host-b (probing)");
    await cluster.runTo("keeping");
    await cluster.run(2);
    expect([cluster.nodeOf("db"), cluster.disk("a").contentOf("data")]).toEqual(["b", undefined]);
    expect(cluster.events.map(({ move }) => move)).toEqual([...BEFORE_HOME, "starting", "keeping"]);
    expect(await cluster.ask("show-volume-moves", ID)).toMatchObject({
      Services: ["db"],
      Bytes: 1_000,
      CanCancel: false,
      DowntimeMs: expect.any(Number),
    });
    const [row] = cluster.list();
    expect(row).toMatchObject({ Node: "host-b", State: "ready", OldCopies: [{ Node: "host-a" }] });
    expect(row?.Warning).toBeUndefined();
  });

  test("waits for the task that is about to make the volume", async () => {
    await start(on("node.id==a"));
    cluster.machine("a").stopMs = 20_000;
    await cluster.update("db", mounting(["fresh"], on("node.id!=c")));
    await cluster.run(5);
    const [target] = ["a", "b"].filter((id) => id !== cluster.homes()["fresh"]);
    const { ID } = await cluster.move("fresh", target);
    await cluster.run(5);
    expect((await cluster.ask("show-volume-moves", ID)).Waits).toBe("db.1: ready");
    await cluster.runTo("keeping");
    expect(cluster.nodeOf("db")).toBe(target);
    expect(cluster.moves()[0]?.volumes[0]?.identity).not.toBe("");
  });

  test("goes on under a new leader and restarted agents in every step", async () => {
    await start();
    await cluster.move("data", "b");
    for (const step of [...BEFORE_HOME, "starting", "keeping"] as const) {
      await cluster.runTo(step);
      cluster.failOver();
      for (const id of ["a", "b"]) cluster.disk(id).restart();
    }
    expect(cluster.nodeOf("db")).toBe("b");
  });

  test("takes along the sharers, their other volumes, and those volumes' sharers", async () => {
    await start();
    await cluster.add("worker", mounting(["data", "queue"]));
    await cluster.add(
      "reader",
      mounting([{ Type: "volume", Source: "queue", Target: "/q", ReadOnly: true }]),
    );
    cluster.machine("a").stopMs = 5_000;
    expect(await cluster.move("data", "c")).toMatchObject({
      Volumes: ["data", "queue"],
      Services: ["db", "reader", "worker"],
    });
    await cluster.runTo("keeping");
    expect(["db", "worker", "reader"].map((name) => cluster.nodeOf(name))).toEqual(["c", "c", "c"]);
  });

  test("of one slot's volume leaves the other slots alone", async () => {
    await start();
    await cluster.add(
      "shard",
      mounting(["s{{.Task.Slot}}"], { Mode: { Replicated: { Replicas: 2 } } }),
    );
    const [first] = cluster.tasks("shard");
    const target = cluster.homes()["s2"] === "a" ? "b" : "a";
    await cluster.move("s2", target);
    await cluster.runTo("keeping");
    expect([cluster.homes()["s2"], cluster.tasks("shard")[0]]).toEqual([target, first]);
  });

  test.each([{ Condition: "none" }, { MaxAttempts: 1 }] as const)(
    "restarts a task with the policy %o, however often",
    async (RestartPolicy) => {
      await start({ TaskTemplate: { RestartPolicy } });
      for (const target of ["b", "a", "b"]) {
        await cluster.move("data", target);
        await cluster.runTo("keeping");
        expect(cluster.nodeOf("db")).toBe(target);
      }
    },
  );

  test("starts an interrupted job again, and no job that has finished", async () => {
    await start();
    await cluster.scale("db", 0);
    await cluster.add("done", mounting(["data"], JOB));
    cluster.machine("a").endAll(0);
    await cluster.add("long", mounting(["data"], JOB));
    await cluster.move("data", "b");
    await cluster.runTo("keeping");
    expect([cluster.tasks("done").length, cluster.nodeOf("long")]).toEqual([1, "b"]);
  });

  test("does not repeat a job that finishes in the moment of the stop", async () => {
    await start();
    await cluster.scale("db", 0);
    await cluster.add("job", mounting(["data"], JOB));
    await cluster.move("data", "b");
    await cluster.runTo("stopping");
    cluster.machine("a").endAll(0);
    await cluster.clock.advance(1);
    await cluster.runTo("keeping");
    await cluster.run();
    expect(cluster.tasks("job").map(({ status }) => status.state)).toEqual(["complete"]);
  });

  test("waits before the stop for a job that runs only once", async () => {
    await start();
    await cluster.add(
      "job",
      mounting(["data"], { ...JOB, TaskTemplate: { RestartPolicy: { Condition: "none" } } }),
    );
    const { ID } = await cluster.move("data", "b");
    await cluster.run(20);
    expect(await cluster.ask("show-volume-moves", ID)).toMatchObject({
      Step: "copying",
      Waits: "waits for the end of job.a, which runs only once",
    });
    cluster.machine("a").endAll(0);
    await cluster.runTo("keeping");
    expect([cluster.tasks("job").length, cluster.nodeOf("db")]).toEqual([1, "b"]);
  });

  test("as a dry run measures, and changes nothing", async () => {
    await start();
    const tasks = cluster.tasks("db");
    const { ID } = await cluster.move("data", "b", true);
    await cluster.run();
    expect(await cluster.ask("show-volume-moves", ID)).toMatchObject({
      Step: "probed",
      Bytes: 1_000,
    });
    expect([cluster.tasks("db"), cluster.events, cluster.disk("b").staged.size]).toEqual([
      tasks,
      [],
      0,
    ]);
  });

  test.each(["probing", "copying"] as const)("waits for a short absence while %s", async (step) => {
    await start();
    await cluster.move("data", "b");
    await cluster.runTo(step);
    await cluster.setState("b", "down");
    await cluster.run(10);
    await cluster.setState("b", "ready");
    await cluster.runTo("keeping");
    expect(cluster.nodeOf("db")).toBe("b");
  });

  test("keeps its tasks stopped through an update, a new sharer and a new deploy", async () => {
    await start({}, "anywhere");
    cluster.disk("b").hanging.add("adopt");
    await cluster.move("data", "b");
    await cluster.runTo("adopting");
    await cluster.restart("db");
    await cluster.add("late", mounting(["data"]));
    await cluster.remove("db");
    await cluster.add("db", mounting(["data"]));
    expect([cluster.nodesOf("db"), cluster.nodesOf("late")]).toEqual([[], []]);
    expect(cluster.reasonOf("db")).toBe("waits while volume data moves to host-b");
    await expect(cluster.forget("data")).rejects.toThrow("volume data is on its way to host-b");
    cluster.disk("b").hanging.clear();
    await cluster.runTo("keeping");
    expect([cluster.nodeOf("db"), cluster.nodeOf("late")]).toEqual(["b", "b"]);
  });

  test("ends well if the source is removed after the last pass", async () => {
    await start();
    await cluster.move("data", "b");
    await cluster.runTo("adopting");
    await cluster.removeNode("a");
    await cluster.runTo("keeping");
    expect(cluster.nodeOf("db")).toBe("b");
  });
});

describe("a move is refused", () => {
  const BIG: ServiceSpec = { TaskTemplate: { Resources: { Reservations: { NanoCPUs: 2e9 } } } };
  const FOLDER = {
    Type: "bind",
    Source: "/srv/x",
    Target: "/x",
    BindOptions: { CreateMountpoint: true },
  } as const;
  const ROWS: Readonly<Record<string, () => Promise<unknown>>> = {
    "host-b is down": () => cluster.setState("b", "down"),
    "its home host-a is down": () => cluster.setState("a", "down"),
    "the availability of host-b is drain": () => cluster.setAvailability("b", "drain"),
    "other can't run on host-b: node.id!=b is not true": () =>
      cluster.add("other", mounting(["data"], on("node.id!=b"))),
    "can't run on host-b: 2 CPUs needed, 0 free": async () => {
      await cluster.add("filler", {
        TaskTemplate: {
          ...BIG.TaskTemplate,
          ...on("node.id==b").TaskTemplate,
          ContainerSpec: { Image: "app" },
        },
      });
      await cluster.add("one", mounting(["data"], BIG));
      await cluster.add("two", mounting(["data"], BIG));
    },
    "its tasks also need the folder /srv/x on host-a": () =>
      cluster.add("other", mounting(["data", FOLDER])),
    "all uses a volume data on each node where it runs": () =>
      cluster.create("all", mounting(["data"], { Mode: { Global: {} } })),
    "data is on its way to host-c": () => cluster.move("data", "c"),
  };

  test.each(Object.keys(ROWS))("if %s", async (message) => {
    await start();
    await ROWS[message]?.();
    const before = cluster.moves();
    await expect(cluster.move("data", "b")).rejects.toThrow(message);
    expect(cluster.moves()).toEqual(before);
  });

  test("for a folder, an unknown name, an unknown node and the home itself", async () => {
    await start();
    await expect(cluster.move("/srv/x", "b")).rejects.toThrow("is a folder");
    await expect(cluster.move("nope", "b")).rejects.toThrow('volume "nope" has no home');
    await expect(cluster.move("data", "nope")).rejects.toThrow("node nope not found");
    await expect(cluster.move("data", "a")).rejects.toThrow("host-a has it already");
  });
});

test.each([
  ["a move", () => cluster.move("data", "b")],
  ["a restore in place", () => cluster.restore("data")],
])(
  "during %s, a constraint that excludes the source and the target is refused",
  async (_name, begin) => {
    await start();
    await begin();
    await expect(cluster.update("db", on("node.id==c"))).rejects.toThrow(
      /could not start.*wait until/,
    );
  },
);

test("a restore follows one that is under way only with the same snapshot and node", async () => {
  await start();
  const begun = await cluster.restore("data");
  expect((await cluster.restore("data", "a")).id).toBe(begun.id);
  await expect(cluster.restore("data", "b")).rejects.toThrow("is on its way");
  await expect(cluster.restore("data", "a", "5e6f7a8b")).rejects.toThrow("is on its way");
});

describe("a move is given up", () => {
  const BEFORE_STOP: Readonly<Record<string, () => unknown>> = {
    "host-b: rsync is not installed": () =>
      cluster.disk("b").failing.set("probe", "rsync is not installed"),
    "host-b has too little disk space: 1000 B are needed, and 10 B are free": () =>
      Object.assign(cluster.disk("b"), { freeBytes: 10 }),
    "host-b: No space left on device": () =>
      cluster.disk("b").failing.set("fill", "No space left on device"),
    "host-b: No such image: app": () => Object.assign(cluster.machine("b"), { lacksImages: true }),
    "the availability of host-b is pause": () => cluster.setAvailability("b", "pause"),
  };

  test.each(Object.keys(BEFORE_STOP))("without a stop if %s", async (message) => {
    await start();
    const tasks = cluster.tasks("db");
    await cluster.move("data", "b");
    await BEFORE_STOP[message]?.();
    await cluster.expectUndone(message);
    expect(cluster.tasks("db")).toEqual(tasks);
    expect(cluster.list()[0]?.Move?.Error).toContain(message);
  });

  test("if the target lacks a device that its report does not cover", async () => {
    await start();
    const { TaskTemplate } = mounting(["data"]);
    const FromLabels = { Devices: ["/srv/stick"] };
    const ContainerSpec = { ...TaskTemplate.ContainerSpec, FromLabels };
    await cluster.add("other", {
      TaskTemplate: { ContainerSpec },
      Mode: { Replicated: { Replicas: 0 } },
    });
    await cluster.move("data", "b");
    await cluster.expectUndone("host-b: device does not exist: /srv/stick");
  });

  test("if the target lacks a bind mount's path, or has somebody else's volume", async () => {
    await start();
    cluster.machine("a").folders.set("/srv/conf", "filled:1");
    await cluster.add(
      "other",
      mounting(["data", { Type: "bind", Source: "/srv/conf", Target: "/c" }]),
    );
    await cluster.move("data", "b");
    await cluster.expectUndone("host-b: bind source path does not exist: /srv/conf");
    await cluster.remove("other");
    cluster.machine("c").volumes.set("data", "created:1");
    await cluster.move("data", "c");
    await cluster.expectUndone("host-c: it has another volume data");
    expect(cluster.machine("c").volumes.get("data")).toBe("created:1");
  });

  test("and the list leaves its error out while the home is lost", async () => {
    await start();
    cluster.machine("c").volumes.set("data", "created:1");
    await cluster.move("data", "c");
    await cluster.expectUndone("host-c: it has another volume data");
    await cluster.setState("a", "down");
    expect(cluster.list()[0]?.Advice).toContain("out of reach");
    expect(cluster.list()[0]?.Move).toBeUndefined();
    await cluster.setState("a", "ready");
    expect(cluster.list()[0]?.Move?.Error).toContain("another volume");
  });

  test.each(BEFORE_HOME)("by a cancel while %s, also on a paused home", async (step) => {
    await start({ TaskTemplate: { RestartPolicy: { Condition: "none" } } });
    await cluster.setAvailability("a", "pause");
    await cluster.move("data", "b");
    await cluster.runTo(step);
    await cluster.ask("cancel-volume-move", "data");
    await cluster.expectUndone("it was cancelled");
  });

  test.each(
    BEFORE_HOME.flatMap(
      (step) =>
        [
          ["a", step],
          ["b", step],
        ] as const,
    ).slice(0, -2),
  )("if %s goes away while %s", async (id, step) => {
    await start();
    await cluster.move("data", "b");
    await cluster.runTo(step);
    await cluster.setState(id, "down");
    await cluster.run(35);
    if (id === "b") expect(cluster.nodeOf("db")).toBe("a");
    await cluster.setState(id, "ready");
    await cluster.expectUndone(`host-${id} is down`);
  });

  test("if the target is lost with the adopted volume, which no task then uses", async () => {
    await start({}, "anywhere");
    await cluster.move("data", "b");
    await cluster.runTo("adopting");
    cluster.disk("b").take(
      new Map([
        [
          "x",
          {
            action: "adopt",
            transferId: `${cluster.moves()[0]?.id}-0`,
            volume: "data",
            replaces: false,
            labels: {},
          },
        ],
      ]),
    );
    cluster.disk("b").work();
    await cluster.setState("b", "down");
    await cluster.run();
    cluster.disk("b").hanging.add("abandon");
    await cluster.setState("b", "ready");
    await cluster.update("db", on("node.id==b"));
    await cluster.run();
    expect(cluster.reasonOf("db")).toBe(
      "waits until host-b has put away its outdated copy of volume data. First remove the containers on host-b that use it, if any do",
    );
  });

  test("if the service is scaled to several replicas during the stop", async () => {
    await start();
    await cluster.move("data", "b");
    await cluster.runTo("finishing");
    await cluster.update("db", { Mode: { Replicated: { Replicas: 2 } }, ...on("node.id==a") });
    await cluster.run();
    expect(cluster.moves()[0]?.error).toContain("db uses a volume data on each node where it runs");
    expect(cluster.nodesOf("db")).toEqual(["a", "a"]);
  });

  test("if the last pass makes no progress", async () => {
    await start();
    await cluster.move("data", "b");
    await cluster.runTo("finishing");
    cluster.disk("b").hanging.add("fill");
    await cluster.clock.advance(16 * 60_000);
    await cluster.expectUndone("it made no progress for 15 minutes");
  });

  test("no more once the home has changed", async () => {
    await start();
    const { ID } = await cluster.move("data", "b");
    await cluster.runTo("starting");
    await expect(cluster.ask("cancel-volume-move", ID)).rejects.toThrow("too late to cancel");
  });
});
