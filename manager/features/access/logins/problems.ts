/** Finds the logins that wait for root. */

import { sh } from "../../../../shared/util/command-line.ts";
import type { Finding, Scene } from "../../../checks/finding.ts";
import { newFinding } from "../../../checks/finding.ts";
import { namesOf } from "../../../checks/wording.ts";
import { theCluster } from "../../../store/the-cluster.ts";

export function waitingLoginFindings({ tx, now }: Scene): readonly Finding[] {
  const { uiTokens = [], succession } = theCluster(tx) ?? {};
  const all = [...tx.all("access"), ...uiTokens];
  const names = all.filter((one) => one.waits && one.expiresMs > now).map(({ name }) => name);
  if (names.length === 0) return [];
  const finding = newFinding({
    key: "waiting-logins",
    kind: "waiting-logins",
    severity: "warning",
    title: "Logins are refused until root confirms them",
    cause: `The cluster has gone back to an older state, which lacks any later removal or change of ${namesOf(names)}.`,
    startedMs: succession?.atMs ?? now,
    needsAction: true,
    next: {
      text: "Remove those that should be gone with `skep access rm`. Then confirm the others, as root on a manager or over ssh.",
      command: sh`skep access confirm`,
      runsOn: { kind: "manager-root" },
    },
  });
  return [finding];
}
