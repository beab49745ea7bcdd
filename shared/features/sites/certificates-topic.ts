/**
 * The sites' certificates, from the leader to the edges. No other node gets these orders, because
 * they hold private keys.
 *
 * An edge serves a routed host that no row names with a self-signed certificate of its own.
 */

import type { Topic } from "../../domain/topic.ts";
import { conform, object, refuse, show, string } from "../../util/document.ts";

/**
 * The row's key stays the same when the certificate is renewed or replaced. It consists of letters,
 * digits and `._:-`.
 */
export interface SiteCertificate {
  readonly kind: "certificate";
  /** The routed hosts that get this certificate, sorted. A host is in one row at most. */
  readonly hosts: readonly string[];
  /** The leaf, then its issuers. The leader writes both texts anew: PEM blocks without blank lines. */
  readonly chainPem: string;
  /** PKCS #8. */
  readonly keyPem: string;
  /** SHA-256 of the chain, in lower-case hex. It changes whenever the chain or the key does. */
  readonly digest: string;
}

/**
 * An edge answers `GET /.well-known/acme-challenge/TOKEN` on port 80 of a routed host with
 * `TOKEN.THUMBPRINT` (RFC 8555 §8.3). Without this row, that path is routed like any other.
 */
export interface ChallengeAnswer {
  readonly kind: "challenge";
  /** Of the ACME account's public key: 43 characters of base64url. It is no secret. */
  readonly thumbprint: string;
}

export type CertificateOrder = SiteCertificate | ChallengeAnswer;

/** The key of the one `ChallengeAnswer`. */
export const CHALLENGE_KEY = "challenge";

/** An edge reports on each order under the order's key. */
export interface CertificateReport {
  /** The `digest` or `thumbprint` that the running proxy serves; empty if it serves none. */
  readonly inForce: string;
  /** Why the proxy does not serve the ordered one. */
  readonly error?: string;
}

const REPORT = object({ inForce: string, error: string });
const MAX_ERROR_LENGTH = 500;

export const CERTIFICATES_TOPIC: Topic<CertificateOrder, CertificateReport> = {
  name: "certificates",
  maxReports: 20_000,
  parseReport(document) {
    const { inForce = "", error } = conform(document, REPORT, "");
    if (!/^[\w-]{0,64}$/.test(inForce)) {
      refuse("inForce", `${show(inForce)}: expected a digest or a thumbprint`);
    }
    return error === undefined ? { inForce } : { inForce, error: error.slice(0, MAX_ERROR_LENGTH) };
  },
};
