/** Neither a shipped stack nor a preview takes the headline for a volume without a backup. */
import { globSync, readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { exposedVolumes } from "../../../manager/features/backup-places/exposed.ts";
import { PreviewCluster, STACK } from "../previews/preview-cluster.ts";

test("each shipped service with a named volume has the label skep.backup", () => {
  const files = globSync(`${import.meta.dirname}/../../../deploy/stacks/**/*.{yml,yaml}`);
  const labelled = files.flatMap((file) => {
    const { services = {}, volumes = {} } = parse(readFileSync(file, "utf8"), { merge: true });
    const isNamed = (mount) => (mount.source ?? String(mount).split(":")[0]) in volumes;
    return Object.entries(services)
      .filter(([, service]) => service.volumes?.some(isNamed))
      .map(([name, { deploy }]) => [name, deploy?.labels?.["skep.backup"]]);
  });
  expect(labelled).toContainEqual(["prometheus", "none"]);
  expect(labelled.filter(([, label]) => label === undefined)).toEqual([]);
});

test("a preview's volume does not count", async () => {
  const cluster = await PreviewCluster.withStaging();
  onTestFinished(() => cluster.stop());
  await cluster.up();
  expect(cluster.homes()).toHaveProperty(`${STACK}_data`);
  const exposed = cluster.store.view((tx) => exposedVolumes(tx, []));
  expect(exposed.map(({ name }) => name)).toEqual(["shop_data"]);
});
