/** The mirrors of backups, with real rsync in its sandbox. restic.test.ts has the backups from them. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import * as fc from "fast-check";
import { beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { COARSE_TIME_MS } from "../../../agent/features/volume-backups/changed-files-driver.ts";
import { fileSystemOf, flush, roomAt } from "../../../agent/volumes/folder-driver.ts";
import { IS_LONG } from "../../lib/later.ts";
import { lacksRoot, unavailable } from "../../lib/machine.ts";
import { tempFolder } from "../../lib/temp-folder.ts";
import { MirrorNode } from "./mirror-node.ts";
import { describeTree, shell } from "./node-pair.ts";

const { signal } = new AbortController();
const SOON = { timeout: 20_000 };
let root: string;
let volume: string;
let node: MirrorNode;

function startNode(): void {
  volume = join(root, "process-volumes", "data");
  mkdirSync(volume, { recursive: true });
  node = new MirrorNode(root);
}

function use(work: (mirror, during: AbortSignal) => Promise<unknown>, path = volume) {
  const volumes = [{ name: "data", path }];
  return node.mirrors.use({ volumes, work: ([mirror], during) => work(mirror, during) }, signal);
}

/** Returns the copy's path. Only what changes after its flush counts as recent. */
function update(isStill = true): Promise<string> {
  return use(async (mirror, during) => {
    await pause(20);
    const flushedMs = Date.now() + COARSE_TIME_MS;
    if (isStill) {
      await (await mirror.prepare(flushedMs, during))(true);
      await mirror.check(during);
    } else await mirror.updateLive(flushedMs, during);
    return mirror.path;
  });
}

async function expectEqualCopy(): Promise<string> {
  const copy = await update();
  expect(describeTree(copy)).toEqual(describeTree(volume));
  return copy;
}

/** Puts the node on a file system of its own. */
function mountDisk(options: string): void {
  node.crash();
  const disk = tempFolder("skep-mirror-");
  shell(disk, `mount -t tmpfs -o ${options} disk ${disk}`);
  onTestFinished(() => void shell("/", `umount -l ${disk}`));
  root = disk;
  startNode();
}

describe.skipIf(unavailable("rsync") || lacksRoot())("a mirror", { timeout: 600_000 }, () => {
  beforeEach(() => {
    root = tempFolder("skep-mirror-");
    startNode();
  });

  test("keeps owners, modes, links, attributes, devices, holes and odd names, for root alone", async () => {
    shell(
      volume,
      `mkdir -p empty ' a/#b'; echo odd > $'new\\nline\\xff'; echo 1 > file; echo 2 > ' a/#b/-c '
      ln file ' a/hard'; ln -s /etc link; mkfifo pipe; mknod null c 1 3; truncate -s 100M holes
      chown -hR 999:998 .; chmod 4755 file; chmod 2750 .; chmod 0 empty
      setfattr -n user.color -v red file .; setfattr -n trusted.overlay.opaque -v y empty
      setfattr -n user.rsync.%stat -v x holes; setfacl -m u:1234:r file; setfacl -d -m u:1234:rx .
      setfattr -n security.capability -v 0x0100000200200000000000000000000000000000 file`,
    );
    const copy = await expectEqualCopy();
    expect(statSync(join(copy, "holes")).blocks).toBe(0);
    const [folder] = node.folders();
    expect([folder, dirname(folder)].map((one) => statSync(one).mode & 0o777)).toEqual([
      0o700, 0o700,
    ]);
    shell(volume, "setfattr -x user.color file .; setfacl -k .; setfacl -b file; echo > ' a/new'");
    await expectEqualCopy();
  });

  test("misses no change that keeps a file's size and time, and touches no other file", async () => {
    const sameTime = "find . -type f -exec touch -d @1700000000 {} +";
    shell(volume, `mkdir a b; for f in a/f b/f edited same; do echo $f > $f; done; ${sameTime}`);
    const identity = (copy: string) => shell(copy, "stat -c '%i %z' same");
    const before = identity(await update());
    shell(volume, "mv a c; mv b a; mv c b; echo EDITED > edited; touch -d @1700000000 edited");
    expect(identity(await expectEqualCopy())).toBe(before);
  });

  test("writes only the changed blocks of a large file, also if they become zeros", async () => {
    shell(volume, "head -c 3000000 /dev/urandom > large; truncate -s 50M large");
    const file = join(await update(), "large");
    const { birthtimeMs } = statSync(file);
    shell(volume, "dd if=/dev/zero of=large bs=100000 seek=20 count=10 conv=notrunc status=none");
    await expectEqualCopy();
    expect(statSync(file)).toMatchObject({ birthtimeMs });
    expect(statSync(file).blocks).toBeLessThan(10_000);
  });

  test("keeps the holes of a large file that grows", async () => {
    shell(
      volume,
      "head -c 3000001 /dev/urandom > 'large '; head -c 5000000 /dev/urandom > shrinks",
    );
    const file = join(await update(), "large ");
    const grow = "truncate -s 200M 'large '; echo a >> 'large '; truncate -s 400M 'large '";
    shell(volume, `echo tail >> 'large '; ${grow}; truncate -s 2M shrinks`);
    await expectEqualCopy();
    expect(statSync(file).blocks).toBeLessThan(10_000);
  });

  test("misses no write through mmap to a page that is dirty already", async () => {
    const calls = process.arch === "arm64" ? "(222, 63)" : "(9, 0)";
    const program = `my ($mmap, $read) = ${calls}; $| = 1; open my $file, "+<", "mapped" or die;
      my $at = syscall($mmap, 0, 4096, 3, 1, fileno($file), 0);
      print "\\n" while syscall($read, 0, $at, 4) > 0;`;
    shell(volume, "printf none > mapped");
    const writer = spawn("perl", ["-e", program], { cwd: volume });
    onTestFinished(() => void writer.kill());
    const write = (text: string) => writer.stdin.write(text) && once(writer.stdout, "data");
    await use(async (mirror, during) => {
      const flushedMs = Date.now();
      await flush(volume, during);
      await write("1111");
      await (await mirror.prepare(flushedMs, during))(false);
      await write("2222");
      await (await mirror.prepare(flushedMs, during))(true);
      expect(readFileSync(join(mirror.path, "mapped"), "utf8")).toBe("2222");
    });
  });

  test("equals its volume after any changes", async () => {
    const path = fc.constantFrom("a", "b", "a/a", "a/b", "b/a", "a/a/a", "a b");
    const change = fc.constantFrom(
      'mkdir -p "$1"',
      'echo $RANDOM >> "$1"',
      'head -c 1100000 /dev/urandom > "$1"',
      'rm -r "$1"',
      'mv -T "$1" "$2"',
      'ln -fT "$1" "$2"',
      'cp -a "$1" copy && mv -T copy "$1"',
      'rm -r "$1"; ln -s b "$1"',
      'chmod 7$((RANDOM % 8))0 "$1"',
      'setfattr -n user.n -v $RANDOM "$1"',
    );
    const changes = fc.array(fc.tuple(change, path, path), { minLength: 6, maxLength: 12 });
    const property = fc.property(changes, async (steps) => {
      const lines = steps.map(([line, one, other]) => `set -- "${one}" "${other}"; ${line}`);
      shell(volume, `set +e; exec 2>/dev/null; ${lines.join("\n")}; true`);
      await expectEqualCopy();
    });
    await fc.assert(property, { numRuns: IS_LONG ? 60 : 8, endOnFailure: true });
  });

  test("goes on while files appear, vanish and turn into links, and leaves the host alone", async () => {
    const outside = join(root, "outside");
    shell(root, "mkdir outside; echo secret > outside/1");
    const before = describeTree(outside);
    const churn = `while [ ! -e ../stop ]; do
      mkdir d; for n in 1 2 3 4 5 6; do seq $RANDOM > d/$n; done; mv d e
      ln -s ${outside} d; rm -r e d; echo file > d; rm d
    done`;
    const writer = spawn("bash", ["-c", churn], { cwd: volume });
    onTestFinished(() => void writer.kill());
    for (let round = 0; round < (IS_LONG ? 40 : 4); round++) {
      expect(shell(await update(false), "grep -r secret . || true")).toBe("");
    }
    shell(volume, "touch ../stop");
    await once(writer, "exit");
    await expectEqualCopy();
    expect(describeTree(outside)).toEqual(before);
  });

  test("repairs itself, and is not trusted if it has lost a file since its update", async () => {
    shell(volume, "mkdir a; echo 1 > a/one; echo 2 > two");
    shell(await update(), "rm -r a; echo > stray; echo changed > two");
    await expectEqualCopy();
    const lose = (mirror, during) => {
      rmSync(join(mirror.path, "two"));
      return mirror.check(during);
    };
    await expect(use(lose)).rejects.toThrow("does not have the files that were copied");
    await expect.poll(() => node.folders(), SOON).toEqual([]);
  });

  test.each([
    ["the leader no longer asks for it", () => node.order()],
    ["its volume is removed", () => rmSync(volume, { recursive: true })],
    ["skepd stops", () => node.mirrors.stop()],
    ["skepd starts after a crash", () => [node.crash(), startNode()]],
  ])("is deleted when %s", async (_name, end) => {
    await update();
    await pause(200);
    expect(node.folders()).toHaveLength(1);
    await end();
    await expect.poll(() => node.folders(), SOON).toEqual([]);
    expect(node.reports.size).toBe(0);
  });

  test("needs ample room, counts as room for others, and gives way even to its backup", async () => {
    mountDisk("size=3G");
    shell(volume, "seq 500000 > file");
    await expect(update()).rejects.toThrow(/its disk needs 34\d.* MiB more free space/);
    expect([node.folders(), [...node.reports.keys()]]).toEqual([[], ["data"]]);
    shell(root, `mount -o remount,size=4G ${root}`);
    await update();
    expect(node.reports.size).toBe(0);
    expect((await roomAt(root)) - (await fileSystemOf(root)).freeBytes).toBeGreaterThan(3e6);
    const fill = (_mirror, during: AbortSignal) => {
      shell(root, `mount -o remount,size=2G ${root}`);
      return once(during, "abort").then(() => during.throwIfAborted());
    };
    await expect(use(fill)).rejects.toThrow("its disk has too little free space");
    await expect.poll(() => node.folders(), SOON).toEqual([]);
  });

  test("takes no inodes that the volume may need", async () => {
    mountDisk("size=4G,nr_inodes=100");
    shell(volume, "touch $(seq 40)");
    await expect(update()).rejects.toThrow("too few free inodes");
  });

  test("is never on another file system than its volume, nor inside it", async () => {
    const elsewhere = volume;
    mountDisk("size=4G");
    for (const path of [elsewhere, root]) {
      await expect(use(async () => {}, path)).rejects.toThrow("its file system holds neither");
    }
  });
});
