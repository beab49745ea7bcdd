/** Chooses the snapshot of a restore. */

import type {
  SnapshotList,
  SnapshotReport,
} from "../../../shared/features/volume-backups/backup-report.ts";
import { shortSnapshotId } from "../../../shared/features/volume-backups/backups-topic.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { CliError, EXIT } from "../../exit.ts";
import { formatAgo } from "../../units.ts";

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
