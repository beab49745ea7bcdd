/** What the API says about certificates. None of it is secret. Times are in RFC 3339. */

export type CertificateSource = "acme" | "local" | "secret";

/**
 * A host that is `waiting` or `failed` has no certificate, and the edges serve it with a self-signed
 * one. A `valid` certificate may have a `Problem` too, such as a renewal that fails.
 */
export type CertificateState = "valid" | "expired" | "waiting" | "failed";

export interface CertificateStatus {
  readonly Source: CertificateSource;
  readonly State: CertificateState;
  readonly Secret?: string;
  readonly Issuer?: string;
  readonly NotAfter?: string;
  /** When the leader next asks for a certificate. */
  readonly NextTry?: string;
  /** Says why the host lacks the certificate that it should have. */
  readonly Problem?: string;
}

export interface AcmeStatus {
  readonly State: "off" | "registering" | "failed" | "registered";
  readonly Directory?: string;
  readonly Email?: string;
  readonly AccountURL?: string;
  readonly TermsOfService?: string;
  /** True if the directory's TLS has roots of its own. */
  readonly PrivateCA?: boolean;
  readonly BindingKeyID?: string;
  readonly SelfCheck?: boolean;
  readonly Problem?: string;
  readonly NextTry?: string;
}

/** The body of `POST /skep/v1/http/acme`. An absent field keeps its value. */
export interface AcmeSettings {
  readonly Directory?: string;
  readonly Email?: string;
  /** PEM. */
  readonly CA?: string;
  readonly BindingKeyID?: string;
  /** In base64url. */
  readonly BindingKey?: string;
  readonly SelfCheck?: boolean;
}

export interface LocalCaReport {
  /** PEM. */
  readonly Certificate: string;
  readonly Domains: readonly string[];
  readonly NotAfter: string;
}
