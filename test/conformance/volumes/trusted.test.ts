/** Looks for `trusted.*` attributes with each Debian release's rsync. */
import { execFileSync } from "node:child_process";
import { describe, expect, test } from "vitest";
import {
  FIND_TRUSTED_COMMAND,
  parseTrusted,
} from "../../../agent/features/volume-moves/rsync/rsync-command.ts";
import { debianRoot } from "../../lib/hosts/debian.ts";
import { BOOKWORM, FORKY, TRIXIE } from "../../lib/hosts/engines.ts";
import { needing } from "../../lib/later.ts";
import { tempFolder } from "../../lib/temp-folder.ts";
import { shell } from "./node-pair.ts";

const IN_ROOT = `root=$1; mount --bind "$2" "$root/mnt"; shift 2; chroot "$root" env -C /mnt "$@"`;

describe.each([BOOKWORM, TRIXIE, FORKY])("the rsync of $suite", needing("root"), (release) => {
  test("compares a volume with itself, and names the files that have such an attribute", async () => {
    const folder = tempFolder();
    const sandbox = ["--mount", "sh", "-ec", IN_ROOT, "sh", await debianRoot(release), folder];
    const lines = () =>
      execFileSync("unshare", [...sandbox, ...FIND_TRUSTED_COMMAND], { encoding: "utf8" })
        .split("\n")
        .filter(Boolean);
    const found = () => lines().flatMap((line) => parseTrusted(line) ?? []);
    expect(lines()).toEqual([]);
    shell(folder, "mkdir layer; touch plain marked; setfattr -n user.a -v 1 plain");
    shell(folder, "ln -s plain link; ln -s absent dangling; mkfifo pipe");
    // On XFS, these are empty ACLs.
    shell(folder, "setfattr -n trusted.SGI_ACL_FILE -v 0x00000000 plain marked");
    shell(folder, "setfattr -n trusted.SGI_ACL_DEFAULT -v 0x00000000 . layer");
    expect(found()).toEqual([]);
    shell(folder, "setfattr -h -n trusted.overlay.opaque -v y layer link marked pipe");
    expect(found()).toEqual(["link", "marked", "pipe", "layer/"]);
  });
});

test("a file that grows meanwhile does not hide its attribute", () => {
  expect([">f.sT.....x log", ">f.sT...... log"].map(parseTrusted)).toEqual(["log", undefined]);
});
