/** Managers that come back after a new cluster was made, or with an older disk. */
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { addressFlags, type TestNode, wipe } from "../../lib/cluster.ts";
import { IS_LONG, LONG } from "../../lib/later.ts";
import { eventually } from "../../lib/wait.ts";
import {
  allIsWell,
  allReady,
  clusterForTest,
  errorOf,
  hasState,
  joinAsTold,
  problemOf,
  problemsOf,
  SOON_MS,
  swarmOf,
  switchOff,
  switchOn,
  write,
  written,
} from "./steps.ts";

const force = (node: TestNode) => node.skepOk("init", "--force-new-cluster", ...addressFlags(node));

export async function expectStopped(node: TestNode, successor: string): Promise<void> {
  const said = await errorOf(node);
  expect(said).toContain("This node has stopped managing");
  expect(said).toContain(successor);
  expect(said).toMatch(/`skep join-token worker`.*`skep raft resume`/);
  await expect(write(node, "split")).rejects.toThrow("stopped managing");
  expect(hasState(node)).toBe(true);
}

/** One manager with a backup, and a machine that is in no cluster. */
async function withBackup() {
  const { nodes, folder } = await clusterForTest({ managers: 2, workers: 0, apart: true });
  const [old, fresh] = nodes;
  const file = join(folder, "backup");
  await old.skepOk("init", ...addressFlags(old));
  await write(old, "before");
  await old.skepOk("backup", "create", file);
  await write(old, "later");
  const restore = () => fresh.skepOk("backup", "restore", file, ...addressFlags(fresh));
  return { nodes, old, fresh, restore };
}

export function oldManagerTests(): void {
  test("after --force-new-cluster the old managers stop, and join again as told", async () => {
    const { nodes, first } = await clusterForTest({ managers: 3, workers: 0 });
    const old = nodes.slice(1);
    await write(first, "before");
    await switchOff(old);
    const moved = first.controlAddr.replace(/\d+:/, "77:");
    const flags = ["--force-new-cluster", "--advertise-addr", moved, "--listen-addr", moved];
    const printed = await first.dockerOk("swarm", "init", ...flags);
    expect(printed).toMatch(new RegExp(`docker swarm join --token \\S+ ${moved}`));
    const { next } = await problemOf(first, /old managers manager-2 and manager-3 may still exist/);
    expect(next.text).toMatch(/^Keep manager-2 and manager-3 off, or wipe them/);
    await switchOn(old);
    for (const node of old) await expectStopped(node, moved);
    if (!IS_LONG) return;
    await switchOff([old[0], first]);
    await switchOn([old[0]]);
    await expectStopped(old[0], moved);
    expect((await old[0].skep("leave")).stderr).toContain("erases this manager's copy");
    await switchOn([first]);
    for (const node of old) await joinAsTold(node, first);
    await allReady(first, nodes);
    expect(await written(old[1])).toEqual(["before"]);
    await allIsWell(first);
  });

  test("a command undoes the stop, and one of two managers keeps its state too", LONG, async () => {
    const { nodes } = await clusterForTest({ managers: 3, workers: 0 });
    const [first, second, third] = nodes;
    await switchOff([second, third]);
    await force(first);
    await switchOn([second, third]);
    for (const node of [second, third]) await expectStopped(node, first.controlAddr);
    for (const node of [second, third]) await node.skepOk("raft", "resume");
    await eventually("the old cluster writes", SOON_MS, () => write(second, "old"));
    expect((await problemOf(second, /A second cluster runs/)).severity).toBe("critical");
    expect((await second.skep("raft", "resume")).stderr).toContain("nothing to resume");

    // To Raft, a manager whose only peer has forced a new cluster is a removed one.
    await switchOff([first]);
    await second.dockerOk("node", "demote", first.name);
    await eventually("two are left", SOON_MS, async () => {
      return (await third.api("/skep/v1/raft/status")).Members.length === 2;
    });
    await switchOff([third]);
    await force(second);
    await switchOn([third]);
    await expectStopped(third, second.controlAddr);
  });

  test(
    "after a restore the old manager stops, and returns with its state set aside",
    LONG,
    async () => {
      const { nodes, old, fresh, restore } = await withBackup();
      const { NodeID } = await swarmOf(old);
      await switchOff([old]);
      expect(await restore()).not.toContain("leave");
      await problemOf(fresh, /old manager manager-1 may still exist/);
      await switchOn([old]);
      await expectStopped(old, fresh.controlAddr);
      expect(await joinAsTold(old, fresh)).toContain("as a worker");
      expect(await swarmOf(old)).toMatchObject({ NodeID, LocalNodeState: "active" });
      expect([hasState(old), hasState(old, "raft.old")]).toEqual([false, true]);
      await fresh.dockerOk("node", "promote", NodeID);
      await allReady(fresh, nodes);
      await allIsWell(fresh);
    },
  );

  test("a rehearsal stops no cluster that had its quorum, also after a crash", LONG, async () => {
    const { old, fresh, restore } = await withBackup();
    await restore();
    const { severity, title } = await problemOf(old, /A second cluster runs/);
    expect([severity, title]).toEqual(["critical", expect.stringContaining(fresh.controlAddr)]);
    await switchOff([old]);
    await switchOn([old]);
    await problemOf(fresh, /The old cluster still runs/);
    expect(await written(old)).toEqual(["before", "later"]);
    await switchOff([fresh]);
    await allIsWell(old);

    // It was no rehearsal after all, but a move.
    await switchOn([fresh]);
    await problemOf(old, /A second cluster runs/);
    await expect(joinAsTold(old, old)).rejects.toThrow("already part of the swarm");
    await eventually("it joins", SOON_MS, () => joinAsTold(old, fresh));
    expect(hasState(old, "raft.old")).toBe(true);
    await allReady(fresh, [old, fresh]);
  });

  test("managers that are newer than the restored backup keep their state", LONG, async () => {
    const { nodes, first, folder } = await clusterForTest({ managers: 2, workers: 1, apart: true });
    const [, joined, promoted] = nodes;
    const file = join(folder, "backup");
    const enter = async (node: TestNode): Promise<string> => {
      const token = await first.skepOk("join-token", "-q", node.plan.role);
      return node.skepOk("join", "--token", token, ...addressFlags(node), first.controlAddr);
    };
    await first.skepOk("init", ...addressFlags(first));
    await enter(promoted);
    await first.skepOk("backup", "create", file);
    await first.dockerOk("node", "promote", promoted.name);
    await enter(joined);
    await allReady(first, nodes);
    await switchOff(nodes);
    wipe(first);
    await switchOn([first]);
    await first.skepOk("backup", "restore", file, ...addressFlags(first));
    await switchOn([joined, promoted]);
    for (const node of [joined, promoted]) await expectStopped(node, first.controlAddr);
  });

  test("a removed manager's new cluster stops nobody", LONG, async () => {
    const { nodes, first } = await clusterForTest({ managers: 3, workers: 0 });
    const [kept, removed] = [nodes.slice(0, 2), nodes[2]];
    await switchOff([removed]);
    await eventually("it is demoted", SOON_MS, () =>
      first.dockerOk("node", "demote", removed.name).then(() => true),
    );
    await eventually("it is removed", SOON_MS, () =>
      first.dockerOk("node", "rm", "-f", removed.name),
    );
    await written(kept[1]);
    await switchOff(kept);
    await switchOn([removed]);
    await force(removed);
    await switchOn(kept);
    await problemOf(removed, /The old cluster still runs/);
    await write(first, "still-ours");
    expect((await problemsOf(first)).map(({ kind }) => kind)).not.toContain("second-cluster");
  });

  test("a follower whose data root is put back by 200 writes catches up", LONG, async () => {
    const cluster = await clusterForTest({ managers: 3, workers: 0 });
    const leader = await cluster.leader();
    const follower = cluster.nodes.find((node) => node !== leader);
    const [root, copy] = [follower.plan.dataRoot, join(cluster.folder, "copy")];
    await switchOff([follower]);
    cpSync(root, copy, { recursive: true });
    await switchOn([follower]);
    for (let n = 0; n < 200; n++) await write(leader, `write-${n}`);
    await written(follower);
    await switchOff([follower]);
    rmSync(root, { recursive: true });
    cpSync(copy, root, { recursive: true });
    await switchOn([follower]);
    expect(await eventually("it answers", SOON_MS, () => written(follower))).toHaveLength(200);
    await follower.skepOk("raft", "check");
    await allIsWell(follower);
  });
}
