/** Says why a task failed, and what to do about that. */

import { startLimitText } from "../../../../shared/domain/labels/start-timeout.ts";
import { wasUnhealthy } from "../../../../shared/domain/task-reasons/reason.ts";
import { followedBy } from "../../../../shared/domain/task-reasons/words-table.ts";
import type { NextStep } from "../../../../shared/domain/verdict/problem.ts";
import { type AdvisedCommand, type CommandLine, sh } from "../../../../shared/util/command-line.ts";
import { formatRoundedDuration } from "../../../../shared/util/duration.ts";
import { specRevisionId } from "../../../../shared/util/ids.ts";
import { formatBytes } from "../../../../shared/util/size.ts";
import { reasonText } from "../../../checks/wording.ts";
import { stackOf } from "../../stacks/members.ts";
import { cannotStart } from "./start-errors.ts";
import type { Failure } from "./streak.ts";
import type { ServiceScene, Trouble } from "./trouble.ts";

type FailureCause = Omit<Trouble, "sinceMs">;

export function causeOf(scene: ServiceScene, failure: Failure): FailureCause {
  const { taskId, nodeId, specVersion, exitCode, reason, state } = failure;
  const exit = reason?.kind === "exit" ? reason : undefined;
  const isOutOfMemory = exit?.cause === "out-of-memory";
  const hasRun = state === "complete" || (exit !== undefined && exit.detail === undefined);
  if (!hasRun && failure.upMs === undefined) {
    return { ...cannotStart(scene, failure), nodeId, specVersion };
  }
  // Skep stops an unhealthy task, so its exit code says nothing.
  const hasExited = exitCode !== undefined && !wasUnhealthy(reason);
  return {
    kind: "crash-loop",
    ...(isOutOfMemory ? outOfMemory(scene) : endOfRun(scene, failure)),
    nodeId,
    specVersion,
    witness: taskId,
    evidence: {
      task: taskId,
      ...(hasExited && { exitCode }),
      ...(isOutOfMemory && { outOfMemory: true }),
    },
  };
}

export function readLogs<Text extends string>(
  { name }: ServiceScene,
  text: Text,
): AdvisedCommand & { readonly text: Text } {
  return { text, command: sh`skep service logs --tail 100 ${name}` };
}

type Explanation = Omit<FailureCause, "kind">;

/** The next deploy of a stack undoes a change of one of its services. */
function update({ service }: ServiceScene, text: string, command: CommandLine): NextStep {
  const lasting = stackOf(service) === undefined ? "" : " Change it in the stack's file too.";
  return { text: text + lasting, command };
}

function outOfMemory(scene: ServiceScene): Explanation {
  const { service } = scene;
  const says = ["runs out of memory"] as const;
  const limit = service.spec.TaskTemplate?.Resources?.Limits?.MemoryBytes;
  if (!limit) {
    const cause = "The kernel kills its process because the node is out of memory.";
    return { says, cause, next: { text: "See what uses the memory.", command: sh`skep top` } };
  }
  const doubled = Math.ceil((2 * limit) / 2 ** 20);
  return {
    says,
    cause: `The kernel kills its process: it is out of memory at its limit of ${formatBytes(limit)}.`,
    next: update(
      scene,
      "Raise its memory limit, or find out why it needs more.",
      sh`skep service update --limit-memory ${doubled}M ${scene.name}`,
    ),
  };
}

/** A task that waits for its port or its health check is not up, however long its process runs. */
function whenOf(upMs: number | undefined): string {
  if (upMs === undefined) return "during its start";
  return upMs < 1_500 ? "right after its start" : `after about ${formatRoundedDuration(upMs)}`;
}

function neverHealthyText({ tx, service }: ServiceScene, { specVersion }: Failure): string {
  const { spec } = tx.get("specRevision", specRevisionId(service.id, specVersion)) ?? service;
  const text = "Its health check never passes, so its task is stopped.";
  return followedBy(text, " ", startLimitText(spec) ?? "");
}

function endOfRun(scene: ServiceScene, failure: Failure): Explanation {
  const { err, reason, exitCode, upMs, state } = failure;
  if (wasUnhealthy(reason)) {
    return {
      says: ["fails its health check"],
      cause:
        upMs === undefined
          ? neverHealthyText(scene, failure)
          : `Its health check fails after about ${formatRoundedDuration(upMs)}, so its task is stopped.`,
      next: readLogs(scene, "Read the health check's output and the log."),
    };
  }
  const when = whenOf(upMs);
  if (state === "complete") {
    return {
      says: ["keeps restarting"],
      cause: `Its process exits with code 0 ${when}, and its restart policy starts it again.`,
      next: update(
        scene,
        "Keep its process in the foreground. If it should run only once, change the policy.",
        sh`skep service update --restart-condition on-failure ${scene.name}`,
      ),
    };
  }
  return {
    sharedKey: `exit ${exitCode}`,
    needsSameOutput: true,
    says: ["keeps crashing", "keep crashing"],
    cause:
      reason?.kind === "exit" && reason.detail === undefined
        ? `Its process exits with code ${exitCode} ${when}.`
        : `Its task fails ${when}: ${reasonText(err || "no reason given")}`,
    next: readLogs(scene, "Read its log."),
  };
}
