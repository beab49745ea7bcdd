/** The warnings about backups that commands, events and the page have in common. */
import { titleOf } from "../../domain/volumes/folders.ts";
import { shellWord } from "../../util/plain-text.ts";
import { CLUSTER_REPOSITORY } from "./repository.ts";

/** Like "volume data", or "the cluster". */
export function backupTitle(name: string): string {
  return name === CLUSTER_REPOSITORY ? "the cluster" : titleOf(name);
}

/** Returns the command that backs up the volume, or the cluster, at once. */
export function backupCommand(name: string, ...flags: readonly string[]): string {
  if (name === CLUSTER_REPOSITORY) return ["skep backup now", ...flags].join(" ");
  return ["skep volume backup", ...flags, shellWord(name)].join(" ");
}

export function acceptCommand(change: "size" | "stop", name: string): string {
  return `skep volume backup --accept-${change} ${name}`;
}

/** @param drop as `dropText` returns it */
export function dropWarning(name: string, drop: string): string {
  return (
    `the backup of ${name} is far smaller than before: ${drop}. Old snapshots stay until the size ` +
    `recovers, or you accept it with \`${acceptCommand("size", name)}\``
  );
}

export function stopWarning(name: string, reason: string, hadBackup: boolean): string {
  const remedy = `If that is intended, say so with \`${acceptCommand("stop", name)}\``;
  return `${titleOf(name)} is ${hadBackup ? "no longer" : "not"} backed up, because ${reason}. ${remedy}`;
}

export function ownSourceText(name: string): string {
  return `--from: ${name} is also the target. Name another target, or leave out --from to restore it from its own snapshots`;
}
