/** Finds receivers of notifications that fail, because no message can tell them of that. */

import { sh } from "../../../shared/util/command-line.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import type { Finding, Scene } from "../../checks/finding.ts";
import { newFinding } from "../../checks/finding.ts";
import { reasonText } from "../../checks/wording.ts";

const FAILED_ATTEMPTS = 5;

export function receiverFindings({ tx, now }: Scene): readonly Finding[] {
  const failing = [...tx.all("receiver")].filter(
    ({ outbox }) => outbox.failures >= FAILED_ATTEMPTS,
  );
  return failing.map(({ id, name, outbox: { failed } }) =>
    newFinding({
      key: `notifications ${id}`,
      kind: "notifications",
      severity: "warning",
      title: `Notifications don't reach ${plainLine(name)}`,
      cause: `The last attempts failed: ${reasonText(failed?.reason ?? "no reason given")}`,
      startedMs: failed?.atMs ?? now,
      next: {
        text: "Fix the receiver, then test it.",
        command: sh`skep notify test ${name}`,
      },
    }),
  );
}
