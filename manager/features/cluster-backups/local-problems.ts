/** Finds the managers whose local backups keep failing. */

import { onSkepd } from "../../../shared/domain/advice.ts";
import { NOT_TRIED } from "../../../shared/features/cluster-backups/local-backups-topic.ts";
import { sh } from "../../../shared/util/command-line.ts";
import type { NodeId } from "../../../shared/util/ids.ts";
import { type Finding, nodeSubject, type Scene } from "../../checks/finding.ts";
import { reasonText } from "../../checks/wording.ts";
import type { DutyView } from "../../topics/duty-views.ts";

/** Returns the error that the node reports. */
export const LOCAL_BACKUP_ERRORS: DutyView<(nodeId: NodeId) => string | undefined> = {
  name: "local-backup-errors",
};

/** A manager tries once a minute. */
const FAILING_MS = 150_000;
const NO_NEWS = "The last known try failed, and the manager has not reported another one yet.";

export function localBackupFindings(scene: Scene): readonly Finding[] {
  const errorOf = scene.views.read(LOCAL_BACKUP_ERRORS);
  return scene.tx.by("node", "role", "manager").flatMap((node): readonly Finding[] => {
    const [key, error] = [`local-backup ${node.id}`, errorOf?.(node.id)];
    if (error === undefined || node.status.state === "down") return [];
    // A manager that has not tried keeps a problem open, and begins none.
    const hasLasted =
      error === NOT_TRIED
        ? scene.hasLasted("failed-backup", key, Number.POSITIVE_INFINITY, "not tried")
        : scene.hasLasted("failed-backup", key, FAILING_MS);
    if (!hasLasted) return [];
    const subject = nodeSubject(node);
    const finding: Finding = {
      key,
      aliases: [key],
      kind: "failed-backup",
      explainedBy: ["failing-disk"],
      severity: "warning",
      title: `The local backups of ${subject.name} fail`,
      cause: error === NOT_TRIED ? NO_NEWS : `The last try failed: ${reasonText(error)}`,
      startedMs: scene.now - FAILING_MS,
      evidence: {},
      consequences: [{ text: "The backups on that manager lack the latest changes" }],
      next: {
        text: `Fix the cause on ${subject.name}. The manager tries again every minute.`,
        ...onSkepd(subject, sh`skep backup ls`),
      },
      services: [],
      nodes: [subject],
    };
    return [finding];
  });
}
