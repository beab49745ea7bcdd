/** Digests that identify keys and certificates. */
import { createHash, X509Certificate } from "node:crypto";

/** Returns the SHA-256 of a public key's or a certificate's DER, in lower-case hex. */
export function digestOfDer(der: Uint8Array): string {
  return createHash("sha256").update(der).digest("hex");
}

/** `skep login` checks a manager against this text, which is also the audience of a job's token. */
export function fingerprintOfCa(certPem: string): string {
  return `sha256:${digestOfDer(new X509Certificate(certPem).raw)}`;
}
