/** Says which node keeps the mirror of which volume, and tells of the volumes that have none. */

import type { Notice } from "../../../shared/domain/verdict/problem.ts";
import {
  type MissingMirror,
  mirrorKey,
} from "../../../shared/features/volume-backups/mirrors-topic.ts";
import { cached } from "../../../shared/util/cached.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { nodeSubject, ownedBy, type Scene, serviceSubject } from "../../checks/finding.ts";
import { namesOf, reasonText } from "../../checks/wording.ts";
import { ownerOfVolume } from "../../store/owners.ts";
import type { ReadTx } from "../../store/types.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import type { LeaderTopic } from "../../topics/leader-topic.ts";
import { type BackupJob, jobsOf, nodeOf } from "./jobs.ts";

export const MIRRORS_VIEW: DutyView<Pick<LeaderTopic<object, MissingMirror>, "reportsOf">> = {
  name: "volume-mirrors",
};

/** Only a backup with a pause needs a mirror. */
export function mirrorOrders(
  tx: ReadTx,
  jobs: readonly BackupJob[],
): ReadonlyMap<NodeId, ReadonlyMap<string, object>> {
  const byNode = new Map<NodeId, Map<string, object>>();
  for (const job of jobs) {
    const node = nodeOf(tx, job);
    if (node === undefined || job.settings.pauseMs === 0) continue;
    const rows = cached(byNode, node.id, () => new Map());
    for (const { id } of job.homes) rows.set(mirrorKey(id), {});
  }
  return byNode;
}

/** @notice no-mirror A backup has no local mirror, so tasks stay paused during the upload. */
export function mirrorNotices({ tx, views }: Scene): readonly Notice[] {
  const mirrors = views.read(MIRRORS_VIEW);
  if (![...tx.all("node")].some(({ id }) => mirrors?.reportsOf(id)?.size)) return [];
  // A node may lie, so its reports count only for its own jobs.
  return jobsOf(tx).flatMap((job) => {
    const node = nodeOf(tx, job);
    const names = job.homes.map(({ id }) => id);
    const report =
      node && names.map((name) => mirrors?.reportsOf(node.id)?.get(mirrorKey(name))).find(Boolean);
    if (node === undefined || report === undefined) return [];
    const [service, host] = [serviceSubject(job.service), nodeSubject(node)];
    return {
      kind: "no-mirror",
      text:
        `Slow storage can prolong the pauses of ${service.name}, because the backups of ${namesOf(names)} have no local mirror. ` +
        `On ${host.name}: ${reasonText(report.reason)}`,
      services: [service],
      nodes: [host],
      ...ownedBy([job.service.owner, ...names.map((name) => ownerOfVolume(tx, name))]),
    };
  });
}
