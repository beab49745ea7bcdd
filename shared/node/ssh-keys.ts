/** Makes and reads keys in OpenSSH's own format, which its file PROTOCOL.key describes. */
import { createHash, generateKeyPairSync, randomBytes } from "node:crypto";

const MAGIC = Buffer.from("openssh-key-v1\0");
const TYPE = "ssh-ed25519";
const BEGIN = "-----BEGIN OPENSSH PRIVATE KEY-----";
const END = "-----END OPENSSH PRIVATE KEY-----";
const BLOCK_BYTES = 8;

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** Puts each field's length before it. */
function encodeFields(...fields: readonly (string | Buffer)[]): Buffer {
  return Buffer.concat(fields.flatMap((one) => [uint32(Buffer.byteLength(one)), Buffer.from(one)]));
}

/** Returns the field at the start, and what follows it. */
function splitField(bytes: Buffer): readonly [field: Buffer, rest: Buffer] {
  const end = bytes.length < 4 ? 0 : 4 + bytes.readUInt32BE();
  return [bytes.subarray(4, end), bytes.subarray(end)];
}

/** Returns a private key without a passphrase. Not every ssh reads an Ed25519 key in PKCS #8. */
export function newSshKey(): string {
  const { d = "", x = "" } = generateKeyPairSync("ed25519").privateKey.export({ format: "jwk" });
  const [seed, point] = [Buffer.from(d, "base64url"), Buffer.from(x, "base64url")];
  const check = randomBytes(4);
  const secret = encodeFields(TYPE, point, Buffer.concat([seed, point]), "");
  const length = (BLOCK_BYTES - (secret.length % BLOCK_BYTES)) % BLOCK_BYTES;
  const padding = Buffer.from(Array.from({ length }, (_, at) => at + 1));
  const file = Buffer.concat([
    MAGIC,
    encodeFields("none", "none", ""),
    uint32(1),
    encodeFields(encodeFields(TYPE, point), Buffer.concat([check, check, secret, padding])),
  ]);
  return [BEGIN, ...(file.toString("base64").match(/.{1,70}/g) ?? []), END, ""].join("\n");
}

/** Returns the type and the key, as `authorized_keys` has them. Undefined for any other format. */
export function publicKeyOf(privateKey: string): string | undefined {
  const file = Buffer.from(privateKey.replace(BEGIN, "").replace(END, ""), "base64");
  if (!file.subarray(0, MAGIC.length).equals(MAGIC)) return undefined;
  const [, afterCipher] = splitField(file.subarray(MAGIC.length));
  const [, afterDerivation] = splitField(afterCipher);
  const [, afterOptions] = splitField(afterDerivation);
  const [key] = splitField(afterOptions.subarray(4));
  const type = splitField(key)[0].toString();
  return /^[\w@.-]+$/.test(type) ? `${type} ${key.toString("base64")}` : undefined;
}

/** Like "ssh-ed25519 SHA256:…", for each line of a `known_hosts` file. */
export function fingerprintsOf(knownHosts: string): readonly string[] {
  return [...knownHosts.matchAll(/^[^#\s]\S* ([\w@.-]+) ([\w+/=]+)/gm)].map(
    ([, type, key = ""]) => {
      const hash = createHash("sha256").update(key, "base64").digest("base64");
      return `${type} SHA256:${hash.replace(/=+$/, "")}`;
    },
  );
}
