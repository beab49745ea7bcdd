/** Finds the backups of the cluster that fail: in its repository, or on a manager's own disk. */

import { onSkepd } from "../../../shared/domain/advice.ts";
import { NOT_TRIED } from "../../../shared/features/cluster-backups/local-backups-topic.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { type Finding, newFinding, nodeSubject, type Scene } from "../../checks/finding.ts";
import { reasonText } from "../../checks/wording.ts";
import type { DutyView } from "../../topics/duty-views.ts";
import type { LeaderTopic } from "../../topics/leader-topic.ts";
import { runFindings } from "../volume-backups/problems.ts";
import { CLUSTER_BACKUPS_VIEW } from "./backups-loop.ts";
import { backupOf } from "./record.ts";

export const LOCAL_BACKUPS: DutyView<LeaderTopic<object, { readonly error: string }>> = {
  name: "local-backups",
};

/** A manager tries once a minute. */
const FAILING_MS = 150_000;
const NO_NEWS = "The last known try failed, and the manager has not reported another one yet.";

export function clusterBackupFindings(scene: Scene): readonly Finding[] {
  const record = backupOf(scene.tx);
  return record ? runFindings(scene, [record], scene.views.read(CLUSTER_BACKUPS_VIEW)) : [];
}

export function localBackupFindings(scene: Scene): readonly Finding[] {
  const topic = scene.views.read(LOCAL_BACKUPS);
  if (topic === undefined) return [];
  return scene.tx.by("node", "role", "manager").flatMap((node): readonly Finding[] => {
    const [key, reports] = [`local-backup ${node.id}`, topic.reportsOf(node.id)];
    const error = reports === undefined ? NOT_TRIED : reports.get("error")?.error;
    if (error === undefined || node.status.state === "down") return [];
    // A manager that has not tried keeps a problem open, and begins none.
    const hasLasted =
      error === NOT_TRIED
        ? scene.hasLasted("failed-backup", key, Number.POSITIVE_INFINITY, "not tried")
        : scene.hasLasted("failed-backup", key, FAILING_MS);
    if (!hasLasted) return [];
    const subject = nodeSubject(node);
    const finding = newFinding({
      key,
      kind: "failed-backup",
      explainedBy: ["failing-disk"],
      severity: "warning",
      title: `The local backups of ${subject.name} fail`,
      cause: error === NOT_TRIED ? NO_NEWS : `The last try failed: ${reasonText(error)}`,
      startedMs: scene.now - FAILING_MS,
      consequences: [{ text: "The backups on that manager lack the latest changes" }],
      next: {
        text: `Fix the cause on ${subject.name}. The manager tries again every minute.`,
        ...onSkepd(subject, sh`skep backup ls`),
      },
      nodes: [subject],
    });
    return [finding];
  });
}
