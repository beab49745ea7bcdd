/** Opens SwarmKit's encrypted records, and finds the keys for them. */
import { createDecipheriv, createHmac, timingSafeEqual } from "node:crypto";
import { xsalsa20poly1305 } from "@noble/ciphers/salsa.js";
import { Fields, unlessDamaged } from "./fields.ts";

const RECORD = { algorithm: 1, data: 2, nonce: 3 };
const ALGORITHM = { none: 0, secretbox: 1, fernet: 2 };
const KEY_BYTES = 32;
const UNLOCK_KEY_PREFIX = "SWMKEY-1-";
/** While the Swarm changes its key, new entries use the pending one. */
const KEY_HEADERS = ["raft-dek-pending", "raft-dek"];

export type DataKeys = { readonly keys: readonly Uint8Array[] } | { readonly problem: string };

/**
 * Takes the keys of the Raft files from the headers of a manager's `swarm-node.key`.
 * @param unlockKey as `docker swarm unlock-key` prints it; empty without autolock
 */
export function dataKeysOf(pem: string, unlockKey: string): DataKeys {
  const records = KEY_HEADERS.flatMap((name) => {
    const value = new RegExp(`^${name}: *(\\S+)`, "m").exec(pem)?.[1];
    return value === undefined ? [] : [Buffer.from(value, "base64")];
  });
  if (records.length === 0) return { problem: "the node's key file has no key for the Raft files" };
  const unlock = Buffer.from(unlockKey.trim().slice(UNLOCK_KEY_PREFIX.length), "base64");
  const keys = records
    .flatMap((record) => plainDataOf(record) ?? decrypt(record, [unlock]) ?? [])
    .filter(({ length }) => length === KEY_BYTES);
  if (keys.length > 0) return { keys };
  return { problem: "the Swarm's unlock key does not open the node's key file" };
}

function plainDataOf(bytes: Uint8Array): Uint8Array | undefined {
  const record = unlessDamaged(() => new Fields(bytes));
  return record?.number(RECORD.algorithm) === ALGORITHM.none
    ? record.bytes(RECORD.data)
    : undefined;
}

/** Both ciphers authenticate, so a result is exactly what the Swarm wrote. */
export function decrypt(bytes: Uint8Array, keys: readonly Uint8Array[]): Uint8Array | undefined {
  const record = unlessDamaged(() => new Fields(bytes));
  if (record === undefined) return undefined;
  const [algorithm, data] = [record.number(RECORD.algorithm), record.bytes(RECORD.data)];
  for (const key of keys) {
    const plain = unlessDamaged(() => {
      if (algorithm === ALGORITHM.fernet) return openFernet(data, key);
      if (algorithm !== ALGORITHM.secretbox) return undefined;
      // The cipher reads the nonce in words, so it needs a copy at an aligned address.
      return xsalsa20poly1305(key, Uint8Array.from(record.bytes(RECORD.nonce))).decrypt(data);
    });
    if (plain !== undefined) return plain;
  }
  return undefined;
}

/**
 * A Swarm in FIPS mode writes Fernet tokens: in base64, a version (1 byte), a time (8), an IV (16),
 * the data in AES-128-CBC, and an HMAC of all that (32). The key's first half signs.
 */
function openFernet(text: Uint8Array, key: Uint8Array): Uint8Array | undefined {
  const token = Buffer.from(new TextDecoder().decode(text), "base64url");
  const signed = token.subarray(0, -32);
  const signature = createHmac("sha256", key.subarray(0, 16)).update(signed).digest();
  if (!timingSafeEqual(signature, token.subarray(-32))) return undefined;
  const cipher = createDecipheriv("aes-128-cbc", key.subarray(16), signed.subarray(9, 25));
  return Buffer.concat([cipher.update(signed.subarray(25)), cipher.final()]);
}
