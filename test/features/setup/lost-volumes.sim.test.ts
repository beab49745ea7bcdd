/** The steps of `skep node replace` for a lost node's volumes, against the managers on virtual time. */
import { expect, test } from "vitest";
import { CliError } from "../../../cli/base/exit.ts";
import { volumeSteps } from "../../../cli/features/setup/replace/lost-data.ts";
import { bringVolumesBack } from "../../../cli/features/setup/replace/volumes-driver.ts";
import { readCluster } from "../../../cli/features/setup/retire/read-driver.ts";
import { parseAction } from "../../../manager/api/action.ts";
import { VOLUME_BACKUPS } from "../../../manager/features/volume-backups/feature.ts";
import { newMeta } from "../../../manager/store/new-meta.ts";
import { jsonBytes, utf8Bytes } from "../../../shared/domain/api/json-bytes.ts";
import { MoveCluster } from "../../lib/move-cluster.ts";
import { mounting } from "../../lib/volume-cluster.ts";

const snapshot = { ID: "5c1f09ab".repeat(8), Time: "1970-01-01T00:00:01Z", Bytes: 500 };
const BACKUP = { Kind: "backup", Snapshot: snapshot.ID };
const Secrets = { repository: "repository", password: "password" };

/** The node a is lost, and c is new. The volumes in `saved` count as backed up. */
async function lose(cluster: MoveCluster, saved: readonly string[]) {
  await cluster.store.update((tx) => {
    for (const id of Object.values(Secrets))
      tx.create("secret", { id, meta: newMeta(), spec: { Name: id }, data: utf8Bytes(`/${id}`) });
  });
  await cluster.setState("a", "down");
  let restores = 0;
  const restore = (body: object) => {
    const call = { action: "restore-volumes", argumentsJson: jsonBytes({ ...body, Secrets }) };
    const act = parseAction([VOLUME_BACKUPS.clusterActions], call);
    const context = { now: cluster.clock.now(), newId: () => `restore${restores++}` };
    return cluster.store.update((tx) => act(tx, context.now, context).answer);
  };
  const answer = async (path: string, body: object): Promise<unknown> => {
    const [, move] = /volume-moves\/(.+)/.exec(path) ?? [];
    if (move !== undefined || path === "/nodes") await cluster.run(2);
    if (move !== undefined) return cluster.ask("show-volume-moves", move);
    if (path.endsWith("/restore")) return restore(body);
    if (path.endsWith("/forget")) return cluster.act("forget-volumes", body);
    if (path.endsWith("/volume-copies")) return { IsDone: true };
    if (path === "/info") return { Swarm: { NodeID: "b" } };
    if (path === "/nodes") {
      const nodes = cluster.store.view((tx) => [...tx.all("node")]);
      return nodes.map(({ id, status }) => ({ ID: id, Status: { State: status.state } }));
    }
    if (!path.endsWith("/volumes")) return [];
    return cluster
      .list()
      .map((one) => (one.Source && saved.includes(one.Name) ? { ...one, Source: BACKUP } : one));
  };
  const call = (path: string, { body = {} } = {}) =>
    answer(path, body).catch((error) => Promise.reject(new CliError(1, error.message)));
  const lines: string[] = [];
  const { signal } = new AbortController();
  const write = (line: string) => lines.push(line);
  const context = { api: () => ({ call }), signal, now: Date.now, write, note: () => {} };
  const readings = new Map(saved.map((name) => [name, { snapshot }]));
  const agreed = volumeSteps(await readCluster(context, "a"), readings);
  const job = { nodeId: "a", successorId: "c", agreed, readings };
  return { run: (more = {}) => bringVolumesBack(context, { ...job, ...more }), lines, restore };
}

/** The model's lost machine is only cut off, and keeps its containers. */
const nodesOf = (cluster: MoveCluster, name: string): string =>
  cluster
    .nodesOf(name)
    .filter((id) => id !== "a")
    .join();

test("restores a task's volumes together on the new node, and gives up the one without a source", async () => {
  const services = { db: mounting(["data", "log"]), cache: mounting(["cache"]) };
  const cluster = await MoveCluster.withServices(services);
  const { run, lines } = await lose(cluster, ["data", "log"]);
  expect(await run()).toEqual([]);
  await cluster.run(10);
  expect([nodesOf(cluster, "db"), cluster.moves().length]).toEqual(["c", 1]);
  expect(nodesOf(cluster, "cache")).toMatch(/^[bc]$/);
  expect(lines).toEqual(["The volume cache starts empty.\n", expect.stringMatching(/^Restored/)]);
  await run();
  expect(lines).toHaveLength(2);
});

test("waits for a restore that is under way, and begins no other", async () => {
  const cluster = await MoveCluster.withServices({ db: mounting(["data"]) });
  const { run, restore } = await lose(cluster, ["data"]);
  await restore({ Volumes: [{ ...snapshot, Name: "data" }], Node: "b", HomeIsOff: true });
  await run();
  expect([cluster.homes()["data"], cluster.moves().length]).toEqual(["b", 1]);
});

test("gives nothing up that the plan has not shown, and goes on with the other volumes", async () => {
  const services = { db: mounting(["data"]), cache: mounting(["cache"]) };
  const cluster = await MoveCluster.withServices(services);
  const { run } = await lose(cluster, ["data"]);
  const agreed = [{ kind: "restore", volume: { Name: "data" }, snapshot }];
  await expect(run({ agreed })).rejects.toThrow("volume cache would lose more than the plan said");
  expect(cluster.homes()).toEqual({ cache: "a", data: "c" });
});

test("stops when the node is back", async () => {
  const cluster = await MoveCluster.withServices({ db: mounting(["data"]) });
  const { run } = await lose(cluster, ["data"]);
  await cluster.setState("a", "ready");
  await expect(run()).rejects.toThrow("a is back");
  expect(cluster.moves()).toEqual([]);
});
