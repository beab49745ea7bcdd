/** Trades the OIDC token of a CI job for a certificate. */
import type { Access, AccessTrust } from "../../../../shared/domain/objects.ts";
import { type JobLogin, OIDC_PATH, waitsText } from "../../../../shared/features/access/api.ts";
import { certifyLogin } from "../../../../shared/node/access-ca.ts";
import { fingerprintOfCa } from "../../../../shared/node/fingerprint.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import {
  conform,
  object,
  parseJson,
  refuse,
  show,
  string,
} from "../../../../shared/util/document.ts";
import { ClusterError } from "../../../../shared/util/errors.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";
import { timestamp } from "../../../api/json.ts";
import { type Denial, type HandlerOf, json, type Route, read } from "../../../api/route.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import { caOf } from "../logins/ca.ts";
import { selfOf } from "../logins/report.ts";
import { type Claims, mismatchOf } from "./trust.ts";
import { claimedIssuer, verifyToken } from "./verify-driver.ts";

type Trusting = Access & { readonly trust: AccessTrust };

interface Verified {
  readonly claims: Claims;
  /** The logins whose way to the issuer has led to the token's key. */
  readonly logins: readonly Trusting[];
}

const REQUEST = object({ Token: string, CSR: string, Name: string });
const MAX_SUBJECT = 300;

const logIn: HandlerOf<"POST /skep/v1/access/oidc"> = async (
  { body, caller, signal, now },
  ports,
) => {
  const { Token = "", CSR = "", Name } = conform(parseJson(body), REQUEST, "");
  const { from } = caller;
  // Anybody can write any subject into a token, so the audit gets only a verified one.
  let subject = "an unverified token";
  try {
    const issuer = await claimedIssuer(Token);
    const { cluster, all } = await read(ports, signal, (tx) => ({
      cluster: onlyCluster(tx),
      all: [...tx.all("access")].filter((one): one is Trusting => one.trust?.issuer === issuer),
    }));
    const verified = await verifyFor(all, Token, issuer, now);
    subject = plainLine(String(verified.claims["sub"]), MAX_SUBJECT);
    const ca = caOf(cluster);
    const login = chooseLogin(verified, fingerprintOfCa(ca.certPem), Name, now);
    const endMs = Math.min(ports.now() + login.trust.certificateMs, login.expiresMs);
    // The request is read only now: a crafted one costs a tenth of a second, and anybody can call.
    const Certificate = await certifyLogin(ca, CSR, login.id, endMs);
    const named = { kind: "login", name: login.name, from, accessId: login.id } as const;
    ports.audit?.({ action: "login", subject, caller: named });
    const Login = ports.store.view((tx) => selfOf(tx, login));
    const answer = { Login, Certificate, CertificateExpiresAt: timestamp(endMs) };
    return json<JobLogin>(answer);
  } catch (error) {
    if (!(error instanceof ClusterError) || error.code !== "UNAUTHENTICATED") throw error;
    const { message } = error;
    ports.audit?.({
      action: "login",
      subject,
      refusal: message,
      caller: { kind: "nobody", name: "a CI job", from },
    });
    // The audit would record a thrown refusal again, without the job's subject.
    return json<Denial["value"], 401>({ message }, 401);
  }
};

/** Trusts of one issuer may name different CAs, and each relies only on its own. */
async function verifyFor(
  all: readonly Trusting[],
  token: string,
  issuer: string,
  now: Instant,
): Promise<Verified> {
  const groups = [...Map.groupBy(all, ({ trust }) => trust.caPem ?? "")];
  const results = await Promise.allSettled(
    groups.map(async ([caPem, logins]) => ({
      claims: await verifyToken(token, { issuer, ...(caPem !== "" && { caPem }) }, now),
      logins,
    })),
  );
  const good = results.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
  if (good[0] !== undefined) return { ...good[0], logins: good.flatMap(({ logins }) => logins) };
  if (results[0]?.status === "rejected") throw results[0].reason;
  return refuse("", `the cluster does not trust the issuer ${show(issuer)}`, "UNAUTHENTICATED");
}

function chooseLogin(
  { claims, logins }: Verified,
  audience: string,
  wanted: string | undefined,
  now: Instant,
): Trusting {
  const deny = (why: string): never => refuse("", why, "UNAUTHENTICATED");
  const mismatches = logins.map(({ trust }) => mismatchOf(trust, claims, audience));
  const met = logins.filter((_login, at) => mismatches[at] === undefined);
  if (met.length === 0) {
    const nearest = mismatches.find((one) => one?.isNear) ?? mismatches[0];
    deny(`the cluster does not trust this job: its ${nearest?.text}`);
  }
  const names = met.map(({ name }) => name).join(", ");
  const named = met.filter(({ name }) => name === (wanted ?? name));
  if (named.length === 0) deny(`this job may log in as ${names}, not as ${show(wanted)}`);
  const [login, second] = named.filter(({ expiresMs }) => expiresMs > now);
  if (second !== undefined) deny(`this job may log in as ${names}: choose one with --as NAME`);
  if (login?.waits) deny(waitsText(login.name));
  const expired = named[0]?.name ?? "";
  const renew = sh`skep access update ${expired} --expires 365d`;
  return login ?? deny(`the login ${expired} has expired. An admin renews it: ${renew}`);
}

export const OIDC_ROUTE: Route = {
  method: "POST",
  path: OIDC_PATH,
  access: "admin",
  isPublic: true,
  handler: logIn,
  about:
    "Trades a CI job's `Token` for a certificate (`skep login`). On the port for logins, it is the only route for a client without a certificate.",
};
