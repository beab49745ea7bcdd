import { execFileSync } from "node:child_process";
import { lstatSync, mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { needing } from "../../../test/lib/later.ts";
import type { Launch } from "./launch.ts";
import { claimVolumes, finishClaims, volumeUsers } from "./root-volumes-driver.ts";
import { removeTree } from "./task-folder-driver.ts";

const UID = 41_000;

describe("a volume of root", needing("root"), () => {
  let folder: string;
  let volume: string;

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), "skep-volumes-"));
    volume = join(folder, "volumes/data");
    mkdirSync(volume, { recursive: true });
    sh(
      "mkdir -m 700 folder; echo rows > folder/file; mkdir ../../outside; touch ../../outside/file",
    );
  });
  afterEach(() => removeTree(folder));

  const sh = (script: string): string =>
    execFileSync("bash", ["-euc", script], { cwd: volume, encoding: "utf8" }).trim();
  const owners = (...paths: readonly string[]): readonly number[] =>
    paths.map((path) => lstatSync(join(volume, path)).uid);
  const launchOf = (uid: number, options = "rbind"): Launch =>
    ({ user: { uid, gid: uid }, mounts: [{ source: volume, options }] }) as unknown as Launch;

  function addTask(launch: Launch): void {
    mkdirSync(join(folder, "tasks/other"), { recursive: true });
    writeFileSync(join(folder, "tasks/other/launch.json"), JSON.stringify(launch));
  }

  async function mount(
    launch: Launch,
    namesUser = false,
    signal = new AbortController().signal,
  ): Promise<void> {
    const users = await volumeUsers([volume], join(folder, "tasks"));
    claimVolumes(launch, namesUser, users);
    await finishClaims(users, signal);
  }

  test("goes to the task's user, with files of any name, depth and owner", async () => {
    sh(`touch $'\\xff\\n' unpacked; chown 1000 unpacked; mkfifo pipe; ln folder/file twin
      long=$(printf 'x%.0s' {1..200}); for i in {1..30}; do mkdir $long; cd $long; done; touch deep`);
    await mount(launchOf(UID));
    expect(sh("find . -printf '%U:%G\\n' | sort -u")).toBe(`${UID}:${UID}`);
  });

  test("changes no file that a link leads to, and no device", async () => {
    sh(`ln -s ../../outside to-folder; ln -s ../../outside/file to-file; ln -s nowhere broken
      touch ../../outside/linked; ln ../../outside/linked hard; mknod null c 1 3`);
    await mount(launchOf(UID));
    expect(owners("to-folder", "to-file", "broken")).toEqual([UID, UID, UID]);
    expect(owners("../../outside", "../../outside/file", "hard", "null")).toEqual([0, 0, 0, 0]);
  });

  test("leaves another task's user its files", async () => {
    sh("mkdir theirs; chown 1000 theirs");
    addTask(launchOf(1000));
    await mount(launchOf(UID));
    expect(owners(".", "folder/file", "theirs")).toEqual([UID, UID, 1000]);
  });

  test("is finished by the next task after an interruption, and only once", async () => {
    await expect(mount(launchOf(UID), false, AbortSignal.abort())).rejects.toThrow("aborted");
    expect(owners(".", "folder/file")).toEqual([UID, 0]);
    await mount(launchOf(UID));
    sh("touch later");
    await mount(launchOf(UID));
    expect(owners("folder/file", "later")).toEqual([UID, 0]);
  });

  test.each([
    ["goes to a writer with --user", UID, "rbind", true, undefined, UID],
    ["goes to a writer that was root before", UID, "rbind", false, 0, UID],
    ["goes to a reader without --user", UID, "rbind,ro", false, undefined, UID],
    ["stays root's for a reader with --user", UID, "rbind,ro", true, undefined, 0],
    ["stays root's for a reader beside --user root", UID, "rbind,ro", false, 0, 0],
    ["stays root's for --user root", 0, "rbind", true, undefined, 0],
  ])("%s", async (_name, uid, options, namesUser, otherUser, owner) => {
    if (otherUser !== undefined) addTask(launchOf(otherUser));
    await mount(launchOf(uid, options), namesUser);
    expect(owners(".", "folder/file")).toEqual([owner, owner]);
  });
});
