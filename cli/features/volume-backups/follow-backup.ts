/** Prints the progress of a backup, of a volume or of the cluster, until it has ended. */
import type { BackupProgress } from "../../../shared/features/volume-backups/backup-report.ts";
import { backupCommand } from "../../../shared/features/volume-backups/backup-words.ts";
import type { BackupStep } from "../../../shared/features/volume-backups/backups-topic.ts";
import { CLUSTER_REPOSITORY } from "../../../shared/features/volume-backups/repository.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import type { CliContext } from "../../context/context.ts";
import { pollPatiently, progressPrinter } from "../../context/follow-progress.ts";

const STEPS: Readonly<Record<BackupStep, string>> = {
  queued: "Waiting for the node",
  opening: "Opening the repository",
  command: "Running the command",
  copying: "Copying while the tasks run",
  paused: "Copying the rest while the tasks are paused",
  pruning: "Finishing, and removing old snapshots",
};

export async function followBackup(
  context: CliContext,
  route: "/skep/v1/volumes/backup" | "/skep/v1/backup/run",
  name: string,
  run: string,
): Promise<BackupProgress> {
  const show = progressPrinter(context);
  const { signal } = context;
  const shows = name === CLUSTER_REPOSITORY ? "`skep backup schedule`" : "`skep volume ls`";
  try {
    return await pollPatiently(context, `the backup continues: see ${shows}`, {
      ask: () => context.api().call(route, { query: { name, run }, signal }),
      until: ({ State }) => State === "done" || State === "failed",
      meanwhile: ({ State, DoneBytes = 0, TotalBytes = 0, Message }) => {
        if (State === "done" || State === "failed") return;
        const amount =
          TotalBytes > 0 ? `: ${formatBytes(DoneBytes)} of ${formatBytes(TotalBytes)}` : "";
        const stall = Message === undefined ? "" : `; ${escapedLine(Message)}`;
        show(State + stall, `${STEPS[State]}${amount}${stall}`);
      },
    });
  } catch (error) {
    if (!signal.aborted) throw error;
    const cancel = backupCommand(name, "cancel");
    throw new CliError(EXIT.interrupted, `the backup continues; \`${cancel}\` ends it`);
  } finally {
    show("", "");
  }
}
