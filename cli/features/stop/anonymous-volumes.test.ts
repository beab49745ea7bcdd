/** The anonymous volumes of a service whose node did not answer at its stop. */
import { Command } from "commander";
import { describe, expect, test, vi } from "vitest";
import { CliError, EXIT, RefusalError } from "../../base/exit.ts";
import { findUnkept, keepBeforeStart } from "./anonymous-volumes.ts";
import { registerStop } from "./command.ts";
import { whileStopped } from "./stop-driver.ts";

const VOLUME = "a".repeat(64);
const WITH_VOLUME = { Config: { Volumes: { "/data": {} } } };
const KEPT = [{ TaskID: "t1", Volumes: { "/data": VOLUME } }];

function db({ isStopped = true, SkepUncheckedVolumes = true, Replicas = 1, Mounts = [] } = {}) {
  const TaskTemplate = { ContainerSpec: { Image: "db@sha256:1", Mounts } };
  const Spec = { Name: "db", Mode: { Replicated: { Replicas } }, TaskTemplate };
  return {
    ID: "db",
    Spec,
    ...(isStopped && { SkepStoppedAt: "2026-03-02T10:00:00Z", SkepUncheckedVolumes }),
  };
}

function task(number: number, NodeID: string, State: string) {
  const Status = { State, ContainerStatus: { ContainerID: `c${number}` } };
  const CreatedAt = `2026-03-0${number}T00:00:00Z`;
  return { ID: `t${number}`, ServiceID: "db", NodeID, CreatedAt, Status };
}

/** The node `cut` is silent, but not yet down. */
function clusterWith({ node = "up", services = [db()], image = WITH_VOLUME, ...more } = {}) {
  const { tasks = [task(1, node, "running")], refusal, FeatureLevel = 5 } = more;
  const [kept, notes, requests] = [[], [], []];
  const call = async (path, { body, query } = {}) => {
    if (path === "/services") return query?.filters ? [] : services;
    if (path === "/services/db") return services[0];
    if (/v1\/(stop|start)$/.test(path)) return { Services: [], length: requests.push(body) };
    if (path === "/tasks") return tasks;
    if (path === "/nodes") {
      const states = Object.entries({ up: "ready", cut: "ready", down: "down" });
      const manager = { ManagerStatus: {}, FeatureLevel };
      return states.map(([ID, State]) => ({
        ID,
        Spec: { Name: ID },
        Status: { State },
        ...manager,
      }));
    }
    if (path.startsWith("/images/")) {
      if (image === null || path.includes("sha256"))
        throw new CliError(EXIT.notFound, "no such image");
      return image;
    }
    if (refusal) throw new RefusalError(EXIT.failed, refusal);
    return { Warnings: [], length: kept.push(body) };
  };
  const find = async (path) => {
    if (path.startsWith("/services/")) return services[0];
    if (node === "cut") throw new CliError(EXIT.unavailable, "no answer");
    return { Mounts: [{ Type: "volume", Name: VOLUME, Destination: "/data" }] };
  };
  const { signal } = new AbortController();
  const context = {
    api: () => ({ call, find }),
    note: (text) => notes.push(text),
    write: () => {},
    now: () => 0,
    signal,
  };
  return {
    context,
    kept,
    notes,
    requests,
    start: (id = "db", verb = "start") => keepBeforeStart(context, [id], verb),
  };
}

const NOTHING = { unkept: [], unchecked: [] };
const RUNNING = [db({ isStopped: false })];

function type(context, ...words) {
  const program = new Command();
  registerStop(program, context);
  vi.stubEnv("PATH", "");
  return program.parseAsync(words, { from: "user" }).finally(vi.unstubAllEnvs);
}

async function stop(given, ...flags) {
  const { context, requests, notes } = clusterWith({ services: RUNNING, ...given });
  await type(context, "stop", "-d", ...flags, "db");
  return [requests[0].Unchecked, ...notes];
}

test.for(["down", "cut"])("a stop records that the node is %s", async (node) => {
  for (const services of [RUNNING, [db()]]) {
    expect(await stop({ node, services })).toEqual([["db"]]);
    expect(await stop({ node, services }, "--discard-anon-volumes")).toEqual([[]]);
  }
  expect(await stop({ node, image: {} })).toEqual([[]]);
});

test("a stop that a manager of 0.4.0 can't record warns, or is refused as by 0.4.0", async () => {
  const warning = expect.stringContaining("its start loses them");
  expect(await stop({ node: "down", FeatureLevel: 4 })).toEqual([[], warning]);
  await expect(stop({ node: "cut", FeatureLevel: 4 })).rejects.toThrow("Try again");
});

test.for(["up", "down"])(
  "nothing is asked after any other stop, on a node that is %s",
  async (node) => {
    const services = [db({ SkepUncheckedVolumes: false })];
    for (const verb of ["start", "restart", "down"])
      expect(await findUnkept(clusterWith({ node }).context, services, verb)).toEqual(NOTHING);
  },
);

test("a restore goes on without the node that is off, and starts what it has stopped", async () => {
  const services = [db({ isStopped: false, Replicas: 2 })];
  const { context, requests } = clusterWith({
    node: "down",
    services,
    tasks: [{ ...task(1, "down", "running"), DesiredState: "shutdown" }],
  });
  await whileStopped(context, { stack: "shop", services, isOff: true }, async () => {});
  expect(requests.at(-1)).toEqual({ Services: ["db"], OnlyResume: true });
});

test.for([
  ["stop", "stop"],
  ["down", "stop"],
  ["restore", "stop"],
  ["start", "start"],
  ["run", "start"],
  ["restart", "restart"],
])("a refused %s names the %s that gives up the data of one service", async ([verb, alone]) => {
  const { context } = clusterWith({ tasks: [task(1, "up", "failed")] });
  const refusal = findUnkept(context, [db({ isStopped: false, Replicas: 2 })], verb);
  await expect(refusal).rejects.toThrow(`\`skep ${alone} --discard-anon-volumes db\``);
});

test("the stop of several replicas is refused, because no start can keep their volumes", async () => {
  const several = [db({ isStopped: false, Replicas: 2 })];
  const stop = (image) => findUnkept(clusterWith({ node: "down", image }).context, several, "stop");
  await expect(stop(WITH_VOLUME)).rejects.toThrow("down is down");
  expect(await stop({})).toEqual(NOTHING);
});

test.for(["running", "shutdown"])("a start keeps the volume of a %s task", async (State) => {
  const { start, kept } = clusterWith({ tasks: [task(1, "up", State)] });
  await start();
  expect(kept).toEqual(KEPT);
});

test.for([[[]], [["--discard-anon-volumes"]]])(
  "a start with %j keeps the volume of a service that it starts too, or is refused",
  async ([flags]) => {
    const web = { ID: "web", Spec: { Name: "web", Labels: { "skep.after": "db:started" } } };
    const [up, down] = ["up", "down"].map((node) => clusterWith({ node, services: [web, db()] }));
    const start = ({ context }) => type(context, "start", "-d", ...flags, "web");
    await start(up);
    expect(up.kept).toEqual(KEPT);
    await expect(start(down)).rejects.toThrow("`skep start --discard-anon-volumes db`");
    expect(down.requests).toEqual([]);
  },
);

test.for(["up", "down"])(
  "a start gives up what it is told to, on a node that is %s",
  async (node) => {
    const { context, kept, requests } = clusterWith({ node });
    await type(context, "start", "-d", "--discard-anon-volumes", "db");
    expect([kept, requests]).toMatchObject([[], [{ Services: ["db"] }]]);
  },
);

describe.for(["start", "run"])("a %s of a service whose dependency is not stopped", (verb) => {
  const web = { ID: "web", Spec: { Name: "web", Labels: { "skep.after": "db:started" } } };
  const failedOn = (node) => ({ ...task(1, node, "failed"), DesiredState: "shutdown" });
  async function keptWith(tasks, more = {}) {
    const { start, kept } = clusterWith({ services: [web, ...RUNNING], tasks, ...more });
    await start("web", verb);
    return kept;
  }

  test("keeps its volume if it has failed for good", async () => {
    expect(await keptWith([failedOn("up")])).toEqual(KEPT);
    await expect(keptWith([failedOn("down")])).rejects.toThrow("whether db has data");
    expect(await keptWith([failedOn("down")], { image: {} })).toEqual([]);
  });

  test("leaves alone a step, and a global one without a node", async () => {
    const [one] = RUNNING;
    const awaits = { ...web, Spec: { ...web.Spec, Labels: { "skep.after": "DB:completed" } } };
    expect(await keptWith([failedOn("up")], { services: [awaits, one] })).toEqual([]);
    const services = [web, { ...one, Spec: { ...one.Spec, Mode: { Global: {} } } }];
    for (const last of [task(1, "up", "shutdown"), task(1, "down", "orphaned")])
      expect(await keptWith([{ ...last, DesiredState: "shutdown" }], { services })).toEqual([]);
    await expect(keptWith([failedOn("up")], { services })).rejects.toThrow("db would lose");
  });

  test("leaves it alone if it runs, or has a task to come", async () => {
    const next = (State) => ({ ...task(2, "up", State), DesiredState: State });
    for (const State of ["running", "ready"])
      expect(await keptWith([failedOn("up"), next(State)])).toEqual([]);
  });
});

test("a start asks the last task, and not one that it had replaced", async () => {
  const tasks = [task(1, "down", "running"), task(2, "up", "shutdown")];
  const { start, kept } = clusterWith({ tasks });
  await start();
  expect(kept).toMatchObject([{ TaskID: "t2" }]);
});

test.for(["start", "restart", "down"])("%s is refused until the node answers", async (verb) => {
  for (const node of ["down", "cut"]) {
    const asked = findUnkept(clusterWith({ node }).context, [db()], verb);
    await expect(asked).rejects.toThrow("Try again when its node answers");
  }
});

test("a spec's anonymous volume needs no image to be known", async () => {
  const services = [db({ Mounts: [{ Type: "volume", Target: "/data" }] })];
  await expect(clusterWith({ node: "down", services, image: null }).start()).rejects.toThrow(
    "down",
  );
});

test.for([
  ["no VOLUME", { image: { Config: { Volumes: null } } }],
  [
    "a mount there",
    { services: [db({ Mounts: [{ Type: "volume", Source: "v", Target: "/data" }] })] },
  ],
])("a service with %s starts without its node", async ([, given]) => {
  const { start, notes } = clusterWith({ node: "down", ...given });
  await start();
  expect(notes).toEqual([]);
});

test("a script's start gets a warning if nobody can tell", async () => {
  const { start, notes } = clusterWith({ node: "down", image: null });
  await start();
  expect(notes).toEqual([expect.stringContaining("cannot tell whether db has data")]);
});

test("a start is refused if the leader does not keep the volume", async () => {
  const { start } = clusterWith({ refusal: "its update has not finished" });
  await expect(start()).rejects.toThrow("db would lose the data");
});
