/** Where the replicas of a renamed service run, if its plain folder has a home under the old name. */

import { expect, test } from "vitest";
import { removeService } from "../../../manager/control/service-writes.ts";
import { FEATURES } from "../../../manager/process/features.ts";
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

/** Removes db as a client does, which leaves its records. */
function removeDb({ store }: FolderCluster): Promise<void> {
  return store.update((tx) => removeService(tx, tx.by("service", "name", "db")[0].id, FEATURES));
}

test("replicas follow the old name's folder, and are refused unless they may share it", async () => {
  const { cluster, first } = await withData();
  await removeDb(cluster);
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
  await removeDb(cluster);
  await cluster.restart("pg");
  await cluster.run(40);
  expect(cluster.nodesOf("pg")).toEqual([first, first]);
});
