/** Trades a CI job's OIDC token for a certificate, once the manager has proved whose it is. */

import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { connect, type DetailedPeerCertificate } from "node:tls";
import { OIDC_PATH } from "../../../shared/features/access/api.ts";
import { duringAll } from "../../../shared/node/abort-with.ts";
import { fingerprintOfCa } from "../../../shared/node/fingerprint.ts";
import { FileTooLarge, readInputFile } from "../../../shared/node/input-file.ts";
import type { PeerAddress } from "../../../shared/node/listener/peer-address.ts";
import { withTimeout } from "../../../shared/node/with-timeout.ts";
import { formatHostPort } from "../../../shared/util/host-port.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { reasonOf } from "../../base/system-errors.ts";
import { usageError } from "../../base/units.ts";
import { ApiClient, targetFrom } from "../../connection/api-client.ts";
import type { CliContext } from "../../context/context.ts";
import { hostOf, parseAddress } from "./address.ts";
import type { LoginContext } from "./login-file.ts";
import { stacksText } from "./rights.ts";

export interface JobOptions {
  readonly fingerprint: string;
  readonly tokenFile?: string;
  readonly audience?: string;
  readonly as?: string;
}

const TIMEOUT_MS = 30_000;
const CONTEXT = "skep";

export async function logInJob(
  { signal, note }: CliContext,
  managers: string,
  options: JobOptions,
): Promise<LoginContext> {
  const addresses = managers.split(",").map((one) => parseAddress(one, "host"));
  const fingerprint = parseFingerprint(options.fingerprint);
  // The first manager that proves itself gets the token.
  const { address, ca } = await duringAll([signal], (racing) =>
    Promise.any(
      addresses.map(async (one) => ({ address: one, ca: await fetchCa(one, fingerprint, racing) })),
    ),
  ).catch(({ errors }: AggregateError) => {
    throw errors.find((error) => error.exitCode !== EXIT.unavailable) ?? errors[0];
  });
  const Token = await tokenOfJob(options.tokenFile, options.audience ?? fingerprint, signal);
  // Loading the ASN.1 library would add 20 ms to the start of every command.
  const { createSigningRequest } = await import("../../../shared/node/pki.ts");
  const { csrPem: CSR, keyPem } = await createSigningRequest();
  const host = hostOf(address);
  // Anybody can show the CA's certificate. This connection verifies that it has signed the manager's.
  const api = new ApiClient(targetFrom(host, { ca, rejectUnauthorized: true }));
  const body = { Token, CSR, Name: options.as };
  const answer = await api.call(OIDC_PATH, { method: "POST", body, signal });
  const { Login, Certificate, CertificateExpiresAt: until } = answer;
  const rights = `${Login.Role} of ${stacksText(Login)}`;
  note(`Logged in as ${Login.Name} (${rights}) until ${until.slice(11, 19)} UTC.\n`);
  const tls = { "ca.pem": ca, "cert.pem": Certificate, "key.pem": keyPem };
  return { name: CONTEXT, host, tls, managers: addresses.map(hostOf) };
}

/** Also takes openssl's spelling, in upper case with colons. */
function parseFingerprint(text: string): string {
  const digits = text.toLowerCase().replace(/^\s*sha-?256[:= ]|[:\s]/g, "");
  if (/^[\da-f]{64}$/.test(digits)) return `sha256:${digits}`;
  const expected = "sha256: and 64 digits, as `skep access listen --show` prints them";
  throw usageError("--fingerprint", text, expected);
}

/** Returns the certificate with this fingerprint from the manager's handshake. It sends nothing. */
async function fetchCa(
  address: PeerAddress,
  fingerprint: string,
  signal: AbortSignal,
): Promise<string> {
  const where = formatHostPort(address);
  const socket = connect({ ...address, ca: [], rejectUnauthorized: false });
  try {
    await once(socket, "secureConnect", { signal: withTimeout(signal, TIMEOUT_MS) }).catch(
      (error: unknown) => {
        const next = "Has an admin run `skep access listen`, and is the port open in the firewall?";
        throw new CliError(EXIT.unavailable, `cannot reach ${where}: ${reasonOf(error)}. ${next}`);
      },
    );
    const issuer: DetailedPeerCertificate | undefined =
      socket.getPeerCertificate(true).issuerCertificate;
    const ca = issuer && new X509Certificate(issuer.raw).toString();
    if (ca !== undefined && fingerprintOfCa(ca) === fingerprint) return ca;
    const message = `${where} is not the cluster with the fingerprint ${fingerprint}`;
    throw new CliError(EXIT.failed, `${message}. The job's token was not sent`);
  } finally {
    socket.on("error", () => {}).destroy();
  }
}

async function tokenOfJob(
  file: string | undefined,
  audience: string,
  signal: AbortSignal,
): Promise<string> {
  const { env } = process;
  const given = (file === undefined ? env["SKEP_ID_TOKEN"] : readToken(file))?.trim();
  if (given) return given;
  const { ACTIONS_ID_TOKEN_REQUEST_URL: url, ACTIONS_ID_TOKEN_REQUEST_TOKEN: secret } = env;
  if (file === undefined && url && secret) return askGitHub(url, secret, audience, signal);
  throw new CliError(
    EXIT.usage,
    "this job has no OIDC token. On GitHub, give it `permissions: id-token: write`. " +
      `Elsewhere, put a token for the audience ${audience} into SKEP_ID_TOKEN or --token-file`,
  );
}

function readToken(file: string): string {
  try {
    return readInputFile(file).toString();
  } catch (error) {
    // The name is left out, because it may be a token in the wrong place.
    const { code }: NodeJS.ErrnoException = Object(error);
    const reason = error instanceof FileTooLarge ? FileTooLarge.WHY : code;
    throw new CliError(EXIT.usage, `--token-file: cannot read the file: ${reason}`);
  }
}

async function askGitHub(
  requestUrl: string,
  secret: string,
  audience: string,
  signal: AbortSignal,
): Promise<string> {
  try {
    const url = new URL(requestUrl);
    url.searchParams.set("audience", audience);
    const headers = { authorization: `Bearer ${secret}` };
    const answer = await fetch(url, { headers, signal: withTimeout(signal, TIMEOUT_MS) });
    if (!answer.ok) throw new Error(`HTTP ${answer.status}`);
    const { value } = Object(await answer.json());
    if (typeof value !== "string") throw new Error("the answer has no token");
    return value;
  } catch (error) {
    const reason = reasonOf(Object(error).cause ?? error);
    throw new CliError(EXIT.unavailable, `GitHub did not give the job's token: ${reason}`);
  }
}
