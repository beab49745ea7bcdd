/** Decides whether a deploy that has failed may take itself back, with nobody there to look. */

import type { OwnDeploy } from "../../../shared/domain/api/stack.ts";
import { refuse } from "../../../shared/util/document.ts";
import { hasBegun } from "../../orchestrator/attempts.ts";
import { isChange, laterCommands } from "./order.ts";
import type { StackWrite } from "./outcome.ts";
import { versionBefore } from "./rollback-target.ts";
import { attemptsOf } from "./service-writes.ts";
import type { StackHistory } from "./versions.ts";

export function checkUndo(write: StackWrite, history: StackHistory, own: OwnDeploy): void {
  const obstacle = obstacleOf(write, history, own);
  if (obstacle !== undefined) refuse("", obstacle, "FAILED_PRECONDITION");
}

function obstacleOf(
  write: StackWrite,
  history: StackHistory,
  { Version, Began }: OwnDeploy,
): string | undefined {
  const { stack } = write;
  const deployed = history.versions[history.stored - 1];
  // The history tells whether the undo would go against a change of single objects.
  if (deployed?.version !== Version || !laterCommands(write, Began).every(isChange))
    return `another command has deployed or rolled back ${stack} since`;
  // Such a version may have served for months.
  if (deployed.meta.versionIndex <= Began.Index) return "this deploy has made no new version";
  const target = versionBefore(history);
  if (target === undefined || history.stored === 1) return `${stack} has no earlier version`;
  if (target === deployed) return `another command has changed ${stack} since`;
  const step = attemptsOf(write).tasks.find(hasBegun);
  return step && `${step.serviceName} still runs`;
}
