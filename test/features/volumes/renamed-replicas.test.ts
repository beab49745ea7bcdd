/** Where the replicas of a renamed service run, if its plain folder has a home under the old name. */

import { expect, test } from "vitest";
import { removeService } from "../../../manager/control/service-writes.ts";
import { useFolders } from "../../../manager/features/volumes/actions.ts";
import { FEATURES } from "../../../manager/process/features.ts";
import { withId, writeRecords } from "../../../manager/volumes/mounts/records.ts";
import { acceptData, splitsOf } from "../../../manager/volumes/mounts/separated.ts";
import { reviewed } from "../../lib/review.ts";
import { on } from "../../lib/volume-cases.ts";
import { mounting } from "../../lib/volume-cluster.ts";
import { FolderCluster, NODES, PATH } from "./folder-cluster.ts";

const BIND = { Type: "bind", Source: PATH, Target: "/data" } as const;
const TWO = { Mode: { Replicated: { Replicas: 2 } } };
const inStack = (more = {}) => ({ Labels: { "com.docker.stack.namespace": "shop", ...more } });
const shared = { ...inStack({ "skep.volume": "shared" }), ...TWO };

/** Every node has the folder. db has written that of the busiest, the scheduler's last choice. */
async function withData() {
  const cluster = await FolderCluster.start();
  for (const id of NODES) cluster.machine(id).folders.set(PATH, `empty:${id}`);
  await cluster.create("db", mounting([BIND], inStack()));
  await cluster.run(2);
  const first = cluster.nodeOf("db");
  await cluster.create("busy", mounting([], { ...on(first), ...TWO }));
  cluster.fill(first);
  await cluster.run(2);
  return { cluster, first };
}

/** Removes a service as a client does, which leaves its records. */
function remove({ store }: FolderCluster, name: string): Promise<void> {
  return store.update((tx) => removeService(tx, tx.by("service", "name", name)[0].id, FEATURES));
}

function tasksWithoutData({ store }: FolderCluster) {
  const splits = store.view((tx) => splitsOf(tx, tx.by("service", "name", "pg")[0]));
  return splits.flatMap(({ tasks }) => tasks);
}

test("replicas follow the old name's folder, and are refused unless they may share it", async () => {
  const { cluster, first } = await withData();
  await remove(cluster, "db");
  const unshared = mounting([BIND], { ...inStack(), ...TWO });
  await expect(cluster.create("pg", unshared)).rejects.toThrow("2 replicas would write");
  await cluster.create("pg", mounting([BIND], shared));
  await cluster.run();
  expect(cluster.nodesOf("pg")).toEqual([first, first]);
});

test("replicas follow it beside the old service and afterwards, while others spread", async () => {
  const { cluster, first } = await withData();
  await cluster.create("pg", mounting([BIND], shared));
  await cluster.create("other", mounting([{ ...BIND, Target: "/logs" }], shared));
  await cluster.run();
  expect(cluster.nodesOf("pg")).toEqual([first, first]);
  expect(cluster.nodesOf("other")).not.toContain(first);
  await remove(cluster, "db");
  await cluster.restart("pg");
  await cluster.run(40);
  expect(cluster.nodesOf("pg")).toEqual([first, first]);
});

test("replicas still follow it after the service had one replica for a while", async () => {
  const { cluster, first } = await withData();
  await remove(cluster, "db");
  await cluster.create("pg", mounting([BIND], shared));
  for (const replicas of [1, 1, 2]) {
    await cluster.run(4);
    await cluster.scale("pg", replicas);
  }
  await cluster.run(4);
  expect(cluster.nodesOf("pg")).toEqual([first, first]);
});

const APART = { ...TWO, TaskTemplate: { Placement: { MaxReplicas: 1 } } };

test.each([
  ["global", { Mode: { Global: {} } }],
  ["one replica on each node", APART],
])("a rename to %s is asked about the split once, as without a rename", async (_, mode) => {
  const { cluster } = await withData();
  cluster.guard = "refuse";
  const spread = mounting([BIND], { ...inStack(), ...mode });
  await expect(cluster.update("db", spread)).rejects.toThrow("would not all see the same data");
  await remove(cluster, "db");
  await expect(cluster.create("pg", spread)).rejects.toThrow("would not all see the same data");
  cluster.guard = "accept";
  await cluster.create("pg", spread);
  await cluster.run();
  cluster.guard = "refuse";
  await cluster.restart("pg");
  expect(tasksWithoutData(cluster)).toEqual([]);
});

test("replicas that 0.7.0 has spread stay apart, and are a problem until accepted", async () => {
  const { cluster, first } = await withData();
  await remove(cluster, "db");
  cluster.isJudged = false;
  await cluster.create("pg", mounting([BIND], { ...inStack(), ...TWO }));
  await cluster.run();
  await cluster.store.update((tx) => {
    const records = tx.by("mountRecord", "service", "db");
    writeRecords(tx, records, [withId({ ...records[0], service: "pg" })]);
  });
  cluster.isJudged = true;
  await cluster.restart("pg");
  await cluster.run(40);
  const others = NODES.filter((id) => id !== first);
  expect(cluster.nodesOf("pg")).toEqual(others);
  expect(tasksWithoutData(cluster)).toHaveLength(2);
  await cluster.store.update((tx) => acceptData(tx, tx.by("service", "name", "pg")[0]));
  expect(tasksWithoutData(cluster)).toEqual([]);
  for (const replicas of [0, 2]) {
    await cluster.scale("pg", replicas);
    await cluster.run(20);
  }
  expect(cluster.nodesOf("pg")).toEqual(others);
});

test.each([
  ["db", "web"],
  ["web", "db"],
])("replicas that ran beside db are no rename of it once %s and %s are gone", async (...names) => {
  const { cluster, first } = await withData();
  const web = mounting([BIND], { ...inStack({ role: "web" }), ...TWO });
  await cluster.create("web", web);
  await cluster.run();
  for (const name of names) await remove(cluster, name);
  await cluster.run();
  await cluster.create("web", web);
  await cluster.run();
  expect(cluster.nodesOf("web")).toEqual(NODES.filter((id) => id !== first));
});

test("replicas follow the old name's folder to the node that `skep volume use` names", async () => {
  const { cluster, first } = await withData();
  await remove(cluster, "db");
  await cluster.create("pg", mounting([BIND], shared));
  await cluster.run();
  await cluster.powerOff(first);
  const next = NODES.find((id) => id !== first);
  cluster.fill(next);
  await cluster.store.update((tx) =>
    reviewed(tx, cluster.context, (own) => useFolders(tx, [PATH], tx.get("node", next), own)),
  );
  await cluster.run(40);
  expect(cluster.nodesOf("pg")).toEqual([next, next]);
});

test("replicas that never ran beside db are its rename when they come back", async () => {
  const { cluster, first } = await withData();
  const role = inStack({ role: "web", "skep.volume": "shared" });
  await cluster.create("web", mounting([BIND], { ...role, ...on("nowhere"), ...TWO }));
  await cluster.run();
  for (const name of ["web", "db"]) await remove(cluster, name);
  await cluster.run();
  await cluster.create("web", mounting([BIND], { ...role, ...TWO }));
  await cluster.run();
  expect(cluster.nodesOf("web")).toEqual([first, first]);
});

test("replicas leave no record for a path that only another stack writes", async () => {
  const { cluster } = await withData();
  const Labels = { "com.docker.stack.namespace": "blog", role: "web" };
  await cluster.create("web", mounting([BIND], { Labels, ...TWO }));
  await cluster.run();
  await remove(cluster, "web");
  expect(cluster.store.view((tx) => tx.by("mountRecord", "stack", "blog"))).toEqual([]);
});
