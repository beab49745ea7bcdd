/** `skep secret` and `skep config` share their subcommands. */

import type { Command } from "commander";
import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import {
  MAX_FILE_BYTES,
  SECRET_SPEC,
  type SecretSpec,
  type ServiceSpec,
} from "../../shared/domain/spec.ts";
import { withoutValues } from "../../shared/domain/specs/private-fields.ts";
import { filesOf } from "../../shared/domain/specs/spec-parts.ts";
import { FileTooLarge, readInputFile } from "../../shared/node/input-file.ts";
import { sh } from "../../shared/util/command-line.ts";
import { matchOf } from "../api/find-named.ts";
import { type GuardOptions, guarded, withGuards } from "../api/guard-driver.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { type OutputOptions, renderRows } from "../base/output.ts";
import { reasonOf } from "../base/system-errors.ts";
import { formatAgo, parsePairs } from "../base/units.ts";
import { type CliContext, gather, withOutput } from "../context/context.ts";
import { folderProject } from "../project/names/read-project-driver.ts";
import { labelSecretsIn } from "../project/read/label-secrets.ts";
import { readTemplates } from "../project/read/reader-driver.ts";
import { addInspect, addList, addRemove } from "./object-commands.ts";

const KINDS = {
  secret: { path: "/secrets", what: "data that only their services see, in memory" },
  config: { path: "/configs", what: "files for services" },
} as const;

const COLUMNS = { ID: "ID", Name: "NAME", CreatedAt: "CREATED", UpdatedAt: "UPDATED" };

const VERSION_COLUMNS = {
  Version: "VERSION",
  ID: "ID",
  CreatedAt: "CREATED",
  Services: "USED BY",
  Tasks: "TASKS",
};

export function registerFiles(program: Command, context: CliContext): void {
  for (const kind of ["secret", "config"] as const) registerFile(program, context, kind);
}

function registerFile(program: Command, context: CliContext, kind: keyof typeof KINDS): void {
  const { path, what } = KINDS[kind];
  const file = program.command(kind).description(`Manage ${kind}s: ${what}`);
  const age = (time: string): string => formatAgo(time, context.now());
  addList(file, context, {
    description: `List ${kind}s`,
    list: (filters) => context.api().call(path, { query: { filters } }),
    columns: COLUMNS,
    hide: (one) => ({
      ...one,
      Spec: { ...withoutValues<SecretSpec>(one.Spec, SECRET_SPEC), Name: one.Spec.Name },
    }),
    rowsOf: (files) =>
      files.map(({ ID, Spec, CreatedAt, UpdatedAt }) => ({
        ID,
        Name: Spec.Name,
        CreatedAt: age(CreatedAt),
        UpdatedAt: age(UpdatedAt),
      })),
  });
  file
    .command("create")
    .description(`Create a ${kind} from a file`)
    .argument("<name>")
    .argument("<file>", "- is standard input")
    .option("-l, --label <key=value>", "Set a label; can be repeated", gather)
    .action(async (name: string, source: string, options: { label?: string[] }) => {
      const body = {
        Name: name,
        Labels: parsePairs(options.label ?? [], "--label"),
        Data: readSource(kind, source).toString("base64"),
      };
      const answer = await context.api().call(`${path}/create`, { method: "POST", body });
      context.write(`${answer.ID}\n`);
    });
  withGuards(file.command("set"))
    .description(`Create a ${kind}, or give it new data: the services that use it follow`)
    .argument("<name>")
    .argument("[file]", "Standard input by default", "-")
    .action(async (name: string, source: string, options: GuardOptions) => {
      const api = context.api();
      const at = `${path}/${encodeURIComponent(name)}` as const;
      const { whole: found } = await matchOf(name, api.find(at));
      await refuseShortName(context, kind, name, found);
      const Name = found?.Spec.Name ?? name;
      const body = {
        ...found?.Spec,
        Name,
        Data: readSource(kind, source).toString("base64"),
      };
      const version = found?.Version.Index;
      const route = found ? (`/skep/v1${at}/update` as const) : (`${path}/create` as const);
      await guarded(context, options, (consent) =>
        api.call(route, { method: "POST", query: { version, ...consent }, body }),
      );
      context.write(`${(await api.call(`${path}/${encodeURIComponent(Name)}`)).ID}\n`);
    });
  withOutput(file.command("history"))
    .description(`List the versions of a ${kind}, and the services and tasks that use each`)
    .argument("<name>")
    .action(async (name: string, options: OutputOptions) => {
      const at = `/skep/v1${path}/${encodeURIComponent(name)}/history` as const;
      const versions = await context.api().call(at);
      const rows = versions.map(({ ID, Version, CreatedAt, Services, Tasks }) => ({
        ID,
        Version,
        CreatedAt: age(CreatedAt),
        Services: Services.join(", "),
        Tasks: Tasks.length,
      }));
      context.write(renderRows(rows, VERSION_COLUMNS, versions, options));
    });
  addInspect(file, context, (name) => context.api().call(`${path}/${encodeURIComponent(name)}`))
    .description(`Show ${kind}s in full`)
    .argument("<name...>");
  addRemove(file, context, path)
    .description(`Remove ${kind}s that no service uses`)
    .argument("<name...>");
}

/**
 * A Compose file's name for it lacks the stack's prefix. The command would succeed on another file,
 * and the stack's services would keep the old data. So the name must be one that a service or this
 * folder's project asks for.
 * @param found the file with exactly this name
 */
async function refuseShortName(
  context: CliContext,
  kind: keyof typeof KINDS,
  name: string,
  found: { readonly ID: string; readonly Spec: SecretSpec } | undefined,
): Promise<void> {
  if (found?.Spec.Labels?.[STACK_LABEL] !== undefined) return;
  const all = await context.api().call(KINDS[kind].path);
  const meant = all.flatMap(({ Spec: { Name, Labels } }) =>
    Name === `${Labels?.[STACK_LABEL]}_${name}` ? Name : [],
  );
  if (meant.length === 0) return;
  const services = await context.api().call("/services");
  if (services.some(({ Spec }) => usesFile(Spec, kind, name, meant))) return;
  if (await projectNeeds(context, kind, name, meant)) return;
  const [fact, other] =
    found === undefined
      ? [
          `there is no ${kind} ${name}`,
          `To create ${name}, run \`${sh`skep ${kind} create ${name} FILE`}\``,
        ]
      : [
          `no service uses the ${kind} ${name}`,
          `To change ${name} itself, give its id, ${found.ID}`,
        ];
  const full = `Give the full name of a stack's ${kind}: ${meant.join(" or ")}`;
  throw new CliError(EXIT.usage, `${fact}. ${full}. ${other}`);
}

/** @param meant the stacks' files that have this name after their prefix */
function usesFile(
  spec: ServiceSpec,
  kind: keyof typeof KINDS,
  name: string,
  meant: readonly string[],
): boolean {
  if (filesOf(spec).some((file) => file.kind === kind && file.name === name)) return true;
  // A label of a site or a backup means its own stack's secret first.
  if (kind !== "secret" || meant.includes(`${spec.Labels?.[STACK_LABEL]}_${name}`)) return false;
  return Object.entries(spec.Labels ?? {}).some(
    ([label, value]) => label.startsWith("skep.") && value.replace(/^secret:/, "") === name,
  );
}

/** True if the folder's next deploy needs a file with exactly this name, and does not bring it. */
async function projectNeeds(
  context: CliContext,
  kind: keyof typeof KINDS,
  name: string,
  meant: readonly string[],
): Promise<boolean> {
  const project = await folderProject(context);
  if (project === undefined) return false;
  const declared = project[`${kind}s`] ?? {};
  if (Object.entries(declared).some(([key, one]) => one.external && (one.name ?? key) === name))
    return true;
  if (kind !== "secret" || !labelSecretsIn(project).includes(name)) return false;
  if (meant.includes(`${project.name}_${name}`)) return false;
  // The stack may have another name than the project. Only the templates have the unmounted secrets.
  const templates = await readTemplates(context, []);
  const own = templates?.secrets?.[name];
  return templates !== undefined && (own === undefined || Boolean(own.external));
}

function readSource(kind: keyof typeof MAX_FILE_BYTES, source: string): Buffer {
  try {
    return readInputFile(source);
  } catch (error) {
    if (error instanceof FileTooLarge) {
      const fault = `${source} is too large: a ${kind} has less than ${MAX_FILE_BYTES[kind]} bytes`;
      throw new CliError(EXIT.usage, `${fault}. Put a larger file into a volume`);
    }
    throw new CliError(EXIT.usage, `cannot read ${source}: ${reasonOf(error)}`);
  }
}
