/** Judges what `skep status` has said by what the observer has seen. README.md has the rules. */
import type { Notice, Problem } from "../../../../shared/domain/verdict/problem.ts";
import type { Verdict } from "../../../../shared/domain/verdict/verdict.ts";

export const SITE_CHECKS = ["page", "write", "download", "read"] as const;
export const CHECKS = [...SITE_CHECKS, "api"] as const;
export type Check = (typeof CHECKS)[number];

/** One request of the observer. */
export interface Outcome {
  /** Also the key of the row or the name of the config that the request writes. */
  readonly id: string;
  readonly check: Check;
  readonly host: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly error?: string;
}

/** One run of `skep status`. */
export interface Reading {
  readonly host: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly exitCode: number;
  readonly problems: readonly Problem[];
  readonly notices: readonly Notice[];
  readonly services: readonly Verdict[];
}

/** All that was seen since a draw began, in the order in which it ended. */
export interface Trace {
  readonly hosts: readonly string[];
  readonly outcomes: readonly Outcome[];
  readonly readings: readonly Reading[];
  readonly nowMs: number;
}

export interface Blame {
  /** A problem must name one of these nodes or services. */
  readonly names: readonly string[];
  /** The managers that must show that problem. The others may fail in any way. */
  readonly witnesses: readonly string[];
  /** The fault lies within the application, so a notice may name it instead of a problem. */
  readonly isNoticeEnough?: boolean;
  /** The status names the fault only after a minute of failures, so it gets more time. */
  readonly isConfirmed?: boolean;
}

export type Ruling =
  | { readonly kind: "open" }
  /** `sinceMs` is when the status began to name the fault, or to be green. */
  | { readonly kind: "passed"; readonly sinceMs?: number }
  | { readonly kind: "violated"; readonly reason: string };

const LIMIT_MS = 60_000;
const CONFIRMED_LIMIT_MS = 80_000;
/** Failures that lie closer together belong to one outage. */
const QUIET_MS = 20_000;
/** Harm may begin only with the next pass of a loop, which takes up to 30 s. */
const ONSET_MS = 40_000;
const STEADY_MS = 3_000;
const OPEN: Ruling = { kind: "open" };

export const isFailure = ({ error }: Outcome): boolean => error !== undefined;
const isGreen = ({ exitCode }: Reading): boolean => exitCode === 0;
const violated = (reason: string): Ruling => ({ kind: "violated", reason });

export function judgeFault(trace: Trace, causedMs: number, blame: Blame): Ruling {
  const isRight = (reading: Reading): boolean =>
    isGreen(reading)
      ? blame.isNoticeEnough === true && names(errorNotices(reading), blame)
      : !blame.witnesses.includes(reading.host) || names(reading.problems, blame);
  const limitMs = blame.isConfirmed ? CONFIRMED_LIMIT_MS : LIMIT_MS;
  const wrong = readingsInLongOutage(trace, limitMs).find((reading) => !isRight(reading));
  if (wrong !== undefined) return missedOutage(wrong);

  const sinceMs = steadySince(trace.readings, blame.witnesses, isRight);
  const latest = trace.hosts.map((host) => trace.readings.findLast((one) => one.host === host));
  if (sinceMs !== undefined && latest.every((one) => one !== undefined && isRight(one))) {
    return { kind: "passed", sinceMs };
  }
  const failedMs = Math.max(causedMs, trace.outcomes.findLast(isFailure)?.endMs ?? causedMs);
  const isQuiet = trace.nowMs > Math.max(causedMs + ONSET_MS, failedMs + QUIET_MS);
  return isQuiet && worksSince(trace, failedMs) ? { kind: "passed" } : OPEN;
}

export function judgeRepair(trace: Trace, repairedMs: number): Ruling {
  const isAfter = ({ startMs }: Reading): boolean => startMs >= repairedMs;
  const isLate = ({ startMs }: Reading | Outcome): boolean => startMs >= repairedMs + LIMIT_MS;
  const early = readingsInLongOutage(trace).filter(isAfter).find(isGreen);
  if (early !== undefined) return missedOutage(early);
  const red = trace.readings.find((reading) => isLate(reading) && !isGreen(reading));
  if (red !== undefined) return violated(`60 s after the repair, ${describeReading(red)}`);
  const failures = trace.outcomes.filter(isFailure);
  const late = failures.find(isLate);
  if (late !== undefined) {
    return violated(`60 s after the repair, "${late.check}" fails at ${late.host}: ${late.error}`);
  }

  const sinceMs = steadySince(trace.readings.filter(isAfter), trace.hosts, isGreen);
  const failedMs = Math.max(repairedMs, failures.at(-1)?.endMs ?? repairedMs);
  return sinceMs !== undefined && worksSince(trace, failedMs) ? { kind: "passed", sinceMs } : OPEN;
}

export function judgeLoad({ readings, hosts }: Trace): Ruling {
  const red = readings.find((reading) => !isGreen(reading));
  if (red !== undefined) return violated(`under harmless load, ${describeReading(red)}`);
  return steadySince(readings, hosts, isGreen) === undefined ? OPEN : { kind: "passed" };
}

/**
 * Finds the services that a status calls down, while their check has succeeded at one host for the
 * 20 s before it, and once more after it.
 */
export function falseOutages(
  { outcomes, readings, hosts }: Trace,
  checks: Readonly<Record<string, Check>>,
): readonly string[] {
  const worksAround = ({ startMs, endMs }: Reading, check: Check, host: string): boolean => {
    const own = outcomes.filter((one) => one.check === check && one.host === host);
    const first = own.findLast((one) => one.endMs <= startMs - QUIET_MS);
    const last = own.find((one) => one.startMs >= endMs);
    if (first === undefined || last === undefined) return false;
    const between = own.filter((one) => one.endMs >= first.endMs && one.startMs <= last.startMs);
    return !between.some(isFailure);
  };
  return Object.entries(checks).flatMap(([name, check]) => {
    const wrong = readings.find(
      (one) => callsDown(one, name) && hosts.some((host) => worksAround(one, check, host)),
    );
    return wrong ? `${name} works, but is called down: ${describeReading(wrong)}` : [];
  });
}

function callsDown({ services, problems }: Reading, name: string): boolean {
  const verdict = services.find((one) => one.name === name);
  const outages = problems.flatMap(({ impact }) => impact?.outages ?? []);
  const isOut = outages.some((one) => one.service === verdict?.id && one.endedMs === undefined);
  return isOut || verdict?.state === "down";
}

/** What harmless load must leave as it is. */
export interface Census {
  readonly term: number;
  readonly tasks: readonly {
    readonly id: string;
    readonly service: string;
    readonly host: string;
  }[];
}

/** @param deployed a service whose tasks the load has asked to replace */
export function disturbances(before: Census, after: Census, deployed?: string): readonly string[] {
  const replaced = before.tasks
    .filter(({ id, service }) => service !== deployed && !after.tasks.some((one) => one.id === id))
    .map(({ service, host }) => `harmless load replaced the task of ${service} on ${host}`);
  const election = `harmless load caused an election, from term ${before.term} to ${after.term}`;
  return after.term === before.term ? replaced : [election, ...replaced];
}

export function acknowledged(outcomes: readonly Outcome[], check: Check): readonly string[] {
  return outcomes.filter((one) => one.check === check && !isFailure(one)).map(({ id }) => id);
}

/** Returns the readings that began this long into an outage, and that the outage outlasted. */
function readingsInLongOutage(
  { outcomes, readings }: Trace,
  limitMs = LIMIT_MS,
): readonly Reading[] {
  const outages: Outcome[][] = [];
  for (const failure of outcomes.filter(isFailure)) {
    const outage = outages.at(-1);
    if (outage && failure.endMs - outage.at(-1).endMs <= QUIET_MS) outage.push(failure);
    else outages.push([failure]);
  }
  return outages.flatMap((outage) =>
    readings.filter(
      ({ startMs, endMs }) =>
        startMs >= outage[0].endMs + limitMs && outage.some((one) => one.startMs >= endMs),
    ),
  );
}

function missedOutage(reading: Reading): Ruling {
  const lack = isGreen(reading) ? "" : ", and names neither the node nor the service";
  return violated(`after 60 s of failures, ${describeReading(reading)}${lack}`);
}

function describeReading({ host, exitCode, problems }: Reading): string {
  if (exitCode === 0) return `the status on ${host} is green`;
  const titles = problems.map(({ title }) => title).join("; ") || "no list of problems";
  return `the status on ${host} exits with ${exitCode} (${titles})`;
}

function errorNotices({ notices }: Reading): readonly Notice[] {
  return notices.filter(({ kind }) => kind.startsWith("site-"));
}

function names(findings: readonly (Problem | Notice)[], blame: Blame): boolean {
  const subjects = findings.flatMap(({ nodes, services }) => [...nodes, ...services]);
  return subjects.some(({ name }) => blame.names.includes(name));
}

/** Returns since when the readings of all `hosts` are right, once that has lasted on each. */
function steadySince(
  readings: readonly Reading[],
  hosts: readonly string[],
  isRight: (reading: Reading) => boolean,
): number | undefined {
  const runs = hosts.map((host) => {
    const own = readings.filter((reading) => reading.host === host);
    return own.slice(own.findLastIndex((reading) => !isRight(reading)) + 1);
  });
  const lasts = runs.every((run) => run.length > 0 && run.at(-1).endMs - run[0].endMs >= STEADY_MS);
  return lasts ? Math.max(...runs.map(([first]) => first.endMs)) : undefined;
}

/** True if each check has succeeded at each host, so that a silent observer proves nothing. */
function worksSince({ outcomes, hosts }: Trace, sinceMs: number): boolean {
  const good = outcomes.filter((one) => one.startMs >= sinceMs && !isFailure(one));
  const distinct = new Set(good.map(({ check, host }) => `${check} ${host}`));
  return distinct.size === CHECKS.length * hosts.length;
}
