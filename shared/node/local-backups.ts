/**
 * Keeps a manager's own backups in STATE_DIR/backups. Only the manager writes; skepd and `skep` read.
 *
 * NAME.data has a backup (backup-file.ts) in frames of AES-256-GCM, under a data key of its own.
 * NAME.json describes it, and has that key: as it is without autolock, like the log's key beside
 * the log, and otherwise sealed with the unlock key. So a rotation rewrites only NAME.json.
 *
 * INVARIANT: a backup exists once its NAME.json does, which is written last and removed first.
 */
import { randomBytes } from "node:crypto";
import { mkdir, open, readdir, rm, statfs } from "node:fs/promises";
import { join } from "node:path";
import type { LocalBackup } from "../features/cluster-backups/local-backup.ts";
import { show } from "../util/document.ts";
import { ClusterError } from "../util/errors.ts";
import { jsonIn } from "../util/json.ts";
import { formatBytes } from "../util/size.ts";
import { AesGcmCipher, KEY_BYTES } from "./aes-gcm.ts";
import { readFileIfAny, syncDirectory, writeFileAtomic } from "./atomic-file.ts";
import { unlessMissing } from "./optional-files.ts";

/** Empty without autolock. */
type UnlockKey = Uint8Array;

type Facts = Omit<LocalBackup, "IsLocked">;

interface Description extends Facts {
  readonly version: 1;
  /** The data key, once for each unlock key that opens it. During a rotation there are several. */
  readonly keys: readonly { readonly isSealed: boolean; readonly key: string }[];
}

const KEY_CONTEXT = Buffer.from("skep local backup 1");
const LENGTH_BYTES = 4;
/** One large sync would delay those of Raft's log. */
const SYNC_EVERY_BYTES = 4 << 20;
/** Raft's log is on the same disk. */
const MIN_FREE_BYTES = 256 << 20;

export const localBackupsIn = (stateDir: string): string => join(stateDir, "backups");

export class LocalBackupFiles {
  readonly #folder: string;

  constructor(stateDir: string) {
    this.#folder = localBackupsIn(stateDir);
  }

  /** Oldest first. */
  async list(): Promise<readonly LocalBackup[]> {
    return (await this.#descriptions()).map(({ version: _, keys, ...facts }) => ({
      ...facts,
      IsLocked: keys.every(({ isSealed }) => isSealed),
    }));
  }

  /** Throws at once for a wrong name or key. Damage shows while the bytes are read. */
  async open(name: string, unlockKey: UnlockKey): Promise<AsyncIterable<Uint8Array>> {
    const description = (await this.#descriptions()).find(({ Name }) => Name === name);
    if (description === undefined) {
      const missing = `no local backup ${show(name)} on this machine`;
      throw new ClusterError("NOT_FOUND", `${missing}; \`skep backup ls\` lists them`);
    }
    const key = dataKeyOf(description, [unlockKey]);
    if (key !== undefined) return this.#read(name, new AesGcmCipher(0, key));
    const why = unlockKey.length === 0 ? "it needs the unlock key" : "the unlock key is wrong";
    throw new ClusterError("FAILED_PRECONDITION", `cannot open the backup ${name}: ${why}`);
  }

  async *#read(name: string, cipher: AesGcmCipher): AsyncGenerator<Uint8Array> {
    await using file = await open(this.#path(name, "data"), "r");
    const { size } = await file.stat();
    for (let at = 0; at < size;) {
      const head = await file.read(Buffer.alloc(LENGTH_BYTES), 0, LENGTH_BYTES, at);
      const length = Math.min(head.buffer.readUInt32LE(), size - at);
      const { buffer } = await file.read(Buffer.alloc(length), 0, length, at + LENGTH_BYTES);
      const plain = cipher.open(buffer, Buffer.from(`${at}`));
      if (plain === undefined)
        throw new ClusterError("DATA_LOSS", `the backup ${name} is damaged at byte ${at}`);
      at += LENGTH_BYTES + length;
      yield plain;
    }
  }

  async add(
    facts: Omit<Facts, "Bytes">,
    bytes: AsyncIterable<Uint8Array>,
    unlockKeys: readonly UnlockKey[],
    signal: AbortSignal,
  ): Promise<void> {
    await mkdir(this.#folder, { recursive: true, mode: 0o700 });
    await this.#removeUnfinished();
    const key = randomBytes(KEY_BYTES);
    const cipher = new AesGcmCipher(0, key);
    const path = this.#path(facts.Name, "data");
    const file = await open(path, "wx", 0o600);
    let [at, syncedAt] = [0, Number.NEGATIVE_INFINITY];
    try {
      for await (const plain of bytes) {
        signal.throwIfAborted();
        if (at - syncedAt >= SYNC_EVERY_BYTES) {
          await Promise.all([file.datasync(), this.#requireRoom()]);
          syncedAt = at;
        }
        const sealed = cipher.seal(plain, Buffer.from(`${at}`));
        const frame = Buffer.concat([Buffer.alloc(LENGTH_BYTES), sealed]);
        frame.writeUInt32LE(sealed.length);
        await file.writeFile(frame);
        at += frame.length;
      }
      await file.sync();
    } catch (error) {
      await rm(path, { force: true });
      throw error;
    } finally {
      await file.close();
    }
    await this.#describe({ ...facts, Bytes: at }, key, unlockKeys);
  }

  async remove(name: string): Promise<void> {
    await rm(this.#path(name, "json"), { force: true });
    await syncDirectory(this.#folder);
    await rm(this.#path(name, "data"), { force: true });
  }

  /** Each backup that one of the keys `from` opens then opens with each of `to`, and with no other. */
  async reseal(from: readonly UnlockKey[], to: readonly UnlockKey[]): Promise<void> {
    await this.#removeUnfinished();
    for (const description of await this.#descriptions()) {
      const key = dataKeyOf(description, from);
      const fits = (unlockKey: UnlockKey): boolean =>
        description.keys.some((one) => unseal(one, unlockKey) !== undefined);
      const isDone = description.keys.length === to.length && to.every(fits);
      if (key !== undefined && !isDone) await this.#describe(description, key, to);
    }
  }

  #describe(facts: Facts, key: Uint8Array, unlockKeys: readonly UnlockKey[]): Promise<void> {
    const keys = unlockKeys.map((unlockKey) => {
      const isSealed = unlockKey.length > 0;
      const bytes = isSealed ? new AesGcmCipher(0, unlockKey).seal(key, KEY_CONTEXT) : key;
      return { isSealed, key: Buffer.from(bytes).toString("base64") };
    });
    const text = JSON.stringify({ ...facts, version: 1, keys } satisfies Description);
    return writeFileAtomic(this.#path(facts.Name, "json"), `${text}\n`, 0o600);
  }

  /** Leaves out a description that is damaged, or of a later release. */
  async #descriptions(): Promise<readonly Description[]> {
    const found: Description[] = [];
    for (const file of await this.#files()) {
      if (!file.endsWith(".json")) continue;
      const description = parseDescription((await readFileIfAny(join(this.#folder, file))) ?? "");
      if (description !== undefined && `${description.Name}.json` === file) found.push(description);
    }
    return found.sort((a, b) => a.Index - b.Index);
  }

  /** A crash may have left data without a description, or a description under an old key. */
  async #removeUnfinished(): Promise<void> {
    const files = await this.#files();
    for (const file of files) {
      const isOrphan = file.endsWith(".data") && !files.includes(file.replace(/data$/, "json"));
      if (isOrphan || file.endsWith(".tmp")) await rm(join(this.#folder, file), { force: true });
    }
  }

  async #files(): Promise<readonly string[]> {
    return (await readdir(this.#folder).catch(unlessMissing)) ?? [];
  }

  async #requireRoom(): Promise<void> {
    const { bavail, bsize } = await statfs(this.#folder);
    if (bavail * bsize >= MIN_FREE_BYTES) return;
    const message = `only ${formatBytes(bavail * bsize)} are free in ${this.#folder}`;
    throw new ClusterError("RESOURCE_EXHAUSTED", message);
  }

  #path(name: string, ending: "data" | "json"): string {
    return join(this.#folder, `${name}.${ending}`);
  }
}

function parseDescription(text: string): Description | undefined {
  const value = jsonIn(text) as Description | null | undefined;
  const isWhole =
    value?.version === 1 &&
    Number.isSafeInteger(value.Index) &&
    Date.parse(value.Time) >= 0 &&
    Array.isArray(value.keys) &&
    value.keys.every((one) => typeof one?.key === "string");
  return isWhole ? value : undefined;
}

function unseal(
  { isSealed, key }: Description["keys"][number],
  unlockKey: UnlockKey,
): Uint8Array | undefined {
  if (isSealed !== unlockKey.length > 0) return undefined;
  const bytes = Buffer.from(key, "base64");
  return isSealed ? new AesGcmCipher(0, unlockKey).open(bytes, KEY_CONTEXT) : bytes;
}

function dataKeyOf({ keys }: Description, given: readonly UnlockKey[]): Uint8Array | undefined {
  return [...given, new Uint8Array()]
    .flatMap((unlockKey) => keys.map((one) => unseal(one, unlockKey)))
    .find((key) => key?.length === KEY_BYTES);
}
