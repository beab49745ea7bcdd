import { execFileSync } from "node:child_process";
import { createECDH, createHash, generateKeyPairSync, X509Certificate } from "node:crypto";
import { rootCertificates } from "node:tls";
import { CertificationRequest } from "@peculiar/asn1-csr";
import { ECDSASigValue } from "@peculiar/asn1-ecc";
import { AsnConvert } from "@peculiar/asn1-schema";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { needing } from "../../test/lib/later.ts";
import {
  distinguishedName,
  KEY_USAGE,
  keyIdOf,
  readFields,
  readSigningRequest,
  readValidity,
  spkiOf,
  validityAsWritten,
  writeCertificate,
  writeSigningRequest,
} from "./x509.ts";

const { privateKey: key } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const subject = distinguishedName({ O: "Bücher & Co", CN: "shop" });
const spki = spkiOf(key);

const pemOf = (request: Uint8Array): string => {
  const label = "CERTIFICATE REQUEST-----";
  return `-----BEGIN ${label}\n${Buffer.from(request).toString("base64")}\n-----END ${label}\n`;
};
const derOf = (pem: string): Buffer => Buffer.from(pem.split("-----")[2], "base64");

test("reads public roots as OpenSSL does", () => {
  for (const pem of rootCertificates.slice(0, 40)) {
    const root = new X509Certificate(pem);
    const fields = readFields(pem);
    expect(fields).toMatchObject({
      spki: spkiOf(root.publicKey),
      notBeforeMs: Date.parse(root.validFrom),
      notAfterMs: Date.parse(root.validTo),
    });
    expect(root.raw.includes(fields.subject)).toBe(true);
  }
});

test.each([
  ["a UniversalString", "30133111300f06035504031c080000004d0001f41d"],
  ["a UUID as its type", "301d311b301906146983f09da7ebcfdee0c7a1a7b2c0948cc8f9d7760c0161"],
])("keeps the bytes of an issuer's name with %s", async (_what, hex) => {
  const name = Buffer.from(hex, "hex");
  const content = { subject, spki, notBeforeMs: 0, notAfterMs: 0, keyUsage: KEY_USAGE.keyCertSign };
  const pem = await writeCertificate(content, { subject: name, key });
  expect(derOf(pem).includes(name)).toBe(true);
  expect(readFields(pem).issuer).toEqual(name);
});

test("OpenSSL reads names, addresses and dates on both sides of 2050 as written", async () => {
  const content = {
    ...{ subject, spki, keyId: keyIdOf(spki), pathLength: 3 },
    notBeforeMs: Date.UTC(2049, 11, 31, 23, 59, 59),
    notAfterMs: Date.UTC(2050, 0, 1),
    keyUsage: KEY_USAGE.keyCertSign,
  };
  const names = ["shop.example", "10.0.0.1", "::1"];
  const pem = await writeCertificate({ ...content, names }, { subject, key });
  const certificate = new X509Certificate(pem);
  const { notBeforeMs, notAfterMs } = content;
  expect(readValidity(`${pem}${pem}`)).toEqual({ notBeforeMs, notAfterMs });
  expect(certificate.subject).toBe("O=Bücher & Co\nCN=shop");
  expect(certificate.subjectAltName).toBe(
    "DNS:shop.example, IP Address:10.0.0.1, IP Address:0:0:0:0:0:0:0:1",
  );
  expect(certificate.verify(certificate.publicKey)).toBe(true);
  expect(readFields(pem)).toEqual({ ...content, issuer: subject });
});

test("knows a certificate's times without reading it", async () => {
  const times = { notBeforeMs: 1_999, issuedMs: 1_800_000_000_500, notAfterMs: 2_600_000_000_999 };
  const pem = await writeCertificate({ ...times, subject, spki, keyUsage: 1 }, { subject, key });
  expect(validityAsWritten(times)).toEqual(readValidity(pem));
});

test("gives each certificate its own path length, uses and purposes", async () => {
  for (const [pathLength, keyUsage, purpose, id] of [
    [0, KEY_USAGE.keyCertSign, "server", "1.3.6.1.5.5.7.3.1"],
    [1, KEY_USAGE.cRLSign, "client", "1.3.6.1.5.5.7.3.2"],
    [undefined, KEY_USAGE.digitalSignature, "server", "1.3.6.1.5.5.7.3.1"],
  ]) {
    const content = { subject, spki, notBeforeMs: 0, notAfterMs: 0, pathLength, keyUsage };
    const pem = await writeCertificate({ ...content, purposes: [purpose] }, { subject, key });
    expect(readFields(pem)).toMatchObject({ pathLength, keyUsage });
    expect(new X509Certificate(pem).keyUsage).toEqual([id]);
  }
});

test("refuses a signing request that is not strict DER", async () => {
  const der = derOf(await writeSigningRequest(subject, key));
  const content = der.subarray(3);
  const trailing = Buffer.concat([der, Buffer.of(0)]);
  const indefinite = Buffer.concat([Buffer.of(0x30, 0x80), content, Buffer.of(0, 0)]);
  const padded = Buffer.concat([Buffer.of(0x30, 0x82, 0, content.length), content]);
  const extended = Buffer.concat([
    Buffer.of(0x30, 0x81, content.length + 2),
    content,
    Buffer.of(5, 0),
  ]);
  for (const bytes of [trailing, indefinite, padded, extended])
    expect(() => readSigningRequest(pemOf(bytes))).toThrow();
});

test("OpenSSL verifies a signing request", needing("openssl"), async () => {
  const input = await writeSigningRequest(subject, key);
  const text = execFileSync("openssl", ["req", "-verify", "-noout", "-subject"], {
    ...{ input, encoding: "utf8", stdio: "pipe" },
  });
  expect(text).toMatch(/CN ?= ?shop/);
});

test("reads a signing request with a P-384 key", async () => {
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-384" });
  const pem = await writeSigningRequest(subject, privateKey);
  expect(readSigningRequest(pem)).toEqual(spkiOf(privateKey));
});

test("refuses the point at infinity, although its signature is valid", async () => {
  const der = derOf(await writeSigningRequest(subject, key));
  const request = AsnConvert.parse(der, CertificationRequest);
  const body = request.certificationRequestInfo;
  body.subjectPKInfo.subjectPublicKey = new ArrayBuffer(1);
  // With s = 1, r is the x coordinate of the digest times the generator.
  const curve = createECDH("prime256v1");
  curve.setPrivateKey(
    createHash("sha256")
      .update(Buffer.from(AsnConvert.serialize(body)))
      .digest(),
  );
  const x = curve.getPublicKey().subarray(1, 33);
  const r = Buffer.concat([Buffer.alloc(x.readUInt8(0) >> 7), x]);
  request.signature = AsnConvert.serialize(new ECDSASigValue({ r, s: Buffer.of(1) }));
  const pem = pemOf(AsnConvert.serialize(request));
  expect(() => readSigningRequest(pem)).toThrow("expected ECDSA P-256 or P-384");
});

test("refuses a signing request that is far larger than a node's", async () => {
  const pem = await writeSigningRequest(distinguishedName({ CN: "a".repeat(9_000) }), key);
  expect(() => readSigningRequest(pem)).toThrow(/length/i);
});

test("a damaged signing request is refused, or still yields its owner's key", async () => {
  const der = derOf(await writeSigningRequest(subject, key));
  const keyIn = (bytes: Buffer): Buffer | "refused" => {
    try {
      return readSigningRequest(pemOf(bytes));
    } catch {
      return "refused";
    }
  };
  expect(keyIn(der)).toEqual(spki);
  const signedEnd = der.indexOf(spki) + spki.length;
  await fc.assert(
    fc.property(fc.nat(der.length - 1), fc.integer({ min: 1, max: 255 }), (at, bits) => {
      const damaged = Buffer.from(der);
      damaged.writeUInt8(der.readUInt8(at) ^ bits, at);
      expect(at < signedEnd ? ["refused"] : ["refused", spki]).toContainEqual(keyIn(damaged));
    }),
    { numRuns: 1_000 },
  );
});
