/** A client's write whose new image takes longer to pull than the leader waits for one request. */
import { expect, test } from "vitest";
import { DataCluster } from "../volumes/data-model/data-cluster.ts";
import { volumesOfImage } from "../volumes/data-model/project/compose-file.ts";
import { Terminal } from "../volumes/data-model/terminal.ts";

/** `db:1` has its `VOLUME` at the mount's path, and `db:2` one level above. */
function db(Image: string) {
  const Mounts = [{ Type: "volume", Source: "shop_data", Target: "/var/lib/db/data" }];
  const Labels = { "com.docker.stack.namespace": "shop" };
  return { Name: "shop_db", Labels, TaskTemplate: { ContainerSpec: { Image, Mounts } } };
}

async function running(spec = db("db:1")) {
  const cluster = await DataCluster.start();
  for (const { machine } of cluster.hosts) machine.volumesOfImage = volumesOfImage;
  const { api } = new Terminal(cluster);
  const send = (path: string, body?: object, method = "POST") =>
    cluster.during(api.call(path, { method, body }));
  const service = () => cluster.store.view((tx) => tx.by("service", "name", "shop_db")[0]);
  await cluster.run(1);
  await send("/services/create", spec);
  await cluster.run(20);
  return {
    cluster,
    send,
    image: () => service()?.spec.TaskTemplate.ContainerSpec.Image,
    update: (next: object, query = "") =>
      send(`/services/shop_db/update?version=${service().meta.versionIndex}${query}`, next),
    pullTakes(seconds: number, image: string) {
      for (const { machine } of cluster.hosts) {
        machine.pulling.add(image);
        cluster.clock.after(seconds * 1_000, () => machine.pulling.delete(image));
      }
    },
  };
}

test("an update waits for the pull, and is refused if the VOLUME has moved", async () => {
  const { image, pullTakes, update } = await running();
  pullTakes(60, "db:2");
  await expect(update(db("db:2"))).rejects.toThrow("skep volume leave shop_data");
  expect(image()).toBe("db:1");
});

test("a create after a removal waits for the pull too", async () => {
  const { cluster, image, pullTakes, send } = await running();
  await send("/services/shop_db", undefined, "DELETE");
  await cluster.run(20);
  pullTakes(60, "db:2");
  await expect(send("/services/create", db("db:2"))).rejects.toThrow("skep volume leave shop_data");
  expect(image()).toBeUndefined();
});

test("an update whose image finds the data goes ahead after the pull", async () => {
  const { image, pullTakes, update } = await running();
  pullTakes(60, "app:1");
  await update(db("app:1"));
  expect(image()).toBe("app:1");
});

test("an update is refused if the pull does not end", async () => {
  const { image, pullTakes, update } = await running();
  pullTakes(3_600, "db:2");
  await expect(update(db("db:2"))).rejects.toThrow("is still pulling db:2");
  expect(image()).toBe("db:1");
});

test.each([
  ["that accepts guarded changes", "db:1", "&guard=accept"],
  ["from an image without a VOLUME", "app:1", ""],
])("an update %s does not wait for the pull", async (_, earlier, query) => {
  const { image, pullTakes, update } = await running(db(earlier));
  pullTakes(3_600, "db:2");
  await update(db("db:2"), query);
  expect(image()).toBe("db:2");
});
