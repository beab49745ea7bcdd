import { describe, expect, test } from "vitest";
import { State } from "../../../manager/store/state.ts";
import { node, revision, service, task } from "../../lib/objects.ts";
import {
  checkCalm,
  checkTold,
  checkWell,
  NO_FALSE_ALARM,
  SHORTFALL_IS_TOLD,
  VerdictWitness,
  WELL_IS_TRUE,
} from "./verdict.ts";

const TWO = { Mode: { Replicated: { Replicas: 2 } } };
const PROBLEM = { id: "p", title: "web is short", services: [{ id: "web" }], nodes: [] };
const on = (slot, state, nodeId = "n1") => task(`${state}${slot}`, "web", { slot, state, nodeId });

function stateOf(tasks, spec = TWO) {
  const state = new State();
  for (const one of [node("n1"), node("n2"), node("lost", { state: "down" })])
    state.put("node", one);
  state.put("service", service("web", spec));
  state.put("specRevision", revision(service("web", spec)));
  for (const one of tasks) state.put("task", one);
  return state;
}

const told = (isOk, problems = []) => ({
  manager: "m1",
  list: { problems },
  verdicts: [{ id: "web", name: "web", state: isOk ? "well" : "starting", isOk }],
});

describe("what is called well", () => {
  test.each([
    ["a task that starts", [on(1, "running"), on(2, "starting")]],
    ["a slot without a task", [on(1, "running")]],
    ["two tasks of one slot", [on(1, "running"), { ...on(1, "running"), id: "next" }]],
    ["a task on a lost node", [on(1, "running"), on(2, "running", "lost")]],
    ["a server that has exited with 0", [on(1, "running"), on(2, "complete")]],
    ["a node without its global task", [on(0, "running")], { Mode: { Global: {} } }],
  ])("is rejected with %s", (_, tasks, spec) => {
    expect(checkWell(stateOf(tasks, spec), told(true))?.promise).toBe(WELL_IS_TRUE);
    expect(checkWell(stateOf(tasks, spec), told(false))).toBeUndefined();
  });

  test.each([
    ["has replaced the one on a lost node", "lost", 1, undefined],
    ["came before the one on a lost node", "lost", 3, WELL_IS_TRUE],
    ["stands beside one that still starts", "n2", 1, WELL_IS_TRUE],
  ])("is judged for a job whose completed task %s", (_, nodeId, createdMs, promise) => {
    const at = (one, createdMs) => ({ ...one, meta: { ...one.meta, createdMs } });
    const tasks = [at(on(0, "starting", nodeId), createdMs), at(on(0, "complete"), 2)];
    const state = stateOf(tasks, { Mode: { ReplicatedJob: {} } });
    expect(checkWell(state, told(true))?.promise).toBe(promise);
  });

  test("is rejected 30 s after a container's end, whatever the store says", () => {
    const [state, witness] = [stateOf([on(1, "running"), on(2, "running")]), new VerdictWitness()];
    witness.sawReady(["running2"], 10_000);
    witness.sawReady(["running1"], 40_000);
    expect(witness.checkEngines(state, told(true), 40_000)).toBeUndefined();
    expect(witness.checkEngines(state, told(true), 41_000)?.promise).toBe(WELL_IS_TRUE);
  });
});

describe("a shortfall", () => {
  test("must be a problem after two minutes and the slack", () => {
    const [state, witness] = [stateOf([on(1, "preparing")]), new VerdictWitness()];
    witness.overdue(state, 0);
    expect(witness.overdue(state, 130_000).size).toBe(0);
    const overdue = witness.overdue(state, 131_000);
    expect(checkTold(overdue, told(false))?.promise).toBe(SHORTFALL_IS_TOLD);
    expect(checkTold(overdue, told(false, [PROBLEM]))).toBeUndefined();
  });

  test("gets more time by a new step or an election, but not by a step that comes again", () => {
    const witness = new VerdictWitness();
    const at = (seconds, state) => witness.overdue(stateOf([on(1, state)]), seconds * 1_000).size;
    expect([at(0, "preparing"), at(100, "starting"), at(200, "preparing")]).toEqual([0, 0, 0]);
    expect(at(231, "starting")).toBe(1);
    witness.sawLeader("m2 7", 232_000);
    expect([at(232, "starting"), at(363, "starting")]).toEqual([0, 1]);
  });

  test("gets more time once by a placement that ends between two looks", () => {
    const witness = new VerdictWitness();
    const at = (seconds) => witness.overdue(stateOf([on(1, "rejected")]), seconds * 1_000).size;
    const placedAt = (seconds) => {
      witness.sawPlaced(on(1, "assigned"));
      return at(seconds);
    };
    expect([at(0), at(131), placedAt(132), placedAt(200), at(263)]).toEqual([0, 1, 0, 0, 1]);
  });

  test("gets more time by a pull that begins again only once that advances", () => {
    const witness = new VerdictWitness();
    const at = (seconds, megabytes) => {
      const one = on(1, "preparing");
      const status = { ...one.status, err: `pulling image: ${megabytes} of 90 MB` };
      return witness.overdue(stateOf([{ ...one, status }]), seconds * 1_000).size;
    };
    expect([at(0, 0), at(10, 10), at(20, 20), at(100, 0), at(151, 0)]).toEqual([0, 0, 0, 0, 1]);
    expect([at(160, 10), at(280, 20), at(410, 20), at(411, 20)]).toEqual([0, 0, 0, 1]);
    expect([at(420, 0), at(430, 10), at(440, 0), at(450, 10)]).toEqual([1, 0, 0, 0]);
    expect([at(460, 0), at(570, 10), at(590, 0)]).toEqual([0, 0, 1]);
  });
});

test("any problem of a healthy cluster is rejected", () => {
  expect(checkCalm(stateOf([]), told(false, [PROBLEM]))?.promise).toBe(NO_FALSE_ALARM);
  expect(checkCalm(stateOf([]), told(false))).toBeUndefined();
});

test("the return of a global task's node begins the count again", () => {
  const witness = new VerdictWitness();
  const at = (seconds, state) => {
    const tasks = ["n1", "n2"].map((id) => ({ ...on(0, "preparing", id), id }));
    const all = stateOf(tasks, { Mode: { Global: {} } });
    all.put("node", node("n2", { state }));
    return witness.overdue(all, seconds * 1_000).size;
  };
  const seen = [
    at(0, "ready"),
    at(50, "down"),
    at(60, "ready"),
    at(185, "ready"),
    at(195, "ready"),
  ];
  expect(seen).toEqual([0, 0, 0, 0, 1]);
});
