/** Words a message for people. The formats add their own markup, and escape every text. */

import { introOf, numbered } from "../../../shared/domain/advice.ts";
import {
  adviceOf,
  headingOf,
  type Problem,
  type Severity,
  versionText,
} from "../../../shared/domain/verdict/problem.ts";
import { describeVerdict } from "../../../shared/domain/verdict/verdict.ts";
import type { DeployNews, EndedProblem, News } from "../../../shared/features/notify/message.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { formatAge } from "../../../shared/util/duration.ts";
import { logExcerpt } from "../../../shared/util/log-excerpt.ts";
import { abridgedLine, plainLine } from "../../../shared/util/plain-text.ts";
import { isLostQuorum } from "./lost-quorum.ts";

export interface Message {
  readonly id: string;
  readonly createdMs: Instant;
  readonly news: News;
  readonly isTest?: true;
}

export type Tone = Severity | "resolved" | "neutral";

/** Every text is one line without control characters. */
export interface Paragraph {
  readonly tone: Tone;
  readonly heading: string;
  readonly lines: readonly string[];
  /** Follows the lines. A command too long for a message is left out. */
  readonly choice?: readonly { readonly text: string; readonly command?: string }[];
  /** What a task has printed. */
  readonly output?: readonly string[];
}

export interface Wording {
  readonly tone: Tone;
  readonly cluster: string;
  readonly summary: string;
  /** The most urgent one is first. */
  readonly paragraphs: readonly Paragraph[];
}

const MAX_HEADING = 240;
const MAX_LINE = 400;
/** For all lines of a task together. */
const MAX_OUTPUT = 1_600;
const SHOWN_LINES = 5;
const LABELS: Readonly<Record<Severity, string>> = { critical: "Critical", warning: "Warning" };

export function wordingOf({ news, createdMs, isTest }: Message): Wording {
  const all: readonly Paragraph[] = isTest
    ? [{ tone: "neutral", heading: "Test", lines: [`The messages of ${news.manager} arrive.`] }]
    : [
        ...news.worsened.map((one) => started(one, `Worse (${one.severity})`, news, createdMs)),
        ...news.started.map((one) => started(one, LABELS[one.severity], news, createdMs)),
        ...(news.improved ?? []).map((one) =>
          started(one, `Better (${one.severity})`, news, createdMs),
        ),
        ...news.ended.map((one) => ended(one, "Resolved", [])),
        ...news.passed.map((one) => ended(one, "Came and went", [one.cause])),
        ...news.deploys.map(deployed),
        ...omitted(news.omitted),
      ];
  const paragraphs = withStanding(all, news).map(tidy);
  const [{ tone, heading } = { tone: "neutral" as const, heading: "" }] = paragraphs;
  const more = all.length > 1 ? ` (and ${all.length - 1} more)` : "";
  const cluster = plainLine(news.cluster, 64);
  return { tone, cluster, summary: `[${cluster}] ${heading}${more}`, paragraphs };
}

function started(problem: Problem, label: string, { manager }: News, now: Instant): Paragraph {
  const { severity, impact, cause, consequences, startedMs, evidence, next } = problem;
  const { deploy, healthOutput, logLines = [] } = evidence;
  const by = deploy?.by === undefined ? "" : ` by ${deploy.by}`;
  const changed = deploy?.changed.length ? ` (${deploy.changed.join("; ")})` : "";
  const after = deploy ? `, after the deploy of ${versionText(deploy)}${by}${changed}` : "";
  const health = healthOutput?.trim().split("\n").slice(0, SHOWN_LINES) ?? [];
  const advice = adviceOf(next);
  const intro = introOf(advice);
  return {
    tone: severity,
    heading: `${label}: ${headingOf(problem)}`,
    lines: [
      impact?.outlook ?? "",
      // Only this problem is one manager's own view.
      isLostQuorum(problem) ? `From ${manager}: ${cause}` : cause,
      ...bullets(consequences.map(({ text }) => text)),
      `It began ${formatAge(now - startedMs)} ago${after}.`,
      intro && `Next: ${intro}`,
    ],
    choice: numbered(advice).map(({ mark, text, command }) => ({
      text: `${intro ? mark : "Next: "}${text}`,
      command,
    })),
    output: [...health, ...logExcerpt(logLines, SHOWN_LINES)],
  };
}

function ended(problem: EndedProblem, label: string, lines: readonly string[]): Paragraph {
  const { startedMs, endedMs, times } = problem;
  const age = formatAge(endedMs - startedMs);
  const lasted = times > 1 ? `It occurred ${times} times in ${age}.` : `It lasted ${age}.`;
  return {
    tone: "resolved",
    heading: `${label}: ${headingOf(problem)}`,
    lines: [...lines, lasted],
  };
}

function deployed({ stack, service, version, cause, by, changed }: DeployNews): Paragraph {
  const how = cause.charAt(0).toUpperCase() + cause.slice(1);
  const what = stack === undefined ? `service ${service}` : `stack ${stack}`;
  return {
    tone: "neutral",
    heading: `Deploy: ${what}, version ${version}`,
    lines: [by === undefined ? `${how}.` : `${how} by ${by}.`, ...bullets(changed)],
  };
}

function omitted(count: number): readonly Paragraph[] {
  if (count === 0) return [];
  const heading = `Not listed: ${count} more of the deploys and the problems that came and went`;
  return [{ tone: "neutral", heading, lines: ["The page's timeline has them."] }];
}

function bullets(texts: readonly string[]): readonly string[] {
  const shown = texts.length > SHOWN_LINES ? [...texts.slice(0, SHOWN_LINES), "…"] : texts;
  return shown.map((text) => `• ${text}`);
}

/** After an end, a reader wants to know whether all is well. */
function withStanding(
  all: readonly Paragraph[],
  { open, unwell = [] }: News,
): readonly Paragraph[] {
  const at = all.findLastIndex(({ tone }) => tone === "resolved");
  const last = all[at];
  if (last === undefined) return all;
  const still = open === 1 ? "1 problem is still open." : `${open} problems are still open.`;
  const standing = [
    ...(open > 0 ? [still] : []),
    ...unwell.map((one) => `${describeVerdict(one)}.`),
  ];
  return all.with(at, { ...last, lines: [...last.lines, ...standing] });
}

function tidy({ tone, heading, lines, choice = [], output = [] }: Paragraph): Paragraph {
  return {
    tone,
    heading: plainLine(heading, MAX_HEADING),
    lines: lines.filter((line) => line !== "").map((line) => abridgedLine(line, MAX_LINE)),
    // A part of a command could do something else than the whole.
    choice: choice.map(({ text, command = "" }) =>
      command.length <= MAX_LINE
        ? { text: abridgedLine(text, MAX_LINE), command: plainLine(command) }
        : { text: `${abridgedLine(text, MAX_LINE)} skep status shows the command.` },
    ),
    output: fitted(output),
  };
}

/** The long lines share the room that the short ones leave. */
function fitted(lines: readonly string[]): readonly string[] {
  const lengths = lines.map(({ length }) => length).sort((a, b) => a - b);
  let room = MAX_OUTPUT;
  for (const [at, length] of lengths.entries()) {
    const share = Math.floor(room / (lengths.length - at));
    if (length > share) return lines.map((line) => abridgedLine(line, share));
    room -= length;
  }
  return lines.map((line) => plainLine(line));
}
