/** Chooses the snapshot of a restore. */

import type {
  SnapshotList,
  SnapshotReport,
} from "../../../shared/features/volume-backups/backup-report.ts";
import {
  hasOnlyDump,
  shortSnapshotId,
} from "../../../shared/features/volume-backups/backups-topic.ts";
import { formatMinute, type Instant } from "../../../shared/util/clock.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { parseDurationWithDays } from "../../../shared/util/duration.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { formatAgo, usageError } from "../../base/units.ts";

const DATE = /^(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d(?::\d\d(?:\.\d+)?)?) ?(Z|UTC|[+-]\d\d:?\d\d)?)?$/;

/** Stricter than `parseInstant`, because a time that is misread restores other data without a word. */
export function parseAt(text: string, flag: string, now: Instant = Date.now()): Instant {
  const ago = parseDurationWithDays(text);
  if (ago !== undefined) return Math.max(0, Math.round(now - ago));
  const [, day = "", time = "00:00", zone = ""] = DATE.exec(text) ?? [];
  // JavaScript reads 31 February as a day of March.
  const isDay = new Date(day).toJSON()?.startsWith(day);
  const seconds = /^\d{10}(\.\d+)?$/.test(text) ? Number(text) : Number.NaN;
  const ms = isDay ? Date.parse(`${day}T${time}${zone.replace("UTC", "Z")}`) : seconds * 1000;
  // The list of snapshots cuts the fraction off each time, so a second counts to its end.
  if (ms >= 0 && ms <= now) return Math.round(ms) + (/^..:..:..$/.test(time) ? 999 : 0);
  const forms = "a time like 2026-03-02T04:00 (local; add Z for UTC), or a duration ago like 2d";
  throw usageError(flag, text, ms > now ? `a time before now, ${formatMinute(now)}` : forms);
}

/** Refuses an empty list of the snapshots until that time. */
export function requireSnapshotUntil(volume: string, list: SnapshotList, untilMs: number): void {
  if (list.Snapshots?.length) return;
  const why = list.Warning ?? `\`${sh`skep volume snapshots ${volume}`}\` lists them`;
  const problem = `${volume} has no snapshot from ${formatMinute(untilMs)} or earlier`;
  throw new CliError(EXIT.notFound, escapedLine(`${problem}; ${why}`));
}

/** Says what a person must know before tasks start on the snapshot. `isRisky`: only its dump is reliable. */
export function doubtOf(
  volume: string,
  { ID, How }: SnapshotReport,
  { ReliesOnDump = false }: SnapshotList,
): { readonly text: string; readonly isRisky: boolean } | undefined {
  const subject = `snapshot ${shortSnapshotId(ID)} of ${volume}`;
  const torn = "paused no task, so its files may be inconsistent";
  if (!hasOnlyDump(How, ReliesOnDump))
    return How === "live" ? { text: `${subject} ${torn}`, isRisky: false } : undefined;
  const command = sh`skep volume extract ${volume} PATH --snapshot ${shortSnapshotId(ID)}`;
  const remedy = `get it with \`${command}\`, and load it into a new database`;
  const text = `${subject} ${How === undefined ? "probably " : ""}${torn}. Only the dump of skep.backup.command is reliable: ${remedy}`;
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
  const listing = sh`skep volume snapshots ${volume}`;
  if (newest === undefined) {
    const which = wanted === undefined || wanted === "latest" ? "" : ` ${wanted}`;
    const why = Warning ?? (which === "" ? "its repository is empty" : `\`${listing}\` lists them`);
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
