/** Words one problem: its title, and below it since when, why, the evidence and the next step. */

import {
  adviceOf,
  type Evidence,
  headingOf,
  type NextStep,
  type Problem,
  type Severity,
  type Subject,
  versionText,
} from "../../shared/domain/verdict/problem.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { formatAge } from "../../shared/util/duration.ts";
import { plainLine, splitAtCommands } from "../../shared/util/plain-text.ts";
import { choiceLines } from "../base/advice-text.ts";
import { type Colour, paint, withoutColours } from "../base/colour.ts";
import type { CliContext } from "../context/context.ts";
import { defaultTarget } from "./command-target.ts";

export interface Style {
  readonly hasColours: boolean;
  /** Sentences are wrapped at this width. It is infinite for a pipe. */
  readonly columns: number;
  /** Leaves out the evidence and the consequences, where a terminal has no room for them. */
  readonly isBrief?: boolean;
  readonly address?: CliContext["address"];
  readonly advise?: CliContext["advise"];
}

export const SEVERITY_COLOURS: Readonly<Record<Severity, Colour>> = {
  critical: "red",
  warning: "yellow",
};

const INDENT = "  ";
const LABEL_WIDTH = 10;
const MIN_TEXT_WIDTH = 30;
const MAX_CONSEQUENCES = 10;
/** Stands for a command's spaces while a text is wrapped. A plain line has no such character. */
const GLUE = "\0";

export function painted({ hasColours }: Style, colour: Colour, text: string): string {
  return hasColours ? paint(colour, text) : text;
}

/** @param nowMs the manager's time, which this machine's clock may not share */
export function problemLines(problem: Problem, nowMs: Instant, style: Style): readonly string[] {
  const { severity, impact, startedMs, cause, evidence, next } = problem;
  const word = painted(style, SEVERITY_COLOURS[severity], `${severity.toUpperCase()}:`);
  const details = [...evidenceLines(evidence, nowMs, style), ...consequenceLines(problem, style)];
  return [
    `${word} ${painted(style, "bold", plainLine(headingOf(problem)))}`,
    ...labelled("Outlook", style.isBrief === true ? [] : wrapped(impact?.outlook ?? "", style)),
    ...labelled("Since", [`${formatAge(nowMs - startedMs)} ago, ${timeText(startedMs)}`]),
    ...labelled("Cause", wrapped(cause, style)),
    ...(style.isBrief === true ? [] : details),
    ...nextLines(next, style, problem.nodes[0]),
  ];
}

/** The cause and the next step, for a command whose wait has met the problem. */
export function adviceLines(
  { cause, next, nodes }: Problem,
  { address, advise }: CliContext,
): readonly string[] {
  const style = { hasColours: false, columns: Number.POSITIVE_INFINITY, address, advise };
  return [...labelled("Cause", wrapped(cause, style)), ...nextLines(next, style, nodes[0])];
}

function nextLines(next: NextStep, style: Style, node?: Subject): readonly string[] {
  const lines = choiceLines(adviceOf(next), {
    wrap: (text, indent) => wrapped(text, { ...style, columns: style.columns - indent }),
    highlight: (command, runsOn = defaultTarget(command, node)) =>
      painted(style, "cyan", style.address?.(command, runsOn) ?? command),
  });
  return labelled("Next", lines);
}

/** For a wait that goes on beside the problem. */
export function noticeOf({ title, cause }: Problem): string {
  return plainLine(`problem: ${title}. ${cause}`);
}

/** Like 2026-01-02T15:04:05Z, which `--since` takes. */
export function timeText(ms: Instant): string {
  return new Date(ms).toISOString().replace(/\.\d+Z$/, "Z");
}

function evidenceLines(evidence: Evidence, nowMs: Instant, style: Style): readonly string[] {
  const { task, exitCode, outOfMemory, healthOutput = "", logLines = [], deploy } = evidence;
  const ending = [
    task,
    exitCode === undefined ? undefined : `exit code ${exitCode}`,
    outOfMemory && "out of memory",
  ].filter((part) => part !== undefined);
  return [
    ...labelled("Task", wrapped(ending.join(", "), style)),
    ...labelled("Health", quoted(healthOutput.trim() === "" ? [] : [healthOutput], style)),
    ...labelled("Log", quoted(logLines, style)),
    ...labelled("Deploy", deploy === undefined ? [] : wrapped(deployText(deploy, nowMs), style)),
  ];
}

function deployText(deploy: NonNullable<Evidence["deploy"]>, nowMs: Instant): string {
  const by = deploy.by === undefined ? "" : ` by ${deploy.by}`;
  const changed = deploy.changed.length === 0 ? "" : `: ${deploy.changed.join(", ")}`;
  return `${versionText(deploy)}${by}, ${formatAge(nowMs - deploy.atMs)} ago${changed}`;
}

function consequenceLines({ consequences }: Problem, style: Style): readonly string[] {
  const shown = consequences.slice(0, MAX_CONSEQUENCES).map(({ text }) => text);
  const more = consequences.length - shown.length;
  if (more > 0) shown.push(`and ${more} more, which --json lists`);
  return labelled(
    "Effects",
    shown.flatMap((text) => wrapped(text, style)),
  );
}

/** The bar marks each line as a task's own words, so that none passes for one of Skep's. */
function quoted(texts: readonly string[], style: Style): readonly string[] {
  const narrower = { ...style, columns: style.columns - 2, advise: undefined };
  return texts
    .flatMap((text) =>
      withoutColours(text)
        .trimEnd()
        .split(/\r\n|[\r\n]/),
    )
    .flatMap((line) => (line === "" ? [""] : wrapped(line, narrower)))
    .map((line) => `| ${line}`.trimEnd());
}

/** The first line gets the label, and the others stand below its text. */
export function labelled(label: string, lines: readonly string[]): readonly string[] {
  return lines.map((line, at) => INDENT + (at === 0 ? `${label}:` : "").padEnd(LABEL_WIDTH) + line);
}

/** Breaks at spaces, inside a word only if it is longer than a line, and never inside a command. */
export function wrapped(text: string, { columns, advise = String }: Style): readonly string[] {
  const line = plainLine(advise(text));
  const width = Math.max(MIN_TEXT_WIDTH, columns - INDENT.length - LABEL_WIDTH);
  if (line.length <= width) return line === "" ? [] : [line];
  const glued = splitAtCommands(line)
    .map((part, at) => (at % 2 === 0 ? part : `\`${part.replaceAll(" ", GLUE)}\``))
    .join("");
  const piece = new RegExp(`\\S.{0,${width - 1}}(?= |$)|\\S*${GLUE}\\S*|\\S{${width}}`, "gu");
  return (glued.match(piece) ?? []).map((one) => one.replaceAll(GLUE, " ").trimEnd());
}
