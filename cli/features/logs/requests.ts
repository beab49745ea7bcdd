/** `skep http logs` merges the edges' access logs. */
import type { Command } from "commander";
import {
  NO_SITE,
  parseRequest,
  REQUEST_LOGS_PATH,
} from "../../../shared/features/logs/requests.ts";
import type { FoundLine, PlacedTask } from "../../../shared/features/logs/search.ts";
import { type CliContext, gather, parsed } from "../../context/context.ts";
import { folderProject } from "../../project/names/read-project-driver.ts";
import { matcherOf, requireWhole } from "./command.ts";
import { type LogsOptions, withPrefix } from "./log-line.ts";
import { clusterName, jsonLine, printFound } from "./search-driver.ts";
import { Prefixes } from "./task-names.ts";

interface RequestsOptions extends LogsOptions {
  readonly status?: readonly string[];
  readonly slower?: string;
}

export function registerRequestLogs(http: Command, context: CliContext): void {
  http
    .command("logs")
    .description("Show or search the requests to the sites")
    .argument("[service|stack...]", "Default: the project of this folder, or else all sites")
    .hook("preAction", () => context.endWithReader?.())
    .addOption(parsed("--since <time>", "Start at this time: 10m, 2d, or 2026-01-02T15:04:05Z"))
    .addOption(parsed("--until <time>", "Stop at this time"))
    .option("--status <status>", "Only these statuses, such as 404 or 4xx,5xx", gather)
    .option("--slower <duration>", "Only requests that took longer, such as 500ms")
    .option("--grep <pattern>", "Only lines that match this regular expression")
    .option("-i, --ignore-case", "--grep ignores case")
    .option("-F, --fixed-strings", "--grep takes plain text")
    .option("-n, --tail <lines>", "Only the last lines of each edge", "all")
    .option("--json", "Print each request as JSON")
    .action((names: readonly string[], options: RequestsOptions) => show(context, names, options));
}

async function show(
  context: CliContext,
  given: readonly string[],
  options: RequestsOptions,
): Promise<void> {
  await matcherOf(options);
  const { since, until, slower, grep, fixedStrings: fixed, ignoreCase, tail } = options;
  const last = tail === "all" ? undefined : tail;
  const fields = { since, until, slower, grep, fixed, "ignore-case": ignoreCase, last };
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(fields)) {
    if (value !== undefined) query.set(name, String(value));
  }
  for (const status of options.status ?? []) query.append("status", status);
  for (const name of given) query.append("name", await clusterName(context, name));
  const project = given.length === 0 ? await folderProject(context) : undefined;
  if (project !== undefined) query.set("name", project.name);

  const path = `${REQUEST_LOGS_PATH}?${query}` as const;
  const answer = await context.api().stream(path, { signal: context.signal });
  const prefixes = new Prefixes(context.screen);
  const isWhole = await printFound(context, answer, {
    meet: (segment) => prefixes.widenFor(placeOf(segment), ""),
    textOf(line, segment) {
      if (options.json === true) return jsonOf(line, segment);
      const prefix = `${prefixes.of(placeOf(segment), "")}${timeOf(line)} `;
      return withPrefix(prefix, line.text, context.screen);
    },
  });
  requireWhole(isWhole);
}

function placeOf({ service, host }: PlacedTask): string {
  return `${service === NO_SITE ? "(no site)" : service}@${host}`;
}

/** An edge notes the time in milliseconds. */
function timeOf({ time }: FoundLine): string {
  return time.replace(/\d{6}Z$/, "Z");
}

function jsonOf(line: FoundLine, { service, host: edge }: PlacedTask): string {
  const site = service !== NO_SITE && { service };
  return jsonLine({ time: timeOf(line), edge, ...site, ...parseRequest(line.text) });
}
