/** `skep env`: the variables that the cluster keeps for a stack's Compose file. */

import type { Command } from "commander";
import {
  firstImportAdvice,
  isComposeSetting,
  type VariableReport,
  type VariablesChange,
  type VariablesReport,
} from "../../../../shared/domain/api/stack-variables.ts";
import { HIDDEN } from "../../../../shared/domain/specs/private-fields.ts";
import { SELF_PATH } from "../../../../shared/features/access/api.ts";
import { sh } from "../../../../shared/util/command-line.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import { type GuardOptions, guard, guarded, withGuards } from "../../../api/guard-driver.ts";
import { stackPath } from "../../../api/stack-api.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { type OutputOptions, renderRows } from "../../../base/output.ts";
import {
  type CliContext,
  parsed,
  say,
  type ValuesOption,
  warn,
  withOutput,
} from "../../../context/context.ts";
import {
  chosenStack,
  type ProjectChoice,
  withStackChoice,
} from "../../../project/names/read-project-driver.ts";
import { envFileText } from "../../../project/variables/env-file.ts";
import { splitAssignment } from "../../../project/variables/values-driver.ts";
import { awaitStack, type TimeoutOption, timeoutMsOf } from "../../../waiting/await-stack.ts";
import { changeLine } from "../compose/deploy-driver.ts";
import { readAssignments, readEnvFile } from "./input-driver.ts";

interface Choice extends ProjectChoice {
  readonly previews?: boolean;
}

interface ChangeOptions extends Choice, GuardOptions, TimeoutOption {
  readonly deploy: boolean;
  readonly detach?: boolean;
}

export function registerEnv(program: Command, context: CliContext): void {
  const env = program.command("env").description("Keep a stack's variables in the cluster");
  const command = (name: string): Command =>
    withStackChoice(env.command(name)).option("--previews", "The values for the stack's previews");
  const changing = (name: string): Command =>
    withGuards(command(name))
      .option("--no-deploy", "Change no service until the next `skep up`")
      .option("-d, --detach", "Do not wait")
      .addOption(
        parsed("--timeout <duration>", "How long the stack may take to run (default: 10m)"),
      );
  changing("import")
    .description("Store the variables of an env file. From then on, the stack gets no others")
    .argument("<file>", "As Compose reads it; - for standard input")
    .action((file: string, options: ChangeOptions) => importFile(context, file, options));
  changing("set")
    .description("Set variables, and update the services that use them")
    .argument("<name=value...>", "A bare name takes its value from a prompt or standard input")
    .action(async (words: readonly string[], options: ChangeOptions) => {
      const given = words.map(splitAssignment);
      const stack = await chosenStack(context, options);
      await change(context, stack, { Set: await readAssignments(context, given) }, options);
    });
  changing("rm")
    .alias("remove")
    .description("Remove variables, and update the services that use them")
    .argument("[name...]")
    .option("--all", "Remove all, and change no service. The stack deploys with .env again")
    .action(
      async (names: readonly string[], options: ChangeOptions & { readonly all?: boolean }) => {
        if ((options.all === true) === names.length > 0 || (options.all && options.previews))
          throw new CliError(EXIT.usage, "expected either names of variables, or --all alone");
        if (options.all) return removeAll(context, options);
        await change(context, await chosenStack(context, options), { Remove: names }, options);
      },
    );
  withOutput(command("ls").alias("list"), false)
    .description("List the variables, and the services that use them")
    .option("-q, --quiet", "Print only names")
    .option("--show-values", "Show the values too")
    .action((options: Choice & OutputOptions & ValuesOption) => list(context, options));
  command("export")
    .description("Print the variables as an env file")
    .action(async (options: Choice) => {
      const variables = await readVariables(context, options, "variables/values");
      // A terminal would obey the control characters in a colleague's value.
      context.write(envFileText(new Map(variables.map(({ Name, Value = "" }) => [Name, Value]))));
    });
}

async function importFile(
  context: CliContext,
  file: string,
  options: ChangeOptions,
): Promise<void> {
  const stack = await chosenStack(context, options);
  const all = await readEnvFile(context, file, stack);
  const settings = all.map(({ Name }) => Name).filter(isComposeSetting);
  if (settings.length > 0)
    context.note(`Compose's own settings are not stored: ${settings.join(", ")}.\n`);
  const values = all.filter(({ Name }) => !settings.includes(Name));
  await change(context, stack, { Set: values, IsImport: true }, options);
}

async function removeAll(context: CliContext, options: ChangeOptions): Promise<void> {
  const stack = await chosenStack(context, options);
  await readVariables(context, { projectName: stack }, "variables");
  await guard(context, options, { stack, removesVariables: true });
  const path = stackPath(stack, "variables");
  const { Removed } = await context.api().call(path, { method: "DELETE" });
  say(context, `Removed ${countOf(Removed)} from ${stack}. Its next deploy reads .env again.\n`);
}

function countOf(names: readonly string[]): string {
  return names.length >= 1 && names.length <= 5 ? names.join(", ") : `${names.length} variables`;
}

async function change(
  context: CliContext,
  stack: string,
  given: VariablesChange,
  options: ChangeOptions,
): Promise<void> {
  const body = { ...given, ForPreviews: options.previews === true, NoDeploy: !options.deploy };
  const result = await guarded(context, options, (query) =>
    context.api().call(stackPath(stack, "variables"), { method: "POST", query, body }),
  );
  for (const { Kind, Name, Message } of result.Warnings)
    warn(context, `${Kind} ${Name}: ${Message}`);
  const names = countOf(given.Remove ?? (given.Set ?? []).map(({ Name }) => Name));
  const done = `${given.Remove ? `Removed ${names} from` : `Stored ${names} for`} ${stack}`;
  const changes = result.Changes.filter(({ Action }) => Action !== "none");
  const up = `\`${sh`skep up ${stack}`}\``;
  if (options.previews)
    return say(context, `${done}'s previews. Each gets that with its next deploy.\n`);
  if (result.Waits !== undefined)
    return say(context, `${done}. The change waits for the next ${up}, because ${result.Waits}.\n`);
  if (result.Version === undefined) return say(context, `${done}, which has no services yet.\n`);
  if (changes.length === 0) return say(context, `${done}. No service changes.\n`);
  context.write(`${done}, as version ${result.Version}.\n${changes.map(changeLine).join("")}`);
  // `skep plan` sets this variable. In a plan the end is reached at once, or never.
  if (options.detach || process.env["SKEP_PLAN"] !== undefined) return;
  await awaitStack(context, stack, result, timeoutMsOf(options));
}

async function readVariables(
  context: CliContext,
  choice: Choice,
  route: "variables" | "variables/values",
): Promise<readonly VariableReport[]> {
  const stack = await chosenStack(context, choice);
  const report: VariablesReport = await context.api().call(stackPath(stack, route));
  if (report.Revision > 0) return choice.previews ? report.ForPreviews : report.Variables;
  throw new CliError(EXIT.failed, `${stack} keeps no variables. ${firstImportAdvice(stack)}`);
}

async function list(
  context: CliContext,
  options: Choice & OutputOptions & ValuesOption,
): Promise<void> {
  const isReader = (await context.api().call(SELF_PATH)).Role === "read";
  const route = isReader && !options.showValues ? "variables" : "variables/values";
  const variables = (await readVariables(context, options, route)).map((one) =>
    options.showValues ? one : { ...one, Value: HIDDEN },
  );
  const rows = variables.map(({ Name, Value = "", UsedBy = [], Waits, Login = "" }) => ({
    ID: Name,
    Name,
    Value: escapedLine(Value),
    UsedBy: UsedBy.join(", "),
    Login,
    State: Waits ? "waits for the next deploy" : "",
  }));
  const columns = {
    Name: "NAME",
    Value: "VALUE",
    ...(!isReader && !options.previews && { UsedBy: "USED BY" }),
    ...(rows.some(({ Login }) => Login) && { Login: "SET BY" }),
    ...(rows.some(({ State }) => State) && { State: "STATE" }),
  };
  context.write(renderRows(rows, columns, variables, options));
}
