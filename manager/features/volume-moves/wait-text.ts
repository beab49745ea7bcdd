/** Says in words what a move waits for. */

import { putAwayReason } from "../../../shared/domain/task-reasons/volumes.ts";
import { waitsForEndOf } from "../../../shared/domain/task-reasons/words-table.ts";
import type { MoveWait } from "../../../shared/features/volume-moves/move-report.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { waitsForTurnOf } from "../../orchestrator/turns.ts";

export function waitText(wait: MoveWait): string {
  switch (wait.kind) {
    case "node-down":
      return `${wait.node} is down`;
    case "pull":
      return `${wait.node} pulls ${wait.image}`;
    case "backup":
      return `waits for the backup of ${wait.volume}; \`${sh`skep volume backup --cancel ${wait.volume}`}\` ends it`;
    case "task-end":
      return `${waitsForEndOf(wait.slot)}${wait.runsOnce ? ", which runs only once" : ""}`;
    case "turn":
      return waitsForTurnOf(wait.slot);
    case "task-start":
      return `${wait.slot}: ${wait.detail}`;
    case "container-end":
      return waitsForEndOf(`a container on ${wait.node}`);
    case "outdated-copy":
      return putAwayReason(wait.node, wait.volume);
    case "order":
      return `${wait.node}: ${wait.detail}`;
  }
}
