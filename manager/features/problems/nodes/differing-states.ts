/** Finds managers whose states differ, by their last comparison. */

import { sh } from "../../../../shared/util/command-line.ts";
import type { Finding, Scene } from "../../../checks/finding.ts";
import { newFinding } from "../../../checks/finding.ts";
import { counted } from "../../../checks/wording.ts";
import type { LastComparison } from "../../../consistency/messages.ts";
import type { DutyView } from "../../../topics/duty-views.ts";

export const LAST_COMPARISON: DutyView<() => LastComparison | undefined> = {
  name: "last-comparison",
};

const KIND = "differing-states";

export function differingStateFindings(scene: Scene): readonly Finding[] {
  const last = scene.views.read(LAST_COMPARISON)?.();
  const count = last?.report.differenceCount ?? 0;
  // Only a comparison of all managers ends the problem, since the one that differs may be away.
  const isUnknown = last === undefined || last.report.skipped.length > 0;
  const differs = count > 0 || (isUnknown && scene.hasLasted(KIND, KIND, Number.POSITIVE_INFINITY));
  if (!differs) return [];
  const finding = newFinding({
    key: KIND,
    kind: KIND,
    severity: "warning",
    title: "The managers' states differ",
    cause:
      count > 0
        ? `Their last comparison found a difference in ${counted(count, "object")}.`
        : "They differed, and not all of them have been compared since.",
    startedMs: last?.atMs ?? scene.now,
    consequences: [{ text: "A new leader may undo changes" }],
    next: {
      text: "See which manager is right, and run `skep raft repair --from` with its name.",
      command: sh`skep raft check`,
    },
  });
  return [finding];
}
