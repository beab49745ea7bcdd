/**
 * Writes certificates (RFC 5280) and signing requests (RFC 2986), and reads the fields that
 * node:crypto does not show. The encoding is @peculiar's, and all cryptography is node:crypto's.
 */
import {
  createHash,
  createPublicKey,
  type KeyObject,
  randomBytes,
  sign,
  verify,
  X509Certificate,
} from "node:crypto";
import { promisify } from "node:util";
import { Attributes, CertificationRequest, CertificationRequestInfo } from "@peculiar/asn1-csr";
import * as ecc from "@peculiar/asn1-ecc";
import { AsnConvert, AsnProp, AsnPropTypes, OctetString } from "@peculiar/asn1-schema";
import * as asn from "@peculiar/asn1-x509";
import { cached } from "../util/cached.ts";
import type { Instant } from "../util/clock.ts";
import { ClusterError } from "../util/errors.ts";
import { formatIp, parseIp } from "../util/ip.ts";

type Attribute = "CN" | "O" | "OU";
type Purpose = "server" | "client";

interface Signature {
  readonly hash: string;
  readonly id: asn.AlgorithmIdentifier;
}

const ATTRIBUTES = { CN: "2.5.4.3", O: "2.5.4.10", OU: "2.5.4.11" };
const PURPOSES = { server: asn.id_kp_serverAuth, client: asn.id_kp_clientAuth };
export const KEY_USAGE: typeof asn.KeyUsageFlags = asn.KeyUsageFlags;
const EXTENSION_REQUEST = "1.2.840.113549.1.9.14";
const RSA_WITH_SHA256 = { algorithm: "1.2.840.113549.1.1.11", parameters: null };
const REQUEST_LABEL = "CERTIFICATE REQUEST";
/** Anyone may send a request. A node's has 200 bytes, in fewer than 30 elements. */
const REQUEST_LIMITS = { berOptions: { maxContentLength: 8_192, maxNodes: 500 } };

/** By a key's curve or type. Operators' roots may use any of them. */
const SIGNATURES: ReadonlyMap<string, Signature> = new Map([
  ["prime256v1", { hash: "sha256", id: ecc.ecdsaWithSHA256 }],
  ["secp384r1", { hash: "sha384", id: ecc.ecdsaWithSHA384 }],
  ["secp521r1", { hash: "sha512", id: ecc.ecdsaWithSHA512 }],
  ["rsa", { hash: "sha256", id: new asn.AlgorithmIdentifier(RSA_WITH_SHA256) }],
]);

const UNCOMPRESSED = 0x04;
const NODE_KEYS = [
  { crv: "P-256", algorithm: keyOnCurve(ecc.id_secp256r1), coordinateBytes: 32 },
  { crv: "P-384", algorithm: keyOnCurve(ecc.id_secp384r1), coordinateBytes: 48 },
];

/**
 * A certificate's signed part as it is read, in which the names and the key stay DER. Decoding and
 * encoding a rare name changes it, and a certificate must repeat its issuer's name exactly.
 */
type Body = Omit<asn.TBSCertificate, DerField> & Record<DerField, ArrayBuffer>;
type DerField = (typeof DER_FIELDS)[number];
const DER_FIELDS = ["issuer", "subject", "subjectPublicKeyInfo"] as const;
class CertificateBody extends asn.TBSCertificate {}
class Certificate extends asn.Certificate {}
for (const field of DER_FIELDS)
  AsnProp({ type: AsnPropTypes.Any })(CertificateBody.prototype, field);
AsnProp({ type: CertificateBody })(Certificate.prototype, "tbsCertificate");

function keyOnCurve(namedCurve: string): asn.AlgorithmIdentifier {
  const parameters = AsnConvert.serialize(new ecc.ECParameters({ namedCurve }));
  return new asn.AlgorithmIdentifier({ algorithm: ecc.id_ecPublicKey, parameters });
}

function derOf(value: object): Buffer {
  return Buffer.from(AsnConvert.serialize(value));
}

/**
 * Stands for a value that is encoded already, so that the library only copies its bytes. The
 * library takes an object with `toASN` and `fromASN` in the place of any value.
 */
function verbatim<Value>(data: Buffer): Value {
  const block = { toBER: (_: boolean, out: { write(bytes: Buffer): void }) => out.write(data) };
  return { toASN: () => block, fromASN: undefined } as Value;
}

/** The curve of an elliptic key, else the key's type. */
function kindOfKey(key: KeyObject): string {
  return key.asymmetricKeyDetails?.namedCurve ?? key.asymmetricKeyType ?? "unknown";
}

/** DER of the SubjectPublicKeyInfo, of a public or a private key. */
export function spkiOf(key: KeyObject): Buffer {
  const publicKey = key.type === "public" ? key : createPublicKey(key);
  return publicKey.export({ type: "spki", format: "der" });
}

/** Returns DER. Keeps the order of the attributes. */
export function distinguishedName(attributes: { readonly [Type in Attribute]?: string }): Buffer {
  const parts = Object.entries(attributes).map(([name, text]) => {
    const isPrintable = /^[A-Za-z0-9 '()+,./:=?-]*$/.test(text);
    const type = ATTRIBUTES[name as Attribute];
    const value = new asn.AttributeValue({
      [isPrintable ? "printableString" : "utf8String"]: text,
    });
    return new asn.RelativeDistinguishedName([new asn.AttributeTypeAndValue({ type, value })]);
  });
  return derOf(new asn.Name(parts));
}

/** SHA-1 of the key's bits, as in RFC 5280 §4.2.1.2. */
export function keyIdOf(spki: Buffer): Buffer {
  const { subjectPublicKey } = AsnConvert.parse(spki, asn.SubjectPublicKeyInfo);
  return createHash("sha1").update(Buffer.from(subjectPublicKey)).digest();
}

export interface CertificateContent {
  /** DER. */
  readonly subject: Buffer;
  readonly spki: Buffer;
  readonly notBeforeMs: Instant;
  readonly notAfterMs: Instant;
  /** When its life began, if `notBeforeMs` does not tell. TLS ignores this. */
  readonly issuedMs?: Instant | undefined;
  /** Makes it a CA: how many CAs may follow. */
  readonly pathLength?: number;
  /** Bits of KEY_USAGE. */
  readonly keyUsage: number;
  readonly purposes?: readonly Purpose[];
  /** Host names and addresses. */
  readonly names?: readonly string[];
  /** Limits a CA to these domains and the names below them. It may then certify no address. */
  readonly onlyDomains?: readonly string[];
  readonly keyId?: Buffer | undefined;
}

export interface Issuer {
  /** DER. */
  readonly subject: Buffer;
  readonly key: KeyObject;
  /** Tells apart two roots with one name. */
  readonly keyId?: Buffer | undefined;
}

/** Returns PEM. Refuses an issuer's key that is neither ECDSA nor RSA. */
export async function writeCertificate(
  content: CertificateContent,
  issuer: Issuer,
): Promise<string> {
  const signatureAlgorithm = signatureOf(issuer.key).id;
  const [notBefore, notAfter] = [dateOf(content.notBeforeMs), dateOf(content.notAfterMs)];
  const body = derOf(
    new asn.TBSCertificate({
      version: asn.Version.v3,
      serialNumber: newSerial(),
      signature: signatureAlgorithm,
      issuer: verbatim(issuer.subject),
      validity: new asn.Validity({ notBefore, notAfter }),
      subject: verbatim(content.subject),
      subjectPublicKeyInfo: verbatim(content.spki),
      extensions: extensionsOf(content, issuer),
    }),
  );
  const certificate = new asn.Certificate({
    tbsCertificate: verbatim(body),
    signatureAlgorithm,
    signatureValue: await signatureFor(body, issuer.key),
  });
  return toPem("CERTIFICATE", derOf(certificate));
}

function extension(extnID: string, value: object, critical = false): asn.Extension {
  return new asn.Extension({ extnID, critical, extnValue: new OctetString(derOf(value)) });
}

/** The extensions that many certificates share. Encoding takes longer than signing. */
const commonExtensions = new Map<string, Buffer>();

function commonExtension(extnID: string, value: object, critical = false): asn.Extension {
  const encode = (): Buffer => derOf(extension(extnID, value, critical));
  return verbatim(cached(commonExtensions, `${extnID} ${JSON.stringify(value)}`, encode));
}

function extensionsOf(content: CertificateContent, issuer: Issuer): asn.Extensions {
  const { pathLength, keyUsage, purposes, names, onlyDomains, keyId, issuedMs } = content;
  const ca = pathLength === undefined ? {} : { cA: true, pathLenConstraint: pathLength };
  const period = issuedMs === undefined ? undefined : { notBefore: dateOf(issuedMs) };
  const uses = purposes?.map((purpose) => PURPOSES[purpose]);
  const authority = issuer.keyId && { keyIdentifier: new asn.KeyIdentifier(issuer.keyId) };
  const extensions = [
    commonExtension(asn.id_ce_basicConstraints, new asn.BasicConstraints(ca), true),
    commonExtension(asn.id_ce_keyUsage, new asn.KeyUsage(keyUsage), true),
    period && extension(asn.id_ce_privateKeyUsagePeriod, new asn.PrivateKeyUsagePeriod(period)),
    uses && commonExtension(asn.id_ce_extKeyUsage, new asn.ExtendedKeyUsage(uses)),
    names && alternativeNames(names),
    onlyDomains && extension(asn.id_ce_nameConstraints, nameConstraints(onlyDomains), true),
    keyId && extension(asn.id_ce_subjectKeyIdentifier, new asn.SubjectKeyIdentifier(keyId)),
    authority &&
      extension(asn.id_ce_authorityKeyIdentifier, new asn.AuthorityKeyIdentifier(authority)),
  ];
  return new asn.Extensions(extensions.filter((one) => one !== undefined));
}

function alternativeNames(names: readonly string[]): asn.Extension {
  const generalNames = names.map((name) => {
    const ip = parseIp(name);
    return new asn.GeneralName(ip === undefined ? { dNSName: name } : { iPAddress: formatIp(ip) });
  });
  return extension(asn.id_ce_subjectAltName, new asn.SubjectAlternativeName(generalNames));
}

/** A kind of name that no constraint mentions is free, so all addresses are excluded. */
function nameConstraints(domains: readonly string[]): asn.NameConstraints {
  const subtrees = (names: readonly Partial<asn.GeneralName>[]): asn.GeneralSubtrees =>
    new asn.GeneralSubtrees(
      names.map((name) => new asn.GeneralSubtree({ base: new asn.GeneralName(name) })),
    );
  return new asn.NameConstraints({
    permittedSubtrees: subtrees(domains.map((dNSName) => ({ dNSName }))),
    excludedSubtrees: subtrees([{ iPAddress: "0.0.0.0/0" }, { iPAddress: "::/0" }]),
  });
}

/** A certificate's times have no fractions of a second (RFC 5280 §4.1.2.5). */
function dateOf(ms: Instant): Date {
  return new Date(Math.floor(ms / 1000) * 1000);
}

/** Positive, and without a leading zero. */
function newSerial(): ArrayBuffer {
  const bytes = randomBytes(16);
  bytes.writeUInt8((bytes.readUInt8(0) & 0x7f) | 0x01);
  return Uint8Array.from(bytes).buffer;
}

/** Returns PEM. */
export async function writeSigningRequest(
  subject: Buffer,
  key: KeyObject,
  names: readonly string[] = [],
): Promise<string> {
  const values = [AsnConvert.serialize(new asn.Extensions([alternativeNames(names)]))];
  const asked = names.length === 0 ? [] : [new asn.Attribute({ type: EXTENSION_REQUEST, values })];
  const certificationRequestInfo = new CertificationRequestInfo({
    subject: AsnConvert.parse(subject, asn.Name),
    subjectPKInfo: AsnConvert.parse(spkiOf(key), asn.SubjectPublicKeyInfo),
    attributes: new Attributes(asked),
  });
  const request = new CertificationRequest({
    certificationRequestInfo,
    signatureAlgorithm: signatureOf(key).id,
    signature: await signatureFor(derOf(certificationRequestInfo), key),
  });
  return toPem(REQUEST_LABEL, derOf(request));
}

/**
 * Returns the request's SubjectPublicKeyInfo. Throws unless the key is one of ECDSA P-256 or P-384,
 * and its owner has signed the request.
 */
export function readSigningRequest(pem: string): Buffer {
  const der = fromPem(REQUEST_LABEL, pem);
  const request = AsnConvert.parse(der, CertificationRequest, REQUEST_LIMITS);
  // The parser also takes BER, wrong lengths and bytes after the end.
  if (!derOf(request).equals(der)) throw new RangeError("expected a request in DER");
  const { subjectPKInfo } = request.certificationRequestInfo;
  const key = nodeKeyOf(subjectPKInfo);
  const kind = [...SIGNATURES.values()].find(({ id }) => id.isEqual(request.signatureAlgorithm));
  if (kind === undefined) throw new RangeError("its signature is of an unknown kind");
  const body = new Uint8Array(request.certificationRequestInfoRaw ?? []);
  if (!verify(kind.hash, body, key, new Uint8Array(request.signature))) {
    throw new RangeError("its signature does not match");
  }
  return derOf(subjectPKInfo);
}

/**
 * Accepts one encoding, before OpenSSL sees the key. It would also take the point at infinity, for
 * which anyone can sign, and with which Node.js aborts the process.
 */
function nodeKeyOf(spki: asn.SubjectPublicKeyInfo): KeyObject {
  const point = Buffer.from(spki.subjectPublicKey);
  for (const { crv, algorithm, coordinateBytes } of NODE_KEYS) {
    const isWhole = point[0] === UNCOMPRESSED && point.length === 1 + 2 * coordinateBytes;
    if (!isWhole || !algorithm.isEqual(spki.algorithm)) continue;
    const x = point.toString("base64url", 1, 1 + coordinateBytes);
    const y = point.toString("base64url", 1 + coordinateBytes);
    // OpenSSL 3 would set up all its decoders for a key in DER. It checks the point either way.
    return createPublicKey({ key: { kty: "EC", crv, x, y }, format: "jwk" });
  }
  throw new RangeError("a key of another kind, expected ECDSA P-256 or P-384");
}

/** Signs on a thread of the pool, because a large RSA key takes 10 ms. */
async function signatureFor(body: Buffer, key: KeyObject): Promise<ArrayBuffer> {
  return Uint8Array.from(await promisify(sign)(signatureOf(key).hash, body, key)).buffer;
}

function signatureOf(key: KeyObject): Signature {
  const signature = SIGNATURES.get(kindOfKey(key));
  if (signature !== undefined) return signature;
  throw new ClusterError("INVALID_ARGUMENT", `a key of ${kindOfKey(key)}, expected ECDSA or RSA`);
}

export interface CertificateFields extends Omit<CertificateContent, "keyUsage" | "pathLength"> {
  /** DER. */
  readonly issuer: Buffer;
  /** Undefined: any. */
  readonly keyUsage: number | undefined;
  /** Undefined: any, or not a CA. */
  readonly pathLength: number | undefined;
}

/** Reads the first certificate of a PEM text, after OpenSSL has accepted it. */
export function readFields(pem: string): CertificateFields {
  const body = bodyOf(new X509Certificate(pem).raw);
  const constraints = extensionIn(body, asn.id_ce_basicConstraints, asn.BasicConstraints);
  const keyId = extensionIn(body, asn.id_ce_subjectKeyIdentifier, asn.SubjectKeyIdentifier);
  return {
    issuer: Buffer.from(body.issuer),
    subject: Buffer.from(body.subject),
    spki: Buffer.from(body.subjectPublicKeyInfo),
    ...validityOf(body),
    keyUsage: extensionIn(body, asn.id_ce_keyUsage, asn.KeyUsage)?.toNumber(),
    pathLength: constraints?.pathLenConstraint,
    keyId: keyId && Buffer.from(keyId.buffer),
  };
}

export type Validity = Pick<CertificateContent, "notBeforeMs" | "notAfterMs" | "issuedMs">;

/** Returns what `readValidity` will find in a certificate that is written with these times. */
export function validityAsWritten({ notBeforeMs, notAfterMs, issuedMs }: Validity): Validity {
  return {
    notBeforeMs: dateOf(notBeforeMs).getTime(),
    notAfterMs: dateOf(notAfterMs).getTime(),
    issuedMs: issuedMs === undefined ? undefined : dateOf(issuedMs).getTime(),
  };
}

/**
 * Reads when the first certificate of a PEM text is valid, without OpenSSL, which would decode its
 * key too. Only for certificates that were checked before.
 */
export function readValidity(pem: string): Validity {
  const body = bodyOf(fromPem("CERTIFICATE", pem));
  const period = extensionIn(body, asn.id_ce_privateKeyUsagePeriod, asn.PrivateKeyUsagePeriod);
  return { ...validityOf(body), issuedMs: period?.notBefore?.getTime() };
}

function validityOf({ validity: { notBefore, notAfter } }: Body): Validity {
  return { notBeforeMs: Number(notBefore.getTime()), notAfterMs: Number(notAfter.getTime()) };
}

/** Names a certificate to its CA (RFC 9773 §4.1). Undefined if it does not name its issuer's key. */
export function renewalIdOf(pem: string): string | undefined {
  const body = bodyOf(new X509Certificate(pem).raw);
  const authority = extensionIn(body, asn.id_ce_authorityKeyIdentifier, asn.AuthorityKeyIdentifier);
  if (authority?.keyIdentifier === undefined) return undefined;
  const parts = [authority.keyIdentifier.buffer, body.serialNumber];
  return parts.map((bytes) => Buffer.from(bytes).toString("base64url")).join(".");
}

function bodyOf(certificate: Buffer): Body {
  return AsnConvert.parse(certificate, Certificate).tbsCertificate as unknown as Body;
}

function extensionIn<Value>(body: Body, id: string, type: new () => Value): Value | undefined {
  const found = body.extensions?.find(({ extnID }) => extnID === id);
  return found && AsnConvert.parse(found.extnValue, type);
}

function fromPem(label: string, pem: string): Buffer {
  const [, base64] = pem.split(new RegExp(`-----(?:BEGIN|END) ${label}-----`));
  if (base64 === undefined) throw new RangeError(`expected a ${label} in PEM`);
  return Buffer.from(base64, "base64");
}

function toPem(label: string, der: Buffer): string {
  const lines = der.toString("base64").replaceAll(/.{1,64}/g, "$&\n");
  return `-----BEGIN ${label}-----\n${lines}-----END ${label}-----\n`;
}
