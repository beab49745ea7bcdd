/** A dead mount, commands that hang and killed programs, beside a service that must notice nothing. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest";
import { childrenOf } from "../../../agent/runtime/process/task-folder-driver.ts";
import { readTaskText } from "../../../shared/domain/migration/task-texts.ts";
import type { Problem, ProblemList } from "../../../shared/domain/verdict/problem.ts";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import { mountFuse } from "./dead-mount.ts";

const DEAD = "/mnt/dead";
const IDLE = [BUSYBOX_IMAGE, "sh", "-c", "trap exit TERM; sleep 9999 & wait"];
const WAIT_MS = 20_000;
const TEST_MS = 400_000;
/** This one works without a word for longer than the others hang. */
const SILENT_DUMP = "while :; do head -c 200000 /dev/zero >/data/dump; sleep 1; done";

let hosts: Hosts;
let host: Host;
let revive: (() => Promise<void>) | undefined;

function create(name: string, ...flags: readonly string[]): Promise<string> {
  const common = ["-d", "--no-resolve-image", "--name", name];
  return host.dockerOk("service", "create", ...common, ...flags, ...IDLE);
}

function createWithBackups(name: string, place: string, ...flags: readonly string[]) {
  const labels = ["=manual", `.repository=${place}`, ".password=password"];
  const mount = `--mount=source=${name},target=/data`;
  return create(name, mount, ...labels.map((one) => `--label=skep.backup${one}`), ...flags);
}

async function tasksOf(name: string, format: string): Promise<readonly string[]> {
  const flags = ["--no-trunc", "--filter=desired-state=running", `--format=${format}`];
  return (await host.dockerOk("service", "ps", ...flags, name)).split("\n");
}

function runs(name: string): Promise<boolean> {
  return eventually(`${name} runs`, WAIT_MS, async () =>
    (await tasksOf(name, "{{.CurrentState}}")).every((state) => state.startsWith("Running")),
  );
}

async function problems(): Promise<readonly Problem[]> {
  return (await host.api<ProblemList>("/skep/v1/problems")).problems;
}

function backupProblem(volume: string, waitMs: number): Promise<Problem> {
  return eventually(`the backup of ${volume} is a problem`, waitMs, async () =>
    (await problems()).find((one) => one.kind === "failed-backup" && one.title.includes(volume)),
  );
}

function namesTheMount(): Promise<void> {
  return eventually("six tasks name the mount", WAIT_MS, async () => {
    const errors = await tasksOf("stuck", "{{.Error}}");
    const paths = errors.map((text) => readTaskText(text.slice(1, -1), "")?.path).sort();
    expect(paths).toEqual([1, 2, 3, 4, 5, 6].map((slot) => `${DEAD}/${slot}`));
    return true;
  });
}

const scoreOf = (pid: number): number => Number(readFileSync(`/proc/${pid}/oom_score_adj`, "utf8"));
const treeOf = (pid: number): number[] => [pid, ...childrenOf(pid).flatMap(treeOf)];
const isRsync = (pid: number): boolean => readFileSync(`/proc/${pid}/comm`, "utf8") === "rsync\n";

async function start(): Promise<void> {
  hosts = await startHosts({ count: 2, engine: "docker-28" });
  host = hosts.first;
  hosts.image();
  await hosts.init();
  const secrets = { good: "/srv/backups", dead: `${DEAD}/backups`, password: "secret" };
  for (const [name, text] of Object.entries(secrets)) {
    writeFileSync(join(hosts.folder, name), text);
    await host.skepOk("secret", "set", name, join(hosts.folder, name));
  }
  await host.dockerOk("node", "update", "--availability=pause", hosts.node(1).name);
  await host.runOk("mkdir", "-p", ...[1, 2, 3, 4, 5, 6].map((slot) => `${DEAD}/${slot}`));
  revive = (await mountFuse(host, DEAD, "silent")).remove;
  await createWithBackups("sleeper", "good", "--label=skep.backup.command=sleep 1d");
  await createWithBackups("dumper", "good", `--label=skep.backup.command=${SILENT_DUMP}`);
  await createWithBackups("napper", "good", "--label=skep.backup.command=sleep 1d");
  await createWithBackups("lost", "dead");
  for (const name of ["sleeper", "napper", "dumper"]) {
    await runs(name);
    await host.skepOk("volume", "backup", "--detach", name);
  }
}

function testMounts(): void {
  test(
    "names a dead mount in each task, and deploys and backs up beside them",
    async () => {
      await create(
        "stuck",
        "--replicas=6",
        `--mount=type=bind,source=${DEAD}/{{.Task.Slot}},target=/data`,
      );
      await namesTheMount();
      await createWithBackups(
        "healthy",
        "good",
        "--mount=type=bind,source=/usr/share,target=/share,ro",
      );
      await runs("healthy");
      expect(await host.skep("volume", "backup", "healthy")).toMatchObject({ code: 0 });
    },
    TEST_MS,
  );

  test(
    "names a repository on a dead mount",
    async () => {
      await host.skepOk("volume", "backup", "--detach", "lost");
      expect((await backupProblem("lost", 60_000)).cause).toMatch(
        /mnt\/dead\/backups\/lost.* does not answer/,
      );
    },
    TEST_MS,
  );
}

function testRunningTasks(): void {
  test(
    "reports a mount that dies under running tasks, and stops none",
    async () => {
      const folder = "/mnt/dying";
      await host.runOk("mkdir", "-p", folder);
      const mount = await mountFuse(host, folder, "answering");
      onTestFinished(mount.remove);
      await create("reader", `--mount=type=bind,source=${folder},target=/data`);
      const bound = `volume-opt=type=none,volume-opt=o=bind,volume-opt=device=${folder}`;
      await create("writer", `--mount=source=bound,target=/data,volume-nocopy,${bound}`);
      for (const name of ["reader", "writer"]) await runs(name);
      const containers = () => host.engine("ps", "-q", "--filter=name=reader|writer");
      const before = await containers();
      const ofMount = async () => (await problems()).filter(({ cause }) => cause.includes(folder));
      const names = (...services: string[]) =>
        eventually(`one problem names ${services}`, 70_000, async () => {
          const named = (await ofMount()).map((one) => one.services.map(({ name }) => name));
          expect(named).toEqual([services]);
          return true;
        });
      mount.become("silent");
      const sinceMs = Date.now();
      await names("reader", "writer");
      console.log(`a problem after ${Date.now() - sinceMs} ms`);
      const { stdout } = await host.skep("status");
      expect(stdout).toContain(`The path ${folder} on ${host.name} does not answer`);
      const { services } = await host.api<ProblemList>("/skep/v1/problems");
      expect(services?.find(({ name }) => name === "reader")?.state).toBe("degraded");
      await create("late", `--mount=type=bind,source=${folder}/late,target=/data`);
      await names("reader", "writer", "late");
      await host.dockerOk("service", "rm", "late");
      mount.become("answering");
      await eventually("the problem ends", WAIT_MS, async () => (await ofMount()).length === 0);
      expect(await containers()).toBe(before);
      await host.dockerOk("service", "rm", "reader", "writer");
    },
    TEST_MS,
  );
}

function testKills(): void {
  test(
    "lets restic die first, and says that it was killed",
    async () => {
      const id = await host.engine("ps", "-q", "--filter=name=healthy");
      await host.engine("exec", id, "sh", "-c", "head -c 300000000 /dev/urandom >/data/large");
      const backup = host.skep("volume", "backup", "healthy");
      const pid = await eventually(
        "restic copies",
        WAIT_MS,
        () => host.childPids("--one-file-system")[0],
      );
      await eventually("restic has its score", WAIT_MS, () => scoreOf(pid) === 1000);
      process.kill(pid, "SIGKILL");
      expect((await backup).stderr).toMatch(/restic was killed with SIGKILL.*memory/s);
    },
    TEST_MS,
  );

  test(
    "lets rsync die first, and gives a move up that loses it again and again",
    async () => {
      const target = hosts.node(1);
      await host.dockerOk("node", "update", "--availability=active", target.name);
      const move = host.skep("volume", "move", "healthy", target.name);
      // rsync's second process receives the data.
      for (const victim of [1, 0, 1]) {
        const pids = await eventually("rsync copies", WAIT_MS, () => {
          const all = target.childPids("--info=progress2").flatMap(treeOf).filter(isRsync);
          return all.length === 2 && all;
        });
        expect(pids.map(scoreOf)).toEqual([1000, 1000]);
        process.kill(pids[victim], "SIGKILL");
        await eventually(
          "rsync has ended",
          WAIT_MS,
          () => target.childPids("--info=progress2").length === 0,
        );
      }
      expect((await move).stderr).toMatch(/rsync was killed with SIGKILL.*memory/s);
    },
    TEST_MS,
  );
}

function testEnds(): void {
  test(
    "reports a command that hangs, and not one that works silently",
    async () => {
      expect((await backupProblem("sleeper", 90_000)).cause).toContain("skep.backup.command");
      await backupProblem("napper", 30_000);
      expect((await problems()).map(({ title }) => title).join()).not.toContain("dumper");
      expect(
        await host.engine("top", await host.engine("ps", "-q", "--filter=name=sleeper")),
      ).toContain("sleep 1d");
    },
    TEST_MS,
  );

  test(
    "ends on SIGTERM, and stops no container",
    async () => {
      const running = () => host.engine("ps", "-q", "--filter=status=running");
      const before = await running();
      const sinceMs = Date.now();
      await host.stop();
      console.log(`skepd has ended after ${Date.now() - sinceMs} ms`);
      expect(host.log()).not.toContain("did not stop");
      expect(await running()).toBe(before);
      await host.start();
      await namesTheMount();
    },
    TEST_MS,
  );

  test(
    "starts the tasks and backs up when the mount answers",
    async () => {
      await revive?.();
      await runs("stuck");
      expect(await host.skep("volume", "backup", "lost")).toMatchObject({ code: 0 });
    },
    TEST_MS,
  );
}

/** The tests build on each other. */
export function testHangs(): void {
  beforeAll(start, TEST_MS);
  afterEach(({ task }) => {
    if (task.result?.state === "fail") console.error(hosts.words());
  });
  afterAll(async () => {
    try {
      await revive?.();
    } finally {
      hosts?.stop();
    }
  });
  testRunningTasks();
  testMounts();
  testKills();
  testEnds();
}
