import { execFileSync } from "node:child_process";
import { createECDH, createHash, generateKeyPairSync, X509Certificate } from "node:crypto";
import fc from "fast-check";
import { expect, test } from "vitest";
import { needing } from "../../test/lib/later.ts";
import {
  bitString,
  element,
  explicit,
  oid,
  readElements,
  sequence,
  smallInteger,
  TAG,
} from "./der.ts";
import {
  distinguishedName,
  KEY_USAGE,
  keyIdOf,
  readFields,
  readSigningRequest,
  readValidity,
  spkiOf,
  writeCertificate,
  writeSigningRequest,
} from "./x509.ts";

const { privateKey: key } = generateKeyPairSync("ec", { namedCurve: "P-256" });
const subject = distinguishedName({ O: "Bücher & Co", CN: "shop" });
const spki = spkiOf(key);

test.each([0, 127, 128, 255, 256, 65_536])("reads an element of %i bytes back", (length) => {
  const content = Buffer.alloc(length, 7);
  const bytes = element(TAG.octetString, content);
  expect(readElements(bytes)).toEqual([{ tag: TAG.octetString, content, bytes }]);
  expect(() => readElements(bytes.subarray(0, -1))).toThrow(RangeError);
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

test("refuses the point at infinity, although its signature is valid", () => {
  const algorithm = sequence(oid("1.2.840.10045.2.1"), oid("1.2.840.10045.3.1.7"));
  const infinity = sequence(algorithm, bitString(Buffer.of(0)));
  const body = sequence(smallInteger(0), subject, infinity, element(explicit(0)));
  // With s = 1, r is the x coordinate of the digest times the generator.
  const curve = createECDH("prime256v1");
  curve.setPrivateKey(createHash("sha256").update(body).digest());
  const x = curve.getPublicKey().subarray(1, 33);
  const r = element(TAG.integer, Buffer.alloc(x.readUInt8(0) >> 7), x);
  const signature = bitString(sequence(r, smallInteger(1)));
  const der = sequence(body, sequence(oid("1.2.840.10045.4.3.2")), signature);
  const label = "CERTIFICATE REQUEST-----";
  const pem = `-----BEGIN ${label}\n${der.toString("base64")}\n-----END ${label}\n`;
  expect(() => readSigningRequest(pem)).toThrow("expected ECDSA P-256 or P-384");
});

test("a damaged signing request is refused, or still yields its owner's key", async () => {
  const [begin, ...lines] = (await writeSigningRequest(subject, key)).trimEnd().split("\n");
  const end = lines.pop();
  const der = Buffer.from(lines.join(""), "base64");
  const keyIn = (bytes: Buffer): Buffer | "refused" => {
    try {
      return readSigningRequest(`${begin}\n${bytes.toString("base64")}\n${end}\n`);
    } catch {
      return "refused";
    }
  };
  expect(keyIn(der)).toEqual(spki);
  const signedEnd = der.indexOf(spki) + spki.length;
  fc.assert(
    fc.property(fc.nat(der.length - 1), fc.integer({ min: 1, max: 255 }), (at, bits) => {
      const damaged = Buffer.from(der);
      damaged.writeUInt8(der.readUInt8(at) ^ bits, at);
      expect(at < signedEnd ? ["refused"] : ["refused", spki]).toContainEqual(keyIn(damaged));
    }),
    { numRuns: 1_000 },
  );
});
