/** Makes certificates as an outside CA would. */
import { generateKeyPairSync, type KeyObject } from "node:crypto";
import {
  distinguishedName,
  KEY_USAGE,
  keyIdOf,
  spkiOf,
  writeCertificate,
} from "../../../../../shared/node/x509.ts";

export const DAY_MS = 86_400_000;
/** The gateway for tests starts at this time. */
export const START_MS = 1_700_000_000_000;

export const newKey = (): KeyObject =>
  generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey;
export const pemOf = (key: KeyObject): string => key.export({ type: "pkcs8", format: "pem" });

const CA_KEY = newKey();

export function signed(names: readonly string[], spki: Buffer, fromMs: number, lifeMs: number) {
  const content = {
    subject: distinguishedName({ O: "Shop" }),
    spki,
    notBeforeMs: fromMs,
    notAfterMs: fromMs + lifeMs,
    keyUsage: KEY_USAGE.digitalSignature,
    names,
  };
  const subject = distinguishedName({ O: "Test CA", CN: "R1" });
  return writeCertificate(content, { subject, key: CA_KEY, keyId: keyIdOf(spkiOf(CA_KEY)) });
}

export async function bundleFor(
  names: readonly string[],
  { key = newKey(), fromMs = START_MS - DAY_MS, lifeMs = 90 * DAY_MS } = {},
) {
  const chain = await signed(names, spkiOf(key), fromMs, lifeMs);
  return { chain, key: pemOf(key), text: chain + pemOf(key) };
}
