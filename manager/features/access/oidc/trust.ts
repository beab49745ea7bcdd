/** Parses a trust, and decides whether the claims of a verified token meet it. */
import type { AccessTrust } from "../../../../shared/domain/objects.ts";
import type { TrustSettings } from "../../../../shared/features/access/api.ts";
import {
  type Fields,
  integer,
  list,
  object,
  refuse,
  type Shape,
  show,
  string,
} from "../../../../shared/util/document.ts";
import { parseRoots } from "../../sites/certificates/pem-bundle.ts";

export type Claims = Readonly<Record<string, unknown>>;

export type GivenTrust = Partial<TrustSettings>;

export const TRUST: Shape<GivenTrust> & { readonly fields: Fields } = object({
  Issuer: string,
  Claims: list(string),
  Audience: string,
  CertificateSeconds: integer(1, 12 * 3_600, "1 second to 12 hours"),
  CA: string,
});

const DEFAULT_CERTIFICATE_SECONDS = 15 * 60;
const MAX_CLAIMS = 50;
const MAX_TEXT = 1_000;

/** These claims name a repository by an id, which a new repository of the same name does not get. */
const ID_CLAIM = /(?:repository|project)[-_]?(?:uu)?id$/i;
/** Here anybody can take the name of a removed repository, and with it the subject. */
const ID_CLAIMS_OF_ISSUERS: ReadonlyMap<string, string> = new Map([
  ["token.actions.githubusercontent.com", "repository_id"],
  ["gitlab.com", "project_id"],
]);

/**
 * What may have started a job, unless the trust names the claim. GitHub gives the default branch as
 * the `ref` of jobs that strangers start: `pull_request_target`, `issue_comment`, `workflow_run`.
 */
const USUAL_CAUSES: ReadonlyMap<string, readonly string[]> = new Map([
  ["event_name", ["push", "workflow_dispatch", "release", "schedule"]],
  ["pipeline_source", ["push", "web", "schedule", "api", "trigger", "pipeline", "parent_pipeline"]],
]);

export function parseTrust(given: GivenTrust): AccessTrust {
  const { Issuer = "", Audience, CA, CertificateSeconds = DEFAULT_CERTIFICATE_SECONDS } = given;
  const claims = [...new Set(given.Claims)];
  const url = URL.canParse(Issuer) && Issuer.length <= MAX_TEXT ? new URL(Issuer) : undefined;
  if (url === undefined || !isSecure(url) || /[\s?#@]/.test(Issuer)) {
    refuse("Issuer", `${show(Issuer)}: expected an https:// URL without a user or a query`);
  }
  if (claims.length > MAX_CLAIMS) refuse("Claims", `expected at most ${MAX_CLAIMS}`);
  const bad = claims.find(
    (one) => !/^[^\s=]+=(?:[^*]+|[^*]*\*)$/.test(one) || one.length > MAX_TEXT,
  );
  if (bad !== undefined)
    refuse("Claims", `${show(bad)}: expected NAME=VALUE, with * only at the end`);
  requirePin(url, claims);
  if (Audience === "" || (Audience ?? "").length > MAX_TEXT) {
    refuse("Audience", `${show(Audience)}: expected 1 to ${MAX_TEXT} characters`);
  }
  return {
    issuer: sameIssuer(url.href),
    claims,
    certificateMs: CertificateSeconds * 1000,
    ...(Audience !== undefined && { audience: Audience }),
    ...(CA !== undefined && { caPem: parseRoots(CA, "issuer") }),
  };
}

/** Plain HTTP is for an issuer on the manager's own machine. */
export function isSecure({ protocol, hostname }: URL): boolean {
  const isLoopback = /^(?:localhost|127(?:\.\d+){3}|\[::1\])$/.test(hostname);
  return protocol === "https:" || (protocol === "http:" && isLoopback);
}

/** Returns an issuer's URL in the spelling that trusts store. */
export function sameIssuer(url: string): string {
  return url.replace(/\/$/, "");
}

/** Without a pin, every customer of the issuer would get in. */
function requirePin({ hostname }: URL, claims: readonly string[]): void {
  const needed = ID_CLAIMS_OF_ISSUERS.get(hostname);
  if (pinsOf(claims).some((name) => name === (needed ?? name))) return;
  const expected =
    needed === undefined
      ? "sub, or a repository's id such as repository_id or project_id"
      : `${needed}, since another owner may get a repository's name`;
  refuse("Claims", `nothing pins the job's repository: expected a value without * for ${expected}`);
}

function pinsOf(claims: readonly string[]): readonly string[] {
  return [...valuesByName(claims)]
    .filter(([name]) => name === "sub" || ID_CLAIM.test(name))
    .filter(([, values]) => !values.some((value) => value.endsWith("*")))
    .map(([name]) => name);
}

function valuesByName(claims: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const groups = Map.groupBy(claims, (claim) => claim.slice(0, claim.indexOf("=")));
  return new Map(
    [...groups].map(([name, alike]) => [name, alike.map((one) => one.slice(name.length + 1))]),
  );
}

export interface Mismatch {
  /** Like `ref is "refs/heads/dev"`. It has the token's values, and none of the trust's. */
  readonly text: string;
  /** The token is from the trust's repository. */
  readonly isNear: boolean;
}

/** Returns undefined if the claims meet the trust. */
export function mismatchOf(
  trust: AccessTrust,
  claims: Claims,
  defaultAudience: string,
): Mismatch | undefined {
  const usual = [...USUAL_CAUSES].filter(([name]) => Object.hasOwn(claims, name));
  const wanted = new Map([...usual, ...valuesByName(trust.claims)]);
  const wrong = [...wanted]
    .filter(([name, values]) => !values.some((value) => matches(claims[name], value)))
    .map(([name]) => name);
  const pins = pinsOf(trust.claims).filter((name) => wrong.includes(name));
  const isForUs = [claims["aud"]].flat().includes(trust.audience ?? defaultAudience);
  const [name] = [...pins, ...(isForUs ? [] : ["aud"]), ...wrong];
  if (name === undefined) return undefined;
  const text = `${name} is ${Object.hasOwn(claims, name) ? show(claims[name]) : "missing"}`;
  return { text, isNear: pins.length === 0 };
}

/** Issuers write ids and flags as text or as JSON's own values. One item of a list is enough. */
function matches(claim: unknown, wanted: string): boolean {
  return [claim]
    .flat()
    .filter((one) => ["string", "number", "boolean"].includes(typeof one))
    .map(String)
    .some((text) =>
      wanted.endsWith("*") ? text.startsWith(wanted.slice(0, -1)) : text === wanted,
    );
}
