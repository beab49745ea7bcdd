/** Finds the running tasks that a change of a mount's owner or mode has locked out. */

import { onSystem } from "../../../../shared/domain/advice.ts";
import type { Service } from "../../../../shared/domain/objects.ts";
import type { Notice } from "../../../../shared/domain/verdict/problem.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { Finding, Scene } from "../../../checks/finding.ts";
import { newFinding } from "../../../checks/finding.ts";
import { byService, type Reported, reportsIn, subjectsOf } from "./changed-storage.ts";

type Locked = Extract<Reported, { owner: number }>;

export function lostAccessFindings(scene: Scene): readonly Finding[] {
  return byService(lockedIn(scene, "no-access"), (first, all) => {
    const { service, node, source } = first;
    const key = keyOf(service);
    return newFinding({
      key,
      aliases: [key],
      kind: "waiting-volume",
      severity: "critical",
      title: `${service.spec.Name} can no longer open its files on ${node.name}`,
      cause: causeOf(first),
      startedMs: scene.now,
      next: {
        text: `On ${node.name}, give it and its files the earlier owner and mode again. If the change is right, restart the service.`,
        ...onSystem(node, sh`ls -lan ${source}`),
      },
      ...subjectsOf(service, all),
    });
  });
}

/** True while the service's problem is open. */
export function wasLockedOut({ hasLasted }: Scene, service: Service): boolean {
  return hasLasted("waiting-volume", keyOf(service), Number.POSITIVE_INFINITY);
}

function keyOf({ id }: Service): string {
  return `lost-access ${id}`;
}

/**
 * The task may never have needed to write there.
 * @notice unwritable-mount After a `chown` or `chmod`, a task can't write to one of its mounts.
 */
export function lostAccessNotices(scene: Scene): readonly Notice[] {
  return byService(lockedIn(scene, "no-write"), (first, all) => ({
    kind: "unwritable-mount",
    text: `${first.service.spec.Name} on ${first.node.name} can no longer write one of its mounts. ${causeOf(first)}`,
    ...subjectsOf(first.service, all),
  }));
}

function lockedIn(scene: Scene, change: Locked["change"]): readonly Locked[] {
  return reportsIn(scene).filter((one): one is Locked => one.change === change);
}

function causeOf({ source, owner, mode }: Locked): string {
  return `The owner or the mode of ${source} has changed. It had the task's user ${owner} as its owner, and the mode ${mode.toString(8)}.`;
}
