/** `skep backup`: writes, checks and restores a file with the cluster's state. */

import { createReadStream } from "node:fs";
import type { Command } from "commander";
import {
  BACKUP_CONTENT_TYPE,
  type BackupFacts,
  verifyBackup,
} from "../../../shared/node/backup-file.ts";
import { withAccept } from "../../api/guard-driver.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { reasonOf } from "../../base/system-errors.ts";
import { type CliContext, say } from "../../context/context.ts";
import { createFile, describe, UNLOCK_KEY_NOTE } from "./backup-file.ts";
import { registerDrill } from "./drill/command.ts";
import { type BackupToRestore, leaveForRestore, registerLocalBackups } from "./local.ts";
import { warnOfRestoredLogins } from "./restored-logins.ts";
import { registerSchedule } from "./schedule.ts";
import { registerBackupTo } from "./to/command.ts";

interface RestoreOptions {
  readonly advertiseAddr?: string;
  readonly listenAddr?: string | undefined;
  readonly local?: boolean;
  readonly unlockKeyFile?: string;
  readonly yes?: boolean;
}

export function registerBackup(program: Command, context: CliContext): void {
  const backup = program.command("backup").description("Back up a cluster, and restore it");
  registerBackupTo(backup, context);
  withAccept(backup.command("create"))
    .description("Write the state of the running cluster to a file (mode 0600)")
    .argument("<file>", "A new file")
    .option("--force", "Overwrite an existing file")
    .action((file: string, options: { force?: boolean }) =>
      createFile(context, file, options.force === true, () =>
        context.api().stream("/skep/v1/backup", { signal: context.signal }),
      ),
    );
  backup
    .command("check")
    .description("Verify a backup and show its summary; needs no skepd")
    .argument("<file>")
    .action(async (file: string) => context.write(describe(await checked(file))));
  backup
    .command("restore")
    .description("Make this machine the only manager of the cluster in a backup")
    .argument("<file>", "A file from `skep backup create` or `skep backup export`")
    .option(
      "--local",
      "The argument is a name from `skep backup ls`, or latest. Leaves the swarm first",
    )
    .option("--unlock-key-file <file>", "For --local with autolock, if the manager does not run")
    .option("-y, --yes", "For --local: don't ask")
    .option("--advertise-addr <address>", "Address or interface to advertise to other nodes")
    .option("--listen-addr <address>", "Address to listen on", "0.0.0.0:2377")
    .action((file: string, options: RestoreOptions, command: Command) => {
      const isGiven = command.getOptionValueSource("listenAddr") !== "default";
      const listenAddr = isGiven ? options.listenAddr : undefined;
      return restore(context, file, { ...options, listenAddr });
    });
  registerLocalBackups(backup, context);
  registerSchedule(backup, context);
  registerDrill(backup, context);
}

async function restore(context: CliContext, file: string, options: RestoreOptions): Promise<void> {
  const { advertiseAddr, listenAddr } = options;
  const given = { advertiseAddr, listenAddr };
  const { facts, body, addresses }: BackupToRestore = options.local
    ? await leaveForRestore(context, file, given, options)
    : { facts: await checked(file), body: createReadStream(file), addresses: given };
  const nodeId = await context.api().call("/skep/v1/restore", {
    method: "POST",
    body,
    headers: { "Content-Type": BACKUP_CONTENT_TYPE },
    query: addresses,
    signal: context.signal,
  });
  context.write(
    `${describe(facts)}Swarm restored: current node (${nodeId}) is now its only manager.\n\n` +
      "The former managers are kept as nodes that are down. Keep those machines off, or wipe them once this\n" +
      "cluster has all that you need. One that reaches this cluster stops managing, and\n`skep info` there says how it joins again.\n",
  );
  await warnOfRestoredLogins(context);
  const { UnlockKey } = await context.api().call("/swarm/unlockkey");
  if (UnlockKey !== "") say(context, `\n${UNLOCK_KEY_NOTE}\n`);
}

async function checked(file: string): Promise<BackupFacts> {
  try {
    return await verifyBackup(createReadStream(file));
  } catch (error) {
    throw new CliError(EXIT.failed, `${file}: ${reasonOf(error)}`);
  }
}
