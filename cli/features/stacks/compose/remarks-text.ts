/** Decides whether remarks stop a deploy, and words them. */

import { listsNextRuns } from "../../../../shared/domain/api/next-runs.ts";
import type { StackRemark } from "../../../../shared/domain/api/stack.ts";
import { alteration, type Harm } from "../../../../shared/node/judge.ts";
import { afterField, type Finding, labelIn } from "../../../../shared/util/error-reason.ts";
import { escapedLine } from "../../../../shared/util/plain-text.ts";
import type { Fault } from "../../../api/project-rules.ts";
import { fullName } from "../../../project/convert/scope.ts";
import type { PlaceOf } from "../../../project/read/lines.ts";
import type { Project } from "../../../project/read/model.ts";
import type { Remark, Verdict } from "../../../project/remark.ts";

export interface Report {
  /** For standard error. */
  readonly notes: string;
  /** Undefined if the deploy goes on. */
  readonly refusal: string | undefined;
}

/** @param isStrict true if a lost field stops the deploy */
export function reportOn(remarks: readonly Remark[], isStrict: boolean, placeOf: PlaceOf): Report {
  const having = (...verdicts: readonly Verdict[]): readonly Remark[] =>
    remarks.filter(({ verdict }) => verdicts.includes(verdict));
  const linesOf = (some: readonly Remark[], before: string): readonly string[] => [
    ...new Set(some.map((one) => `${before}${escapedLine(lineOf(one, placeOf))}`)),
  ];
  const refused = remarks.filter((one) => stopsDeploy(one, isStrict));
  if (refused.length > 0) {
    const under = (heading: string, some: readonly Remark[]): readonly string[] =>
      some.length === 0 ? [] : [heading, ...linesOf(some, "  ")];
    const lines = [
      ...under(
        "a cluster cannot do this:",
        refused.filter(({ isDenied }) => !isDenied),
      ),
      ...under(
        "your login may not do this:",
        refused.filter(({ isDenied }) => isDenied),
      ),
    ];
    return { notes: "", refusal: [...lines, "Nothing was changed."].join("\n") };
  }
  const ignored = [...new Set(having("no-effect").map(({ path }) => fieldOf(path)))];
  const notes = [
    ...(ignored.length > 0 ? [`A cluster ignores ${ignored.join(", ")}.`] : []),
    ...linesOf(having("lost"), "warning: not applied: "),
    ...linesOf(merged(having("notice").filter((remark) => !isSchedule(remark))), "warning: "),
    ...remarks.filter(isSchedule).map(({ path, message }) => `${fieldOf(path)}: ${message}`),
  ];
  const lines = notes.map((line) => `${escapedLine(line)}\n`);
  return { notes: lines.join(""), refusal: undefined };
}

function stopsDeploy({ verdict }: Remark, isStrict: boolean): boolean {
  return verdict === "refused" || (isStrict && verdict === "lost");
}

export function underRule(rule: Fault["rule"], remarks: readonly Remark[]): readonly Remark[] {
  return remarks.map((remark) => ({ ...remark, rule }));
}

export function faultsOf(stack: string, remarks: readonly Remark[], isStrict: boolean): Fault[] {
  return remarks.flatMap(({ rule, ...remark }) =>
    rule !== undefined && stopsDeploy(remark, isStrict) ? { rule, ...harmOf(stack, remark) } : [],
  );
}

/** Lists the fields that are applied differently than they read, such as a path that becomes a volume. */
export function alterationsOf(stack: string, remarks: readonly Remark[]): readonly Finding[] {
  const notices = remarks.filter(({ verdict }) => verdict === "notice");
  return notices.map((remark) => alteration(harmOf(stack, remark), "skep"));
}

function harmOf(stack: string, remark: Remark): Harm {
  const [[kind, key], text] = [remark.path, lineOf(remark, () => undefined)];
  return kind === "services"
    ? { name: `${stack}_${key}`, text }
    : { kind: "stack", name: stack, text };
}

/** Says once, with their names, what is said alike of several whole services. */
function merged(remarks: readonly Remark[]): readonly Remark[] {
  const isOfService = ({ path }: Remark): boolean => path.length === 2 && path[0] === "services";
  return remarks.map((remark) => {
    const text = remark.message;
    const alike = remarks.filter((one) => isOfService(one) && one.message === text);
    const names = [...new Set(alike.map(({ path }) => fieldOf(path)))];
    if (!isOfService(remark) || names.length < 2) return remark;
    return { ...remark, path: [], message: `${names.join(", ")}: ${remark.message}` };
  });
}

function isSchedule({ message }: Remark): boolean {
  return listsNextRuns(message);
}

function lineOf({ path, message }: Remark, placeOf: PlaceOf): string {
  const place = path.length > 0 ? placeOf(path) : undefined;
  return [place ?? "", fieldOf(path), message].filter(Boolean).join(": ");
}

/** Like `web.ports.name` or `networks.front.driver`. */
function fieldOf(path: Remark["path"]): string {
  const names = path.filter((step) => typeof step === "string");
  return (names[0] === "services" ? names.slice(1) : names).join(".");
}

/** The fields of a Compose file that the manager's names of a spec's fields stand for. */
const SPEC_FIELDS: readonly (readonly [RegExp, readonly string[]])[] = [
  [/^[\w.]*Ports\b/, ["ports"]],
  [/^[\w.]*Mounts\b/, ["volumes"]],
  [/^[\w.]*Healthcheck\b/, ["healthcheck"]],
  [/^[\w.]*Ulimits\b/, ["ulimits"]],
  [/^[\w.]*Hostname\b/, ["hostname"]],
  [/^[\w.]*Hosts\b/, ["extra_hosts"]],
  [/^[\w.]*Nameservers\b/, ["dns"]],
  [/^[\w.]*Networks\b|^Labels\["skep\.address"\]/, ["networks"]],
  [/^[\w.]*Placement\b/, ["deploy", "placement"]],
  [/^UpdateConfig\b/, ["deploy", "update_config"]],
  [/^RollbackConfig\b/, ["deploy", "rollback_config"]],
  [/^[\w.]*RestartPolicy\b/, ["deploy", "restart_policy"]],
];

/** Puts what the manager says of an object at that object's place in the file. */
export function fromManager(project: Project, verdict: Verdict, remark: StackRemark): Remark {
  return { verdict, ...placed(project, remark), ...(remark.IsDenied && { isDenied: true }) };
}

function placed(project: Project, remark: StackRemark): Omit<Remark, "verdict"> {
  const { Kind, Name, Message, Reason } = remark;
  if (Kind === "variables") return { path: [], message: Message };
  if (Kind !== "service") {
    const kind = `${Kind}s` as const;
    const [key = Name] =
      Object.entries(project[kind] ?? {}).find(
        ([key, one]) => fullName(project, key, one) === Name,
      ) ?? [];
    return { path: [kind, key], message: Message };
  }
  const name = Name.slice(`${project.name}_`.length);
  const service = project.services?.[name];
  const [label, rest] = [labelIn(Reason), afterField(Message, Reason)];
  if (service?.deploy?.labels?.[label] !== undefined) {
    return { path: ["services", name, "deploy", "labels", label], message: rest };
  }
  if (service?.labels?.[label] !== undefined) {
    return { path: ["services", name, "labels", label], message: rest };
  }
  const ofSpec = Reason?.kind === "port-taken" ? "EndpointSpec.Ports" : (Reason?.field ?? "");
  const [, field = []] = SPEC_FIELDS.find(([pattern]) => pattern.test(ofSpec)) ?? [];
  // The file's own field takes the place of the spec's.
  const message = field.length > 0 && ofSpec.startsWith("TaskTemplate.") ? rest : Message;
  return { path: ["services", name, ...field], message };
}
