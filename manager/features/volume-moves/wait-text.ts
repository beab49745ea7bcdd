/** Says in words what a move waits for. */

import type { MoveWait } from "../../../shared/features/volume-moves/move-report.ts";
import { putAwayReason } from "../../volumes/advice.ts";

export function waitText(wait: MoveWait): string {
  switch (wait.kind) {
    case "node-down":
      return `${wait.node} is down${wait.removal ? `; if it is gone for good: ${wait.removal}` : ""}`;
    case "pull":
      return `${wait.node} pulls ${wait.image}`;
    case "backup":
      return `waits for the backup of ${wait.volume}; \`skep volume backup --cancel ${wait.volume}\` ends it`;
    case "task-end":
      return `waits for the end of ${wait.slot}${wait.runsOnce ? ", which runs only once" : ""}`;
    case "task-start":
      return `${wait.slot}: ${wait.detail}`;
    case "container-end":
      return `waits for the end of a container on ${wait.node}`;
    case "outdated-copy":
      return putAwayReason(wait.node, wait.volume);
    case "order":
      return `${wait.node}: ${wait.detail}`;
  }
}
