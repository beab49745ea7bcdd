import { expect, test } from "vitest";
import { NOT_RUN_AGAIN } from "../../shared/domain/labels/start-condition.ts";
import { wordsOf } from "../../shared/domain/task-reasons/words.ts";
import type { MarkedTask } from "./rollout.ts";
import { pauseAfter } from "./stack-progress.ts";
import { crashed, node, play, type Story, service, snapshotOf, task } from "./testing.ts";

const JOB = { Mode: { ReplicatedJob: {} } };
const TWO = { Mode: { Replicated: { Replicas: 2 } } };
const GLOBAL = { Mode: { Global: {} } };
const restart = (RestartPolicy: object) => ({ TaskTemplate: { RestartPolicy } });
const update = (State: string, Message = "") => ({ UpdateStatus: { State, Message } });
const OLD = { isUpToDate: false };
const PAUSED = update("paused", "update paused due to failure or early termination of task c0");
const CANARY = update("paused", "the canary waits: 1 of 2 tasks has the new spec");
const HOLD = "waits for shop_migrate: completed";
const AFTER_MIGRATE = { Labels: { "skep.after": "migrate:completed" } };
const running = (name: string) => service(name, [task(`${name}1`, "running")]);
const held = (name: string, Err: string) => service(name, [task("h", "pending", { Err })]);
const scaled = (Replicas: number, tasks: MarkedTask[]) =>
  service("web", tasks, {
    Labels: { "skep.scale": "0..2", "skep.scale.redis": "jobs" },
    Mode: { Replicated: { Replicas } },
  });

/** Every 6 s a task runs for a second and ends. From second `until` on, one stays. Keeps two tasks. */
function loop(second: number, until = Number.POSITIVE_INFINITY, end = crashed): MarkedTask[] {
  const round = Math.floor(Math.min(second, until) / 6);
  if (second >= until || second % 6 === 0) {
    return [...(round > 0 ? [end(`c${round - 1}`)] : []), task(`c${round}`, "running")];
  }
  return [end(`c${round}`), task(`c${round + 1}`, "ready", { DesiredState: "ready" })];
}

type Row = [name: string, story: Story, second: number, text: string, action?: "update" | "none"];

function check(outcome: string) {
  return (...[, story, second, text, action]: Row): void => {
    const played = play(story, action);
    expect([played.progress.outcome, played.second]).toEqual([outcome, second]);
    expect(played.progress.services[0]?.text).toContain(text);
  };
}

// biome-ignore format: a row a case
test.each<Row>([
  ["a task that stays up", () => [running("web")], 5, "running"],
  ["a task that has run for long", () => [service("web", [task("t", "running", { Timestamp: "2026-01-01T11:00:00Z" })])], 0, "running", "none"],
  ["no replicas", () => [service("web", [], { Mode: { Replicated: { Replicas: 0 } } })], 0, "no replicas"],
  ["a service that ran, and went to zero", (s) => [s < 3 ? scaled(1, [task("t", s < 2 ? "starting" : "running")]) : scaled(0, [])], 3, "until there is load"],
  ["a scheduled job", () => [service("job", [], { ...JOB, Labels: { "skep.cron": "@daily" } }, update("completed", "next run"))], 0, "next run"],
  ["a job, at its end", (s) => [service("job", [task("t", s < 30 ? "running" : "complete", { DesiredState: "complete" })], JOB)], 30, "completed"],
  ["a command that exits with 0", () => [service("seed", [task("t", "complete")], restart({ Condition: "on-failure" }))], 0, "completed"],
  ["a command that has used up its restarts", () => [service("seed", [task("a", "complete"), task("b", "complete")], restart({ MaxAttempts: 1 }))], 0, "completed"],
  ["a command that pauses between its runs", () => [service("sync", [task("a", "complete"), task("b", "ready", { DesiredState: "ready" })], restart({ Delay: 60e9 }))], 0, "completed"],
  ["a rollback that skips a migration", () => [service("job", [], JOB, update("completed", NOT_RUN_AGAIN))], 0, "completed before", "update"],
  ["a global service beside a lost node", () => snapshotOf([service("log", [task("a", "running"), task("b", "running", { NodeID: "n2", ...OLD })], GLOBAL)], [node(1), node(2, "down")]), 5, "running"],
  ["a global service that has failed on a node which it has left", () => [service("log", [task("a", "running"), crashed("b", { NodeID: "n2" })], { ...GLOBAL, TaskTemplate: { Placement: { Constraints: ["node.hostname==host-1"] } } })], 5, "running"],
  ["a command that was stopped, and has run again", () => [service("seed", [task("a", "complete", { Message: "killed", ...OLD }), task("b", "complete")], restart({ Condition: "on-failure" }))], 0, "completed"],
  ["a global service that no node takes", () => [service("log", [], GLOBAL)], 2, "no node"],
  ["two crashes", (s) => [service("app", loop(s, 12))], 22, "running"],
  ["four crashes beside a new database", (s) => [service("app", loop(s, 24)), running("db")], 34, "running"],
  ["crashes while the database starts", (s) => [service("app", loop(s, 66)), service("db", [task("d", s < 60 ? "starting" : "running")])], 76, "running"],
  ["failures from before the deploy", () => [service("web", [crashed("a"), crashed("b"), crashed("c"), task("t", "running")])], 5, "running", "none"],
  ["reboots of the node", (s) => [service("db", loop(s, 60, (id) => crashed(id, { Message: "interrupted" })))], 65, "running"],
  ["an update, once it is complete", (s) => [service("web", [task("t", "running")], {}, update(s < 9 ? "updating" : "completed"))], 9, "running", "update"],
  ["a paused update whose only task recovers", (s) => [service("app", loop(s, 6), {}, s > 0 ? PAUSED : {})], 16, "running", "update"],
  ["a rollback that the user asked for", (s) => [service("web", [task("t", "running")], {}, { PreviousSpec: {}, ...update(s < 7 ? "rollback_started" : "rollback_completed") })], 7, "running", "update"],
  ["a rollback from before the deploy", () => [service("web", [task("t", "running")], {}, update("rollback_completed"))], 5, "running", "none"],
  ["an outage, watched anew", (s) => (s > 2 && s < 20 ? undefined : [running("web")]), 25, "running"],
  ["a node that was silent, watched anew", (s) => snapshotOf([running("web")], [node(1, s > 2 && s < 9 ? "unknown" : "ready")]), 14, "running"],
])("succeeds with %s", check("done"));

// biome-ignore format: a row a case
test.each<Row>([
  ["a container that crashes a second after each start", (s) => [service("app", loop(s))], 13, "exited with code 3, again and again"],
  ["a server without ports that somebody has stopped", () => [service("db", [task("t", "complete", { Message: "killed" })], restart({ Condition: "on-failure" }))], 2, "is not restarted", "none"],
  ["the same with `restart: no`", () => [service("db", [task("t", "complete", { Message: "killed" })], restart({ Condition: "none" }))], 2, "is not restarted", "none"],
  ["a service that goes to zero between two crashes", (s) => [s < 9 ? scaled(1, loop(s)) : scaled(0, [])], 9, "before it was up: its task exited with code 3"],
  ["a service that goes to zero before it has a node", (s) => [s < 9 ? scaled(1, [task("t", "pending", { Err: "no suitable node" })]) : scaled(0, [])], 9, "before it was up: no suitable node"],
  ["crashes beside a new database", (s) => [service("app", loop(s)), running("db")], 31, "again and again"],
  ["two services that both crash", (s) => [service("a", loop(s)), service("b", loop(s).map((one) => ({ ...one, ID: `b${one.ID}` })))], 37, "again and again"],
  ["a migration that others wait for", (s) => [service("migrate", loop(s), JOB), running("db"), held("app", "waits for shop_migrate: completed")], 13, "again and again"],
  ["a migration beside a slow service that it does not need", (s) => [service("migrate", loop(s), { ...JOB, Labels: { "skep.after": "db:healthy" } }), running("db"), service("search", [task("s", "starting")])], 13, "again and again"],
  ["a migration that is no job", (s) => [service("migrate", loop(s), restart({ Condition: "on-failure" })), service("app", [task("t", "running", OLD)], AFTER_MIGRATE, update("updating", HOLD))], 13, "again and again", "update"],
  ["a hold that can't end", () => [service("app", [task("t", "running", OLD)], {}, update("paused", `${HOLD}; it does not exist`))], 2, "it does not exist", "update"],
  ["a missing image", (s) => [service("app", loop(s, undefined, (id) => task(id, "rejected", { Err: "No such image: x" }))), service("db", [task("d", "starting")])], 13, "was rejected: No such image: x"],
  ["a command that is restarted after each exit with 0", (s) => [service("seed", loop(s, undefined, (id) => task(id, "complete")))], 13, "its restart policy starts it again"],
  ["a task that is not restarted", () => [service("app", [crashed("t")], restart({ Condition: "none" }))], 2, "code 3, and is not restarted"],
  ["a server that exits with 0", () => [service("web", [task("t", "complete")], { ...restart({ Condition: "on-failure" }), EndpointSpec: { Ports: [{}] } })], 2, "code 0, and is not restarted"],
  ["a job that has used up its attempts", () => [service("job", [crashed("a"), crashed("b")], { ...JOB, ...restart({ MaxAttempts: 1 }) })], 2, "is not restarted", "none"],
  ["a job whose container was pruned", () => [service("job", [crashed("a", { Message: "interrupted", Err: "No such container" })], JOB)], 2, "before its exit code was seen, and is not restarted", "none"],
  ["a paused update", () => [service("web", [crashed("c0"), task("old", "running", { Slot: 2, ...OLD })], TWO, PAUSED)], 0, "paused: a new task exited with code 3", "update"],
  ["a paused start-first update", () => [service("web", [task("old", "running", OLD), crashed("c0")], {}, PAUSED)], 0, "paused", "update"],
  ["a rollback during the wait", (s) => [s < 3 ? service("web", [task("t", "starting")]) : service("web", [crashed("t", OLD), task("back", "running")], {}, update("rollback_started"))], 3, "rolled back: a new task exited with code 3", "update"],
  ["a rollback that was quicker than the wait", () => [service("web", [task("back", "running"), crashed("t", OLD)], {}, update("rollback_completed"))], 0, "rolled back", "update"],
  ["a removed service", (s) => (s < 2 ? [running("web")] : []), 2, "removed"],
])("fails with %s", check("failed"));

// biome-ignore format: a row a case
test.each<Row>([
  ["a node", () => [held("web", "no suitable node (insufficient resources on 2 nodes)")], 120, "no suitable node"],
  ["another service", () => [held("web", "waits for shop_db: healthy")], 120, "waits for shop_db: healthy"],
  ["a migration, with a global job that has no task yet", () => [service("job", [], { Mode: { GlobalJob: {} } }, update("updating", HOLD))], 120, HOLD, "update"],
  ["an image", () => [service("web", [task("t", "preparing", { Err: "pulling image: 3 of 9 MB" })])], 120, "pulling image: 3 of 9 MB (host-1)"],
  ["health", () => [service("web", [task("t", "starting", { Err: wordsOf({ kind: "not-healthy-yet" }) })])], 120, "not healthy yet on host-1"],
  ["a second replica", () => [service("web", [task("t", "running")], TWO)], 120, "waits for its tasks"],
  ["an update that has not begun", () => [service("web", [task("t", "running", OLD)])], 120, "replaces its tasks", "update"],
  ["a command whose spec has completed only before another one", () => [service("seed", [task("a", "complete"), task("b", "complete", OLD)], restart({ Condition: "none" }))], 120, "replaces its tasks", "update"],
  ["a node that is silent", () => snapshotOf([running("web")], [node(1, "unknown")]), 120, "waits for news from host-1"],
  ["a canary that goes on by itself", () => [service("web", [task("t", "running"), task("o", "running", { Slot: 2, ...OLD })], { ...TWO, Labels: { "skep.update.canary.wait": "10m" } }, CANARY)], 120, "the canary waits", "update"],
])("waits for %s", check("waiting"));

test("ends when a canary waits for a person, and others only wait for it", () => {
  const tasks = [task("t", "running"), task("o", "running", { Slot: 2, ...OLD })];
  const services = [
    service("web", tasks, TWO, CANARY),
    held("edge", "waits for shop_web: healthy"),
  ];
  check("canary")("", () => services, 5, "the canary waits", "update");
});

/** The leader's clock is an hour behind this machine's. */
const DEPLOYED_AT = "2026-01-01T11:00:00Z";
function aged(seconds: number, fields = {}): MarkedTask {
  const UpdatedAt = new Date(Date.parse(DEPLOYED_AT) - seconds * 1_000).toISOString();
  return task("t", "running", { UpdatedAt, Timestamp: UpdatedAt, ...fields });
}

// biome-ignore format: a row a case
test.each<[string, Story, number]>([
  ["has run for 5 s", () => [service("web", [aged(5)])], 0],
  ["has run for 2 s", () => [service("web", [aged(2)])], 3],
  ["has started after the deploy", () => [service("web", [aged(-1)])], 5],
  ["has just started on a node whose clock is behind", () => [service("web", [aged(0, { Timestamp: "2026-01-01T09:00:00Z" })])], 5],
  ["follows a crash", () => [service("web", [crashed("c"), aged(20)])], 5],
  ["has run for minutes since a crash", () => [service("web", [crashed("c"), aged(120)])], 0],
  ["follows a crash of an earlier spec", () => [service("web", [crashed("c", OLD), aged(20)])], 0],
  ["is of a global service", () => [service("log", [aged(20)], GLOBAL)], 0],
  ["is on a node that was silent at first", (s) => snapshotOf([service("web", [aged(20)])], [node(1, s < 2 ? "unknown" : "ready")]), 7],
  ["belongs to an update that the managers still watch", (s) => [service("web", [aged(20)], {}, update(s < 4 ? "updating" : "completed"))], 4],
])("in an unchanged stack, ends the watch of a task that %s", (_, story, second) => {
  const played = play(story, "none", DEPLOYED_AT);
  expect([played.progress.outcome, played.second]).toEqual(["done", second]);
});

test("fails an unchanged stack whose task crashes every 20 s", () => {
  const story: Story = (second) => {
    const round = Math.floor((second + 17) / 20);
    const ended = Array.from({ length: round + 1 }, (_, at) => crashed(`c${at}`));
    return [service("web", [...ended, second < 3 ? aged(17) : task(`t${round}`, "starting")])];
  };
  expect(play(story, "none", DEPLOYED_AT).progress.outcome).toBe("failed");
});

test.each([
  ["a task starts", { state: "waiting" }, 0, 100],
  ["a task has been starting for long", { state: "waiting" }, 60_000, 400],
  ["a watch goes on", { state: "settling", watchedUntil: 4_000 }, 0, 400],
  ["a watch is about to end", { state: "settling", watchedUntil: 30 }, 0, 30],
])("chooses the pause when %s", (_, progress, waitedMs, pauseMs) => {
  expect(pauseAfter({ services: [{ state: "done" }, progress] }, waitedMs, 0)).toBe(pauseMs);
});

test.each([
  [true, "Every running replica has the new version"],
  [false, "1 replica still runs the version before"],
])(
  "an update names the replica that has no node, and how far the others are",
  (isUpToDate, others) => {
    const tasks = [
      task("a", "pending", { NodeID: "", Err: "no suitable node" }),
      task("b", "running", { Slot: 2 }),
      task("c", "running", { Slot: 3, isUpToDate }),
    ];
    const spec = { Mode: { Replicated: { Replicas: 3 } } };
    const { progress } = play(() => [service("web", tasks, spec)], "update");
    expect(progress.services[0].text).toBe(`replica 1 is missing: no suitable node. ${others}`);
  },
);
