import { describe, expect, test } from "vitest";
import { decodeMountRecord } from "../../../../shared/domain/gen/objects.ts";
import { readTaskText } from "../../../../shared/domain/migration/task-texts.ts";
import { taskError } from "../../../../shared/domain/task-reasons/words.ts";
import { META } from "../../../../test/lib/objects.ts";
import { liveTask } from "../../live/projection.ts";
import { projectState } from "../../live/testing.ts";
import { quotesOthers } from "../../problems/services/quoted-others.ts";
import { rightsOf } from "../rights.ts";
import { OwnLines } from "./own-lines.ts";
import { verdictsFor } from "./own-problems.ts";
import { mayNameOthers } from "./own-reasons.ts";
import { START_MS, teamsForTest } from "./testing.ts";
import { visibleTo } from "./visible.ts";

const mountRecord = decodeMountRecord({ id: "m", meta: META });
const volumes = ["shop_data"];
const healthy = (service) => ({ service, condition: "healthy" });

/** A row has a function from a service's name to its task's id, the reason, its rest, and what the team reads. */
const HIDDEN = [
  [
    "a writer",
    (idOf) => ({ kind: "earlier-writer", volumes, task: idOf("boss_db"), hostname: "m1" }),
    "",
    "waits for the end of a task of another stack on m1, which may still write volume shop_data",
  ],
  [
    "a one-off run",
    (idOf) => ({ kind: "earlier-writer", volumes, task: idOf("boss_db"), run: "boss_db" }),
    "",
    "waits for the end of a task of another stack, which may still write volume shop_data",
  ],
  [
    "the user of a device",
    (idOf) => ({ kind: "device-in-use", task: idOf("shop_x_db") }),
    "",
    "waits for the end of a task of another stack, which may still use its device",
  ],
  [
    "the holder of an address",
    (idOf) => ({
      ...{ kind: "address-in-use", address: "10.0.0.9", networkName: "shop_default" },
      ...{ task: idOf("boss_db"), taskName: `boss_db.1.${idOf("boss_db")}` },
    }),
    "",
    "address 10.0.0.9 is in use on network shop_default",
  ],
  [
    "a service that an awaited one waits for",
    () => ({ kind: "services", dependencies: [healthy("shop_web"), healthy("boss_job")] }),
    "boss_job failed (no such table) and tries again",
    "waits for shop_web: healthy, [hidden]: healthy",
  ],
  [
    "a service in the advice for a volume",
    () => ({ kind: "home", volumes, hostname: "m1", refusal: "it is down" }),
    "To start without the data: `skep service update --constraint-rm node.hostname==m1 boss_db`",
    "waits for volume shop_data on m1 (it is down).",
  ],
  [
    "a service in the advice for a volume that is gone",
    () => ({ kind: "volume-fault", volumes, fault: "missing", hostname: "m1" }),
    "To use that: `skep service update --constraint-rm node.hostname==m1 boss_db`.",
    "volume shop_data is gone from m1.",
  ],
];

const SHOWN = [
  ["its own writer", (idOf) => ({ kind: "earlier-writer", volumes, task: idOf("shop_web") }), ""],
  [
    "its own run",
    (idOf) => ({ kind: "earlier-writer", volumes, task: idOf("shop_web"), run: "shop_web" }),
    "",
  ],
  [
    "a service that does not exist",
    () => ({ kind: "services", dependencies: [healthy("shop_new")] }),
    "shop_new does not exist: create it, or change skep.after",
  ],
];

describe.each([
  ["a stored reason", true],
  ["a text alone", false],
])("with %s", (_, isStored) => {
  /** Returns the error that shop_db's task gets, and all that the team reads of that task. */
  async function waiting(reasonWith, rest) {
    const { store, ok, named } = await teamsForTest();
    const idOf = (name) => `task${named("service", name).id}`;
    const error = taskError(reasonWith(idOf), rest);
    const id = idOf("shop_db");
    const rights = store.view((tx) => rightsOf(tx, { kind: "login", accessId: "shop" }, START_MS));
    const lines = new OwnLines(rights);
    const stateLine = () => ({ kind: "state", state: store.view(projectState) });
    lines.of(stateLine());
    await store.update((tx) => {
      tx.create("mountRecord", mountRecord);
      const status = { state: "pending", timestampMs: 0, message: "", err: error.err };
      tx.update("task", { ...tx.get("task", id), status: { ...status, ...(isStored && error) } });
    });
    const stored = store.view((tx) => tx.get("task", id));
    expect(stored.status.reason).toEqual(isStored ? error.reason : readTaskText(error.err, ""));
    const { message, reason } = liveTask(stored);
    const changes = { set: { tasks: [{ id, message, reason }] } };
    const live = [
      lines.of({ kind: "changes", changes }).changes.set.tasks[0],
      lines.of(stateLine()).state.tasks.find((task) => task.id === id),
    ];
    const api = [
      await ok("shop", "GET", `/tasks/${id}`),
      (await ok("shop", "GET", "/tasks")).find(({ ID }) => ID === id),
    ];
    expect((await ok("boss", "GET", `/tasks/${id}`)).Status.Err).toBe(error.err);
    const read = [
      ...live.map((task) => ({ err: task.message, reason: task.reason })),
      ...api.map(({ Status }) => ({ err: Status.Err, reason: Status.SkepReason })),
    ];
    const { isQuoted, verdict } = store.view((tx) => {
      const service = named("service", "shop_db");
      const whole = { id: service.id, state: "down", isOk: false, reason: error.err };
      const [verdict] = verdictsFor(rights, visibleTo(tx, rights), [whole], []);
      return { isQuoted: quotesOthers(tx, service, { kind: "waiting-tasks" }), verdict };
    });
    return { error, read, isQuoted, verdict, foreignIds: ["boss_db", "shop_x_db"].map(idOf) };
  }

  test.each(HIDDEN)("a team does not learn of %s", async (_name, reasonWith, rest, words) => {
    const { error, read, isQuoted, verdict, foreignIds } = await waiting(reasonWith, rest);
    expect(verdict.reason).toContain(words.replace(/\.$/, ""));
    expect(verdict.reason).not.toMatch(/boss|shop_x/);
    // The check of a volume leaves out such advice by itself.
    expect(isQuoted).toBe(!["home", "volume-fault"].includes(error.reason.kind));
    for (const { err, reason } of read) {
      expect([err, reason.kind]).toEqual([words, error.reason.kind]);
      for (const foreign of ["boss", "shop_x", ...foreignIds.map((id) => id.slice(0, 12))])
        expect(JSON.stringify(reason)).not.toContain(foreign);
    }
  });

  test.each(SHOWN)("a team reads the whole error about %s", async (_name, reasonWith, rest) => {
    const { error, read, isQuoted } = await waiting(reasonWith, rest);
    expect(isQuoted).toBe(false);
    expect(read.map(({ err }) => err)).toEqual(read.map(() => error.err));
  });
});

test.for([
  "update paused because no new task began to run for 1m: ERROR",
  "update rolled back due to failure or early termination of task t1: ERROR",
  "update paused due to failure or early termination of task t1: ERROR. A rollback would stop a running attempt",
])("a team reads no other stack's task in: %s", async (form) => {
  const { store, ok, named } = await teamsForTest();
  const own = "address 10.0.0.9 is in use on network shop_default";
  const message = form.replace(
    "ERROR",
    `${own} by task boss_db.1.task${named("service", "boss_db").id}`,
  );
  await store.update((tx) => {
    const updateStatus = { state: "paused", startedMs: 0, message };
    tx.update("service", { ...named("service", "shop_db"), updateStatus });
  });
  const read = async (login) => (await ok(login, "GET", "/services/shop_db")).UpdateStatus;
  expect((await read("boss")).Message).toBe(message);
  expect((await read("shop")).Message).toBe(form.replace("ERROR", own));
  expect(JSON.stringify(await read("shop"))).not.toContain("boss");
  expect([message, form].map(mayNameOthers)).toEqual([true, false]);
  store.view((tx) => {
    const lines = new OwnLines(rightsOf(tx, { kind: "login", accessId: "shop" }, START_MS));
    const { services } = lines.of({ kind: "state", state: projectState(tx) }).state;
    expect(services.find(({ name }) => name === "shop_db").update.message).not.toContain("boss");
    expect(quotesOthers(tx, named("service", "shop_db"), { kind: "update" })).toBe(true);
  });
});

test("a team's held update names a granted service, and no other foreign one", async () => {
  const { store, ask, ok, named } = await teamsForTest();
  const reason = "waits for boss_db: healthy, boss_job: completed";
  await store.update((tx) => {
    tx.update("access", { ...tx.get("access", "shop"), grants: ["service=boss_db"] });
    const service = tx.get("service", named("service", "shop_db").id);
    const hold = { sinceMs: 0, reason, isIdle: false, expectsUpdates: false, isStuck: false };
    const updateStatus = { state: "updating", startedMs: 0, message: reason };
    tx.update("service", { ...service, previousSpec: service.spec, hold, updateStatus });
  });
  const { ID, UpdateStatus } = await ok("shop", "GET", "/services/shop_db");
  expect(UpdateStatus.Message).toBe("waits for boss_db: healthy, [hidden]: completed");
  expect((await ok("shop", "GET", `/tasks/task${ID}`)).Status).toMatchObject({
    Err: "update waits for boss_db: healthy, [hidden]: completed",
    SkepReason: {
      kind: "update-held",
      obstacle: { dependencies: [healthy("boss_db"), { service: "[hidden]" }] },
    },
  });
  const promote = async (login) =>
    (await ask(login, "POST", `/skep/v1/services/${ID}/promote-update`, {})).json.message;
  expect(await promote("shop")).toContain("waits for boss_db: healthy, [hidden]: completed");
  expect(await promote("boss")).toContain(reason);
  store.view((tx) => {
    const service = tx.get("service", ID);
    const after = (value) => ({ ...service, spec: { Labels: { "skep.after": value } } });
    const isQuoted = (value) => quotesOthers(tx, after(value), { kind: "update" });
    expect(isQuoted("boss_db:healthy")).toBe(true);
    expect(isQuoted("boss_db:healthy,boss_job:completed")).toBe(false);
  });
});
