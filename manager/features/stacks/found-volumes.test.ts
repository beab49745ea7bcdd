import { expect, test } from "vitest";
import { app, shopForTest } from "./testing.ts";

const mounting = (name, ...sources) =>
  app(name, {
    Mounts: sources.map((Source) => ({ Type: "volume", Source, Target: `/${Source}` })),
  });

test("a volume that the deploy found on a node has its home there", async () => {
  const shop = await shopForTest();
  const [node] = shop.store.view((tx) => [...tx.all("node")]);
  const homes = () => shop.store.view((tx) => [...tx.all("volumeHome")]);
  const Spec = { Services: [mounting("db", "old", "new")] };
  const FoundVolumes = { NodeID: node.id, Names: ["old", "unused"] };
  await shop.deploy(Spec, { FoundVolumes, Check: true });
  expect(homes()).toEqual([]);
  await shop.deploy(Spec, { FoundVolumes });
  expect(homes()).toMatchObject([{ id: "old", nodeId: node.id, used: true }]);

  const before = homes();
  await shop.deploy(Spec, { FoundVolumes });
  await shop.deploy(Spec, { FoundVolumes: { NodeID: "gone", Names: ["new"] } });
  expect(homes()).toEqual(before);
});
