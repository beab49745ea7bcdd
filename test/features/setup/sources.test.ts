/** The source that the managers name for each volume of a lost node, for `skep node replace`. */
import { expect, test } from "vitest";
import { MoveCluster } from "../../lib/move-cluster.ts";
import { mounting } from "../../lib/volume-cluster.ts";

const rowOf = (cluster: MoveCluster, name: string) =>
  cluster.list().find(({ Name }) => Name === name);

test("names no source while the node is up, and none when it is lost without a backup", async () => {
  const cluster = await MoveCluster.withServices({ db: mounting(["data", "log"]) });
  expect(rowOf(cluster, "data").Source).toBeUndefined();
  await cluster.setState("a", "down");
  expect(rowOf(cluster, "data")).toMatchObject({ Source: { Kind: "none" }, Beside: ["log"] });
});

test("names the services that would start without the volume", async () => {
  const cache = mounting(["data"], { Labels: { "skep.volume": "anywhere" } });
  const cluster = await MoveCluster.withServices({ cache, db: mounting(["db"]) });
  for (const id of ["b", "c"]) await cluster.setAvailability(id, "pause");
  await cluster.setState("a", "down");
  expect(["data", "db"].map((name) => rowOf(cluster, name).FailsOver)).toEqual([["cache"], []]);
});

test("names the copy that a move has left, with its time", async () => {
  const cluster = await MoveCluster.withServices({ db: mounting(["data"]) });
  await cluster.move("data", "b");
  await cluster.run(30);
  await cluster.setState("b", "down");
  await cluster.run(10);
  const { Source, Copies } = rowOf(cluster, "data");
  const Time = expect.stringMatching(/Z$/);
  expect(Source).toEqual({ Kind: "copy", NodeID: "a", Node: "host-a", Copy: Copies[0].ID, Time });
});

test("names the other replicas only while one of them runs", async () => {
  const cluster = await MoveCluster.start();
  const spec = mounting(["db{{.Task.Slot}}"], {
    Labels: { "skep.volume.replicated": "on" },
    Mode: { Replicated: { Replicas: 3 } },
  });
  await cluster.add("db", spec);
  const { Name } = cluster.list().find(({ NodeID }) => NodeID === "a");
  await cluster.setState("a", "down");
  expect(rowOf(cluster, Name).Source).toEqual({ Kind: "replicas" });
  for (const id of ["b", "c"]) await cluster.setState(id, "down");
  expect(rowOf(cluster, Name).Source).toEqual({ Kind: "none" });
});
