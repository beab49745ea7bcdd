/** The certificate of this node's web page: the operator's files, or skepd's own. */
import { X509Certificate } from "node:crypto";
import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { createSecureContext } from "node:tls";
import { readFileIfAny, writeFileAtomic } from "../../shared/node/atomic-file.ts";
import { readInputBytes } from "../../shared/node/input-file.ts";
import { createServerCertificate } from "../../shared/node/pki.ts";
import type { KeyPair } from "../../shared/node/tls.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { ClusterError, messageOf } from "../../shared/util/errors.ts";
import { DAY_MS } from "../../shared/util/time-units.ts";
import { pemOf } from "../config/saved-pem.ts";

const RENEW_BEFORE_MS = 30 * DAY_MS;

export interface CertificateSource {
  /** Of the operator's files; empty for skepd's own. */
  readonly certFile: string;
  readonly keyFile: string;
  /** Where skepd keeps its own. */
  readonly folder: string;
  /** Host names and addresses for it. */
  readonly names: () => readonly string[];
}

export async function loadCertificate(source: CertificateSource, now: Instant): Promise<KeyPair> {
  const { certFile, keyFile } = source;
  if (certFile === "") return ownCertificate(source, now);
  try {
    const [certPem, keyPem] = await Promise.all([
      readInputBytes(certFile).then(pemOf),
      readInputBytes(keyFile).then(pemOf),
    ]);
    // Fails while another program has replaced only one of the two.
    createSecureContext({ cert: certPem, key: keyPem });
    return { certPem, keyPem };
  } catch (error) {
    throw new ClusterError("FAILED_PRECONDITION", `ui-tls-cert: ${messageOf(error)}`);
  }
}

/** One file, so that certificate and key always fit. */
async function ownCertificate(
  { folder, names }: CertificateSource,
  now: Instant,
): Promise<KeyPair> {
  const path = join(folder, "certificate.pem");
  const kept = await readFileIfAny(path);
  if (kept !== undefined && Date.parse(new X509Certificate(kept).validTo) - now > RENEW_BEFORE_MS) {
    return { certPem: kept, keyPem: kept };
  }
  const made = await createServerCertificate(names(), now);
  const both = `${made.certPem}${made.keyPem}`;
  await mkdir(folder, { recursive: true, mode: 0o700 });
  await writeFileAtomic(path, both, 0o600);
  return { certPem: both, keyPem: both };
}

/** As browsers show it: `AB:CD:…`. */
export function fingerprintOf({ certPem }: KeyPair): string {
  return new X509Certificate(certPem).fingerprint256;
}
