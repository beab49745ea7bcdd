/** `skep trace`. */
import type { Command } from "commander";
import {
  HOPS,
  SPAN_STATUS,
  type Span,
  type TraceReport,
} from "../../shared/domain/api/trace-report.ts";
import { formatLatency } from "../../shared/util/duration.ts";
import { escapedTexts, type OutputOptions, renderObject, table } from "../base/output.ts";
import type { CliContext } from "../context/context.ts";

const BAR_WIDTH = 24;
const MEANINGS: Readonly<Record<string, string>> = HOPS;
const OUTCOMES: Readonly<Record<number, string>> = {
  [SPAN_STATUS.ok]: "running after",
  [SPAN_STATUS.error]: "ended without running after",
  [SPAN_STATUS.unset]: "not running yet after",
};

export function registerTrace(program: Command, context: CliContext): void {
  program
    .command("trace")
    .description("Show where the time went between a task's creation and its start")
    .argument("<task>", "SERVICE.SLOT, a task's id, or a service for its newest task")
    .option("--json", "Print OpenTelemetry's OTLP/JSON")
    .action(async (name: string, options: OutputOptions) => {
      const path = `/skep/v1/trace/${encodeURIComponent(name)}` as const;
      const trace = await context.api().call(path, { signal: context.signal });
      context.write(renderObject(trace, options, () => traceText(escapedTexts(trace))));
    });
}

/** A heading, and a line with a bar for each hop. */
export function traceText({ resourceSpans: [{ resource, scopeSpans }] }: TraceReport): string {
  const [whole, ...hops] = scopeSpans[0].spans;
  const about = new Map(resource.attributes.map(({ key, value }) => [key, value.stringValue]));
  const totalMs = lengthOf(whole);
  const cells = (ms: number): number => Math.round((BAR_WIDTH * ms) / Math.max(1, totalMs));
  const rows = hops.map((hop) => {
    const fromMs = msBetween(whole.startTimeUnixNano, hop.startTimeUnixNano);
    const [from, to] = [cells(fromMs), cells(fromMs + lengthOf(hop))];
    return {
      hop: hop.name,
      took: formatLatency(lengthOf(hop)).padStart(8),
      bar: " ".repeat(from) + ("█".repeat(to - from) || "▏"),
      what: hop.status.message ?? MEANINGS[hop.name],
    };
  });
  const where = about.has("host.name") ? ` on ${about.get("host.name")}` : "";
  const outcome = `${OUTCOMES[whole.status.code]} ${formatLatency(totalMs)}`;
  const columns = { hop: "HOP", took: "TOOK".padStart(8), bar: "", what: "" };
  return `${about.get("container.name")}${where}: ${outcome}\n\n${table(rows, columns)}`;
}

const msBetween = (from: string, to: string): number => Number(BigInt(to) - BigInt(from)) / 1e6;
const lengthOf = (span: Span): number => msBetween(span.startTimeUnixNano, span.endTimeUnixNano);
