/** `skep volume use`, `discard` and `rm`, and what `skep volume ls` says of copies. */

import type { Command } from "commander";
import type { BodyOf } from "../../../shared/contract/lookup.ts";
import type {
  CopyReport,
  DeletionReport,
} from "../../../shared/features/volume-copies/copy-report.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { formatAge } from "../../../shared/util/duration.ts";
import type { Finding } from "../../../shared/util/error-reason.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import {
  ask,
  type GuardOptions,
  guard,
  guarded,
  questionsOf,
  type Send,
  willAsk,
  withAccept,
  withGuards,
} from "../../api/guard-driver.ts";
import { judgeFacts } from "../../api/project-rules.ts";
import { COPIES, surveyCopies } from "../../api/survey.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { formatAgo } from "../../base/units.ts";
import { type CliContext, gather, say, warn } from "../../context/context.ts";
import { pollPatiently } from "../../context/follow-progress.ts";
import { fullVolumeName, fullVolumeNames } from "../../project/names/volume-names.ts";
import { followMove, successText } from "../volume-moves/follow-move.ts";

const YES_HELP = "Do not ask; a script needs it to delete data that exist nowhere else";
const VOLUMES = "/skep/v1/volumes";
/** Before a deletion without --yes, because only a measurement finds late writes in an old copy. */
const THOROUGH_MS = 60_000;

interface UseOptions extends GuardOptions {
  readonly copy?: readonly string[];
  readonly detach?: boolean;
}

interface DeleteOptions {
  readonly copy?: readonly string[];
  readonly node?: string;
  readonly yes?: boolean;
}

export function registerCopies(volume: Command, context: CliContext): void {
  withGuards(volume.command("use"))
    .summary("Make a node's copy of a volume the current one")
    .description(
      "Stop the volume's tasks, and start them with a copy that the node has. The present data " +
        "become an old copy. A path makes the node the home of that folder. If the home is down, " +
        "you confirm that it runs no task any more.",
    )
    .usage("[options] <volume...> <node>")
    .argument("<words...>", "One or more volumes or folders, and then the node")
    .option("--copy <id>", "Which of the node's copies, if it has several; can be repeated", gather)
    .option("-d, --detach", "Return at once; the change continues in the background")
    .action((words: string[], options: UseOptions) => use(context, words, options));
  withAccept(volume.command("discard"))
    .summary("Delete the old copies of a volume")
    .description(
      "Delete a volume's old copies, or one of its copies. In an interactive terminal, it asks for confirmation.",
    )
    .argument("<volume>")
    .option("--copy <id>", "Delete only this copy; can be repeated", gather)
    .option("-y, --yes", YES_HELP)
    .action(async (name: string, options: DeleteOptions) =>
      discard(context, await fullVolumeName(context, name), options),
    );
  withAccept(volume.command("rm"))
    .alias("remove")
    .summary("Delete a volume that no service uses")
    .description(
      "Delete an unused volume on the node that has it. Its old copies and its backups stay. " +
        "In an interactive terminal, it asks for confirmation.",
    )
    .argument("<volume...>")
    .option("--node <node>", "Which node's volume, if several have one. Default: the home")
    .option("-y, --yes", YES_HELP)
    .action(async (names: string[], options: DeleteOptions) =>
      remove(context, await fullVolumeNames(context, names, true), options),
    );
}

async function use(
  context: CliContext,
  words: readonly string[],
  options: UseOptions,
): Promise<void> {
  const { copy: Copies = [], detach = false } = options;
  const [Names, Node] = [
    await fullVolumeNames(context, words.slice(0, -1), true),
    words.at(-1) ?? "",
  ];
  if (Names.length === 0) {
    const example = sh`skep volume use ${Node} NODE`;
    throw new CliError(EXIT.usage, `missing required argument 'node', as in \`${example}\``);
  }
  const body = { Names, Node, Copies };
  const used = await guarded(context, options, (query) =>
    context.api().call(`${VOLUMES}/use`, { method: "POST", query, body }),
  );
  const { Move, Folders = [] } = used;
  const byPath = new Map(Folders.map((one) => [one.Path, one]));
  for (const { Path, From, IsHomeDown } of byPath.values()) {
    const check = "Its tasks wait if the folder is missing or empty there";
    context.write(`${escapedLine(`The home of folder ${Path} is now ${used.Node}. ${check}`)}.\n`);
    if (IsHomeDown)
      warn(context, `the earlier home ${From} is down. If it is only cut off, its task still runs`);
  }
  if (Move === undefined) {
    if (Folders.length > 0) return;
    context.write(`The current copy of ${Names.join(", ")} stays on ${escapedLine(used.Node)}.\n`);
    return;
  }
  if (used.IsHomeDown) {
    const later = "Skep stops that task and keeps its copy when the node returns";
    warn(context, `${Move.From} is down. If it is only cut off, its task still runs; ${later}`);
  }
  if (detach) say(context, `Changing to ${Move.To}. \`skep volume moves\` shows how far.\n`);
  else context.write(successText(await followMove(context, Move)));
}

/** Like `old 3f2a… on node-1 (1.20 GiB, written 2 days ago, 5 days left)`. */
export function copyText(copy: CopyReport, now: number): string {
  const { ID, Role, Node, Bytes, LastWrite, KeptUntil, IsUnique, PrecedesBackup, State } = copy;
  const why = PrecedesBackup ? "older than the last backup" : "has writes that exist nowhere else";
  const leftMs = KeptUntil === undefined ? 0 : Date.parse(KeptUntil) - now;
  const facts = [
    Bytes !== undefined && formatBytes(Bytes),
    LastWrite !== undefined && `written ${formatAgo(LastWrite, now)}`,
    State,
    IsUnique && Role !== "current" && why,
    !IsUnique && leftMs > 0 && `${formatAge(leftMs)} left`,
  ].filter(Boolean);
  const what = [Role, ID, "on", Node].filter(Boolean).join(" ");
  return facts.length === 0 ? what : `${what} (${facts.join(", ")})`;
}

async function confirmDeletion(
  context: CliContext,
  name: string,
  copies: readonly CopyReport[],
  findings: readonly Finding[],
): Promise<void> {
  context.note(`This deletes, of volume ${escapedLine(name)}:\n`);
  for (const copy of copies) {
    const mark = copy.Role === "current" ? ": no other copy has all of its writes" : "";
    context.note(`  ${escapedLine(copyText(copy, context.now()))}${mark}\n`);
  }
  await ask(context, findings, "Delete?");
}

function deletion(
  context: CliContext,
  name: string,
  action: "discard" | "copies/discard" | "remove",
  body?: BodyOf<`POST /skep/v1/volumes/:id/${typeof action}`>,
): Send<DeletionReport> {
  const path = `${VOLUMES}/${encodeURIComponent(name)}/${action}` as const;
  return (query) => context.api().call(path, { method: "POST", query, ...(body && { body }) });
}

function isNamedBy({ ID, Name, Role }: CopyReport, typed: string): boolean {
  if (ID !== "" && ID.startsWith(typed)) return true;
  return Role !== "current" && Role !== "other" && (Name === typed || Name.endsWith(`.${typed}`));
}

async function discard(context: CliContext, name: string, options: DeleteOptions): Promise<void> {
  let ids = options.copy;
  const survey = options.yes ? undefined : await surveyCopies(context, name, THOROUGH_MS);
  const facts = { unmeasuredVolumes: survey?.IsDone === false ? [name] : [] };
  if (survey !== undefined && (await willAsk(context, options))) {
    const all = survey.Volumes[0]?.Copies ?? [];
    const named = ids?.map((typed) => all.find((copy) => isNamedBy(copy, typed)));
    const old = all.filter(({ Role, State }) => Role === "old" && State !== "not yet set aside");
    const listed = named ?? old;
    // The managers say what is wrong with a request that names nothing.
    if (listed.length > 0 && listed.every((copy) => copy !== undefined)) {
      await confirmDeletion(context, name, listed, judgeFacts(facts));
      ids ??= old.map(({ ID }) => ID);
      // The request names these copies, so the rule can find nothing that the list has not said.
      if (listed.every(({ Role, IsUnique }) => IsUnique || Role === "current"))
        context.accepted?.add("only-copy");
    }
  } else await guard(context, options, facts);
  const send =
    ids === undefined
      ? deletion(context, name, "discard")
      : deletion(context, name, "copies/discard", { Copies: ids });
  const { Copies } = await guarded(context, options, send);
  for (const copy of Copies) {
    context.write(`${escapedLine(`${copy.Node} deletes ${copy.Name}`)}\n`);
    if (copy.Name === name) await awaitDeletion(context, copy);
  }
}

/** Checks all volumes, and asks about each, before it deletes the first. */
async function remove(
  context: CliContext,
  names: readonly string[],
  options: DeleteOptions,
): Promise<void> {
  const asks = await willAsk(context, options);
  const removals = [];
  for (const name of new Set(names)) {
    const all = (await surveyCopies(context, name)).Volumes[0]?.Copies ?? [];
    const check = deletion(context, name, "remove", { Node: options.node, DryRun: true });
    // A dry run names its node only once it gets past the rules.
    const [found] = (await guarded(context, asks ? { yes: true } : options, check)).Copies;
    const isThis = ({ NodeID, Name }: CopyReport): boolean =>
      NodeID === found?.NodeID && Name === name;
    if (asks) await confirmDeletion(context, name, all.filter(isThis), await questionsOf(check));
    removals.push({ name, node: found?.NodeID, others: all.filter((one) => !isThis(one)) });
  }
  for (const { name, node, others } of removals) {
    await deleteVolume(context, name, node, options);
    context.write(`${name}\n`);
    for (const copy of others) {
      const text = copyText({ ...copy, IsUnique: true }, context.now());
      warn(context, `a copy of ${name} stays: ${text}`);
    }
  }
}

/** Returns when the node has deleted the volume. */
export async function deleteVolume(
  context: CliContext,
  name: string,
  Node: string | undefined,
  options: GuardOptions,
): Promise<void> {
  const { Copies } = await guarded(context, options, deletion(context, name, "remove", { Node }));
  for (const copy of Copies) await awaitDeletion(context, copy);
}

async function awaitDeletion(
  context: CliContext,
  { ID, Node, Name }: DeletionReport["Copies"][number],
): Promise<void> {
  const { signal } = context;
  await pollPatiently(context, "see `skep volume ls`", {
    ask: () => context.api().call(`${COPIES}/${ID}/deletion`, { signal }),
    until: ({ IsDone, IsDeferred, IsInUse, Error: error }) => {
      if (error !== undefined)
        throw new CliError(
          EXIT.failed,
          escapedLine(`cannot delete ${Name} on ${Node}: ${error}`),
          IsInUse && { kind: "in-use", object: "volume", name: Name },
        );
      if (IsDeferred) warn(context, `${Node} is down, and deletes ${Name} when it returns`);
      return IsDone;
    },
  });
}
