/** Finds a drill of the backups that has failed. */

import { sh } from "../../../../shared/util/command-line.ts";
import type { Finding, Scene } from "../../../checks/finding.ts";
import { newFinding } from "../../../checks/finding.ts";
import { printedIn, reasonText, sentence } from "../../../checks/wording.ts";
import { drillOf } from "./plan-drill.ts";

export function drillFindings({ tx }: Scene): readonly Finding[] {
  const { error, endedMs = 0 } = drillOf(tx)?.last ?? {};
  if (error === undefined) return [];
  return [
    newFinding({
      key: "failed-drill",
      aliases: ["drill"],
      kind: "failed-backup",
      severity: "warning",
      title: "The drill of the backups has failed",
      cause: sentence(reasonText(error)),
      startedMs: endedMs,
      evidence: printedIn(error),
      consequences: [{ text: "A recovery from these backups may fail too" }],
      next: {
        text: "`skep backup drill --last` shows all that it found. Fix the cause, then drill again.",
        command: sh`skep backup drill`,
      },
    }),
  ];
}
