/** Services' problems, with the real orchestrator, scheduler and task loops on virtual time. */
import { describe, expect, test } from "vitest";
import { TaskRejected } from "../../../../agent/runtime/runtime.ts";
import { noticesOf } from "../../../../shared/domain/verdict/notices.ts";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { mounting } from "../../../../test/lib/volume-cluster.ts";
import { resumeUpdate } from "../../../control/update-actions.ts";
import { newMeta } from "../../../store/new-meta.ts";

const SECOND_NS = 1e9;
const image = (Image: string) => ({ TaskTemplate: { ContainerSpec: { Image } } });

async function crashing(upMs: number, historyLimit?: number) {
  const cluster = await ProblemCluster.withManagers();
  if (historyLimit !== undefined) await cluster.keepHistory(historyLimit);
  cluster.crashEvery("d", upMs);
  await cluster.create("web", on("d"));
  await cluster.run((2 * upMs) / 1000 + 15);
  expect(cluster.news).toEqual(["+ web keeps crashing"]);
  return cluster;
}
const BEGAN_AND_ENDED = ["+ web keeps crashing", "- web keeps crashing"];

describe("a crash loop", () => {
  test("of a preview is listed apart, so that it raises no alarm", async () => {
    const cluster = await ProblemCluster.withManagers();
    cluster.crashEvery("d", 1_000);
    await cluster.create("web", on("d"));
    await cluster.store.update((tx) => {
      const preview = { parent: "staging", name: "a", expiresMs: 4e12, volumes: [] };
      tx.create("ownedStack", { id: "staging-a", meta: newMeta(), owner: "its", preview });
      tx.update("service", { ...tx.by("service", "name", "web")[0], owner: "its" });
    });
    await cluster.run(30);
    expect(cluster.news).toEqual([]);
    const list = cluster.manager("c").list();
    expect(list).toMatchObject({ problems: [], previewProblems: [{ kind: "crash-loop" }] });
    expect(noticesOf(list)).toContainEqual({
      label: "Preview",
      text: expect.stringContaining("web keeps crashing"),
    });
  });

  test("has its cause, evidence and next step, alike on all managers", async () => {
    const cluster = await crashing(35_000);
    expect(cluster.problems()).toMatchObject([
      {
        kind: "crash-loop",
        severity: "critical",
        cause: expect.stringMatching(/^Its process exits with code 3 after about 3\d s\.$/),
        evidence: { exitCode: 3, logLines: ["web says no"], deploy: { version: 1 } },
        consequences: [{ text: "web has 0 of 1 replicas that stay up" }],
        next: { command: "skep service logs --tail 100 web" },
        nodes: [{ name: "host-d" }],
      },
    ]);
    expect(cluster.problems("a")).toEqual(cluster.problems("b"));
  });

  test.each([undefined, 0])(
    "lasts through running tasks, elections and restarts, with a history limit of %s",
    async (limit) => {
      const cluster = await crashing(35_000, limit);
      const [{ id, startedMs }] = cluster.problems();
      for (const leader of ["b", "c", "a", "b"]) {
        cluster.leader = leader;
        cluster.failOver();
        await cluster.run(17);
        cluster.restartManager(leader);
        await cluster.run(13);
        const evidence = { logLines: ["web says no"] };
        expect(cluster.problems()).toMatchObject([
          { id, startedMs, severity: "critical", evidence },
        ]);
      }
      expect(cluster.news).toHaveLength(1);
    },
  );

  test("ends when a task has run clearly longer than those before", async () => {
    const cluster = await crashing(35_000);
    cluster.crashEvery("d", undefined);
    await cluster.run(70);
    expect(cluster.news).toHaveLength(1);
    await cluster.run(30);
    expect(cluster.news).toEqual(BEGAN_AND_ENDED);
    // The stored failures tell a new leader of no loop, also beside a young task.
    await cluster.restart("web");
    await cluster.run(2);
    cluster.leader = "b";
    await cluster.run(30);
    expect(cluster.news).toEqual(BEGAN_AND_ENDED);
  });

  test("offers the rollback too if a deploy has brought it", async () => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.create("web", on("d"));
    await cluster.run(20);
    await cluster.update("web", image("app:2"));
    await cluster.run(10);
    cluster.crashEvery("d", 75_000);
    await cluster.run(170);
    const commands = ["skep service logs --tail 100 web", "skep service rollback web --to 1"];
    expect(cluster.problems()).toMatchObject([
      { kind: "crash-loop", next: { alternatives: commands.map((command) => ({ command })) } },
    ]);
  });

  test("ends soon after a deploy, and begins anew with the next crash", async () => {
    const cluster = await crashing(35_000);
    await cluster.update("web", image("app:2"));
    await cluster.run(18);
    expect(cluster.news).toEqual(BEGAN_AND_ENDED);
    await cluster.run(25);
    expect(cluster.problems()).toMatchObject([
      { evidence: { deploy: { version: 2, changed: ["Image app → app:2"] } } },
    ]);
  });

  test("does not end with a forced update, or with its node", async () => {
    const cluster = await crashing(35_000);
    await cluster.restart("web");
    await cluster.run(20);
    await cluster.setState("d", "down");
    await cluster.run(200);
    cluster.leader = "b";
    await cluster.run(30);
    expect(cluster.news).toEqual(["+ web keeps crashing", "+ The node host-d is down"]);
    expect(cluster.problems()[1].evidence.logLines).toEqual(["web says no"]);
  });

  test.each([
    ["removed", (cluster) => cluster.remove("web")],
    ["scaled to zero", (cluster) => cluster.scale("web", 0)],
  ])("ends when its service is %s", async (_name, act) => {
    const cluster = await crashing(2_000);
    await act(cluster);
    await cluster.run(7);
    expect(cluster.news).toEqual(BEGAN_AND_ENDED);
  });

  test("begins and ends after the clock was set back", async () => {
    const cluster = await crashing(2_000);
    cluster.crashEvery("d", undefined);
    await cluster.run(8);
    cluster.clock.set(-600_000);
    await cluster.create("late", on("nowhere"));
    await cluster.run(30);
    expect(cluster.news.toSorted()).toEqual(["+ late waits for a node", ...BEGAN_AND_ENDED]);
  });

  test("is one problem for services that print the same, and only for them", async () => {
    const cluster = await ProblemCluster.withManagers();
    cluster.logOf = (name) => [name === "other" ? "no config" : `10.0.0.${name.length}: refused`];
    cluster.crashEvery("d", 2_000);
    for (const name of ["api", "worker", "other"]) await cluster.create(name, on("d"));
    await cluster.run(60);
    expect(cluster.news.toSorted()).toEqual([
      "+ api and worker keep crashing",
      "+ other keeps crashing",
    ]);
  });

  test("includes a command that keeps ending with 0", async () => {
    const cluster = await ProblemCluster.withManagers();
    cluster.crashEvery("d", 1_000, 0);
    await cluster.create("web", on("d"));
    await cluster.run(60);
    expect(cluster.news).toEqual(["+ web keeps restarting"]);
  });
});

describe("tasks that cannot start", () => {
  test("are one problem if their errors differ only in a port or an id", async () => {
    const cluster = await ProblemCluster.withManagers();
    let port = 8000;
    cluster.machine("d").start = async (id) => {
      throw new TaskRejected(
        `endpoint x.1.${id}: Bind for 0.0.0.0:${port++} failed: port is already allocated`,
      );
    };
    for (const name of ["v", "w", "x", "y", "z"]) await cluster.create(name, on("d"));
    await cluster.run(60);
    expect(cluster.news).toEqual(["+ v, w and 3 more cannot start"]);
    expect(cluster.problems()[0].cause).toMatch(
      /^Ports 80\d\d, 80\d\d and 3 more are already in use on host-d\.$/,
    );
  });

  test("end as a problem once the image is there", async () => {
    const cluster = await ProblemCluster.withManagers();
    cluster.machine("d").lacksImages = true;
    await cluster.create("web", on("d"));
    await cluster.run(15);
    expect(cluster.problems()).toMatchObject([
      { kind: "rejected-tasks", cause: "Its task does not start on host-d: No such image." },
    ]);
    cluster.machine("d").lacksImages = false;
    await cluster.run(25);
    expect(cluster.news).toEqual(["+ web cannot start", "- web cannot start"]);
  });

  test.each([
    ["manifest for app not found: manifest unknown", "its registry has no such name or tag"],
    ["pull access denied for app, repository does not exist", "its registry refuses the pull"],
    ["Get https://r.test/v2/: dial tcp: lookup r.test: no such host", "cannot reach its registry"],
  ])("say what the engine means by %s", async (words, why) => {
    const cluster = await ProblemCluster.withManagers();
    const error = `No such image: app:1@sha256:${"0".repeat(64)} (${words})`;
    cluster.machine("d").prepare = () => Promise.reject(new TaskRejected(error));
    await cluster.create("web", on("d"));
    await cluster.run(15);
    const [{ cause, evidence }] = cluster.problems();
    expect(cause).toContain(`The node does not have the image app:1, and ${why}`);
    expect(evidence.logLines).toEqual([error]);
  });

  test.each(["stop-first", "start-first"])("say that a %s update is stuck", async (Order) => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("web", on("d", { UpdateConfig: { Order } }));
    await cluster.update("web", on("nowhere"));
    await cluster.run(15);
    expect(cluster.problems()[0].consequences.at(-1).text).toBe("The update of web is stuck");
  });

  test("list the services that wait for them, and a service that does not exist", async () => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.create("db", on("nowhere"));
    await cluster.createAfter("app", "db");
    await cluster.createAfter("proxy", "app");
    await cluster.createAfter("orphan", "typo");
    await cluster.run(65);
    expect(cluster.news).toEqual(["+ db waits for a node", "+ orphan cannot start yet"]);
    expect(cluster.problems()[0].consequences.map(({ text }) => text)).toEqual([
      "db runs 0 of 1 replicas",
      "app waits with its start",
      "proxy waits with its start",
    ]);
  });

  test("show a hook's output only as evidence", async () => {
    const cluster = await ProblemCluster.withManagers();
    cluster.machine("d").start = async () => {
      throw new TaskRejected("post_start hook sh exited with 1: password=hunter2");
    };
    await cluster.create("web", on("d"));
    await cluster.run(20);
    const [{ evidence, ...rest }] = cluster.problems();
    expect(evidence.logLines).toEqual(["password=hunter2"]);
    expect(rest.cause).toContain("post_start hook sh exited with 1.");
    expect(JSON.stringify(rest)).not.toContain("hunter2");
  });

  test("name the constraint that no node meets", async () => {
    const cluster = await ProblemCluster.withManagers();
    for (const name of ["x", "y"]) await cluster.create(name, on("e"));
    await cluster.create("z", on("f"));
    await cluster.run(15);
    expect(cluster.problems()[0].cause).toMatch(
      /not satisfied on 4 nodes\. It asks for node.id==e/,
    );
    await cluster.addNode("e");
    await cluster.run(8);
    expect(cluster.news).toEqual([
      "+ x and y wait for a node",
      "+ z waits for a node",
      "- x and y wait for a node",
    ]);
  });

  test("name the volume that they wait for", async () => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("db", mounting(["data"]));
    const home = cluster.nodeOf("db");
    await cluster.setAvailability(home, "drain");
    await cluster.run(20);
    expect(cluster.problems()).toMatchObject([
      { kind: "waiting-volume", cause: expect.stringContaining(`volume data on host-${home}`) },
    ]);
    expect(cluster.problems()[0].cause).not.toContain("forget");
  });
});

describe("a failed update", () => {
  async function updated(FailureAction: string) {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("web", on("d", { UpdateConfig: { FailureAction } }));
    const machine = cluster.machine("d");
    const prepare = machine.prepare.bind(machine);
    machine.prepare = async (task) => {
      if (task.spec.TaskTemplate.ContainerSpec.Image !== "bad") return prepare(task);
      throw new TaskRejected("No such image: bad");
    };
    await cluster.update("web", image("bad"));
    await cluster.run(40);
    return cluster;
  }
  const evidence = { deploy: { version: 2, changed: ["Image app → bad"] } };

  test("is one problem while it is paused", async () => {
    const cluster = await updated("pause");
    const cause =
      "Version 2 does not work. The node does not have the image bad, and cannot pull it.";
    expect(cluster.problems()).toMatchObject([
      { kind: "update", cause, evidence, next: { command: "skep update abort web" } },
    ]);
    await cluster.update("web", image("app:3"));
    await cluster.run(20);
    expect(cluster.news).toEqual(["+ web has paused its update", "- web has paused its update"]);
  });

  test("advises to resume once the volumes that it waited for have one home", async () => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("other", mounting(["y"], on("b")));
    await cluster.remove("other");
    await cluster.add("web", mounting(["x"], on("d")));
    cluster.isJudged = false;
    await cluster.update("web", mounting(["x", "y"], on("d")));
    await cluster.run(40);
    const cause = expect.stringContaining("different homes");
    expect(cluster.problems()).toMatchObject([{ kind: "update", cause }]);
    await cluster.move("y", "d");
    await cluster.run(40);
    expect(cluster.problems()).toMatchObject([
      {
        cause: expect.stringContaining("are on one node now"),
        next: { command: "skep update resume web" },
      },
    ]);
    await cluster.store.update((tx) => {
      resumeUpdate(tx, tx.by("service", "name", "web")[0], { now: cluster.clock.now() });
    });
    await cluster.run(40);
    expect(cluster.problems()).toEqual([]);
  });

  test("is a warning for an hour after it has rolled itself back", async () => {
    const cluster = await updated("rollback");
    expect(cluster.problems()).toMatchObject([{ severity: "warning", evidence }]);
    await cluster.clock.advance(3_600_000);
    const title = "web has rolled back its update";
    expect(cluster.news).toEqual([`+ ${title}`, `- ${title}`]);
  });
});

describe("a failure without a restart", () => {
  const never = { TaskTemplate: { RestartPolicy: { Condition: "none" } } };

  test.each([
    ["a service", {}, "missing-replicas"],
    ["a global service", { Mode: { Global: {} } }, "missing-replicas"],
    ["a job", { Mode: { ReplicatedJob: {} } }, "failed-job"],
  ])("of %s lasts until it runs again", async (_name, mode, kind) => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("web", on("d", { ...never, ...mode }));
    cluster.machine("d").endAll(2);
    await cluster.run(20);
    const severity = kind === "failed-job" ? "warning" : "critical";
    expect(cluster.problems()).toMatchObject([{ kind, severity, evidence: { exitCode: 2 } }]);
    await cluster.restart("web");
    await cluster.run(10);
    expect(cluster.news.map(([sign]) => sign)).toEqual(["+", "-"]);
  });

  test("of a job whose exit nobody has seen says so, and lasts until it runs again", async () => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("web", on("d", { Mode: { ReplicatedJob: {} } }));
    const machine = cluster.machine("d");
    machine.endAll(0);
    machine.containers.clear();
    await cluster.run(60);
    expect(cluster.problems()).toMatchObject([
      {
        kind: "failed-job",
        title: "web has ended, and its result is unknown",
        next: { command: "skep service restart web" },
      },
    ]);
    expect(machine.running).toEqual([]);
    await cluster.restart("web");
    await cluster.run(10);
    expect(cluster.news.map(([sign]) => sign)).toEqual(["+", "-"]);
  });

  test("of a scheduled job lasts until a run succeeds", async () => {
    const cluster = await ProblemCluster.withManagers();
    cluster.crashEvery("d", 1_000, 4);
    const scheduled = { Mode: { ReplicatedJob: {} }, Labels: { "skep.cron": "* * * * *" } };
    await cluster.create("sweep", on("d", scheduled));
    await cluster.run(175);
    expect(cluster.problems()).toMatchObject([
      { title: "sweep has failed its last run", evidence: { exitCode: 4 } },
    ]);
    cluster.crashEvery("d", 1_000, 0);
    await cluster.run(70);
    expect(cluster.news.map(([sign]) => sign)).toEqual(["+", "-"]);
  });
});

describe("no problem is", () => {
  const three = { Mode: { Replicated: { Replicas: 3 } }, ...image("app") };
  const follows = { Labels: { "skep.volume": "follow" } };

  test.each<[string, (cluster: ProblemCluster) => Promise<unknown>]>([
    ["a deploy whose tasks stop slowly", (cluster) => cluster.update("web", image("app:2"))],
    ["a scaling", (cluster) => cluster.scale("web", 9)],
    ["a scaling to zero", (cluster) => cluster.scale("web", 0)],
    ["a drain that moves a volume", (one) => one.setAvailability(one.nodeOf("db"), "drain")],
    ["a restart of a service with a volume", (cluster) => cluster.restart("db")],
    ["a single crash", async (cluster) => cluster.machine(cluster.nodeOf("db")).endAll(1)],
    [
      "a canary that waits",
      (one) => one.update("web", { Labels: { "skep.update.canary": "1" }, ...image("app:2") }),
    ],
    [
      "a slow pull, and a service that waits for it",
      async (cluster) => {
        cluster.machine("d").prepare = () => new Promise(() => {});
        await cluster.create("slow", on("d"));
        await cluster.createAfter("app", "slow");
      },
    ],
    [
      "a deploy to a node whose skepd restarts",
      async (cluster) => {
        await cluster.setState("d", "disconnected");
        await cluster.create("pinned", on("d"));
      },
    ],
    [
      "a job or a command that has finished",
      async (cluster) => {
        await cluster.addNode("e");
        const once = { TaskTemplate: { RestartPolicy: { Condition: "on-failure" } } };
        const hourly = { TaskTemplate: { RestartPolicy: { Delay: 3_600 * SECOND_NS } } };
        await cluster.create("job", on("e", { Mode: { ReplicatedJob: {} } }));
        await cluster.create("once", on("e", once));
        await cluster.create("hourly", on("e", hourly));
        cluster.crashEvery("e", 2_000, 0);
      },
    ],
  ])("%s", async (_name, act) => {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("web", three);
    await cluster.add("db", mounting(["data"], follows));
    for (const id of "abcd") cluster.machine(id).stopMs = 30_000;
    await act(cluster);
    await cluster.run(110);
    expect(cluster.news).toEqual([]);
  });
});
