/** `skep node` manages the cluster's machines. */

import type { Command } from "commander";
import type { ApiNode } from "../../shared/domain/api/api-types.ts";
import { EDGE_LABEL, edgeLabelWarning } from "../../shared/domain/nodes/edge-nodes.ts";
import { rebootOf } from "../../shared/domain/nodes/node-reboot.ts";
import { sh } from "../../shared/util/command-line.ts";
import { escapedLine } from "../../shared/util/plain-text.ts";
import { consentOf, type GuardOptions, isCareful, withGuards } from "../api/guard-driver.ts";
import { getNode, selfId, updateNode } from "../api/node-calls.ts";
import { addTasks } from "../api/task-rows.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { capital, type OutputRow } from "../base/output.ts";
import { parsePairs } from "../base/units.ts";
import type { CliContext, ListOptions } from "../context/context.ts";
import { gather, warn } from "../context/context.ts";
import { registerNodeAdd } from "../features/setup/command.ts";
import { registerReboot } from "../features/setup/reboot/command.ts";
import { registerReplace } from "../features/setup/replace/command.ts";
import { registerRetire } from "../features/setup/retire/command.ts";
import { addInspect, addList, addRemove } from "./object-commands.ts";

const COLUMNS = {
  ID: "ID",
  Hostname: "HOSTNAME",
  Status: "STATUS",
  Availability: "AVAILABILITY",
  ManagerStatus: "MANAGER STATUS",
  EngineVersion: "ENGINE VERSION",
  SkepVersion: "SKEP VERSION",
  Level: "LEVEL",
};

export function registerNode(program: Command, context: CliContext): void {
  const node = program.command("node").description("Manage the machines of the cluster");
  addList(node, context, {
    description: "List nodes",
    list: (filters) => context.api().call("/nodes", { query: { filters } }),
    columns: COLUMNS,
    rowsOf: async (nodes, options) => {
      const self = await selfId(context);
      const due = isForPeople(options) ? await needingReboot(context) : [];
      return nodes.map((one) => nodeRow(one, one.ID === self, due.includes(one.ID), options));
    },
  });
  addInspect(node, context, (name) => getNode(context, name))
    .description("Show nodes in full")
    .argument("<node...>", "ids or hostnames; self is this node");
  addTasks(node, context, async (name: string) => [`node=${(await getNode(context, name)).ID}`])
    .description("List a node's tasks")
    .argument("[node]", "id or hostname", "self");
  registerNodeAdd(node, context);
  registerUpdates(node, context);
  registerReboot(node, context);
  registerRetire(node, context);
  registerReplace(node, context);
  addRemove(node, context, "/nodes")
    .description("Remove nodes that have left")
    .argument("<node...>")
    .option("-f, --force", "Remove a node that is not down");
}

function registerUpdates(node: Command, context: CliContext): void {
  withGuards(node.command("update"))
    .description("Change a node's role, availability or labels")
    .argument("<node>")
    .option("--role <role>", "worker or manager")
    .option("--availability <state>", "active, pause or drain")
    .option("--label-add <key=value>", "Set a label; can be repeated", gather)
    .option("--label-rm <key>", "Remove a label; can be repeated", gather)
    .action((name: string, options: UpdateOptions) => update(context, name, options));
  for (const [verb, role, done] of [
    ["promote", "manager", "promoted to a manager in the swarm"],
    ["demote", "worker", "demoted in the swarm"],
  ] as const) {
    node
      .command(verb)
      .description(`Make nodes ${role}s`)
      .argument("<node...>")
      .action(async (names: string[]) => {
        for (const name of names) {
          await updateNode(context, name, (spec) => ({ ...spec, Role: role }));
          context.write(`Node ${name} ${done}.\n`);
        }
      });
  }
}

interface UpdateOptions extends GuardOptions {
  readonly role?: string;
  readonly availability?: string;
  readonly labelAdd?: readonly string[];
  readonly labelRm?: readonly string[];
}

async function update(context: CliContext, name: string, options: UpdateOptions): Promise<void> {
  const { role, availability, labelAdd = [], labelRm = [] } = options;
  const added = parsePairs(labelAdd, "--label-add");
  // A drain loses no data, so only `--careful` refuses one that leaves a service without a task.
  // For 0.7.0: its managers know no `accept`, and let a drain pass if the query has no `guard`.
  const consent = (await isCareful(context, options))
    ? consentOf(context, options)
    : { accept: "drain" };
  const { ID, Version, Spec } = await getNode(context, name);
  const Labels = { ...Spec.Labels, ...added };
  for (const key of labelRm) {
    if (!Object.hasOwn(Labels, key)) {
      const next = `\`${sh`skep node inspect ${name}`}\` shows its labels.`;
      throw new CliError(
        EXIT.failed,
        `--label-rm: node ${name} has no label "${escapedLine(key)}". ${next}`,
      );
    }
    delete Labels[key];
  }
  const Availability = availability ?? Spec.Availability;
  const answer = await context.api().call(`/nodes/${ID}/update`, {
    method: "POST",
    query: { version: Version.Index, warnings: 1, ...consent },
    body: { ...Spec, Labels, Role: role ?? Spec.Role, Availability },
  });
  const edge = added[EDGE_LABEL];
  const ofEdge = edge === undefined ? undefined : edgeLabelWarning(edge);
  for (const warning of [...(answer?.Warnings ?? []), ofEdge]) if (warning) warn(context, warning);
  context.write(`${name}\n`);
}

/** Scripts need the bare id and state. */
function isForPeople({ format, quiet }: ListOptions): boolean {
  return format === undefined && quiet !== true;
}

/** Returns their ids. A task's socket or a proxy may refuse the list, which only costs the note. */
async function needingReboot(context: CliContext): Promise<readonly string[]> {
  try {
    const { needReboot = [] } = await context.api().call("/skep/v1/problems");
    return needReboot.map(({ id }) => id);
  } catch (error) {
    if (error instanceof CliError) return [];
    throw error;
  }
}

function nodeRow(node: ApiNode, isSelf: boolean, isDue: boolean, options: ListOptions): OutputRow {
  const forPeople = isForPeople(options);
  return {
    ID: isSelf && forPeople ? `${node.ID} *` : node.ID,
    Hostname: node.Description?.Hostname ?? "",
    Status: `${capital(node.Status.State)}${forPeople ? troubleOf(node, isDue) : ""}`,
    Availability: capital(node.Spec.Availability ?? ""),
    ManagerStatus: managerStatus(node),
    EngineVersion: node.Description?.Engine?.EngineVersion ?? "",
    SkepVersion: node.SkepVersion ?? "",
    Level: node.FeatureLevel ?? "",
    Self: isSelf,
  };
}

const SICK_NOTES = {
  shutdown: "shuts down",
  engine: "engine silent",
  disk: "disk full",
  processes: "engine broken",
  "engine-disk": "disk fails",
  "skepd-disk": "disk fails",
};

function troubleOf(node: ApiNode, needsReboot: boolean): string {
  if (rebootOf(node.Spec) !== undefined) return " (rebooting)";
  const { SkepSickness: sickness, SkepReason: reason } = node.Status;
  if (sickness !== undefined) return ` (${SICK_NOTES[sickness] ?? "sick"})`;
  const lacksAddress = reason?.kind === "address-gone" || reason?.kind === "address-taken";
  if (lacksAddress) return " (no address)";
  return needsReboot ? " (needs reboot)" : "";
}

function managerStatus(node: ApiNode): string {
  if (node.ManagerStatus === undefined) return "";
  return node.ManagerStatus.Leader === true ? "Leader" : capital(node.ManagerStatus.Reachability);
}
