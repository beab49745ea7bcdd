/** Finds replicas whose last task has ended, and that get no other for now. */

import type { Task } from "../../../../shared/domain/objects.ts";
import { rangeOf } from "../../../../shared/domain/specs/replica-range.ts";
import { isTerminal } from "../../../../shared/domain/task-state.ts";
import { KILLED } from "../../../../shared/domain/tasks/interrupted.ts";
import { describeGap, type Gap } from "../../../../shared/domain/verdict/replicas.ts";
import { isConnectedTo } from "../../../../shared/domain/verdict/role.ts";
import { isShort } from "../../../../shared/domain/verdict/verdict.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import type { TaskId } from "../../../../shared/util/ids.ts";
import { counted, sentence } from "../../../checks/wording.ts";
import { isJob, mayHaveDoneTheWork, restartRulesOf } from "../../../orchestrator/policy.ts";
import { nodesIn } from "../verdicts/verdicts.ts";
import { causeOf, readLogs } from "./failure-cause.ts";
import { failureOf, upMsOf } from "./streak.ts";
import type { ServiceScene, Trouble } from "./trouble.ts";

/** A script may create a service to run one command, and remove it soon after the end. */
const ONE_SHOT_MS = 120_000;
/** A process that has run this long is no one-off command, unless its service says so. */
const SERVER_MS = 600_000;

function tasksOf({ tx }: ServiceScene, gaps: readonly Gap[]): readonly Task[] {
  return gaps.flatMap(({ task }) => tx.get("task", task.id as TaskId) ?? []);
}

/** A command's container was gone before its node saw the exit code. */
export function unseenExitTrouble(scene: ServiceScene): Trouble | undefined {
  const { tx, service, name, facts, replicas, verdicts } = scene;
  const gaps = isShort(replicas) ? replicas.gaps.filter(({ kind }) => kind === "abandoned") : [];
  if (gaps.length === 0) return undefined;
  const rules = restartRulesOf(service.spec, verdicts.isAwaited(tx, service));
  const task = tasksOf(scene, gaps).find((one) => mayHaveDoneTheWork(one, rules));
  if (task === undefined) return undefined;
  return {
    kind: isJob(facts.mode) ? "failed-job" : "missing-replicas",
    says: ["has ended, and its result is unknown"],
    cause:
      "Its container was removed, as by `docker system prune`, before its node saw the exit code. " +
      "It may have done its work, so it is not restarted.",
    sinceMs: task.meta.updatedMs,
    needsAction: true,
    next: {
      text: "Check whether the work is done. If it isn't, or a second run does no harm, start it again.",
      command: sh`skep service restart ${name}`,
    },
    evidence: { task: task.id },
    nodeId: task.nodeId,
  };
}

/** A task has failed or was stopped, and the restart policy allows no other. */
export function givenUpTrouble(scene: ServiceScene): Trouble | undefined {
  const { service, name, facts, replicas, tally } = scene;
  const { condition, maxAttempts } = restartRulesOf(service.spec);
  if (!isShort(replicas) || (condition !== "none" && maxAttempts === 0)) return undefined;
  const abandoned = replicas.gaps.filter(({ kind }) => kind === "abandoned");
  const task = tasksOf(scene, abandoned).find(
    ({ status, nodeId }) => isTerminal(status.state) || tally.down.has(nodeId),
  );
  if (task === undefined) return undefined;
  const failure = failureOf(task, service.spec);
  const { sharedKey: _, ...cause } =
    failure.err === ""
      ? { sharedKey: "", cause: "Its task was stopped, as by a drain of its node." }
      : causeOf(scene, failure);
  const allowed = condition === "none" ? "no restart" : `only ${counted(maxAttempts, "restart")}`;
  const what = failure.err === "" ? "was stopped" : "has failed";
  return {
    ...cause,
    kind: isJob(facts.mode) ? "failed-job" : "missing-replicas",
    says: [isJob(facts.mode) ? what : `${what} and is not restarted`],
    cause: `${cause.cause} Its restart policy allows ${allowed}.`,
    sinceMs: failure.atMs,
    needsAction: true,
    next: {
      text: "Fix the cause, then start it again.",
      command: sh`skep service restart ${name}`,
    },
  };
}

/** A server has exited with 0. A Compose file's service without ports may be one too. */
export function endedTrouble(scene: ServiceScene): Trouble | undefined {
  const { tx, service, name, facts, replicas, verdicts } = scene;
  const { condition } = restartRulesOf(service.spec);
  if (isJob(facts.mode) || facts.heldBy !== undefined || verdicts.isAwaited(tx, service))
    return undefined;
  const hasServed = (task: Task): boolean =>
    task.status.message === KILLED || (condition !== "none" && (upMsOf(task) ?? 0) >= SERVER_MS);
  const gaps = isShort(replicas) ? replicas.gaps.filter(({ kind }) => kind === "ended") : [];
  const ended = tasksOf(scene, gaps);
  const done = replicas.idle.filter(({ kind }) => kind === "done");
  const served = [...ended, ...tasksOf(scene, done)].find(hasServed);
  const task = served ?? ended[0];
  if (task === undefined) return undefined;
  const wasStopped = task.status.message === KILLED;
  const isServer = wasStopped || isConnectedTo(service.spec);
  const isSuspect = isServer || served !== undefined;
  if (!isSuspect && !scene.hasLasted("missing-replicas", service.id, ONE_SHOT_MS, task.id))
    return undefined;
  const how = wasStopped ? "Somebody stopped its container. " : "";
  const restart = sh`skep service restart ${name}`;
  const ifOnce =
    facts.role === "command"
      ? 'give it `restart: "no"` in its file'
      : "remove the service, or make it a job";
  return {
    kind: "missing-replicas",
    says: ["has ended and is not restarted"],
    cause: `${how}Its process exited with code 0, and its restart policy is ${condition}.`,
    sinceMs: task.meta.updatedMs,
    needsAction: true,
    isMild: !isServer,
    // A command that runs a second time can harm data.
    next: isServer
      ? { text: "Start it again.", command: restart }
      : {
          ...readLogs(
            scene,
            `Read its log. If it is a server, run \`${restart}\`. If it was to run once, ${ifOnce}.`,
          ),
          alternatives: [
            readLogs(scene, `Read its log. If it was to run once, ${ifOnce}.`),
            { text: "If it is a server, start it again.", command: restart },
          ],
        },
    evidence: { task: task.id, exitCode: 0 },
    witness: task.id,
    nodeId: task.nodeId,
  };
}

/**
 * An idle service goes to zero replicas whether its task works or not, so its sleep proves nothing.
 * Call it in every pass.
 */
export function failedWakeTrouble(scene: ServiceScene): Trouble | undefined {
  const { tx, service, tasks, replicas } = scene;
  const { specVersion, scale, spec } = service;
  // A new service has no scale until its count first changes.
  if (scale === undefined ? rangeOf(spec) === undefined : scale.isPinned) {
    tasks.wake = undefined;
    return undefined;
  }
  if (replicas.wanted > 0) {
    const [gap] = replicas.ready > 0 ? [] : replicas.gaps;
    // A single crash may come just before the sleep of a service that has served well.
    const hasRun = replicas.ready > 0 || tasks.wake?.reason === "";
    const reason = hasRun ? "" : gap && describeGap(gap, nodesIn(tx));
    tasks.wake = reason === undefined ? tasks.wake : { specVersion, reason };
    return undefined;
  }
  const { wake } = tasks;
  tasks.wake = wake?.specVersion === specVersion && wake.reason !== "" ? wake : undefined;
  const isInherited = scene.hasStalled(
    service.id,
    Number.POSITIVE_INFINITY,
    `asleep ${specVersion}`,
  );
  if (tasks.wake === undefined && (wake !== undefined || !isInherited)) return undefined;
  return {
    kind: "missing-replicas",
    says: ["went to sleep before it was ready"],
    cause: sentence(tasks.wake?.reason ?? "its last task did not become ready"),
    sinceMs: scale?.sinceMs ?? service.meta.updatedMs,
    next: readLogs(scene, "Read its log. The problem ends with the next deploy or wake-up."),
  };
}
