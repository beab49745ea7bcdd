/** Measures moves of volumes between two workers, beside plain rsync between the same hosts. */

import { randomFillSync } from "node:crypto";
import { appendFileSync, mkdirSync, readFileSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { MoveReport } from "../../../shared/features/volume-moves/move-report.ts";
import { BUSYBOX_IMAGE } from "../../lib/engine.ts";
import { type Host, type Hosts, startHosts } from "../../lib/hosts.ts";
import { flag, whole, wholes } from "../../lib/options.ts";
import { eventually } from "../../lib/wait.ts";
import { declare, type Run } from "../../programs/program.ts";
import { UsageWatch } from "./usage.ts";

const METHOD = `
A manager relays a volume of random data from one worker to another, while its task rewrites 1 % of
the data every 5 s. Each row is one move. Its time runs from the command until the task runs again,
and the downtime from the task's stop signal to its next start.

Plain rsync copies the same volume once to an rsync daemon on the same target, without encryption.
Both times include a flush of the target's disk. Only the move checks the volume first, makes a
last pass after the task has stopped, and starts the task again.
`;

const MB = 1_000_000;
const SMALL_FILE_BYTES = 1_000;
const FILES_A_FOLDER = 1_000;
const POLL_MS = 200;
const MOVE_BOUND_MS = 900_000;

interface Shape {
  readonly files: number;
  readonly fileBytes: number;
}

const pathOf = (file: number): string => `${Math.floor(file / FILES_A_FOLDER)}/${file}`;

/** Writes the files, and the list of the 1 % that the task rewrites, with a size for each. */
function fill(folder: string, { files, fileBytes }: Shape): void {
  const block = Buffer.alloc(Math.min(fileBytes, MB));
  for (let file = 0; file < files; file++) {
    if (file % FILES_A_FOLDER === 0) mkdirSync(join(folder, pathOf(file), ".."));
    for (let at = 0; at < fileBytes; at += block.length) {
      appendFileSync(join(folder, pathOf(file)), randomFillSync(block));
    }
  }
  const count = Math.ceil(files / 100);
  const bytes = Math.round((files * fileBytes) / 100 / count);
  const lines = Array.from({ length: count }, (_, at) => `${pathOf(at * 100)} ${bytes}\n`);
  writeFileSync(join(folder, "changing"), lines.join(""));
}

/** Notes its start and its stop by the clock that all hosts share. It changes the 1 % every 5 s. */
const TASK = `cd /data
trap 'cat /proc/uptime >stopped; exit' TERM
cat /proc/uptime >started
while :; do
  while read -r file bytes; do
    head -c "$bytes" /dev/urandom 1<>"$file"
  done <changing &
  wait $!; sleep 5 & wait $!
done`;

async function seconds(run: () => Promise<unknown>): Promise<number> {
  const since = performance.now();
  await run();
  return (performance.now() - since) / 1000;
}

function folderOf(host: Host, volume: string): Promise<string> {
  return host.engine("volume", "inspect", "--format={{.Mountpoint}}", volume);
}

/** rsync's daemon has neither encryption nor a relay. The time includes a flush, as a move's does. */
async function plainRsync(source: Host, target: Host, from: string): Promise<number> {
  const into = join(target.folder, "plain");
  const config = join(target.folder, "rsyncd.conf");
  const pidFile = join(target.folder, "rsyncd.pid");
  mkdirSync(into);
  const module = `[plain]\npath = ${into}\nread only = no\nuid = 0\ngid = 0\n`;
  writeFileSync(config, `pid file = ${pidFile}\nreverse lookup = no\n${module}`);
  await target.runOk("sh", "-c", `rsync --daemon --config=${config} </dev/null`);
  const url = `rsync://${target.address}/`;
  await eventually("rsync listens", 5_000, () => source.runOk("rsync", url));
  const taken = await seconds(async () => {
    await source.runLong(MOVE_BOUND_MS, "rsync", "-aHAX", "--numeric-ids", from, `${url}plain/`);
    await target.runLong(MOVE_BOUND_MS, "sync", "-f", into);
  });
  await target.runLong(MOVE_BOUND_MS, "sh", "-c", `kill $(cat ${pidFile}); rm -r ${into}; sync`);
  return taken;
}

async function measure(
  hosts: Hosts,
  shape: Shape,
  name: string,
  note: Run["note"],
): Promise<readonly string[]> {
  const [manager, source, target] = [hosts.node(0), hosts.node(1), hosts.node(2)];
  await source.engine("volume", "create", name);
  const from = await folderOf(source, name);
  fill(from, shape);
  note("the volume is filled");
  await source.runLong(MOVE_BOUND_MS, "sync", "-f", from);
  await manager.dockerOk("node", "update", "--availability=pause", target.name);
  await manager.skepOk("volume", "use", name, source.name);
  await manager.dockerOk(
    ...["service", "create", "--quiet", `--name=${name}`, "--no-resolve-image"],
    "--update-monitor=100ms",
    ...["--constraint=node.role==worker", `--mount=src=${name},dst=/data`],
    ...[BUSYBOX_IMAGE, "sh", "-c", TASK],
  );
  await manager.dockerOk("node", "update", "--availability=active", target.name);
  const plain = await plainRsync(source, target, `${from}/`);
  note(`plain rsync has taken ${plain.toFixed(1)} s`);
  const usage = new UsageWatch([source, manager, target]);
  const moved = await seconds(async () => {
    const begun = await manager.skepOk("volume", "move", "--detach", "--json", name, target.name);
    const path = `/skep/v1/volume-moves/${(JSON.parse(begun) as MoveReport).ID}`;
    const last = await eventually("the move has ended", MOVE_BOUND_MS, async () => {
      // Each question costs the processors that copy.
      await pause(POLL_MS);
      const move = await manager.api<MoveReport>(path);
      return (move.Step === "keeping" || move.Error !== undefined) && move;
    });
    if (last.Error !== undefined) throw new Error(last.Error);
  });
  const used = usage.stop();
  const growth = used.map(({ growthBytes }) => (growthBytes / 2 ** 20).toFixed(0)).join(", ");
  const cpu = used.map(({ cpuSeconds }) => cpuSeconds.toFixed(1)).join(", ");
  const to = target.file(await folderOf(target, name));
  const uptime = (file: string): number => Number.parseFloat(readFileSync(join(to, file), "utf8"));
  const down = await eventually("the task has started", 10_000, () => {
    const taken = uptime("started") - uptime("stopped");
    return taken > 0 && taken;
  });
  await manager.dockerOk("service", "rm", name);
  const times = [plain, moved].map((taken) => `${taken.toFixed(1)} s`);
  return [...times, (moved / plain).toFixed(2), `${down.toFixed(1)} s`, growth, cpu];
}

/** Deletes the volumes of earlier rows if the next one needs their room. */
async function hasRoom(hosts: Hosts, bytes: number): Promise<boolean> {
  const fits = (): boolean => {
    const { bavail, bsize } = statfsSync(hosts.folder);
    return bavail * bsize >= 2.5 * bytes;
  };
  for (const host of fits() ? [] : hosts.nodes.slice(1)) {
    const prune = ["docker", "-H", host.engineAddress, "volume", "prune", "--all", "--force"];
    await eventually("the disk is free again", MOVE_BOUND_MS, async () => {
      await host.runLong(MOVE_BOUND_MS, ...prune);
      return (await host.engine("volume", "ls", "--quiet")) === "";
    });
  }
  return fits();
}

const row = (cells: readonly string[]): void => console.log(`| ${cells.join(" | ")} |`);

function printSteps(hosts: Hosts): void {
  const lines = hosts.nodes.flatMap((host) => host.log().split("\n"));
  for (const line of lines.filter((one) => one.includes("volume")).sort()) console.log(line);
}

export const program = declare({
  needs: "debian",
  method: METHOD,
  options: {
    mb: wholes("the sizes of the volumes", [1_000, 10_000]),
    fileMb: whole("the size of their files", 10),
    smallFiles: whole("the files of another volume, which have 1 kB each", 100_000, 0),
    mbit: whole("limits what each host sends; 0 sets no limit", 0, 0),
    log: flag("prints the times of the steps"),
  },
  async run({ mb, fileMb, smallFiles, mbit, log }, run) {
    const shapes: readonly Shape[] = [
      { files: smallFiles, fileBytes: SMALL_FILE_BYTES },
      ...mb.map((size) => ({ files: Math.ceil(size / fileMb), fileBytes: fileMb * MB })),
    ].filter(({ files }) => files > 0);
    const note = log ? run.note : () => {};
    const hosts = run.keep(await startHosts({ count: 3 }));
    if (log) run.atEnd(() => printSteps(hosts));
    hosts.image();
    await hosts.init();
    const limit = `tc qdisc add dev eth0 root tbf rate ${mbit}mbit burst 1mb latency 50ms`;
    if (mbit > 0) for (const host of hosts.nodes) await host.runOk("sh", "-c", limit);
    const usage = ["growth of memory in MiB: source, manager, target", "their CPU seconds"];
    row(["volume", "plain rsync", "move", "ratio", "downtime", ...usage]);
    row(Array(7).fill("---"));
    for (const [at, shape] of shapes.entries()) {
      const bytes = shape.files * shape.fileBytes;
      const title = `${bytes / MB} MB in ${shape.files} files`;
      if (await hasRoom(hosts, bytes))
        row([title, ...(await measure(hosts, shape, `volume${at}`, note))]);
      else row([title, "left out: the disk is too small"]);
    }
  },
});
