/** Finds the volumes that are restored together, and the backup that each would get. */

import type {
  BackupSecrets,
  GoodBackup,
  Node,
  Service,
  VolumeBackup,
  VolumeHome,
  VolumeMove,
} from "../../../shared/domain/objects.ts";
import { parseFolderName } from "../../../shared/domain/volumes/folders.ts";
import type { ReadTx } from "../../store/types.ts";
import { binds } from "../../volumes/home.ts";
import { isBorrower, restoresOnLoss } from "../../volumes/policy.ts";
import { secretsOfService } from "../../volumes/repository-access.ts";
import type { VolumeView } from "../../volumes/volume-view.ts";
import { placeOf } from "../volume-backups/place.ts";
import { groupOf, type Sharer } from "../volume-moves/group.ts";

export interface GuardedVolume {
  readonly home: VolumeHome;
  readonly record: VolumeBackup | undefined;
  readonly secrets: BackupSecrets;
  /** Undefined unless it has the volume's present data, was still, and is where the secrets lead. */
  readonly backup: GoodBackup | undefined;
}

/** Volumes of one home that tasks mount together. At least one of their services has the label. */
export interface GuardedGroup {
  /** Ordered by name. The first one names the group. */
  readonly volumes: readonly [GuardedVolume, ...GuardedVolume[]];
  readonly sharers: readonly Sharer[];
  /** Without one-off runs and steps, which have no labels of their own. */
  readonly services: readonly Service[];
  /** The folders that the tasks need on the same node. */
  readonly folders: readonly VolumeHome[];
  /** Undefined if the home's node was removed. */
  readonly node: Node | undefined;
  readonly moves: readonly VolumeMove[];
}

export function namesIn({ volumes }: GuardedGroup): readonly string[] {
  return volumes.map(({ home }) => home.id);
}

export function guardedGroups(tx: ReadTx, view: VolumeView): readonly GuardedGroup[] {
  const groups: GuardedGroup[] = [];
  const grouped = new Set<string>();
  for (const name of [...view.homes.keys()].sort()) {
    const group = grouped.has(name) ? undefined : guardedGroupOf(tx, view, name);
    if (group === undefined) continue;
    groups.push(group);
    for (const one of namesIn(group)) grouped.add(one);
  }
  return groups;
}

export function guardedGroupOf(
  tx: ReadTx,
  view: VolumeView,
  name: string,
): GuardedGroup | undefined {
  const first = view.homes.get(name);
  if (!binds(first) || !first.used || parseFolderName(name) !== undefined) return undefined;
  if (!view.usersOf(name).some(({ service }) => restoresOnLoss(service.spec))) return undefined;
  const { homes, sharers, folders } = groupOf(view, first);
  const [head, ...rest] = homes
    .filter(({ used }) => used)
    .sort((a, b) => (a.id < b.id ? -1 : 1))
    .map((home) => guardedVolume(tx, home));
  if (head === undefined) return undefined;
  const services = new Set(sharers.map(({ service }) => service));
  return {
    volumes: [head, ...rest],
    sharers,
    services: [...services].filter(({ spec }) => !isBorrower(spec)),
    folders,
    node: view.nodeOf(first.nodeId),
    moves: [...new Set(homes.flatMap(({ id }) => view.movesOf(id)))],
  };
}

function guardedVolume(tx: ReadTx, home: VolumeHome): GuardedVolume {
  const record = tx.get("volumeBackup", home.id);
  const service = record?.serviceId && tx.get("service", record.serviceId);
  const secrets = service ? secretsOfService(tx, service) : {};
  const last = record?.last;
  const isUsable =
    last?.stillRun !== undefined &&
    last.series === home.series &&
    last.place === placeOf(tx, secrets);
  return { home, record, secrets, backup: isUsable ? last : undefined };
}
