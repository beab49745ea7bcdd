/** `skep volume backup`. */
import type { Command } from "commander";
import { escapedLine } from "../../shared/plain-text.ts";
import { formatBytes } from "../../shared/size.ts";
import type { BackupProgress, BackupStart } from "../../shared/volumes/backup-report.ts";
import { type BackupStep, shortSnapshotId } from "../../shared/volumes/backups-topic.ts";
import { type CliContext, warn } from "../context.ts";
import { CliError, EXIT } from "../exit.ts";
import { askPatiently, progressPrinter } from "./follow-progress.ts";

interface BackupOptions {
  readonly detach?: boolean;
  readonly cancel?: boolean;
  readonly json?: boolean;
}

const PATH = "/skep/v1/volumes/backup";

const STEPS: Readonly<Record<BackupStep, string>> = {
  queued: "Waiting for the node",
  opening: "Opening the repository",
  command: "Running the command",
  copying: "Copying while the tasks run",
  paused: "Copying the rest while the tasks are paused",
  pruning: "Finishing, and removing old snapshots",
};

export function registerBackup(volume: Command, context: CliContext): void {
  volume
    .command("backup")
    .summary("Back up a volume now")
    .description(
      "Back up a volume now, with the other volumes of its task, as its service's labels say. " +
        "After Ctrl-C the backup goes on.",
    )
    .argument("<volume>")
    .option("-d, --detach", "Return when the backup has begun; it runs in the background")
    .option("--cancel", "End the volume's backup, also one of the schedule")
    .option("--json", "Print the outcome as JSON")
    .action((name: string, options: BackupOptions) => backUp(context, name, options));
}

async function backUp(
  context: CliContext,
  Name: string,
  { detach = false, cancel = false, json = false }: BackupOptions,
): Promise<void> {
  const print = (value: object, text: string): void =>
    context.write(json ? `${JSON.stringify(value, null, 2)}\n` : `${text}\n`);
  const ask = (): Promise<BackupStart> =>
    context.api().call(PATH, { method: "POST", body: { Name, Cancel: cancel } });
  let begun = await ask();
  if (cancel) return print(begun, `Cancelled the backup of ${Name}.`);
  if (begun.WasUnderWay) {
    // Whoever asks for a backup relies on it to hold all that was written before.
    context.note(`Waiting for the backup of ${Name} that is under way, to start another one\n`);
    await follow(context, Name, begun.Run);
    begun = await ask();
  }
  if (detach) return print(begun, `Backing up ${Name}. \`skep volume ls\` shows the outcome.`);
  const outcome = await follow(context, Name, begun.Run);
  const { State, Message, Snapshot = "", TotalBytes = 0, PausedSeconds } = outcome;
  if (State === "failed")
    throw new CliError(EXIT.failed, escapedLine(`cannot back up ${Name}: ${Message}`));
  if (Message !== undefined) warn(context, Message);
  const pause = PausedSeconds ? ` Its tasks were paused for ${PausedSeconds.toFixed(1)} s.` : "";
  const what = `${Name} (${formatBytes(TotalBytes)})`;
  print(outcome, `Backed up ${what} as snapshot ${shortSnapshotId(Snapshot)}.${pause}`);
}

async function follow(context: CliContext, name: string, run: string): Promise<BackupProgress> {
  const show = progressPrinter(context);
  const { signal } = context;
  try {
    for (;;) {
      const progress = await askPatiently(context, "the backup goes on: see `skep volume ls`", () =>
        context.api().call<BackupProgress>(PATH, { query: { name, run }, signal }),
      );
      const { State, DoneBytes = 0, TotalBytes = 0 } = progress;
      if (State === "done" || State === "failed") return progress;
      const amount =
        TotalBytes > 0 ? `: ${formatBytes(DoneBytes)} of ${formatBytes(TotalBytes)}` : "";
      show(State, `${STEPS[State]}${amount}`);
    }
  } catch (error) {
    if (!signal.aborted) throw error;
    const hint = `\`skep volume backup --cancel ${name}\` ends it`;
    throw new CliError(EXIT.interrupted, `the backup goes on; ${hint}`);
  } finally {
    show("", "");
  }
}
