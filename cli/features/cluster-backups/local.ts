/** `skep backup ls`, `export` and `restore --local`: the backups that a manager keeps on its own disk. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import type { Command } from "commander";
import { parseUnlockKey } from "../../../shared/domain/nodes/join-token.ts";
import type { LocalBackup } from "../../../shared/features/cluster-backups/local-backup.ts";
import { type BackupFacts, verifyBackup } from "../../../shared/node/backup-file.ts";
import { readInputText } from "../../../shared/node/input-file.ts";
import { LocalBackupFiles } from "../../../shared/node/local-backups.ts";
import { formatMinute } from "../../../shared/util/clock.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { withAccept } from "../../api/guard-driver.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type OutputOptions, renderRows } from "../../base/output.ts";
import { reasonOf } from "../../base/system-errors.ts";
import { formatAgo } from "../../base/units.ts";
import { confirm } from "../../context/confirm-driver.ts";
import { type CliContext, warn, withOutput } from "../../context/context.ts";
import { createFile, type OpenBackup } from "./backup-file.ts";

interface SourceOptions {
  readonly dataRoot?: string;
}

interface ExportOptions extends SourceOptions {
  readonly unlockKeyFile?: string;
  readonly force?: boolean;
}

type Addresses = Readonly<Record<"listenAddr" | "advertiseAddr", string | undefined>>;

export interface BackupToRestore {
  readonly facts: BackupFacts;
  readonly body: Readable;
  readonly addresses: Addresses;
}

interface Source {
  list(): Promise<readonly LocalBackup[]>;
  open(name: string, unlockKey: string): Promise<AsyncIterable<Uint8Array>>;
}

const PATH = "/skep/v1/backup/local";
const COLUMNS = { ID: "NAME", Age: "AGE", Index: "INDEX", Size: "SIZE", Note: "NOTE" };
const DATA_ROOT = [
  "--data-root <directory>",
  "Read this folder, such as /var/lib/skep on a rescued disk; needs no skepd",
] as const;
/** A manager without a quorum takes long to refuse. */
const ASK_MS = 3_000;
const LEAVE_MS = 10 * 60_000;

export function registerLocalBackups(backup: Command, context: CliContext): void {
  const ls = backup
    .command("ls")
    .alias("list")
    .description("List the backups that this manager keeps on its own disk")
    .option(...DATA_ROOT);
  withOutput(ls).action((options: SourceOptions & OutputOptions) => list(context, options));
  withAccept(backup.command("export"))
    .description("Write a local backup to a file for `skep backup restore` (mode 0600)")
    .argument("<name>", "A name from `skep backup ls`, or latest")
    .argument("<file>", "A new file")
    .option("--unlock-key-file <file>", "With autolock, if no manager runs; - is standard input")
    .option(...DATA_ROOT)
    .option("--force", "Overwrite an existing file")
    .action((name: string, file: string, options: ExportOptions) =>
      exportBackup(context, name, file, options),
    );
}

function sourceOf(context: CliContext, { dataRoot }: SourceOptions): Source {
  if (dataRoot === undefined) {
    const { signal } = context;
    return {
      list: () => context.api().call(PATH, { signal }),
      open: (Name, UnlockKey) =>
        context
          .api()
          .stream(`${PATH}/export`, { method: "POST", body: { Name, UnlockKey }, signal }),
    };
  }
  const stateDir = join(dataRoot, "swarm");
  if (!existsSync(stateDir))
    throw new CliError(
      EXIT.notFound,
      `--data-root ${dataRoot}: expected a folder with swarm/ in it`,
    );
  const files = new LocalBackupFiles(stateDir);
  const refuse = (error: unknown): never => {
    throw new CliError(EXIT.failed, `${dataRoot}: ${reasonOf(error)}`);
  };
  const open: Source["open"] = async (name, key) =>
    files.open(name, key === "" ? new Uint8Array() : parseUnlockKey(key));
  return { list: () => files.list().catch(refuse), open: (...args) => open(...args).catch(refuse) };
}

async function list(context: CliContext, options: SourceOptions & OutputOptions): Promise<void> {
  const all = await sourceOf(context, options).list();
  const rows = all.map(({ Name, Time, Index, Bytes, UpgradeFrom }) => ({
    ID: Name,
    Age: formatAgo(Time, context.now()),
    Index,
    Size: formatBytes(Bytes),
    Note: UpgradeFrom === undefined ? "" : `the last state of Skep ${UpgradeFrom}`,
  }));
  context.write(renderRows(rows, COLUMNS, all, options));
  if (all.length === 0)
    context.note("This machine has no local backup. Only managers make them.\n");
}

async function exportBackup(
  context: CliContext,
  name: string,
  file: string,
  options: ExportOptions,
): Promise<void> {
  const { open } = await findBackup(context, name, options);
  await createFile(context, file, options.force === true, open);
}

/** `latest` is the newest one of the cluster that made a backup last. */
async function findBackup(
  context: CliContext,
  name: string,
  options: ExportOptions,
): Promise<{ readonly found: LocalBackup; readonly open: OpenBackup }> {
  const source = sourceOf(context, options);
  const all = await source.list();
  const cluster = all.toSorted((a, b) => Date.parse(a.Time) - Date.parse(b.Time)).at(-1)?.ClusterID;
  const found = all.findLast((one) =>
    name === "latest" ? one.ClusterID === cluster : one.Name === name,
  );
  if (found === undefined)
    throw new CliError(EXIT.notFound, `no local backup ${name}; \`skep backup ls\` lists them`);
  const key = found.IsLocked ? await unlockKeyOf(context, options) : "";
  return { found, open: () => source.open(found.Name, key) };
}

/**
 * Verifies a local backup, asks, and takes this machine out of its swarm. All local backups stay.
 * Returns the backup's bytes, which reach no disk unencrypted.
 */
export async function leaveForRestore(
  context: CliContext,
  name: string,
  given: Addresses,
  options: Pick<ExportOptions, "unlockKeyFile"> & { readonly yes?: boolean },
): Promise<BackupToRestore> {
  const { found, open } = await findBackup(context, name, options);
  const facts = await verifyBackup(await open()).catch((error: unknown) => {
    throw error instanceof CliError ? error : new CliError(EXIT.failed, reasonOf(error));
  });
  await refuseBesideOthers(context);
  if (options.yes !== true) {
    context.note(
      `This machine leaves its swarm, ends its tasks, and loses what has changed in the swarm since ` +
        `${formatMinute(facts.createdMs)}.\nThe other managers must be off. The local backups stay.\n`,
    );
    await confirm(context, `Restore ${found.Name}?`);
  }
  const leaving = { method: "POST", query: given, timeoutMs: LEAVE_MS } as const;
  const addresses = await context.api().call(`${PATH}/leave`, leaving);
  return { facts, body: Readable.from(await open()), addresses };
}

async function refuseBesideOthers(context: CliContext): Promise<void> {
  const status = await context
    .api()
    .call("/skep/v1/raft/status", { timeoutMs: ASK_MS })
    .catch((error: unknown) => {
      // This machine's manager may not run, and then only the operator knows of the others.
      if (!(error instanceof CliError)) throw error;
      warn(context, `cannot check that the other managers are off: ${error.message}`);
    });
  const running = status?.Members.filter(({ Reachable }) => Reachable) ?? [];
  if (running.length <= 1) return;
  const names = escapedLine(running.map((one) => one.Hostname || one.NodeID).join(", "));
  throw new CliError(
    EXIT.failed,
    `several managers still run: ${names}. First stop skepd on all but this one, or two clusters would run the same services`,
  );
}

async function unlockKeyOf(context: CliContext, options: ExportOptions): Promise<string> {
  const { unlockKeyFile: file, dataRoot } = options;
  if (file !== undefined) {
    return readInputText(file).catch((error: unknown) => {
      throw new CliError(EXIT.failed, `--unlock-key-file ${file}: ${reasonOf(error)}`);
    });
  }
  const needs = "the backup is locked: give the cluster's unlock key with --unlock-key-file";
  if (dataRoot !== undefined) throw new CliError(EXIT.failed, needs);
  try {
    const asked = { timeoutMs: ASK_MS };
    return (await context.api().call("/swarm/unlockkey", asked)).UnlockKey;
  } catch (error) {
    throw error instanceof CliError ? new CliError(EXIT.failed, needs) : error;
  }
}
