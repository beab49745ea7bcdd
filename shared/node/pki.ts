/** X.509 certificates as in Swarm: ECDSA P-256, one root, a certificate per node. */
import {
  createHash,
  createPrivateKey,
  generateKeyPairSync,
  type KeyObject,
  X509Certificate,
} from "node:crypto";
// `toLegacyObject` breaks node:tls for the whole process unless that is loaded first.
import "node:tls";
import {
  type Caller,
  callerFromSubject,
  certificateNames,
  ROLE_UNITS,
} from "../domain/api/caller.ts";
import type { NodeRole } from "../domain/objects.ts";
import { cached } from "../util/cached.ts";
import type { Instant } from "../util/clock.ts";
import { refuse } from "../util/document.ts";
import { messageOf } from "../util/errors.ts";
import type { ClusterId, NodeId } from "../util/ids.ts";
import { DAY_MS, HOUR_MS } from "../util/time-units.ts";
import { splitPem } from "./split-pem.ts";
import type { KeyPair } from "./tls.ts";
import {
  type CertificateContent,
  distinguishedName,
  type Issuer,
  KEY_USAGE,
  keyIdOf,
  readFields,
  readSigningRequest,
  readValidity,
  spkiOf,
  type Validity,
  validityAsWritten,
  writeCertificate,
  writeSigningRequest,
} from "./x509.ts";

const ROOT_LIFE_MS = 20 * 365 * DAY_MS;
/** Browsers accept no longer life. */
const SERVER_CERT_LIFE_MS = 825 * DAY_MS;

export const DEFAULT_CERT_LIFE_MS: number = 90 * DAY_MS;
export const MIN_CERT_LIFE_MS: number = HOUR_MS;
/** Certificates begin an hour early, because clocks differ. */
const BACKDATE_MS = HOUR_MS;
/** A certificate that begins here can't be "not yet valid", however wrong a clock is or was. */
export const SINCE_EVER: Instant = 0;
/** A clock that shows an earlier time has not been set. */
const EARLIEST_NOW: Instant = Date.UTC(2026, 0);
export const CA_KEY_USAGE: number = KEY_USAGE.keyCertSign | KEY_USAGE.cRLSign;

export function createRoot(now: Instant, name = "swarm-ca"): Promise<KeyPair> {
  return selfSigned({
    subject: distinguishedName({ CN: name }),
    notBeforeMs: SINCE_EVER,
    notAfterMs: Math.max(now, EARLIEST_NOW) + ROOT_LIFE_MS,
    pathLength: 1,
    keyUsage: CA_KEY_USAGE,
  });
}

/** Self-signed, for browsers. @param names host names and addresses */
export function createServerCertificate(names: readonly string[], now: Instant): Promise<KeyPair> {
  return selfSigned({
    subject: distinguishedName({ O: "Skep", CN: names[0] ?? "skepd" }),
    notBeforeMs: now - BACKDATE_MS,
    notAfterMs: now + SERVER_CERT_LIFE_MS - BACKDATE_MS,
    keyUsage: KEY_USAGE.digitalSignature,
    purposes: ["server"],
    names,
  });
}

async function selfSigned(content: Omit<CertificateContent, "spki">): Promise<KeyPair> {
  const { key, keyPem } = newKey();
  const spki = spkiOf(key);
  const issuer = { subject: content.subject, key };
  // Every root is named swarm-ca. The key identifier distinguishes them.
  const certPem = await writeCertificate({ ...content, spki, keyId: keyIdOf(spki) }, issuer);
  return { certPem, keyPem };
}

export interface SigningRequest {
  readonly csrPem: string;
  readonly keyPem: string;
}

/** The CA decides the subject. @param keyPem default: a new key */
export async function createSigningRequest(
  keyPem: string = newKey().keyPem,
): Promise<SigningRequest> {
  const key = createPrivateKey(keyPem);
  const csrPem = await writeSigningRequest(distinguishedName({ CN: "swarm-node" }), key);
  return { csrPem, keyPem };
}

export interface SigningRoot extends KeyPair {
  /** Added to each certificate: the root's key, signed by another root. */
  readonly chainPem?: string;
}

export interface IssueRequest {
  readonly root: SigningRoot;
  readonly csrPem: string;
  readonly nodeId: NodeId;
  readonly role: NodeRole;
  readonly clusterId: ClusterId;
  readonly now: Instant;
  readonly lifeMs: number;
  /** Makes the certificate valid since ever, and states this as the start of its life. */
  readonly issuedMs?: Instant | undefined;
}

/** Only the public key comes from the request; the caller must verify the rest. */
export async function issueCertificate(request: IssueRequest): Promise<string> {
  const { root, nodeId, role, clusterId, now, lifeMs, issuedMs } = request;
  const spki = requestedKey(request.csrPem);
  const content: CertificateContent = {
    subject: distinguishedName({ O: clusterId, OU: ROLE_UNITS[role], CN: nodeId }),
    spki,
    notBeforeMs: issuedMs === undefined ? now - BACKDATE_MS : SINCE_EVER,
    issuedMs,
    notAfterMs: now + Math.max(lifeMs, MIN_CERT_LIFE_MS),
    keyUsage: KEY_USAGE.digitalSignature | KEY_USAGE.keyEncipherment,
    purposes: ["server", "client"],
    names: certificateNames(nodeId, role),
    keyId: keyIdOf(spki),
  };
  const certPem = `${await writeCertificate(content, issuerOf(root))}${root.chainPem ?? ""}`;
  knownLife(certPem, () => validityAsWritten(content));
  return certPem;
}

/** While many nodes join, reading their root again would cost more than signing with it. */
let lastIssuer: (KeyPair & Issuer) | undefined;

export function issuerOf({ certPem, keyPem }: KeyPair): Issuer {
  if (lastIssuer?.certPem !== certPem || lastIssuer.keyPem !== keyPem) {
    // The key identifier is copied, because tools compute it differently.
    const { subject, keyId } = readFields(certPem);
    lastIssuer = { certPem, keyPem, subject, keyId, key: createPrivateKey(keyPem) };
  }
  return lastIssuer;
}

/** DER of the SubjectPublicKeyInfo. Refuses a request that the key's owner has not signed. */
export function requestedKey(csrPem: string): Buffer {
  try {
    return readSigningRequest(csrPem);
  } catch (error) {
    return refuse("csr_pem", messageOf(error));
  }
}

export interface CertificateFacts {
  readonly subject: Caller;
  readonly notBeforeMs: Instant;
  readonly notAfterMs: Instant;
  readonly serial: string;
  /** DER, for the API's TLSInfo. */
  readonly issuerSubject: Uint8Array;
}

export function readCertificate(certPem: string): CertificateFacts {
  const node = new X509Certificate(certPem);
  return {
    subject: callerFromSubject(node.toLegacyObject().subject),
    notBeforeMs: Date.parse(node.validFrom),
    notAfterMs: Date.parse(node.validTo),
    serial: node.serialNumber,
    issuerSubject: new Uint8Array(readFields(certPem).issuer),
  };
}

export interface CertificateLife {
  readonly issuedMs: Instant;
  readonly notAfterMs: Instant;
}

/** Reading a certificate takes a millisecond, and the leader asks for those of all nodes. */
const lives = new Map<string, CertificateLife>();
const MAX_LIVES = 20_000;

/** Of a certificate that was checked before. Undefined without one, as for a simulated node. */
export function lifeOf(certPem: string | undefined): CertificateLife | undefined {
  if (certPem === undefined || !certPem.includes("BEGIN CERTIFICATE")) return undefined;
  return knownLife(certPem, () => readValidity(certPem));
}

/** True if `lifeOf` need not read the certificate. */
export function isLifeCached(certPem: string): boolean {
  return lives.has(certPem);
}

function knownLife(certPem: string, read: () => Validity): CertificateLife {
  if (lives.size >= MAX_LIVES) lives.clear();
  return cached(lives, certPem, () => {
    const { notBeforeMs, notAfterMs, issuedMs } = read();
    return { issuedMs: issuedMs ?? Math.min(notBeforeMs + BACKDATE_MS, notAfterMs), notAfterMs };
  });
}

/** DER of the SubjectPublicKeyInfo. */
export function publicKeyOf(certPem: string): Uint8Array {
  return spkiOf(new X509Certificate(certPem).publicKey);
}

/** DER, for the API's TLSInfo. */
export interface IssuerFacts {
  readonly subject: Uint8Array;
  readonly publicKey: Uint8Array;
}

export function issuerFacts(rootPem: string): IssuerFacts {
  return { subject: new Uint8Array(readFields(rootPem).subject), publicKey: publicKeyOf(rootPem) };
}

/**
 * Returns the same bytes as `issuerFacts` of the issuing root.
 * @param rootPem also holds the new root during a rotation, which wins if key and name are equal
 */
export function issuerOfChain(chainPem: string, rootPem: string): IssuerFacts | undefined {
  const [leafPem = "", ...rest] = splitPem(chainPem);
  const issuer = [...splitPem(rootPem).reverse(), ...rest].find((root) =>
    isIssuedBy(leafPem, root),
  );
  return issuer === undefined ? undefined : issuerFacts(issuer);
}

export function isIssuedBy(chainPem: string, rootPem: string): boolean {
  const leaf = new X509Certificate(chainPem);
  const root = new X509Certificate(rootPem);
  return leaf.checkIssued(root) && leaf.verify(root.publicKey);
}

/** Returns what is wrong, if anything. */
export function checkKeyPair(pair: KeyPair, rootPem: string): string | undefined {
  const leaf = new X509Certificate(pair.certPem);
  const roots = splitPem(rootPem).map((text) => new X509Certificate(text));
  const issuers = [
    ...roots,
    ...splitPem(pair.certPem)
      .slice(1)
      .map((t) => new X509Certificate(t)),
  ];
  if (!issuers.some((issuer) => leaf.verify(issuer.publicKey))) return "not signed by the root CA";
  const matches = leaf.checkPrivateKey(createPrivateKey(pair.keyPem));
  return matches ? undefined : "the private key is of another certificate";
}

/** SHA-256 of the PEM text, as in Swarm's join tokens. */
export function rootDigest(rootPem: string): Uint8Array {
  return new Uint8Array(createHash("sha256").update(rootPem).digest());
}

function newKey(): { readonly key: KeyObject; readonly keyPem: string } {
  const { privateKey: keyPem } = generateKeyPairSync("ec", {
    namedCurve: "P-256",
    publicKeyEncoding: { type: "spki", format: "pem" },
    privateKeyEncoding: { type: "pkcs8", format: "pem" },
  });
  return { key: createPrivateKey(keyPem), keyPem };
}
