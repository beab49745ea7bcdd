/**
 * Stores the network host's WireGuard keys in a file that its agents share until a reboot, and a
 * copy with each agent's certificates. Private keys go nowhere else.
 */
import { generateKeyPairSync } from "node:crypto";
import { mkdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { parseWireguardKey } from "../../../shared/domain/network/values.ts";
import { readFileIfAny, writeFileAtomic } from "../../../shared/node/atomic-file.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { createShared, SHARED_FOLDER } from "../shared-file-driver.ts";
import { inodeOf } from "./plan-tunnel.ts";
import { type Keyring, newRing, parseRing, type WireGuardKeyPair } from "./wireguard-keys.ts";

const OWN_FILE = "swarm-wireguard.json";
const OWNER_ONLY = 0o600;

export function newKeyPair(): WireGuardKeyPair {
  const { privateKey, publicKey } = generateKeyPairSync("x25519");
  const { d = "" } = privateKey.export({ format: "jwk" });
  const { x = "" } = publicKey.export({ format: "jwk" });
  const [own, open] = [d, x].map((text) => parseWireguardKey(Buffer.from(text, "base64url")));
  if (own === undefined || open === undefined) throw new Error("x25519: a key is not 32 bytes");
  return { privateKey: own, publicKey: open };
}

export interface KeyStoreOptions {
  readonly networkHost: string;
  readonly folder: string;
  readonly sharedFolder?: string;
}

export class KeyStore {
  readonly #own: string;
  readonly #shared: string;
  #ring: Keyring | undefined;

  constructor({ networkHost, folder, sharedFolder = SHARED_FOLDER }: KeyStoreOptions) {
    this.#own = join(folder, OWN_FILE);
    this.#shared = sharedFile(networkHost, sharedFolder);
  }

  get isOpen(): boolean {
    return this.#ring !== undefined;
  }

  get ring(): Keyring {
    if (this.#ring === undefined) throw new Error("the keys are not loaded yet");
    return this.#ring;
  }

  /** Reads the shared ring, else this agent's copy, else makes one. */
  async open(now: Instant): Promise<void> {
    const own = await read(this.#own);
    const ring =
      (await read(this.#shared)) ?? (await this.#offer(own ?? newRing(newKeyPair(), now)));
    if (JSON.stringify(own) !== JSON.stringify(ring)) await this.#keep(ring);
    this.#ring = ring;
  }

  /** Returns true if the owner changed the ring. */
  async refresh(): Promise<boolean> {
    const shared = await read(this.#shared);
    if (shared === undefined || JSON.stringify(shared) === JSON.stringify(this.#ring)) return false;
    await this.#keep(shared);
    this.#ring = shared;
    return true;
  }

  /** Only the owner calls this, before it announces a key. */
  async save(ring: Keyring): Promise<void> {
    await this.#keep(ring);
    await mkdir(dirname(this.#shared), { recursive: true, mode: 0o711 });
    await writeFileAtomic(this.#shared, JSON.stringify(ring), OWNER_ONLY);
    this.#ring = ring;
  }

  /** Changes nothing, but shows that the disk takes writes. */
  rewriteCopy(): Promise<void> {
    return this.#keep(this.ring);
  }

  async restore(): Promise<void> {
    if ((await read(this.#shared)) === undefined) await this.save(this.ring);
  }

  /** @param shared no other agent is left */
  async remove(shared: boolean): Promise<void> {
    await rm(this.#own, { force: true });
    if (shared) await rm(this.#shared, { force: true });
  }

  /** Agents that start at once use the first one's ring. */
  async #offer(ring: Keyring): Promise<Keyring> {
    await mkdir(dirname(this.#shared), { recursive: true, mode: 0o711 });
    if (createShared(this.#shared, JSON.stringify(ring))) return ring;
    const theirs = await read(this.#shared);
    if (theirs !== undefined) return theirs;
    // The file is damaged.
    await writeFileAtomic(this.#shared, JSON.stringify(ring), OWNER_ONLY);
    return ring;
  }

  async #keep(ring: Keyring): Promise<void> {
    await mkdir(dirname(this.#own), { recursive: true, mode: 0o700 });
    await writeFileAtomic(this.#own, JSON.stringify(ring), OWNER_ONLY);
  }
}

function sharedFile(networkHost: string, folder: string): string {
  return join(folder, `wireguard-${inodeOf(networkHost)}.json`);
}

export async function removeSharedKeys(networkHost: string): Promise<void> {
  await rm(sharedFile(networkHost, SHARED_FOLDER), { force: true });
}

async function read(path: string): Promise<Keyring | undefined> {
  return parseRing((await readFileIfAny(path)) ?? "");
}
