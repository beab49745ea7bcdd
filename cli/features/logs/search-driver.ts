/** Searches the logs of running and ended tasks, and prints what the nodes find. */

import { once } from "node:events";
import type { IncomingMessage } from "node:http";
import {
  EntryParser,
  type FoundLine,
  LOG_SEARCH_PATH,
  type LogEntry,
  type PlacedTask,
  SHORT_ID_LENGTH,
} from "../../../shared/features/logs/search.ts";
import { matchService } from "../../api/find-named.ts";
import { listMembers } from "../../api/stack-api.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type CliContext, warn } from "../../context/context.ts";
import { projectServiceName } from "../../project/names/named-services.ts";
import { folderProject } from "../../project/names/read-project-driver.ts";
import { type LogsOptions, shownLine } from "./log-line.ts";
import { Prefixes } from "./task-names.ts";

export async function openSearch(
  context: CliContext,
  names: readonly string[],
  options: LogsOptions,
): Promise<IncomingMessage> {
  const { since, until, tail, grep, fixedStrings, ignoreCase, follow } = options;
  const given = { since, until, tail, grep, fixed: fixedStrings, "ignore-case": ignoreCase };
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries({ ...given, kept: follow })) {
    if (value !== undefined) query.set(name, String(value));
  }
  for (const name of names) query.append("name", await clusterName(context, name));
  return context.api().stream(`${LOG_SEARCH_PATH}?${query}`, { signal: context.signal });
}

/** Resolves a name as `namedServices` does, but it may name what is gone. */
export async function clusterName(context: CliContext, name: string): Promise<string> {
  const { whole, loosely } = await matchService(context, name);
  if (whole !== undefined) return name;
  if ((await listMembers(context, "service", name)).length > 0) return name;
  if ((await folderProject(context))?.name === name) return name;
  return (await projectServiceName(context, name)) ?? loosely()?.Spec.Name ?? name;
}

/** Returns false if lines are missing. Before a follow, this prints only removed tasks. */
export function printSearch(
  context: CliContext,
  answer: IncomingMessage,
  options: LogsOptions,
): Promise<boolean> {
  const prefixes = new Prefixes(context.screen);
  return printFound(context, answer, {
    meet: (task) => prefixes.widenFor(nameOf(task), detailsOf(task, options)),
    textOf(line, task) {
      if (options.follow === true && !task.isRemoved) return "";
      if (options.json === true) return jsonOf(line, task);
      const prefix = prefixes.of(nameOf(task), detailsOf(task, options));
      return shownLine(prefix, line, options, context.screen);
    },
  });
}

export interface FoundFormat {
  /** Gets each task before its first line. */
  meet(task: PlacedTask): void;
  /** Includes the line break. */
  textOf(line: FoundLine, task: PlacedTask): string;
}

/** Returns false if lines are missing. */
export async function printFound(
  context: CliContext,
  answer: IncomingMessage,
  format: FoundFormat,
): Promise<boolean> {
  const parser = new EntryParser();
  const tasks = new Map<string, PlacedTask>();
  const textOf = (line: FoundLine): string => {
    const task = tasks.get(line.task);
    return task === undefined ? "" : format.textOf(line, task);
  };
  let [isWhole, hasEnded] = [true, false];
  for await (const piece of answer.setEncoding("utf8")) {
    let text = "";
    const warnings: string[] = [];
    for (const entry of parser.push(piece) as readonly LogEntry[]) {
      if (entry.kind === "line") text += textOf(entry);
      else if (entry.kind === "end") hasEnded = true;
      else if (entry.kind === "task") {
        tasks.set(entry.id, entry);
        format.meet(entry);
      } else if (entry.kind === "missing" || entry.kind === "dropped") warnings.push(entry.text);
      if (entry.kind === "missing") isWhole = false;
    }
    if (text !== "") context.raw(text);
    for (const warning of warnings) warn(context, warning);
    // A slow reader holds the nodes back, so that no answer piles up in memory.
    if (process.stdout.writableNeedDrain)
      await once(process.stdout, "drain", { signal: context.signal });
  }
  if (!hasEnded)
    throw new CliError(EXIT.unavailable, "the search broke off. Run the command again");
  return isWhole;
}

function nameOf({ service, slot, host }: PlacedTask): string {
  return `${service}${slot ? `.${slot}` : ""}@${host}`;
}

/** Without a pattern, a task that the cluster lists has the short prefix that scripts know. */
function detailsOf({ version, id, isRemoved }: PlacedTask, { grep }: LogsOptions): string {
  return grep !== undefined || isRemoved ? ` v${version} ${id.slice(0, SHORT_ID_LENGTH)}` : "";
}

function jsonOf({ time, stream, text }: FoundLine, task: PlacedTask): string {
  const { id, service, serviceId, stack, slot, version, node, host } = task;
  const line = {
    time,
    stack,
    service,
    serviceId,
    version,
    slot,
    task: id,
    node,
    host,
    stream,
    text,
  };
  return jsonLine(line);
}

export function jsonLine(line: object): string {
  // JSON leaves these control characters as they are, and a terminal would obey them.
  const escaped = (char: string): string => `\\u00${char.charCodeAt(0).toString(16)}`;
  return `${JSON.stringify(line).replace(/[\u007f-\u009f]/g, escaped)}\n`;
}
