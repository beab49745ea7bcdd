/** A node's backups and restores with real restic, without a cluster. test/features/volume-moves has the pauses. */
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
} from "node:fs";
import { createServer } from "node:http";
import { connect } from "node:net";
import { hostname, tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import { restoreFolder } from "../../../agent/features/cluster-backups/recover/folder-driver.ts";
import { backUp } from "../../../agent/features/volume-backups/back-up-driver.ts";
import { answerExtractions } from "../../../agent/features/volume-backups/extract-server.ts";
import { NoMirror } from "../../../agent/features/volume-backups/mirror/mirror-driver.ts";
import { Restic } from "../../../agent/features/volume-backups/restic-driver.ts";
import { snapshotFiller } from "../../../agent/features/volume-backups/restore-driver.ts";
import { ProcessVolumes } from "../../../agent/runtime/process/volumes-driver.ts";
import { saveExtraction } from "../../../cli/features/volume-backups/extract-driver.ts";
import { extract } from "../../../manager/features/volume-backups/extract-driver.ts";
import { jsonBytes } from "../../../shared/domain/api/json-bytes.ts";
import { parseAccess } from "../../../shared/features/volume-backups/repository.ts";
import { systemClock } from "../../../shared/node/clock.ts";
import { silentLogger } from "../../../shared/util/logger.ts";
import { condaProgram, lacksConda } from "../../lib/hosts/conda.ts";
import { LONG } from "../../lib/later.ts";
import { lacksRoot, unavailable } from "../../lib/machine.ts";
import { MirrorNode } from "./mirror-node.ts";
import { describeTree, shell } from "./node-pair.ts";

const PASSWORD = "open sesame \n\n";
const isOnExt4 = statfsSync(tmpdir()).type === 0xef53;
const { signal } = new AbortController();
let root: string;
let volume: string;
let repository: string;
let credentials: string | undefined;
let helper: ChildProcess | undefined;
let saved: Map<string, object>;
let unpruned: Set<string>;
/** Added to the node's time, so that a test need not wait until its writes are old enough. */
let aheadMs: number;
let mirrors: object;
let onProgress: (report: { state: string }) => void;
let afterPause: () => void;

const NO_ROOM = { use: () => Promise.reject(new NoMirror("its disk is full")) };

const host = () => ({
  config: { dataRoot: root },
  clock: { ...systemClock, now: () => Date.now() + aheadMs },
  saved,
  unpruned,
  runtime: { volumes: new ProcessVolumes(root, async () => false) },
});
const access = () => parseAccess({ repository, password: PASSWORD, credentials }, "data");

/** Keeps one snapshot. `inPause` runs between the two passes. */
function backUpData(more: object = {}, inPause?: () => void, settings: object = {}, end = signal) {
  const own = { name: "data", identity: "", series: "s", hasBackup: false, deadHosts: [] };
  const volumes = [{ ...own, access: access(), ...more }];
  const order = { volumes, keep: { last: 1 }, pauseMs: inPause ? 60_000 : 0, ...settings };
  const pause = async ({ work }, during) => {
    inPause?.();
    await work(during);
    afterPause();
    return 1;
  };
  return backUp({ host: host(), pauser: { pause }, mirrors, order, onProgress }, end);
}

async function restore({ id }: { id: string }): Promise<string> {
  const path = mkdtempSync(join(root, "staging-"));
  const from = { snapshot: { id, access: access() } };
  const job = { from, order: { transferId: "t" }, staging: { path }, onProgress: () => {} };
  await snapshotFiller(host()).fill(job, signal);
  return path;
}

/** The arguments with which a person uses the repository. */
const byHand = () => ["--no-cache", "-r", access().location, "-p", join(root, "password")];

describe.skipIf(unavailable("restic"))("a backup", () => {
  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), "skep-restic-"));
    volume = join(root, "process-volumes", "data");
    repository = join(root, "backups");
    credentials = undefined;
    saved = new Map();
    unpruned = new Set();
    aheadMs = 0;
    mirrors = NO_ROOM;
    onProgress = () => {};
    afterPause = () => {};
    mkdirSync(volume, { recursive: true });
    shell(root, `printf '${PASSWORD}' > password; echo first > ${volume}/file`);
  });
  afterEach(() => {
    helper?.kill("SIGKILL");
    rmSync(root, { recursive: true });
  });

  test.each(["with", "without"])(
    "%s a mirror keeps the files of its pause with all attributes, and outlives an empty volume",
    async (how) => {
      const node = new MirrorNode(root);
      if (how === "with") mirrors = node.mirrors;
      shell(
        volume,
        `mkdir empty; echo odd > $'new\\nline\\xff'; ln file hard; ln -s /nowhere link; mkfifo pipe
      setfattr -n user.color -v red file .; setfacl -m u:1234:r file; setfacl -d -m u:1234:rx .
      chmod 2750 .; touch -d @1700000000 .; [ "$UID" != 0 ] || chown -hR 999:998 .`,
      );
      const { snapshots, message } = await backUpData({}, () => shell(volume, "echo later > file"));
      expect(message).toBeUndefined();
      expect([...node.reports.values()]).toEqual([]);
      const before = describeTree(volume);
      shell(volume, "find . -mindepth 1 -delete");
      await backUpData({ hasBackup: true });
      expect(describeTree(await restore(snapshots[0]))).toEqual(before);
    },
  );

  test("from a mirror has the time and the files of its pause, during which it needs no storage", async () => {
    mirrors = new MirrorNode(root).mirrors;
    let resumedMs = 0;
    afterPause = () => {
      resumedMs = Date.now();
      shell(root, `mv away backups; echo later > ${volume}/file`);
    };
    const beganMs = Date.now();
    const [snapshot] = (await backUpData({}, () => shell(root, "mv backups away"))).snapshots;
    expect(snapshot.takenMs).toBeGreaterThan(beganMs);
    expect(snapshot.takenMs).toBeLessThan(resumedMs);
    expect(readFileSync(join(await restore(snapshot), "file"), "utf8")).toBe("first\n");
  });

  test("without a mirror uploads what has just arrived before its pause, which a stall ends", async () => {
    let passes = 0;
    onProgress = ({ state, ...bytes }) => {
      if (state === "copying" && !("doneBytes" in bytes) && ++passes === 2)
        shell(volume, "head -c 3000000 /dev/urandom > new");
    };
    // restic waits for ever when it opens a key that is a pipe.
    const hang = () => shell(access().location, "for key in keys/*; do rm $key; mkfifo $key; done");
    await expect(backUpData({}, hang)).rejects.toThrow(
      "the storage stalled for 5 s during the pause, so Skep resumed the tasks. The volume has no local mirror, because its disk is full",
    );
    expect(passes).toBe(3);
  });

  test("goes on without its mirror if that is damaged", LONG, async () => {
    const node = new MirrorNode(root);
    mirrors = node.mirrors;
    afterPause = () => shell(root, "rm -f skep-mirrors/*/files/data/file");
    const [snapshot] = (await backUpData({}, () => {})).snapshots;
    expect(readFileSync(join(await restore(snapshot), "file"), "utf8")).toBe("first\n");
    expect([node.folders(), [...node.reports.keys()]]).toEqual([[], ["data"]]);
  });

  test("leaves no torn snapshot and no mirror, at whichever step its node dies", {
    ...LONG,
    timeout: 600_000,
  }, async () => {
    let round = 0;
    const write = () => shell(volume, `for name in a b; do echo ${++round} > $name; done`);
    write();
    for (let cutAt = 1, isCut = true; isCut; cutAt++) {
      const node = new MirrorNode(root);
      await expect.poll(() => node.folders()).toEqual([]);
      mirrors = node.mirrors;
      const power = new AbortController();
      let [steps, state] = [0, ""];
      const step = () => {
        if (++steps !== cutAt) return;
        node.crash();
        power.abort(new Error("power cut"));
        // The mirror was never synced, so its files may keep their sizes and times, and lose their data.
        shell(
          root,
          "shopt -s nullglob; for f in skep-mirrors/*/files/data/a; do cp -p $f time; echo x > $f; touch -r time $f; done",
        );
      };
      onProgress = (report) => {
        if (JSON.stringify(report) !== state) step();
        state = JSON.stringify(report);
      };
      afterPause = step;
      // Outside the pause, the two files differ.
      shell(volume, "echo torn > a");
      const inPause = () => [write(), step()];
      const done = backUpData({}, inPause, { keep: { last: 99 } }, power.signal);
      isCut = await done.then(
        () => false,
        (error) => {
          if (!power.signal.aborted) throw error;
          return true;
        },
      );
    }
    const { finished } = await (await Restic.open(host(), access())).list(signal);
    expect(round).toBeGreaterThan(4);
    for (const snapshot of finished) shell(await restore(snapshot), "cmp a b");
    expect(finished).not.toEqual([]);
  });

  test.skipIf(lacksRoot())("warns of a file system inside the volume", async () => {
    shell(volume, "mkdir bound wal; mount --bind bound bound");
    shell(volume, "mount -t tmpfs wal wal");
    try {
      const { message } = await backUpData();
      expect(message).toContain(`leaves out the file system at ${volume}/wal. `);
    } finally {
      shell(volume, "umount bound wal");
    }
  });

  test("says how it was taken, and gives single files and folders back", async () => {
    const long = `a b/${"ö".repeat(90)}`;
    shell(volume, `mkdir -p "a b/empty"; ln -s /etc "a b/link"; seq 500000 > "${long}"`);
    const [{ id }] = (await backUpData()).snapshots;
    const { finished } = await (await Restic.open(host(), access())).list(signal);
    expect(finished).toMatchObject([{ how: "live" }]);
    const node = createServer(answerExtractions(host(), silentLogger)).listen(join(root, "node"));
    onTestFinished(() => void node.close());
    const copy = async (target: string, ...names: string[]) => {
      const answerJson = jsonBytes({
        hostname: "n",
        order: { access: access(), snapshot: id, names },
      });
      const control = { actOnCluster: async () => ({ answerJson }) };
      const reachNode = async () => connect(join(root, "node"));
      const { chunks } = await extract(
        { query: new URLSearchParams(), signal },
        { control, reachNode },
      );
      await saveExtraction(chunks, join(root, target), signal);
    };
    await copy("one", "file");
    expect(readFileSync(join(root, "one"), "utf8")).toBe("first\n");
    await copy("folder", "a b");
    shell(root, `diff -r --no-dereference folder "${volume}/a b"`);
    await copy("empty", "a b", "empty");
    expect(readdirSync(join(root, "empty"))).toEqual([]);
    await copy("all");
    shell(root, `diff -r --no-dereference all ${volume}`);
    await expect(copy("none", "gone")).rejects.toThrow(/n: snapshot \w+ has no "gone"/);
  });

  test("removes nothing after its dump has shrunk, until that is accepted", async () => {
    const withDump = (size: number, more = {}) => {
      shell(volume, `mkdir -p out; head -c ${size} /dev/zero > out/dump-${size}.sql`);
      return backUpData({ dumps: ["out/dump-*", "file", "none"], ...more });
    };
    const ids = () =>
      JSON.parse(execFileSync("restic", [...byHand(), "snapshots", "--json"])).map(({ id }) => id);
    const [good] = (await withDump(5000)).snapshots;
    const { snapshots, drops } = await withDump(20);
    const drop = { beforeSnapshot: good.id, dump: "out/dump-*", fromBytes: 5000, toBytes: 20 };
    expect(drops).toMatchObject([{ ...drop, snapshot: snapshots[0].id }]);
    expect(ids()).toEqual([good.id, snapshots[0].id]);
    const next = await withDump(21, { acceptedSnapshot: snapshots[0].id });
    expect([next.drops, ids()]).toEqual([[], [next.snapshots[0].id]]);
  });

  test("of another service never passes for restored in a folder that has the first one's", async () => {
    const [first] = (await backUpData()).snapshots;
    shell(volume, "echo second > file");
    const [second] = (await backUpData({ series: "t" })).snapshots;
    const path = join(root, "srv");
    const recover = (service, snapshot, origin = "n1") => {
      const place = { name: `${service}:${path}`, path, notes: join(root, "notes"), origin };
      return restoreFolder(host(), { ...place, access: access(), snapshot, without: [] }, signal);
    };
    await recover("app", first);
    await recover("app", first);
    await expect(recover("web", second)).rejects.toThrow(`skep volume forget web:${path}`);
    await expect(recover("web", second, "n2")).rejects.toThrow("the folder of another node");
    expect(readFileSync(join(path, "file"), "utf8")).toBe("first\n");
    rmSync(path, { recursive: true });
    await recover("web", second);
    expect(readFileSync(join(path, "file"), "utf8")).toBe("second\n");
  });

  test.runIf(isOnExt4)("is skipped only while the volume and its snapshot stay", LONG, async () => {
    aheadMs = 5_000;
    const isSkipped = async (isScheduled = true) => {
      let isPaused = false;
      const pause = () => {
        isPaused = true;
      };
      const { snapshots } = await backUpData({}, pause, { isScheduled, skipsUnchanged: true });
      expect(snapshots).toHaveLength(1);
      return !isPaused;
    };
    expect([await isSkipped(), await isSkipped()]).toEqual([false, true]);
    expect([await isSkipped(false), await isSkipped()]).toEqual([false, true]);
    shell(volume, "echo other > file");
    expect(await isSkipped()).toBe(false);
    execFileSync("restic", [...byHand(), "forget", saved.get("data").snapshot]);
    expect(await isSkipped()).toBe(false);
  });

  test("by a schedule frees unused data only once a day", LONG, async () => {
    const keepsData = async () => {
      shell(volume, "head -c 1000000 /dev/urandom > file");
      await backUpData({}, undefined, { isScheduled: true });
      const packs = execFileSync("find", [repository, "-type", "f", "-size", "+900k"]).toString();
      return packs.trim().split("\n").length > 1;
    };
    expect(await keepsData()).toBe(false);
    // The day of the first backup may end at any moment.
    expect((await keepsData()) || (await keepsData())).toBe(true);
    aheadMs = 86_400_000;
    expect(await keepsData()).toBe(false);
  });

  test("spreads a long prune over several runs", { ...LONG, timeout: 300_000 }, async () => {
    const run = () => backUpData({}, undefined, { isScheduled: true, maxRepackMiB: 40 });
    const sizeMiB = () => Number.parseInt(execFileSync("du", ["-sm", repository]).toString(), 10);
    shell(volume, "for n in $(seq 300); do head -c 400000 /dev/urandom > $n; done");
    await run();
    // Each of restic's files is now partly unused, and the loss is no drop in size.
    shell(volume, "rm $(seq 1 3 300)");
    aheadMs = 86_400_000;
    await run();
    expect([...unpruned]).toEqual(["data"]);
    const first = sizeMiB();
    aheadMs = 0;
    for (let runs = 0; runs < 8 && unpruned.size > 0; runs++) await run();
    expect([...unpruned]).toEqual([]);
    expect(sizeMiB()).toBeLessThan(first - 10);
  });

  test("does not create a repository that has held backups", async () => {
    await expect(backUpData({ heldSeries: "s" })).rejects.toThrow("is gone");
    expect(existsSync(repository)).toBe(false);
  });

  test("warns of a repository that has lost the earlier ones, and passes only a dead home's lock", async () => {
    const first = await backUpData({ hasBackup: true });
    expect(first.message).toContain("check that its disk is mounted");
    // This restic holds its lock while it waits for its input.
    helper = spawn("restic", [...byHand(), "backup", "--stdin"]);
    const locks = () => readdirSync(join(access().location, "locks"));
    await expect.poll(locks).toEqual([expect.stringMatching(/^[0-9a-f]{64}$/)]);
    const restic = await Restic.open(host(), access());
    await restic.unlock(["another-host"], signal);
    expect(locks()).toHaveLength(1);
    const second = await backUpData({ hasBackup: true, deadHosts: [hostname()] });
    expect(second.message).toBeUndefined();
    const left = JSON.parse(execFileSync("restic", [...byHand(), "snapshots", "--json"]));
    expect(left).toMatchObject([{ id: second.snapshots[0].id }]);
  });

  test("counts although another restic's lock keeps it from cleaning up, which a later one does", async () => {
    await backUpData();
    helper = spawn("restic", [...byHand(), "backup", "--stdin"]);
    const locks = () => readdirSync(join(access().location, "locks"));
    await expect
      .poll(locks, { timeout: 60_000 })
      .toEqual([expect.stringMatching(/^[0-9a-f]{64}$/)]);
    shell(volume, "echo second > file");
    const { snapshots, message } = await backUpData();
    expect(message).toContain(
      `not removed: another restic has locked the repository, on ${hostname()} at 2`,
    );
    const { finished } = await (await Restic.open(host(), access())).list(signal);
    expect(finished.at(-1)).toMatchObject({ ...snapshots[0], how: "live" });
    expect(readFileSync(join(await restore(snapshots[0]), "file"), "utf8")).toBe("second\n");
    await backUpData({ deadHosts: [hostname()] }, undefined, { keep: { last: 2 } });
    const left = JSON.parse(execFileSync("restic", [...byHand(), "snapshots", "--json"]));
    expect(left.map(({ tags }) => tags[0])).toEqual(["skep-series=s", "skep-series=s"]);
  });

  test.skipIf(lacksConda("rclone"))("logs in to a storage that deletes nothing", async () => {
    credentials = "RESTIC_REST_USERNAME=me\nRESTIC_REST_PASSWORD=p@ss/w%rd";
    const serve = ["serve", "restic", "--config", "", "--append-only", "--addr", "127.0.0.1:0"];
    helper = spawn(condaProgram("rclone"), [...serve, "--user=me", "--pass=p@ss/w%rd", repository]);
    const [line] = await once(createInterface(helper.stderr), "line");
    repository = `rest:${/http:\/\/[\d.:]+/.exec(line)[0]}`;
    const { snapshots, message } = await backUpData();
    expect(message).toMatch(/^old snapshots were not removed: .*403/);
    expect(readFileSync(join(await restore(snapshots[0]), "file"), "utf8")).toBe("first\n");
  });
});
