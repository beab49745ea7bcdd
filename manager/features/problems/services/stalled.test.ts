/** Shortfalls that no other check explains, with the real loops on virtual time. */

import { describe, expect, test } from "vitest";
import { TaskWaits } from "../../../../agent/runtime/runtime.ts";
import type { PullReason } from "../../../../shared/domain/task-reasons/container.ts";
import { taskError } from "../../../../shared/domain/task-reasons/words.ts";
import { headlineOf } from "../../../../shared/domain/verdict/verdict.ts";
import { on, ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { mounting } from "../../../../test/lib/volume-cluster.ts";

const SECOND_NS = 1e9;
const never = () => new Promise(() => {});
const headline = (cluster) => headlineOf(cluster.manager().verdicts()).text;
const STALLED = "+ web makes no progress with its start";

async function withMachine() {
  const cluster = await ProblemCluster.withManagers();
  return { cluster, machine: cluster.machine("d") };
}

/** The node's containers run, and their health checks give no result. */
function neverHealthy(machine, more = {}) {
  for (const name of ["start", "inspect"]) {
    const call = machine[name].bind(machine);
    machine[name] = async (id) => {
      const observed = await call(id);
      return observed?.state === "running"
        ? { ...observed, health: "starting", ...more }
        : observed;
    };
  }
}

describe("a service that waits for what the service before it waits for", () => {
  /** `app` is up, `db` gets an update that takes five minutes, and `proxy` is new. */
  async function withChain() {
    const { cluster, machine } = await withMachine();
    const Healthcheck = { Test: ["CMD", "check"], StartPeriod: 300 * SECOND_NS };
    const updates = { "skep.after.updates": "on" };
    await cluster.add("db", on("d"));
    await cluster.createAfter("app", "db", "healthy", updates);
    await cluster.run(5);
    neverHealthy(machine);
    await cluster.update("db", { TaskTemplate: { ContainerSpec: { Image: "app", Healthcheck } } });
    await cluster.createAfter("proxy", "app", "healthy", updates);
    return cluster;
  }

  test("is no problem while that one is on its way", async () => {
    const cluster = await withChain();
    await cluster.run(140);
    expect([cluster.reasonOf("proxy"), cluster.news]).toEqual(["waits for db: healthy", []]);
  });

  test.each([
    ["makes no progress", (cluster) => cluster.run(470)],
    ["loses its node", (cluster) => cluster.setState("d", "down")],
  ])("is listed below that one if it %s", async (_, harm) => {
    const cluster = await withChain();
    await harm(cluster);
    await cluster.run(30);
    const listed = cluster.problems().map(({ services }) => services.map(({ name }) => name));
    expect(listed).toEqual([["db", "proxy"]]);
  });
});

describe("a start that does not advance", () => {
  test.each([
    ["prepare", "Its task gets its image and container on host-d."],
    ["start", "Its task starts on host-d."],
  ])("is a problem after two minutes, if its %s hangs", async (step, cause) => {
    const { cluster, machine } = await withMachine();
    machine[step] = never;
    await cluster.create("web", on("d"));
    await cluster.run(115);
    expect([headline(cluster), cluster.news]).toEqual(["web is starting", []]);
    await cluster.run(15);
    expect(cluster.problems()).toMatchObject([{ severity: "critical", cause }]);
    expect(cluster.manager().verdicts()).toMatchObject([{ state: "down", ready: 0, wanted: 1 }]);
  });

  test.each([
    [0, 2, 4],
    [180, 5, 7],
  ])("is a problem if its tasks keep being killed, after %s s more", async (period, calm, told) => {
    const { cluster, machine } = await withMachine();
    neverHealthy(machine);
    const inspect = machine.inspect.bind(machine);
    machine.inspect = async (id) => {
      const observed = await inspect(id);
      const ending = { wasKilled: true, health: "starting" };
      return observed?.state === "exited" ? { ...observed, ...ending } : observed;
    };
    const Healthcheck = { Test: ["CMD", "check"], StartPeriod: period * SECOND_NS };
    const TaskTemplate = { ContainerSpec: { Image: "app", Healthcheck } };
    await cluster.create("web", on("d", { TaskTemplate }));
    for (let minute = 1; minute <= told; minute++) {
      await cluster.run(60);
      if (minute === calm) expect(cluster.news).toEqual([]);
      machine.endAll(137);
    }
    expect(cluster.news).toEqual([STALLED]);
  });

  test("offers to give up the move that it waits for", async () => {
    const { cluster } = await withMachine();
    await cluster.add("db", mounting(["data"]));
    const home = cluster.nodeOf("db");
    const target = home === "d" ? "a" : "d";
    await cluster.move("data", target);
    await cluster.runTo("stopping");
    cluster.disk(target).hanging.add("fill");
    await cluster.run(140);
    const text = `Cancel the move. The task then starts on host-${home}, with the data that it had.`;
    expect(cluster.problems()).toMatchObject([
      { next: { text, command: "skep volume move --cancel data" } },
    ]);
  });

  test("stays one problem through an election, and ends with a deploy", async () => {
    const { cluster, machine } = await withMachine();
    machine.prepare = never;
    await cluster.create("web", on("d"));
    await cluster.run(130);
    cluster.leader = "b";
    await cluster.run(60);
    expect(cluster.news).toEqual([STALLED]);
    await cluster.update("web", on("a"));
    await cluster.run(80);
    expect([cluster.problems(), headline(cluster)]).toEqual([[], "All is well"]);
  });

  test("is a warning beside the old task that still serves", async () => {
    const { cluster, machine } = await withMachine();
    await cluster.add("web", on("d", { UpdateConfig: { Order: "start-first" } }));
    machine.start = never;
    await cluster.restart("web");
    await cluster.run(130);
    expect(cluster.problems()).toMatchObject([{ kind: "missing-replicas", severity: "warning" }]);
  });

  test("is no problem while a pull advances", async () => {
    const { cluster, machine } = await withMachine();
    let tell: (reason: PullReason) => void;
    machine.prepare = ({ onProgress }) => {
      tell = onProgress;
      return never();
    };
    await cluster.add("web", on("d"));
    await cluster.createAfter("app", "web");
    for (let done = 1; done < 5; done++) {
      tell({ kind: "pulling", bytes: done * 1e6, size: 9e6 });
      await cluster.run(100);
    }
    expect(cluster.news).toEqual([]);
    await cluster.run(30);
    expect(cluster.problems()).toMatchObject([
      { cause: "Pulling image: 4 of 9 MB (host-d).", services: [{ name: "web" }, { name: "app" }] },
    ]);
  });

  test("is a problem once a pull has started over for the third time", async () => {
    const { cluster, machine } = await withMachine();
    let tell: (reason: PullReason) => void;
    machine.prepare = ({ onProgress }) => {
      tell = onProgress;
      return never();
    };
    await cluster.add("web", on("d"));
    const attempt = async () => {
      for (const done of [1, 2, 3]) {
        tell({ kind: "pulling", bytes: done * 1e6, size: 9e6 });
        await cluster.run(50);
      }
    };
    for (const _ of [1, 2, 3]) await attempt();
    expect(cluster.news).toEqual([]);
    await attempt();
    expect(cluster.problems()).toMatchObject([
      { cause: "The pull of its image starts over again and again on host-d." },
    ]);
  });

  test.each([
    ["its spec", { StartPeriod: 300 * SECOND_NS }, {}],
    ["its image", undefined, { startPeriodMs: 300_000 }],
  ])("is no problem during the start period of %s", async (_name, Healthcheck, observed) => {
    const { cluster, machine } = await withMachine();
    neverHealthy(machine, { ...observed, startedMs: cluster.clock.now() });
    const ContainerSpec = { Image: "app", ...(Healthcheck && { Healthcheck }) };
    await cluster.create("web", on("d", { TaskTemplate: { ContainerSpec } }));
    await cluster.run(400);
    expect([headline(cluster), cluster.news]).toEqual(["web is starting", []]);
    await cluster.run(40);
    expect(cluster.news).toEqual([STALLED]);
  });

  test("is found where a service waits for one that has no replicas", async () => {
    const { cluster } = await withMachine();
    await cluster.create("db", on("d", { Mode: { Replicated: { Replicas: 0 } } }));
    await cluster.createAfter("web", "db");
    await cluster.run(130);
    expect(cluster.problems()).toMatchObject([{ cause: "It waits for db: healthy." }]);
  });
});

describe("a task that exits with 0 and is not restarted", () => {
  const once = { TaskTemplate: { RestartPolicy: { Condition: "on-failure" } } };
  const inStack = { ...once, Labels: { "com.docker.stack.namespace": "shop" } };
  const ContainerSpec = { Image: "app", Healthcheck: { Test: ["CMD", "true"] } };
  const checked = { ...inStack, TaskTemplate: { ...once.TaskTemplate, ContainerSpec } };

  test.each([
    ["a server", checked, 5, "critical", "critical"],
    ["a service outside of stacks", once, 5, undefined, "warning"],
    ["a stack's command", inStack, 5, undefined, undefined],
    ["a stack's service that has run for long", inStack, 700, "warning", "warning"],
  ])("of %s", async (_name, spec, upSeconds, soon, later) => {
    const { cluster, machine } = await withMachine();
    await cluster.create("web", on("d", spec));
    await cluster.run(upSeconds);
    machine.endAll(0);
    await cluster.run(8);
    expect(cluster.problems()[0]?.severity).toBe(soon);
    await cluster.run(120);
    expect(cluster.problems()[0]?.severity).toBe(later);
    expect(headline(cluster)).toBe(later ? "web has ended" : "All is well");
    await cluster.restart("web");
    await cluster.run(15);
    expect([cluster.problems(), machine.running]).toEqual([[], ["web"]]);
  });

  test("is a problem if somebody has stopped it", async () => {
    const { cluster, machine } = await withMachine();
    await cluster.add("db", on("d", inStack));
    const inspect = machine.inspect.bind(machine);
    machine.inspect = async (id) => ({ ...(await inspect(id)), wasKilled: true });
    machine.endAll(0);
    await cluster.run(8);
    expect(cluster.problems()).toMatchObject([
      {
        needsAction: true,
        cause: expect.stringContaining("Somebody stopped its container"),
        next: { text: "Start it again." },
      },
    ]);
  });
});

describe("a service that scales itself to zero", () => {
  async function scaled(cluster, replicas, isPinned = false) {
    await cluster.store.update((tx) => {
      const [service] = tx.by("service", "name", "web");
      tx.update("service", { ...service, scale: { replicas, isPinned, sinceMs: 1, reason: "" } });
    });
    await cluster.run(15);
  }

  test("is no problem after a task was ready, or if a person pins it there", async () => {
    const { cluster, machine } = await withMachine();
    await cluster.create("web", on("d"));
    for (const replicas of [1, 0]) await scaled(cluster, replicas);
    neverHealthy(machine);
    await scaled(cluster, 1);
    await scaled(cluster, 0, true);
    expect([cluster.news, headline(cluster)]).toEqual([[], "All is well"]);
  });

  test("is no problem after a failed wake-up if a pinned task has run since", async () => {
    const { cluster, machine } = await withMachine();
    const { start } = machine;
    neverHealthy(machine);
    await cluster.create("web", on("d"));
    for (const replicas of [1, 0]) await scaled(cluster, replicas);
    expect(cluster.problems()).toHaveLength(1);
    machine.start = start;
    for (const replicas of [1, 0]) await scaled(cluster, replicas, true);
    await scaled(cluster, 0);
    expect(cluster.problems()).toEqual([]);
  });

  test("is a problem if its very first task was never ready", async () => {
    const { cluster, machine } = await withMachine();
    neverHealthy(machine);
    const Labels = { "skep.scale": "0..1", "skep.http": "web.example.com:80" };
    await cluster.create("web", on("d", { Labels }));
    await cluster.run(5);
    await scaled(cluster, 0);
    expect(cluster.news).toContain("+ web went to sleep before it was ready");
  });

  test("is a problem if its task was never ready, also after an election, until a deploy", async () => {
    const { cluster, machine } = await withMachine();
    await cluster.create("web", on("d"));
    for (const replicas of [1, 0]) await scaled(cluster, replicas);
    neverHealthy(machine);
    for (const replicas of [1, 0]) await scaled(cluster, replicas);
    expect(cluster.problems()).toMatchObject([{ cause: "Its task starts on host-d." }]);
    cluster.leader = "b";
    await cluster.run(30);
    expect(cluster.news).toEqual(["+ web went to sleep before it was ready"]);
    await cluster.store.update((tx) => {
      const [service] = tx.by("service", "name", "web");
      tx.update("service", { ...service, specVersion: service.specVersion + 1 });
    });
    await cluster.run(8);
    expect(cluster.problems()).toEqual([]);
  });
});

test("a task that a drain has stopped, and that is not restarted, is a problem", async () => {
  const { cluster } = await withMachine();
  await cluster.add("web", on("d", { TaskTemplate: { RestartPolicy: { Condition: "none" } } }));
  await cluster.setAvailability("d", "drain");
  await cluster.run(8);
  expect(cluster.news).toEqual(["+ web was stopped and is not restarted"]);
});

test("tasks that wait for one dead mount are one problem within seconds", async () => {
  const { cluster, machine } = await withMachine();
  machine.prepare = ({ onProgress }) => {
    onProgress({ kind: "silent-path", path: "/mnt/nas" });
    return never();
  };
  for (const name of ["db", "web"]) await cluster.create(name, on("d"));
  await cluster.run(20);
  expect(cluster.problems()).toMatchObject([
    { title: "db and web wait for a mount", cause: "The path /mnt/nas on host-d does not answer." },
  ]);
});

test("a task that waits for its data's earlier image is a problem within seconds", async () => {
  const { cluster, machine } = await withMachine();
  machine.prepare = () =>
    Promise.reject(new TaskWaits(taskError({ kind: "no-image", image: "db@sha256:1" })));
  await cluster.create("db", on("d"));
  await cluster.run(10);
  expect(cluster.news).toEqual(["+ db waits for its earlier image"]);
  await cluster.run(600);
  expect(cluster.news).toHaveLength(1);
  expect(cluster.problems()).toMatchObject([{ next: { command: "skep service restart db" } }]);
  expect(cluster.store.view((tx) => [...tx.all("task")])).toHaveLength(1);
});

describe("a service's problem when its node goes down", () => {
  async function troubled(reason?: string) {
    const { cluster, machine } = await withMachine();
    machine.prepare = ({ onProgress }) => {
      if (reason !== undefined) onProgress(reason);
      return never();
    };
    await cluster.create("web", on("d"));
    await cluster.run(130);
    await cluster.setState("d", "down");
    return cluster;
  }
  const kindsOf = (cluster) =>
    cluster.problems("a").flatMap(({ kind, services }) => services.map(() => kind));

  test.each([
    ["missing-replicas", undefined],
    ["waiting-volume", { kind: "silent-path", path: "/mnt/nas" }],
  ])("stays listed as %s until the node's problem names the service", async (kind, reason) => {
    const cluster = await troubled(reason);
    const seen = new Set();
    for (let second = 0; second < 15; second++) {
      await cluster.run(1);
      seen.add(kindsOf(cluster).join());
    }
    expect([...seen]).toEqual([kind, `lost-node,${kind}`, "lost-node"]);
  });

  test("is the service's own if its task had ended there, and an update has yet to replace it", async () => {
    const { cluster } = await withMachine();
    await cluster.addNode("e", { nanoCpus: 4e9 });
    for (const id of ["a", "b", "c"]) await cluster.setAvailability(id, "pause");
    await cluster.add("web", {
      Mode: { Replicated: { Replicas: 2 } },
      TaskTemplate: { ContainerSpec: { Image: "app" }, RestartPolicy: { Condition: "none" } },
      UpdateConfig: { Parallelism: 1, Delay: 600 * SECOND_NS },
    });
    const last = cluster.tasks("web").find(({ slot }) => slot === 2).nodeId;
    await cluster.setAvailability(last, "pause");
    await cluster.restart("web");
    await cluster.run(5);
    cluster.machine(last).endAll(1);
    await cluster.run(5);
    await cluster.setState(last, "down");
    await cluster.run(130);
    expect(kindsOf(cluster)).toEqual(["missing-replicas"]);
  });

  test("ends if the node is back at once, and the count starts again", async () => {
    const cluster = await troubled();
    await cluster.run(4);
    await cluster.setState("d", "ready");
    await cluster.run(110);
    expect(cluster.news).toEqual([STALLED, STALLED.replace("+", "-")]);
    await cluster.run(20);
    expect(kindsOf(cluster)).toEqual(["missing-replicas"]);
  });
});

describe("a volume that is gone", () => {
  async function lost() {
    const cluster = await ProblemCluster.withManagers();
    await cluster.add("db", on("d", mounting(["data"])));
    await cluster.scale("db", 0);
    await cluster.run(4);
    cluster.machine("d").volumes.delete("data");
    await cluster.scale("db", 1);
    await cluster.run(6);
    return cluster;
  }

  test("is a critical problem within seconds, which does not offer an empty start", async () => {
    const cluster = await lost();
    expect(cluster.problems()).toMatchObject([
      {
        kind: "waiting-volume",
        severity: "critical",
        needsAction: true,
        cause: "The volume data is gone from host-d.",
        next: { command: "skep why db" },
      },
    ]);
  });

  test("is no trouble once a restore has brought it back", async () => {
    const cluster = await lost();
    await cluster.restore("data");
    await cluster.run(30);
    expect([cluster.problems(), headline(cluster)]).toEqual([[], "All is well"]);
  });
});
