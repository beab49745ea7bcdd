/** Chooses the snapshots that a recovery or a drill restores. Pure. */
import { SKEP_VERSION } from "../../../../shared/domain/version.ts";
import type { InventoryVolume } from "../../../../shared/features/cluster-backups/inventory.ts";
import { LAYOUT_VERSION } from "../../../../shared/features/cluster-backups/layout.ts";
import {
  hasOnlyDump,
  type Snapshot,
  shortSnapshotId,
} from "../../../../shared/features/volume-backups/backups-topic.ts";
import {
  dropText,
  type MeasuredSnapshot,
  openDrop,
} from "../../../../shared/features/volume-backups/size-drop.ts";
import { formatMinute } from "../../../../shared/util/clock.ts";
import { refuse } from "../../../../shared/util/document.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import type { ClusterSnapshot } from "../snapshots.ts";

const MAX_OFFERED = 5;
/** The clocks of two machines may differ by this much. */
const CLOCK_SLACK_MS = 3_600_000;

const deny = (why: string): never => refuse("", why, "FAILED_PRECONDITION");

/** A clock that was ahead has made it, so it may be much older than the others. */
export function isFromFuture({ takenMs }: Snapshot, now: number): boolean {
  return takenMs > now + CLOCK_SLACK_MS;
}

function offer(backups: readonly ClusterSnapshot[], namesOrigin = false): string {
  const each = backups.slice(-MAX_OFFERED).map(({ id, takenMs, bytes, clusterId, series }) => {
    const origin = series === clusterId ? "the original cluster" : "a restored cluster";
    const facts = `${namesOrigin ? origin : `cluster ${clusterId}`}, ${formatMinute(takenMs)}, ${formatBytes(bytes)}`;
    return `--snapshot ${shortSnapshotId(id)} (${facts})`;
  });
  return each.toReversed().join(", ");
}

/** The words that follow the refusal of a backup. */
export function earlierBackups(all: readonly ClusterSnapshot[], refused: ClusterSnapshot): string {
  const earlier = all.filter(
    ({ clusterId, takenMs }) => clusterId === refused.clusterId && takenMs < refused.takenMs,
  );
  return earlier.length === 0 ? "" : `. To try an earlier backup: ${offer(earlier)}`;
}

/**
 * After a disaster, somebody may have set up an empty cluster with the same repository. Its backup
 * is then the newest, so the user must choose among clusters. So too if a restored copy of the
 * cluster ran beside it, as after a rehearsal.
 *
 * @param all oldest first
 * @param damage what restic has said of snapshots that it can't read
 */
export function chooseBackup(
  all: readonly ClusterSnapshot[],
  wanted: string | undefined,
  damage: string | undefined,
  now: number,
): ClusterSnapshot {
  if (wanted === undefined && damage !== undefined) {
    const others = all.length === 0 ? "" : `. It may be the newest. To use another: ${offer(all)}`;
    deny(`the repository is damaged: a snapshot can't be read (${damage})${others}`);
  }
  if (all.length === 0) deny("the repository has no backup of a cluster");
  const matching = all.filter(({ id }) => id.startsWith(wanted ?? ""));
  const choices = new Map(matching.map((one) => [wanted ? one.id : one.clusterId, one]));
  const [chosen, second] = choices.values();
  if (chosen === undefined)
    return deny(`the repository has no backup ${wanted}. The newest are ${offer(all)}`);
  if (second === undefined) return wanted ? chosen : requireUndisputed(all, chosen, now);
  const problem = wanted
    ? `several backups begin with ${wanted}`
    : `the repository has the backups of ${choices.size} clusters`;
  return deny(`${problem}. Choose one: ${offer([...choices.values()])}`);
}

function requireUndisputed(
  all: readonly ClusterSnapshot[],
  newest: ClusterSnapshot,
  now: number,
): ClusterSnapshot {
  if (isFromFuture(newest, now)) {
    const past = all.findLast((one) => !isFromFuture(one, now)) ?? [];
    deny(
      `the newest backup is dated in the future. Check this machine's clock, or choose one: ${offer([past, newest].flat())}`,
    );
  }
  const sinceMs = all.find(({ series }) => series === newest.series)?.takenMs ?? 0;
  const rivals = new Map(
    all.filter(({ takenMs }) => takenMs >= sinceMs).map((one) => [one.series, one]),
  );
  if (rivals.size === 1) return newest;
  return deny(
    `a restored copy of the cluster has made backups beside it. Choose one: ${offer([...rivals.values()], true)}`,
  );
}

/** A fresh machine can get any version, and an older Skep may lack what the services rely on. */
export function refuseNewer({
  skepVersion,
  layout,
}: Pick<ClusterSnapshot, "skepVersion" | "layout">): void {
  const release = (version: string): number => {
    const [major = 0, minor = 0] = version.split(".").map(Number);
    return major * 1_000 + minor;
  };
  if (layout <= LAYOUT_VERSION && !(release(skepVersion) > release(SKEP_VERSION))) return;
  const versions = `Skep ${skepVersion} made it, and this machine has ${SKEP_VERSION}`;
  deny(`the backup is of a newer version: ${versions}. Install that version or a later one`);
}

export interface VolumeChoice {
  /** The newest snapshot of the volume's own data, or the one that a person has named. */
  readonly snapshot?: Snapshot;
  /** Set if a recovery must ask before it takes that one. */
  readonly choices?: readonly Snapshot[];
  readonly note?: string;
  /** True if the repository is not as the backups have left it, or has a wrong time. */
  readonly isFaulty?: boolean;
}

export function dumpStateOf(
  { dump }: Pick<InventoryVolume, "dump">,
  snapshot: Snapshot | undefined,
): InventoryVolume["dump"] {
  if (dump === "restored") return dump;
  return hasOnlyDump(snapshot?.how, dump === "saved") ? "saved" : undefined;
}

export interface VolumeFacts {
  /** When the state was backed up. */
  readonly backupMs: number;
  readonly now: number;
  /** The beginning of the id that a person has named. */
  readonly wanted?: string | undefined;
  /** What restic has said of snapshots that it can't read. */
  readonly damage?: string | undefined;
}

/**
 * Snapshots of another series belong to an earlier volume of the name, to a later one, or to one
 * that started without the data. Wherever the newest snapshot may not be the best, a person
 * chooses.
 *
 * @param all oldest first
 */
export function chooseForVolume(
  { series, last, acceptedSnapshot }: Pick<InventoryVolume, "series" | "last" | "acceptedSnapshot">,
  all: readonly MeasuredSnapshot[],
  { backupMs, now, wanted, damage }: VolumeFacts,
): VolumeChoice {
  if (wanted !== undefined) {
    const [snapshot, second] = all.filter(({ id }) => id.startsWith(wanted));
    if (snapshot !== undefined && second === undefined) return { snapshot };
    return {
      note: `${second ? "several snapshots begin" : "no snapshot begins"} with ${wanted}`,
      isFaulty: true,
    };
  }
  const future = all.findLast((one) => isFromFuture(one, now));
  const history = all.filter((one) => !isFromFuture(one, now));
  // Data that had no backup at the time of the state have the first series that began later.
  const isLater = (one: Snapshot): boolean =>
    history.every((other) => other.series !== one.series || other.takenMs > backupMs);
  const ownSeries = series ?? history.find(isLater)?.series;
  const own = history.filter((one) => one.series === ownSeries);
  // After a restore of an older snapshot, the later ones hold the data that it has replaced.
  const known =
    own.findLast(({ takenMs }) => takenMs > (last?.endedMs ?? -1)) ??
    all.find(({ id }) => id === last?.snapshot);
  const snapshot = known ?? own.at(-1);
  const other = history.findLast(
    (one) => one.series !== ownSeries && one.takenMs > (snapshot?.takenMs ?? 0),
  );
  const drop = snapshot && openDrop(history, snapshot.series, acceptedSnapshot);
  const before = history.find(
    ({ id }) => drop?.snapshot === snapshot?.id && id === drop?.beforeSnapshot,
  );
  const faults = [
    damage !== undefined && `a snapshot is damaged, and may be the newest (${damage})`,
    last &&
      !known &&
      `its last backup, ${shortSnapshotId(last.snapshot)}, is gone from the repository`,
    future &&
      `snapshot ${shortSnapshotId(future.id)} is dated ${formatMinute(future.takenMs)}, in the future`,
  ].filter(Boolean);
  const doubts = [
    ...faults,
    drop && before && `its backups have shrunk: ${dropText(drop)}`,
    other && `the later snapshot ${shortSnapshotId(other.id)} is of another volume of this name`,
  ].filter(Boolean);
  if (doubts.length === 0) return snapshot ? { snapshot } : {};
  const choices = [...new Set([snapshot, before, other, future])].filter(
    (one) => one !== undefined,
  );
  return {
    ...(snapshot && { snapshot }),
    choices,
    note: doubts.join("; "),
    ...(faults.length > 0 && { isFaulty: true }),
  };
}

/**
 * Chooses for a volume whose repository has changed since the last backup that the state knows.
 *
 * @param former from the repository of that backup
 * @param present from the repository that its service names now
 */
export function chooseRepository<Choice extends VolumeChoice>(
  former: Choice | undefined,
  present: Choice,
  wanted: string | undefined,
): Choice {
  if (former === undefined) return present;
  if (wanted !== undefined) return present.snapshot === undefined ? former : present;
  const timeOf = ({ snapshot }: Choice): number => snapshot?.takenMs ?? 0;
  const newer = timeOf(present) > timeOf(former) ? present : former;
  if (present.note === undefined) return newer;
  const offered = [present, former].flatMap(({ choices, snapshot }) => choices ?? snapshot ?? []);
  const note = `it has a new repository, which may have later snapshots: ${present.note}`;
  return { ...newer, choices: offered, note, ...(present.isFaulty && { isFaulty: true }) };
}
