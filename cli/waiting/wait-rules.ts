/** Decides what the cluster's problems mean for a command that waits for services. */

import type { ApiService } from "../../shared/domain/api/api-types.ts";
import { LABELS } from "../../shared/domain/gen/labels.ts";
import type { Problem } from "../../shared/domain/verdict/problem.ts";
import { PROBLEMS_OF_TASKS } from "../../shared/domain/verdict/verdict.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { type CliError, EXIT } from "../base/exit.ts";
import type { Obstacle } from "./rollout.ts";

/** A problem stays in a follower's list for about 5 s after its cure. */
export const LINGER_MS = 6_000;
/** A crash loop of short runs ends some 25 s after a cure that does not change the task. */
const OUTLAST_MS = 45_000;

export interface Awaited {
  readonly id: string;
  readonly hasArrived: boolean;
  readonly obstacle?: Obstacle | undefined;
}

/** By service: its obstacle, and since when it has had that one. */
export type Standstills = ReadonlyMap<string, Obstacle & { readonly sinceMs: Instant }>;

export interface Blocker {
  readonly serviceId: string;
  readonly problem: Problem;
}

export function names({ services }: Problem, serviceId: string): boolean {
  return services.some(({ id }) => id === serviceId);
}

export function nextStandstills(
  before: Standstills,
  services: readonly Awaited[],
  now: Instant,
): Standstills {
  return new Map(
    services.flatMap(({ id, obstacle }) => {
      if (obstacle === undefined) return [];
      const known = before.get(id);
      const isSame = known !== undefined && known.task === obstacle.task;
      return [[id, isSame ? known : { ...obstacle, sinceMs: now }]];
    }),
  );
}

/**
 * Returns a problem that ends the wait. Being listed is not enough: a deploy that cures it may take
 * minutes to reach the last replica. So the present spec must have stood still for a while too.
 */
export function blockerOf(
  problems: readonly Problem[],
  services: readonly Awaited[],
  standstills: Standstills,
  now: Instant,
): Blocker | undefined {
  for (const problem of problems.filter(({ needsAction }) => needsAction)) {
    // The first service has the trouble. If the command deploys it, those that wait for it can't tell.
    const isOwn = services.some(({ id }) => id === problem.services[0]?.id);
    const stuck = problem.services.find(({ id }) => {
      const { task, sinceMs = now } = standstills.get(id) ?? {};
      return now - sinceMs >= LINGER_MS && (task !== undefined || !isOwn);
    });
    if (stuck !== undefined) return { serviceId: stuck.id, problem };
  }
  return undefined;
}

/** Returns the problems that may explain why a service has not arrived. */
export function hindering(problems: readonly Problem[], services: readonly Awaited[]): Problem[] {
  const late = new Set(services.filter(({ hasArrived }) => !hasArrived).map(({ id }) => id));
  return problems.filter(
    ({ kind, services: named }) =>
      [...PROBLEMS_OF_TASKS, "lost-node", "reboot"].includes(kind) &&
      named.some(({ id }) => late.has(id)),
  );
}

/** A removed service has only its id. */
export type Deployed = Pick<ApiService, "ID"> & Partial<ApiService>;

/** Returns the problems of these services' tasks, and how long each may take to end. */
export function leftOver(
  problems: readonly Problem[],
  services: readonly Deployed[],
): readonly { readonly problem: Problem; readonly waitMs: number }[] {
  return problems.flatMap((problem) => {
    const named = services.filter(({ ID }) => names(problem, ID));
    if (named.length === 0 || !PROBLEMS_OF_TASKS.includes(problem.kind)) return [];
    if (!named.some((service) => mayEnd(problem, service))) return { problem, waitMs: 0 };
    // Time does not cure what needs a person: either the deploy has ended it, or it stays.
    return { problem, waitMs: problem.needsAction ? 2 * LINGER_MS : OUTLAST_MS };
  });
}

/** How long to ask for a list that can't be read. A refusal, as of a proxy, may never end. */
export function patienceAfter({ exitCode }: CliError): number {
  return exitCode === EXIT.unavailable ? OUTLAST_MS : 2 * LINGER_MS;
}

function mayEnd({ kind }: Problem, { Spec, PreviousSpec, UpdateStatus }: Deployed): boolean {
  if (kind === "failed-job") return Spec?.Labels?.[LABELS.cron.name] === undefined;
  const { State: state = "" } = UpdateStatus ?? {};
  // Only an automatic rollback drops the previous spec.
  const isRolledBack = state === "rollback_completed" && PreviousSpec === undefined;
  return kind !== "update" || !isRolledBack;
}
