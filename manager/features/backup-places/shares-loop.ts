/** The leader's duty: it asks the volumes' homes which folders of backups are mounted shares. */

import {
  BACKUP_FOLDERS,
  type FolderOrder,
} from "../../../shared/features/backup-places/folders-topic.ts";
import { asksForBackups } from "../../../shared/features/volume-backups/backup-secrets.ts";
import {
  hashOf,
  placeHash,
  repositoryName,
} from "../../../shared/features/volume-backups/repository.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import type { Change, ReadTx } from "../../store/types.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import { lastBackupOf } from "../../volumes/last-backup.ts";
import { secretsOfService } from "../../volumes/repository-access.ts";
import { jobsOf } from "../volume-backups/jobs.ts";
import { folderOf, placeOf, placeText } from "../volume-backups/place.ts";
import { type Shares, shareKey } from "./exposed.ts";

/** Takes the last known shares, which stand for a node that has not reported yet. */
export const BACKUP_SHARES: DutyView<(known: Shares) => Shares> = { name: "backup-shares" };

interface Folder {
  readonly share: string;
  readonly nodeId: NodeId;
  readonly order: FolderOrder;
  /** Changes with the order, because a node ignores a change under the same key. */
  readonly key: string;
}

export function followShares(ports: ActingPorts, signal: AbortSignal): void {
  const topic = ports.topics.open(BACKUP_FOLDERS, () => {});
  let folders: readonly Folder[] | undefined;
  runDuty(ports, signal, {
    apply: changesFolders,
    plan: foldersOf,
    execute: async (planned) => {
      folders = planned;
      const byNode = new Map<NodeId, Map<string, FolderOrder>>();
      for (const { nodeId, key, order } of planned)
        cached(byNode, nodeId, () => new Map()).set(key, order);
      topic.order(byNode);
      return null;
    },
    failure: "cannot ask the nodes about the folders of backups yet",
  });
  const sharesOf = (known: Shares): Shares =>
    folders?.flatMap(({ share, nodeId, key }) =>
      (topic.reportsOf(nodeId)?.get(key)?.isShare ?? known.includes(share)) ? share : [],
    ) ?? known;
  ports.views.publish(BACKUP_SHARES, sharesOf, signal);
}

function changesFolders(change: Change): boolean {
  if (change.table === "service")
    return [change.before, change.after].some((one) => one && asksForBackups(one.spec));
  if (change.table === "volumeHome") return change.after?.used === true;
  // A volume that binds a folder has no home, and its series names its node.
  if (change.table === "volumeBackup") {
    const [before, after] = [change.before?.last, change.after?.last];
    return !change.before || before?.series !== after?.series || before?.place !== after?.place;
  }
  return change.table === "secret" || change.table === "clusterBackup";
}

function foldersOf(tx: ReadTx): readonly Folder[] {
  const folders = new Map<string, { nodeId: NodeId; path: string; repositories: string[] }>();
  for (const { service, homes } of jobsOf(tx)) {
    const secrets = secretsOfService(tx, service);
    const text = placeText(tx, secrets);
    const path = folderOf(text);
    if (path === undefined) continue;
    for (const home of homes) {
      const { id, nodeId } = home;
      const share = shareKey(nodeId, placeHash(text));
      const { repositories } = cached(folders, share, () => ({ nodeId, path, repositories: [] }));
      if (lastBackupOf(home, tx.get("volumeBackup", id))?.place === placeOf(tx, secrets))
        repositories.push(repositoryName(id, secrets.team));
    }
  }
  return [...folders].map(([share, { nodeId, ...order }]) => {
    return { share, nodeId, order, key: hashOf(JSON.stringify(order)) };
  });
}
