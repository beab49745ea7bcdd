/** `skep volume backup`. */
import { type Command, Option } from "commander";
import type { BackupStart } from "../../../shared/features/volume-backups/backup-report.ts";
import { shortSnapshotId } from "../../../shared/features/volume-backups/backups-topic.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type CliContext, say, warn } from "../../context/context.ts";
import { fullVolumeName } from "../../project/names/volume-names.ts";
import { followBackup } from "./follow-backup.ts";
import { backedUpStack, checkSubject, type StackOption, stackOption } from "./stack-volumes.ts";

interface BackupOptions extends StackOption {
  readonly detach?: boolean;
  readonly cancel?: boolean;
  readonly json?: boolean;
  readonly newRepository?: boolean;
  readonly acceptSize?: boolean;
  readonly acceptStop?: boolean;
}

const PATH = "/skep/v1/volumes/backup";

/** Each of these options makes the command do something else. */
const MODES = ["cancel", "newRepository", "acceptSize", "acceptStop"];

function mode(flag: string, about: string): Option {
  const option = new Option(flag, about);
  return option.conflicts(MODES.filter((name) => name !== option.attributeName()));
}

export function registerBackup(volume: Command, context: CliContext): void {
  volume
    .command("backup")
    .summary("Back up a volume now")
    .description(
      "Back up a volume now, with the other volumes of its task, as its service's labels say. " +
        "After Ctrl-C the backup continues.",
    )
    .argument("[volume]")
    .addOption(stackOption().conflicts(MODES))
    .option("-d, --detach", "Return when the backup has begun; it runs in the background")
    .option("--cancel", "End the volume's backup, also one of the schedule")
    .addOption(mode("--new-repository", "Create the repository again if it is gone"))
    .addOption(mode("--accept-size", "Accept that the last backup is far smaller; make none"))
    .addOption(mode("--accept-stop", "Accept that the volume is no longer backed up"))
    .option("--json", "Print the outcome as JSON")
    .action(async (name: string | undefined, options: BackupOptions) => {
      checkSubject(name === undefined ? [] : [name], options);
      if (options.stack !== undefined) return backUpStack(context, options.stack, options);
      const { value, text } = await backUp(
        context,
        await fullVolumeName(context, name ?? ""),
        options,
      );
      say(context, `${text}\n`, options.json && value);
    });
}

/** Goes on after a failure, so that one faulty volume does not leave the others without a backup. */
async function backUpStack(
  context: CliContext,
  stack: string | true,
  options: BackupOptions,
): Promise<void> {
  const done = new Set<string>();
  const values: object[] = [];
  const failures: string[] = [];
  for (const { Name } of (await backedUpStack(context, stack)).volumes) {
    if (done.has(Name)) continue;
    try {
      const { value, text, volumes: Volumes = [Name] } = await backUp(context, Name, options);
      for (const one of Volumes) done.add(one);
      values.push({ ...value, Volumes });
      const others = Volumes.filter((one) => one !== Name).join(", ");
      if (!options.json) say(context, `${text}${others && ` The backup includes ${others}.`}\n`);
    } catch (error) {
      if (!(error instanceof CliError) || context.signal.aborted) throw error;
      failures.push(error.message);
    }
  }
  if (options.json) context.write(`${JSON.stringify(values, null, 2)}\n`);
  if (failures.length > 0) throw new CliError(EXIT.failed, failures.join("\n"));
}

interface Outcome {
  /** For `--json`. */
  readonly value: object;
  readonly text: string;
  /** All volumes of the run, if the managers have named them. */
  readonly volumes?: readonly string[] | undefined;
}

async function backUp(context: CliContext, Name: string, options: BackupOptions): Promise<Outcome> {
  const { detach = false, cancel = false, acceptSize, acceptStop } = options;
  if (acceptSize || acceptStop) {
    const body = { Name, Change: acceptSize ? "size" : "stop" } as const;
    await context.api().call(`${PATH}/accept`, { method: "POST", body });
    const text = acceptSize
      ? `Accepted the size of ${Name}. Its next backup removes old snapshots again.`
      : `Accepted that ${Name} is not backed up. Its snapshots stay.`;
    return { value: body, text };
  }
  const body = { Name, Cancel: cancel, NewRepository: options.newRepository };
  const ask = (): Promise<BackupStart> => context.api().call(PATH, { method: "POST", body });
  let begun = await ask();
  if (cancel) return { value: begun, text: `Cancelled the backup of ${Name}.` };
  if (begun.WasUnderWay) {
    // Whoever asks for a backup relies on it to hold all that was written before.
    context.note(`Waiting for the backup of ${Name} that is under way, to start another one\n`);
    await followBackup(context, PATH, Name, begun.Run);
    begun = await ask();
  }
  const { Volumes: volumes } = begun;
  if (detach)
    return {
      value: begun,
      text: `Backing up ${Name}. \`skep volume ls\` shows the outcome.`,
      volumes,
    };
  const outcome = await followBackup(context, PATH, Name, begun.Run);
  const { State, Message, Snapshot = "", TotalBytes = 0, PausedSeconds, LeftOut = [] } = outcome;
  if (State === "failed")
    throw new CliError(EXIT.failed, escapedLine(`cannot back up ${Name}: ${Message}`));
  if (Message !== undefined) warn(context, Message);
  for (const mount of LeftOut) warn(context, `the backup leaves out ${mount}`);
  const pause = PausedSeconds ? ` Its tasks were paused for ${PausedSeconds.toFixed(1)} s.` : "";
  const what = `${Name} (${formatBytes(TotalBytes)})`;
  const text = `Backed up ${what} as snapshot ${shortSnapshotId(Snapshot)}.${pause}`;
  return { value: outcome, text, volumes };
}
