/** `skep volume` shows on which node each local volume lies, and lets tasks start without it. */

import { Argument, type Command } from "commander";
import type { VolumePolicy, VolumeReport } from "../../shared/domain/volume-report.ts";
import { type CliContext, warn, withOutput } from "../context.ts";
import { type OutputOptions, renderRows } from "../output.ts";
import { lastBackupText } from "../plan/backup-words.ts";
import { volumeWarnings } from "../plan/words.ts";
import { registerBackup } from "./volume-backup.ts";
import { oldCopiesText, registerMoves } from "./volume-move.ts";
import { registerRestore } from "./volume-restore.ts";

const PATH = "/skep/v1/volumes";
const COLUMNS = { Name: "NAME", Node: "HOME", State: "STATE", Services: "SERVICES" };

export function registerVolume(program: Command, context: CliContext): void {
  const volume = program
    .command("volume")
    .description("Manage the homes of local volumes and folders");
  withOutput(
    volume
      .command("ls")
      .alias("list")
      .description("List volumes and folders, their nodes and their services"),
  ).action(async (options: OutputOptions) => {
    const volumes = await context.api().call<VolumeReport[]>(PATH);
    const rows = volumes.map(({ Name, Node, State, Services, OldCopies, Backup }) => ({
      ID: Name,
      Name,
      Node,
      State,
      Services: Services.join(", "),
      Backup: Backup === undefined ? "" : lastBackupText(Backup, context.now()),
      OldCopies: oldCopiesText(OldCopies ?? [], context.now()),
    }));
    const columns = {
      ...COLUMNS,
      ...(volumes.some(({ Backup }) => Backup !== undefined) && { Backup: "LAST BACKUP" }),
      ...(volumes.some(({ OldCopies }) => OldCopies !== undefined) && { OldCopies: "OLD COPIES" }),
    };
    context.write(renderRows(rows, columns, volumes, options));
    for (const warning of volumes.flatMap(volumeWarnings)) warn(context, warning);
  });
  registerMoves(volume, context);
  registerBackup(volume, context);
  registerRestore(volume, context);
  volume
    .command("forget")
    .summary("Let a volume's tasks start without its data")
    .description(
      "Let a volume's tasks start on any node, without its data. You vouch that its last task " +
        "has ended. Nothing is deleted. A folder's name is its path.",
    )
    .argument("<volume...>")
    .action(async (Names: string[]) => {
      await act(context, "forget", { Names });
      for (const name of Names) context.write(`${name}\n`);
    });
  volume
    .command("policy")
    .description("Print or set whether tasks wait for their volume's home, or start anywhere")
    .addArgument(new Argument("[policy]").choices(["home", "anywhere"]))
    .action(async (wanted: VolumePolicy["Policy"] | undefined) => {
      if (wanted !== undefined) await act(context, "policy", { Policy: wanted });
      const Policy = wanted ?? (await context.api().call<VolumePolicy>(`${PATH}/policy`)).Policy;
      context.write(`${Policy}\n`);
    });
}

async function act(context: CliContext, action: string, body: object): Promise<void> {
  const { Warnings } = await context
    .api()
    .call<{ readonly Warnings: readonly string[] }>(`${PATH}/${action}`, { method: "POST", body });
  for (const warning of Warnings) warn(context, warning);
}
