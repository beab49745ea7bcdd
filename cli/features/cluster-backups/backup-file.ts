/** Writes a backup of the cluster's state to a file. */
import { existsSync } from "node:fs";
import { type FileHandle, open, rename, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { syncDirectory } from "../../../shared/node/atomic-file.ts";
import { type BackupFacts, verifyBackup } from "../../../shared/node/backup-file.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { reasonOf } from "../../base/system-errors.ts";
import type { CliContext } from "../../context/context.ts";
import { guardSecretFile } from "../../project/secret-file-driver.ts";

export type OpenBackup = () => Promise<AsyncIterable<Uint8Array>>;

export const SECRET_WARNING: string =
  "It holds the root certificate's key, the join tokens and every secret, unencrypted: " +
  "keep it as safe as the managers.\n";

export const UNLOCK_KEY_NOTE: string =
  "The next start of skepd needs the unlock key of the backup's time. Save it now: " +
  "`docker swarm unlock-key`";

export async function createFile(
  context: CliContext,
  file: string,
  force: boolean,
  openBackup: OpenBackup,
): Promise<void> {
  if (!force && existsSync(file)) {
    throw new CliError(EXIT.failed, `${file}: the file already exists (--force replaces it)`);
  }
  await guardSecretFile(context, file);
  context.write(describe(await save(file, openBackup)));
  context.note(SECRET_WARNING);
}

export function saveBackup(
  context: CliContext,
  route: "/skep/v1/backup" | `/skep/v1/raft/members/${string}/backup`,
  file: string,
): Promise<BackupFacts> {
  return save(file, () => context.api().stream(route, { signal: context.signal }));
}

/** The file appears once it is whole, verified and on disk. */
async function save(file: string, openBackup: OpenBackup): Promise<BackupFacts> {
  const part = `${file}.part`;
  try {
    const facts = await receive(openBackup, part);
    await rename(part, file);
    await syncDirectory(dirname(file));
    return facts;
  } catch (error) {
    await rm(part, { force: true });
    if (error instanceof CliError) throw error;
    throw new CliError(EXIT.failed, `cannot write ${file}: ${reasonOf(error)}`);
  }
}

/** Verifies the backup while writing it, in case the download breaks. */
async function receive(openBackup: OpenBackup, part: string): Promise<BackupFacts> {
  await rm(part, { force: true });
  // Open the file first: an unread answer would keep this process alive.
  const out = await open(part, "wx", 0o600);
  try {
    const facts = await verifyBackup(writeThrough(await openBackup(), out));
    await out.sync();
    return facts;
  } finally {
    await out.close();
  }
}

async function* writeThrough(
  bytes: AsyncIterable<Uint8Array>,
  out: FileHandle,
): AsyncGenerator<Uint8Array> {
  for await (const chunk of bytes) {
    await out.writeFile(chunk);
    yield chunk;
  }
}

export function describe({ clusterId, index, createdMs, skepVersion }: BackupFacts): string {
  const when = new Date(createdMs).toISOString();
  return `Backup of swarm ${clusterId} at index ${index}, made ${when} by Skep ${skepVersion}.\n`;
}
