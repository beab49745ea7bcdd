import { expect, test } from "vitest";
import { boundSeries } from "../../../../shared/features/volume-backups/repository.ts";
import { newMeta } from "../../../store/new-meta.ts";
import { app, denied, ok, teamsForTest, volume } from "./testing.ts";

test("a login reads no backup of a folder that its volume no longer binds", async () => {
  const { jane, store } = await teamsForTest();
  for (const name of ["data", "copy"])
    await ok(jane.create(app(name, { Mounts: [volume(`shop_${name}`)] })));
  const row = { id: "p/shop_data", meta: newMeta(), place: "p", volume: "shop_data", endedMs: 1 };
  await store.update((tx) =>
    tx.create("backupRepository", { ...row, series: boundSeries("n"), nodeId: "n" }),
  );
  const ID = "5c".repeat(32);
  const extracted = jane.send("GET", `/skep/v1/volumes/extract?name=shop_data&path=.&id=${ID}`);
  expect(await denied(extracted)).toContain("no longer binds");
  const Volumes = [{ Name: "shop_copy", From: "shop_data", ID }];
  const restored = jane.post("/skep/v1/volumes/restore", { Volumes });
  expect(await denied(restored)).toContain("no longer binds");
});

test("a login does not turn a volume that has bound a folder into an ordinary one", async () => {
  const { admin, jane } = await teamsForTest();
  const Options = { type: "none", o: "bind", device: "/srv/data" };
  const bound = volume("shop_data", { VolumeOptions: { DriverConfig: { Options } } });
  await ok(jane.create(app("web")));
  await ok(admin.create(app("db", { Mounts: [bound] })));
  await ok(admin.send("DELETE", "/services/shop_db"));
  const ordinary = app("db", { Mounts: [volume("shop_data")] });
  expect(await denied(jane.create(ordinary))).toContain("--allow volume-options");
});
