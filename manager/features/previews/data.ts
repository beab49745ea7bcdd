/** Chooses the snapshots that a preview starts on, and restores them before it has any service. */
import type {
  GoodBackup,
  MovedVolume,
  Node,
  PreviewVolume,
  Service,
  VolumeMove,
} from "../../../shared/domain/objects.ts";
import { isLasting } from "../../../shared/domain/volumes/image-volumes.ts";
import { mountsOf, targetOf } from "../../../shared/domain/volumes/kept-mounts.ts";
import { nameInPreview } from "../../../shared/features/previews/names.ts";
import {
  asksForBackups,
  BACKUP_LABEL_NAME,
  needsNoBackup,
} from "../../../shared/features/volume-backups/backup-secrets.ts";
import { shortSnapshotId } from "../../../shared/features/volume-backups/backups-topic.ts";
import { formatMinute } from "../../../shared/util/clock.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { refuse } from "../../../shared/util/document.ts";
import { SchedulerView } from "../../scheduler/scheduler-view.ts";
import { newMeta } from "../../store/new-meta.ts";
import type { PreviewStack } from "../../store/previews.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { usualNameOf } from "../../volumes/lasting-mounts.ts";
import { newClaim } from "../../volumes/owner.ts";
import { accessOf, secretsOfService } from "../../volumes/repository-access.ts";
import { isUnderWay } from "../../volumes/under-way.ts";
import { unfilledVolumes } from "../access/writes/preview-rules.ts";
import { membersOf, nameOf, stackOf } from "../stacks/members.ts";
import { volumeOfMount } from "../volume-backups/jobs.ts";
import { settingsOf } from "../volume-backups/labels.ts";
import { isInFolder } from "../volume-backups/place.ts";
import { beginMove, type MoveContext } from "../volume-moves/begin.ts";
import { sharersOf } from "../volume-moves/group.ts";
import { chooseTarget } from "../volume-moves/target.ts";

export interface VolumePlan {
  readonly volumes: readonly PreviewVolume[];
  readonly notes: readonly string[];
  /** Says why a preview needs `--empty`. */
  readonly problem?: string;
}

interface Snapshot {
  readonly backup: GoodBackup;
  /** Its labels name the repository. */
  readonly service: Service;
}

interface Restore extends PreviewVolume {
  readonly snapshot: NonNullable<MovedVolume["snapshot"]>;
}

function snapshotOf(tx: ReadTx, parent: string, volume: string): Snapshot | undefined {
  const { last: backup, serviceId } = tx.get("volumeBackup", volume) ?? {};
  const service = serviceId && tx.get("service", serviceId);
  if (!service || stackOf(service) !== parent || backup === undefined) return undefined;
  const isOfPresentData = backup.series === tx.get("volumeHome", volume)?.series;
  return isOfPresentData && wasStill(tx, backup, service) ? { backup, service } : undefined;
}

/**
 * Only a backup during which no task wrote is sure to have files that fit each other. That of a
 * stopped service or of unchanged files needs no pause, so the labels of that time count too.
 */
function wasStill(tx: ReadTx, { pausedMs, takenMs }: GoodBackup, service: Service): boolean {
  const [then = service] = tx
    .by("specRevision", "service", service.id)
    .filter(({ meta }) => meta.createdMs <= takenMs)
    .sort((a, b) => b.specVersion - a.specVersion);
  return pausedMs > 0 || (settingsOf(then.spec)?.pauseMs ?? 0) > 0;
}

function lackText(parent: string, volumes: readonly string[]): string {
  const backUp = sh`skep volume backup --stack ${parent}`;
  return (
    `there is no paused snapshot of ${volumes.join(", ")} for a preview to start on. Give the ` +
    `service the label ${BACKUP_LABEL_NAME}, with a pause, and run \`${backUp}\`. Or start without data, with --empty`
  );
}

/** Pairs the volumes that the parent writes with the names that they have in this preview. */
export function planVolumes(tx: ReadTx, parent: string, stack: string): VolumePlan {
  const services = membersOf(tx, "service", parent);
  if (services.length === 0) {
    const problem = `${parent} has no services. Deploy it first, or start without data, with --empty`;
    return { volumes: [], notes: [], problem };
  }
  const written = services.flatMap((service) =>
    mountsOf(service.spec).flatMap((mount) => {
      const volume = volumeOfMount(service, mount, 1);
      if (!volume?.writes || volume.folder) return [];
      const name = isLasting(mount)
        ? usualNameOf({ Name: nameInPreview(parent, stack, nameOf(service)) }, targetOf(mount))
        : nameInPreview(parent, stack, volume.name);
      return { name, source: volume.name, spec: service.spec };
    }),
  );
  const bySource = [...Map.groupBy(written, ({ source }) => source)].map(([source, uses]) => ({
    source,
    name: uses[0]?.name ?? "",
    snapshot: snapshotOf(tx, parent, source),
    specs: uses.map(({ spec }) => spec),
  }));
  const volumes = bySource.flatMap(({ name, source, snapshot }) =>
    snapshot ? { name, source } : [],
  );
  // Beside a database with backups, a cache without any is no reason to refuse.
  const missed = bySource.filter(
    ({ snapshot, specs }) =>
      snapshot === undefined &&
      (specs.some(asksForBackups) || (volumes.length === 0 && !specs.some(needsNoBackup))),
  );
  const notes = bySource.map(({ name, source, snapshot }) => {
    if (snapshot === undefined) return `${name} starts empty, because ${source} has no backups`;
    const { snapshot: id, takenMs } = snapshot.backup;
    return `${name} starts on snapshot ${shortSnapshotId(id)} of ${source}, from ${formatMinute(takenMs)}`;
  });
  const sources = missed.map(({ source }) => source);
  return { volumes, notes, ...(sources.length > 0 && { problem: lackText(parent, sources) }) };
}

export function claimSnapshotVolumes(tx: WriteTx, { owner, preview }: PreviewStack): void {
  for (const { name } of preview.volumes)
    tx.create("ownedVolume", { id: name, meta: newMeta(), owner, ...newClaim() });
}

/** Refuses a volume without a snapshot. A faulty secret refuses the request too, instead of failing the move. */
export function planRestore(tx: ReadTx, parent: string, { name, source }: PreviewVolume): Restore {
  const { backup, service } =
    snapshotOf(tx, parent, source) ?? refuse("", lackText(parent, [source]), "FAILED_PRECONDITION");
  const secrets = secretsOfService(tx, service);
  accessOf(tx, secrets, source);
  const { snapshot: id, takenMs, bytes } = backup;
  return { name, source, snapshot: { id, takenMs, bytes, secrets, fromVolume: source } };
}

/** Begins the restores that are missing, and returns all that are under way. */
export function ensureRestores(
  tx: WriteTx,
  stack: PreviewStack,
  context: MoveContext,
): readonly VolumeMove[] {
  const { parent } = stack.preview;
  const movesOf = ({ name }: PreviewVolume): readonly VolumeMove[] =>
    tx.by("volumeMove", "volume", name).filter(isUnderWay);
  const unfilled = unfilledVolumes(tx, stack);
  const wanted = unfilled
    .filter((volume) => movesOf(volume).length === 0)
    .map((volume) => planRestore(tx, parent, volume));
  // The volumes of one task have one home, and need one in the preview too.
  for (const [homeId, group] of Map.groupBy(
    wanted,
    (one) => tx.get("volumeHome", one.source)?.nodeId,
  )) {
    const home = homeId && tx.get("node", homeId);
    const isOnlyThere = group.some(({ snapshot }) => isInFolder(tx, snapshot.secrets));
    const sources = group.map(({ source }) => source);
    const target =
      (isOnlyThere ? undefined : bestNode(tx, sources, context)) ?? (home || undefined);
    const given = new Map(group.map(({ name, snapshot }) => [name, { snapshot }]));
    beginMove(tx, { name: group[0]?.name ?? "", target, cause: "restore", given }, context);
  }
  return [...new Set(unfilled.flatMap(movesOf))];
}

/** The preview has no services yet, so the parent's stand in with their constraints. */
function bestNode(tx: ReadTx, sources: readonly string[], { now }: MoveContext): Node | undefined {
  const view = SchedulerView.of(tx, now);
  return chooseTarget(tx, view, sharersOf(view.volumes, sources), () => true).node;
}
