/** Says which of a node's data may be given up: by their services' label, or by `--abandon-data`. */

import type { Command } from "commander";
import type { ApiService } from "../../../../shared/domain/api/api-types.ts";
import { needsNoBackup } from "../../../../shared/features/volume-backups/backup-secrets.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { type ClusterFacts, mountsOf, usersOf } from "./facts.ts";
import type { LeftData } from "./left-data.ts";

export type IsAbandoned = (data: LeftData) => boolean;

/** The names are arguments, because a flag with an optional value would take a node's name for one. */
export function withAbandonFlag(command: Command, help: string): Command {
  return command
    .argument("[volumes...]", "With --abandon-data: give up only these volumes and paths")
    .option("--abandon-data", help);
}

export function parseAbandoned(hasFlag: boolean, names: readonly string[]): IsAbandoned {
  if (!hasFlag && names.length > 0) {
    const extra = escapedLine(`too many arguments: ${names.join(" ")}`);
    throw new CliError(EXIT.usage, `${extra}. Names of volumes need --abandon-data`);
  }
  return ({ name = "" }) => hasFlag && (names.length === 0 || names.includes(name));
}

/** Data need no flag if each service that writes them says that they need no backup. */
export function excuseNeedless(facts: ClusterFacts, all: readonly LeftData[]): readonly LeftData[] {
  return all.map((data) => {
    const writers = data.isOnlyCopy && data.name ? writersOf(facts, data.name) : [];
    return writers.length > 0 && writers.every(mayLoseData) ? { ...data, isOnlyCopy: false } : data;
  });
}

/** The other replicas stand in for the backup of a replicated volume, so its last copy still counts. */
function mayLoseData({ Spec }: ApiService): boolean {
  return needsNoBackup(Spec) && Spec.Labels?.["skep.volume.replicated"] !== "on";
}

function writersOf(facts: ClusterFacts, name: string): readonly ApiService[] {
  const users = usersOf(facts, [name]);
  return facts.services.filter((service) => {
    const mounts = mountsOf(facts, service).filter(({ Source }) => Source === name);
    // A template's mount has another name than its volume.
    return mounts.length > 0 ? mounts.some(({ ReadOnly }) => !ReadOnly) : users.includes(service);
  });
}
