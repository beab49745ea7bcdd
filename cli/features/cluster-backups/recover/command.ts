/** `skep recover`: brings a lost cluster back from its backups, and goes on where an earlier run ended. */

import type { Command } from "commander";
import { shownName } from "../../../../shared/domain/volumes/folders.ts";
import type {
  MissingVolume,
  Survey,
} from "../../../../shared/features/cluster-backups/recovery.ts";
import type { SecretTexts } from "../../../../shared/features/volume-backups/repository.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { usageError } from "../../../base/units.ts";
import { confirm } from "../../../context/confirm-driver.ts";
import { type CliContext, gather, say, warn } from "../../../context/context.ts";
import { UNLOCK_KEY_NOTE } from "../backup-file.ts";
import { warnOfRestoredLogins } from "../restored-logins.ts";
import {
  givenSheetFiles,
  readSheetFiles,
  type SheetFileOptions,
  withSheetFiles,
} from "../sheet-files.ts";
import {
  checkChoices,
  type NodeChoices,
  type NodePlan,
  planNodes,
  planVolumes,
  withOwnBackups,
} from "./plan.ts";
import { bringVolumesBack, callRecovery } from "./volumes-driver.ts";
import { closingText, managerObstacle, namesOf, planText } from "./words.ts";

export interface RecoverOptions extends NodeChoices, SheetFileOptions {
  readonly repository?: string;
  readonly snapshot?: string;
  readonly take?: readonly string[];
  readonly start?: readonly string[];
  readonly withoutImages?: boolean;
  readonly advertiseAddr?: string;
  readonly listenAddr: string;
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

interface Request {
  readonly Sheet: SecretTexts | undefined;
  readonly Snapshot: string | undefined;
  readonly Take: Readonly<Record<string, string>>;
}

/** The feature setup adds the machines, and the action. */
export function declareRecover(program: Command): Command {
  const command = program
    .command("recover")
    .summary("Bring a lost cluster back from its backups")
    .description(
      "Bring back the cluster in a place of `skep backup to`, with its built images, volumes " +
        "and folders. It sets up the machines that you name, as `skep setup` does; without any, this " +
        "machine becomes the manager. It shows its plan and asks first. On a manager of the " +
        "recovered cluster it goes on with what is left, and needs no sheet.",
    )
    .option("--repository <place>", "The place of the backups, as the sheet has it");
  return withSheetFiles(command)
    .option("--snapshot <id>", "The backup of the state. Default: the newest")
    .option(
      "--lost <node>",
      "This old node is gone, although its address answers; can be repeated",
      gather,
    )
    .option(
      "--alive <node>",
      "This old node exists, although it does not answer; can be repeated",
      gather,
    )
    .option(
      "--only <node>",
      "Take over only this old node's data and constraints; can be repeated",
      gather,
    )
    .option(
      "--take <volume=id>",
      "Restore this snapshot of a volume or a folder; can be repeated",
      gather,
    )
    .option(
      "--start <volume>",
      "Start its tasks although only its dump is reliable; can be repeated",
      gather,
    )
    .option("--without-images", "Leave out the built images")
    .option("--advertise-addr <address>", "Address or interface to advertise to other nodes")
    .option("--listen-addr <address>", "Address to listen on", "0.0.0.0:2377")
    .option("--dry-run", "Read the backups and show the plan; with machines, only check those")
    .option(
      "-y, --yes",
      "Don't ask. You confirm that the nodes that don't answer are off for good",
    );
}

async function readSheet(options: RecoverOptions): Promise<SecretTexts | undefined> {
  const { repository } = options;
  if (repository !== undefined) return { ...(await readSheetFiles(options)), repository };
  const [given] = givenSheetFiles(options);
  if (given !== undefined) throw new CliError(EXIT.usage, `${given.flag} needs --repository`);
  return undefined;
}

function parseTakes(typed: readonly string[]): Readonly<Record<string, string>> {
  const pairs = typed.map((text) => {
    const [, name, id] = /^(.+)=([0-9a-f]{4,64})$/s.exec(text) ?? [];
    if (id === undefined) throw usageError("--take", text, "VOLUME=ID, with the id of a snapshot");
    return [name, id];
  });
  return Object.fromEntries(pairs);
}

function isCalled({ Name }: MissingVolume, names: readonly string[] = []): boolean {
  return names.includes(Name) || names.includes(shownName(Name));
}

function takenBy({ take = [] }: RecoverOptions): (volume: MissingVolume) => boolean {
  const names = Object.keys(parseTakes(take));
  return (volume) => isCalled(volume, names);
}

/** A mistyped --take would restore another snapshot. A later run may name a volume that is back. */
function checkVolumeNames(
  context: CliContext,
  { Volumes, Backup }: Survey,
  names: readonly string[],
): void {
  const unknown = names.find((name) => !Volumes.some((volume) => isCalled(volume, [name])));
  if (unknown === undefined) return;
  const problem = `${unknown} is none of the volumes and folders that are missing`;
  if (Backup === undefined) warn(context, problem);
  else throw new CliError(EXIT.usage, escapedLine(problem));
}

export async function readRequest(options: RecoverOptions): Promise<Request> {
  const { snapshot } = options;
  if (snapshot !== undefined && !/^([0-9a-f]{4,64}|latest)$/.test(snapshot))
    throw usageError("--snapshot", snapshot, "the id of a backup");
  const Take = parseTakes(options.take ?? []);
  return {
    Take,
    Sheet: await readSheet(options),
    Snapshot: snapshot === "latest" ? undefined : snapshot,
  };
}

/** Returns a function that prints what is left to do, and throws if the recovery is not complete. */
export async function recover(
  context: CliContext,
  { Sheet, Snapshot, Take }: Request,
  options: RecoverOptions,
): Promise<(() => void) | undefined> {
  const { dryRun: DryRun } = options;
  let survey = await callRecovery(context, "survey", { Sheet, Snapshot, Take, DryRun });
  checkVolumeNames(context, survey, [...Object.keys(Take), ...(options.start ?? [])]);
  checkChoices(survey, options);
  const agreed = planNodes(survey.Nodes, options);
  const shown = planVolumes(survey, agreed, takenBy(options));
  say(context, planText(survey, agreed, shown, context.now()));
  if (DryRun) {
    context.write("Nothing was changed.\n");
    if (withOwnBackups(shown).some(({ volume }) => volume.IsFaulty))
      throw new CliError(
        EXIT.failed,
        "the backups of some volumes can't be read, or lack snapshots",
      );
    return undefined;
  }
  const { Backup } = survey;
  const obstacle = Backup && managerObstacle(agreed);
  if (obstacle) throw new CliError(EXIT.failed, escapedLine(obstacle));
  const hasWork =
    Backup ||
    agreed.losing.length > 0 ||
    shown.some(({ kind }) => !["wait", "ask", "dump"].includes(kind));
  if (hasWork && !options.yes) await confirm(context, escapedLine(question(agreed)));
  if (Backup !== undefined) {
    context.note("Restoring the images and the state\n");
    const {
      withoutImages: WithoutImages,
      advertiseAddr: AdvertiseAddr,
      listenAddr: ListenAddr,
    } = options;
    await callRecovery(context, "state", {
      Sheet,
      Snapshot: Backup.ID,
      WithoutImages,
      AdvertiseAddr,
      ListenAddr,
    });
    context.write("Restored the state: this machine is the cluster's only manager.\n");
    await warnOfRestoredLogins(context);
    if (survey.HasAutolock) say(context, `${UNLOCK_KEY_NOTE}\n`);
    survey = await callRecovery(context, "survey", { Take });
  }
  return takeOver(context, survey, agreed, options);
}

function question({ losing }: NodePlan): string {
  if (losing.length === 0) return "Go on?";
  return `Whatever was written on ${namesOf(losing)} since the backups is lost. Off for good, and go on?`;
}

/** A node may have begun or ceased to answer since the user saw the plan. Only those shown as lost are. */
async function takeOver(
  context: CliContext,
  survey: Survey,
  agreed: NodePlan,
  choices: RecoverOptions,
): Promise<() => void> {
  const alive = agreed.awaited.map(({ ID }) => ID);
  const nodes = planNodes(survey.Nodes, { ...choices, alive });
  const Node = survey.Self?.ID ?? "";
  const { Labels } = await callRecovery(context, "nodes", {
    Node,
    Lost: nodes.losing.map(({ ID }) => ID),
    // A node that is awaited may have what a lost one had, and meet its constraints.
    Replaced: nodes.awaited.length > 0 ? [] : nodes.replaced.map(({ ID }) => ID),
  });
  const waiting = await bringVolumesBack(context, {
    node: Node,
    steps: planVolumes(survey, nodes, takenBy(choices)),
    mayStart: (volume) => isCalled(volume, choices.start),
  });
  return () => {
    say(context, closingText(survey, nodes, Labels, waiting, context.address));
    if (waiting.length + nodes.awaited.length > 0)
      throw new CliError(EXIT.notConverged, "the cluster runs, but its recovery is not complete");
  };
}
