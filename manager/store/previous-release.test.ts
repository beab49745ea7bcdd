import { describe, expect, test } from "vitest";
import { skep } from "../../proto/messages.ts";
import { decodeNode, decodeService } from "../../shared/domain/gen/objects.ts";
import { DOWN_BECAUSE, downBecause, withWitness } from "../../shared/domain/nodes/node-absence.ts";
import { withState } from "../../shared/domain/nodes/node-reason.ts";
import { SICKNESSES, withSickness } from "../../shared/domain/nodes/node-sickness.ts";
import { LABELS_WITH_NEWEST, NEWEST_LABEL } from "../../test/lib/newest-label.ts";
import { node, revision, service } from "../../test/lib/objects.ts";
import { settleAddresses } from "../ca/address-claim.ts";
import { UNDEPLOYED } from "../control/undeployed.ts";
import { HEARTBEAT_FAILURE, UNKNOWN_FAILURE } from "../dispatcher/liveness.ts";
import { waitAfterMove } from "../dispatcher/stranded.ts";
import { waitFor, waiting, withHold } from "../orchestrator/hold.ts";
import { automaticallyRolledBack, rolledBackService } from "../orchestrator/next-spec.ts";
import { skipped } from "../orchestrator/one-shot.ts";
import { failUpdate } from "../orchestrator/update-status.ts";
import { batchOf } from "./entry-level.ts";
import { storeForTest } from "./testing.ts";

/** Returns the object as the store has it after a write, and as the log has it. */
async function roundTrip(table, object, usesLevel7 = false) {
  const { store, entries } = storeForTest({ labels: LABELS_WITH_NEWEST });
  const newest = service("new", { Labels: { [NEWEST_LABEL]: "on" } });
  if (usesLevel7) await store.update((tx) => tx.create("service", newest));
  await store.update((tx) => tx.create(table, object));
  expect(store.view((tx) => tx.level >= 7)).toBe(usesLevel7);
  const [{ create }] = skep.v1.StoreBatch.decode(batchOf(entries.at(-1).data)).actions;
  return { read: store.view((tx) => tx.get(table, object.id)), logged: create[table] };
}

function claimed(claim) {
  const tx = { all: () => [node("b", { addr: "10.0.0.7" })] };
  const told = { addr: "10.0.0.1", dataAddr: "10.0.0.7", source: "10.0.0.1", ...claim };
  const { reason, fault } = settleAddresses(tx, { networkHost: "a" }, told, 0);
  return { message: reason, reason: fault };
}

const GONE = claimed({ isGone: true });
const nodeWith = (why) => ({ ...node("a"), status: withState({ addr: "" }, "down", why) });

describe("a node's status", () => {
  const manager = { ...node("a"), manager: { addr: "10.0.0.1:2377" } };
  test.each([
    ...Object.keys(DOWN_BECAUSE).map(downBecause),
    HEARTBEAT_FAILURE,
    UNKNOWN_FAILURE,
    withWitness(HEARTBEAT_FAILURE, "host-b"),
    waitAfterMove({ by: () => [manager] }, manager, "10.0.0.2:2377", 0),
    GONE,
    claimed({}),
    withSickness(GONE, "disk"),
    ...Object.keys(SICKNESSES).map((sickness) => withSickness({ message: "" }, sickness)),
  ])("keeps its reason, although the log has only: $message", async (why) => {
    expect(why.reason ?? why.sickness).toBeDefined();
    const { read, logged } = await roundTrip("node", nodeWith(why));
    expect(read.status).toEqual(nodeWith(why).status);
    expect(decodeNode(logged).status).toEqual({ state: "down", message: why.message, addr: "" });
  });

  test("loses its reason when a leader of 0.6.0 writes another message", async () => {
    const { logged } = await roundTrip("node", nodeWith(downBecause("left")));
    const old = decodeNode(logged);
    const status = { ...old.status, state: "ready", message: "" };
    expect((await roundTrip("node", { ...old, status })).read.status).toEqual(status);
  });

  test("has only its message in the log when a repair rewrites it in the same entry", async () => {
    const { store, entries } = storeForTest();
    await Promise.all([
      store.update((tx) => tx.create("node", nodeWith(downBecause("left")))),
      store.update((tx) => tx.rewrite("node", "a")),
    ]);
    const [, { update }] = skep.v1.StoreBatch.decode(batchOf(entries.at(-1).data)).actions;
    const { status } = decodeNode(update.node);
    expect(status).toEqual({ state: "down", message: DOWN_BECAUSE.left, addr: "" });
  });

  test("keeps its reason in any words once level 7 is in use", async () => {
    const why = { message: "other words", reason: { kind: "left" } };
    expect((await roundTrip("node", nodeWith(why), true)).read.status).toMatchObject(why);
  });

  test("gets its earlier message back when a sickness or a witness goes", () => {
    const sick = withSickness(withSickness(GONE, "disk"), "engine");
    expect(sick.message).toBe(`its container engine does not answer; ${GONE.message}`);
    expect(withSickness(sick, undefined)).toEqual(GONE);
    const seen = withWitness(withWitness(HEARTBEAT_FAILURE, "a"), "host-b");
    expect(seen.message).toBe("heartbeat failure; its machine still answers host-b");
    expect(withWitness(seen, undefined)).toEqual(HEARTBEAT_FAILURE);
  });
});

const first = service("web");
const web = { ...first, specVersion: 2, previousSpec: first.spec, previousSpecVersion: 1 };
const TASK_FAILED = { kind: "task-failed", taskId: "k3x" };

function failed(failure, action) {
  const acts = [];
  const view = { slots: new Map(), revisions: new Map() };
  failUpdate({ context: { now: 1 }, view, act: (one) => acts.push(one) }, web, failure, action);
  return acts[0].after;
}

describe("a service", () => {
  const unmet = [
    { service: "db", condition: "healthy" },
    { service: "migrate", condition: "completed" },
  ];
  const wait = waitFor(unmet, "migrate failed (task: non-zero exit (1)) and tries again");
  const hold = { sinceMs: 1, ...wait, isIdle: false, expectsUpdates: false, isStuck: false };
  const failures = [
    TASK_FAILED,
    { ...TASK_FAILED, detail: "No such image: web:2" },
    { kind: "timed-out", timeout: "90s", detail: "no suitable node (a: b)" },
    { kind: "no-place", detail: "no node takes the task" },
  ];
  const reasonsOf = (one) => [one.updateStatus?.reason, one.unmet, one.hold?.unmet];

  test.each([
    ...failures.flatMap((one) => [failed(one, "pause"), failed(one, "rollback")]),
    skipped(web, 1),
    withHold(web, hold),
    waiting(web, wait),
  ])("keeps its reason, although the log has only: $updateStatus.message", async (written) => {
    expect(reasonsOf(written).some(Boolean)).toBe(true);
    const { read, logged } = await roundTrip("service", written);
    expect(reasonsOf(read)).toEqual(reasonsOf(written));
    expect(reasonsOf(decodeService(logged))).toEqual([undefined, undefined, undefined]);
  });

  test("keeps its update's reason in any words once level 7 is in use", async () => {
    const updateStatus = { state: "paused", startedMs: 1, message: "x", reason: TASK_FAILED };
    const { read } = await roundTrip("service", { ...web, updateStatus }, true);
    expect(read.updateStatus).toEqual(updateStatus);
  });
});

test.each([
  [rolledBackService(web, undefined, 1).revision, "manual-rollback"],
  [automaticallyRolledBack(web, 1, "", TASK_FAILED).revision, "automatic-rollback"],
  [{ ...revision(web), ...UNDEPLOYED }, "undeployed"],
])("a revision keeps its origin, although the log has only: $cause", async (written, origin) => {
  const { read, logged } = await roundTrip("specRevision", written);
  expect([written.origin, read.origin, logged.origin]).toEqual([origin, origin, ""]);
});
