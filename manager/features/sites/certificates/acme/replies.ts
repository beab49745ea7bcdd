/** Parses what a CA answers (RFC 8555 §7.1, RFC 9773 §4.2). Bad answers throw a ClusterError. */
import type { Instant } from "../../../../../shared/util/clock.ts";
import {
  boolean,
  choice,
  conform,
  list,
  object,
  refuse,
  string,
} from "../../../../../shared/util/document.ts";
import { plainLine } from "../../../../../shared/util/plain-text.ts";
import { AcmeError, type AuthorizationState, type OrderState } from "./acme-ports.ts";
import type { RenewalWindow } from "./schedule.ts";

const PROBLEM = object({ type: string, detail: string });
const DIRECTORY = object({
  newAccount: string,
  newOrder: string,
  renewalInfo: string,
  meta: object({ termsOfService: string, externalAccountRequired: boolean }),
});
const ORDER = object({
  status: choice("pending", "ready", "processing", "valid", "invalid"),
  authorizations: list(string),
  finalize: string,
  certificate: string,
  error: PROBLEM,
});
const AUTHORIZATION = object({
  status: string,
  challenges: list(object({ type: string, url: string, status: string, error: PROBLEM })),
});
const RENEWAL = object({ suggestedWindow: object({ start: string, end: string }) });

const MAX_TEXT_LENGTH = 500;
const MAX_URL_LENGTH = 2_000;

const lineOf = (text: string | undefined): string | undefined =>
  text ? plainLine(text, MAX_TEXT_LENGTH) : undefined;

/** Skep stores and prints such URLs, and sends requests to no others. */
export function isHttpsUrl(text: unknown): text is string {
  if (typeof text !== "string" || text.length > MAX_URL_LENGTH) return false;
  return /^https:\/\/[!-~]+$/.test(text) && URL.canParse(text);
}

export interface Directory {
  readonly newAccount: string;
  readonly newOrder: string;
  readonly renewalInfo: string | undefined;
  readonly termsUrl: string | undefined;
  readonly needsBinding: boolean;
}

export function parseDirectory(document: unknown): Directory {
  const isObject = typeof document === "object";
  const { newAccount, newOrder, renewalInfo, meta } = conform(
    isObject ? document : {},
    DIRECTORY,
    "",
  );
  if (newAccount === undefined || newOrder === undefined) {
    return refuse("", "expected an ACME directory, with newAccount and newOrder");
  }
  const needsBinding = meta?.externalAccountRequired === true;
  return {
    newAccount,
    newOrder,
    renewalInfo,
    termsUrl: lineOf(meta?.termsOfService),
    needsBinding,
  };
}

export function parseOrder(document: unknown): OrderState {
  const { status, authorizations, finalize, certificate, error } = conform(
    document,
    ORDER,
    "order",
  );
  return {
    status: status ?? refuse("order.status", "expected a status"),
    authorizationUrl: authorizations?.[0] ?? "",
    finalizeUrl: finalize ?? "",
    certificateUrl: certificate ?? "",
    error: lineOf(error?.detail),
  };
}

export function parseAuthorization(document: unknown): AuthorizationState {
  const { status, challenges = [] } = conform(document, AUTHORIZATION, "authorization");
  const challenge = challenges.find(({ type }) => type === "http-01");
  const challengeUrl = challenge?.url ?? "";
  if (status === "valid") return { status: "started", challengeUrl };
  if (status !== "pending") {
    return { status: "failed", challengeUrl, error: lineOf(challenge?.error?.detail) };
  }
  if (challenge === undefined) {
    return { status: "failed", challengeUrl, error: "it offers no HTTP-01 challenge for the host" };
  }
  return { status: challenge.status === "pending" ? "unanswered" : "started", challengeUrl };
}

export function parseRenewal(document: unknown): RenewalWindow {
  const { start = "", end = "" } = conform(document, RENEWAL, "renewalInfo").suggestedWindow ?? {};
  const [startMs, endMs] = [Date.parse(start), Date.parse(end)];
  if (!(startMs < endMs)) refuse("suggestedWindow", "expected a start before its end");
  return { startMs, endMs };
}

/** The header holds seconds or a date. */
export function parseRetryAfter(header: unknown, now: Instant): number | undefined {
  if (typeof header !== "string") return undefined;
  const ms = /^\d+$/.test(header) ? Number(header) * 1_000 : Date.parse(header) - now;
  return Number.isNaN(ms) ? undefined : Math.max(0, ms);
}

/**
 * Describes an answer that is no success. Its body may be any page, such as a proxy's.
 * @param namesPause is true if the answer has Retry-After, also one that is unreadable
 */
export function errorOfReply(
  status: number,
  body: unknown,
  retryAfterMs?: number,
  namesPause: boolean = retryAfterMs !== undefined,
): AcmeError {
  const { type: urn, detail }: { type?: unknown; detail?: unknown } = Object(body);
  const type = typeof urn === "string" ? (urn.split(":").at(-1) ?? "") : "";
  const said = (typeof detail === "string" && lineOf(detail)) || `HTTP status ${status}`;
  const isPause = status === 429 ? namesPause : status >= 500 && retryAfterMs !== undefined;
  if (isPause || type === "rateLimited") {
    return new AcmeError("limited", `the CA asks for a pause: ${said}`, { type, retryAfterMs });
  }
  // A bare 429 comes from a web server that counts requests a second, and is no quota.
  if (status === 429) return new AcmeError("unreachable", `the CA is busy: ${said}`, { type });
  const isFinal = status >= 400 && status < 500 && status !== 408 && type !== "badNonce";
  return isFinal
    ? new AcmeError("refused", `the CA refuses: ${said}`, { type })
    : new AcmeError("unreachable", `the CA has a fault: ${said}`, { type });
}
