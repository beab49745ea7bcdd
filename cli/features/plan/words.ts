/** Plans and explanations for people. */

import type { Address } from "../../../shared/domain/advice.ts";
import type {
  FieldChange,
  NodeAnswer,
  PlannedObject,
  PlannedService,
  PlannedTask,
  PlanReport,
  WaitingTasks,
  WhyReport,
} from "../../../shared/domain/api/plan-report.ts";
import type { VolumeReport } from "../../../shared/domain/api/volume-report.ts";
import { stoppedText } from "../../../shared/domain/specs/stopped.ts";
import { SHARED_HOME_LABEL } from "../../../shared/domain/volumes/shared-home.ts";
import type { ScaleReport } from "../../../shared/features/autoscale/scale-report.ts";
import { formatGoDuration } from "../../../shared/util/duration.ts";
import type { Finding } from "../../../shared/util/error-reason.ts";
import { formatBytes } from "../../../shared/util/size.ts";
import { choicesOf, choiceText } from "../../base/advice-text.ts";
import { capital, escapedTexts, table } from "../../base/output.ts";
import { formatAgo } from "../../base/units.ts";
import type { CliContext } from "../../context/context.ts";
import { isWanted } from "../../waiting/rollout.ts";
import { lastBackupText, volumeWarnings } from "../volume-backups/backup-words.ts";

const MARKS = { create: "+", update: "~", remove: "-", none: " " } as const;
const MAX_NAMES = 8;
const MAX_NODES = 20;
const NANOSECONDS = /(?:Delay|Monitor|Window|Health\w*\.\w*(?:Interval|Timeout)|Period|Expiry)$/;
const SHORTER: readonly (readonly [RegExp, string])[] = [
  [/^TaskTemplate\.ContainerSpec\.(?!Labels)/, ""],
  [/^TaskTemplate\./, ""],
  [/^Mode\.Replicated\./, ""],
];

/** These follow from the image's name, and from the number of replicas. */
const DERIVED = ["Labels.com.docker.stack.image", `Labels.${SHARED_HOME_LABEL}`];

export function isService(object: PlannedObject | PlannedService): object is PlannedService {
  return object.Kind === "service";
}

type Reader = Partial<Pick<CliContext, "address" | "advise">>;

export function planText(given: PlanReport, reader: Reader = {}): string {
  const report = escapedTexts(given);
  const altered = (report.Findings ?? []).filter(({ Verdict }) => Verdict === "alters");
  const others = altered.filter((one) => !report.Objects.some((object) => isAbout(one, object)));
  const rest = diffText({ ...report, Objects: [], Findings: others });
  if (report.Objects.length === 0) return `${rest}Nothing would change.\n`;
  const objects = report.Objects.flatMap((object) => [
    isService(object) ? serviceText(object, reader) : objectText(object),
    ...altered.filter((one) => isAbout(one, object)).map(findingLine),
  ]);
  const late = "The plan stopped simulating the updates early, because they take too long.\n";
  return `${objects.join("")}${rest}${report.Finished ? "" : late}\n${summary(report)}\n`;
}

function isAbout(finding: Finding, { Kind, Name }: PlannedObject): boolean {
  return finding.Kind === Kind && finding.Name === Name;
}

type DiffEntry = Omit<PlannedObject, "Kind"> & {
  readonly Kind: PlannedObject["Kind"] | Finding["Kind"];
  readonly Findings?: readonly Finding[];
};

/** Returns the changed objects with their findings, and then the other subjects of findings. */
export function diffEntries({ Objects, Findings = [] }: PlanReport): readonly DiffEntry[] {
  const entries = new Map<string, DiffEntry>();
  for (const { Kind, ID, Name, Action, Changes } of Objects)
    entries.set(ID, { Kind, ID, Name, Action, Changes });
  for (const finding of Findings) {
    const { Kind, Name } = finding;
    const key = Objects.findLast((one) => isAbout(finding, one))?.ID ?? `${Kind} ${Name}`;
    const entry = entries.get(key) ?? { Kind, ID: "", Name, Action: "none", Changes: [] };
    entries.set(key, { ...entry, Findings: [...(entry.Findings ?? []), finding] });
  }
  return [...entries.values()];
}

/** Only the fields and the findings. */
export function diffText(report: PlanReport): string {
  return diffEntries(escapedTexts(report))
    .flatMap((entry) => [objectText(entry), ...(entry.Findings ?? []).map(findingLine)])
    .join("");
}

function findingLine({ Verdict, Rule, Harm, IsAccepted }: Finding): string {
  if (Verdict === "alters") return `  * ${Harm}\n`;
  return `  ! ${Rule} ${IsAccepted ? "is accepted" : Verdict}: ${Harm}\n`;
}

function objectText({ Kind, Name, Action, Changes }: DiffEntry): string {
  const heading = `${MARKS[Action]} ${Kind} ${Name}\n`;
  return Action === "update" ? heading + fieldsText(Changes) : heading;
}

function fieldsText(all: readonly FieldChange[]): string {
  const isCopy = ({ Field }: FieldChange): boolean => DERIVED.includes(Field) && all.length > 1;
  const changes = all.filter((change) => !isCopy(change));
  const names = changes.map(({ Field }) =>
    SHORTER.reduce((name, [pattern, short]) => name.replace(pattern, short), Field),
  );
  const width = Math.max(...names.map((name) => name.length));
  return changes
    .map(({ Field, From, To }, at) => {
      const values =
        From === undefined && To === undefined
          ? "is new"
          : `${valueText(Field, From)} → ${valueText(Field, To)}`;
      return `    ${(names[at] ?? "").padEnd(width)}  ${values}\n`;
    })
    .join("");
}

function valueText(field: string, value: FieldChange["From"]): string {
  if (value === undefined) return "(none)";
  if (typeof value !== "number") return String(value);
  if (field.endsWith("MemoryBytes")) return formatBytes(value);
  if (field.endsWith("NanoCPUs")) return `${value / 1e9} CPUs`;
  return NANOSECONDS.test(field) ? formatGoDuration(value / 1e6) : String(value);
}

function serviceText(service: PlannedService, { address, advise = String }: Reader): string {
  const { Action, Changes, Tasks, Started, Replaced, Stopped, Left, Waiting } = service;
  const image = Changes.find(({ Field }) => Field === "TaskTemplate.ContainerSpec.Image")?.To;
  const text = [
    objectText(service),
    ...(Action === "create" && image !== undefined ? [`    Image  ${image}\n`] : []),
  ];
  const rules = Action === "update" ? rulesText(service) : "";
  if (service.Scale) text.push(plannedScaleText(service.Scale));
  if (service.After) text.push(`    The update waits for ${service.After.join(", ")}\n`);
  if (Replaced > 0) text.push(`    ${tasks(Replaced, "is", "are")} replaced${rules}\n`);
  if (Started > 0) text.push(`    ${tasks(Started, "starts", "start")}\n`);
  if (Stopped > 0) text.push(`    ${tasks(Stopped, "stops", "stop")}\n`);
  text.push(placesText(Tasks));
  for (const { Volume, From, To, Bytes } of service.Moves ?? []) {
    const size = Bytes === undefined ? "size unknown" : formatBytes(Bytes);
    text.push(`    Volume ${Volume} moves from ${From} to ${To} (${size})\n`);
  }
  for (const waiting of Waiting) text.push(advise(waitingText("would not run", waiting, address)));
  for (const warning of service.Warnings ?? []) text.push(`  ! ${advise(warning)}\n`);
  const old = `${tasks(Left, "keeps", "keep")} the old spec`;
  if (Left > 0) text.push(`    The update stops there: ${old}\n`);
  return text.join("");
}

function plannedScaleText({
  Min,
  Max,
  Replicas,
  Pinned,
}: NonNullable<PlannedService["Scale"]>): string {
  const rule = Pinned ? "is pinned there" : `follows the load within ${Min}..${Max}`;
  return `    The count is ${Replicas}, and ${rule}\n`;
}

function tasks(count: number, one: string, several: string): string {
  return `${count} ${count === 1 ? `task ${one}` : `tasks ${several}`}`;
}

function rulesText({ UpdateRules: rules }: PlannedService): string {
  const { Parallelism, MaxParallelism = 0, DelayMs, Order } = rules;
  const count = MaxParallelism > Parallelism ? `up to ${MaxParallelism}` : Parallelism;
  const pace = count === 0 ? "all at once" : `${count} at a time`;
  const delay = DelayMs > 0 ? `, ${formatGoDuration(DelayMs)} apart` : "";
  return `, ${pace}${delay}, ${Order}; on failure: ${rules.FailureAction}`;
}

/** Where the new tasks are, by node. */
function placesText(planned: readonly PlannedTask[]): string {
  const byNode = new Map<string, string[]>();
  for (const { Name, From, To } of planned) {
    if (To === undefined) continue;
    const names = byNode.getOrInsert(To, []);
    names.push(From === undefined || From === To ? Name : `${Name} (from ${From})`);
  }
  const width = Math.max(...[...byNode.keys()].map((node) => node.length));
  const lines = [...byNode]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([node, names]) => `      ${node.padEnd(width)}  ${someOf(names, names.length)}\n`);
  return someLines(lines);
}

function someLines(lines: readonly string[], what = "nodes"): string {
  const more = lines.length - MAX_NODES;
  const shown = lines.slice(0, MAX_NODES).join("");
  return more > 0 ? `${shown}      and ${more} more ${what} (--json names all)\n` : shown;
}

function someOf(names: readonly string[], count: number): string {
  const more = count - MAX_NAMES;
  const shown = names.slice(0, MAX_NAMES).join(", ");
  return more > 0 ? `${shown} and ${more} more` : shown;
}

function waitingText(what: string, waiting: WaitingTasks, address?: Address): string {
  const { Tasks, Count, Reason, Cause = Reason, Choice, Nodes = [] } = waiting;
  const refused = Nodes.filter(({ Refusal }) => Refusal !== undefined);
  const width = Math.max(...refused.map(({ Node }) => Node.length));
  const nodes = refused.map(
    ({ Node, Refusal = "" }) => `      ${Node.padEnd(width)}  ${Refusal}\n`,
  );
  return `  ! ${someOf(Tasks, Count)} ${what}: ${Cause}\n${someLines(nodes)}${Choice ? choiceText("    ", Choice, address) : ""}`;
}

function summary({ Objects }: PlanReport): string {
  const count = (action: PlannedObject["Action"]): number =>
    Objects.filter(({ Action }) => Action === action).length;
  const services = Objects.filter(isService);
  const sum = (of: (service: PlannedService) => number): number =>
    services.reduce((total, service) => total + of(service), 0);
  const waiting = sum(({ Waiting }) => Waiting.reduce((total, { Count }) => total + Count, 0));
  const parts: readonly (readonly [number, string])[] = [
    [count("create"), "to create"],
    [count("update"), "to change"],
    [count("remove"), "to remove"],
  ];
  const tasks: readonly (readonly [number, string])[] = [
    [sum(({ Started }) => Started), "to start"],
    [sum(({ Replaced }) => Replaced), "to replace"],
    [sum(({ Stopped }) => Stopped), "to stop"],
    [waiting, "that would not run"],
  ];
  const list = (some: typeof parts): string =>
    some.flatMap(([number, what]) => (number > 0 ? [`${number} ${what}`] : [])).join(", ");
  const told = [list(parts), list(tasks) && `tasks: ${list(tasks)}`].filter((part) => part !== "");
  return `Plan: ${told.join("; ")}. Nothing was changed.`;
}

export function whyText(given: WhyReport, now: number, address?: Address): string {
  const why = escapedTexts(given);
  const { Name, Kind, Update, Running, Wanted, Waiting, Nodes, Tasks } = why;
  const text: string[] = [];
  if (Kind === "service") text.push(`${Name}: ${Running} of ${Wanted} tasks run\n`);
  if (Kind === "service" && Update !== undefined) text.push(`Update ${Update}\n`);
  for (const waiting of Waiting) text.push(waitingText("waits", waiting, address));
  if (why.Next !== undefined) text.push(choiceText("Next: ", why.Next, address));
  if (why.IsStopped)
    text.push(`${stoppedText(Kind === "service" ? Name : Name.replace(/\.[^.]*$/, ""))}.\n`);
  else if (why.Limit !== undefined) text.push(`${capital(why.Limit)}.\n`);
  else if (Kind === "service" && Waiting.length === 0 && !why.Next)
    text.push("It waits for nothing.\n");
  for (const notice of why.Notices ?? []) text.push(`${notice}\n`);
  if (why.Scale !== undefined) text.push(scaleText(why.Scale, now));
  text.push(
    someLines(
      (why.Volumes ?? []).map((volume) => volumeText(volume, now)),
      "volumes",
    ),
    ...choicesOf(why.Volumes ?? []).map((choice) => choiceText("  ! ", choice, address)),
  );
  if (Nodes !== undefined) {
    const { Node = "" } = Tasks.find((one) => isWanted(one) && one.Node !== "") ?? {};
    text.push(`${Name} is on ${Node}. As the cluster is now, without ${Name}:\n\n`);
    text.push(nodesTable(Nodes, Node));
  }
  if (Tasks.length === 0) return text.join("");
  const rows = Tasks.map((task) => ({
    ...task,
    State: `${capital(task.State)} ${formatAgo(task.Since, now)}`,
    ExitCode: task.ExitCode ?? "",
    Message: task.Err ?? task.Message,
  }));
  return `${text.join("")}\n${table(rows, PAST_COLUMNS)}`;
}

function scaleText({ Min, Max, Signals, Decision, LastChange }: ScaleReport, now: number): string {
  const signals = Signals.map(({ Name, Text, Wish }) => {
    return `  ${Name}: ${Text}${Wish === undefined ? "" : ` → ${Wish}`}\n`;
  });
  const last =
    LastChange && `The last change was ${formatAgo(LastChange.At, now)} (${LastChange.Reason}).\n`;
  return `Its count follows the load within ${Min}..${Max}:\n${signals.join("")}${Decision}\n${last ?? ""}`;
}

function volumeText(volume: VolumeReport, now: number): string {
  const { Name, Node, State, Backup } = volume;
  const place = Node === "" ? `: ${State}` : ` is on ${Node} (${State})`;
  const noun = Name.startsWith("/") ? "Folder" : "Volume";
  const warnings = volumeWarnings(volume).map((warning) => `  ! ${warning}\n`);
  const backup = Backup === undefined ? "" : ` Last backup: ${lastBackupText(Backup, now)}.`;
  return `${noun} ${Name}${place}.${backup}\n${warnings.join("")}`;
}

const PAST_COLUMNS = {
  Name: "TASK",
  Node: "NODE",
  State: "STATE",
  ExitCode: "EXIT CODE",
  Message: "MESSAGE",
};

function nodesTable(nodes: readonly NodeAnswer[], taken: string): string {
  const shown = nodes.filter(({ Node }, at) => at < MAX_NODES || Node === taken);
  const rows = shown.map((node) => {
    const at = nodes.indexOf(node);
    const { Refusal, Failures, Sickness, Spread = [] } = node;
    const order = at === 0 ? "first choice" : `choice ${at + 1}`;
    const notes = [...Spread, ...(Failures === undefined ? [] : [`${Failures} failures lately`])];
    if (Sickness !== undefined) notes.unshift(`only if no other node can, because ${Sickness}`);
    return {
      ...node,
      Node: node.Node === taken ? `${node.Node} *` : node.Node,
      Answer: Refusal === undefined ? [order, ...notes].join("; ") : `no: ${Refusal}`,
    };
  });
  const columns = { Node: "NODE", ServiceTasks: "OF THE SERVICE", Tasks: "TASKS", Answer: "" };
  const more = nodes.length - shown.length;
  return table(rows, columns) + (more > 0 ? `and ${more} more nodes (--json names all)\n` : "");
}
