/** Makes a certificate for a test's own server. */
import { generateKeyPairSync } from "node:crypto";
import { distinguishedName, KEY_USAGE, spkiOf, writeCertificate } from "../../shared/node/x509.ts";

const DAY_MS = 86_400_000;

interface SelfSignedOptions {
  /** The host names and addresses that it covers. */
  readonly names?: readonly string[];
  /** Lets a client take the certificate as a root. */
  readonly isCa?: boolean;
  /** How many CAs may be below a root. None by default. */
  readonly pathLength?: number;
  /** 30 days by default. */
  readonly validMs?: number;
}

export async function selfSigned(
  CN: string,
  { names, isCa = false, pathLength = 0, validMs = 30 * DAY_MS }: SelfSignedOptions = {},
): Promise<{ readonly certificatePem: string; readonly keyPem: string }> {
  const { privateKey: key } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const subject = distinguishedName({ CN });
  const content = {
    subject,
    spki: spkiOf(key),
    notBeforeMs: Date.now() - DAY_MS,
    notAfterMs: Date.now() + validMs,
    keyUsage: KEY_USAGE.digitalSignature | (isCa ? KEY_USAGE.keyCertSign : 0),
    ...(isCa && { pathLength }),
    ...(names && { names }),
  };
  const keyPem = key.export({ type: "pkcs8", format: "pem" }).toString();
  return { certificatePem: await writeCertificate(content, { subject, key }), keyPem };
}
