/** `skep volume move` and `moves`. */

import type { Command } from "commander";
import type { OldCopyReport } from "../../../shared/domain/api/volume-report.ts";
import type { MoveReport } from "../../../shared/features/volume-moves/move-report.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { formatAge } from "../../../shared/util/duration.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type OutputOptions, renderRows } from "../../base/output.ts";
import { formatAgo } from "../../base/units.ts";
import { advisedRows, type CliContext, say, withOutput } from "../../context/context.ts";
import { fullVolumeName } from "../../project/names/volume-names.ts";
import { cancelMove, followMove, MOVES_PATH, successText } from "./follow-move.ts";
import { MoveProgress, volumesText } from "./move-progress.ts";

interface MoveOptions {
  readonly dryRun?: boolean;
  readonly detach?: boolean;
  readonly cancel?: boolean;
  readonly json?: boolean;
}

const COLUMNS = {
  Volumes: "VOLUMES",
  From: "FROM",
  To: "TO",
  Size: "SIZE",
  Cause: "CAUSE",
  Began: "BEGAN",
  State: "STATE",
};

export function registerMoves(volume: Command, context: CliContext): void {
  volume
    .command("move")
    .summary("Move a volume and its services to another node")
    .description(
      "Copy a volume to another node while its tasks run, stop them, copy the rest, and start " +
        "them there. Ctrl-C leaves them running where they were, unless the home has changed.",
    )
    .argument("<volume>")
    .argument("[node]")
    .option("--dry-run", "Check both nodes and print what would move; stop nothing")
    .option("-d, --detach", "Return at once; the volume moves in the background")
    .option("--cancel", "Cancel the volume's move, also one that Skep began automatically")
    .option("--json", "Print the move's last state as JSON")
    .action(async (name: string, node: string | undefined, options: MoveOptions) =>
      move(context, await fullVolumeName(context, name), node, options),
    );
  withOutput(volume.command("moves").description("List the moves and restores of volumes")).action(
    async (options: OutputOptions) => {
      const moves = await context.api().call(MOVES_PATH);
      const rows = moves.map((one) => ({
        ...one,
        Volumes: one.Volumes.join(", "),
        Size: formatBytes(one.Bytes),
        Began: formatAgo(one.CreatedAt, context.now()),
        State: one.Error ? `failed: ${one.Error}` : new MoveProgress().lineOf(one, context.now()),
      }));
      context.write(
        renderRows(advisedRows(context, rows, "State", options), COLUMNS, moves, options),
      );
    },
  );
}

async function move(
  context: CliContext,
  Name: string,
  Node: string | undefined,
  { dryRun = false, detach = false, cancel = false, json = false }: MoveOptions,
): Promise<void> {
  const print = (report: MoveReport, text: string): void => say(context, text, json && report);
  if (cancel) {
    if (Node !== undefined || dryRun || detach) {
      throw new CliError(EXIT.usage, "--cancel takes only the volume's name");
    }
    const report = await cancelMove(context, Name);
    print(report, `Cancelled the move of ${volumesText(report)} to ${report.To}.\n`);
    return;
  }
  if (Node === undefined)
    throw new CliError(
      EXIT.usage,
      `missing required argument 'node': name the new home, as in \`${sh`skep volume move ${Name} NODE`}\``,
    );
  if (dryRun && detach) throw new CliError(EXIT.usage, "--dry-run can't be used with --detach");
  const body = { Name, Node, DryRun: dryRun };
  const begun = await context.api().call(MOVES_PATH, { method: "POST", body });
  if (detach) {
    print(
      begun,
      `Moving ${volumesText(begun)} to ${begun.To}. \`skep volume moves\` shows how far.\n`,
    );
    return;
  }
  const report = await followMove(context, begun);
  print(report, successText(report));
}

/** Like `node-1 (6 days left)`. */
export function oldCopyText(copy: OldCopyReport, now: number): string {
  const stateOf = ({ Name, KeptUntil, IsUnique }: OldCopyReport): string => {
    if (Name === undefined) return "not yet set aside";
    if (IsUnique) return KeptUntil ? "while the home is out of reach" : "until you delete it";
    if (KeptUntil === undefined) return "until a task has run";
    const leftMs = Date.parse(KeptUntil) - now;
    return leftMs > 0 ? `${formatAge(leftMs)} left` : "until the home confirms its data";
  };
  return `${copy.Node} (${stateOf(copy)})`;
}
