/** Measures pauses with a local folder and with slow or hanging storage, and for many files. */
import assert from "node:assert/strict";
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { Hosts } from "../../lib/hosts.ts";
import { eventually } from "../../lib/wait.ts";
import { createSecrets, LABELS, type Storage } from "./storage.ts";

const RUNS = 5;
const FILES = 100_000;
const HANG_MS = 8_000;
/** So each pause has new data to save. */
const WRITER =
  "trap exit TERM; while :; do head -c 4000000 /dev/urandom >/d/next; mv /d/next /d/new; sleep 1; done";

async function median(measure: () => Promise<number>): Promise<number> {
  const all: number[] = [];
  for (let run = 0; run < RUNS; run++) all.push(await measure());
  return Math.round(all.sort((a, b) => a - b)[RUNS >> 1]);
}

type Note = (text: string) => void;

const { "skep.backup.credentials": _, ...LOCAL } = {
  ...LABELS,
  "skep.backup.repository": "folder",
};

async function prepare(hosts: Hosts, storage: Storage): Promise<void> {
  hosts.image();
  const folder = join(hosts.folder, "folder");
  writeFileSync(folder, "/var/backups/skep");
  await createSecrets(hosts.first, { ...storage, secrets: { ...storage.secrets, folder } });
}

function create({ first }: Hosts, name: string, labels: object, script: string): Promise<string> {
  return first.skepOk(
    ...["service", "create", "--name", name, "--constraint", "node.role==worker"],
    ...["--mount", `type=volume,source=${name},target=/d`, "--update-monitor", "100ms"],
    ...Object.entries(labels).flatMap((label) => ["--label", label.join("=")]),
    ...["skep-test/busybox", "sh", "-c", script],
  );
}

async function pauseOf({ first }: Hosts, name: string): Promise<number> {
  return JSON.parse(await first.skepOk("volume", "backup", "--json", name)).PausedSeconds * 1000;
}

async function expectMirrorGoes(hosts: Hosts, ...command: readonly string[]): Promise<void> {
  const home = hosts.node(1);
  const hasMirror = (): boolean =>
    readdirSync(home.file(home.engineRoot)).some((name) => name.startsWith("skep-mirrors"));
  assert.ok(hasMirror());
  await hosts.first.skepOk(...command);
  await eventually("the mirror is deleted", 60_000, () => !hasMirror());
}

/** @param storage must take 1 MB/s */
export async function measureStorages(hosts: Hosts, storage: Storage, note: Note): Promise<void> {
  await prepare(hosts, storage);
  await create(hosts, "local", LOCAL, WRITER);
  const localMs = await median(() => pauseOf(hosts, "local"));
  note(`a local folder: a pause of ${localMs} ms`);
  await expectMirrorGoes(hosts, "service", "rm", "local");

  await create(hosts, "remote", LABELS, WRITER);
  const slow = (): Promise<number> => pauseOf(hosts, "remote");
  const hanging = async (): Promise<number> => {
    const [done, home] = [slow(), hosts.node(1)];
    const marker = home.file(join(home.plan.dataRoot, "paused-tasks.json"));
    for (const endMs = Date.now() + 120_000; !existsSync(marker); await pause(5))
      assert.ok(Date.now() < endMs, "no pause begins");
    await storage.hang(HANG_MS);
    return done;
  };
  for (const [what, measure] of Object.entries({ slow, hanging })) {
    const ms = await median(measure);
    note(`${what} storage: ${ms} ms, or ${(ms / localMs).toFixed(2)} times that; the aim is 1.5`);
  }
}

export async function measureFiles(hosts: Hosts, storage: Storage, note: Note): Promise<void> {
  const home = hosts.node(1);
  await prepare(hosts, storage);
  await create(hosts, "many", LOCAL, "trap exit TERM; while :; do echo >>/d/log; sleep 1; done");
  const folder = await home.engine("volume", "inspect", "--format", "{{.Mountpoint}}", "many");
  const fill = `for d in $(seq 100); do mkdir $d; (cd $d; touch $(seq ${FILES / 100})); done`;
  await home.runOk("env", "-C", folder, "sh", "-ec", fill);
  const find = `TIMEFORMAT=%R; { time find ${folder} -printf '%T@\\n' >/dev/null; } 2>&1`;
  for (let run = 0; run < 3; run++) {
    const ms = Math.round(await pauseOf(hosts, "many"));
    const findMs = await median(async () => Number(await home.runOk("bash", "-c", find)) * 1000);
    const ratio = (ms / findMs).toFixed(2);
    note(`${FILES} files: ${ms} ms, or ${ratio} times the ${findMs} ms of find; the aim is 2`);
  }
  const removals = Object.keys(LOCAL).flatMap((label) => ["--label-rm", label]);
  await expectMirrorGoes(hosts, "service", "update", "--detach", ...removals, "many");
}
