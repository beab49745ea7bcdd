/** `skep stack ls`, `ps`, `history`, `rollback` and `rm`, for stacks of any client. */

import type { Command } from "commander";
import type { ApiService } from "../../../shared/domain/api/api-types.ts";
import { notFound } from "../../../shared/domain/api/refusals.ts";
import { commitText, type StackRollback } from "../../../shared/domain/api/stack.ts";
import { STACK_LABEL } from "../../../shared/domain/labels/service-labels.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import { refusalOf } from "../../../shared/util/errors.ts";
import { type GuardOptions, guarded, withGuards } from "../../api/guard-driver.ts";
import { listMembers, postToStack, stackFilter, stackPath } from "../../api/stack-api.ts";
import { addTasks } from "../../api/task-rows.ts";
import { capital, type OutputOptions, renderObject, renderRows } from "../../base/output.ts";
import { formatAgo, parseCount } from "../../base/units.ts";
import { errorOf } from "../../connection/api-client.ts";
import { type CliContext, filtersQuery, parsed, warn, withOutput } from "../../context/context.ts";
import { awaitStack, type TimeoutOption, timeoutMsOf } from "../../waiting/await-stack.ts";
import { removeStack } from "./remove-stack.ts";

const STACK_COLUMNS = {
  Name: "NAME",
  Services: "SERVICES",
  Tasks: "TASKS",
  Version: "VERSION",
  UpdatedAt: "UPDATED",
};
const VERSION_COLUMNS = {
  Version: "VERSION",
  CreatedAt: "CREATED",
  Client: "BY",
  Change: "CHANGE",
};
const DEFAULT_TIMEOUT_MS = 5 * 60_000;
export const END_STEPS = [
  "--end-steps",
  "Stop a running pre_start step or awaited job instead of waiting for its end",
] as const;

interface RollbackOptions extends OutputOptions, TimeoutOption, GuardOptions {
  readonly to?: string;
  readonly detach?: boolean;
  readonly endSteps?: boolean;
}

export function registerStackCommands(stack: Command, context: CliContext): void {
  withOutput(stack.command("ls").alias("list"), false)
    .description("List stacks")
    .option("-q, --quiet", "Print only names")
    .action((options: OutputOptions) => listStacks(context, options));
  addTasks(stack, context, async (name: string) => {
    const services = await listMembers(context, "service", name);
    if (services.length === 0) throw errorOf(refusalOf(notFound("stack", name)));
    return [stackFilter(name)];
  })
    .description("List the tasks of a stack")
    .argument("<stack>");
  withOutput(stack.command("history"), false)
    .description("List the versions that a stack can go back to")
    .argument("<stack>")
    .action((name: string, options: OutputOptions) => listVersions(context, name, options));
  withGuards(withOutput(stack.command("rollback"), false))
    .description("Bring back the services, secrets and configs of an earlier version")
    .argument("<stack>")
    .option("--to <version>", "A version of `skep stack history`. Default: before the last change")
    .option("-d, --detach", "Return at once instead of waiting until the stack runs")
    .option(...END_STEPS)
    .addOption(parsed("--timeout <duration>", "Wait at most this long. Default: 5m"))
    .action((name: string, options: RollbackOptions) => rollBack(context, name, options));
  stack
    .command("rm")
    .aliases(["remove", "down"])
    .description("Remove the services, secrets, configs and networks of stacks. Volumes stay")
    .argument("<stack...>")
    .addOption(
      parsed("--timeout <duration>", "Wait at most this long for tasks to stop. Default: 5m"),
    )
    .action(async (names: readonly string[], options: TimeoutOption) => {
      const timeoutMs = timeoutMsOf(options, DEFAULT_TIMEOUT_MS);
      for (const name of names) await removeStack(context, name, timeoutMs);
    });
}

async function listStacks(context: CliContext, options: OutputOptions): Promise<void> {
  const query = { status: true, filters: filtersQuery([`label=${STACK_LABEL}`]) };
  const services = await context.api().call("/services", { query });
  const versions = (await context.api().find("/skep/v1/stacks")) ?? [];
  const stackOf = ({ Spec }: ApiService): string => Spec.Labels?.[STACK_LABEL] ?? "";
  const stacks = [...new Set(services.map(stackOf))].sort(compareNames).map((Name) => {
    const own = services.filter((service) => stackOf(service) === Name);
    // A job that has completed is not missing.
    const lasting = own.filter(({ Spec }) => !Spec.Mode?.ReplicatedJob && !Spec.Mode?.GlobalJob);
    const count = (field: "RunningTasks" | "DesiredTasks"): number =>
      lasting.reduce((sum, { ServiceStatus }) => sum + (ServiceStatus?.[field] ?? 0), 0);
    return {
      Name,
      Services: own.length,
      RunningTasks: count("RunningTasks"),
      DesiredTasks: count("DesiredTasks"),
      ...versions.find((one) => one.Name === Name),
    };
  });
  const rows = stacks.map(({ Name, Services, RunningTasks, DesiredTasks, Version, UpdatedAt }) => ({
    ID: Name,
    Name,
    Services,
    Tasks: `${RunningTasks}/${DesiredTasks}`,
    Version: Version ?? "",
    UpdatedAt: UpdatedAt === undefined ? "" : formatAgo(UpdatedAt, context.now()),
  }));
  context.write(renderRows(rows, STACK_COLUMNS, stacks, options));
}

async function listVersions(
  context: CliContext,
  name: string,
  options: OutputOptions,
): Promise<void> {
  const path = stackPath(name, "history");
  const versions = await context.api().call(path);
  const hasCommits = versions.some(({ Commit }) => Commit !== undefined);
  const rows = versions.map(({ Version, CreatedAt, Client, Cause, Changes, ...git }) => ({
    Version,
    CreatedAt: formatAgo(CreatedAt, context.now()),
    Client,
    Change: Changes.length === 0 ? Cause : `${Cause}: ${Changes.join("; ")}`,
    Commit: commitText(git),
  }));
  const columns = { ...VERSION_COLUMNS, ...(hasCommits && { Commit: "COMMIT" }) };
  context.write(renderRows(rows, columns, versions, options));
}

async function rollBack(
  context: CliContext,
  name: string,
  options: RollbackOptions,
): Promise<void> {
  const body = {
    ...(options.to !== undefined && { To: parseCount(options.to, "--to") }),
    ...(options.endSteps && { EndSteps: true }),
  };
  // The specs are for the wait alone, because they may hold passwords.
  const { Specs = {}, ...result } = await guarded(context, options, (guard) =>
    postToStack(context, name, "rollback", { ...body, WithSpecs: true }, guard),
  );
  for (const { Kind, Name, Message } of result.Warnings) {
    warn(context, `${Kind} ${Name}: ${Message}`);
  }
  context.write(renderObject(result, options, () => describeRollback(name, result)));
  // `skep plan` sets this variable. A plan is at its end at once, or never.
  if (options.detach === true || process.env["SKEP_PLAN"] !== undefined) return;
  const isForScripts = options.json === true || options.format !== undefined;
  const output = isForScripts ? { ...context, write: context.note } : context;
  await awaitStack(output, name, { ...result, Specs }, timeoutMsOf(options, DEFAULT_TIMEOUT_MS));
}

export function describeRollback(
  name: string,
  { To, Version, Changes, Variables = [] }: StackRollback,
): string {
  const lines = Changes.filter(({ Action }) => Action !== "none").map(
    ({ Action, Kind, Name }) => `${capital(Action)}d ${Kind} ${Name}\n`,
  );
  if (lines.length === 0) return `${name} has the specs of version ${To} already.\n`;
  if (Variables.length > 0) lines.push(`Restored the variables ${Variables.join(", ")}\n`);
  return `${name} goes back to version ${To}, as version ${Version}.\n${lines.join("")}`;
}
