/** Variables and previews in a backup of the cluster. */
import { expect, test } from "vitest";
import { adoptState } from "../../../manager/features/cluster-backups/restored-state.ts";
import { app, changesOf, shopForTest } from "../../../manager/features/stacks/testing.ts";
import { nodeForTest } from "../../../manager/gateway/testing/gateway.ts";
import { imageChunks, readImage } from "../../../manager/store/image.ts";
import { backupChunks, encodeBackup } from "../../../shared/node/backup-file.ts";

const STACK = "/skep/v1/stacks/shop";
const IMPORT = { IsImport: true, Set: [{ Name: "KEY", Value: `a $$ "b" # c\n{{d}}` }] };
const SETTINGS = { Domain: "preview.test", AuthSecret: "users" };
const MANAGER = { role: "manager", spec: { Role: "manager", Availability: "active" } };

async function* streamOf(chunks) {
  yield* chunks;
}

async function shopWithUsers() {
  const shop = await shopForTest();
  await shop.ok("POST", "/secrets/create", { Name: "users", Data: btoa("ada:secret") });
  return shop;
}

test("variables and previews come back from a backup of the cluster, and still work", async () => {
  const old = await shopWithUsers();
  await old.ok("POST", `${STACK}/variables`, { ...IMPORT, Set: [{ Name: "KEY", Value: "1" }] });
  const { Revision } = await old.ok("GET", `${STACK}/variables`);
  const Uses = { Services: [{ Name: "shop_web", Environment: [{ Name: "KEY" }] }] };
  await old.deploy(
    { Services: [app("web", { Env: ["KEY=1"] })] },
    { Variables: { Revision, Uses } },
  );
  await old.ok("POST", `${STACK}/variables`, { Set: IMPORT.Set });
  await old.ok("POST", `${STACK}/variables`, {
    ForPreviews: true,
    Set: [{ Name: "A", Value: "b" }],
  });
  await old.ok("POST", `${STACK}/preview-settings`, SETTINGS);
  await old.ok("POST", `${STACK}/previews`, { Name: "pr-1" });

  const facts = { clusterId: "c", index: old.index(), term: 1, createdMs: 1, skepVersion: "0.7.0" };
  const file = [...encodeBackup(facts, old.store.image().chunks())];
  const state = await readImage(backupChunks(streamOf(file)));
  adoptState(state, nodeForTest("new", MANAGER), 2);
  const restored = await shopForTest();
  await restored.store.restore(restored.index(), streamOf(imageChunks(state.freeze())));

  const paths = [
    `${STACK}/variables/values`,
    `${STACK}-pr-1/variables/values`,
    "/skep/v1/previews",
  ];
  const read = ({ ok }) => Promise.all(paths.map((path) => ok("GET", path)));
  expect(await read(restored)).toEqual(await read(old));
  expect((await read(restored))[0]).toMatchObject({
    Variables: IMPORT.Set,
    ForPreviews: [{ Name: "A" }],
  });
  const result = await restored.ok("POST", `${STACK}/variables`, {
    Set: [{ Name: "KEY", Value: "2" }],
  });
  expect(changesOf(result)).toEqual(["update shop_web"]);
  expect(restored.envOf("shop_web")).toEqual(["KEY=2"]);
});
