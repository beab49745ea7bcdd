/** Puts a service's load and the last decision about its count into words. */

import type { Service } from "../../../shared/domain/objects.ts";
import {
  type Range,
  type SignalName,
  wantedReplicas,
} from "../../../shared/domain/specs/replica-range.ts";
import { isStopped, stoppedText } from "../../../shared/domain/specs/stopped.ts";
import type { ScaleReport, SignalState } from "../../../shared/features/autoscale/scale-report.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { formatMebibytes } from "../../../shared/util/size.ts";
import { timestamp } from "../../api/json.ts";
import type { ReadTx } from "../../store/types.ts";
import { queueHint } from "./queue-hint.ts";
import { runningTasks } from "./reporter.ts";
import { type Decision, type Reading, type Situation, wishOf } from "./rule.ts";
import type { ScaledService } from "./scaled-service.ts";
import { whyNotSeveral } from "./writes.ts";

const short = (value: number): number =>
  value < 100 ? Number(value.toPrecision(3)) : Math.round(value);

/** Each row says the load of all tasks, and the target of one. */
const WORDS: Readonly<Record<SignalName, (total: number, target: number) => [string, string]>> = {
  cpu: (total, target) => [`${short(total)} cores in use`, `${short(target)}`],
  memory: (total, target) => [`${formatMebibytes(total)} in use`, formatMebibytes(target)],
  requests: (total, target) => [`${total} open`, `${target}`],
  redis: (total, target) => [`a backlog of ${total}`, `${target}`],
  promql: (total, target) => [`a result of ${short(total)}`, `${target}`],
};

function loadText({ signal, total, target, uncounted = 0, isActive, problem }: Reading): string {
  if (total === undefined) return problem ?? "no task runs";
  const [load, each] = WORDS[signal](total, target);
  const activity =
    signal === "redis" ? "a set that all queues share has a job" : "a client is active";
  const parts = [
    total === 0 && isActive ? activity : load,
    Number.isFinite(target) ? `target ${each} a task` : "any request keeps one task",
    ...(problem ? [problem] : uncounted > 0 ? [`${uncounted} starting and not counted`] : []),
  ];
  return parts.join(", ");
}

/** Says why the count changes. */
export function reasonOf({ decisive }: Decision): string {
  if (decisive === undefined) return "the count was outside the range";
  return `${decisive.signal}: ${loadText(decisive)}`;
}

function signalState(reading: Reading, replicas: number): SignalState {
  const { signal: Name, target, total, problem } = reading;
  const Wish = wishOf(reading, replicas);
  return {
    Name,
    ...(Number.isFinite(target) && { Target: target }),
    ...(total !== undefined && { Total: total }),
    ...(Wish !== undefined && { Wish }),
    ...(problem !== undefined && { Problem: problem }),
    Text: loadText(reading),
  };
}

function verdictOf(
  name: string,
  { now, range, running }: Situation,
  { replicas, wish, obstacle }: Decision,
): readonly [state: string, sentence: string] {
  const asks = `The load asks for ${wish}`;
  switch (obstacle?.kind) {
    case undefined:
      if (replicas === 0) return ["asleep", "The service has no work, and starts when some comes."];
      if (wish === undefined) return ["no task", "No task runs, so the load is unknown."];
      return running === 0
        ? ["no task", "The count fits the load, but no task runs."]
        : ["steady", "The count fits the load."];
    case "pinned": {
      const unpin = sh`skep autoscale unpin ${name}`;
      return ["pinned", `A user has pinned the count. To follow the load: ${unpin}`];
    }
    case "maximum":
      return ["at maximum", `${asks}, but the maximum is ${range.max}. Raise it in skep.scale.`];
    case "minimum":
      return ["at minimum", `The load needs less than the minimum of ${range.min}.`];
    case "confirming":
      return ["rising", `${asks}. The count follows if that lasts for a moment.`];
    case "no-task":
      return ["no task", `${asks}, but the count does not rise until a task runs.`];
    case "starting":
      return ["starting", `${asks}, but the count does not fall until the task has started.`];
    case "maybe-starting":
      return ["starting", `${asks}, but a busy task may still be starting, so another one stays.`];
    case "no-room":
      return ["no room", `A task has no node, so the count does not rise: ${obstacle.text}.`];
    case "update":
      return ["updating", `${asks}, but the count does not fall until the update has ended.`];
    case "signal": {
      const why = obstacle.text.replace(/\.$/, "");
      return ["no signal", `The count does not fall while a signal fails (${why}).`];
    }
    case "window": {
      const seconds = Math.ceil((obstacle.untilMs - now) / 1_000);
      return ["falling", `${asks}. If it stays low, the count falls in ${seconds} s.`];
    }
  }
}

export function describeScale(
  tx: ReadTx,
  service: Service,
  range: Range,
  scaled: ScaledService | undefined,
): ScaleReport {
  const { id: ID, spec, scale } = service;
  const Name = spec.Name ?? "";
  const { situation, decision } = scaled?.last ?? {};
  const unfit = whyNotSeveral(spec, range.max);
  const undecided = isStopped(service)
    ? (["stopped", `${stoppedText(Name)} with this count.`] as const)
    : (["waiting", unfit ?? "The leader has not measured the load yet."] as const);
  const [State, verdict] = situation && decision ? verdictOf(Name, situation, decision) : undecided;
  const hint = State === "asleep" ? queueHint(spec) : undefined;
  return {
    ID,
    Name,
    Min: range.min,
    Max: range.max,
    Replicas: wantedReplicas(service),
    Running: runningTasks(tx, service).length,
    Pinned: scale?.isPinned === true,
    Signals: situation?.readings.map((one) => signalState(one, situation.replicas)) ?? [],
    ...(decision?.wish !== undefined && { Wish: decision.wish }),
    State,
    Decision: hint === undefined ? verdict : `${verdict} But ${hint}.`,
    ...(scale && {
      LastChange: { At: timestamp(scale.sinceMs), Reason: scale.reason },
    }),
  };
}
