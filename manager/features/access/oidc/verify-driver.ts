/** Verifies tokens with the keys that a trusted issuer publishes. */
import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import type { JSONWebKeySet } from "jose";
import type { AccessTrust } from "../../../../shared/domain/objects.ts";
import { SKEP_VERSION } from "../../../../shared/domain/version.ts";
import { systemClock } from "../../../../shared/node/clock.ts";
import { readText } from "../../../../shared/node/docker-client/answers.ts";
import { get as httpGet } from "../../../../shared/node/owned/http.ts";
import { get as httpsGet } from "../../../../shared/node/owned/https.ts";
import { sleep } from "../../../../shared/node/sleep.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { refuse, show } from "../../../../shared/util/document.ts";
import { ClusterError, messageOf } from "../../../../shared/util/errors.ts";
import { type Claims, isSecure, sameIssuer } from "./trust.ts";

type Issuer = Pick<AccessTrust, "issuer" | "caPem">;

interface Fetched {
  /** When the request starts. */
  readonly atMs: Instant;
  readonly keys: Promise<JSONWebKeySet>;
  hasFailed: boolean;
}

/** Only those with a public key: anybody could sign with `none`, or with HS256 and that key. */
const ALGORITHMS = ["RS", "PS", "ES"].flatMap((kind) => [256, 384, 512].map((bits) => kind + bits));
/** A key that the issuer has withdrawn works for at most this long. */
const KEYS_LIFE_MS = 5 * 60_000;
/** Bounds what strangers' tokens cost the issuer. */
const FETCH_PAUSE_MS = 2_000;
const FETCH_TIMEOUT_MS = 5_000;
const MAX_BYTES = 256 << 10;
/** A manager's clock may be behind the issuer's. */
const EARLY_SECONDS = 60;
const OTHER_KEY = /^ERR_JWKS_NO_MATCHING_KEY$|^ERR_JWS_SIGNATURE_VERIFICATION_FAILED$/;

const fetched = new Map<string, Fetched>();

/** Returns the issuer that a token claims, which is only good for choosing among the trusted. */
export async function claimedIssuer(token: string): Promise<string> {
  const { decodeJwt } = await import("jose");
  try {
    return sameIssuer(String(decodeJwt(token).iss));
  } catch {
    return refuse("", "the token is no JWT", "UNAUTHENTICATED");
  }
}

/**
 * Checks the signature and the times of a token, and returns its claims.
 * @throws UNAUTHENTICATED, or UNAVAILABLE if the issuer does not give its keys
 */
export async function verifyToken(token: string, issuer: Issuer, now: Instant): Promise<Claims> {
  const { createLocalJWKSet, jwtVerify } = await import("jose");
  const options = {
    algorithms: [...ALGORITHMS, "EdDSA"],
    issuer: [issuer.issuer, `${issuer.issuer}/`],
    requiredClaims: ["exp", "sub", "aud"],
    currentDate: new Date(now),
    clockTolerance: EARLY_SECONDS,
  };
  const verify = async (maxAgeMs: number): Promise<Claims> => {
    const keys = createLocalJWKSet(await keysOf(issuer, maxAgeMs));
    const { payload } = await jwtVerify(token, keys, options);
    if ((payload.exp ?? 0) * 1000 <= now) throw new Error("it has expired");
    return payload;
  };
  try {
    return await verify(KEYS_LIFE_MS).catch((error: unknown) => {
      if (!OTHER_KEY.test(String(Object(error).code))) throw error;
      // The issuer may have a new key.
      return verify(0);
    });
  } catch (error) {
    if (error instanceof ClusterError) throw error;
    const why = Object(error).code === "ERR_JWT_EXPIRED" ? "it has expired" : messageOf(error);
    return refuse("", `the token is not valid: ${why}`, "UNAUTHENTICATED");
  }
}

/** Callers that need newer keys wait for the same next request. */
function keysOf(issuer: Issuer, maxAgeMs: number): Promise<JSONWebKeySet> {
  const now = performance.now();
  for (const [key, { atMs }] of fetched) if (now - atMs > KEYS_LIFE_MS) fetched.delete(key);
  const key = `${issuer.issuer} ${issuer.caPem}`;
  const last = fetched.get(key);
  if (last !== undefined && !last.hasFailed && now - last.atMs <= maxAgeMs) return last.keys;
  const atMs = last === undefined ? now : Math.max(now, last.atMs + FETCH_PAUSE_MS);
  const keys = sleep(systemClock, atMs - now).then(() => fetchKeys(issuer));
  const next = { atMs, keys, hasFailed: false };
  keys.catch(() => {
    next.hasFailed = true;
  });
  fetched.set(key, next);
  return keys;
}

async function fetchKeys({ issuer, caPem }: Issuer): Promise<JSONWebKeySet> {
  try {
    const discovery = await getJson(new URL(`${issuer}/.well-known/openid-configuration`), caPem);
    const { issuer: named, jwks_uri: keysAt } = Object(discovery);
    if (sameIssuer(String(named)) !== issuer) throw new Error(`it calls itself ${show(named)}`);
    const url = new URL(String(keysAt));
    const isAsSecure = url.protocol === "https:" || (issuer.startsWith("http:") && isSecure(url));
    if (!isAsSecure) throw new Error(`jwks_uri: ${show(keysAt)}: expected an https:// URL`);
    const { keys } = Object(await getJson(url, caPem));
    if (!Array.isArray(keys)) throw new Error("its jwks_uri has no list of keys");
    return { keys };
  } catch (error) {
    return refuse("", `cannot get the keys of ${issuer}: ${messageOf(error)}`, "UNAVAILABLE");
  }
}

/** Follows no redirect. */
async function getJson(url: URL, ca: string | undefined): Promise<unknown> {
  const request = (url.protocol === "https:" ? httpsGet : httpGet)(url, {
    headers: { accept: "application/json", "user-agent": `skep/${SKEP_VERSION}` },
    agent: false,
    signal: AbortSignal.timeout(FETCH_TIMEOUT_MS),
    ...(ca !== undefined && { ca }),
  });
  try {
    const [response] = (await once(request, "response")) as [IncomingMessage];
    if (response.statusCode !== 200) throw new Error(`HTTP ${response.statusCode}`);
    const tooLong = (): Error => new Error(`its answer has more than ${MAX_BYTES} bytes`);
    const text = await readText(response, { maxBytes: MAX_BYTES, tooLong });
    if (!text.trimStart().startsWith("{")) throw new Error("its answer is not JSON");
    return JSON.parse(text);
  } finally {
    request.destroy();
  }
}
