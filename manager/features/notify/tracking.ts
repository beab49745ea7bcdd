/** Follows the list of problems for one receiver, and says what is due about each problem. */
import { createHash } from "node:crypto";
import type { Outbox, TrackedProblem } from "../../../shared/domain/objects.ts";
import type { Problem, ProblemKind } from "../../../shared/domain/verdict/problem.ts";
import { backoffMs } from "../../../shared/util/backoff.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";

/** A start or an end waits this long, so that what happens together shares a message. */
export const GROUP_MS = 3_000;
/** A problem that spreads to one more service may soon spread to others. */
const SPREAD_MS = 60_000;
/** A problem flaps from this occurrence on. */
const FLAPPING_SPELLS = 3;
/** A flapping problem has ended only after this long a calm, which doubles with each return. */
const CALM = { firstMs: 60_000, mostMs: 15 * 60_000 };
/** After this long, the return of a problem no longer counts as flapping. */
const REMEMBER_MS = 30 * 60_000;
/** These limits bound the size of a stored receiver. */
export const MAX_TRACKED = 500;
const MAX_SERVICES = 8;
const MAX_TITLE = 200;
const MAX_CAUSE = 400;
/** The services of these problems are only consequences, which come and go. */
const ABOUT_NODES: readonly ProblemKind[] = [
  "lost-node",
  "reboot",
  "quorum",
  "engine",
  "disk",
  "memory",
  "edge",
];

/** Brings the tracked problems in line with those that last now. */
export function track(outbox: Outbox, problems: readonly Problem[], now: Instant): Outbox {
  const fresh = new Map(problems.map((problem) => [problem.id, problem]));
  const followed = outbox.problems.flatMap((tracked) => {
    const problem = fresh.get(tracked.listedId);
    fresh.delete(tracked.listedId);
    if (problem !== undefined) return lasting(tracked, problem, now);
    const { goneMs = now, times } = tracked;
    return times === 0 && now - goneMs > REMEMBER_MS ? [] : { ...tracked, goneMs };
  });
  const byLikeness = new Map([...fresh.values()].map((problem) => [likenessOf(problem), problem]));
  const known = followed.map((tracked) => {
    const problem = tracked.goneMs === undefined ? undefined : byLikeness.get(tracked.likeness);
    return problem && fresh.delete(problem.id) ? lasting(tracked, problem, now) : tracked;
  });
  // Ended problems make room for new ones: first those that need no message any more.
  const evicted = new Set(
    known
      .filter((one) => one.goneMs !== undefined && !isKnownToReceiver(one, outbox))
      .sort((a, b) => Math.sign(a.times) - Math.sign(b.times))
      .slice(0, Math.max(0, known.length + fresh.size - MAX_TRACKED)),
  );
  const kept = known.filter((one) => !evicted.has(one));
  const added = [...fresh.values()].slice(0, MAX_TRACKED - kept.length);
  return {
    ...outbox,
    problems: [...kept, ...added.map((problem) => begun(problem, 0, now))],
    omitted: outbox.omitted + [...evicted].filter(({ times }) => times > 0).length,
  };
}

/** A problem that comes again has a new id, and maybe other numbers in its title. */
function likenessOf({ kind, title, services, nodes }: Problem): string {
  const subjects = [...services, ...nodes].map(({ id }) => id).sort();
  const facts = JSON.stringify([kind, title.replace(/(?<!\S)\d+\b/g, ""), subjects]);
  return createHash("sha256").update(facts).digest("base64url").slice(0, 16);
}

/** The list joins services or nodes with one cause, so a new trouble may only widen an old one. */
export function reachOf({ kind, services, nodes }: Problem): number {
  return (ABOUT_NODES.includes(kind) ? nodes : services).length;
}

/** What an end repeats of its start. */
export function headOf(problem: Problem): Pick<TrackedProblem, "kind" | "title" | "cause"> {
  const { kind, title, cause } = problem;
  return { kind, title: plainLine(title, MAX_TITLE), cause: plainLine(cause, MAX_CAUSE) };
}

function begun(problem: Problem, earlierSpells: number, now: Instant): TrackedProblem {
  return {
    id: problem.id,
    listedId: problem.id,
    likeness: likenessOf(problem),
    ...headOf(problem),
    severity: problem.severity,
    startedMs: problem.startedMs,
    services: problem.services.slice(0, MAX_SERVICES).map(({ id }) => id),
    reach: reachOf(problem),
    toldReach: 0,
    seenMs: now,
    times: 1,
    spells: earlierSpells + 1,
  };
}

/** Leaves the title and the cause alone: their numbers change often, and each change is a write. */
function lasting(tracked: TrackedProblem, problem: Problem, now: Instant): TrackedProblem {
  if (tracked.times === 0) return begun(problem, tracked.spells, now);
  const { goneMs, told, times, spells } = tracked;
  // A problem that the receiver knows as critical stays so until its end.
  const severity = told === "critical" ? told : problem.severity;
  const current = { ...tracked, severity, reach: reachOf(problem) };
  const seenMs = told !== undefined && !isWorse(tracked) && isWorse(current) ? now : tracked.seenMs;
  if (goneMs === undefined) return { ...current, seenMs };
  const { goneMs: _, ...open } = current;
  return { ...open, listedId: problem.id, seenMs, times: times + 1, spells: spells + 1 };
}

function isWorse({ severity, told, reach, toldReach }: TrackedProblem): boolean {
  return (told === "warning" && severity === "critical") || reach > toldReach;
}

/** A message that is on its way may have arrived. */
function isKnownToReceiver({ id, told }: TrackedProblem, { pending }: Outbox): boolean {
  const { started = [], passed = [] } = pending?.news ?? {};
  return told !== undefined || [...started, ...passed].some((one) => one.id === id);
}

export interface Due {
  readonly tracked: TrackedProblem;
  readonly list: "started" | "worsened" | "improved" | "ended" | "passed";
  readonly atMs: Instant;
}

/** Lists what the receiver has yet to be told, each with the time from which it is due. */
export function dueOf(problems: readonly TrackedProblem[]): readonly Due[] {
  const open = problems.filter(({ goneMs }) => goneMs === undefined);
  return problems.flatMap((tracked): Due | readonly Due[] => {
    const { told, goneMs, seenMs, severity, times, spells } = tracked;
    if (goneMs === undefined) {
      if (told === undefined) return { tracked, list: "started", atMs: seenMs + GROUP_MS };
      const atMs = seenMs + (told === "warning" && severity === "critical" ? GROUP_MS : SPREAD_MS);
      return isWorse(tracked) ? { tracked, list: "worsened", atMs } : [];
    }
    if (times === 0 || open.some((other) => hasReplaced(other, tracked, goneMs))) return [];
    return {
      tracked,
      list: told === undefined ? "passed" : "ended",
      atMs: goneMs + calmMs(spells),
    };
  });
}

/** When a service last went down or came back, in the problem of a lost node. Other kinds may flap. */
export function lastTurnOf({
  kind,
  impact,
}: Problem): { atMs: Instant; isBack: boolean } | undefined {
  const outages = kind === "lost-node" ? (impact?.outages ?? []) : [];
  return outages
    .map(({ startedMs, endedMs }) => ({
      atMs: endedMs ?? startedMs,
      isBack: endedMs !== undefined,
    }))
    .sort((a, b) => b.atMs - a.atMs)[0];
}

/** Lists the known problems of which a service went down or came back after `seenMs`. */
export function turnsOf(
  problems: readonly TrackedProblem[],
  lasting: ReadonlyMap<string, Problem>,
): readonly Due[] {
  return problems.flatMap((tracked) => {
    const problem = lasting.get(tracked.listedId);
    const turn = problem && lastTurnOf(problem);
    if (turn === undefined || tracked.told === undefined || turn.atMs <= tracked.seenMs) return [];
    const list = turn.isBack ? "improved" : "worsened";
    return { tracked, list, atMs: turn.atMs + GROUP_MS } satisfies Due;
  });
}

function calmMs(spells: number): number {
  return spells < FLAPPING_SPELLS ? GROUP_MS : backoffMs(CALM, spells - FLAPPING_SPELLS + 1);
}

/**
 * When "web keeps crashing" gives way to the loss of its node, nothing has healed. So the end of the
 * first problem waits for that of the second.
 */
function hasReplaced(open: TrackedProblem, ended: TrackedProblem, goneMs: Instant): boolean {
  if (ABOUT_NODES.includes(ended.kind)) return false;
  const isAtOnce = Math.abs(open.seenMs - goneMs) <= GROUP_MS;
  return isAtOnce && open.services.some((id) => ended.services.includes(id));
}
