import { expect, test } from "vitest";
import { isOnSharedFileSystem, mountAround } from "./mount-table.ts";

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
  const expected = { point: "/", type: "ext4", options: ["rw", "relatime"] };
  expect(mountAround(TABLE, "/run/skep")).toEqual(expected);
});
