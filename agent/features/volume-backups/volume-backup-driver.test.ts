import { expect, test } from "vitest";
import { VolumeBackup } from "./volume-backup-driver.ts";

test("a volume that now binds a folder fails its home's backup, which names the way on", async () => {
  const volumes = {
    root: "",
    find: async () => ({ identity: "external", boundPath: "/srv/data" }),
  };
  const volume = { name: "data", identity: "task:1" };
  await expect(
    VolumeBackup.open({ runtime: { volumes } }, volume, new AbortController().signal),
  ).rejects.toThrow(/binds the folder \/srv\/data.*`skep volume forget data`/);
});
