/** Carries out one order for a backup: the command, the passes, the pause and the pruning. */

import type { SizeDrop } from "../../../shared/domain/objects.ts";
import { hideValues } from "../../../shared/domain/specs/quoted-values.ts";
import type {
  BackupReport,
  Snapshot,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import { untilAborted } from "../../../shared/node/until-aborted.ts";
import { bounded } from "../../../shared/node/with-timeout.ts";
import { ClusterError, messageOf } from "../../../shared/util/errors.ts";
import type { CapabilityNode } from "../../capability/capability.ts";
import { imageVolumeWarnings } from "./image-volumes-driver.ts";
import { type CopyJob, copyLive, copyStill } from "./passes-driver.ts";
import { type BackupHost, VolumeBackup } from "./volume-backup-driver.ts";

export interface BackupJob extends CopyJob {
  readonly host: BackupHost & Pick<CapabilityNode, "runtime" | "worker">;
}

const COMMAND_LIMIT_MS = 6 * 3_600_000;
const NO_PIPEFAIL =
  "a part of the pipeline in skep.backup.command may have failed unnoticed, because the task has " +
  "neither bash nor an sh with pipefail. Write the dump to a file first, as in `pg_dump -f FILE && gzip -f FILE`";

/** Everything that can fail for a lasting reason is checked before a task notices the backup. */
export async function backUp(job: BackupJob, signal: AbortSignal): Promise<BackupReport> {
  const { host, order, onProgress } = job;
  onProgress({ state: "opening" });
  const backups: VolumeBackup[] = [];
  for (const volume of order.volumes) backups.push(await VolumeBackup.open(host, volume, signal));
  for (const backup of backups) await backup.warnOfMounts(backups, signal);
  const commandMs = host.clock.now();
  const warnings = await runCommand(job, signal);
  if (order.command) for (const backup of backups) await backup.findDumps(commandMs, signal);
  if (order.taskId) warnings.push(...(await imageVolumeWarnings(host, order.taskId, signal)));
  const current = order.skipsUnchanged ? await currentSnapshots(backups, signal) : undefined;
  if (current !== undefined && order.isScheduled) {
    warnings.push(...backups.flatMap((backup) => backup.warnings));
    warnings.push(...order.volumes.flatMap(({ name }) => host.saved.get(name)?.warning ?? []));
    return { state: "done", snapshots: current, drops: [], pausedMs: 0, ...messageFor(warnings) };
  }
  let pausedMs = 0;
  if (order.pauseMs > 0) pausedMs = await copyStill(job, backups, signal);
  else await copyLive(job, backups, signal);
  onProgress({ state: "pruning" });
  const snapshots: Snapshot[] = [];
  const drops: SizeDrop[] = [];
  const how = order.pauseMs > 0 ? "still" : order.command ? "dump" : "live";
  for (const backup of backups) {
    const { snapshot, drop } = await backup.finish(how, signal);
    snapshots.push(snapshot);
    if (drop !== undefined) drops.push(drop);
    warnings.push(...backup.warnings);
  }
  try {
    for (const backup of backups) await backup.prune(order, signal);
  } catch (error) {
    warnings.push(`old snapshots were not removed: ${messageOf(error)}`);
  }
  return { state: "done", snapshots, drops, pausedMs, ...messageFor(warnings) };
}

function messageFor(warnings: readonly string[]): Pick<BackupReport, "message"> {
  return warnings.length > 0 ? { message: warnings.join("; ") } : {};
}

/** Returns undefined if any volume may have changed, because a task's snapshots must be of one moment. */
async function currentSnapshots(
  backups: readonly VolumeBackup[],
  signal: AbortSignal,
): Promise<readonly Snapshot[] | undefined> {
  const snapshots: (Snapshot | undefined)[] = [];
  for (const backup of backups) snapshots.push(await backup.compare(signal));
  return snapshots.every((one) => one !== undefined) ? snapshots : undefined;
}

function tooLong(): ClusterError {
  const message = `the command of skep.backup.command has not ended within ${COMMAND_LIMIT_MS / 3_600_000} hours`;
  return new ClusterError("DEADLINE_EXCEEDED", message);
}

/** Resolves with warnings. */
async function runCommand(
  { host, order, onProgress }: BackupJob,
  signal: AbortSignal,
): Promise<string[]> {
  if (order.command === undefined) return [];
  onProgress({ state: "command" });
  const { worker, runtime, clock } = host;
  const { argv, probe, serviceId, slot } = order.command;
  const id = worker.running().find((one) => {
    const task = worker.described(one)?.task;
    return task?.serviceId === serviceId && task.slot === slot;
  });
  const exec = (Cmd: readonly string[]) =>
    bounded(clock, COMMAND_LIMIT_MS, signal, async (limit) => {
      const running = id && runtime.exec?.(id, { Cmd }, limit, host.onActive);
      // A command that hangs in the kernel does not end when it is killed.
      return running
        ? untilAborted(running, limit, () => (signal.aborted ? signal.reason : tooLong()))
        : undefined;
    });
  const isChecked = probe === undefined || (await exec(probe))?.exitCode === 0;
  const outcome = await exec(argv);
  signal.throwIfAborted();
  if (outcome?.exitCode === 0) return isChecked ? [] : [NO_PIPEFAIL];
  const output = hideValues(outcome?.output.trim() ?? "", (id && worker.described(id)?.spec) || {});
  const how = outcome
    ? `exited with ${outcome.exitCode}: ${output.slice(-400) || "no output"}`
    : "can't run, because the task does not";
  throw new ClusterError("FAILED_PRECONDITION", `the command of skep.backup.command ${how}`);
}
