/** The anonymous volumes of a service whose node did not answer at its stop. */
import { expect, test } from "vitest";
import { CliError, EXIT, RefusalError } from "../../exit.ts";
import { findUnkept, keepBeforeStart } from "./anonymous-volumes.ts";

const VOLUME = "a".repeat(64);
const WITH_VOLUME = { Config: { Volumes: { "/data": {} } } };
const KEPT = [{ TaskID: "t1", Volumes: { "/data": VOLUME } }];

function db({ isStopped = true, Replicas = 1, Mounts = [] } = {}) {
  const TaskTemplate = { ContainerSpec: { Image: "db@sha256:1", Mounts } };
  const Spec = { Name: "db", Mode: { Replicated: { Replicas } }, TaskTemplate };
  return { ID: "db", Spec, ...(isStopped && { SkepStoppedAt: "2026-03-02T10:00:00Z" }) };
}

function task(number: number, NodeID: string, State: string) {
  const Status = { State, ContainerStatus: { ContainerID: `c${number}` } };
  const CreatedAt = `2026-03-0${number}T00:00:00Z`;
  return { ID: `t${number}`, ServiceID: "db", NodeID, CreatedAt, Status };
}

/** The node `cut` is silent, but not yet down. */
function clusterWith({ node = "up", services = [db()], image = WITH_VOLUME, ...more } = {}) {
  const { tasks = [task(1, node, "running")], refusal } = more;
  const [kept, notes] = [[], []];
  const call = async (path, { body } = {}) => {
    if (path === "/services") return services;
    if (path === "/tasks") return tasks;
    if (path === "/nodes") {
      const states = Object.entries({ up: "ready", cut: "ready", down: "down" });
      return states.map(([ID, State]) => ({ ID, Spec: { Name: ID }, Status: { State } }));
    }
    if (path.startsWith("/images/")) {
      if (image === null || path.includes("sha256"))
        throw new CliError(EXIT.notFound, "no such image");
      return image;
    }
    if (refusal) throw new RefusalError(EXIT.failed, refusal);
    return { Warnings: [], length: kept.push(body) };
  };
  const find = async () => {
    if (node === "cut") throw new CliError(EXIT.unavailable, "no answer");
    return { Mounts: [{ Type: "volume", Name: VOLUME, Destination: "/data" }] };
  };
  const { signal } = new AbortController();
  const context = { api: () => ({ call, find }), note: (text) => notes.push(text), signal };
  return { context, kept, notes, start: (id = "db") => keepBeforeStart(context, [id]) };
}

test.for(["down", "cut"])("a stop goes on while the node is %s", async (node) => {
  const { context } = clusterWith({ node });
  expect(await findUnkept(context, [db({ isStopped: false }), db()], "stop")).toEqual([]);
});

test("the stop of several replicas is refused, because no start can keep their volumes", async () => {
  const several = [db({ isStopped: false, Replicas: 2 })];
  const stop = (image) => findUnkept(clusterWith({ node: "down", image }).context, several, "stop");
  await expect(stop(WITH_VOLUME)).rejects.toThrow("down is down");
  expect(await stop({})).toEqual([]);
  expect(await findUnkept(clusterWith().context, [db({ Replicas: 2 })], "start")).toEqual([]);
});

test.for(["running", "shutdown"])("a start keeps the volume of a %s task", async (State) => {
  const { start, kept } = clusterWith({ tasks: [task(1, "up", State)] });
  await start();
  expect(kept).toEqual(KEPT);
});

test("a start keeps the volume of a service that it starts too", async () => {
  const web = { ID: "web", Spec: { Name: "web", Labels: { "skep.after": "db:started" } } };
  const { start, kept } = clusterWith({ services: [web, db()] });
  await start("web");
  expect(kept).toEqual(KEPT);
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

test.for([
  [{ node: "down", image: null }, "cannot tell whether db has data"],
  [{ refusal: "its update has not finished" }, "db would lose the data"],
])("a script's start gets a warning: %j", async ([given, warning]) => {
  const { start, notes } = clusterWith(given);
  await start();
  expect(notes).toEqual([expect.stringContaining(warning)]);
});
