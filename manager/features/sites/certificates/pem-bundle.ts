/** Reads a chain and its key from one PEM text. No message quotes the text, which is a secret. */
import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { type HostName, isWildcard } from "../../../../shared/features/sites/host-name.ts";
import { splitPem } from "../../../../shared/node/split-pem.ts";
import type { Instant } from "../../../../shared/util/clock.ts";
import { refuse } from "../../../../shared/util/document.ts";
import { plainLine } from "../../../../shared/util/plain-text.ts";

/** What an edge serves, and what people want to know of it. */
export interface ServedCertificate {
  readonly chainPem: string;
  readonly keyPem: string;
  readonly issuer: string;
  readonly notBeforeMs: Instant;
  readonly notAfterMs: Instant;
}

export interface Bundle extends ServedCertificate {
  readonly leaf: X509Certificate;
}

/** Continues the name of the text, as in "the secret shop has no private key". */
export interface BadBundle {
  readonly problem: string;
}

/** HAProxy takes a certificate over its socket only if it fits into one buffer of 16 KiB. */
const MAX_BYTES = 15_000;
const MIN_RSA_BITS = 2_048;
const CURVES: readonly string[] = ["prime256v1", "secp384r1", "secp521r1"];
const EXPECTED = "expected a chain and its key in PEM, as `cat fullchain.pem privkey.pem` prints";

/** The blocks may come in any order. The result's texts are written anew, with the leaf first. */
export function readBundle(text: string): Bundle | BadBundle {
  if (/BEGIN ENCRYPTED PRIVATE KEY|Proc-Type: 4,ENCRYPTED/.test(text)) {
    return { problem: "has an encrypted key: expected a key without a passphrase" };
  }
  const certificates = readCertificates(text);
  if (certificates === undefined) return { problem: `has a damaged certificate: ${EXPECTED}` };
  if (certificates.length === 0) return { problem: `has no certificate: ${EXPECTED}` };
  const key = readKey(text);
  if ("problem" in key) return key;
  const leaf = certificates.find((certificate) => certificate.checkPrivateKey(key));
  if (leaf === undefined) {
    return { problem: "has a key that does not belong to its certificate: expected a pair" };
  }
  const chain = new Set([leaf, ...certificates].map((certificate) => certificate.toString()));
  const chainPem = [...chain].join("");
  const keyPem = key.export({ type: "pkcs8", format: "pem" }).toString();
  if (chainPem.length + keyPem.length > MAX_BYTES) {
    return { problem: `has too long a chain: expected at most ${MAX_BYTES} bytes with the key` };
  }
  const [notBeforeMs, notAfterMs] = [Date.parse(leaf.validFrom), Date.parse(leaf.validTo)];
  if (!(notBeforeMs < notAfterMs)) return { problem: "has a certificate that is never valid" };
  return { leaf, chainPem, keyPem, issuer: issuerOf(leaf), notBeforeMs, notAfterMs };
}

/** Returns undefined if a certificate is damaged or cut off. */
export function readCertificates(text: string): readonly X509Certificate[] | undefined {
  const begin = "-----BEGIN CERTIFICATE-----";
  const blocks = splitPem(text).filter((block) => block.startsWith(begin));
  if (blocks.length !== text.split(begin).length - 1) return undefined;
  try {
    return blocks.map((block) => new X509Certificate(block));
  } catch {
    return undefined;
  }
}

function readKey(text: string): KeyObject | BadBundle {
  const [block, ...others] = new Set(
    splitPem(text).filter((one) => /^-----BEGIN (?:RSA |EC )?PRIVATE KEY/.test(one)),
  );
  if (block === undefined) return { problem: `has no private key: ${EXPECTED}` };
  if (others.length > 0) return { problem: "has several private keys: expected one" };
  let key: KeyObject;
  try {
    key = createPrivateKey(block);
  } catch {
    return { problem: `has a damaged private key: ${EXPECTED}` };
  }
  const { modulusLength = 0, namedCurve = "" } = key.asymmetricKeyDetails ?? {};
  const isRsa = key.asymmetricKeyType === "rsa";
  if (isRsa ? modulusLength >= MIN_RSA_BITS : CURVES.includes(namedCurve)) return key;
  const kind = isRsa ? `RSA with ${modulusLength} bits` : namedCurve || key.asymmetricKeyType;
  const expected = `expected ECDSA with a NIST curve, or RSA with at least ${MIN_RSA_BITS} bits`;
  return { problem: `has a key of ${kind}, which browsers or HAProxy refuse: ${expected}` };
}

/** Returns `Let's Encrypt E7`, say. */
function issuerOf({ issuer = "" }: X509Certificate): string {
  const [organization = "", name = ""] = [/^O=(.*)$/m, /^CN=(.*)$/m].map(
    (attribute) => attribute.exec(issuer)?.[1],
  );
  const both = name.includes(organization) ? name : `${organization} ${name}`;
  return plainLine(both.trim(), 100);
}

export function covers({ leaf }: Bundle, host: HostName): boolean {
  // Only a wildcard covers every name below it, and no certificate names this one.
  const name = isWildcard(host) ? host.replace("*", "any-name-at-all") : host;
  return leaf.checkHost(name, { partialWildcards: false }) !== undefined;
}

/** Lists the certificate's names for a message. */
export function namesOf({ leaf }: Bundle): string {
  const names = leaf.subjectAltName?.replaceAll("DNS:", "") ?? leaf.subject ?? "";
  return plainLine(names, 200) || "no name";
}

const MAX_ROOTS_LENGTH = 32 << 10;

/**
 * Reads a request's field `CA`. Keeps only the certificates, in case the file has a key too.
 * @param owner like "issuer"
 */
export function parseRoots(text: string, owner: string): string {
  const roots = readCertificates(text)?.join("") ?? "";
  if (roots === "") refuse("CA", `expected the ${owner}'s root certificate, in PEM`);
  if (roots.length > MAX_ROOTS_LENGTH) refuse("CA", `expected at most ${MAX_ROOTS_LENGTH} bytes`);
  return roots;
}
