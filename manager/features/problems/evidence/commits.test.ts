import { describe, expect, test } from "vitest";
import { WHOLE_PROBE } from "../../../../shared/domain/verdict/probe-topic.ts";
import { ProblemCluster } from "../../../../test/features/problems/problem-cluster.ts";
import { EvidenceBoard } from "./board.ts";
import { CommitWatch } from "./commit-watch.ts";
import { commitEvidence } from "./commits.ts";

const MANAGERS = ["a", "b", "c"];
const AT_RISK = { text: expect.stringMatching(/^The quorum is at risk: 2 of 3/) };

async function settledCluster(skepVersion = "0.7.0") {
  const cluster = await ProblemCluster.withManagers();
  await cluster.store.update((tx) => {
    for (const node of [...tx.all("node")]) {
      tx.update("node", { ...node, description: { ...node.description, skepVersion } });
    }
  });
  await cluster.run(13);
  return cluster;
}

/** Appends an entry that some managers don't store, and some don't apply. */
function stall(cluster: ProblemCluster, unstored: string[], unapplied = unstored) {
  for (const id of unstored) cluster.stored.set(id, cluster.appended);
  for (const id of unapplied) cluster.applied.set(id, cluster.appended);
  cluster.appended++;
}

function isGreen(cluster: ProblemCluster, id: string) {
  const { problems, settling } = cluster.manager(id).list();
  return problems.length === 0 && !settling;
}

test.each([
  ["a follower stores nothing", ["b"], ["b"], "warning", ["host-b stores no"]],
  ["a follower applies nothing", [], ["b"], "warning", ["host-b passes no requests"]],
  ["the leader stores nothing", ["a"], ["a"], "critical", ["host-a stores no"]],
  ["the leader applies nothing", [], ["a"], "critical", ["host-a finishes no write"]],
  ["no follower stores", ["b", "c"], MANAGERS, "critical", ["host-b stores", "host-c stores"]],
])("all managers name the fault while %s", async (_, unstored, unapplied, severity, titles) => {
  const cluster = await settledCluster();
  stall(cluster, unstored, unapplied);
  await cluster.run(10);
  expect(cluster.news).toEqual([]);
  expect(MANAGERS.filter((id) => !isGreen(cluster, id))).toEqual(unapplied);
  await cluster.run(22);
  for (const id of MANAGERS) {
    expect(cluster.problems(id)).toMatchObject(
      titles.map((title) => ({
        kind: "stalled-writes",
        severity,
        title: expect.stringContaining(title),
      })),
    );
  }
  cluster.stored.clear();
  cluster.applied.clear();
  await cluster.run(8);
  expect(MANAGERS.filter((id) => isGreen(cluster, id))).toEqual(MANAGERS);
});

test("managers that are always behind, but advance, are no problem", async () => {
  const cluster = await settledCluster();
  for (let round = 0; round < 6; round++) {
    stall(cluster, MANAGERS);
    await cluster.run(15);
  }
  expect(cluster.news).toEqual([]);
});

test("a stalled follower stays one problem through an election, and when it falls silent", async () => {
  const cluster = await settledCluster();
  stall(cluster, ["c"]);
  await cluster.run(25);
  cluster.leader = "b";
  await cluster.run(30);
  expect(cluster.problems()).toMatchObject([{ lostManagers: ["c"], consequences: [AT_RISK] }]);
  cluster.unreachable.add("c");
  await cluster.run(30);
  expect(cluster.problems()).toMatchObject([{ kind: "quorum", consequences: [AT_RISK] }]);
  expect(cluster.news).toEqual(["+ The manager host-c stores no writes"]);
});

test("a follower that is reachable by turns and stores nothing is one problem", async () => {
  const cluster = await settledCluster();
  stall(cluster, ["b"]);
  for (let turn = 0; turn < 12; turn++) {
    if (!cluster.unreachable.delete("b")) cluster.unreachable.add("b");
    await cluster.run(5);
  }
  expect(cluster.news).toEqual(["+ The manager host-b stores no writes"]);
});

test("a full disk explains a stalled follower, and tells what is left of the quorum", async () => {
  const cluster = await settledCluster();
  const disk = {
    path: "/var/lib/skep",
    use: "engine",
    usedBytes: 2 ** 34,
    freeBytes: 0,
    inodesUsed: 1,
  };
  cluster.manager("a").noteDisks("b", [disk]);
  stall(cluster, ["b"]);
  await cluster.run(30);
  expect(cluster.problems()).toMatchObject([{ kind: "disk", lostManagers: ["b"] }]);
  expect(cluster.problems()[0].consequences).toContainEqual(AT_RISK);
});

test("a follower that can't reach the leader's control port is never green", async () => {
  const cluster = await settledCluster();
  cluster.leaderAnswers = false;
  await cluster.run(1);
  for (let second = 0; second < 30; second++) {
    await cluster.run(1);
    expect(isGreen(cluster, "c")).toBe(false);
  }
  expect(cluster.news).toEqual(["+ The manager host-c gets no answer from the leader host-a"]);
  expect(cluster.problems("a").map(({ nodes }) => nodes[0].name)).toEqual(["host-b", "host-c"]);
  cluster.leaderAnswers = true;
  await cluster.run(8);
  expect(isGreen(cluster, "c")).toBe(true);
});

test("a leader that never starts its duties is a problem", async () => {
  const cluster = await settledCluster();
  cluster.isActing = false;
  await cluster.run(25);
  expect(cluster.news).toEqual([
    "+ The leader host-a has not taken over, so nothing can be changed",
  ]);
});

test.each([
  [4, []],
  [8, ["+ The cluster keeps losing its leader", "- The cluster keeps losing its leader"]],
])("%i elections in a row give %j", async (count, news) => {
  const cluster = await settledCluster();
  for (let at = 1; at <= count; at++) {
    cluster.term++;
    cluster.leader = MANAGERS[at % 3];
    await cluster.run(8);
  }
  await cluster.run(10);
  expect(cluster.news).toEqual(news);
});

describe("the evidence, a minute after the last commit", () => {
  const members = MANAGERS.map((nodeId, raftId) => ({ nodeId, raftId, reachable: true }));

  test.each([
    ["is as young as the disks of a quorum", 1, ["ok", "failing", "ok"], "ok", 3_000],
    ["fails without such disks", 1, ["ok", "failing", "failing"], "failing", 60_000],
    ["fails while a write is pending", 2, ["ok", "ok", "ok"], "failing", 60_000],
    ["is not checked if too few report", 1, ["ok"], "not-checked", 60_000],
  ])("%s", (_, appendedIndex, disks, state, ageMs) => {
    const [commits, board] = [new CommitWatch(), new EvidenceBoard()];
    const status = { raftId: 0, applied: 1, members, leader: members[0] };
    for (let now = 0; now <= 60_000; now += 1_000) {
      commits.observe(now, status, { appendedIndex, matches: [], isActing: true });
    }
    board.advance(0);
    for (const [at, state] of disks.entries()) {
      const rows = { [WHOLE_PROBE]: { round: 1 }, skepd: { state } };
      board.note("disk", MANAGERS[at], new Map(Object.entries(rows)));
      board.advance((at + 1) * 1_000);
    }
    expect(commitEvidence(commits, board)).toMatchObject({ kind: "commit", state, ageMs });
  });
});
