/**
 * Decides when a receiver gets which message. The outbox queues no messages: it compares what the
 * receiver believes with what is, so a message after an outage sums up what it has missed.
 */

import type { Deploy, Outbox, TrackedProblem } from "../../../shared/domain/objects.ts";
import type { Problem } from "../../../shared/domain/verdict/problem.ts";
import { isUnexplained, type Verdict } from "../../../shared/domain/verdict/verdict.ts";
import type { EndedProblem, News } from "../../../shared/features/notify/message.ts";
import { backoffMs } from "../../../shared/util/backoff.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import {
  type Due,
  dueOf,
  GROUP_MS,
  headOf,
  lastTurnOf,
  reachOf,
  track,
  turnsOf,
} from "./tracking.ts";

/** A receiver gets this many messages at once, and from then on one in each interval. */
export const BURST = 20;
export const INTERVAL_MS = 60_000;
const MAX_ITEMS = 50;
const MAX_DEPLOYS = 50;
const MAX_UNWELL = 5;
const RETRY = { firstMs: 2_000, mostMs: 5 * 60_000 };
/** A receiver that has refused a message is unlikely to change its mind soon. */
const REFUSED_RETRY = { firstMs: 30_000, mostMs: 15 * 60_000 };
const MAX_PAUSE_MS = 60 * 60_000;
/** After this long, a message that has failed gives way to one that says how things stand. */
export const MESSAGE_LIFE_MS: number = 60 * 60_000;

export function emptyOutbox(deploysIndex: number): Outbox {
  return {
    problems: [],
    deploys: [],
    deploysIndex,
    omitted: 0,
    spentUntilMs: 0,
    failures: 0,
    retryMs: 0,
  };
}

/** The cluster as one receiver may know it. */
export interface Situation {
  readonly cluster: string;
  readonly manager: string;
  readonly problems: readonly Problem[];
  /** How many problems last, if these are not all. */
  readonly open?: number;
  readonly ended?: readonly Problem[];
  readonly verdicts?: () => readonly Verdict[];
  /** The deploys after the outbox's index and up to `index`, oldest first. */
  readonly deploys?: { readonly index: number; readonly list: readonly Deploy[] };
}

export type Attempt =
  | { readonly isDelivered: true }
  | {
      readonly isDelivered: false;
      readonly reason: string;
      /** The receiver has answered that the request itself is wrong. */
      readonly isRefused?: boolean;
      readonly retryAfterMs?: number;
    };

/** Notes what has changed in the cluster. */
export function observe(stored: Outbox, situation: Situation, now: Instant): Outbox {
  const { problems, deploys } = situation;
  const outbox = track(withinReach(stored, now), problems, now);
  if (deploys === undefined || deploys.list.length === 0) return outbox;
  const all = [...outbox.deploys, ...deploys.list];
  return {
    ...outbox,
    deploys: all.slice(0, MAX_DEPLOYS),
    deploysIndex: deploys.index,
    omitted: outbox.omitted + Math.max(0, all.length - MAX_DEPLOYS),
  };
}

/** An earlier leader's clock may have been far ahead, and nothing must wait for that time. */
function withinReach(outbox: Outbox, now: Instant): Outbox {
  return {
    ...outbox,
    problems: outbox.problems.map((one) => ({
      ...one,
      seenMs: Math.min(one.seenMs, now),
      ...(one.goneMs !== undefined && { goneMs: Math.min(one.goneMs, now) }),
    })),
    retryMs: Math.min(outbox.retryMs, now + MAX_PAUSE_MS),
    spentUntilMs: Math.min(outbox.spentUntilMs, now + BURST * INTERVAL_MS),
  };
}

/** Makes the next message, if one is due. `outbox` must have observed this situation. */
export function compose(outbox: Outbox, situation: Situation, id: string, now: Instant): Outbox {
  const { pending, retryMs, spentUntilMs } = outbox;
  const isLimited = now < spentUntilMs - (BURST - 1) * INTERVAL_MS;
  if (pending !== undefined || now < retryMs || isLimited) return outbox;
  const lasting = new Map(situation.problems.map((problem) => [problem.id, problem]));
  const turns = turnsOf(outbox.problems, lasting);
  const others = dueOf(outbox.problems).filter(
    (due) => !turns.some(({ tracked }) => tracked === due.tracked),
  );
  const ready = [...others, ...turns].filter(
    // What is nearly due comes along. The end of a flapping problem waits for its calm.
    ({ atMs }) => atMs <= now + GROUP_MS,
  );
  const hasDeploy = outbox.deploys.some(({ atMs }) => Math.abs(now - atMs) >= GROUP_MS);
  if (!ready.some(({ atMs }) => atMs <= now) && !hasDeploy && outbox.omitted === 0) return outbox;
  const chosen = ready.toSorted((a, b) => urgencyOf(b) - urgencyOf(a)).slice(0, MAX_ITEMS);
  const listed = (list: Due["list"]): readonly TrackedProblem[] =>
    chosen.filter((due) => due.list === list).map(({ tracked }) => tracked);
  const startOf = ({ id, listedId }: TrackedProblem): Problem | readonly Problem[] => {
    const problem = lasting.get(listedId);
    return problem === undefined ? [] : { ...problem, id };
  };
  const verdicts = listed("ended").length > 0 ? (situation.verdicts?.() ?? []) : [];
  const unwell = verdicts.filter(isUnexplained);
  const improved = listed("improved").flatMap(startOf);
  const endOf = (tracked: TrackedProblem): EndedProblem => endIn(situation, tracked);
  const news: News = {
    cluster: situation.cluster,
    manager: situation.manager,
    started: listed("started").flatMap(startOf),
    worsened: listed("worsened").flatMap(startOf),
    ...(improved.length > 0 && { improved }),
    ended: listed("ended").map(endOf),
    passed: listed("passed").map(endOf),
    deploys: outbox.deploys,
    omitted: outbox.omitted,
    open: situation.open ?? situation.problems.length,
    ...(unwell.length > 0 && { unwell: unwell.slice(0, MAX_UNWELL) }),
  };
  return {
    ...outbox,
    pending: { id, createdMs: now, news },
    spentUntilMs: Math.max(spentUntilMs, now) + INTERVAL_MS,
  };
}

function urgencyOf({ tracked }: Due): number {
  return tracked.goneMs !== undefined ? 0 : tracked.severity === "critical" ? 2 : 1;
}

function endIn({ ended, problems }: Situation, tracked: TrackedProblem): EndedProblem {
  const { id, kind, severity, title, cause, startedMs, goneMs = startedMs, times } = tracked;
  const { summary, outages = [] } =
    ended?.findLast((one) => one.id === tracked.listedId)?.impact ?? {};
  const down = outages.flatMap(({ service, endedMs }) => (endedMs === undefined ? service : []));
  // A service that another problem keeps down must not be called resolved.
  const staysDown = problems.some((other) =>
    other.impact?.outages?.some((one) => one.endedMs === undefined && down.includes(one.service)),
  );
  const impact = summary && down.length > 0 && !staysDown && { summary };
  return {
    id,
    kind,
    severity,
    title,
    cause,
    ...(impact && { impact }),
    startedMs,
    endedMs: goneMs,
    times,
  };
}

/** Notes how an attempt at the message with this id has ended. */
export function settle(outbox: Outbox, id: string, attempt: Attempt, now: Instant): Outbox {
  const { pending, ...idle } = outbox;
  if (pending?.id !== id) return outbox;
  if (attempt.isDelivered) {
    const { news } = pending;
    return {
      ...noteAttempt(idle, attempt, now),
      problems: outbox.problems.map((tracked) => afterTelling(tracked, news)),
      deploys: outbox.deploys.slice(news.deploys.length),
      omitted: outbox.omitted - news.omitted,
    };
  }
  const failures = outbox.failures + 1;
  const pauseMs = backoffMs(attempt.isRefused ? REFUSED_RETRY : RETRY, failures);
  const retryMs = now + Math.min(Math.max(pauseMs, attempt.retryAfterMs ?? 0), MAX_PAUSE_MS);
  const isOutdated = retryMs - pending.createdMs > MESSAGE_LIFE_MS;
  return { ...noteAttempt(isOutdated ? idle : outbox, attempt, now), failures, retryMs };
}

/** A delivery ends the pause after earlier failures, also if it was only a test. */
export function noteAttempt(outbox: Outbox, attempt: Attempt, now: Instant): Outbox {
  return attempt.isDelivered
    ? { ...outbox, succeededMs: now, failures: 0, retryMs: 0 }
    : { ...outbox, failed: { atMs: now, reason: attempt.reason } };
}

function afterTelling(tracked: TrackedProblem, news: News): TrackedProblem {
  const isThis = ({ id }: { readonly id: string }): boolean => id === tracked.id;
  const start =
    news.started.find(isThis) ?? news.worsened.find(isThis) ?? news.improved?.find(isThis);
  if (start !== undefined) {
    const told = tracked.told === "critical" ? tracked.told : start.severity;
    const toldReach = Math.max(tracked.toldReach, reachOf(start));
    const seenMs = Math.max(tracked.seenMs, lastTurnOf(start)?.atMs ?? 0);
    return { ...tracked, ...headOf(start), told, toldReach, seenMs };
  }
  const end = news.ended.find(isThis) ?? news.passed.find(isThis);
  if (end === undefined) return tracked;
  const { told, ...untold } = tracked;
  // The problem may have returned while the message was on its way.
  return {
    ...untold,
    id: tracked.listedId,
    toldReach: 0,
    times: tracked.times - end.times,
    startedMs: end.endedMs,
  };
}

/** Counts the starts, ends and deploys that the receiver has yet to get. */
export function waitingOf({ problems, deploys, omitted }: Outbox): number {
  return dueOf(problems).length + deploys.length + omitted;
}
