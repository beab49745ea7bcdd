/** Writes why a wait ended without success, what still serves, and what to do next. */
import { stripVTControlCharacters } from "node:util";
import { noteOnAdvice } from "../../shared/domain/api/findings.ts";
import type { StackResult, StackVersionReport } from "../../shared/domain/api/stack.ts";
import { startLimitText } from "../../shared/domain/labels/start-timeout.ts";
import { wasUnhealthy } from "../../shared/domain/task-reasons/reason.ts";
import { awaitedBy } from "../../shared/domain/verdict/facts.ts";
import { sh } from "../../shared/util/command-line.ts";
import type { Finding } from "../../shared/util/error-reason.ts";
import { logExcerpt } from "../../shared/util/log-excerpt.ts";
import { abridgedLine, plainLine } from "../../shared/util/plain-text.ts";
import { apiReason } from "../api/api-verdict.ts";
import { isWanted } from "./rollout.ts";
import type { ServiceProgress } from "./service-progress.ts";
import { hostnameOf, mustComplete, runs, type Snapshot, slotOf } from "./snapshot.ts";
import type { StackProgress } from "./stack-progress.ts";
import type { Watch } from "./watch.ts";

export interface Ending {
  readonly stack: string;
  readonly result: StackResult;
  readonly snapshot: Snapshot;
  readonly progress: StackProgress;
  readonly watch: Watch;
  readonly timeoutMs: number;
  /** The stack's newest version, if a command has replaced or removed a service. */
  readonly newest?: StackVersionReport | undefined;
  /** What the rules find in a rollback of the stack. */
  readonly rollback?: readonly Finding[] | undefined;
}

/** What a task's node and `skep why` know beyond the task's status. */
export interface Evidence {
  /** Absent if the task has no container. */
  readonly log?: string;
  /** The last output of a health check that fails. */
  readonly health?: string;
  /** Further sentences, such as why the log is missing. */
  readonly remarks: readonly string[];
  /** The lines on the problems that the wait has met. They hold commands, so none is shortened. */
  readonly advice?: readonly string[];
}

const LOG_LINES = 15;
const MAX_CULPRITS = 5;
const MAX_LINE = 1_000;

/** Returns the services to explain. Those that only wait for them need no explanation. */
export function culpritsOf({ services }: StackProgress): readonly ServiceProgress[] {
  const worst = (["failed", "waiting", "blocked", "canary", "held"] as const).find((state) =>
    services.some((service) => service.state === state),
  );
  return services.filter(({ state }) => state === worst).slice(0, MAX_CULPRITS);
}

/** Names the failure and its evidence, without what serves and without advice. */
export function describeFailure(ending: Ending, evidence: ReadonlyMap<string, Evidence>): string {
  const culprits = culpritsOf(ending.progress);
  const { stack } = ending;
  return textOf([
    [`${stack} did not come up${ending.progress.outcome === "failed" ? "" : " in time"}.`],
    ...culprits.map((one) => explain(one, ending.snapshot, evidence.get(one.id))),
  ]);
}

/** @param evidence by service id */
export function describeOutcome(ending: Ending, evidence: ReadonlyMap<string, Evidence>): string {
  const { stack, progress, newest } = ending;
  const culprits = culpritsOf(progress);
  // A rollback from here would undo somebody else's version.
  const isOvertaken = progress.services.some(({ replacedBy }) => replacedBy === "command");
  const held = ending.progress.services.filter(
    (service) => ["held", "blocked"].includes(service.state) && !culprits.includes(service),
  );
  const paragraphs = [
    [headline(ending)],
    ...culprits.map((one) => explain(one, ending.snapshot, evidence.get(one.id))),
    held.map(({ name, text }) => abridged(`${name} ${text}`)),
    newest ? [abridged(replacement(newest))] : [],
    isOvertaken ? [] : takenBack(ending).map(abridged),
    ...(isOvertaken
      ? [newest ? [`To see more: ${sh`skep stack history ${stack}`}`] : []]
      : [
          serving(ending.snapshot),
          progress.outcome === "canary" ? [] : nextSteps(ending, culprits[0]?.name ?? ""),
        ]),
  ];
  return textOf(paragraphs);
}

function textOf(paragraphs: readonly (readonly string[])[]): string {
  const plain = (line: string): string => plainLine(line).trimEnd();
  const texts = paragraphs
    .filter((lines) => lines.length > 0)
    .map((lines) => lines.map(plain).join("\n"));
  return texts.join("\n\n");
}

function replacement({ Version, Cause, Client }: StackVersionReport): string {
  return `It was replaced by version ${Version}: ${Cause}${Client && `, by ${Client}`}.`;
}

/** A service's `failure_action: rollback` takes no other service back. */
function takenBack({ result, progress, snapshot }: Ending): readonly string[] {
  const back = progress.services.filter(({ replacedBy }) => replacedBy === "rollback");
  if (back.length === 0) return [];
  const others = progress.services.filter(
    (one) =>
      !back.includes(one) &&
      snapshot.services.has(one.id) &&
      result.Changes.some(({ ID, Action }) => ID === one.id && Action !== "none"),
  );
  const line = ({ id, name }: ServiceProgress): string => {
    const running = snapshot.services.get(id)?.tasks.filter((task) => runs(task, snapshot)) ?? [];
    const isNew = running.length > 0 && running.every(({ isUpToDate }) => isUpToDate);
    return `${name} ${isNew ? "runs" : "was not taken back, and keeps"} the new version.`;
  };
  const names = back.map(({ name }) => name).join(", ");
  return [`Skep took ${names} back to the version before.`, ...others.map(line)];
}

function headline({ stack, progress, timeoutMs }: Ending): string {
  if (progress.outcome === "failed") return `${stack} did not come up.`;
  if (progress.outcome === "canary") return `${stack} waits for your decision.`;
  return `${stack} is not up after ${Math.round(timeoutMs / 1000)} s. The cluster keeps trying.`;
}

function explain(
  { id, name, text, task }: ServiceProgress,
  snapshot: Snapshot,
  { log, health, remarks, advice = [] }: Evidence = { remarks: [] },
): readonly string[] {
  const lines = remarks.map((remark) => `  ${remark}`);
  const spec = snapshot.services.get(id)?.Spec ?? {};
  const wasTooSlow =
    task?.isUpToDate && task.Status.Message === "starting" && wasUnhealthy(apiReason(task));
  const limit = wasTooSlow ? startLimitText(spec) : undefined;
  if (limit !== undefined) lines.push(`  ${limit}`);
  if (health !== undefined) lines.push(...quote("The health check's last output", health));
  if (task !== undefined && log !== undefined) {
    const slot = slotOf(task, spec);
    lines.push(...quote(`The log of ${name}.${slot} on ${hostnameOf(task, snapshot)}`, log));
  }
  return [abridged(`${name}: ${text}`), ...advice, ...lines.map(abridged)];
}

function abridged(line: string): string {
  return abridgedLine(line, MAX_LINE);
}

/** Colours are dropped, and of a line that a progress bar rewrote only the last form stays. */
function quote(title: string, text: string): readonly string[] {
  const plain = stripVTControlCharacters(text).trimEnd();
  if (plain === "") return [`  ${title} is empty.`];
  const lines = logExcerpt(plain.split("\n"), LOG_LINES);
  return [`  ${title}:`, ...lines.map((line) => `  | ${line.trimEnd().split("\r").at(-1)}`)];
}

function serving(snapshot: Snapshot): readonly string[] {
  const services = [...snapshot.services.values()].filter((one) => !mustComplete(one, snapshot));
  const parts = services.flatMap(({ Spec, tasks }) => {
    const running = tasks.filter((task) => runs(task, snapshot));
    const old = running.filter((task) => !task.isUpToDate).length;
    if (running.length === 0) return [];
    const count = running.length === 1 ? "1 task" : `${running.length} tasks`;
    const which = old === running.length ? "" : `, ${old}`;
    return [`  ${Spec.Name}: ${count}${old > 0 ? `${which} of the version before` : ""}`];
  });
  return parts.length === 0 ? ["Nothing serves."] : ["These serve:", ...parts.toSorted()];
}

/** The next deploy, and a rollback too, would wait for a step that runs. */
function runningStep({ services }: Snapshot): string | undefined {
  const all = [...services.values()];
  const awaited = all.flatMap(({ Spec }) => awaitedBy(Spec));
  const step = all.find(
    ({ Spec, tasks }) =>
      awaited.includes(Spec.Name?.toLowerCase() ?? "") &&
      tasks.some((task) => isWanted(task) && task.Status.State === "running"),
  );
  return step?.Spec.Name;
}

function nextSteps(ending: Ending, culprit: string): readonly string[] {
  const { stack, result, snapshot, rollback = [] } = ending;
  const services = result.Changes.filter(({ Kind }) => Kind === "service");
  const isFirst = result.Version === 1 || services.every(({ Action }) => Action === "create");
  const lines = [`To see more: ${sh`skep why ${culprit}`}`];
  const step = runningStep(snapshot);
  if (step !== undefined)
    lines.push(`If ${step} hangs, end it: add --end-steps to the next deploy or rollback`);
  if (!isFirst && result.Version !== undefined) {
    const note = plainLine(noteOnAdvice(rollback)).trim();
    return [...lines, `To go back:  ${sh`skep stack rollback ${stack}`}`, ...(note ? [note] : [])];
  }
  const isNew = services.every(({ Action }) => Action === "create");
  const remove = isNew ? `, or remove the stack: ${sh`skep stack rm ${stack}`}` : ".";
  return [...lines, `There is no version to go back to. Fix the cause and deploy again${remove}`];
}
