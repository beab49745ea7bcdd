/** `skep raft`: shows the managers' consensus, compares their states, and repairs a difference. */

import { mkdir, mkdtemp } from "node:fs/promises";
import { join, resolve } from "node:path";
import { json as readJson } from "node:stream/consumers";
import type { Command } from "commander";
import type { RepairReport, RepairRequest } from "../../shared/contract/cluster-state.ts";
import type { KnownPath } from "../../shared/contract/lookup.ts";
import type { RaftMember, RaftStatus } from "../../shared/domain/api/raft-report.ts";
import type { ApiComparison } from "../../shared/domain/api/state-comparison.ts";
import { syncDirectory } from "../../shared/node/atomic-file.ts";
import { comparisonText, nameIn, objectCount, statusText } from "../api/raft-status.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { type OutputOptions, renderObject } from "../base/output.ts";
import { reasonOf } from "../base/system-errors.ts";
import type { AnswerAt, OptionsAt } from "../connection/api-client.ts";
import { type CliContext, say, sayObject, withOutput } from "../context/context.ts";
import { saveBackup } from "../features/cluster-backups/backup-file.ts";

interface RepairOptions {
  readonly from: string;
  readonly backupDir: string;
}

export function registerRaft(program: Command, context: CliContext): void {
  const raft = program.command("raft").description("Show and repair the managers' consensus");
  withOutput(
    raft.command("status").description("Show members, lag, log, and whether the states are equal"),
    false,
  ).action((options: OutputOptions) => status(context, options));
  withOutput(
    raft.command("check").description("Compare the managers' states now; fails if they differ"),
    false,
  ).action((options: OutputOptions) => check(context, options));
  raft
    .command("repair")
    .description("Back up each manager's state, then give all managers the state of one")
    .requiredOption("--from <manager>", "The manager whose state is right: hostname or ID")
    .option("--backup-dir <directory>", "Where to make the folder for the backups", ".")
    .action((options: RepairOptions) => repair(context, options));
  raft
    .command("resume")
    .description("Resume this manager, which has stopped because a new cluster was made")
    .action(async () => {
      await context.api().call("/skep/v1/raft/resume", { method: "POST" });
      context.write(
        "This node manages its old cluster again. Do the same on that cluster's other managers, " +
          "and switch off the new cluster's managers.\n",
      );
    });
}

function statusOf(context: CliContext): Promise<RaftStatus> {
  return context.api().call("/skep/v1/raft/status");
}

/** Sets no time limit: a large state takes a while, and the managers bound their waits. */
async function post<Path extends string>(
  context: CliContext,
  path: KnownPath<"POST", Path>,
  body?: OptionsAt<"POST", Path>["body"],
): Promise<AnswerAt<"POST", Path>> {
  const answer = await context
    .api()
    .stream<Path, "POST">(path, { method: "POST", body, signal: context.signal });
  return (await readJson(answer)) as AnswerAt<"POST", Path>;
}

async function status(context: CliContext, options: OutputOptions): Promise<void> {
  const found = await statusOf(context);
  context.write(renderObject(found, options, () => statusText(found, context.now())));
}

async function check(context: CliContext, options: OutputOptions): Promise<void> {
  const { Members: members } = await statusOf(context);
  const comparison = await post(context, "/skep/v1/raft/check");
  sayObject(context, comparison, options, () => comparisonText(comparison, members));
  failUnlessEqual(comparison);
}

function failUnlessEqual({ DifferenceCount, Skipped }: ApiComparison): void {
  if (DifferenceCount > 0) throw new CliError(EXIT.failed, "the managers' states differ");
  if (Skipped.length > 0) throw new CliError(EXIT.unavailable, "not every manager was compared");
}

async function repair(context: CliContext, { from, backupDir }: RepairOptions): Promise<void> {
  const { Members: members } = await statusOf(context);
  const ask = (body: Omit<RepairRequest, "From">): Promise<RepairReport> =>
    post(context, "/skep/v1/raft/repair", { From: from, ...body });
  const { Comparison: before } = await ask({ DryRun: true });
  if (before.DifferenceCount === 0) {
    context.write(`${comparisonText(before, members)}There is nothing to repair.\n`);
    return;
  }
  await saveAll(context, backupDir, before.Compared, members).catch((error: unknown) => {
    const code = error instanceof CliError ? error.exitCode : EXIT.failed;
    const next = error instanceof CliError ? "" : ". Choose another folder with --backup-dir.";
    throw new CliError(code, `nothing was repaired: a backup failed: ${reasonOf(error)}${next}`);
  });
  const { Repaired, Comparison: after } = await ask({ BackedUp: before.Compared });
  context.write(`Repaired ${objectCount(Repaired)} from ${from}.\n`);
  say(context, comparisonText(after, members));
  failUnlessEqual(after);
}

/** Saves the chosen state too: if its manager fails midway, another leader may overwrite it. */
async function saveAll(
  context: CliContext,
  parent: string,
  nodeIds: readonly string[],
  members: readonly RaftMember[],
): Promise<void> {
  await mkdir(parent, { recursive: true });
  const time = new Date(context.now()).toISOString().replaceAll(/[-:]|\.\d+/g, "");
  const folder = await mkdtemp(resolve(parent, `skep-repair-${time}-`));
  await syncDirectory(parent);
  for (const nodeId of nodeIds) {
    const name = nameIn(members, nodeId);
    // A node chooses its hostname, which must not become a path.
    const file = join(folder, `${name.slice(0, 64)}-${nodeId}.backup`.replaceAll(/[^\w.-]/g, "_"));
    await saveBackup(context, `/skep/v1/raft/members/${encodeURIComponent(nodeId)}/backup`, file);
    context.write(`Saved the state of ${name} in ${file}\n`);
  }
  context.note(
    "The backups hold the root certificate's key, the join tokens and every secret, " +
      "unencrypted: keep them as safe as the managers.\n",
  );
}
