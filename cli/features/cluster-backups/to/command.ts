/** `skep backup to`: gives the backups of the cluster and of its volumes a place, in one step. */

import { randomBytes } from "node:crypto";
import type { Command } from "commander";
import type {
  PlaceTest,
  PlaceTestRequest,
} from "../../../../shared/features/backup-places/place-test.ts";
import {
  parseAccess,
  placeHash,
  SecretRefusal,
} from "../../../../shared/features/volume-backups/repository.ts";
import { newSshKey } from "../../../../shared/node/ssh-keys.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { guarded, mayAsk, withAccept } from "../../../api/guard-driver.ts";
import { requirePeers } from "../../../api/node-versions.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { confirm } from "../../../context/confirm-driver.ts";
import { type CliContext, gather, say, warn } from "../../../context/context.ts";
import { pollPatiently, progressPrinter } from "../../../context/follow-progress.ts";
import { backUp, readSheet } from "../schedule.ts";
import { readSheetFiles, type SheetFileOptions, withSheetFiles } from "../sheet-files.ts";
import { checkSheetFile, saveSheet } from "./sheet-driver.ts";
import * as words from "./words.ts";

interface Options extends SheetFileOptions {
  readonly schedule?: string;
  readonly sheet?: string;
  readonly without?: readonly string[];
  readonly yes?: boolean;
}

const PASSWORD_BYTES = 32;
/** A node's restic gives up after two minutes, and the others follow the first. */
const TEST_MS = 10 * 60_000;

export function registerBackupTo(backup: Command, context: CliContext): void {
  const command = backup
    .command("to")
    .summary("Set up the backups of the cluster and its volumes")
    .description(
      "Send the backups of the cluster, and of each volume with the label skep.backup, to one place. " +
        "It makes the password and the key for SFTP, tests the place from each node, backs up the " +
        "cluster, and writes the sheet that you must keep. You can run it again: it keeps the password.",
    )
    .argument(
      "<place>",
      "sftp:USER@HOST:/PATH, s3:https://HOST/BUCKET/PATH, or a folder of the nodes",
    );
  withAccept(withSheetFiles(command))
    .option("--schedule <cron>", "When the cluster's own state is backed up. Default: @hourly")
    .option("--sheet <file>", "Where to write the sheet. Default: a file in your home folder")
    .option("--without <node>", "Don't test from this node; can be repeated", gather)
    .option("-y, --yes", "Don't ask")
    .action((place: string, options: Options) => backUpTo(context, place, options));
}

async function backUpTo(context: CliContext, place: string, options: Options): Promise<void> {
  const { schedule: Schedule, without: Without, sheet: file } = options;
  checkPlace(place);
  const asks = options.yes !== true && mayAsk(context);
  const Texts = { ...(await readSheetFiles(options)), repository: place };
  if (file !== undefined) await checkSheetFile(context, file);
  await requirePeers(context);
  const before = await readPresent(context);
  const isMove = before !== undefined && placeHash(before.place) !== placeHash(place);
  if (isMove) say(context, words.moveText(before.place));
  if (isMove || before?.isOpen !== true) {
    context.write(words.keysText(place));
    if (asks) await confirm(context, "Go on?");
  }

  const Spare = { password: randomBytes(PASSWORD_BYTES).toString("hex"), sshKey: newSshKey() };
  const test = await passTest(context, { Texts, Schedule, Spare, Without }, asks);
  context.write(words.passedText(test));
  const scanned = test.KnownHosts !== undefined && { knownHosts: test.KnownHosts };
  const body = { Texts: { ...Texts, ...scanned }, Schedule };
  const set = await guarded(context, options, (query) =>
    context.api().call("/skep/v1/backup/place", { method: "POST", query, body }),
  );
  for (const warning of words.warningsOf(test, set)) warn(context, warning);

  // The sheet comes first, so that no snapshot exists without it.
  const saved = await saveSheet(context, await readSheet(context, true), file);
  context.write(words.sheetText(saved));
  const { text } = await backUp(context, { node: test.Nodes[0]?.ID });
  say(context, words.closingText(text, set));
}

/** The leader knows which other secrets it has, so only the place's own faults count here. */
function checkPlace(repository: string): void {
  try {
    parseAccess({ repository, password: "any" }, "any");
  } catch (error) {
    if (!(error instanceof SecretRefusal)) throw error;
    if (error.role === "repository") throw new CliError(EXIT.usage, error.words("the place"));
  }
}

async function readPresent(
  context: CliContext,
): Promise<{ readonly place: string; readonly isOpen: boolean } | undefined> {
  try {
    const { Stacks } = await context.api().call("/skep/v1/backup/schedule");
    return { place: (await readSheet(context, false)).Place, isOpen: Stacks === true };
  } catch (error) {
    if (error instanceof CliError && error.exitCode === EXIT.notFound) return undefined;
    throw error;
  }
}

/** On a terminal, it waits while the user puts the key on the server. */
async function passTest(
  context: CliContext,
  request: PlaceTestRequest,
  asks: boolean,
): Promise<PlaceTest> {
  for (;;) {
    const test = await runTest(context, request);
    if (test.Nodes.every(({ State }) => State !== "failed")) return test;
    const step = words.keyStep(test, request.Texts.repository ?? "");
    if (step === undefined) throw new CliError(EXIT.failed, words.failureText(test));
    context.write(step);
    if (!asks) throw new CliError(EXIT.failed, words.KEY_IS_MISSING);
    await confirm(context, "Is the line there?");
  }
}

async function runTest(context: CliContext, request: PlaceTestRequest): Promise<PlaceTest> {
  const { signal } = context;
  const show = progressPrinter(context);
  const ask = (Query?: string): Promise<PlaceTest> => {
    const call = { method: "POST", body: { ...request, Query }, signal } as const;
    return context.api().call("/skep/v1/backup/place/test", call);
  };
  const awaited = ({ Nodes }: PlaceTest): string =>
    Nodes.flatMap(({ Name, State }) => (State === "waiting" ? Name : [])).join(", ");
  const { Query } = await ask();
  const test = await pollPatiently(context, "run the command again", {
    ask: () => ask(Query),
    until: (now) => awaited(now) === "",
    meanwhile: (now) => show("test", `Testing the place from ${awaited(now)}`),
    deadline: context.now() + TEST_MS,
  }).finally(() => show("", ""));
  if (awaited(test) === "") return test;
  const late = `timed out: no answer from ${escapedLine(awaited(test))}`;
  throw new CliError(EXIT.notConverged, `${late}. ${words.UNCHANGED}`);
}
