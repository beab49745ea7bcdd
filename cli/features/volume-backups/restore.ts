/** `skep volume snapshots` and `skep volume restore`. */
import type { Command } from "commander";
import type { BackupSecrets } from "../../../shared/domain/objects.ts";
import type {
  SnapshotList,
  SnapshotReport,
} from "../../../shared/features/volume-backups/backup-report.ts";
import {
  SECRET_LABELS,
  SECRET_ROLES,
} from "../../../shared/features/volume-backups/backup-secrets.ts";
import { shortSnapshotId } from "../../../shared/features/volume-backups/backups-topic.ts";
import type { MoveReport } from "../../../shared/features/volume-moves/move-report.ts";
import { groupBy } from "../../../shared/util/group-by.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { askPatiently } from "../../commands/follow-progress.ts";
import { type CliContext, gather, warn, withOutput } from "../../context.ts";
import { CliError, EXIT } from "../../exit.ts";
import { type OutputOptions, renderRows } from "../../output.ts";
import { formatAgo } from "../../units.ts";
import { fullVolumeNames } from "../stacks/names/volume-names.ts";
import { whileStopped } from "../stop/stop-driver.ts";
import { followMove, successText } from "../volume-moves/follow-move.ts";
import { chooseSnapshot } from "./choose-snapshot.ts";
import { backedUpStack, checkSubject, type StackOption, stackOption } from "./stack-volumes.ts";

interface RepositoryOptions extends BackupSecrets {
  readonly node?: string;
}

interface RestoreOptions extends RepositoryOptions, StackOption {
  readonly snapshot?: readonly string[];
  readonly homeIsOff?: boolean;
  readonly dryRun?: boolean;
  readonly detach?: boolean;
  readonly json?: boolean;
}

const PATH = "/skep/v1/volumes";
const COLUMNS = { ID: "ID", Time: "TIME", Age: "AGE", Size: "SIZE" };

export function registerRestore(volume: Command, context: CliContext): void {
  const snapshots = volume
    .command("snapshots")
    .description("List the backups of a volume, as its repository has them")
    .argument("<volume>")
    .option("--node <node>", "The node that reads the repository. Default: the home, or a manager");
  withSecrets(withOutput(snapshots)).action(
    async (typed: string, options: RepositoryOptions & OutputOptions) => {
      const [name = typed] = await namesOf(context, [typed], options);
      const { Snapshots = [], Drops = [], Warning } = await listSnapshots(context, name, options);
      const rows = Snapshots.map(({ ID, Time, Bytes, Series, IsOfPresentData }) => ({
        ID: shortSnapshotId(ID),
        Time: `${Time.slice(0, 19)}Z`,
        Age: formatAgo(Time, context.now()),
        Size: formatBytes(Bytes),
        Series: `${Series.slice(0, 8)}${IsOfPresentData ? " (present)" : ""}`,
      }));
      const isOneSeries = new Set(Snapshots.map(({ Series }) => Series)).size <= 1;
      const columns = isOneSeries ? COLUMNS : { ...COLUMNS, Series: "SERIES" };
      context.write(renderRows(rows, columns, Snapshots, options));
      for (const { Message } of Drops) warn(context, Message);
      if (Warning !== undefined) warn(context, Warning);
    },
  );
  const restore = volume
    .command("restore")
    .summary("Bring a volume back from a backup")
    .description(
      "Fill a new volume from a backup, stop the tasks, and start them with it. The present data " +
        "are set aside, not overwritten. Name all volumes of a task to change them together.",
    )
    .argument("[volume...]")
    .addOption(stackOption())
    .option("--snapshot <id>", "One for each volume, in their order. Default: the newest", gather)
    .option("--node <node>", "The new home. Default: the present one, or the best for the services")
    .option("--home-is-off", "You confirm that the home, which is down, runs no task any more")
    .option("--dry-run", "Check the repository and the node; stop nothing")
    .option("-d, --detach", "Return at once; the restore runs in the background")
    .option("--json", "Print the restore's last state as JSON");
  withSecrets(restore).action(async (names: string[], options: RestoreOptions) => {
    checkSubject(names, options);
    if (options.dryRun && options.detach)
      throw new CliError(EXIT.usage, "--dry-run can't be used with --detach");
    if (options.stack !== undefined) return restoreStack(context, options.stack, options);
    const volumes = await chooseSnapshots(context, await namesOf(context, names, options), options);
    const { report, text } = await restoreTogether(context, volumes, options);
    context.write(options.json ? `${JSON.stringify(report, null, 2)}\n` : text);
  });
}

/** A repository may have a volume of the typed name, which the cluster does not know. */
async function namesOf(
  context: CliContext,
  typed: readonly string[],
  { repository }: RepositoryOptions,
): Promise<readonly string[]> {
  return repository === undefined ? await fullVolumeNames(context, typed) : typed;
}

function withSecrets(command: Command): Command {
  for (const { name } of Object.values(SECRET_LABELS)) {
    command.option(`--${name.split(".").at(-1)} <secret>`, `Use this secret as ${name}`);
  }
  return command;
}

function secretsIn(options: RepositoryOptions): BackupSecrets {
  return Object.fromEntries(SECRET_ROLES.map((role) => [role, options[role]]));
}

async function listSnapshots(
  context: CliContext,
  Name: string,
  options: RepositoryOptions,
  Prefix = "",
): Promise<SnapshotList> {
  const request = { Name, Node: options.node, Secrets: secretsIn(options), Prefix };
  const { signal } = context;
  for (let list: SnapshotList | undefined; ; ) {
    const body = { ...request, Query: list?.Query };
    const ask = (): Promise<SnapshotList> =>
      context.api().call(`${PATH}/snapshots`, { method: "POST", body, signal });
    list = list === undefined ? await ask() : await askPatiently(context, "try again later", ask);
    if (list.Snapshots !== undefined) return list;
    if (list.Error !== undefined) {
      throw new CliError(
        EXIT.failed,
        escapedLine(`cannot read the backups of ${Name}: ${list.Error}`),
      );
    }
  }
}

type Chosen = SnapshotReport & { readonly Name: string };

async function chooseSnapshots(
  context: CliContext,
  names: readonly string[],
  options: RestoreOptions,
): Promise<readonly Chosen[]> {
  const { snapshot: ids } = options;
  if (ids !== undefined && ids.length !== names.length) {
    throw new CliError(EXIT.usage, "--snapshot: expected one for each volume, in their order");
  }
  const faulty = ids?.find((id) => !/^([0-9a-f]{4,64}|latest)$/.test(id));
  if (faulty !== undefined) {
    const expected = "expected latest, or an id that `skep volume snapshots` lists";
    throw new CliError(EXIT.usage, `--snapshot: invalid value "${faulty}": ${expected}`);
  }
  const Volumes: Chosen[] = [];
  for (const [index, Name] of names.entries()) {
    const id = ids?.[index];
    const list = await listSnapshots(context, Name, options, id === "latest" ? "" : id);
    Volumes.push({ ...chooseSnapshot(Name, list, id, context.now()), Name });
  }
  return Volumes;
}

/** The volumes must have one home. */
async function restoreTogether(
  context: CliContext,
  Volumes: readonly Chosen[],
  options: RestoreOptions,
): Promise<{ readonly report: MoveReport; readonly text: string }> {
  const { node: Node, homeIsOff: HomeIsOff, dryRun: DryRun, detach } = options;
  const body = { Volumes, Node, Secrets: secretsIn(options), HomeIsOff, DryRun };
  const begun = await context.api().call<MoveReport>(`${PATH}/restore`, { method: "POST", body });
  for (const { Name, ID, Time } of Volumes) {
    context.note(
      `${Name}: snapshot ${shortSnapshotId(ID)}, taken ${formatAgo(Time, context.now())}\n`,
    );
  }
  const report = detach ? begun : await followMove(context, begun);
  const text = detach
    ? `Restoring on ${begun.To}. \`skep volume moves\` shows how far.\n`
    : successText(report);
  return { report, text };
}

/** Chooses all snapshots and checks all homes before it stops anything. */
async function restoreStack(
  context: CliContext,
  stack: string | true,
  options: RestoreOptions,
): Promise<void> {
  const { snapshot = [], dryRun, detach, json } = options;
  if (snapshot.some((id) => id !== "latest")) {
    const instead = "To choose other snapshots, name the volumes";
    throw new CliError(EXIT.usage, `--snapshot: with --stack, expected latest. ${instead}`);
  }
  const { name, services, volumes } = await backedUpStack(context, stack);
  const folder = volumes.find(({ Homes, State }) => Homes !== undefined || State === "not local");
  // The others would go back in time without it.
  if (folder !== undefined) {
    const others = volumes.filter((one) => one !== folder).map(({ Name }) => Name);
    const next = `\`skep volume restore ${folder.Name}\` says how to restore it with restic`;
    const rest = others.length === 0 ? "" : `. Restore the others by name: ${others.join(" ")}`;
    throw new CliError(EXIT.failed, `--stack: ${folder.Name} is no plain volume. ${next}${rest}`);
  }
  const groups: (readonly Chosen[])[] = [];
  for (const ofHome of groupBy(volumes, ({ NodeID }) => NodeID).values()) {
    const names = ofHome.map(({ Name }) => Name);
    const latest = snapshot.length > 0 && { snapshot: names.map(() => "latest") };
    groups.push(await chooseSnapshots(context, names, { ...options, ...latest }));
  }
  const reports: MoveReport[] = [];
  const restoreAll = async (): Promise<void> => {
    for (const group of groups) {
      const { report, text } = await restoreTogether(context, group, options);
      reports.push(report);
      if (!json) context.write(text);
    }
  };
  if (groups.length === 1 || dryRun) await restoreAll();
  else {
    if (detach)
      throw new CliError(
        EXIT.usage,
        `--detach: the volumes of ${name} have several homes, and this command restores one after the other`,
      );
    const quiet = { ...context, note: () => {} };
    for (const group of groups) await restoreTogether(quiet, group, { ...options, dryRun: true });
    // Otherwise the application would run with one home's old data and another one's new data.
    await whileStopped(
      json ? { ...context, write: context.note } : context,
      { stack: name, services, isOff: options.homeIsOff === true },
      restoreAll,
    );
  }
  if (json) context.write(`${JSON.stringify(reports, null, 2)}\n`);
}
