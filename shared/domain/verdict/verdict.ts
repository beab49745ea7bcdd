/**
 * Says how a service is doing. The terminal, the page, the metrics and the list of problems all ask
 * this module.
 *
 * INVARIANT: a service with fewer ready tasks than it should have is never as it should be.
 */

import { abridgedLine, plainLine } from "../../util/plain-text.ts";
import { absenceFor } from "../nodes/node-absence.ts";
import type { NodeReason } from "../nodes/node-reason.ts";
import { HELD_REASON } from "../specs/migration-stage.ts";
import { isTerminal } from "../task-state.ts";
import type { ServiceFacts } from "./facts.ts";
import type { Problem, ProblemKind } from "./problem.ts";
import { describeGap, isHeldByCheck, isUnseen, type NodeOf, type Replicas } from "./replicas.ts";

/** From the worst to the best. */
export const SERVICE_STATES = [
  "down",
  "degraded",
  "starting",
  "updating",
  "ended",
  "stopped",
  "asleep",
  "well",
] as const;
export type ServiceState = (typeof SERVICE_STATES)[number];

export interface Verdict {
  readonly id: string;
  readonly name: string;
  readonly state: ServiceState;
  /** True if the service is healthy, asleep or stopped, or has ended as a command should. */
  readonly isOk: boolean;
  /** One line without a full stop, like "its task waits for a node". Empty if it is just well. */
  readonly reason: string;
  readonly ready: number;
  readonly wanted: number;
  /** The id of the problem that explains the state. */
  readonly problem?: string;
}

type Judgement = readonly [state: ServiceState, reason: string, isOk?: boolean];

const MAX_REASON = 400;

/**
 * Tasks that run can end these kinds, which count also while all tasks run. Any other kind, such as
 * a lost node, can only explain a shortfall.
 */
export const PROBLEMS_OF_TASKS: readonly ProblemKind[] = [
  "crash-loop",
  "rejected-tasks",
  "waiting-tasks",
  "waiting-volume",
  "missing-replicas",
  "failing-check",
  "failed-job",
  "update",
];

/** The service is not as it should be, and no problem says why. */
export function isUnexplained({ isOk, problem }: Verdict): boolean {
  return !isOk && problem === undefined;
}

/**
 * It reads no clock: the managers make a problem of a start that does not advance, and that problem
 * changes the verdict.
 *
 * @param problems the cluster's
 */
export function verdictOf(
  service: ServiceFacts,
  replicas: Replicas,
  nodeOf: NodeOf,
  problems: readonly Problem[],
): Verdict {
  const { id, name } = service;
  if (service.role === "stopped")
    return { id, name, state: "stopped", isOk: true, reason: "", ready: 0, wanted: 0 };
  const { wanted } = replicas;
  const problem = problemOf(service, replicas, problems);
  // A task in a crash loop does not count while it runs, or the verdict would change with each.
  const steady = problems.flatMap(
    ({ services }) => services.find((one) => one.id === id)?.steadyReplicas ?? [],
  );
  const ready = Math.min(replicas.ready, ...steady);
  const own = byTasks(service, replicas, nodeOf);
  const isDown =
    (problem !== undefined && callsDown(problem, id)) ||
    (ready === 0 && !replicas.gaps.some((gap) => isUnseen(gap, nodeOf)));
  const hasOwnReason = isShort(replicas) && steady.length === 0;
  const [state, reason, isOk = false] =
    problem === undefined ? own : byProblem(problem, own, isDown, hasOwnReason);
  const line = abridgedLine(reason, MAX_REASON).replace(/\.$/, "");
  return {
    id,
    name,
    state,
    isOk,
    reason: line,
    ready,
    wanted,
    ...(problem && { problem: problem.id }),
  };
}

export function isShort({ ready, idle, wanted }: Replicas): boolean {
  return ready + idle.length < wanted;
}

function problemOf(
  { id, update }: ServiceFacts,
  replicas: Replicas,
  problems: readonly Problem[],
): Problem | undefined {
  const explaining = problems.filter(({ kind, severity, services }) => {
    const named = services.find((one) => one.id === id);
    if (named === undefined) return false;
    if (kind === "edge") return severity === "critical" && replicas.ready > 0;
    if (named.isDown) return true;
    if ((named.isUnreachable || kind === "frozen-tasks") && replicas.ready > 0) return true;
    // The problem of an update that has rolled itself back only tells that the deploy has failed.
    const isOver = kind === "update" && update?.state === "rollback_completed";
    if (["lost-node", "reboot", "engine"].includes(kind) || isOver) return isShort(replicas);
    return PROBLEMS_OF_TASKS.includes(kind);
  });
  return explaining.find((problem) => callsDown(problem, id)) ?? explaining[0];
}

function callsDown({ services }: Problem, id: string): boolean {
  return services.some((one) => one.id === id && one.isDown);
}

function byProblem(
  { kind, title }: Problem,
  [state, reason]: Judgement,
  isDown: boolean,
  hasOwnReason: boolean,
): Judgement {
  if (state === "ended" && kind === "missing-replicas") return [state, reason];
  const keepsReason = hasOwnReason && kind !== "crash-loop" && kind !== "edge";
  return [isDown ? "down" : "degraded", keepsReason ? reason : title];
}

function byTasks(service: ServiceFacts, replicas: Replicas, nodeOf: NodeOf): Judgement {
  const { ready, gaps, incoming } = replicas;
  const update = updateOf(service);
  const [gap] = gaps;
  if (service.role === "one-off" && gap !== undefined) {
    return [isTerminal(gap.task.state) ? "ended" : "starting", describeGap(gap, nodeOf), true];
  }
  // A job may run fewer tasks at a time than it must complete.
  const isAtWork = service.mode === "replicated-job" && gap === undefined && ready > 0;
  if (!isShort(replicas) || isAtWork) {
    const [next] = incoming;
    if (update !== undefined) return ["updating", next ? describeGap(next, nodeOf) : update];
    return byRole(service, replicas);
  }
  const reason = gap && describeGap(gap, nodeOf);
  if (gap === undefined || gap.kind === "starting") {
    const awaited = service.waitsFor ?? service.heldBy;
    const text = awaited === undefined ? (reason ?? "it waits for its tasks") : `it ${awaited}`;
    return [update === undefined ? "starting" : "updating", text];
  }
  // A standby may be about to take over. The managers time that.
  const mayServe = gaps.some((one) => isHeldByCheck(one) || isUnseen(one, nodeOf));
  if (ready > 0 || mayServe) return ["degraded", reason ?? ""];
  return [gaps.every(({ kind }) => kind === "ended") ? "ended" : "down", reason ?? ""];
}

/** Says why the service's tasks are not all of its newest spec. */
function updateOf({ update, heldBy }: ServiceFacts): string | undefined {
  if (heldBy !== undefined) return `its update ${heldBy}`;
  if (update?.state === "rollback_started") return "it rolls back";
  if (update?.state === "updating" && update.canary !== "waiting") return "it replaces its tasks";
  return update?.state.endsWith("completed") === false ? update.message : undefined;
}

function byRole({ role, mode }: ServiceFacts, { ready, wanted }: Replicas): Judgement {
  if (ready > 0) return ["well", "", true];
  if (role === "elsewhere") return ["asleep", `it ${HELD_REASON}`, true];
  if (role === "scheduled") return ["asleep", "it waits for its next run", true];
  if (wanted === 0) {
    const reason = mode.startsWith("global") ? "no node takes it" : "it has no replicas";
    return role === "command" && mode.endsWith("-job")
      ? ["ended", "it has nothing to run", true]
      : ["asleep", reason, true];
  }
  if (role === "periodic") return ["asleep", "it waits for its next run", true];
  return ["ended", "its task exited with code 0", true];
}

/** Like "web is starting (0 of 2 replicas): its task waits for a node". */
export function describeVerdict({ name, state, reason, ready, wanted }: Verdict): string {
  const count =
    wanted > 0 ? ` (${ready} of ${wanted} ${wanted === 1 ? "replica" : "replicas"})` : "";
  return `${name} ${VERBS[state][0]}${count}${reason === "" ? "" : `: ${reason}`}`;
}

const VERBS: Readonly<Record<ServiceState, readonly [one: string, several: string]>> = {
  down: ["is down", "are down"],
  degraded: ["is degraded", "are degraded"],
  starting: ["is starting", "are starting"],
  updating: ["is updating", "are updating"],
  ended: ["has ended", "have ended"],
  stopped: ["is stopped", "are stopped"],
  asleep: ["is asleep", "are asleep"],
  well: ["is well", "are well"],
};

/** The list waits some seconds before it calls such a node a problem. All is not well meanwhile. */
export function isSilent(node: {
  readonly state: string;
  readonly availability?: string | undefined;
  readonly reachability?: string | undefined;
  readonly role?: string | undefined;
  readonly reason?: NodeReason | undefined;
}): boolean {
  const { state, availability, reachability, role, reason } = node;
  const isOutsideRaft = role === "manager" && reachability === undefined;
  const isGone = state === "down" && (absenceFor(reason) === "gone" || isOutsideRaft);
  return (
    availability !== "drain" && !isGone && (state !== "ready" || reachability === "unreachable")
  );
}

export interface Headline {
  /** `busy`: services start or update. `unsure`: one is short, but is no problem so far. */
  readonly kind: "ok" | "busy" | "unsure";
  /** Like "All is well", "web is starting" or "2 services are starting, and db is updating". */
  readonly text: string;
}

/** For a cluster without problems. */
export function headlineOf(verdicts: readonly Verdict[]): Headline {
  const open = verdicts.filter(({ isOk }) => !isOk);
  if (open.length === 0) return { kind: "ok", text: "All is well" };
  const parts = SERVICE_STATES.flatMap((state) => {
    const alike = open.filter((one) => one.state === state);
    const [one, several] = VERBS[state];
    if (alike.length > 1) return `${alike.length} services ${several}`;
    return alike.map(({ name }) => `${plainLine(name, MAX_REASON)} ${one}`);
  });
  const isBusy = open.every(({ state }) => state === "starting" || state === "updating");
  const text =
    parts.length > 1 ? `${parts.slice(0, -1).join(", ")}, and ${parts.at(-1)}` : parts[0];
  return { kind: isBusy ? "busy" : "unsure", text: text ?? "" };
}
