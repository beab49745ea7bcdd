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

/** @param storage must take 1 MB/s */
export async function measurePauses(
  hosts: Hosts,
  storage: Storage,
  note: (text: string) => void,
): Promise<void> {
  const [manager, home] = [hosts.first, hosts.node(1)];
  hosts.image();
  writeFileSync(join(hosts.folder, "folder"), "/var/backups/skep");
  const secrets = { ...storage.secrets, folder: join(hosts.folder, "folder") };
  await createSecrets(manager, { ...storage, secrets });
  const { "skep.backup.credentials": _, ...local } = {
    ...LABELS,
    "skep.backup.repository": "folder",
  };
  const create = (name: string, labels: object, script: string) =>
    manager.skepOk(
      ...["service", "create", "--name", name, "--constraint", "node.role==worker"],
      ...["--mount", `type=volume,source=${name},target=/d`, "--update-monitor", "100ms"],
      ...Object.entries(labels).flatMap((label) => ["--label", label.join("=")]),
      ...["skep-test/busybox", "sh", "-c", script],
    );
  const pauseOf = async (name: string): Promise<number> =>
    JSON.parse(await manager.skepOk("volume", "backup", "--json", name)).PausedSeconds * 1000;
  const withHang = async (): Promise<number> => {
    const done = pauseOf("remote");
    const marker = home.file(join(home.plan.dataRoot, "paused-tasks.json"));
    for (const endMs = Date.now() + 120_000; !existsSync(marker); await pause(5))
      assert.ok(Date.now() < endMs, "no pause begins");
    await storage.hang(HANG_MS);
    return done;
  };
  const mirrors = (): readonly string[] =>
    readdirSync(home.file(home.engineRoot)).filter((name) => name.startsWith("skep-mirrors"));

  await create("local", local, WRITER);
  const localMs = await median(() => pauseOf("local"));
  assert.equal(mirrors().length, 1);
  await manager.skepOk("service", "rm", "local");
  await eventually("a removed service has no mirror", 60_000, () => mirrors().length === 0);
  note(`a local folder: a pause of ${localMs} ms`);

  await create("remote", LABELS, WRITER);
  for (const [what, measure] of Object.entries({
    slow: () => pauseOf("remote"),
    hanging: withHang,
  })) {
    const ms = await median(measure);
    note(`${what} storage: ${ms} ms, or ${(ms / localMs).toFixed(2)} times that; the aim is 1.5`);
  }
  await manager.skepOk("service", "update", "--detach", "--label-rm", "skep.backup", "remote");
  await eventually(
    "a volume without the label has no mirror",
    60_000,
    () => mirrors().length === 0,
  );
  await manager.skepOk("service", "rm", "remote");

  await create("many", local, "trap exit TERM; while :; do echo >>/d/log; sleep 1; done");
  const folder = await home.engine("volume", "inspect", "--format", "{{.Mountpoint}}", "many");
  const fill = `cd ${folder}; for d in $(seq 100); do mkdir $d; seq ${FILES / 100} | (cd $d; split -l 1); done`;
  await home.runOk("sh", "-ec", fill);
  await pauseOf("many");
  const find = `TIMEFORMAT=%R; { time find ${folder} -printf '%T@\\n' >/dev/null; } 2>&1`;
  const findMs = await median(async () => Number(await home.runOk("bash", "-c", find)) * 1000);
  const manyMs = await median(() => pauseOf("many"));
  const ratio = (manyMs / findMs).toFixed(2);
  note(`${FILES} files: ${manyMs} ms, or ${ratio} times the ${findMs} ms of find; the aim is 2`);
}
