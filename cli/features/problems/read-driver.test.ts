import { expect, test } from "vitest";
import { verdictsOf } from "../../api/api-verdict.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { crashed, node, service, task } from "../../waiting/testing.ts";
import { readStatus } from "./read-driver.ts";

const CLEAR = { cluster: "prod", atMs: 0, problems: [] };

function read(answers) {
  const all = {
    "/nodes": () => [node(1)],
    "/skep/v1/raft/status": () => ({ Members: [] }),
    ...answers,
  };
  const target = { address: { kind: "unix", path: "/run/skep/skep.sock" } };
  return readStatus({ api: () => ({ target, call: async (path) => all[path]() }) });
}

test("has the verdicts from after a follower has caught up", async () => {
  let services = [];
  const { list } = await read({
    "/skep/v1/problems": () => ({ ...CLEAR, services }),
    "/services": () => {
      services = [{ name: "web", state: "starting" }];
      return [];
    },
  });
  expect(list.services).toMatchObject([{ name: "web" }]);
});

test("gives no verdict at a manager that is cut off, and does not know it yet", async () => {
  const refuse = () => Promise.reject(new CliError(EXIT.unavailable, "no leader"));
  const answers = { "/skep/v1/problems": () => ({ ...CLEAR, services: [] }), "/services": refuse };
  await expect(read(answers)).rejects.toThrow("no leader");
});

test("names the setup where docker's context leads to a plain engine", async () => {
  const refuse = () => Promise.reject(new CliError(EXIT.notFound, "page not found"));
  await expect(read({ "/skep/v1/problems": refuse })).rejects.toThrow("`skep setup USER@HOST`");
});

test("takes no empty list from a manager that is too old", async () => {
  const old = { ...node(1), SkepVersion: "0.3.0", ManagerStatus: { Leader: true } };
  const answers = {
    "/skep/v1/problems": () => CLEAR,
    "/nodes": () => [old],
    "/services": () => [],
  };
  await expect(read(answers)).rejects.toThrow("runs Skep 0.3.0");
});

test("a client derives verdicts from services and tasks", () => {
  const once = { TaskTemplate: { RestartPolicy: { Condition: "none" } } };
  const services = [
    service("web", [task("a", "running")], { Mode: { Replicated: { Replicas: 2 } } }),
    service("app", [task("b", "pending", { NodeID: "", Err: "waits for shop_db: healthy" })]),
    service("db", [task("c", "ready", { Err: "volume data is gone" })]),
    service("cron", [], { Mode: { ReplicatedJob: {} }, Labels: { "skep.cron": "@daily" } }),
    service("seed", [task("d", "complete")], once),
    service("site", [task("e", "complete")], { ...once, EndpointSpec: { Ports: [{}] } }),
    service("tool", [crashed("f")], once),
  ];
  const tasks = services.flatMap(({ ID, tasks }) =>
    tasks.map((one) => ({ ...one, ServiceID: ID })),
  );
  const verdicts = verdictsOf(services, tasks, [node(1)]).toSorted((a, b) =>
    a.id.localeCompare(b.id),
  );
  expect(verdicts.map(({ id, state, isOk, reason }) => [id, state, isOk, reason])).toEqual([
    ["app", "starting", false, "it waits for shop_db: healthy"],
    ["cron", "asleep", true, "it waits for its next run"],
    ["db", "down", false, "volume data is gone (host-1)"],
    ["seed", "ended", true, "its task exited with code 0"],
    ["site", "ended", false, "its task exited with code 0, and is not restarted"],
    ["tool", "down", false, "its task exited with code 3, and is not restarted"],
    ["web", "starting", false, "it waits for its tasks"],
  ]);
});
