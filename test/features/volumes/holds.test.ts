/** No accepted change leaves a task waiting for a further command, and no harmless one is refused. */
import { describe, expect, test } from "vitest";
import { reviewed } from "../../lib/review.ts";
import { mounting, VolumeCluster } from "../../lib/volume-cluster.ts";
import { open, web } from "./web-shop.ts";

const where = (...Constraints) => ({ TaskTemplate: { Placement: { Constraints } } });
const EXCLUDED = /db could not start: the volume data is on host-a, and its constraints/;

async function withDb() {
  const cluster = await VolumeCluster.start();
  await cluster.create("db", mounting(["data"], where("node.id==a")));
  await cluster.run();
  return cluster;
}

describe("a constraint that excludes a volume's home", () => {
  test("is refused with the ways to move the data, and stops nothing", async () => {
    const cluster = await withDb();
    const refusal = await cluster.update("db", where("node.id==b")).catch(({ message }) => message);
    expect(refusal).toMatch(EXCLUDED);
    expect(refusal).toMatch(
      /=follow.*`skep volume move data host-b`.*`skep volume use data host-b`/,
    );
    await cluster.run();
    expect(cluster.nodeOf("db")).toBe("a");
  });

  test("is refused for a new service, and when a service without replicas gets one", async () => {
    const cluster = await withDb();
    await cluster.scale("db", 0);
    await cluster.update("db", where("node.id==b"));
    await expect(cluster.scale("db", 1)).rejects.toThrow(EXCLUDED);
    await cluster.remove("db");
    await cluster.run();
    const again = mounting(["data"], where("node.id==b"));
    await expect(cluster.create("db", again)).rejects.toThrow(EXCLUDED);
  });

  test("is refused if it comes about by the node's labels", async () => {
    const cluster = await withDb();
    const label = (id, Labels) =>
      cluster.store.update((tx) =>
        reviewed(tx, cluster.context, () => {
          const node = tx.get("node", id);
          tx.update("node", { ...node, spec: { ...node.spec, Labels } });
        }),
      );
    for (const id of ["a", "b"]) await label(id, { disk: "ssd" });
    await cluster.update("db", where("node.labels.disk==ssd"));
    await cluster.run();
    await expect(label("a", {})).rejects.toThrow(EXCLUDED);
    await label("a", { disk: "ssd", rack: "1" });
  });

  test.each([
    ["down", (cluster) => cluster.setState("a", "down")],
    ["drained", (cluster) => cluster.setAvailability("a", "drain")],
  ])("is accepted while the service waits for a home that is %s", async (_name, fault) => {
    const cluster = await withDb();
    await fault(cluster);
    await cluster.update("db", where("node.id==b"));
    await cluster.restart("db");
    await cluster.run();
    expect(cluster.reasonOf("db")).toContain("waits for volume data on host-a");
  });

  test("is accepted with the label anywhere", async () => {
    const cluster = await withDb();
    await cluster.update("db", { ...where("node.id==b"), Labels: { "skep.volume": "anywhere" } });
    await cluster.run(20);
    expect(cluster.nodeOf("db")).toBe("b");
  });
});

test("a service whose volumes are on different nodes is refused", async () => {
  const cluster = await withDb();
  await cluster.create("logs", mounting(["logs"], where("node.id==b")));
  await cluster.run();
  await expect(cluster.create("both", mounting(["data", "logs"]))).rejects.toThrow(
    /data is on host-a, the volume logs is on host-b, and a task runs on one node/,
  );
});

test("a limit per node is refused if two replicas have their volumes on one node", async () => {
  const cluster = await VolumeCluster.start();
  const Mode = { Replicated: { Replicas: 2 } };
  await cluster.create("db", mounting(["data-{{.Task.Slot}}"], { Mode, ...where("node.id==a") }));
  await cluster.run();
  const limit = { TaskTemplate: { Placement: { MaxReplicas: 1 } } };
  await expect(cluster.update("db", limit)).rejects.toThrow(/volume move data-2 host-b/);
});

describe("three replicas that are scaled to one", () => {
  test.each([
    ["a volume on each node", "stackDeploy", "up:/up", 3],
    ["a folder on each node", "stackDeploy", "/srv/up:/up", 3],
    ["a shared volume", "up", "up:/up", 1],
  ])("come back as they were, with %s", async (_name, client, one, nodes) => {
    const shop = await open();
    expect(await shop[client](web(3, { mounts: [one] }))).toBe("");
    const first = shop.nodes();
    await shop.scale(1);
    await shop.cluster.restart("shop_web");
    await shop.cluster.run(20);
    await shop.scale(3);
    expect([shop.nodes(), shop.problems()]).toEqual([first, []]);
    expect(new Set(first).size).toBe(nodes);
  });

  test.each(["stackDeploy", "up"])("come back after a removal, through %s", async (client) => {
    const shop = await open();
    await shop[client](web(3));
    const first = shop.nodes();
    await shop.scale(1);
    await shop.down();
    expect(await shop[client](web(3))).toBe("");
    expect(shop.nodes()).toEqual(first);
  });

  test("have one writer again if the label shared is taken back too", async () => {
    const shop = await open();
    await shop.up(web(1));
    await shop.up(web(3, { Labels: { "skep.volume": "shared" } }));
    await shop.up(web(1));
    await expect(shop.scale(3)).rejects.toThrow("has had one writer");
  });
});
