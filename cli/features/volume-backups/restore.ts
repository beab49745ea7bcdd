/** `skep volume snapshots`, `restore` and `extract`. */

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
import { EXTRACT_PATH, namesIn } from "../../../shared/features/volume-backups/extract.ts";
import { repositoryName } from "../../../shared/features/volume-backups/repository.ts";
import type { MoveReport } from "../../../shared/features/volume-moves/move-report.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { sh } from "../../../shared/util/command-line.ts";
import type { Finding } from "../../../shared/util/error-reason.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import {
  type GuardOptions,
  guard,
  guarded,
  questionsOf,
  type Send,
  withGuards,
} from "../../api/guard-driver.ts";
import { requirePeers } from "../../api/node-versions.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type OutputOptions, renderRows } from "../../base/output.ts";
import { formatAgo } from "../../base/units.ts";
import { type CliContext, gather, parsed, say, warn, withOutput } from "../../context/context.ts";
import { pollPatiently } from "../../context/follow-progress.ts";
import { fullVolumeNames } from "../../project/names/volume-names.ts";
import { whileStopped } from "../stop/stop-driver.ts";
import { followMove, successText } from "../volume-moves/follow-move.ts";
import { chooseSnapshot, doubtOf, parseAt, requireSnapshotUntil } from "./choose-snapshot.ts";
import { freeTarget, saveExtraction } from "./extract-driver.ts";
import {
  backedUpStack,
  checkSubject,
  type StackOption,
  stackFilledFrom,
  stackOption,
} from "./stack-volumes.ts";

interface RepositoryOptions extends BackupSecrets {
  readonly node?: string;
  readonly at?: Instant;
}

interface ExtractOptions extends RepositoryOptions {
  readonly snapshot?: string;
}

interface RestoreOptions extends RepositoryOptions, StackOption, GuardOptions {
  readonly snapshot?: readonly string[];
  readonly from?: readonly string[];
  readonly homeIsOff?: boolean;
  readonly dryRun?: boolean;
  readonly detach?: boolean;
  readonly json?: boolean;
}

const PATH = "/skep/v1/volumes";
const COLUMNS = { ID: "ID", Time: "TIME", Age: "AGE", Size: "SIZE" };
const TAKEN = { still: "paused", dump: "running, with a dump", live: "running" };
const AT_HELP = "Take the newest snapshot until then: 2026-03-02T04:00 (local), or 2d (ago)";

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
      const rows = Snapshots.map(({ ID, Time, Bytes, Series, IsOfPresentData, How }) => ({
        ID: shortSnapshotId(ID),
        Time: `${Time.slice(0, 19)}Z`,
        Age: formatAgo(Time, context.now()),
        Size: formatBytes(Bytes),
        Series: `${Series.slice(0, 8)}${IsOfPresentData ? " (present)" : ""}`,
        Taken: How === undefined ? "" : TAKEN[How],
      }));
      const isOneSeries = new Set(Snapshots.map(({ Series }) => Series)).size <= 1;
      const columns = {
        ...COLUMNS,
        ...(!isOneSeries && { Series: "SERIES" }),
        ...(Snapshots.some(({ How = "still" }) => How !== "still") && { Taken: "TAKEN" }),
      };
      context.write(renderRows(rows, columns, Snapshots, options));
      for (const { Message } of Drops) warn(context, Message);
      if (Warning !== undefined) warn(context, Warning);
    },
  );
  const yesHelp = "Accept a snapshot that paused no task, a new volume, or a home that answers";
  const restore = withGuards(volume.command("restore"), yesHelp)
    .summary("Bring a volume back from a backup")
    .description(
      "Fill a new volume from a backup, stop the tasks, and start them with it. The present data " +
        "are set aside, not overwritten. Name all volumes of a task to change them together.",
    )
    .argument("[volume...]")
    .addOption(stackOption())
    .option("--snapshot <id>", "One for each volume, in their order. Default: the newest", gather)
    .addOption(parsed("--at <time>", AT_HELP, parseAt))
    .option(
      "--from <volume>",
      "Take its snapshots, one for each volume. With --stack, a stack",
      gather,
    )
    .option("--node <node>", "The new home. Default: the present one, or the best for the services")
    .option("--home-is-off", "You confirm that the home, which is down, runs no task any more")
    .option("--dry-run", "Check the repository and the node; stop nothing")
    .option("-d, --detach", "Return at once; the restore runs in the background")
    .option("--json", "Print the restore's last state as JSON");
  withSecrets(restore).action(async (names: string[], options: RestoreOptions) => {
    checkSubject(names, options);
    if (options.dryRun && options.detach)
      throw new CliError(EXIT.usage, "--dry-run can't be used with --detach");
    const { from, stack } = options;
    if (from !== undefined) {
      if (from.includes("") || from.length !== Math.max(1, names.length))
        throw new CliError(EXIT.usage, "--from: expected one name for each volume, or one stack");
      await requirePeers(context);
    }
    if (stack !== undefined) return restoreStack(context, stack, options);
    const sources = from && (await namesOf(context, from, options));
    const targets = await namesOf(context, names, from === undefined ? options : {});
    const pairs = targets.map((Name, at) => ({ Name, From: sources?.[at] }));
    const volumes = await chooseSnapshots(context, pairs, options);
    const unused = from === undefined ? [] : await unusedAmong(context, targets);
    await guardRestore(context, [volumes], options, unused);
    const { report, text } = await restoreTogether(context, volumes, options);
    say(context, text, options.json && report);
  });
  registerExtract(volume, context);
}

function registerExtract(volume: Command, context: CliContext): void {
  const extract = volume
    .command("extract")
    .summary("Copy a file or a folder out of a backup")
    .description("Copy a file or a folder out of a backup to this machine. No task is stopped.")
    .argument("<volume>")
    .argument("<path>", "Below the volume's top; . is the whole volume")
    .argument("[destination]", "A new name, or a folder to put it in", ".")
    .option("--snapshot <id>", "Default: the newest")
    .addOption(parsed("--at <time>", AT_HELP, parseAt))
    .option("--node <node>", "The node that reads the repository. Default: the home, or a manager");
  withSecrets(extract).action(
    async (typed: string, Path: string, destination: string, options: ExtractOptions) => {
      checkSubject([typed, Path, destination], {});
      const [Name = typed] = await namesOf(context, [typed], options);
      const target = await freeTarget(destination, namesIn(Path).at(-1) ?? repositoryName(Name));
      await requirePeers(context);
      const { snapshot, ...others } = options;
      const choice = { ...others, ...(snapshot !== undefined && { snapshot: [snapshot] }) };
      for (const { ID, Time } of await chooseSnapshots(context, [{ Name }], choice)) {
        const query = { name: Name, id: ID, path: Path, node: options.node, ...secretsIn(options) };
        const { signal } = context;
        const answer = await context.api().stream(EXTRACT_PATH, { query, signal });
        const bytes = await saveExtraction(answer, target, signal);
        const origin = `snapshot ${shortSnapshotId(ID)}, taken ${formatAgo(Time, context.now())}`;
        context.write(
          `${escapedLine(`Wrote ${target} (${formatBytes(bytes)}) from ${origin}.`)}\n`,
        );
      }
    },
  );
}

/** A mistyped target would become a new volume, with a copy of the data that nobody expects. */
async function unusedAmong(context: CliContext, targets: readonly string[]): Promise<string[]> {
  const all = await context.api().call(PATH);
  const used = all.flatMap(({ Name, NodeID, Services }) => (NodeID || Services[0] ? Name : []));
  return targets.filter((name) => !used.includes(name));
}

async function guardRestore(
  context: CliContext,
  groups: readonly (readonly Chosen[])[],
  options: RestoreOptions,
  unusedVolumes: readonly string[] = [],
): Promise<void> {
  const doubtfulSnapshots = groups
    .flat()
    .flatMap(({ Name: name, doubt: text }) =>
      text ? { kind: "volume" as const, name, text } : [],
    );
  // The leader asks only about a home that is down, and a dry run takes its time.
  const foresee = async (): Promise<readonly Finding[]> => {
    const findings: Finding[] = [];
    for (const group of options.homeIsOff ? groups : []) {
      const begin = restoring(context, group, { ...options, dryRun: true });
      findings.push(
        ...(await questionsOf(async (query) => followMove(context, await begin(query)))),
      );
    }
    return findings;
  };
  const yes = options.yes === true || options.dryRun === true;
  const facts = { unusedVolumes, doubtfulSnapshots };
  await guard(context, { ...options, yes }, facts, { question: "Restore anyway?", foresee });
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

export async function listSnapshots(
  context: CliContext,
  Name: string,
  options: RepositoryOptions,
  Prefix = "",
): Promise<SnapshotList> {
  const { at: UntilMs, node: Node } = options;
  const request = { Name, Node, Secrets: secretsIn(options), Prefix, UntilMs };
  const { signal } = context;
  let Query: SnapshotList["Query"] | undefined;
  const ask = async (): Promise<SnapshotList> => {
    const call = { method: "POST", body: { ...request, Query }, signal } as const;
    const list = await context.api().call(`${PATH}/snapshots`, call);
    Query = list.Query;
    return list;
  };
  const until = (list: SnapshotList): boolean => (list.Snapshots ?? list.Error) !== undefined;
  const first = await ask();
  const list = until(first)
    ? first
    : await pollPatiently(context, "try again later", { ask, until });
  if (list.Snapshots !== undefined) {
    if (UntilMs !== undefined) requireSnapshotUntil(Name, list, UntilMs);
    return list;
  }
  throw new CliError(EXIT.failed, escapedLine(`cannot read the backups of ${Name}: ${list.Error}`));
}

interface Pair {
  readonly Name: string;
  /** The other volume whose snapshot it gets. */
  readonly From?: string | undefined;
}

type Chosen = SnapshotReport & Pair & { readonly doubt: string | undefined };

async function chooseSnapshots(
  context: CliContext,
  pairs: readonly Pair[],
  options: RestoreOptions,
): Promise<readonly Chosen[]> {
  const { snapshot: ids } = options;
  if (ids !== undefined && ids.length !== pairs.length) {
    throw new CliError(EXIT.usage, "--snapshot: expected one for each volume, in their order");
  }
  const faulty = ids?.find((id) => !/^([0-9a-f]{4,64}|latest)$/.test(id));
  if (faulty !== undefined) {
    const expected = "expected latest, or an id that `skep volume snapshots` lists";
    throw new CliError(EXIT.usage, `--snapshot: invalid value "${faulty}": ${expected}`);
  }
  const Volumes: Chosen[] = [];
  for (const [index, { Name, From }] of pairs.entries()) {
    const source = From ?? Name;
    const id = ids?.[index];
    const list = await listSnapshots(context, source, options, id === "latest" ? "" : id);
    const chosen = chooseSnapshot(source, list, id, context.now());
    Volumes.push({ ...chosen, Name, From, doubt: doubtOf(source, chosen, list)?.text });
  }
  return Volumes;
}

function restoring(
  context: CliContext,
  chosen: readonly Chosen[],
  options: RestoreOptions,
): Send<MoveReport> {
  const { node: Node, homeIsOff: HomeIsOff, dryRun: DryRun } = options;
  const Volumes = chosen.map(({ doubt: _, ...volume }) => volume);
  const body = { Volumes, Node, Secrets: secretsIn(options), HomeIsOff, DryRun };
  return (query) => context.api().call(`${PATH}/restore`, { method: "POST", query, body });
}

/** The volumes must have one home. */
async function restoreTogether(
  context: CliContext,
  chosen: readonly Chosen[],
  options: RestoreOptions,
): Promise<{ readonly report: MoveReport; readonly text: string }> {
  const { detach } = options;
  const begun = await guarded(context, options, restoring(context, chosen, options));
  for (const { Name, From, ID, Time } of chosen) {
    context.note(
      `${Name}: snapshot ${shortSnapshotId(ID)}${From ? ` of ${From}` : ""}, taken ${formatAgo(Time, context.now())}\n`,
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
  const { snapshot = [], from: [from] = [], dryRun, detach, json } = options;
  if (snapshot.some((id) => id !== "latest")) {
    const instead = "To choose other snapshots, add --at, or name the volumes";
    throw new CliError(EXIT.usage, `--snapshot: with --stack, expected latest. ${instead}`);
  }
  const { name, services, volumes } =
    from === undefined
      ? await backedUpStack(context, stack)
      : await stackFilledFrom(context, stack, from);
  const folder = volumes.find(({ Homes, State }) => Homes !== undefined || State === "not local");
  // The others would go back in time without it.
  if (folder !== undefined) {
    const others = volumes.filter((one) => one !== folder).map(({ Name }) => Name);
    const next = `\`${sh`skep volume restore ${folder.Name}`}\` says how to restore it with restic`;
    const rest = others.length === 0 ? "" : `. Restore the others by name: ${others.join(" ")}`;
    throw new CliError(
      EXIT.failed,
      `--stack: ${folder.Name} is a folder, or is not stored on a single node. ${next}${rest}`,
    );
  }
  const groups: (readonly Chosen[])[] = [];
  for (const ofHome of Map.groupBy(volumes, ({ NodeID }) => NodeID).values()) {
    const latest = snapshot.length > 0 && { snapshot: ofHome.map(() => "latest") };
    groups.push(await chooseSnapshots(context, ofHome, { ...options, ...latest }));
  }
  await guardRestore(context, groups, options);
  const reports: MoveReport[] = [];
  const restoreAll = async (): Promise<void> => {
    for (const group of groups) {
      const { report, text } = await restoreTogether(context, group, options);
      reports.push(report);
      if (!json) say(context, text);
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
      { stack: name, services, isOff: options.homeIsOff === true, guards: options },
      restoreAll,
    );
  }
  if (json) context.write(`${JSON.stringify(reports, null, 2)}\n`);
}
