/** The commands keep anonymous volumes under a leader of 0.5.0 too. */
import { Command } from "commander";
import { describe, expect, test, vi } from "vitest";
import { CliError, EXIT, RefusalError } from "../../base/exit.ts";
import { registerStop } from "./command.ts";
import { keepForOlderLeader } from "./older-leader-driver.ts";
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
  return { ID: `t${number}`, ServiceID: "db", NodeID, CreatedAt, Status, DesiredState: "shutdown" };
}

/** The node `cut` is silent, but not yet down. */
function clusterWith({ node = "up", services = [db()], image = WITH_VOLUME, ...more } = {}) {
  const { tasks = [task(1, node, "running")], refusal } = more;
  const [kept, notes, requests] = [[], [], []];
  const call = async (path, { body, query } = {}) => {
    if (path === "/services") return query?.filters ? [] : services;
    if (path === "/services/db") return services[0];
    if (/v1\/(stop|start)$/.test(path)) return { Services: [], length: requests.push(body) };
    if (path.endsWith("/self")) return {};
    if (path === "/tasks") return query.filters.includes("db") ? tasks : [];
    if (path === "/nodes") {
      const states = Object.entries({ up: "ready", cut: "ready", down: "down" });
      const manager = { ManagerStatus: {}, FeatureLevel: 5 };
      return states.map(([ID, State]) => ({
        ID,
        Spec: { Name: ID },
        Status: { State },
        ...manager,
      }));
    }
    if (path.startsWith("/images/")) {
      return path.includes("sha256") ? undefined : image;
    }
    if (refusal) throw new RefusalError(EXIT.failed, refusal);
    return { Warnings: [], length: kept.push(body) };
  };
  const find = async (path) => {
    if (path.startsWith("/services/")) return services[0];
    if (path.startsWith("/images/")) return call(path);
    const { NodeID } = tasks.find(({ Status }) =>
      path.includes(Status.ContainerStatus.ContainerID),
    );
    if (NodeID !== "up") throw new CliError(EXIT.unavailable, "no answer");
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
    start: (id = "db", verb = "start") => keepForOlderLeader(context, verb, { Services: [id] }, {}),
  };
}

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
  expect(await stop({ node, image: { Config: {} } })).toEqual([[]]);
});

test.for(["up", "down"])(
  "nothing is asked after any other stop, on a node that is %s",
  async (node) => {
    const services = [db({ SkepUncheckedVolumes: false })];
    const { start, kept } = clusterWith({ node, services });
    for (const verb of ["start", "restart", "down"]) await start("db", verb);
    expect(kept).toEqual([]);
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
  expect(requests.at(-1)).toMatchObject({ Services: ["db"], OnlyResume: true });
});

test("the stop of several replicas is refused", async () => {
  await expect(stop({ services: [db({ isStopped: false, Replicas: 2 })] })).rejects.toThrow(
    "would lose",
  );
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

describe("a start of a service whose dependency is not stopped", () => {
  const web = { ID: "web", Spec: { Name: "web", Labels: { "skep.after": "db:started" } } };
  const failedOn = (node) => ({ ...task(1, node, "failed"), DesiredState: "shutdown" });
  async function keptWith(tasks, more = {}) {
    const { start, kept } = clusterWith({ services: [web, ...RUNNING], tasks, ...more });
    await start("web");
    return kept;
  }

  test("keeps its volume if it has failed for good", async () => {
    expect(await keptWith([failedOn("up")])).toEqual(KEPT);
    await expect(keptWith([failedOn("down")])).rejects.toThrow("whether db has data");
    expect(await keptWith([failedOn("down")], { image: {} })).toEqual([]);
  });

  test("leaves a step alone", async () => {
    const awaits = { ...web, Spec: { ...web.Spec, Labels: { "skep.after": "DB:completed" } } };
    expect(await keptWith([failedOn("up")], { services: [awaits, ...RUNNING] })).toEqual([]);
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
    const asked = clusterWith({ node }).start("db", verb);
    await expect(asked).rejects.toThrow("Try again when its node answers");
  }
});

test("a script's start gets a warning if nobody can tell", async () => {
  const { start, notes } = clusterWith({ node: "down", image: null });
  await start();
  expect(notes).toEqual([expect.stringContaining("cannot tell whether db has data")]);
});

test("a start is refused if the leader does not keep the volume", async () => {
  const { start } = clusterWith({ refusal: "its update has not finished" });
  await expect(start()).rejects.toThrow("its update has not finished");
});
