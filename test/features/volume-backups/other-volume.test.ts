/** The leader lets a volume take another volume's snapshot. */
import { beforeEach, describe, expect, test } from "vitest";
import { transferOrders } from "../../../manager/features/volume-moves/orders.ts";
import { noteRestore } from "../../../manager/volumes/last-backup.ts";
import { VolumeView } from "../../../manager/volumes/volume-view.ts";
import { act, backUp, cluster, deploy, SNAPSHOT, startLeader, summary } from "./backup-leader.ts";

beforeEach(startLeader);

describe("another volume's snapshot", () => {
  const Volumes = [{ Name: "staging", From: "data", ID: SNAPSHOT }];

  test("is read with that volume's secrets", async () => {
    await deploy();
    await backUp();
    const { ID } = await act("restore-volumes", { Volumes });
    const [{ name, snapshot }] = cluster.store.view((tx) => tx.get("volumeMove", ID).volumes);
    expect([name, snapshot.fromVolume, snapshot.secrets.repository]).toEqual([
      "staging",
      "data",
      "url",
    ]);
  });

  test("is looked for in that volume's repository by a dry run", async () => {
    await deploy();
    await backUp();
    const { ID } = await act("restore-volumes", { Volumes, DryRun: true });
    const orders = cluster.store.view((tx) =>
      transferOrders(tx, VolumeView.of(tx), tx.get("volumeMove", ID)),
    );
    const snapshot = { id: SNAPSHOT, access: { location: "/mnt/b/data" } };
    expect(orders).toMatchObject([{ order: { action: "probe", from: { snapshot } } }]);
  });

  test("is refused if that volume is the target", async () => {
    await deploy();
    await expect(
      act("restore-volumes", { Volumes: [{ Name: "data", From: "data", ID: SNAPSHOT }] }),
    ).rejects.toThrow("leave out --from");
  });

  test("never counts as the volume's own last backup", async () => {
    await deploy();
    await backUp();
    const other = { id: "7".repeat(64), takenMs: 1, bytes: 1, fromVolume: "other" };
    await cluster.store.update((tx) => noteRestore(tx, "data", other));
    expect(summary().Last.Snapshot).toBe(SNAPSHOT);
  });
});
