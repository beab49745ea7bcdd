/**
 * The data keys that encrypt the log and the snapshots, in one sealed file: {version, seal: "local"
 * | "unlock-key", data: base64(AES-256-GCM of {current, keys}), earlier}.
 *
 * Another process seals the node's certificate with the same key a moment later. A crash in between
 * must not lock the state, so the old key opens the ring until then (`earlier`).
 */
import { randomBytes } from "node:crypto";
import { AesGcmCipher, KEY_BYTES } from "../../../shared/node/aes-gcm.ts";
import { SerialQueue } from "../../../shared/node/slots.ts";
import { ClusterError } from "../../../shared/util/errors.ts";
import { jsonIn } from "../../../shared/util/json.ts";
import type { SealingKey } from "../options.ts";
import type { Cipher, Ciphers } from "./cipher.ts";
import { type Disk, join, replaceFile } from "./disk.ts";
import { WAY_OUT } from "./way-out.ts";

const RING_FILE = "keyring.json";
const LOCAL_KEY_FILE = "keyring.key";
const CONTEXT = new TextEncoder().encode("skep key ring 1");

export class StateLockedError extends ClusterError {
  constructor(message: string) {
    super("UNAUTHENTICATED", message);
  }
}

interface Ring {
  readonly current: number;
  readonly keys: readonly { readonly id: number; readonly key: string }[];
}

interface Sealed {
  readonly seal: SealingKey["kind"];
  readonly data: string;
}

interface RingFile extends Sealed {
  readonly version: 1;
  readonly earlier?: readonly Sealed[];
}

export class KeyRing implements Ciphers {
  readonly #disk: Disk;
  readonly #dir: string;
  #seal: SealingKey;
  #earlier: SealingKey[] = [];
  #keys = new Map<number, { readonly key: Uint8Array; readonly cipher: AesGcmCipher }>();
  #current = 0;
  readonly #saves = new SerialQueue();

  private constructor(disk: Disk, dir: string, seal: SealingKey) {
    this.#disk = disk;
    this.#dir = dir;
    this.#seal = seal;
  }

  static async open(disk: Disk, dir: string, seal: SealingKey): Promise<KeyRing> {
    await disk.makeDir(dir);
    const ring = new KeyRing(disk, dir, seal);
    const bytes = await disk.readFile(join(dir, RING_FILE));
    if (bytes === undefined) {
      ring.#addKey();
      await ring.#save();
    } else {
      await ring.#unseal(bytes);
    }
    return ring;
  }

  get seal(): SealingKey["kind"] {
    return this.#seal.kind;
  }

  current(): Cipher {
    const cipher = this.byId(this.#current);
    if (cipher === undefined) throw new Error("the key ring is empty");
    return cipher;
  }

  byId(keyId: number): Cipher | undefined {
    return this.#keys.get(keyId)?.cipher;
  }

  /** Adds a data key. Earlier sealing keys open the ring until `settle`. */
  async rotate(seal: SealingKey): Promise<void> {
    this.#earlier.push(this.#seal);
    this.#seal = seal;
    this.#addKey();
    await this.#save();
  }

  /** The certificate has the newest sealing key now, so earlier ones can go. */
  async settle(): Promise<void> {
    this.#earlier = [];
    await this.#save();
    // The old key opens the ring until the new file is in place.
    if (![this.#seal, ...this.#earlier].some(({ kind }) => kind === "local")) {
      await this.#disk.remove(join(this.#dir, LOCAL_KEY_FILE));
      await this.#disk.syncDir(this.#dir);
    }
  }

  async prune(needed: ReadonlySet<number>): Promise<void> {
    const gone = [...this.#keys.keys()].filter((id) => id !== this.#current && !needed.has(id));
    if (gone.length === 0) return;
    for (const id of gone) this.#keys.delete(id);
    await this.#save();
  }

  #addKey(): void {
    this.#current = Math.max(0, ...this.#keys.keys()) + 1;
    this.#put(this.#current, randomBytes(KEY_BYTES));
  }

  #put(id: number, key: Uint8Array): void {
    this.#keys.set(id, { key, cipher: new AesGcmCipher(id, key) });
  }

  #save(): Promise<void> {
    return this.#saves.run(() => this.#write());
  }

  async #write(): Promise<void> {
    const keys = [...this.#keys].map(([id, { key }]) => ({ id, key: key.toBase64() }));
    const ring: Ring = { current: this.#current, keys };
    const plain = new TextEncoder().encode(JSON.stringify(ring));
    const earlier: Sealed[] = [];
    for (const seal of this.#earlier) earlier.push(await this.#sealed(plain, seal));
    const file: RingFile = { version: 1, ...(await this.#sealed(plain, this.#seal)), earlier };
    const bytes = new TextEncoder().encode(`${JSON.stringify(file)}\n`);
    await replaceFile(this.#disk, this.#dir, RING_FILE, bytes);
  }

  async #sealed(plain: Uint8Array, seal: SealingKey): Promise<Sealed> {
    const key = seal.kind === "unlock-key" ? seal.key : await this.#localKey();
    return { seal: seal.kind, data: new AesGcmCipher(0, key).seal(plain, CONTEXT).toBase64() };
  }

  async #unseal(bytes: Uint8Array): Promise<void> {
    const file = parseRingFile(bytes);
    const seals = [file, ...(file.earlier ?? [])];
    const plain = await this.#open(seals);
    if (plain === undefined) throw await this.#refusal(seals);
    const ring = JSON.parse(new TextDecoder().decode(plain)) as Ring;
    for (const { id, key } of ring.keys) this.#put(id, Buffer.from(key, "base64"));
    this.#current = ring.current;
    // A rotation was interrupted, or autolock changed while this manager was away.
    if (seals.length > 1 || file.seal !== this.#seal.kind) await this.settle();
  }

  async #open(seals: readonly Sealed[]): Promise<Uint8Array | undefined> {
    for (const { seal, data } of seals) {
      const unlockKey = this.#seal.kind === "unlock-key" ? this.#seal.key : undefined;
      const key = seal === "local" ? await this.#storedLocalKey() : unlockKey;
      if (key === undefined) continue;
      const plain = new AesGcmCipher(0, key).open(Buffer.from(data, "base64"), CONTEXT);
      if (plain !== undefined) return plain;
    }
    return undefined;
  }

  async #refusal(seals: readonly Sealed[]): Promise<ClusterError> {
    if (seals.some(({ seal }) => seal === "unlock-key")) {
      const given = this.#seal.kind === "unlock-key";
      const what = "the swarm's state is locked: an unlock key is needed";
      return new StateLockedError(given ? "invalid key" : what);
    }
    const there = (await this.#storedLocalKey()) !== undefined;
    const key = LOCAL_KEY_FILE;
    return damaged(there ? `it does not open with ${key}` : `${key} is missing`);
  }

  async #storedLocalKey(): Promise<Uint8Array | undefined> {
    const stored = await this.#disk.readFile(join(this.#dir, LOCAL_KEY_FILE));
    return stored?.length === KEY_BYTES ? stored : undefined;
  }

  async #localKey(): Promise<Uint8Array> {
    const stored = await this.#storedLocalKey();
    if (stored !== undefined) return stored;
    const key = randomBytes(KEY_BYTES);
    await replaceFile(this.#disk, this.#dir, LOCAL_KEY_FILE, key);
    return key;
  }
}

function parseRingFile(bytes: Uint8Array): RingFile {
  const file = jsonIn(new TextDecoder().decode(bytes)) as RingFile | null | undefined;
  const seals: unknown[] = [file, ...[file?.earlier ?? []].flat()];
  if (file?.version === 1 && seals.every(isSealed)) return file;
  throw damaged("it is not a version 1 key ring");
}

function isSealed(value: unknown): value is Sealed {
  const { seal, data } = (value ?? {}) as Partial<Sealed>;
  return (seal === "local" || seal === "unlock-key") && typeof data === "string";
}

function damaged(what: string): ClusterError {
  return new ClusterError(
    "DATA_LOSS",
    `cannot read the key ring ${RING_FILE}: ${what}; ${WAY_OUT}`,
  );
}
