/** `skep volume` shows on which node each local volume lies, and lets tasks start without it. */

import type { Command } from "commander";
import type { VolumeReport } from "../../../shared/domain/api/volume-report.ts";
import { type GuardOptions, guarded, withGuards } from "../../api/guard-driver.ts";
import { surveyCopies } from "../../api/survey.ts";
import { choicesOf, choiceText } from "../../base/advice-text.ts";
import { CliError } from "../../base/exit.ts";
import type { OutputOptions } from "../../base/output.ts";
import { type CliContext, warn, withOutput } from "../../context/context.ts";
import { fullVolumeNames } from "../../project/names/volume-names.ts";
import { registerBackup } from "../volume-backups/backup.ts";
import { lastBackupText, volumeWarnings } from "../volume-backups/backup-words.ts";
import { registerRestore } from "../volume-backups/restore.ts";
import { copyText, registerCopies } from "../volume-copies/command.ts";
import { oldCopyText, registerMoves } from "../volume-moves/command.ts";
import { registerImport } from "./import-driver.ts";
import { volumeList } from "./list-text.ts";

const PATH = "/skep/v1/volumes";

export function registerVolume(program: Command, context: CliContext): void {
  const volume = program
    .command("volume")
    .description("Manage local volumes and folders, and the nodes that store them (their homes)");
  withOutput(
    volume
      .command("ls")
      .alias("list")
      .description("List volumes and folders, their nodes, their services and their copies"),
  ).action(async (options: OutputOptions) => {
    const volumes = await listVolumes(context, options);
    const now = context.now();
    const rows = volumes.map(({ Name, Node, State, Services, OldCopies, Backup, Copies }) => ({
      Name,
      Node,
      State,
      Services: Services.join(", "),
      Backup: Backup === undefined ? [] : [lastBackupText(Backup, now)],
      OldCopies: (OldCopies ?? []).map((copy) => oldCopyText(copy, now)),
      Copies: (Copies ?? []).map((copy) => copyText(copy, now)),
    }));
    context.write(volumeList(rows, volumes, options, context.screen));
    for (const warning of volumes.flatMap(volumeWarnings)) warn(context, warning);
    for (const choice of choicesOf(volumes))
      context.note(choiceText("warning: ", choice, context.address));
  });
  registerMoves(volume, context);
  registerCopies(volume, context);
  registerImport(volume, context);
  registerBackup(volume, context);
  registerRestore(volume, context);
  withGuards(volume.command("forget"))
    .summary("Let a volume's tasks start without its data")
    .description(
      "Let a volume's tasks start on any node, without its data. You confirm that its last task " +
        "has ended. Nothing is deleted. A folder's name is its path.",
    )
    .argument("<volume...>")
    .action((typed: string[], options: GuardOptions) => actOn(context, "forget", typed, options));
  volume
    .command("leave")
    .summary("Let the next deploy leave a volume's data behind")
    .description(
      "Accept that the next change of each service that has the volume leaves its data behind. " +
        "Nothing is deleted, and no task stops. A folder's name is its path.",
    )
    .argument("<volume...>")
    .action((typed: string[]) => actOn(context, "leave", typed));
}

async function actOn(
  context: CliContext,
  verb: "forget" | "leave",
  typed: readonly string[],
  options: GuardOptions = {},
): Promise<void> {
  const Names = await fullVolumeNames(context, typed);
  const { Warnings } = await guarded(context, options, (query) =>
    context.api().call(`${PATH}/${verb}`, { method: "POST", query, body: { Names } }),
  );
  for (const warning of Warnings) warn(context, warning);
  for (const name of Names) context.write(`${name}\n`);
}

/** Only the leader hears the nodes, so the list comes without their news if it does not answer. */
async function listVolumes(
  context: CliContext,
  { quiet }: OutputOptions,
): Promise<readonly VolumeReport[]> {
  const list = (): Promise<readonly VolumeReport[]> => context.api().call(PATH);
  const stored = await list();
  if (quiet || stored.length === 0) return stored;
  const survey = await surveyCopies(context).catch((error: unknown) => {
    if (!(error instanceof CliError)) throw error;
    warn(context, `the copies were not measured: ${error.message}`);
  });
  if (survey === undefined) return stored;
  const surveyed = new Map(survey.Volumes.map((volume) => [volume.Name, volume]));
  return (await list()).map((volume) => {
    const { Copies, Fault } = surveyed.get(volume.Name) ?? {};
    const State = (volume.State === "ready" && Fault) || volume.State;
    return Copies === undefined ? volume : { ...volume, State, Copies };
  });
}
