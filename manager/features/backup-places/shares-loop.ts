/** The leader's duty: it asks the volumes' homes which folders of backups are mounted shares. */

import {
  BACKUP_FOLDERS,
  type FolderOrder,
} from "../../../shared/features/backup-places/folders-topic.ts";
import { asksForBackups } from "../../../shared/features/volume-backups/backup-secrets.ts";
import { placeHash } from "../../../shared/features/volume-backups/repository.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import type { ActingPorts } from "../../api/feature.ts";
import { runDuty } from "../../store/duty.ts";
import type { Change, ReadTx } from "../../store/types.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import { secretsOfService } from "../../volumes/repository-access.ts";
import { jobsOf } from "../volume-backups/jobs.ts";
import { folderOf, placeText } from "../volume-backups/place.ts";
import { type Shares, shareKey } from "./exposed.ts";

/** Takes the last known shares, which stand for a node that has not reported yet. */
export const BACKUP_SHARES: DutyView<(known: Shares) => Shares> = { name: "backup-shares" };

type Orders = ReadonlyMap<NodeId, ReadonlyMap<string, FolderOrder>>;

export function followShares(ports: ActingPorts, signal: AbortSignal): void {
  const topic = ports.topics.open(BACKUP_FOLDERS, () => {});
  let orders: Orders | undefined;
  runDuty(ports, signal, {
    apply: changesFolders,
    plan: ordersOf,
    execute: async (planned) => {
      orders = planned;
      topic.order(planned);
      return null;
    },
    failure: "cannot ask the nodes about the folders of backups yet",
  });
  const sharesOf = (known: Shares): Shares => {
    if (orders === undefined) return known;
    return [...orders].flatMap(([nodeId, rows]) =>
      [...rows.keys()].flatMap((hash) => {
        const key = shareKey(nodeId, hash);
        return (topic.reportsOf(nodeId)?.get(hash)?.isShare ?? known.includes(key)) ? key : [];
      }),
    );
  };
  ports.views.publish(BACKUP_SHARES, sharesOf, signal);
}

function changesFolders(change: Change): boolean {
  if (change.table === "service")
    return [change.before, change.after].some((one) => one && asksForBackups(one.spec));
  if (change.table === "volumeHome") return change.after?.used === true;
  // A volume that binds a folder has no home, and its series names its node.
  if (change.table === "volumeBackup")
    return change.kind === "create" || change.before.last?.series !== change.after?.last?.series;
  return change.table === "secret" || change.table === "clusterBackup";
}

function ordersOf(tx: ReadTx): Orders {
  const orders = new Map<NodeId, Map<string, FolderOrder>>();
  for (const { service, homes } of jobsOf(tx)) {
    const text = placeText(tx, secretsOfService(tx, service));
    const path = folderOf(text);
    if (path === undefined) continue;
    for (const { nodeId } of homes)
      cached(orders, nodeId, () => new Map()).set(placeHash(text), { path });
  }
  return orders;
}
