/** `skep logs` and `skep service logs` merge the output of tasks. */
import { setMaxListeners } from "node:events";
import type { IncomingMessage } from "node:http";
import { StringDecoder } from "node:string_decoder";
import { type Command, Option } from "commander";
import type { ApiService } from "../../../shared/domain/api/api-types.ts";
import { messageOf } from "../../../shared/util/errors.ts";
import { escapedLine } from "../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { framesOf, isMultiplexed } from "../../base/frames.ts";
import { withoutRoute } from "../../connection/api-client.ts";
import { type CliContext, parsed, warn } from "../../context/context.ts";
import { namedServices } from "../../project/names/named-services.ts";
import { folderProject } from "../../project/names/read-project-driver.ts";
import { followServices } from "./follow-driver.ts";
import {
  asLines,
  type LogLine,
  type LogsOptions,
  mergeByTime,
  parseLogLine,
  shownLine,
  withPrefix,
} from "./log-line.ts";
import { openSearch, printSearch } from "./search-driver.ts";
import { warningOf } from "./stream-warning.ts";
import { TaskNames } from "./task-names.ts";

interface StreamLine extends LogLine {
  readonly isError: boolean;
}

function withLogOptions(command: Command, context: CliContext): Command {
  return command
    .hook("preAction", () => context.endWithReader?.())
    .option("-f, --follow", "Follow the output")
    .addOption(parsed("--since <time>", "Start at this time: 10m, 2d, or 2026-01-02T15:04:05Z"))
    .addOption(parsed("--until <time>", "Stop at this time"))
    .option("-n, --tail <lines>", "Only the last lines of each task", "all")
    .option("-t, --timestamps", "Show timestamps")
    .option("--raw", "Omit the task's name from each line; a pipe gets the text unchanged");
}

export function registerLogs(program: Command, context: CliContext): void {
  withLogOptions(program.command("logs"), context)
    .description("Show or search the output of services and stacks, also of their ended tasks")
    .argument("[service|stack...]", "Default: the project of this folder")
    .option("--grep <pattern>", "Only lines that match this regular expression")
    .option("-i, --ignore-case", "--grep ignores case")
    .option("-F, --fixed-strings", "--grep takes plain text")
    .addOption(
      new Option("--json", "Print each line as JSON, with its time, task and version").conflicts([
        "follow",
        "raw",
      ]),
    )
    .action((names: readonly string[], options: LogsOptions) => logs(context, names, options));
}

export function registerServiceLogs(service: Command, context: CliContext): void {
  withLogOptions(service.command("logs"), context)
    .description("Show the output of a service's tasks")
    .argument("<service|task>")
    .action((name: string, options: LogsOptions) => serviceLogs(context, name, options));
}

async function serviceLogs(context: CliContext, name: string, options: LogsOptions): Promise<void> {
  const stream = await open(context, name, options);
  const errorScreen = !context.interactive
    ? "none"
    : context.screen === "colour"
      ? "colour"
      : "plain";
  if (options.raw === true) {
    for await (const { error, text } of textsOf(stream)) {
      const screen = error ? errorScreen : context.screen;
      (error ? context.rawNote : context.raw)(screen === "none" ? text : asLines(text, screen));
    }
    return;
  }
  for await (const { time, taskId, nodeId, text, isError } of linesOf(stream)) {
    const task = taskId === "" ? "" : `${taskId.slice(0, 12)}@${nodeId.slice(0, 12)} | `;
    const line = withPrefix(
      `${time && `${time} `}${task}`,
      text,
      isError ? errorScreen : context.screen,
    );
    (isError ? context.rawNote : context.raw)(line);
  }
}

/** Both outputs of the tasks go to standard output, so that `skep logs shop | grep` sees them. */
async function logs(
  context: CliContext,
  given: readonly string[],
  options: LogsOptions,
): Promise<void> {
  const { since, until, grep, json, follow } = options;
  const matches = await matcherOf(options);
  const names = given.length > 0 ? given : [await projectName(context)];
  // Scripts that only ask for the logs of what runs must not get those of a week.
  const isSearch = !follow && (json || [since, until, grep].some((one) => one !== undefined));
  const services = isSearch
    ? undefined
    : await namedServices(context, names).catch((error: unknown) => {
        if (!isGone(error) || follow) throw error;
        return undefined;
      });
  if (services === undefined || since !== undefined) {
    const opening = openSearch(context, names, options);
    // A cluster that can't search has only the logs of the tasks that it lists.
    const needsSearch = !follow && (json || grep !== undefined);
    const answer = await (needsSearch ? opening : opening.catch(withoutRoute));
    const isWhole = answer && (await printSearch(context, answer, options));
    if (!follow && isWhole !== undefined) return requireWhole(isWhole);
  }
  const running = services ?? (await namedServices(context, names));
  requireWhole(await printRunning(context, names, running, options, matches));
}

function isGone(error: unknown): boolean {
  return error instanceof CliError && error.exitCode === EXIT.notFound;
}

export function requireWhole(isWhole: boolean): void {
  if (!isWhole)
    throw new CliError(EXIT.unavailable, "some lines are missing: see the warnings above");
}

async function projectName(context: CliContext): Promise<string> {
  const project = await folderProject(context);
  if (project !== undefined) return project.name;
  throw new CliError(EXIT.usage, "name a service or a stack, or run this in a project's folder");
}

/** Refuses a bad pattern before any node is asked. */
export async function matcherOf(
  options: Omit<LogsOptions, "tail">,
): Promise<(text: string) => boolean> {
  const { grep, fixedStrings: isFixed = false, ignoreCase: ignoresCase = false } = options;
  if (grep === undefined) {
    if (isFixed || ignoresCase) throw new CliError(EXIT.usage, "-i and -F need --grep PATTERN");
    return () => true;
  }
  // Other commands start faster without the library.
  const { compilePattern } = await import("../../../shared/features/logs/pattern.ts");
  try {
    return compilePattern({ grep, isFixed, ignoresCase }, "--grep").matches;
  } catch (error) {
    throw new CliError(EXIT.usage, `${escapedLine(messageOf(error))}. -F searches for plain text`);
  }
}

/** Prints the logs of the tasks that the cluster lists. Returns false if lines are missing. */
async function printRunning(
  context: CliContext,
  names: readonly string[],
  services: readonly ApiService[],
  options: LogsOptions,
  matches: (text: string) => boolean,
): Promise<boolean> {
  const tasks = new TaskNames(context, services);
  let isWhole = true;
  const show = async (lines: AsyncIterable<LogLine>): Promise<void> => {
    for await (const line of lines) {
      const warning = warningOf(line);
      if (warning !== undefined) {
        isWhole &&= !warning.lacksLines;
        warn(context, warning.text);
      } else if (matches(line.text)) {
        const prefix = options.raw === true ? "" : await tasks.prefixOf(line);
        context.raw(shownLine(prefix, line, options, context.screen));
      }
    }
  };
  // One service's failure must close the other streams, or the command would never end.
  const end = new AbortController();
  const reading = { ...context, signal: AbortSignal.any([context.signal, end.signal]) };
  // The stream of each service listens to it.
  setMaxListeners(0, reading.signal);
  const asked = { ...options, timestamps: true, raw: false };
  const follow = async (service: ApiService, signal: AbortSignal): Promise<void> => {
    tasks.add(service);
    // `--tail` limits only what was printed before the command began.
    const tail = services.includes(service) ? asked.tail : "all";
    const stream = await open({ ...context, signal }, service.ID, { ...asked, tail }).catch(
      (error: unknown) => {
        if (!isGone(error)) throw error;
      },
    );
    if (stream !== undefined) await show(linesOf(stream));
  };
  try {
    // A stream that follows may be silent for ever, so no line can wait for it.
    if (options.follow === true) await followServices(reading, names, services, follow);
    else {
      const [streams] = await Promise.all([
        Promise.all(services.map(({ ID }) => open(reading, ID, asked))),
        options.raw === true || tasks.learn(),
      ]);
      await show(mergeByTime(streams.map(linesOf)));
    }
  } finally {
    end.abort();
  }
  return isWhole;
}

function open(context: CliContext, name: string, options: LogsOptions): Promise<IncomingMessage> {
  const query = {
    stdout: true,
    stderr: true,
    details: options.raw !== true,
    follow: options.follow === true,
    timestamps: options.timestamps === true,
    tail: options.tail,
    since: options.since,
    until: options.until,
  };
  const path = `/services/${encodeURIComponent(name)}/logs` as const;
  return context.api().stream(path, { query, signal: context.signal });
}

/** A character may arrive in two pieces. */
async function* textsOf(
  stream: IncomingMessage,
): AsyncGenerator<{ readonly error: boolean; readonly text: string }> {
  const decoder = new StringDecoder();
  for await (const { error, data } of framesOf(stream, isMultiplexed(stream))) {
    yield { error, text: decoder.write(data) };
  }
}

async function* linesOf(stream: IncomingMessage): AsyncGenerator<StreamLine> {
  // Without frames, a piece may end inside a line.
  const hasFrames = isMultiplexed(stream);
  let rest = "";
  for await (const { error, text } of textsOf(stream)) {
    const lines = (rest + text).split("\n");
    rest = hasFrames && lines.at(-1) !== "" ? "" : (lines.pop() ?? "");
    for (const line of lines) yield { ...parseLogLine(line), isError: error };
  }
  if (rest !== "") yield { ...parseLogLine(rest), isError: false };
}
