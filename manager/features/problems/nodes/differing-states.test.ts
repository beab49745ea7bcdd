import { expect, onTestFinished, test } from "vitest";
import { ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { LAST_COMPARISON } from "./differing-states.ts";

test("differing states are a problem until a comparison of all managers finds none", async () => {
  const cluster = await ProblemCluster.withManagers();
  const life = new AbortController();
  onTestFinished(() => life.abort());
  const state = { last: undefined };
  cluster.views.publish(LAST_COMPARISON, () => state.last, life.signal);
  const kindsAfter = async (report) => {
    state.last = report && { atMs: 0, report };
    await cluster.run(15);
    return cluster.problems().map(({ kind }) => kind);
  };
  const away = { differenceCount: 0, skipped: [{ nodeId: "c", reason: "it does not answer" }] };

  expect(await kindsAfter(undefined)).toEqual([]);
  expect(await kindsAfter(away)).toEqual([]);
  expect(await kindsAfter({ differenceCount: 2, skipped: [] })).toEqual(["differing-states"]);
  expect(await kindsAfter(away)).toEqual(["differing-states"]);
  expect(await kindsAfter(undefined)).toEqual(["differing-states"]);
  expect(await kindsAfter({ differenceCount: 0, skipped: [] })).toEqual([]);
});
