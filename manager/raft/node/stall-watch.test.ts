import { describe, expect, test } from "vitest";
import { sleep } from "../../../shared/node/sleep.ts";
import { SimCluster, type SimManager } from "../testing/sim-cluster.ts";

async function clusterOf(count: number, seed = 1) {
  const cluster = new SimCluster(seed);
  await cluster.grow(count);
  const leader = await cluster.leader();
  const { clock } = cluster;
  await clock.run(1_000);
  const others = cluster.managers.filter((one) => one !== leader);
  const term = () => Math.max(...cluster.managers.map((one) => one.consensus.status().term));
  /** Resolves with the outcome, and never rejects. */
  const write = (through: SimManager, text: string) =>
    cluster.propose(through, text).then(
      () => "committed",
      (error) => error.reason?.kind,
    );
  async function writeThroughAnother(text: string, withinMs: number) {
    await clock.until(() => others.some((one) => one.leads), withinMs, "another manager leads");
    const next = others.find((one) => one.leads);
    expect(await clock.settle(write(next, text), 10_000, "a commit")).toBe("committed");
    return next;
  }
  return { cluster, clock, leader, others, term, write, writeThroughAnother };
}

describe.each([
  ["disk", (manager: SimManager) => manager.disk.freeze()],
  ["main thread", (manager: SimManager) => manager.blockMainThread()],
])("a leader whose %s hangs", (_, hang) => {
  test.each([3, 5])("hands over among %i, disturbs nobody, and catches up", async (count) => {
    const { cluster, clock, leader, term, write, writeThroughAnother } = await clusterOf(count);
    const before = term();
    const thaw = hang(leader);
    void write(leader, "a");
    await writeThroughAnother("b", 15_000);
    await clock.run(15_000);
    await writeThroughAnother("c", 0);
    thaw();
    await cluster.converged();
    expect(leader.machine.lines).toEqual(["a", "b", "c"]);
    expect(term()).toBe(before + 1);
  });

  test("does not take the lead back when it is asked to", async () => {
    const { clock, leader, term, write, writeThroughAnother } = await clusterOf(3);
    hang(leader);
    void write(leader, "a");
    const next = await writeThroughAnother("b", 15_000);
    const before = term();
    const transfer = next.consensus.transferLeadership(leader.consensus.raftId);
    await expect(clock.settle(transfer, 5_000, "the transfer")).rejects.toThrow("timed out");
    expect(term()).toBe(before);
  });

  test.each([1, 3])("keeps the lead if all of %i hang", async (count) => {
    const { cluster, clock, leader, term, write } = await clusterOf(count);
    const before = term();
    const thaws = cluster.managers.map(hang);
    const written = write(leader, "a");
    await clock.run(30_000);
    for (const thaw of thaws) thaw();
    expect(await clock.settle(written, 1_000, "a commit")).toBe("committed");
    expect(term()).toBe(before);
  });

  test("keeps the lead through hangs of nine seconds", async () => {
    const { clock, leader, term, write } = await clusterOf(3);
    const before = term();
    for (const text of ["a", "b", "c"]) {
      const thaw = hang(leader);
      const written = write(leader, text);
      await clock.run(9_000);
      thaw();
      expect(await clock.settle(written, 100, "a commit")).toBe("committed");
    }
    expect(term()).toBe(before);
  });
});

test("an idle cluster appends nothing, and replaces a leader whose main thread hangs", async () => {
  const { clock, leader, writeThroughAnother } = await clusterOf(3);
  const { appendedIndex, fsync } = leader.consensus.details();
  await clock.run(30_000);
  expect(leader.consensus.details()).toMatchObject({ appendedIndex, fsync });
  leader.blockMainThread();
  await writeThroughAnother("a", 15_000);
});

test.each([0, 1])("the lead passes over follower %i, whose main thread hangs too", async (at) => {
  const { leader, others, writeThroughAnother } = await clusterOf(3);
  leader.blockMainThread();
  others[at].blockMainThread();
  expect(await writeThroughAnother("a", 20_000)).toBe(others[1 - at]);
});

test.each([0, 1])("a planned transfer passes over follower %i, which hangs", async (at) => {
  const { clock, leader, others, writeThroughAnother } = await clusterOf(3);
  others[at].blockMainThread();
  await clock.run(15_000);
  await clock.settle(leader.consensus.transferLeadership(), 2_000, "the transfer");
  expect(await writeThroughAnother("a", 100)).toBe(others[1 - at]);
});

test("a disk that hung in an idle cluster costs the lead at the next write", async () => {
  const { clock, leader, write, writeThroughAnother } = await clusterOf(3);
  leader.disk.freeze();
  await clock.run(20_000);
  const written = write(leader, "a");
  await writeThroughAnother("b", 12_000);
  expect(await written).toBe("outcome-unknown");
  const read = clock.settle(leader.consensus.readBarrier(), 2_000, "a read");
  await expect(read).rejects.toThrow("the disk of this manager does not answer");
});

test("a leader with a hanging disk stays until the others are a quorum without it", async () => {
  const { cluster, clock, leader, others, write, writeThroughAnother } = await clusterOf(3);
  others[0].crash();
  leader.disk.freeze();
  void write(leader, "a");
  await clock.run(20_000);
  expect(leader.leads).toBe(true);
  await cluster.restart(others[0]);
  await writeThroughAnother("b", 15_000);
});

test.each([1, 2, 3, 4])(
  "a follower with a hanging disk wins no election, seed %i",
  async (seed) => {
    const { clock, leader, others, write, writeThroughAnother } = await clusterOf(5, seed);
    others[0].disk.freeze();
    void write(leader, "a");
    await clock.run(12_000);
    leader.crash();
    await writeThroughAnother("b", 3_000);
    await clock.run(1_000);
    expect(others[0].consensus.details().elections).toBe(0);
  },
);

test.each([1, 2])("an election ends although %i of its two voters sync slowly", async (count) => {
  const { clock, leader, others, write, writeThroughAnother } = await clusterOf(3);
  for (const { disk } of others.slice(0, count)) disk.beforeSync = () => sleep(clock, 1_500);
  leader.disk.freeze();
  void write(leader, "a");
  await writeThroughAnother("b", 40_000);
});

test("a leader whose disk returns an error stops, and another one leads", async () => {
  const { leader, write, writeThroughAnother } = await clusterOf(3);
  leader.disk.failNextSync();
  void write(leader, "a");
  await writeThroughAnother("b", 2_000);
  expect(await leader.consensus.stopped).toMatchObject({ kind: "failed" });
});
