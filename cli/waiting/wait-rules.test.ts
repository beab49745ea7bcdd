import { expect, test } from "vitest";
import { nodesAmong, serviceFacts } from "../api/api-verdict.ts";
import { obstacleOf, rolloutOf } from "./rollout.ts";
import { crashed, node, service, task } from "./testing.ts";
import { blockerOf, leftOver, nextStandstills } from "./wait-rules.ts";

const GONE = { kind: "waiting-volume", needsAction: true, services: [{ id: "db" }, { id: "app" }] };
const FAULT = { Err: "volume data is gone" };
const OLD = { isUpToDate: false };
const TWO = { Mode: { Replicated: { Replicas: 2 } } };
const HOLD = { UpdateStatus: { State: "updating", Message: "waits for shop_migrate: completed" } };
const app = service("app", [task("a", "pending", { Err: "waits for shop_db: healthy" })]);

/** Returns the second in which the problem ends the wait. */
function endOf(story, problem = GONE): number | undefined {
  let standstills = new Map();
  for (let second = 0; second < 60; second++) {
    const awaited = story(second).map((one) => {
      const rollout = rolloutOf(serviceFacts(one, one.tasks), one.tasks, nodesAmong([node(1)]));
      return { id: one.ID, obstacle: obstacleOf(rollout) };
    });
    standstills = nextStandstills(standstills, awaited, second * 1000);
    if (blockerOf([problem], awaited, standstills, second * 1000)) return second;
  }
  return undefined;
}

// biome-ignore format: a row a case
test.each([
  ["a task that waits for the volume", () => [service("db", [task("t", "ready", FAULT)]), app], 6],
  ["a new task that waits as the old one did", (s) => [service("db", [task(s < 4 ? "t" : "u", "ready", FAULT)])], 10],
  ["a task that is not restarted", () => [service("db", [crashed("t")])], 6],
  ["a service that waits for the troubled one of another deploy", () => [app], 6],
  ["a task that goes on within seconds", (s) => [service("db", [s < 5 ? task("t", "ready", FAULT) : task("t", "starting")])], undefined],
  ["a cure that has not reached the last replica", () => [service("db", [task("t", "preparing", { Err: "pulling image: 3 of 9 MB" }), task("o", "ready", { Slot: 2, ...OLD, ...FAULT })], TWO), app], undefined],
  ["a cure that waits for an old task's stop", () => [service("db", [task("o", "running", { DesiredState: "shutdown", ...OLD }), task("t", "pending", { NodeID: "", Err: "no suitable node" })])], undefined],
  ["a cure that waits for a migration", () => [service("db", [task("o", "ready", { ...OLD, ...FAULT })], {}, HOLD)], undefined],
])("a listed problem that needs a person, and %s", (_name, story, second) => {
  expect(endOf(story)).toBe(second);
});

test("a problem that may pass ends no wait", () => {
  const stuck = () => [service("db", [task("t", "ready", FAULT)])];
  expect(endOf(stuck, { ...GONE, needsAction: undefined })).toBeUndefined();
});

const back = { UpdateStatus: { State: "rollback_completed" } };

// biome-ignore format: a row a case
test.each([
  ["crash-loop", { ID: "db" }, [45_000]],
  ["crash-loop", { ID: "other" }, []],
  ["failed-backup", { ID: "db" }, []],
  ["lost-node", { ID: "db" }, []],
  ["failed-job", { ID: "db", Spec: { Labels: { "skep.cron": "@daily" } } }, [0]],
  ["update", { ID: "db", ...back, PreviousSpec: {} }, [45_000]],
  ["update", { ID: "db", ...back }, [0]],
  ["update", { ID: "db", UpdateStatus: { State: "paused" } }, [45_000]],
])("after a success, a problem of the kind %s of %j gets %j ms", (kind, deployed, waits) => {
  const problem = { kind, services: GONE.services };
  expect(leftOver([problem], [deployed]).map(({ waitMs }) => waitMs)).toEqual(waits);
});

test("after a success, a problem that needs a person gets only the time to leave the list", () => {
  expect(leftOver([GONE], [{ ID: "db" }])).toMatchObject([{ waitMs: 12_000 }]);
});
