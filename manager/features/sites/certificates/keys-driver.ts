/** Makes keys, signing requests, the local CA and its certificates. */
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
} from "node:crypto";
import type { LocalCa } from "../../../../shared/domain/objects.ts";
import { type HostName, LOCAL_DOMAINS } from "../../../../shared/features/sites/host-name.ts";
import {
  distinguishedName,
  KEY_USAGE,
  keyIdOf,
  spkiOf,
  writeCertificate,
  writeSigningRequest,
} from "../../../../shared/node/x509.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { LOCAL_LIFE_MS } from "./local-rules.ts";
import type { ServedCertificate } from "./pem-bundle.ts";

const CA_LIFE_MS = 20 * 365 * 86_400_000;
/** A browser's clock may be behind the leader's. */
const BACKDATE_MS = 3_600_000;
/** X.509 allows no longer common name. */
const MAX_COMMON_NAME = 64;

const newKey = (): KeyObject => generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
const pemOf = (key: KeyObject): string => key.export({ type: "pkcs8", format: "pem" }).toString();
/** A certificate's times have no fraction of a second. */
const inSeconds = (ms: Instant): Instant => ms - (ms % 1_000);

export function newKeyPem(): string {
  return pemOf(newKey());
}

/** RFC 7638 hashes these four members in this order. */
export function thumbprintOf(keyPem: string): string {
  const { crv, kty, x, y } = createPublicKey(keyPem).export({ format: "jwk" });
  return createHash("sha256").update(JSON.stringify({ crv, kty, x, y })).digest("base64url");
}

export function signingRequest(host: HostName, keyPem: string): Promise<string> {
  const subject = distinguishedName(host.length > MAX_COMMON_NAME ? {} : { CN: host });
  return writeSigningRequest(subject, createPrivateKey(keyPem), [host]);
}

/** Its name includes a part of its key's id, so that a browser can hold those of several clusters. */
export async function newLocalCa(now: Instant): Promise<LocalCa> {
  const key = newKey();
  const spki = spkiOf(key);
  const keyId = keyIdOf(spki);
  const name = `Skep local CA ${keyId.toString("hex", 0, 4)}`;
  const subject = distinguishedName({ CN: name });
  const notAfterMs = inSeconds(now + CA_LIFE_MS);
  const content = {
    subject,
    spki,
    keyId,
    // The CA stays usable if the leader's clock is corrected by any amount.
    notBeforeMs: Math.min(now - BACKDATE_MS, Date.UTC(2025, 0)),
    notAfterMs,
    pathLength: 0,
    keyUsage: KEY_USAGE.keyCertSign,
    purposes: ["server"] as const,
    onlyDomains: LOCAL_DOMAINS,
  };
  const certPem = await writeCertificate(content, { subject, key });
  return { name, certPem, keyPem: pemOf(key), notAfterMs };
}

export async function issueLocally(
  ca: LocalCa,
  host: HostName,
  now: Instant,
): Promise<ServedCertificate> {
  const [key, caKey] = [newKey(), createPrivateKey(ca.keyPem)];
  const spki = spkiOf(key);
  const notBeforeMs = inSeconds(now - BACKDATE_MS);
  const notAfterMs = notBeforeMs + LOCAL_LIFE_MS;
  const content = {
    subject: distinguishedName({ O: "Skep", ...(host.length <= MAX_COMMON_NAME && { CN: host }) }),
    spki,
    keyId: keyIdOf(spki),
    notBeforeMs,
    notAfterMs,
    keyUsage: KEY_USAGE.digitalSignature,
    purposes: ["server"] as const,
    names: [host],
  };
  const subject = distinguishedName({ CN: ca.name });
  const issuer = { subject, key: caKey, keyId: keyIdOf(spkiOf(caKey)) };
  const chainPem = await writeCertificate(content, issuer);
  return { chainPem, keyPem: pemOf(key), issuer: ca.name, notBeforeMs, notAfterMs };
}
