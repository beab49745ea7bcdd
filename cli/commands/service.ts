/** `skep service` manages services. */

import { type Command, Option } from "commander";
import type { ApiService } from "../../shared/domain/api/api-types.ts";
import { OFF } from "../../shared/domain/labels/service-labels.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { SERVICE_SPEC } from "../../shared/domain/spec.ts";
import { withoutValues } from "../../shared/domain/specs/private-fields.ts";
import { PROTECTION_LABELS } from "../../shared/domain/specs/protections.ts";
import { withLabels } from "../../shared/domain/specs/spec-labels.ts";
import { withNotedScratch } from "../../shared/domain/volumes/plain-folders.ts";
import { modeOf } from "../api/api-verdict.ts";
import { withGuards } from "../api/guard-driver.ts";
import { addTasks, imageText, portsText } from "../api/task-rows.ts";
import { CliError, EXIT } from "../base/exit.ts";
import type { OutputRow } from "../base/output.ts";
import { parseCount } from "../base/units.ts";
import { type CliContext, gather } from "../context/context.ts";
import { registerServiceLogs } from "../features/logs/command.ts";
import type { FlagValues } from "../flags/apply-flags.ts";
import { changedServiceSpec, newServiceSpec, textsOf } from "../flags/apply-flags.ts";
import { readAsDocker } from "../flags/docker-arguments.ts";
import { withEnvironment, withFileIds, withNetworkNames } from "../flags/lookups-driver.ts";
import { LIST_FLAGS, SINGLE_FLAGS } from "../flags/service-flags.ts";
import { fullServiceName } from "../project/names/named-services.ts";
import { act, getService, settle, type WaitOptions, withWait } from "../waiting/service-action.ts";
import { addInspect, addList, addRemove } from "./object-commands.ts";
import { registerServiceScale } from "./scale.ts";
import { registerHistory } from "./service-history.ts";
import { type WriteOptions, writeService } from "./write-service.ts";

const COLUMNS = {
  ID: "ID",
  Name: "NAME",
  Mode: "MODE",
  Replicas: "REPLICAS",
  Image: "IMAGE",
  Ports: "PORTS",
};

export function registerService(program: Command, context: CliContext): void {
  const service = program.command("service").description("Manage services");
  registerCreate(service, context);
  registerUpdate(service, context);
  addList(service, context, {
    description: "List services",
    list: (filters) => context.api().call("/services", { query: { status: true, filters } }),
    columns: COLUMNS,
    rowsOf: (services, { quiet }) => services.map((one) => serviceRow(one, quiet === true)),
    hide: ({ Spec, PreviousSpec, ...service }) => ({
      ...service,
      Spec: withoutValues(Spec, SERVICE_SPEC),
      ...(PreviousSpec && { PreviousSpec: withoutValues(PreviousSpec, SERVICE_SPEC) }),
    }),
  });
  addInspect(service, context, (name) => getService(context, name))
    .description("Show services in full")
    .argument("<service...>");
  addTasks(service, context, async (names: readonly string[]) => {
    const filters: string[] = [];
    for (const name of names) filters.push(`service=${(await getService(context, name)).ID}`);
    return filters;
  })
    .description("List the tasks of services")
    .argument("<service...>");
  registerServiceLogs(service, context);
  registerServiceScale(service, context);
  withGuards(withWait(service.command("rollback")))
    .description("Go back to the spec before the last update")
    .argument("<service>")
    .option("--to <version>", "Go back to this version of `skep service history`")
    .action((name: string, options: WaitOptions & { readonly to?: string }) =>
      options.to === undefined
        ? update(context, name, options)
        : act(context, name, "rollback", options, { To: parseCount(options.to, "--to") }),
    );
  service
    .command("accept-data")
    .description("Accept that services run without their earlier data. Nothing is deleted")
    .argument("<service...>")
    .action(async (names: string[]) => {
      for (const name of names)
        await act(context, await fullServiceName(context, name), "accept-data", { detach: true });
    });
  registerHistory(service, context);
  withGuards(withWait(service.command("restart")))
    .description("Replace all tasks, by the update policy")
    .argument("<service...>")
    .action(async (names: string[], options: WaitOptions) => {
      for (const name of names) await act(context, name, "restart", options);
    });
  addRemove(service, context, "/services").description("Remove services").argument("<service...>");
}

function addFlags(command: Command, names: "create" | "update"): Command {
  for (const { syntax, help } of SINGLE_FLAGS) command.option(syntax, help);
  for (const { syntax, name, help } of LIST_FLAGS) {
    const repeats = "; can be repeated";
    if (names === "create") {
      command.option(syntax, help + repeats, gather);
    } else {
      const what = help.charAt(0).toLowerCase() + help.slice(1) + repeats;
      const added = syntax.slice(syntax.indexOf("--")).replace(name, `${name}-add`);
      // docker's update has the flag of its create for these lists. NAME-add and NAME-rm work too.
      const isPlain = ["cap-add", "cap-drop", "log-opt"].includes(name);
      if (isPlain) command.option(syntax, help + repeats, gather);
      const changes = [
        new Option(added, `Add: ${what}`),
        new Option(`--${name}-rm <key>`, `Remove: ${what}`),
      ];
      for (const option of changes) {
        command.addOption(option.argParser(gather).hideHelp(name.startsWith("cap-")));
      }
    }
  }
  readAsDocker(command);
  command.option("--no-resolve-image", "Do not pin the image to its digest");
  return withGuards(withWait(command)).option(
    "--with-registry-auth [base64]",
    "Send docker's login to the nodes, or this value of the API's X-Registry-Auth",
  );
}

/** Undoes commander's camel case. */
function flagValues(options: Readonly<Record<string, unknown>>): FlagValues {
  const values: Record<string, FlagValues[string]> = {};
  for (const [key, value] of Object.entries(options)) {
    const name = key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    if (typeof value === "string" || typeof value === "boolean" || Array.isArray(value)) {
      // It takes --no-x for the opposite of --x.
      if (value === false) values[`no-${name}`] = true;
      else values[name] = value;
    }
  }
  return values;
}

function registerCreate(service: Command, context: CliContext): void {
  const create = service
    .command("create")
    .description("Create a service")
    .argument("<image>")
    .argument("[command...]", "Command and arguments")
    .passThroughOptions()
    .option("--name <name>", "Name; generated if not given")
    .option("--mode <mode>", "replicated, global, replicated-job or global-job")
    .option("--replicas <n>", "Number of tasks")
    .option("--max-concurrent <n>", "Tasks of a job at once")
    .option("--env-file <file>", "File of environment variables; can be repeated", gather);
  addFlags(create, "create").action(
    async (image: string, args: string[], options: WriteOptions & Record<string, unknown>) => {
      const flags = withEnvironment(flagValues(options));
      const spec = await withFileIds(
        context,
        withNotedScratch(newServiceSpec({ image, args, flags })),
      );
      warnOfDecimalModes(context, flags);
      const { ID } = await writeService(context, "/services/create", spec, { ...options, image });
      context.write(`${ID}\n`);
      await settle(context, { ID }, options);
    },
  );
}

function registerUpdate(service: Command, context: CliContext): void {
  const command = service
    .command("update")
    .description("Change a service; its tasks are replaced as its update policy says")
    .argument("<service>")
    .option("--image <image>", "New image")
    .option("--args <args>", "New arguments")
    .option("--replicas <n>", "Number of tasks")
    .option("--max-concurrent <n>", "Tasks of a job at once")
    .option("--force", "Replace the tasks even if nothing changed")
    .option("--rollback", "Go back to the previous spec");
  addFlags(command, "update").action(
    (name: string, options: WriteOptions & Record<string, unknown>) => {
      const given = flagValues(options);
      if (options["rollback"] === true) {
        refuseChanges(given);
        return update(context, name, options);
      }
      const flags = withEnvironment(given);
      warnOfDecimalModes(context, flags);
      return update(context, name, options, async (spec) => {
        const present = await withNetworkNames(context, spec, flags);
        const changed = withEndedProtections(changedServiceSpec(present, flags), present);
        return withFileIds(context, withNotedScratch(changed, present));
      });
    },
  );
}

/** `--label-rm` names the protection, so the leader hears that it ends on purpose. */
function withEndedProtections(spec: ServiceSpec, present: ServiceSpec): ServiceSpec {
  const ended = PROTECTION_LABELS.map(({ name }) => name).filter(
    (name) => present.Labels?.[name] !== undefined && spec.Labels?.[name] === undefined,
  );
  if (ended.length === 0) return spec;
  return withLabels(spec, Object.fromEntries(ended.map((name) => [name, OFF])));
}

/** A rollback would silently drop every flag that changes the spec. */
function refuseChanges(flags: FlagValues): void {
  const harmless =
    /^(?:rollback|detach|quiet|yes|healthcheck|(?:no-)?(?:careful|resolve-image)|with-registry-auth)$/;
  const other = Object.keys(flags).find((name) => !harmless.test(name));
  if (other !== undefined) throw new CliError(EXIT.usage, `--rollback conflicts with --${other}`);
}

function warnOfDecimalModes(context: CliContext, flags: FlagValues): void {
  for (const name of ["secret", "config", "secret-add", "config-add"]) {
    for (const value of textsOf(flags[name])) {
      const [, digits] = /(?:^|,)mode=([4-7][0-7]{2})(?:,|$)/i.exec(value) ?? [];
      if (digits === undefined) continue;
      const read = `as in docker, mode=${digits} is decimal, and means 0${Number(digits).toString(8)}`;
      context.note(`warning: --${name}: ${read}. For octal, write mode=0${digits}\n`);
    }
  }
}

function serviceRow(service: ApiService, quiet: boolean): OutputRow {
  return {
    ID: quiet ? service.ID : service.ID.slice(0, 12),
    Name: service.Spec.Name ?? "",
    Mode: modeOf(service.Spec).mode.replace("-", " "),
    Replicas: replicasOf(service),
    Image: imageText(service.Spec.TaskTemplate?.ContainerSpec?.Image),
    Ports: portsText(service.Endpoint?.Ports, service.Spec),
  };
}

function replicasOf(service: ApiService): string {
  const status = service.ServiceStatus;
  if (status === undefined) return "";
  const count = `${status.RunningTasks}/${status.DesiredTasks}`;
  if (service.SkepStoppedAt !== undefined) return `${count} (stopped)`;
  const job = service.Spec.Mode?.ReplicatedJob;
  if (job !== undefined) {
    return `${count} (${status.CompletedTasks ?? 0}/${job.TotalCompletions ?? 1} completed)`;
  }
  const most = service.Spec.TaskTemplate?.Placement?.MaxReplicas ?? 0;
  return most > 0 ? `${count} (max ${most} per node)` : count;
}

/** @param change without it, the service goes back to its previous spec */
async function update(
  context: CliContext,
  name: string,
  options: WriteOptions,
  change?: (spec: ServiceSpec) => Promise<ServiceSpec>,
): Promise<void> {
  const before = await getService(context, name);
  const { ID, Version, Spec } = before;
  const query = {
    version: Version.Index,
    rollback: change === undefined ? "previous" : undefined,
  } as const;
  await writeService(
    context,
    `/services/${ID}/update`,
    (await change?.(Spec)) ?? Spec,
    options,
    query,
  );
  context.write(`${Spec.Name}\n`);
  await settle(context, before, options, change === undefined ? "rollback" : "edit");
}
