/** Lists tasks as docker does. */

import type { Command } from "commander";
import type { ApiNode, ApiPort, ApiService, ApiTask } from "../../shared/domain/api/api-types.ts";
import { SERVE_LABEL } from "../../shared/domain/labels/check-labels.ts";
import { labelOf } from "../../shared/domain/labels/label-values.ts";
import { servicePortTexts } from "../../shared/domain/network/port-bindings.ts";
import { type ServiceSpec, TASK_SPEC } from "../../shared/domain/spec.ts";
import { withoutValues } from "../../shared/domain/specs/private-fields.ts";
import { compareNames } from "../../shared/util/compare-names.ts";
import { shortened } from "../../shared/util/plain-text.ts";
import { choicesOf, choiceText } from "../base/advice-text.ts";
import { CliError } from "../base/exit.ts";
import { capital, type OutputRow, renderRows } from "../base/output.ts";
import { formatAgo } from "../base/units.ts";
import { withoutRoute } from "../connection/api-client.ts";
import type { CliContext, ListOptions } from "../context/context.ts";
import { filtersQuery, warn, withFilter, withOutput, withShowValues } from "../context/context.ts";

const COLUMNS = {
  ID: "ID",
  Name: "NAME",
  Image: "IMAGE",
  Node: "NODE",
  DesiredState: "DESIRED STATE",
  CurrentState: "CURRENT STATE",
  Error: "ERROR",
  Ports: "PORTS",
};

interface TaskRowContext {
  readonly nodes: readonly ApiNode[];
  readonly services: readonly ApiService[];
  readonly now: number;
  readonly trunc: boolean;
  readonly isTable: boolean;
  /** For a whole error in the table. */
  readonly advise: (text: string) => string;
}

const ERROR_WIDTH = 60;

/** @param filtersOf returns the filters for what the command's argument names */
export function addTasks<Named>(
  parent: Command,
  context: CliContext,
  filtersOf: (named: Named) => Promise<readonly string[]>,
): Command {
  return withShowValues(withFilter(withOutput(parent.command("ps"))))
    .option("--no-trunc", "Do not truncate ids and errors")
    .action(async (named: Named, options: ListOptions & { readonly trunc: boolean }) => {
      const filters = filtersQuery([...(options.filter ?? []), ...(await filtersOf(named))]);
      const api = context.api();
      const tasks = await api.call("/tasks", { query: { filters } });
      const nodes = await api.call("/nodes");
      const services = await api.call("/services");
      const now = context.now();
      const isTable = !options.json && !options.quiet && options.format === undefined;
      const advise = (isTable && context.advise) || String;
      const { trunc } = options;
      const rows = taskRows(tasks, { nodes, services, now, trunc, isTable, advise });
      const shown = options.json && !options.showValues ? tasks.map(taskWithoutValues) : tasks;
      context.write(renderRows(rows, COLUMNS, shown, options));
      if (!isTable) return;
      await noteChoices(context, tasks, services);
      await noteOomKills(context, tasks);
    });
}

function taskWithoutValues(task: ApiTask): ApiTask {
  return task.Spec === undefined ? task : { ...task, Spec: withoutValues(task.Spec, TASK_SPEC) };
}

/** A cell has no room for the commands that end a task's wait for its volume. */
async function noteChoices(
  context: CliContext,
  tasks: readonly ApiTask[],
  services: readonly ApiService[],
): Promise<void> {
  const held = tasks.filter(
    ({ DesiredState, Status }) => DesiredState !== "shutdown" && Status.Err,
  );
  const ids = new Set(held.map(({ ServiceID }) => ServiceID));
  const names = services
    .filter(({ ID, Spec }) => ids.has(ID) && Spec.TaskTemplate?.ContainerSpec?.Mounts?.length)
    .map(({ Spec }) => Spec.Name);
  if (names.length === 0) return;
  const asked = context.api().find("/skep/v1/volumes");
  // The table is printed, and a script takes the exit code for that.
  const volumes = await asked.catch((error: unknown) => {
    if (!(error instanceof CliError)) throw error;
    warn(context, `the advice on volumes is missing: ${error.message}`);
  });
  const own = volumes?.filter(({ Services }) => Services.some((name) => names.includes(name)));
  for (const choice of choicesOf(own ?? []))
    context.note(choiceText("warning: ", choice, context.address));
}

/** A task that has lost a child process still shows as running, and has no error. */
async function noteOomKills(context: CliContext, tasks: readonly ApiTask[]): Promise<void> {
  const running = tasks.filter(({ Status }) => Status.State === "running");
  const ids = new Set(running.map(({ ServiceID }) => ServiceID));
  if (ids.size === 0) return;
  const asked = context.api().call("/skep/v1/problems").catch(withoutRoute);
  const list = await asked.catch((error: unknown) => {
    if (!(error instanceof CliError)) throw error;
    warn(context, `the notices about these tasks are missing: ${error.message}`);
  });
  for (const { kind, services, text } of list?.notices ?? []) {
    if (kind === "oom-kills" && services.some(({ id }) => ids.has(id))) warn(context, text);
  }
}

/** Sorts each slot's tasks newest first. */
function taskRows(tasks: readonly ApiTask[], context: TaskRowContext): OutputRow[] {
  const hostnames = new Map(context.nodes.map((n) => [n.ID, n.Description?.Hostname ?? n.ID]));
  const names = new Map(context.services.map((service) => [service.ID, service.Spec.Name ?? ""]));
  const nameOf = (task: ApiTask): string =>
    `${names.get(task.ServiceID) ?? task.ServiceID}.${task.Slot || task.NodeID || ""}`;
  const sorted = [...tasks].sort(
    (a, b) =>
      compareNames(nameOf(a), nameOf(b)) || (b.CreatedAt ?? "").localeCompare(a.CreatedAt ?? ""),
  );
  let previous = "";
  return sorted.map((task) => {
    const name = nameOf(task);
    const shown = name === previous ? ` \\_ ${name}` : name;
    previous = name;
    return taskRow(task, shown, hostnames.get(task.NodeID ?? "") ?? task.NodeID ?? "", context);
  });
}

/** Omits ports that nodes choose: the tasks' rows show them. */
export function portsText(ports: readonly ApiPort[] | undefined, spec: ServiceSpec = {}): string {
  const all = (ports ?? []).map(({ PublishedPort = 0, TargetPort = 0, Protocol = "tcp" }) => ({
    protocol: Protocol,
    targetPort: TargetPort,
    publishedPort: PublishedPort,
  }));
  return servicePortTexts(spec, all).join(",");
}

/** Without the digest, as docker shows it. */
export function imageText(image = ""): string {
  return image.replace(/@sha256:.*/, "");
}

function servingText(task: ApiTask, { nodes, services, isTable }: TaskRowContext): string {
  const check = task.Status.SkepCheck;
  if (check === undefined || task.DesiredState !== "running") return "";
  // The check's result is the last one that the node has reported.
  if (nodes.find(({ ID }) => ID === task.NodeID)?.Status.State === "down")
    return ", unknown (node down)";
  if (check.Passes) return ", serving";
  const serve = labelOf(services.find(({ ID }) => ID === task.ServiceID)?.Spec ?? {}, SERVE_LABEL);
  const notServing = `, not serving (${check.Detail})`;
  if (check.Unfit) return `${notServing}, can't take over`;
  // Scripts find a standby by the words "not serving".
  return serve === "one" ? `${isTable ? "" : notServing}, standby` : notServing;
}

function taskRow(task: ApiTask, name: string, node: string, context: TaskRowContext): OutputRow {
  const age = formatAgo(task.Status.Timestamp, context.now);
  const error = task.Status.Err ?? "";
  return {
    ID: context.trunc ? task.ID.slice(0, 12) : task.ID,
    Name: name,
    Image: imageText(task.Spec?.ContainerSpec?.Image),
    Node: node,
    DesiredState: capital(task.DesiredState),
    CurrentState: `${capital(task.Status.State)} ${age}`.trimEnd() + servingText(task, context),
    Error:
      error === ""
        ? ""
        : `"${context.trunc ? shortened(error, ERROR_WIDTH) : context.advise(error)}"`,
    Ports: portsText(task.Status.PortStatus?.Ports),
  };
}
