/** `skep secret` and `skep config` share their subcommands. */

import type { Command } from "commander";
import { STACK_LABEL } from "../../shared/domain/labels/service-labels.ts";
import { MAX_FILE_BYTES, SECRET_SPEC, type SecretSpec } from "../../shared/domain/spec.ts";
import { withoutValues } from "../../shared/domain/specs/private-fields.ts";
import { FileTooLarge, readInputFile } from "../../shared/node/input-file.ts";
import { matchOf } from "../api/find-named.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { type OutputOptions, renderRows } from "../base/output.ts";
import { reasonOf } from "../base/system-errors.ts";
import { formatAgo, parsePairs } from "../base/units.ts";
import { type CliContext, gather, warn, withOutput } from "../context/context.ts";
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
  file
    .command("set")
    .description(`Create a ${kind}, or give it new data: the services that use it follow`)
    .argument("<name>")
    .argument("[file]", "Standard input by default", "-")
    .action(async (name: string, source: string) => {
      const api = context.api();
      const at = `${path}/${encodeURIComponent(name)}` as const;
      const { whole: found } = await matchOf(name, api.find(at));
      if (found === undefined) await warnOfStacks(context, kind, name);
      const body = {
        ...found?.Spec,
        Name: name,
        Data: readSource(kind, source).toString("base64"),
      };
      const query = { version: found?.Version.Index };
      await api.call(found === undefined ? `${path}/create` : `/skep/v1${at}/update`, {
        method: "POST",
        query,
        body,
      });
      context.write(`${(await api.call(at)).ID}\n`);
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

/** A Compose file's name for it lacks the stack's prefix, so its service would keep the old data. */
async function warnOfStacks(
  context: CliContext,
  kind: keyof typeof KINDS,
  name: string,
): Promise<void> {
  const all = await context.api().call(KINDS[kind].path);
  const meant = all.find(({ Spec }) => Spec.Name === `${Spec.Labels?.[STACK_LABEL]}_${name}`);
  if (meant === undefined) return;
  warn(
    context,
    `this creates a new ${kind} ${name}. That of the stack is called ${meant.Spec.Name}`,
  );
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
