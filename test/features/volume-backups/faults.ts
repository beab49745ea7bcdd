/** What can go wrong in a backup, on any runtime. The first host manages, and the second is the home. */
import assert from "node:assert/strict";
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Host, Hosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import { createSecrets, KEY, LABELS, PASSWORD, refusalOf, type Storage } from "./storage.ts";

const SOON_MS = 30_000;
const SERVICES = ["one", "two"];
/** Both services append to a file of the volume, and are healthy until the file `sick` exists. */
const tick = (name: string): string =>
  `trap exit TERM; while :; do echo >> /d/${name}; sleep 0.1; done`;

/** Maps a file and copies each line of a pipe into the mapping, which changes no time of a dirty page. */
const MAP_WRITER = `
  my ($mmap, $read) = ${process.arch === "arm64" ? "(222, 63)" : "(9, 0)"};
  open my $file, "+<", $ARGV[0] or die; open my $pipe, "+<", $ARGV[1] or die;
  my $at = syscall($mmap, 0, 4096, 3, 1, fileno($file), 0);
  1 while syscall($read, fileno($pipe), $at, 4) > 0;`;

/** Reads enough to count as busy. */
const CRAWL = "while head -c 100000 /dev/zero >/dev/null; do sleep 0.5; done";

export class BackupFaults {
  readonly #hosts: Hosts;
  readonly #manager: Host;
  readonly #home: Host;
  readonly #isProcess: boolean;

  constructor(hosts: Hosts, isProcess: boolean) {
    this.#hosts = hosts;
    this.#manager = hosts.first;
    this.#home = hosts.node(1);
    this.#isProcess = isProcess;
  }

  async deploy(storage: Storage): Promise<void> {
    await createSecrets(this.#manager, storage);
    for (const name of SERVICES) {
      const labels = name === "one" ? Object.entries(LABELS) : [];
      await this.#manager.skepOk(
        ...["service", "create", "--name", name, "--constraint", "node.role==worker"],
        ...["--mount", "type=volume,source=data,target=/d", "--restart-delay", "100ms"],
        ...["--health-cmd", "test ! -e /d/sick", "--health-interval", "500ms"],
        ...["--health-timeout", "3s", "--health-retries", "2", "--update-monitor", "100ms"],
        ...labels.flatMap((label) => ["--label", label.join("=")]),
        ...[this.#isProcess ? "host" : "skep-test/busybox", "sh", "-c", tick(name)],
      );
    }
    // The stand-in runs a script before and after each pass, and the first can make restic hang.
    const marker = join(this.#home.plan.dataRoot, "paused-tasks.json");
    const standIn = `#!/bin/sh
      case "$*" in *" backup "*) ;; *) exec /usr/bin/restic "$@" ;; esac
      pass=early; [ -e ${marker} ] && pass=paused
      [ -e ${this.#hook("before-$pass")} ] && . ${this.#hook("before-$pass")}
      /usr/bin/restic "$@"; code=$?
      [ -e ${this.#hook("after-$pass")} ] && . ${this.#hook("after-$pass")}
      exit $code`;
    mkdirSync(this.#home.file("/usr/local/bin"), { recursive: true });
    writeFileSync(this.#home.file("/usr/local/bin/restic"), standIn, { mode: 0o755 });
  }

  readonly cases: Readonly<Record<string, () => Promise<void>>> = {
    "a repository that hangs pauses no task, and a killed skepd leaves no mirror": () =>
      this.#keepsTasks(async () => {
        const [hook, hangs] = [this.#hook("before-early"), this.#hook("hangs")];
        writeFileSync(hook, `echo "$PWD" > ${hangs}; exec sleep 600`);
        const ended = this.#manager.skep("volume", "backup", "data");
        await eventually("restic hangs", SOON_MS, () => existsSync(hangs));
        await this.#tasksWrite();
        const mirror = readFileSync(hangs, "utf8").trim();
        assert.match(mirror, /mirrors/);
        for (const path of [hook, hangs]) rmSync(path);
        await this.#home.crash();
        // Without rsync, this and all later backups upload during their pause.
        await this.#home.runOk("mv", "/usr/bin/rsync", "/usr/bin/rsync.away");
        await this.#home.start();
        await ended;
        await this.#backUp();
        assert.ok(!existsSync(this.#home.file(mirror)));
        await eventually("a notice says why", SOON_MS, async () =>
          /a\s+mirror\s+needs\s+rsync/.test((await this.#manager.skep("status")).stdout),
        );
      }),

    "without a mirror, a repository that hangs ends the pause after 5 s": () =>
      this.#keepsTasks(async () => {
        const outcome = await this.#hangInPause("exec sleep 600");
        assert.match((await outcome.ended).stderr, /the storage stalled for 5 s/);
      }),

    "a write through mmap between the passes is in the snapshot, and a restore overwrites nothing":
      async () => {
        const [file, pipe] = [join(await this.#folder(), "mapped"), this.#hook("pipe")];
        writeFileSync(this.#home.file(file), "none");
        await this.#home.runOk("mkfifo", pipe);
        const start = 'perl -e "$0" "$1" "$2" >/dev/null 2>&1 & echo $!';
        const pid = await this.#home.runOk("sh", "-c", start, MAP_WRITER, file, pipe);
        const write = (text: string): string =>
          `printf ${text} > ${pipe}; until grep -q ${text} ${file}; do sleep 0.1; done`;
        writeFileSync(this.#hook("before-early"), write("1111"));
        writeFileSync(this.#hook("after-early"), write("2222"));
        const { uid, mode } = statSync(this.#home.file(await this.#folder()));
        await this.#keepsTasks(() => this.#backUp());
        for (const hook of ["before-early", "after-early"]) rmSync(this.#hook(hook));
        await this.#home.runOk("sh", "-c", `kill ${pid}; echo later > ${file}`);
        await this.#manager.skepOk("volume", "restore", "data");
        assert.equal(await this.#read("mapped"), "2222");
        const restored = statSync(this.#home.file(await this.#folder()));
        assert.deepEqual([restored.uid, restored.mode], [uid, mode]);
        const [{ OldCopies }] = JSON.parse(await this.#manager.skepOk("volume", "ls", "--json"));
        assert.equal(await this.#read("mapped", OldCopies[0].Name), "later\n");
      },

    "a slow repository ends the pause at its limit, and no health check counts": async () => {
      await this.#label("skep.backup.pause=8s");
      await this.#keepsTasks(async () => {
        const outcome = await this.#hangInPause();
        assert.match((await outcome.ended).stderr, /took longer than the 8 s/);
      });
      await this.#label("skep.backup.pause=10m");
    },

    "a killed skepd leaves no task paused, and the next one makes the backup": () =>
      this.#keepsTasks(async () => {
        const outcome = await this.#hangInPause();
        await this.#home.crash();
        await this.#tasksWrite();
        await this.#home.start();
        await outcome.ended;
        await this.#backUp();
      }),

    "a killed guard leaves no task paused, nor does a skepd that is killed with it": () =>
      this.#keepsTasks(async () => {
        const first = await this.#hangInPause();
        process.kill(this.#guard(), "SIGKILL");
        assert.match((await first.ended).stderr, /the pause failed/);
        await this.#tasksWrite();
        const second = await this.#hangInPause();
        const guard = this.#guard();
        process.kill(guard, "SIGSTOP");
        await this.#home.crash();
        process.kill(guard, "SIGKILL");
        await this.#home.start();
        await this.#tasksWrite();
        await second.ended;
      }),

    "a backup ends its pause without the leader, and the next leader stores it": () =>
      this.#keepsTasks(async () => {
        const [hook, waits] = [this.#hook("before-paused"), this.#hook("waits")];
        writeFileSync(
          hook,
          `touch ${waits}; ${CRAWL.replace("while", `while [ -e ${waits} ] &&`)}`,
        );
        const ended = this.#manager.skep("volume", "backup", "data");
        await eventually("the tasks are paused", SOON_MS, () => existsSync(waits));
        await this.#manager.crash();
        for (const path of [hook, waits]) rmSync(path);
        await this.#tasksWrite();
        await this.#manager.start();
        assert.match((await ended).stdout, /^Backed up data/);
      }),

    "a schedule makes a backup, which a plan of it does not": async () => {
      const last = async (): Promise<string | undefined> =>
        JSON.parse(await this.#manager.skepOk("volume", "ls", "--json"))[0].Backup.Last?.Snapshot;
      const [before, label] = [await last(), "skep.backup=*/10 * * * * *"];
      const update = ["docker", "service", "update", "--detach", "--label-add", label, "one"];
      const plan = await this.#manager.skep("plan", "--", ...update);
      assert.match(plan.stdout, /skep\.backup/, plan.stderr);
      assert.equal(await last(), before);
      await this.#label(label);
      await eventually("there is a new backup", SOON_MS, async () => (await last()) !== before);
      await this.#label("skep.backup=manual");
      await this.#backUp();
    },

    "a task that must stop is resumed first": async () => {
      const outcome = await this.#hangInPause();
      await this.#manager.skepOk("service", "update", "--force", "two");
      assert.match((await outcome.ended).stderr, /had to stop during the pause/);
      await this.#tasksWrite();
    },

    "a task that falls sick right after a pause is replaced": async () => {
      const before = await this.#tasks();
      const sick = join(await this.#folder(), "sick");
      writeFileSync(this.#hook("after-paused"), `touch ${sick}`);
      await this.#backUp();
      rmSync(this.#hook("after-paused"));
      await eventually("both tasks have ended", SOON_MS, async () => {
        const tasks = await this.#tasks();
        return before.every((id) => !tasks.includes(id));
      });
      rmSync(this.#home.file(sick));
      await eventually("new ones run", SOON_MS, async () => (await this.#tasks()).length === 2);
    },

    "a command runs first, a failed one fails the backup, and the rule removes old snapshots":
      async () => {
        await this.#label("skep.backup.command=echo no space >&2; exit 7", "skep.backup.pause=off");
        assert.match(
          await refusalOf(this.#manager, "volume", "backup", "data"),
          /with 7: no space/,
        );
        await this.#label("skep.backup.command=echo dumped > /d/dump", "skep.backup.keep=1");
        assert.doesNotMatch(await this.#backUp(), /paused/);
        assert.equal(await this.#read("dump"), "dumped\n");
        const kept = await this.#manager.skepOk("volume", "snapshots", "-q", "data");
        assert.match(kept, /^[0-9a-f]{8}$/);
      },

    "a wrong password and a missing restic are named, and nothing stops": () =>
      this.#keepsTasks(async () => {
        const refusals = async (pattern: RegExp): Promise<void> => {
          for (const command of ["backup", "restore"]) {
            assert.match(await refusalOf(this.#manager, "volume", command, "data"), pattern);
          }
        };
        writeFileSync(this.#hook("wrong"), "wrong");
        const set = ["secret", "set", "password", this.#hook("wrong")];
        assert.match(await refusalOf(this.#manager, ...set), /the only key/);
        await this.#manager.skepOk("secret", "create", "wrong", this.#hook("wrong"));
        await this.#label("skep.backup.password=wrong");
        await refusals(/wrong password/);
        await this.#label("skep.backup.password=password");
        const programs = ["/usr/bin/restic", "/usr/local/bin/restic"];
        for (const path of programs) await this.#home.runOk("mv", path, `${path}.away`);
        await refusals(/restic is not installed/);
        for (const path of programs) await this.#home.runOk("mv", `${path}.away`, path);
      }),

    "a volume that is gone is not backed up, and comes back": async () => {
      await this.#manager.skepOk("service", "scale", "one=0", "two=0");
      await eventually("the volume is removed", SOON_MS, async () => {
        if (this.#isProcess) return this.#home.runOk("rm", "-r", await this.#folder());
        await this.#home.engine("container", "prune", "-f");
        return this.#home.engine("volume", "rm", "data");
      });
      assert.match(
        await refusalOf(this.#manager, "volume", "backup", "data"),
        /volume data is gone/,
      );
      await this.#manager.skepOk("volume", "restore", "--yes", "data");
      assert.equal(await this.#read("dump"), "dumped\n");
    },

    "no secret is on the home's disk or in a log": async () => {
      const { dataRoot, execRoot } = this.#home.plan;
      const places = [
        dataRoot,
        execRoot,
        "/dev/shm",
        ...this.#hosts.nodes.map(({ plan }) => plan.logFile),
      ];
      const found = await this.#home.run(
        "grep",
        "-rlF",
        "-D",
        "skip",
        "-e",
        PASSWORD,
        "-e",
        KEY,
        ...places,
      );
      assert.deepEqual([found.code, found.stdout], [1, ""]);
    },
  };

  #hook(name: string): string {
    return join(this.#hosts.folder, name);
  }

  async #folder(volume = "data"): Promise<string> {
    if (this.#isProcess) return join(this.#home.plan.dataRoot, "process-volumes", volume);
    return this.#home.engine("volume", "inspect", "--format", "{{.Mountpoint}}", volume);
  }

  async #read(name: string, volume?: string): Promise<string> {
    return readFileSync(this.#home.file(join(await this.#folder(volume), name)), "utf8");
  }

  #backUp(): Promise<string> {
    return this.#manager.skepOk("volume", "backup", "data");
  }

  async #label(...labels: readonly string[]): Promise<void> {
    const flags = labels.flatMap((label) => ["--label-add", label]);
    await this.#manager.dockerOk("service", "update", "--detach", ...flags, "one");
  }

  #guard(): number {
    const [pid] = this.#home.childPids("runtime/pause/main.js");
    assert.ok(pid !== undefined, "no guard runs");
    return pid;
  }

  /** Resolves when both services are paused, and restic does not end. */
  async #hangInPause(script = CRAWL): Promise<{ readonly ended: ReturnType<Host["skep"]> }> {
    const [hook, hangs] = [this.#hook("before-paused"), this.#hook("hangs")];
    writeFileSync(hook, `touch ${hangs}; ${script}`);
    const ended = this.#manager.skep("volume", "backup", "data");
    await eventually("restic hangs", SOON_MS, () => existsSync(hangs));
    for (const path of [hook, hangs]) rmSync(path);
    const before = await this.#sizes();
    await this.#home.runOk("sleep", "0.3");
    assert.deepEqual(await this.#sizes(), before, "a task writes during the pause");
    return { ended };
  }

  #sizes(): Promise<readonly number[]> {
    return Promise.all(SERVICES.map(async (name) => (await this.#read(name)).length));
  }

  async #tasksWrite(): Promise<void> {
    const before = await this.#sizes();
    await eventually("both tasks write", SOON_MS, async () =>
      (await this.#sizes()).every((size, at) => size > (before[at] ?? 0) + 10),
    );
  }

  async #tasks(): Promise<readonly string[]> {
    const format = ["--format", "{{.ID}} {{.CurrentState}}"];
    const lines = await this.#manager.dockerOk("service", "ps", ...format, ...SERVICES);
    return [...lines.matchAll(/^(\w+) Running/gm)].map(([, id = ""]) => id).sort();
  }

  async #keepsTasks(work: () => Promise<unknown>): Promise<void> {
    const before = await this.#tasks();
    await work();
    await this.#tasksWrite();
    assert.deepEqual(await this.#tasks(), before);
    assert.equal(before.length, SERVICES.length);
  }
}
