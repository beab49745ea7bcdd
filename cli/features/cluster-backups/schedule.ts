/** `skep backup schedule`, `now` and `sheet`: the cluster's backups in a restic repository. */

import { type Command, Option } from "commander";
import type { BackupSecrets } from "../../../shared/domain/objects.ts";
import type {
  ScheduleReport,
  Sheet,
} from "../../../shared/features/cluster-backups/schedule-report.ts";
import type { BackupStart } from "../../../shared/features/volume-backups/backup-report.ts";
import { SECRET_ROLES } from "../../../shared/features/volume-backups/backup-secrets.ts";
import { shortSnapshotId } from "../../../shared/features/volume-backups/backups-topic.ts";
import { CLUSTER_REPOSITORY } from "../../../shared/features/volume-backups/repository.ts";
import { formatMinute } from "../../../shared/util/clock.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { guarded, mayAsk, withAccept } from "../../api/guard-driver.ts";
import { requirePeers } from "../../api/node-versions.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { escapedTexts, factLines, renderObject } from "../../base/output.ts";
import { formatAgo } from "../../base/units.ts";
import { confirm } from "../../context/confirm-driver.ts";
import { type CliContext, sayObject, warn } from "../../context/context.ts";
import { followBackup } from "../volume-backups/follow-backup.ts";
import { sheetText } from "./sheet.ts";

interface ScheduleOptions extends BackupSecrets {
  readonly keep?: string;
  readonly timezone?: string;
  readonly teams?: boolean;
  readonly stacks?: boolean;
  readonly yes?: boolean;
  readonly remove?: boolean;
  readonly detach?: boolean;
  readonly json?: boolean;
}

interface NowOptions {
  readonly node?: string | undefined;
  readonly detach?: boolean;
  readonly cancel?: boolean;
  readonly newRepository?: boolean;
  readonly json?: boolean;
}

const SCHEDULE = "/skep/v1/backup/schedule";
const RUN = "/skep/v1/backup/run";
const SETTINGS = [...SECRET_ROLES, "keep", "timezone", "teams", "stacks"] as const;
const NODES_GET_KEYS =
  "with --stacks, each node that stores a volume with backups gets the storage's keys. It can't read " +
  "the backups of the cluster or of other stacks, but it can delete them, unless the storage forbids that";

export function registerSchedule(backup: Command, context: CliContext): void {
  withAccept(backup.command("schedule"))
    .summary("Back up the state and the built images to a restic repository, by a schedule")
    .description(
      "Set, change or show the schedule that sends the cluster's state and its built images to a " +
        "restic repository. What you leave out stays as it is. With new secrets, the command " +
        "makes a backup at once, and prints what you must keep outside the cluster.",
    )
    .argument("[cron]", "Like '0 * * * *' or @daily, or manual")
    .option("--repository <secret>", "The secret that holds the place of the backups")
    .option("--password <secret>", "The secret that holds their password")
    .option("--credentials <secret>", "The secret that holds the storage's keys")
    .option("--ssh-key <secret>", "The secret that holds the private key for SFTP")
    .option("--known-hosts <secret>", "The secret that holds the SFTP server's public key")
    .option("--ca <secret>", "The secret that holds the certificate of the storage's own CA")
    .option("--keep <rule>", "The snapshots that stay. Default: last=3,daily=7,weekly=4,monthly=6")
    .option("--timezone <name>", "The schedule's time zone. Default: UTC")
    .option("--teams", "Let teams back up volumes to the place, each with a password of its own")
    .option("--no-teams", "End the teams' backups to the place; the snapshots stay")
    .option("--stacks", "The same for all services outside teams: they then need only skep.backup")
    .option("--no-stacks", "End their backups to the place; the snapshots stay")
    .option(
      "-y, --yes",
      "Don't ask about --stacks, or about a password that the stacks' backups may lack",
    )
    .option("-d, --detach", "Don't wait for the first backup")
    .addOption(
      new Option("--remove", "End the backups; the snapshots stay").conflicts([...SETTINGS]),
    )
    .option("--json", "Print the schedule as JSON")
    .action((cron: string | undefined, options: ScheduleOptions) =>
      schedule(context, cron, options),
    );
  backup
    .command("now")
    .summary("Back up the cluster to the schedule's repository now")
    .description("Back up the cluster to the schedule's repository. After Ctrl-C it continues.")
    .option("--node <manager>", "The manager that runs restic. Default: the one of the last backup")
    .option("-d, --detach", "Return when the backup has begun; it runs in the background")
    .addOption(
      new Option("--cancel", "End the backup that is under way").conflicts("newRepository"),
    )
    .option("--new-repository", "Create the repository again if it is gone")
    .option("--json", "Print the outcome as JSON")
    .action(async (options: NowOptions) => {
      const { value, text } = await backUp(context, options);
      sayObject(context, value, options, () => `${text}\n`);
    });
  backup
    .command("sheet")
    .description("Print what you must keep outside the cluster, for `skep recover`")
    .option("--with-secrets", "Print the password, the storage's keys and the unlock key too")
    .option("--json", "Print the sheet as JSON")
    .action(
      async ({ withSecrets = false, json = false }: { withSecrets?: boolean; json?: boolean }) => {
        const sheet = await readSheet(context, withSecrets);
        context.write(renderObject(sheet, { json }, () => sheetText(sheet, context.address)));
      },
    );
}

export function readSheet(context: CliContext, WithSecrets: boolean): Promise<Sheet> {
  return context.api().call("/skep/v1/backup/sheet", { method: "POST", body: { WithSecrets } });
}

async function schedule(
  context: CliContext,
  cron: string | undefined,
  options: ScheduleOptions,
): Promise<void> {
  const { keep, timezone, teams, stacks, remove, detach = false, json = false } = options;
  const print = (value: object, text: string): void =>
    context.write(renderObject(value, { json }, () => text));
  if (remove) {
    if (cron !== undefined) throw new CliError(EXIT.usage, "--remove takes no schedule");
    await context.api().call(SCHEDULE, { method: "DELETE" });
    return print({}, "Removed the schedule of the cluster's backups. Its snapshots stay.\n");
  }
  const showSchedule = async (more = ""): Promise<void> => {
    const report = await context.api().call(SCHEDULE);
    const text = scheduleText(report, context.now());
    print(report, (context.advise?.(text) ?? text) + more);
  };
  if (cron === undefined && SETTINGS.every((name) => options[name] === undefined))
    return showSchedule();
  const Secrets = Object.fromEntries(SECRET_ROLES.map((role) => [role, options[role]]));
  if (teams || stacks) await requirePeers(context);
  if (stacks) await confirmStacks(context, options);
  const users = { Teams: teams, Stacks: stacks };
  const body = { Schedule: cron, Timezone: timezone, Keep: keep, Secrets, ...users };
  const set = await guarded(context, options, (query) =>
    context.api().call(SCHEDULE, { method: "POST", query, body }),
  );
  for (const name of set.ShutOut)
    warn(context, `${name} has no place for its backups now, so they will fail`);
  if (SECRET_ROLES.every((role) => options[role] === undefined)) return showSchedule();
  for (const warning of set.Warnings) warn(context, warning);
  const sheet = await readSheet(context, false);
  try {
    await backUp(context, { detach });
  } catch (error) {
    if (!(error instanceof CliError) || error.exitCode !== EXIT.failed) throw error;
    const cause = error.message.replace(/\.$/, "");
    const next = "Fix the cause, and run `skep backup now` and `skep backup sheet`";
    throw new CliError(EXIT.failed, `${cause}. The schedule is set. ${next}`);
  }
  await showSchedule(`\n${sheetText(sheet, context.address)}`);
}

/** A script gets only the warning, because the option says what it wants. */
async function confirmStacks(context: CliContext, { yes }: ScheduleOptions): Promise<void> {
  warn(context, NODES_GET_KEYS);
  if (!yes && mayAsk(context)) await confirm(context, "Open the storage to all stacks?");
}

function scheduleText(report: ScheduleReport, now: number): string {
  const { Schedule, Keep, Secrets, IsRunning, Next, Last, Node, ...outcome } = escapedTexts(report);
  const last =
    Last &&
    `${formatAgo(Last.Time, now)}, snapshot ${shortSnapshotId(Last.Snapshot)} ` +
      `(${formatBytes(Last.Bytes)})${Node === undefined ? "" : `, by ${Node}`}`;
  return factLines(10, [
    ["Schedule", Schedule],
    ["Keep", Keep],
    ["Secrets", Object.values(Secrets).join(", ")],
    ["Teams", report.Teams ? "may back up their volumes there" : undefined],
    ["Stacks", report.Stacks ? "may back up their volumes there" : undefined],
    ["Last", last ?? "none"],
    ["Next", IsRunning ? "under way" : Next && formatMinute(Date.parse(Next))],
    ["Error", outcome.Error],
    ["Warning", outcome.Warning],
  ]);
}

export async function backUp(
  context: CliContext,
  { node, detach, cancel, newRepository }: NowOptions,
): Promise<{ readonly value: object; readonly text: string }> {
  const body = { Node: node, Cancel: cancel, NewRepository: newRepository };
  const ask = (): Promise<BackupStart> => context.api().call(RUN, { method: "POST", body });
  const follow = ({ Run }: BackupStart): ReturnType<typeof followBackup> =>
    followBackup(context, RUN, CLUSTER_REPOSITORY, Run);
  let begun = await ask();
  if (cancel) return { value: begun, text: "Cancelled the backup of the cluster." };
  if (begun.WasUnderWay) {
    // Whoever asks for a backup relies on it to hold all that was written before.
    context.note("Waiting for the backup that is under way, to start another one\n");
    await follow(begun);
    begun = await ask();
  }
  if (detach)
    return {
      value: begun,
      text: "Backing up the cluster. `skep backup schedule` shows the outcome.",
    };
  const outcome = await follow(begun);
  const { State, Message, Snapshot = "", TotalBytes = 0 } = outcome;
  if (State === "failed")
    throw new CliError(EXIT.failed, escapedLine(`cannot back up the cluster: ${Message}`));
  if (Message !== undefined) warn(context, Message);
  const what = `the cluster (${formatBytes(TotalBytes)})`;
  return { value: outcome, text: `Backed up ${what} as snapshot ${shortSnapshotId(Snapshot)}.` };
}
