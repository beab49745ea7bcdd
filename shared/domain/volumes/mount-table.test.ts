import { expect, test } from "vitest";
import { hasServer, isOnSharedFileSystem, mountAround, pointOf } from "./mount-table.ts";

const TABLE = `22 1 8:1 / / rw,relatime shared:1 - ext4 /dev/sda1 rw
30 22 0:40 / /mnt/nas rw - autofs systemd-1 rw
31 30 0:41 / /mnt/nas rw shared:9 - nfs4 nas:/export rw
32 31 8:17 / /mnt/nas/cache rw - xfs /dev/sdb1 rw
33 22 0:42 / /mnt/my\\040cloud rw - fuse.rclone remote: rw
34 22 0:43 / /mnt/pool rw - fuse.mergerfs a:b rw
`;

test.for([
  ["/srv/pg", false],
  ["/mnt/nas", true],
  ["/mnt/nas/pg", true],
  ["/mnt/nas2", false],
  ["/mnt/nas/cache/x", false],
  ["/mnt/my cloud/x", true],
  ["/mnt/pool/x", false],
] as const)("%s is shared: %s", ([path, expected]) => {
  expect(isOnSharedFileSystem(TABLE, path)).toBe(expected);
});

test("gives a mount's point and its own options", () => {
  const expected = { device: "8:1", point: "/", type: "ext4", options: ["rw", "relatime"] };
  expect(mountAround(TABLE, "/run/skep")).toMatchObject(expected);
});

test("tells the file systems that have a server from local ones", () => {
  const served = ["nfs4", "cifs", "fuse", "fuse.sshfs"];
  expect([...served, "ext4", "fuseblk", "fusectl", "autofs"].filter(hasServer)).toEqual(served);
});

test("finds a device's point, and prefers the one around the path", () => {
  const table = ["/a", "/b"].map((point) => `9 1 0:52 / ${point} rw - nfs4 nas:/ rw`).join("\n");
  expect(["/b/pg", "volume"].map((path) => pointOf(table, "0:52", path))).toEqual(["/b", "/a"]);
  expect(pointOf(table, "0:53", "/b")).toBeUndefined();
});
