/** `skep preview enable`, `disable`, `ls` and `rm`. `skep up --preview` deploys one. */
import type { Command } from "commander";
import {
  grantOption,
  PREVIEW_GRANT_KINDS,
  rootWarning,
} from "../../../shared/features/access/grants.ts";
import type { EnabledPreviews, PreviewReport } from "../../../shared/features/previews/api.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { formatAge } from "../../../shared/util/duration.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { stackPath } from "../../api/stack-api.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { factLines, type OutputOptions, renderRows } from "../../base/output.ts";
import { parseCount, usageError } from "../../base/units.ts";
import { type CliContext, gather, sayObject, warn, withOutput } from "../../context/context.ts";
import { expiryText, grantsIn, parseSeconds, withGrants } from "../access/rights.ts";
import { listPreviews, removePreviews } from "./remove-driver.ts";

interface EnableOptions extends OutputOptions {
  readonly domain?: string;
  readonly tls?: string;
  readonly acme?: boolean;
  readonly auth?: string;
  readonly max?: string;
  readonly expires?: string;
  readonly share?: readonly string[];
  readonly shareRm?: readonly string[];
  readonly open?: readonly string[];
  readonly openRm?: readonly string[];
}

interface RemoveOptions {
  readonly projectName?: string;
  readonly ifExists?: boolean;
}

const COLUMNS = { Name: "NAME", Parent: "OF", State: "STATE", Expires: "EXPIRES", URLs: "ADDRESS" };

export function registerPreviews(program: Command, context: CliContext): void {
  const preview = program
    .command("preview")
    .description("Enable, list and remove short-lived copies of a stack");
  const enable = preview
    .command("enable")
    .summary("Allow previews of a stack, or change their settings")
    .description(
      "Allow `skep up STACK --preview NAME`, or change the settings. Each preview gets the stack's " +
        "variables and a copy of its data.",
    )
    .argument("<stack>")
    .option("--domain <domain>", "The previews' hosts are like web-pr-42.DOMAIN")
    .option("--tls <secret:name>", "A secret with a certificate for *.DOMAIN")
    .option("--acme", "Get a certificate for each host instead, within the domain's weekly limit")
    .option("--auth <secret:name>", "A secret with the users, from `skep http password`")
    .option("--max <count>", "How many previews the stack may have. Default: 10")
    .option("--expires <duration>", "Remove a preview so long after its last deploy. Default: 7d")
    .option(
      "--open <host>",
      "Let previews reach a host, *.DOMAIN, an address, a subnet, or all",
      gather,
    )
    .option("--open-rm <host>", "Undo an --open", gather)
    .option("--share <variable>", "Let previews reach the hosts in it; can be repeated", gather)
    .option("--share-rm <variable>", "Undo a --share", gather);
  withGrants(withGrants(enable, "", PREVIEW_GRANT_KINDS), "-rm", PREVIEW_GRANT_KINDS)
    .option("--json", "Print the settings as JSON")
    .action((stack: string, options: EnableOptions) => enablePreviews(context, stack, options));
  preview
    .command("disable")
    .description("Allow no more previews of a stack")
    .argument("<stack>")
    .action(async (stack: string) => {
      await context.api().call(stackPath(stack, "preview-settings"), { method: "DELETE" });
      context.write(`Previews of ${stack} are disabled.\n`);
    });
  withOutput(preview.command("ls").alias("list"))
    .description("List the previews of all stacks")
    .action((options: OutputOptions) => showPreviews(context, options));
  preview
    .command("rm")
    .alias("remove")
    .description("Remove previews, with their volumes and variables")
    .argument("<preview...>", "A name like pr-42, or its stack's, like staging-pr-42")
    .option("-p, --project-name <stack>", "The stack of which they are previews")
    .option("--if-exists", "Succeed if there is no such preview, as after its expiry")
    .action(async (names: readonly string[], options: RemoveOptions) => {
      const all = await listPreviews(context);
      const chosen = new Set(names.flatMap((name) => previewCalled(all, name, options) ?? []));
      await removePreviews(context, [...chosen]);
    });
}

async function enablePreviews(
  context: CliContext,
  stack: string,
  options: EnableOptions,
): Promise<void> {
  const { tls, auth, max, expires } = options;
  const body = {
    Domain: options.domain,
    TLSSecret: tls === undefined ? undefined : secretIn(tls, "--tls"),
    ACME: options.acme,
    AuthSecret: auth === undefined ? undefined : secretIn(auth, "--auth"),
    Max: max === undefined ? undefined : parseCount(max, "--max"),
    LifetimeSeconds: expires === undefined ? undefined : parseSeconds(expires, "--expires"),
    Grants: grantsIn(options),
    RemoveGrants: grantsIn(options, "-rm"),
    SharedVariables: options.share ?? [],
    RemoveSharedVariables: options.shareRm ?? [],
    ...(options.open && { OpenHosts: options.open }),
    ...(options.openRm && { RemoveOpenHosts: options.openRm }),
  };
  const path = stackPath(stack, "preview-settings");
  const settings = await context.api().call(path, { method: "POST", body });
  sayObject(context, settings, options, () => settingsText(settings));
  for (const text of [...settings.Warnings, rootWarning(settings.Grants) ?? []].flat())
    warn(context, text);
}

function secretIn(text: string, flag: string): string {
  const [, name] = /^secret:(.+)$/.exec(text) ?? [];
  if (name === undefined) throw usageError(flag, text, "secret:NAME");
  return name;
}

function settingsText(settings: EnabledPreviews): string {
  const { Stack, Domain, TLSSecret, AuthSecret, Max, LifetimeSeconds } = settings;
  const facts = factLines(14, [
    ["Hosts", `SERVICE-NAME.${Domain}`],
    ["Certificate", TLSSecret === undefined ? "one for each host" : `secret:${TLSSecret}`],
    ["Password", `secret:${AuthSecret}`],
    ["At most", `${Max}, each for ${formatAge(LifetimeSeconds * 1000)} after its last deploy`],
    ["Open hosts", settings.OpenHosts?.join(", ")],
    ["Shared", settings.SharedVariables.join(", ") || undefined],
    ["Grants", settings.Grants.map(grantOption).join(" ") || undefined],
  ]);
  const reach = `Each preview gets the variables of ${Stack} and a copy of its data. Whoever may deploy a preview can read both.`;
  return `Previews of ${Stack} are enabled.\n${facts}${reach}\n`;
}

async function showPreviews(context: CliContext, options: OutputOptions): Promise<void> {
  const previews = (await listPreviews(context)).toSorted((a, b) => compareNames(a.Stack, b.Stack));
  const rows = previews.map(({ Stack, Name, Parent, State, ExpiresAt, URLs, WaitsFor = [] }) => ({
    ID: Stack,
    Name,
    Parent,
    State: WaitsFor.length === 0 ? State : `waits for ${WaitsFor.join(", and for ")}`,
    Expires: State === "removing" ? "" : expiryText(ExpiresAt, context.now()),
    URLs: URLs.join(", "),
  }));
  context.write(renderRows(rows, COLUMNS, previews, options));
}

function previewCalled(
  all: readonly PreviewReport[],
  typed: string,
  { projectName, ifExists }: RemoveOptions,
): PreviewReport | undefined {
  const found = all.filter(
    ({ Name, Stack, Parent }) =>
      [Name, Stack].includes(typed) && (projectName ?? Parent) === Parent,
  );
  if (found.length > 1) {
    const parents = found.map(({ Parent }) => Parent).join(" and ");
    throw new CliError(
      EXIT.usage,
      `${parents} each have a preview ${typed}. Name the stack with -p`,
    );
  }
  if (found.length > 0 || ifExists) return found[0];
  const message = `preview "${escapedLine(typed)}" not found. \`skep preview ls\` lists them`;
  throw new CliError(EXIT.notFound, message);
}
