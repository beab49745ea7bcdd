/** Problems of backups and moves that make no progress, on virtual time. */
import { expect, onTestFinished, test } from "vitest";
import { silentPathText } from "../../../shared/domain/nodes/silent-path.ts";
import { ProblemCluster } from "../../../test/features/problems/problem-cluster.ts";
import { META } from "../../../test/lib/objects.ts";
import { BACKUPS_VIEW } from "../volume-backups/listings.ts";
import { stalledMoveFindings } from "./problems.ts";

async function backingUp(report) {
  const cluster = await ProblemCluster.withManagers();
  const end = new AbortController();
  onTestFinished(() => end.abort());
  cluster.views.publish(BACKUPS_VIEW, { reportOf: () => report }, end.signal);
  const run = { id: "r", nodeId: "a", startedMs: cluster.clock.now(), isManual: true };
  await cluster.store.update((tx) => {
    for (const id of ["data", "logs"]) {
      tx.create("volumeBackup", { id, meta: META, schedule: "manual", sinceMs: 0, run });
    }
  });
  return cluster;
}

test("a backup that stalls is one problem after minutes, until it advances", async () => {
  const report = { state: "command", message: "the command neither reads nor writes" };
  const cluster = await backingUp(report);
  await cluster.run(120);
  expect(cluster.problems()).toEqual([]);
  await cluster.run(60);
  expect(cluster.problems()).toMatchObject([
    {
      kind: "failed-backup",
      title: "The backup of data and logs makes no progress",
      cause: "On host-a: the command neither reads nor writes.",
      next: { command: "skep volume backup --cancel data" },
    },
  ]);
  report.message = undefined;
  await cluster.run(15);
  expect(cluster.problems()).toEqual([]);
});

test("a backup that waits for a dead mount is a problem within a minute", async () => {
  const message = silentPathText("/mnt/nas");
  const cluster = await backingUp({ state: "opening", message, isPathSilent: true });
  await cluster.run(40);
  expect(cluster.problems()).toMatchObject([{ cause: expect.stringContaining("/mnt/nas") }]);
});

test.each([
  ["a pass that stands still", "copying", {}, "ready", ["warning"]],
  ["a move whose stopped tasks report it", "finishing", {}, "ready", []],
  ["a pass that has just advanced", "copying", { sinceMs: 500_000 }, "ready", []],
  ["a move that waits for a pull or a backup", "copying", { isNodesTurn: false }, "ready", []],
  ["a move whose node is down", "copying", {}, "down", []],
  ["a move that is over", "keeping", {}, "ready", []],
])("the problems of %s", (_name, step, more, state, severities) => {
  const move = { id: "m", step, sourceId: "a", targetId: "b", volumes: [{ name: "data" }] };
  const get = (_kind, id) => ({ id, spec: {}, description: { hostname: id }, status: { state } });
  const scene = { tx: { all: () => [move], get }, now: 600_000 };
  const moves = { progressOf: () => ({ sinceMs: 0, isNodesTurn: true, ...more }) };
  expect(
    stalledMoveFindings({ ...scene, views: { read: () => moves } }).map(({ severity }) => severity),
  ).toEqual(severities);
});
