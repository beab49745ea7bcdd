/** `skep top` and `skep events`. */

import type { Command } from "commander";
import type { LineOf } from "../../shared/contract/lookup.ts";
import type { ApiEvent } from "../../shared/domain/api/api-types.ts";
import type { TopEntry } from "../../shared/domain/api/node-reports.ts";
import { escapedLine } from "../../shared/util/plain-text.ts";
import { formatBytes } from "../../shared/util/size.ts";
import type { OutputOptions, OutputRow } from "../base/output.ts";
import { expand, renderRows } from "../base/output.ts";
import { poll } from "../base/poll.ts";
import { parseCount, usageError } from "../base/units.ts";
import type { CliContext, ListOptions } from "../context/context.ts";
import { filtersQuery, parsed, withFilter, withOutput } from "../context/context.ts";

const COLUMNS = {
  Name: "NAME",
  Tasks: "TASKS",
  Node: "NODE",
  Cpu: "CPU %",
  Memory: "MEM USAGE / LIMIT",
  Network: "NET I/O",
  Io: "BLOCK I/O",
  Pids: "PIDS",
};

export function registerObserve(program: Command, context: CliContext): void {
  withOutput(program.command("top").description("Show live usage"), false)
    .argument("[by]", "service, task or node", "service")
    .option("--no-stream", "Show it once")
    .option("--interval <seconds>", "Refresh interval", "2")
    .action((by: string, options: OutputOptions & { stream: boolean; interval: string }) =>
      top(context, by, options),
    );
  withFilter(program.command("events").description("Show the cluster's events"))
    .addOption(parsed("--since <time>", "Include past events since this time"))
    .addOption(parsed("--until <time>", "Stop at that time"))
    .option("--json", "One JSON object a line")
    .option("--format <template>", "json, or a template like '{{.Type}} {{.Action}} {{.Actor.ID}}'")
    .action((options: ListOptions & { since?: string; until?: string }) =>
      events(context, options),
    );
}

async function top(
  context: CliContext,
  by: string,
  options: OutputOptions & { stream: boolean; interval: string },
): Promise<void> {
  if (by !== "service" && by !== "task" && by !== "node") {
    throw usageError("top", by, "service, task or node");
  }
  const pauseMs = parseCount(options.interval, "--interval", 1) * 1000;
  const stream = options.stream && options.json !== true && context.interactive;
  context.endWithReader?.();
  await poll(context, {
    everyMs: pauseMs,
    ask: async () => {
      const entries = await context.api().call("/skep/v1/top", { query: { by } });
      const text = renderRows(entries.map(topRow), COLUMNS, entries, options);
      if (stream) context.raw("\u001b[H\u001b[2J");
      context.write(text);
    },
    until: () => !stream,
  });
}

function topRow(entry: TopEntry): OutputRow {
  const limit = entry.MemoryLimitBytes ?? 0;
  return {
    Name: entry.Name,
    Tasks: entry.Tasks ?? "",
    Node: entry.Node ?? "",
    Cpu: `${((entry.Cpu * 100) / (entry.Cpus || 1)).toFixed(1)}%`,
    Memory: `${formatBytes(entry.MemoryBytes)}${limit > 0 ? ` / ${formatBytes(limit)}` : ""}`,
    Network: `${formatBytes(entry.NetworkRxBytes)} / ${formatBytes(entry.NetworkTxBytes)}`,
    Io: `${formatBytes(entry.IoReadBytes)} / ${formatBytes(entry.IoWriteBytes)}`,
    Pids: entry.Pids,
  };
}

async function events(
  context: CliContext,
  options: ListOptions & { since?: string; until?: string },
): Promise<void> {
  const filters = filtersQuery([...(options.filter ?? []), "scope=swarm"]);
  const stream = await context.api().stream("/events", {
    query: {
      filters,
      since: options.since,
      until: options.until,
    },
    signal: context.signal,
  });
  context.endWithReader?.();
  let rest = "";
  for await (const chunk of stream.setEncoding("utf8")) {
    const parts = (rest + String(chunk)).split("\n");
    rest = parts.pop() ?? "";
    for (const line of parts) {
      if (line.trim() !== "") context.write(shownEvent(line, options));
    }
  }
}

function shownEvent(line: string, options: OutputOptions): string {
  const { format } = options;
  if (options.json === true || format === "json") return `${line}\n`;
  const event = JSON.parse(line) as LineOf<"GET /events">;
  return format === undefined ? eventLine(event) : `${expand(format, event)}\n`;
}

function eventLine(event: ApiEvent): string {
  const attributes = Object.entries(event.Actor.Attributes ?? {})
    .map(([key, value]) => escapedLine(`${key}=${value}`))
    .join(", ");
  const when = new Date(event.timeNano / 1e6).toISOString();
  return `${when} ${event.Type} ${event.Action} ${escapedLine(event.Actor.ID)} (${attributes})\n`;
}
