/** Starts three managers from the disks of a release: see testdata/VERSION/NODE. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, test } from "vitest";
import type { MemoryDisk } from "../../manager/raft/testing/memory-disk.ts";
import { SimCluster, SimManager } from "../../manager/raft/testing/sim-cluster.ts";

const DATA = fileURLToPath(new URL("./testdata", import.meta.url));

async function fill(disk: MemoryDisk, from: string): Promise<void> {
  for (const dir of ["raft", "raft/wal", "raft/snapshots"]) {
    await disk.makeDir(dir);
    const files = readdirSync(join(from, dir), { withFileTypes: true });
    for (const { name } of files.filter((entry) => entry.isFile())) {
      const file = await disk.open(`${dir}/${name}`, "create");
      await file.write([readFileSync(join(from, dir, name))], 0);
      await file.sync();
      await file.close();
    }
    await disk.syncDir(dir);
  }
}

test.each(["0.1.0"])("managers continue from the disks of version %s", async (version) => {
  const cluster = new SimCluster(1);
  for (const name of readdirSync(join(DATA, version))) {
    const manager = new SimManager(cluster, name);
    await fill(manager.disk, join(DATA, version, name));
    cluster.managers.push(manager);
  }
  await Promise.all(cluster.managers.map((manager) => cluster.restart(manager)));
  const leader = await cluster.leader();
  await cluster.clock.settle(cluster.propose(leader, "line 34"), 2_000, "a commit");
  await cluster.converged();
  const lines = Array.from({ length: 34 }, (_, i) => `line ${i + 1}`);
  for (const { machine, nodeId } of cluster.managers) expect(machine.lines, nodeId).toEqual(lines);

  // Each manager writes its Raft port to the log, since the old version's log lacks it.
  const since = leader.machine.index;
  await cluster.clock.until(() => leader.machine.index === since + 3, 10_000, "three entries");
});
