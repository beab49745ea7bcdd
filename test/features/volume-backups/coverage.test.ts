/** Volumes that need no backup, or that hold only a dump. */

import { beforeEach, describe, expect, test } from "vitest";
import { backupStateOf } from "../../../manager/features/backup-places/coverage.ts";
import { isOldDump } from "../../../manager/features/volume-copies/report.ts";
import { VolumeView } from "../../../manager/volumes/volume-view.ts";
import { markedIdentity } from "../../../shared/domain/volumes/volume-identity.ts";
import { coverageText } from "../../../shared/features/cluster-backups/coverage.ts";
import { mounting } from "../../lib/volume-cluster.ts";
import {
  act,
  backUp,
  cluster,
  deploy,
  LABELS,
  ordered,
  problems,
  setSecret,
  startLeader,
  summary,
} from "./backup-leader.ts";

beforeEach(async () => {
  await startLeader();
  await setSecret("url", "rest:https://backup.example.com/");
});

const coverage = () => String(coverageText(cluster.store.view(backupStateOf).coverage, 0));

describe("a volume without backups", () => {
  test("is no problem with skep.backup=none", async () => {
    await deploy();
    await backUp();
    const Labels = { ...LABELS, "skep.backup": "none" };
    expect(await cluster.update("db", { Labels })).toEqual([]);
    await cluster.run();
    expect([problems(), summary().Schedule]).toEqual([[], ""]);
    expect(coverage()).toMatch(/^the cluster has no backup/);
  });

  test("needs no backup only if each service that writes it says so", async () => {
    await deploy();
    await backUp();
    const Labels = { "skep.backup": "none" };
    await cluster.create("cache", mounting(["cache"], { Labels }));
    await cluster.create(
      "web",
      mounting(["tmp"], { Labels, Mode: { Replicated: { Replicas: 2 } } }),
    );
    await cluster.run();
    expect(coverage()).toMatch(/^every volume that needs one has a backup;/);
    await cluster.create("other", mounting(["cache", "data"]));
    await cluster.update("db", { Labels });
    await cluster.run();
    expect(coverage()).toMatch(/^no backup of volume cache;/);
    expect(problems()).toEqual([expect.stringContaining("other has no label skep.backup")]);
  });
});

test.each([
  ["only holds a dump keeps its backups", { "skep.backup.dump-only": "on" }, true],
  ["has other data begins another series", {}, false],
])("a volume that %s when its task starts anywhere else", async (_, labels, continues) => {
  const first = await deploy({
    "skep.volume": "anywhere",
    "skep.backup.command": "save",
    ...labels,
  });
  await backUp();
  const { series } = cluster.store.view((tx) => tx.get("volumeHome", "data"));
  await cluster.setAvailability(first, "drain");
  await cluster.run();
  expect(cluster.nodeOf("db")).not.toBe(first);
  expect(cluster.store.view(backupStateOf).coverage.unsaved).toBe(continues ? 0 : 1);
  const precedesBackup = (lastWriteMs: number) =>
    cluster.store.view((tx) => {
      const size = { bytes: 1, files: 1, lastWriteMs };
      const copy = { volume: "data", role: "other", identity: markedIdentity("t"), size };
      return isOldDump(VolumeView.of(tx), copy);
    });
  expect([0, cluster.clock.now()].map(precedesBackup)).toEqual([continues, false]);
  await act("back-up-volume", { Name: "data" });
  expect(ordered()[0].volumes[0].series === series).toBe(continues);
});
