/**
 * Join tokens and unlock keys in Swarm's formats. Errors never contain them.
 *
 *     SWMTKN-1-<SHA-256 of the root certificate, base 36, 50 digits>-<16 random bytes, base 36, 25>
 *     SWMKEY-1-<32 random bytes, base 64 without padding>
 */
import { ClusterError } from "../../util/errors.ts";

const DIGEST_DIGITS = 50;
const SECRET_DIGITS = 25;
const SECRET_BYTES = 16;
const DIGEST_BYTES = 32;
const UNLOCK_KEY_BYTES = 32;

export interface JoinToken {
  /** SHA-256 of the root certificate's PEM. */
  readonly rootDigest: Uint8Array;
  readonly secret: Uint8Array;
}

export function formatJoinToken(token: JoinToken): string {
  const digest = toBase36(token.rootDigest).padStart(DIGEST_DIGITS, "0");
  return `SWMTKN-1-${digest}-${formatTokenSecret(token.secret)}`;
}

/** The part that a rotation replaces. */
export function formatTokenSecret(secret: Uint8Array): string {
  return toBase36(secret).padStart(SECRET_DIGITS, "0");
}

export function parseJoinToken(text: string): JoinToken {
  const parts = text.trim().split("-");
  if (parts[0] !== "SWMTKN") throw invalidToken("it does not start with SWMTKN-");
  if (parts[1] !== "1") throw invalidToken(`version ${parts[1] || "is missing"}, expected 1`);
  const [, , digest, secret] = parts;
  if (parts.length !== 4 || digest === undefined || secret === undefined) {
    throw invalidToken(`${parts.length} parts, expected SWMTKN-1-DIGEST-SECRET`);
  }
  return {
    rootDigest: parseDigits("digest", digest, DIGEST_DIGITS, DIGEST_BYTES),
    secret: parseDigits("secret", secret, SECRET_DIGITS, SECRET_BYTES),
  };
}

function parseDigits(part: string, digits: string, length: number, bytes: number): Uint8Array {
  if (digits.length !== length) {
    throw invalidToken(`its ${part} has ${digits.length} characters, expected ${length}`);
  }
  if (!/^[0-9a-z]+$/.test(digits)) throw invalidToken(`its ${part} has characters not in 0-9a-z`);
  const value = fromBase36(digits);
  if (value >= 1n << BigInt(8 * bytes)) throw invalidToken(`its ${part} is out of range`);
  return Uint8Array.fromHex(value.toString(16).padStart(2 * bytes, "0"));
}

function invalidToken(why: string): ClusterError {
  return new ClusterError("INVALID_ARGUMENT", `invalid join token: ${why}`, {
    reason: { kind: "bad-join-token" },
  });
}

function toBase36(bytes: Uint8Array): string {
  return BigInt(`0x0${bytes.toHex()}`).toString(36);
}

function fromBase36(digits: string): bigint {
  let value = 0n;
  for (const digit of digits) value = value * 36n + BigInt(Number.parseInt(digit, 36));
  return value;
}

const KEY_PREFIX = "SWMKEY-1-";

/** Empty when autolock is off. */
export function formatUnlockKey(key: Uint8Array): string {
  if (key.length === 0) return "";
  return KEY_PREFIX + key.toBase64({ omitPadding: true });
}

export function parseUnlockKey(text: string): Uint8Array {
  const trimmed = text.trim();
  const key = fromBase64(trimmed.slice(KEY_PREFIX.length));
  // The comparison also refuses a missing prefix, spaces and bits left over.
  if (key.length === UNLOCK_KEY_BYTES && formatUnlockKey(key) === trimmed) return key;
  throw new ClusterError(
    "INVALID_ARGUMENT",
    "invalid key string: expected an unlock key, SWMKEY-1- and 32 bytes in base 64",
  );
}

function fromBase64(text: string): Uint8Array {
  try {
    return Uint8Array.fromBase64(text);
  } catch {
    return new Uint8Array();
  }
}
