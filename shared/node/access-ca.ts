/** The certificates of logins and of their port. They come from a CA that no node trusts. */
import type { Instant } from "../util/clock.ts";
import { createRoot, issuerOf, requestedKey, SINCE_EVER } from "./pki.ts";
import type { KeyPair } from "./tls-keys.ts";
import {
  type CertificateContent,
  distinguishedName,
  KEY_USAGE,
  keyIdOf,
  readValidity,
  writeCertificate,
} from "./x509.ts";

const SERVER_LIFE_MS = 30 * 86_400_000;

export function createAccessCa(now: Instant): Promise<KeyPair> {
  return createRoot(now, "skep-access-ca");
}

/**
 * The certificate names the login's id and nothing else.
 * @param notAfterMs by default it lasts as long as the CA, since the login has its own expiry
 */
export function certifyLogin(
  ca: KeyPair,
  csrPem: string,
  accessId: string,
  notAfterMs: Instant = readValidity(ca.certPem).notAfterMs,
): Promise<string> {
  const subject = distinguishedName({ CN: accessId });
  return certify(ca, csrPem, { subject, notAfterMs, purposes: ["client"] });
}

/** @param names host names and addresses */
export function certifyPort(
  ca: KeyPair,
  csrPem: string,
  names: readonly string[],
  now: Instant,
): Promise<string> {
  const subject = distinguishedName({ CN: "Skep manager" });
  const notAfterMs = now + SERVER_LIFE_MS;
  return certify(ca, csrPem, { subject, notAfterMs, purposes: ["server"], names });
}

function certify(
  ca: KeyPair,
  csrPem: string,
  content: Pick<CertificateContent, "subject" | "notAfterMs" | "purposes" | "names">,
): Promise<string> {
  const spki = requestedKey(csrPem);
  const key = { spki, keyId: keyIdOf(spki), keyUsage: KEY_USAGE.digitalSignature };
  return writeCertificate({ ...content, ...key, notBeforeMs: SINCE_EVER }, issuerOf(ca));
}
