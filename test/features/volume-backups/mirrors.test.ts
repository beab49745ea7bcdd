/** The leader says which node keeps a mirror, and tells of those that are missing. */
import { beforeEach, expect, test } from "vitest";
import {
  backUp,
  cluster,
  deploy,
  mirrors,
  noticesOfMirrors,
  startLeader,
} from "./backup-leader.ts";

beforeEach(startLeader);

const kept = () => [...mirrors.orders.values()].flatMap((rows) => [...rows.keys()]);

test("a volume's mirror is kept until its service is removed", async () => {
  await deploy();
  await backUp();
  expect(kept()).toEqual(["data"]);
  await cluster.store.update((tx) => tx.remove("service", [...tx.all("service")][0].id));
  await cluster.run();
  expect(kept()).toEqual([]);
});

test("a backup without a pause has no mirror", async () => {
  await deploy({ "skep.backup.pause": "off" });
  await backUp();
  expect(kept()).toEqual([]);
});

test("a missing mirror is a notice, if the volume's own node reports it", async () => {
  await deploy();
  const [home] = mirrors.orders.keys();
  const report = new Map([["data", { reason: "its disk needs 2 GiB more free space" }]]);
  const nodes = cluster.store.view((tx) => [...tx.all("node")]);
  mirrors.reports = new Map([[nodes.find(({ id }) => id !== home).id, report]]);
  expect(noticesOfMirrors()).toEqual([]);
  mirrors.reports = new Map([[home, report]]);
  const text = expect.stringMatching(/pauses of db.* data have no local mirror.* needs 2 GiB more/);
  expect(noticesOfMirrors()).toMatchObject([{ kind: "no-mirror", text }]);
});
