/** The warnings about backups that commands, events and the page have in common. */

import { titleOf } from "../../domain/volumes/folders.ts";
import { type CommandLine, sh } from "../../util/command-line.ts";
import { CLUSTER_REPOSITORY } from "./repository.ts";

/** Like "volume data", or "the cluster". */
export function backupTitle(name: string): string {
  return name === CLUSTER_REPOSITORY ? "the cluster" : titleOf(name);
}

/** Returns the command that backs up the volume, or the cluster, at once. */
export function backupCommand(name: string, flag?: "cancel" | "new-repository"): CommandLine {
  const [cancels, begins] = [flag === "cancel", flag === "new-repository"];
  return name === CLUSTER_REPOSITORY
    ? sh`skep backup now --cancel${cancels} --new-repository${begins}`
    : sh`skep volume backup --cancel${cancels} --new-repository${begins} ${name}`;
}

export function acceptCommand(change: "size" | "stop", name: string): CommandLine {
  return sh`skep volume backup --accept-size${change === "size"} --accept-stop${change === "stop"} ${name}`;
}

/** @param drop as `dropText` returns it */
export function dropWarning(name: string, drop: string): string {
  const accept = acceptCommand("size", name);
  const remedy = `Old snapshots stay until the size recovers, or you accept it with \`${accept}\``;
  return `the backup of ${name} is far smaller than before: ${drop}. ${remedy}`;
}

export function stopWarning(name: string, reason: string, hadBackup: boolean): string {
  const remedy = `If that is intended, say so with \`${acceptCommand("stop", name)}\``;
  return `${titleOf(name)} is ${hadBackup ? "no longer" : "not"} backed up, because ${reason}. ${remedy}`;
}

export function ownSourceText(name: string): string {
  return `--from: ${name} is also the target. Name another target, or leave out --from to restore it from its own snapshots`;
}
