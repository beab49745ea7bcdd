import { X509Certificate } from "node:crypto";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createSecureContext } from "node:tls";
import { expect, onTestFinished, test } from "vitest";
import { type CertificateSource, loadCertificate } from "./certificate-driver.ts";

const NOW = Date.parse("2026-12-24");
const DAY_MS = 86_400_000;

function sourceFor(certFile = "", keyFile = ""): CertificateSource {
  const folder = mkdtempSync(join(tmpdir(), "skep-certificate-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const names = () => ["box.example", "localhost", "192.0.2.1", "2001:db8::1"];
  return { certFile, keyFile, folder: join(folder, "ui"), names };
}

test("makes a certificate for the machine's names, and keeps it until a month before its end", async () => {
  const source = sourceFor();
  const first = await loadCertificate(source, NOW);
  const certificate = new X509Certificate(first.certPem);
  expect(certificate.checkHost("box.example")).toBe("box.example");
  for (const ip of ["192.0.2.1", "2001:db8::1"]) expect(certificate.checkIP(ip)).toBe(ip);
  expect(certificate.ca).toBe(false);
  createSecureContext({ cert: first.certPem, key: first.keyPem });
  expect(statSync(join(source.folder, "certificate.pem")).mode & 0o777).toBe(0o600);
  expect(await loadCertificate(source, NOW + 790 * DAY_MS)).toEqual(first);
  expect(await loadCertificate(source, NOW + 800 * DAY_MS)).not.toEqual(first);
});

test("reads the operator's files again each time, and names a missing file", async () => {
  const { certPem, keyPem } = await loadCertificate(sourceFor(), NOW);
  const folder = mkdtempSync(join(tmpdir(), "skep-certificate-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const [cert, key] = [join(folder, "a.crt"), join(folder, "a.key")];
  writeFileSync(cert, certPem);
  await expect(loadCertificate(sourceFor(cert, key), NOW)).rejects.toThrow(`ui-tls-cert: ENOENT`);
  writeFileSync(key, keyPem);
  expect(await loadCertificate(sourceFor(cert, key), NOW)).toEqual({ certPem, keyPem });
  const other = await loadCertificate(sourceFor(), NOW);
  writeFileSync(key, other.keyPem.slice(other.certPem.indexOf("-----BEGIN PRIVATE")));
  await expect(loadCertificate(sourceFor(cert, key), NOW)).rejects.toThrow("key values mismatch");
  writeFileSync(key, Buffer.alloc(5 << 20));
  await expect(loadCertificate(sourceFor(cert, key), NOW)).rejects.toThrow("at most 4 MiB");
});
