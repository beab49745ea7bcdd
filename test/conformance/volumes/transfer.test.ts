import { spawn } from "node:child_process";
import { once } from "node:events";
import { statfsSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { keepsChangeTimes } from "../../../agent/features/volume-moves/rsync/changes.ts";
import { needing } from "../../lib/later.ts";
import { describeTree, NodePair, shell } from "./node-pair.ts";

let pair: NodePair;
const atSource = (script: string): string => shell(pair.source.folder(), script);

function expectEqualVolumes(): void {
  expect(describeTree(pair.target.folder())).toEqual(describeTree(pair.source.folder()));
}

/** Overwrites a file's first bytes, and keeps its size and its modification time. */
const REWRITE = `rewrite() {
  touch -r "$1" ../time; printf %s "$2" | dd of="$1" conv=notrunc status=none; touch -r ../time "$1"
}
`;

/** Maps `mapped` into memory, and writes each line of its input to the start of that file. */
const MMAP_WRITER = `
import mmap, sys
file = open("mapped", "r+b")
memory = mmap.mmap(file.fileno(), 0)
for line in sys.stdin.buffer:
    memory[0:len(line)] = line
    print("written", flush=True)
`;

describe("a transfer", needing("root"), () => {
  beforeEach(async () => {
    pair = await NodePair.start(tmpdir());
  });
  afterEach(() => pair.close());

  test("keeps owners, modes, links, attributes, ACLs, holes and odd names", async () => {
    atSource(`
      mkdir -p a/b closed; echo one >a/b/one; ln a/b/one two; echo x >closed/x; chmod 0 closed
      ln -s /etc/passwd absolute; ln -s ../../.. up; chown -h 7:8 up; mkfifo pipe
      python3 -c 'import socket; socket.socket(socket.AF_UNIX).bind("socket")'
      echo s >setuid; chown 1234:5678 setuid; chmod 6751 setuid
      echo c >capable; setfattr -n security.capability -v 0x0100000200040000000000000000000000000000 capable
      setfattr -n user.a/b -v "$(seq 200)" two; setfattr -n user.rsync.%stat -v x a
      setfacl -m u:4321:r two; setfacl -d -m g:99:rwx a
      truncate -s 200M holes; echo middle | dd of=holes bs=1M seek=90 conv=notrunc status=none
      for name in $'new\\nline' $'\\xff\\xfe' ' -rf *' '--delete' 'ü[1]\\#012'; do echo "$name" >"./$name"; done
      chown 999:998 .; chmod 2710 .`);
    await pair.pass();
    atSource(`${REWRITE} rewrite $'new\\nline' A; rewrite $'\\xff\\xfe' B; rewrite setuid C
      rewrite holes D; setfattr -x user.a/b two; setfacl -k a; chmod 700 .`);
    await pair.finish();
    expectEqualVolumes();
    expect(statSync(join(pair.target.folder(), "holes")).blocks).toBeLessThan(1000);
  });

  test("misses no change that keeps a file's size and time, and reads no other file", async () => {
    atSource(`mkdir still left right; for n in $(seq 20); do echo $n >still/$n; done
      echo old >same; echo L >left/f; echo R >right/f; echo P >p; echo Q >q
      echo linked >first; ln first second; echo gone >gone; mkdir was-folder; echo x >was-folder/x
      touch -r left/f right/f p q; sleep 0.05`);
    await pair.pass();
    atSource(`${REWRITE} rewrite same new
      mv left t; mv right left; mv t right; mv p t; mv q p; mv t q
      cp -p second t; mv t second; rewrite second L; rm -r gone was-folder; echo y >was-folder`);
    const { files } = await pair.finish();
    expectEqualVolumes();
    expect(files).toBe(keepsChangeTimes(statfsSync(pair.folder).type) ? 8 : 28);
  });

  test("misses no zeros, and keeps the holes, when a sparse file changes", async () => {
    atSource("head -c 3M /dev/urandom >sparse; truncate -s 9M sparse; echo end >>sparse");
    for (const [seek, count] of [
      [0, 5],
      [100, 300],
      [2_000, 304],
    ]) {
      await pair.pass();
      atSource(
        `dd if=/dev/zero of=sparse bs=4K seek=${seek} count=${count} conv=notrunc status=none`,
      );
    }
    atSource("truncate -s 3M sparse; truncate -s 50M sparse");
    await pair.finish();
    expectEqualVolumes();
    expect(statSync(join(pair.target.folder(), "sparse")).blocks).toBeLessThan(8_000);
  });

  test.each([
    ["a disk", tmpdir()],
    ["tmpfs, which keeps no change time for it", "/dev/shm"],
  ])("misses no write through mmap on %s", async (_name, parent) => {
    await pair.close();
    pair = await NodePair.start(parent);
    atSource("head -c 8192 /dev/urandom >mapped");
    const writer = spawn("python3", ["-c", MMAP_WRITER], { cwd: pair.source.folder() });
    for (const text of ["first", "second", "third"]) {
      writer.stdin.write(`${text}\n`);
      await once(writer.stdout, "data");
      atSource("sleep 0.05");
      if (text !== "third") await pair.pass();
    }
    writer.kill("SIGKILL");
    await once(writer, "exit");
    await pair.finish();
    expectEqualVolumes();
  });

  test.each<[string, () => void]>([
    ["the source restarts", () => pair.source.restart()],
    ["the target restarts", () => pair.target.restart()],
    ["the source's clock steps", () => pair.source.stepClock(-60_000)],
    ["somebody removes the staging area", () => void shell("/", `rm -r ${pair.staging}`)],
  ])("compares all files if %s between two passes", async (_name, disturb) => {
    atSource("echo old >a; echo old >b; sleep 0.05");
    await pair.pass();
    disturb();
    atSource(`${REWRITE} rewrite a new`);
    expect(await pair.finish()).toMatchObject({ files: 2 });
    expectEqualVolumes();
  });

  test("goes on while files appear, shrink, vanish and turn into links", async () => {
    atSource("mkdir ../secret; echo secret >../secret/1");
    const churn = `while :; do for d in a b c; do
      rm -rf $d; mkdir $d; for n in 1 2 3 4 5 6 7 8; do head -c 300000 /dev/zero >$d/$n; done
      : >$d/3; rm -r $d; ln -s "$PWD/../secret" $d; done; done`;
    const task = spawn("bash", ["-c", churn], { cwd: pair.source.folder(), detached: true });
    try {
      await pair.measure();
      for (let pass = 0; pass < 4; pass++) {
        await pair.pass();
        expect(shell(pair.staging, "grep -rl secret . || true")).toBe("");
      }
    } finally {
      process.kill(-(task.pid ?? Number.NaN), "SIGKILL");
    }
    await once(task, "exit");
    await pair.finish();
    expectEqualVolumes();
  });

  test("repeats a last pass during which something has written, and then gives up", async () => {
    let streams = 0;
    pair.target.beforeStream = () => {
      if (++streams === 2) atSource("echo late >late");
    };
    await pair.pass(true);
    expect(shell(pair.staging, "cat late")).toBe("late\n");
    shell(pair.target.dataRoot, "rm -r volume-transfers");
    pair.target.beforeStream = () => void atSource("echo again >>late");
    await expect(pair.pass(true)).rejects.toThrow("something still writes to volume data");
  });

  const PLAN = { planId: "p", bytes: 0, changedBytes: 0, changedLength: 0, changedFiles: 0 };
  const planWith = (options: object): string =>
    JSON.stringify({ ...PLAN, isSparse: false, isCompressed: false, labels: {}, options });

  test.each([
    ["an absolute path", "/etc/passwd\0", "expected a path inside the volume"],
    ["an option in place of a path", "-delete\0", "expected a path inside the volume"],
    ["paths that lead outside", "./../other/file\0./link/file\0\0{}\0", "expected a value"],
    ["a folder of the target", `\0${planWith({ device: "/etc" })}\0`, "can't move"],
    ["an endless record", "x".repeat(1 << 20), "a record exceeds"],
  ])("changes nothing outside the volume if the source names %s", async (_name, text, message) => {
    const other = pair.target.folder("other");
    shell("/", `mkdir -p ${other} ${pair.staging}; cd ${other}; echo x >file; ln file second`);
    shell(pair.staging, `ln -s ${other} link`);
    const before = describeTree(other);
    pair.source.say(text);
    await expect(pair.fill()).rejects.toThrow(message);
    expect(describeTree(other)).toEqual(before);
  });

  test("refuses a device file before anything is copied", async () => {
    atSource("mkdir dev; mknod dev/null c 1 3");
    await expect(pair.measure()).rejects.toThrow('has the device file "./dev/null"');
  });

  test("refuses an attribute that it can't copy", async () => {
    atSource("mkdir layer; echo x >file; ln -s file link; setfattr -n user.a -v 1 file");
    expect(await pair.measure()).toMatchObject({ files: 2 });
    atSource("setfattr -n trusted.overlay.opaque -v y layer");
    await expect(pair.measure()).rejects.toThrow('"layer/" of volume data has a trusted.*');
  });

  test("refuses a volume with another file system inside", async () => {
    atSource("mkdir 'the log'; mount -t tmpfs log 'the log'");
    try {
      await expect(pair.measure()).rejects.toThrow(/mounted at .*the log, inside volume data/);
    } finally {
      atSource("umount 'the log'");
    }
  });

  test("says that the target's disk is full", async () => {
    atSource("head -c 8M /dev/urandom >large");
    const disk = pair.target.folder("");
    shell("/", `mkdir ${disk}; mount -t tmpfs -o size=1m small ${disk}`);
    try {
      await expect(pair.pass()).rejects.toThrow(/its disk is full .*No space left on device/);
    } finally {
      shell("/", `umount ${disk}`);
    }
  });
});
