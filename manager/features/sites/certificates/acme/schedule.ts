/**
 * Decides when a host may ask the CA. Everything that it looks at is stored, so the limits hold
 * across elections, and across the removal of a service.
 */

import type {
  AcmeAccount,
  AcmeFailure,
  AcmeFailureCause,
  AcmeOrder,
  AcmeUseKind,
  HostCertificate,
  IssuedCertificate,
} from "../../../../../shared/domain/objects.ts";
import { type Backoff, backoffMs } from "../../../../../shared/util/backoff.ts";
import type { Instant } from "../../../../../shared/util/clock.ts";
import { DAY_MS, HOUR_MS, MINUTE_MS } from "../../../../../shared/util/time-units.ts";
import { lifeOf } from "../records.ts";

const WEEK_MS = 7 * DAY_MS;

interface Limit {
  readonly most: number;
  readonly windowMs: number;
}

/**
 * Let's Encrypt's limits for one name. It allows five failed validations an hour, of which one is
 * left for the operator's own tools.
 */
export const LIMITS: Readonly<Record<AcmeUseKind, Limit>> = {
  validation: { most: 4, windowMs: HOUR_MS },
  certificate: { most: 5, windowMs: WEEK_MS },
};

const BACKOFF: Readonly<Record<AcmeFailureCause, Backoff>> = {
  // The CA does not see these attempts.
  "self-check": { firstMs: 5_000, mostMs: 5 * MINUTE_MS },
  unreachable: { firstMs: 5_000, mostMs: 30 * MINUTE_MS },
  refused: { firstMs: MINUTE_MS, mostMs: 6 * HOUR_MS },
  limited: { firstMs: HOUR_MS, mostMs: DAY_MS },
};

/** Let's Encrypt's longest limit lasts a week. A longer Retry-After is more likely an error. */
const MAX_RETRY_AFTER_MS = WEEK_MS;
/** An order that the CA has not finished in this time is given up. */
const ORDER_LIFE_MS = DAY_MS;

export interface Setback {
  readonly cause: AcmeFailureCause;
  readonly message: string;
  /** The CA's Retry-After. */
  readonly retryAfterMs?: number | undefined;
}

/** A time that is far ahead comes from a leader whose clock was wrong, and must not block us. */
const isPlausible = (atMs: Instant, now: Instant): boolean => atMs <= now + HOUR_MS;

/**
 * Returns the failure if it still counts. `skep http acme` with any option forgives the earlier
 * failures, except those for which the CA has asked for a pause.
 */
export function failureOf(
  { failure }: Pick<HostCertificate, "failure">,
  account: AcmeAccount,
  now: Instant,
): AcmeFailure | undefined {
  if (failure?.directory !== account.directory || !isPlausible(failure.atMs, now)) return undefined;
  return failure.cause === "limited" || failure.namedMs === account.namedMs ? failure : undefined;
}

export function nextFailure(
  holder: Pick<HostCertificate, "failure">,
  { cause, message, retryAfterMs }: Setback,
  account: AcmeAccount,
  now: Instant,
): AcmeFailure {
  const last = failureOf(holder, account, now);
  const count = last?.cause === cause ? last.count + 1 : 1;
  // A CA that always says "retry at once" still gets growing pauses.
  const pauseMs =
    retryAfterMs === undefined
      ? backoffMs(BACKOFF[cause], count)
      : Math.max(Math.min(retryAfterMs, MAX_RETRY_AFTER_MS), backoffMs(BACKOFF.unreachable, count));
  const { directory, namedMs } = account;
  return { cause, message, count, atMs: now, nextMs: now + pauseMs, directory, namedMs };
}

/** Without a list of public suffixes, this takes all of `co.uk` for one domain. */
const domainOf = (host: string): string => host.split(".").slice(-2).join(".");

/**
 * True if the host's long pause concerns only its domain: the CA names the domain, or has limited
 * it before. Each waiting host meets such a limit again and again, which must not pause the others.
 * @param before are all records, without this failure
 */
export function isLimitOfDomain(
  host: string,
  { message, atMs, nextMs }: AcmeFailure,
  before: readonly HostCertificate[],
  account: AcmeAccount,
): boolean {
  if (nextMs - atMs < 10 * MINUTE_MS) return false;
  const domain = domainOf(host);
  const isLimited = (record: HostCertificate): boolean =>
    domainOf(record.id) === domain && failureOf(record, account, atMs)?.cause === "limited";
  return message.includes(`${domain}"`) || before.some(isLimited);
}

/**
 * A 429 need not say whether it is about one name or the whole account. So all hosts pause, but
 * only for an hour: a week's limit on one domain must not hold back the renewals of the others.
 */
export function pausedBy(account: AcmeAccount, failure: AcmeFailure): AcmeAccount {
  const nextMs = Math.min(failure.nextMs, failure.atMs + HOUR_MS);
  const isPausedLonger = accountDueMs(account, failure.atMs) >= nextMs;
  return isPausedLonger ? account : { ...account, failure: { ...failure, nextMs } };
}

/** The CA gets no request at all before this time. */
export function accountDueMs(account: AcmeAccount, now: Instant): Instant {
  return failureOf(account, account, now)?.nextMs ?? 0;
}

/** Returns the order that the host continues. */
export function openOrderOf(
  { order }: HostCertificate,
  account: AcmeAccount,
  now: Instant,
): AcmeOrder | undefined {
  const isOpen = order && order.accountUrl === account.url && now < order.placedMs + ORDER_LIFE_MS;
  return isOpen ? order : undefined;
}

/** Returns the host's certificate, unless another directory has issued it. */
export function currentOf(
  { issued }: HostCertificate,
  { directory }: AcmeAccount,
): IssuedCertificate | undefined {
  return issued?.source === directory ? issued : undefined;
}

/** Returns when the host has room for another use of that kind. */
export function limitEndMs(
  { uses }: HostCertificate,
  kind: AcmeUseKind,
  { directory }: AcmeAccount,
  now: Instant,
): Instant {
  const { most, windowMs } = LIMITS[kind];
  const counted = uses.filter(
    (use) => use.kind === kind && use.directory === directory && isPlausible(use.atMs, now),
  );
  const oldest = counted.at(-most);
  return oldest === undefined ? 0 : oldest.atMs + windowMs;
}

/** Returns when the host places an order or continues its open one. */
export function orderDueMs(record: HostCertificate, account: AcmeAccount, now: Instant): Instant {
  const pauses = [accountDueMs(account, now), failureOf(record, account, now)?.nextMs ?? 0];
  if (openOrderOf(record, account, now) !== undefined) return Math.max(...pauses);
  const current = currentOf(record, account);
  // A private CA may issue for a day or an hour, so the week's limit spares ordinary renewals.
  const ordinaryMs = current ? current.receivedMs + lifeOf(current) / 3 : Number.POSITIVE_INFINITY;
  return Math.max(
    ...pauses,
    current?.renewAtMs ?? 0,
    limitEndMs(record, "validation", account, now),
    Math.min(limitEndMs(record, "certificate", account, now), ordinaryMs),
  );
}

export interface RenewalWindow {
  readonly startMs: Instant;
  readonly endMs: Instant;
}

/**
 * Chooses the time of a renewal in the CA's window (RFC 9773 §4.2). Whatever the CA suggests, a
 * tenth of the certificate's life is left for failures.
 * @param fraction random, from 0 to 1
 */
export function chooseRenewal(
  issued: IssuedCertificate,
  window: RenewalWindow,
  fraction: number,
): Instant {
  const latestMs = Math.round(issued.notAfterMs - lifeOf(issued) / 10);
  const [startMs, endMs] = [Math.min(window.startMs, latestMs), Math.min(window.endMs, latestMs)];
  if (startMs <= issued.renewAtMs && issued.renewAtMs <= endMs) return issued.renewAtMs;
  return Math.max(0, Math.round(startMs + fraction * (endMs - startMs)));
}

/** Returns when the record of a host without a service holds nothing of use. */
export function forgetMs({ issued, order, failure, uses }: HostCertificate): Instant {
  return Math.max(
    issued?.notAfterMs ?? 0,
    order === undefined ? 0 : order.placedMs + ORDER_LIFE_MS,
    failure?.nextMs ?? 0,
    ...uses.map(({ kind, atMs }) => atMs + LIMITS[kind].windowMs),
  );
}
