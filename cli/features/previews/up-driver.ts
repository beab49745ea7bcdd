/** What `skep up --preview` does around an ordinary deploy. */

import type { Command } from "commander";
import type {
  OpenedPreview,
  PreviewReport,
  PreviewRequest,
} from "../../../shared/features/previews/api.ts";
import { previewStackName, previewVariables } from "../../../shared/features/previews/names.ts";
import { outsideHostsText } from "../../../shared/features/previews/outside-hosts.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { refusalError } from "../../api/project-rules.ts";
import { stackPath } from "../../api/stack-api.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type CliContext, warn } from "../../context/context.ts";
import { chosenStack } from "../../project/names/read-project-driver.ts";
import type { ProjectOptions, ResolvedProject } from "../../project/read/project-driver.ts";
import { parseSetOption, type SetOption } from "../../project/variables/values-driver.ts";
import { followMove } from "../volume-moves/follow-move.ts";
import { outsideHostsOf } from "./outside-hosts.ts";
import { awaitRemoval, isLeaving, listPreviews, previewPath } from "./remove-driver.ts";
import { rewriteProject, rewriteUses } from "./rewrite.ts";
import { sayBlockedHosts, warnOfAddresses } from "./way-out-driver.ts";

export interface PreviewOptions extends SetOption, ProjectOptions {
  readonly preview?: string;
  readonly empty?: boolean;
  readonly resetData?: boolean;
  readonly json?: boolean;
  readonly dryRun?: boolean;
}

type Deploy = (context: CliContext, preview?: PreviewDeploy) => Promise<void>;

/** The preview's part in a deploy of its stack. */
export interface PreviewDeploy {
  readonly stack: string;
  readonly id: string;
  readonly parent: string;
  readonly variables: ReadonlyMap<string, string>;
  readonly rewrite: (resolved: ResolvedProject) => ResolvedProject;
  /** The restores run during the build. */
  readonly awaitData: () => Promise<void>;
}

/** Ends a deploy before its commit. So `--reset-data` removes nothing for a file or a build that fails. */
class ReadyToReset extends Error {}

export function withPreviewOptions(up: Command): Command {
  return up
    .option("--preview <name>", "Deploy a short-lived copy of the stack, with a name like pr-42")
    .option("--empty", "Start a new preview without the stack's data")
    .option("--reset-data", "Start the preview again on the newest snapshot. Its variables stay")
    .option("--json", "Print the preview and its addresses as JSON");
}

/** Without `--preview`, this only deploys. */
export async function upWithPreview(
  context: CliContext,
  stack: string | undefined,
  options: PreviewOptions,
  deploy: Deploy,
): Promise<void> {
  const { preview, empty, resetData, json, dryRun, composeFile: file = [] } = options;
  if (preview === undefined) {
    if (!empty && !resetData && !json) return deploy(context);
    throw new CliError(EXIT.usage, "--empty, --reset-data and --json need --preview");
  }
  // `skep plan` sets this variable.
  if (dryRun || process.env["SKEP_PLAN"] !== undefined)
    throw new CliError(EXIT.usage, "--preview has no dry run and no plan");
  const parent = stack ?? (await chosenStack(context, { file }));
  return upPreview(context, { parent, Name: preview }, options, deploy);
}

async function upPreview(
  given: CliContext,
  { parent, Name }: { readonly parent: string; readonly Name: string },
  options: PreviewOptions,
  deploy: Deploy,
): Promise<void> {
  const context = options.json ? { ...given, write: given.note } : given;
  const values = parseSetOption(options);
  const { empty: Empty, resetData: Resets } = options;
  const body = { Name, Empty, Overridden: [...values.keys()], Resets };
  const stack = previewStackName(parent, Name);
  const find = async (): Promise<PreviewReport | undefined> =>
    (await listPreviews(context)).find((one) => one.Stack === stack && one.Parent === parent);
  const earlier = await find();
  if (earlier && isLeaving(earlier)) await awaitRemoval(context, earlier);
  const open = (more: Pick<PreviewRequest, "ResetID"> = {}): Promise<OpenedPreview> =>
    context
      .api()
      .call(stackPath(parent, "previews"), { method: "POST", body: { ...body, ...more } });
  const opened = await open();
  const requireReport = async (): Promise<PreviewReport> => {
    const report = await find();
    if (report?.ID === opened.ID && report.State !== "removing") return report;
    throw new CliError(EXIT.failed, `the preview ${stack} was removed meanwhile`);
  };
  sayNotes(context, opened);
  try {
    await deploy(context, {
      stack: opened.Stack,
      id: opened.ID,
      parent,
      variables: previewVariables(Name, Object.values(opened.Hosts)),
      rewrite: (resolved) => rewrite(context, resolved, opened, values),
      awaitData: async () => {
        if (Resets && !opened.IsCreated) throw new ReadyToReset();
        for (const move of opened.Restores) await followMove(context, move);
      },
    });
  } catch (error) {
    if (error instanceof ReadyToReset) {
      sayNotes(context, await open({ ResetID: opened.ID }));
      await awaitRemoval(context, opened);
      await requireReport();
      return upPreview(given, { parent, Name }, { ...options, resetData: false }, deploy);
    }
    // After a removal, an upload or a wait only complains of a stack that it does not know.
    const isRefusal = error instanceof CliError && error.exitCode !== EXIT.unavailable;
    const left = isRefusal && !context.signal.aborted ? await requireReport() : undefined;
    if (left?.State === "deployed") await sayBlockedHosts(context, opened, true);
    if (opened.IsCreated) await removeUnused(context, opened);
    throw error;
  }
  const report = await requireReport();
  await sayBlockedHosts(context, opened, false);
  if (options.json) return given.write(`${JSON.stringify(report, null, 2)}\n`);
  const address =
    report.URLs.join(", ") || "no address, because no service has the label skep.http";
  given.write(`Preview ${Name}: ${address}\n`);
}

function sayNotes(context: CliContext, { Notes }: OpenedPreview): void {
  for (const note of Notes) context.note(`${escapedLine(note)}.\n`);
}

/** A first deploy that was refused leaves nothing. One whose tasks fail stays, for its logs. */
async function removeUnused(context: CliContext, { Stack, ID }: OpenedPreview): Promise<void> {
  context.finishFirst();
  try {
    await context.api().call(previewPath(Stack), { method: "DELETE", query: { unused: ID } });
  } catch (error) {
    if (error instanceof CliError && error.exitCode === EXIT.notFound) return;
    warn(context, `the unused preview ${Stack} may stay until it expires: ${messageOf(error)}`);
  }
}

function rewrite(
  context: CliContext,
  resolved: ResolvedProject,
  preview: OpenedPreview,
  values: ReadonlyMap<string, string>,
): ResolvedProject {
  const rewritten = rewriteProject(resolved.project, preview);
  const outside = outsideHostsOf({ ...resolved, ...rewritten }, preview, values);
  if (preview.IsConfined) warnOfAddresses(context, preview, [...outside.values()].flat());
  else if (outside.size > 0) {
    const remedy = (name: string): string =>
      `Have the file take it from a variable that \`${sh`skep env set -p ${preview.Parent} --previews ${name}`}\` overrides`;
    const text = escapedLine(outsideHostsText(preview.Parent, outside, remedy));
    throw refusalError(text, [{ rule: "outside-host", kind: "stack", name: preview.Stack, text }]);
  }
  const { project, changes } = rewritten;
  const lines = changes.map((change) => `  ${escapedLine(change)}\n`);
  if (lines.length > 0) context.note(`The preview differs from the file:\n${lines.join("")}`);
  // Compose builds from the file itself, so it must be told the images' new names.
  const names = Object.entries(project.services ?? {}).flatMap(([key, { build, image }]) => {
    const name = JSON.stringify(image ?? `${project.name}-${key}`);
    return build
      ? `  ${JSON.stringify(key)}: { image: ${name}, build: { tags: !reset [] } }\n`
      : [];
  });
  const own = names.length === 0 ? [] : [`services:\n${names.join("")}`];
  const compose: ResolvedProject["compose"] = (args, run, override) =>
    resolved.compose(args, run, own.concat(override ?? []).join("\n---\n") || undefined);
  const stored = resolved.stored && {
    ...resolved.stored,
    uses: rewriteUses(resolved.stored.uses, preview, rewritten),
  };
  return { ...resolved, project, compose, ...(stored && { stored }) };
}
