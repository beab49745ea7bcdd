import { expect, test } from "vitest";
import { mountedAt } from "../../../../shared/domain/volumes/mount-table.ts";
import { decideChange, decideStart } from "./decisions.ts";

const ROOT = "1 0 8:1 / / rw - ext4 /dev/sda1 rw";
const DISK = `2 1 8:17 / /mnt/a rw - ext4 /dev/sdb1 rw\n${ROOT}`;
const COVERED = `${DISK}\n3 1 8:33 / /mnt rw - ext4 /dev/sdc1 rw`;
const SHARE = `${ROOT}\n2 1 0:60 / /mnt/a rw - nfs4 nas:/export rw`;
const SOURCE = { kind: "folder", realPath: "/mnt/a/pg", birth: "7", isEmpty: false, table: DISK };
const onDisk = (root: string) => `9 8 8:17 ${root} /d rw - ext4 /dev/sdb1 rw`;
const onShare = (server: string) => `9 8 0:52 / /d rw - nfs4 ${server}:/export/pg rw`;
const moved = (movedTo: string, now = "filled") => ({ change: "moved", now, movedTo });
const HIDDEN = { change: "hidden", now: "filled" };

test.each([
  ["A: an editor has replaced a file", onDisk("/pg//deleted"), { kind: "file" }, undefined],
  ["A: the table lacks the file system", onDisk("/pg"), { table: "" }, undefined],
  ["B: nothing has changed", onDisk("/pg"), {}, undefined],
  ["B: the same share is mounted again", onShare("nas"), { table: SHARE }, undefined],
  [
    "C: the folder was made again",
    onDisk("/pg//deleted"),
    { isEmpty: true },
    { change: "deleted", now: "empty" },
  ],
  [
    "D: the folder was renamed",
    onDisk("/my\\040pg"),
    { kind: "missing" },
    moved("/mnt/a/my pg", "missing"),
  ],
  ["D: a link leads elsewhere", onDisk("/pg"), { realPath: "/srv/pg" }, moved("/mnt/a/pg")],
  ["E: the disk is unmounted", onDisk("/pg"), { table: ROOT }, HIDDEN],
  ["E: a disk covers a folder above the mount", onDisk("/pg"), { table: COVERED }, HIDDEN],
  ["E: another server's share is mounted", onShare("old"), { table: SHARE }, HIDDEN],
])("a running task, %s", (_, ofTask, source, change) => {
  expect(decideChange(mountedAt(ofTask, "/d")[0], { ...SOURCE, ...source })).toEqual(change);
});

const EMPTY = { birth: "8", isEmpty: true };
const GONE = { kind: "missing", birth: "", isEmpty: true, table: ROOT };

test.each([
  ["A: the folder is forgotten", { isReleased: true }, { ...EMPTY, table: ROOT }, "start"],
  ["A: the task itself mounts there", { propagates: true }, { ...EMPTY, table: ROOT }, "start"],
  ["B: the engine rejects a missing source", {}, GONE, "start"],
  ["C: the node would make the folder", { isMade: true }, GONE, "unmounted"],
  ["C: stale files are under the mount point", {}, { birth: "8", table: ROOT }, "unmounted"],
  [
    "D: a reboot has renumbered the device",
    { isBound: true },
    { isEmpty: true, table: DISK.replace("8:17", "8:49") },
    "start",
  ],
  ["D: a link leads to a copy of the data", {}, { birth: "8", realPath: "/srv/pg" }, "start"],
  ["D: a new service begins empty", { isBound: true, serviceId: "new" }, EMPTY, "start"],
  ["E: a link leads to an empty disk", {}, { ...EMPTY, realPath: "/srv/pg" }, "replaced"],
  ["F: a volume's folder was made again", { isBound: true }, EMPTY, "replaced"],
  ["G: a bind mount's folder was made again", {}, EMPTY, "start"],
])("a new task, %s", (_, start, source, verdict) => {
  const note = { serviceId: "db", point: "/mnt/a", birth: "7" };
  expect(
    decideStart({ serviceId: "db", writes: true, ...start }, note, { ...SOURCE, ...source }),
  ).toBe(verdict);
});

test("a new task starts after a reboot has emptied /tmp", () => {
  const start = { serviceId: "db", writes: true, isBound: true };
  const note = { serviceId: "db", point: "/", birth: "7" };
  expect(decideStart(start, note, { ...SOURCE, ...EMPTY, realPath: "/tmp/cache" })).toBe("start");
});
