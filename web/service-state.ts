/** Gives a service's verdict a word and a tone. The rules are in shared/domain/verdict. */

import type { ServiceFacts, ServiceRole } from "../shared/domain/verdict/facts.ts";
import type { Problem } from "../shared/domain/verdict/problem.ts";
import { type NodeOf, type Replicas, replicasOf } from "../shared/domain/verdict/replicas.ts";
import { type Verdict, verdictOf } from "../shared/domain/verdict/verdict.ts";
import type { LiveService, LiveTask } from "../shared/features/live/protocol.ts";

/** From the worst to the most harmless. `busy` is on its way, and `idle` runs nothing on purpose. */
export const TONES = ["critical", "warning", "busy", "good", "idle"] as const;
export type Tone = (typeof TONES)[number];

export interface ServiceRow {
  readonly service: LiveService;
  readonly verdict: Verdict;
  /** The verdict's state, like "Healthy" or "Starting". */
  readonly word: string;
  /** Says more than the word, like "canary" or "completed". */
  readonly note: string | undefined;
  readonly tone: Tone;
  readonly running: number;
  /** It leaves out the replicas of a command that has done its work. */
  readonly wanted: number;
  /** Like "0 of 1". Empty for a command that does not have to run now. */
  readonly count: string;
  /** The problems that name the service, in the order of the cluster's list. */
  readonly problems: readonly Problem[];
}

/** The part of a verdict that costs time for each task. */
export interface Standing {
  readonly service: LiveService;
  readonly facts: ServiceFacts;
  readonly replicas: Replicas;
}

export const isJob = ({ mode }: LiveService): boolean => mode.endsWith("-job");

export const isScheduled = ({ labels, invalidLabels = [] }: LiveService): boolean =>
  labels["skep.cron"] !== undefined && !invalidLabels.includes("skep.cron");

/**
 * @param tasks the service's own
 * @param isAwaited another service waits for this one to complete
 */
export function standingOf(
  service: LiveService,
  tasks: readonly LiveTask[],
  nodeOf: NodeOf,
  isAwaited: boolean,
): Standing {
  const facts = { ...service, role: service.role ?? impliedRole(service, isAwaited) };
  return { service, facts, replicas: replicasOf(facts, tasks, nodeOf) };
}

/** For a service whose live state names no role. */
function impliedRole(service: LiveService, isAwaited: boolean): ServiceRole {
  if (isScheduled(service)) return "scheduled";
  return isJob(service) || isAwaited ? "command" : "server";
}

/** @param all the cluster's problems */
export function serviceRow(
  { service, facts, replicas }: Standing,
  nodeOf: NodeOf,
  all: readonly Problem[],
): ServiceRow {
  const verdict = verdictOf(facts, replicas, nodeOf, all);
  const { state, isOk, ready } = verdict;
  const problems = all.filter((problem) => isAbout(problem, service));
  const wanted = isOk ? ready : verdict.wanted;
  return {
    service,
    verdict,
    word: state === "well" ? "Healthy" : state.charAt(0).toUpperCase() + state.slice(1),
    note: noteOf(service, verdict),
    tone: toneOf(verdict, problems),
    running: ready,
    wanted,
    count: wanted === 0 && facts.role !== "server" ? "" : `${ready} of ${verdict.wanted}`,
    problems,
  };
}

/** Like "Down" or "Updating (canary)". */
export function stateText({ word, note }: ServiceRow): string {
  return note === undefined ? word : `${word} (${note})`;
}

export function worstTone(tones: readonly Tone[]): Tone {
  return TONES.find((tone) => tones.includes(tone)) ?? "idle";
}

function isAbout({ services, consequences }: Problem, { id, name }: LiveService): boolean {
  return (
    services.some((one) => one.id === id) ||
    consequences.some(({ service }) => service === id || service === name)
  );
}

function toneOf({ state, isOk, problem }: Verdict, problems: readonly Problem[]): Tone {
  const severity = problems.find(({ id }) => id === problem)?.severity;
  if (severity !== undefined) return severity;
  if (state === "down") return "critical";
  // A lost node also names the services whose tasks run elsewhere by now.
  if (problems.some(({ kind }) => kind !== "lost-node" && kind !== "quorum")) return "warning";
  if (isOk) return state === "asleep" || state === "stopped" ? "idle" : "good";
  return state === "starting" || state === "updating" ? "busy" : "warning";
}

function noteOf(service: LiveService, { state, isOk }: Verdict): string | undefined {
  const { update, nextRunMs } = service;
  if (state === "ended" && isOk) return "completed";
  if (state === "asleep" && isScheduled(service))
    return nextRunMs === undefined ? "paused" : "scheduled";
  if (state !== "updating") return undefined;
  if (update?.canary === "waiting") return "canary";
  if (update?.state.endsWith("paused")) return "paused";
  return update?.state === "rollback_started" ? "rollback" : undefined;
}
