import { expect, test } from "vitest";
import { asMounted } from "./sources-driver.ts";

const NFS = { type: "nfs", o: "addr=a", device: ":/x" };
const SHARE = { identity: "external", options: NFS };
const PLAIN = { identity: "task:1", options: {} };
const SUBSTITUTE = expect.stringMatching(/^v\.at-\w{12}$/);

test.each([
  ["a new volume", undefined, NFS, "v"],
  ["the same share", SHARE, { ...NFS, o: "addr=a,soft" }, "v"],
  ["another server", SHARE, { ...NFS, o: "addr=b" }, SUBSTITUTE],
  ["another device", SHARE, { ...NFS, device: ":/y" }, SUBSTITUTE],
  ["a share in place of a plain volume", PLAIN, NFS, SUBSTITUTE],
  ["a share without its options", SHARE, {}, "last"],
  ["a plain volume", PLAIN, {}, "v"],
])("chooses the engine's volume for %s", async (_, volume, Options, name) => {
  const volumes = { find: async () => volume, lastUsedName: async () => "last" };
  const mount = { Type: "volume", Source: "v", VolumeOptions: { DriverConfig: { Options } } };
  expect((await asMounted(volumes, mount)).Source).toEqual(name);
});

test("keeps the plain volume that Podman has made in place of a share", async () => {
  const volumes = { find: async () => PLAIN, ignoresMountOptions: async () => true };
  const mount = { Type: "volume", Source: "v", VolumeOptions: { DriverConfig: { Options: NFS } } };
  expect(await asMounted(volumes, mount)).toBe(mount);
});
