/** Chooses the snapshot of a restore. */

import type {
  SnapshotList,
  SnapshotReport,
} from "../../../shared/features/volume-backups/backup-report.ts";
import {
  hasOnlyDump,
  shortSnapshotId,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import { formatMinute } from "../../../shared/util/clock.ts";
import { escapedLine, shellWord } from "../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { CliError, EXIT } from "../../exit.ts";
import { formatAgo } from "../../units.ts";

/** Returns the list as it was at that time. A node of 0.4.0 lists the later snapshots too. */
export function listUntil(volume: string, list: SnapshotList, untilMs: number): SnapshotList {
  const Snapshots = (list.Snapshots ?? []).filter(({ Time }) => Date.parse(Time) <= untilMs);
  const newest = Snapshots.at(-1);
  if (newest === undefined) {
    const why = list.Warning ?? `\`skep volume snapshots ${volume}\` lists them`;
    const problem = `${volume} has no snapshot from ${formatMinute(untilMs)} or earlier`;
    throw new CliError(EXIT.notFound, escapedLine(`${problem}; ${why}`));
  }
  const Drops = (list.Drops ?? []).filter(({ Before }) => Before.Time < newest.Time);
  return { ...list, Snapshots, Drops };
}

/** Says what a person must know before tasks start on the snapshot. `isRisky` asks for a yes. */
export function doubtOf(
  volume: string,
  { ID, How }: SnapshotReport,
  { ReliesOnDump = false }: SnapshotList,
): { readonly text: string; readonly isRisky: boolean } | undefined {
  const subject = `snapshot ${shortSnapshotId(ID)} of ${volume}`;
  const torn = "paused no task, so its files may not fit each other";
  if (!hasOnlyDump(How, ReliesOnDump))
    return How === "live" ? { text: `${subject} ${torn}`, isRisky: false } : undefined;
  const command = `skep volume extract ${shellWord(volume)} PATH --snapshot ${shortSnapshotId(ID)}`;
  const text =
    `${subject} ${How === undefined ? "probably " : ""}${torn}. Only the dump of skep.backup.command ` +
    `is reliable: get it with \`${command}\`, and load it into a new database`;
  return { text, isRisky: true };
}

/**
 * A service that has started without its data backs up its new, empty volume, and that snapshot is
 * then the newest. So the user must choose whenever the repository has several series, and
 * whenever the newest snapshot is far smaller than an earlier one.
 *
 * @param list has only the snapshots whose id begins with `wanted`, if that is an id
 */
export function chooseSnapshot(
  volume: string,
  { Snapshots = [], Drops = [], Warning }: SnapshotList,
  wanted: string | undefined,
  now: number,
): SnapshotReport {
  const newest = Snapshots.at(-1);
  const listing = `\`skep volume snapshots ${volume}\``;
  if (newest === undefined) {
    const which = wanted === undefined || wanted === "latest" ? "" : ` ${wanted}`;
    const why = Warning ?? (which === "" ? "its repository is empty" : `${listing} lists them`);
    throw new CliError(EXIT.notFound, `${volume} has no snapshot${which}; ${why}`);
  }
  if (wanted === "latest") return newest;
  const isId = wanted !== undefined;
  const choices = new Map(Snapshots.map((one) => [isId ? one.ID : one.Series, one]));
  const drops = isId ? [] : Drops;
  if (choices.size === 1 && drops.length === 0) return newest;
  const offered = [...drops.map(({ Before }) => Before), ...choices.values()];
  const lines = [...new Map(offered.map((one) => [one.ID, one])).values()].map(
    ({ ID, Time, Bytes }) =>
      `\n  --snapshot ${isId ? ID : shortSnapshotId(ID)}   ${formatAgo(Time, now)}, ${formatBytes(Bytes)}`,
  );
  const several = isId
    ? `several snapshots of ${volume} begin with ${wanted}`
    : `the repository has the backups of ${choices.size} volumes that were named ${volume}. These are the newest of each`;
  const problem = [
    ...drops.map(({ Message }) => `the backups of ${volume} have shrunk: ${escapedLine(Message)}`),
    ...(choices.size > 1 ? [several] : []),
  ].join("; ");
  throw new CliError(EXIT.failed, `${problem}; choose one:${lines.join("")}`);
}
