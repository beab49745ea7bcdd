/** `skep audit` lists who did what. */
import { type Command, Option } from "commander";
import { AUDIT_PATH, type AuditEntry } from "../../../shared/features/audit/api.ts";
import { detailsOf, headlineOf } from "../../../shared/features/audit/words.ts";
import { formatDuration, parseDurationWithDays } from "../../../shared/util/duration.ts";
import { DAY_MS } from "../../../shared/util/time-units.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { type OutputOptions, type OutputRow, renderRows } from "../../base/output.ts";
import { parseCount, parseInstant, usageError } from "../../base/units.ts";
import { type CliContext, parsed, withOutput } from "../../context/context.ts";

interface AuditOptions extends OutputOptions {
  readonly stack?: string;
  readonly who?: string;
  readonly since?: string;
  readonly until?: string;
  readonly refused?: boolean;
  readonly last?: number;
  readonly keep?: string;
}

const COLUMNS = { Time: "TIME", Who: "WHO", From: "FROM", What: "WHAT" };
const FILTERS = ["stack", "who", "since", "until", "refused", "last"];

export function registerAudit(program: Command, context: CliContext): void {
  withOutput(program.command("audit"), false)
    .description("List who changed what, who entered a task, and who was refused")
    .option("--stack <stack>", "Only what concerns this stack")
    .option("--who <name>", "Only this login's records")
    .addOption(parsed("--since <time>", "From this time on, like 2h or 2026-05-01", parseInstant))
    .addOption(parsed("--until <time>", "Up to this time", parseInstant))
    .option("--refused", "Only refusals")
    .addOption(
      parsed("-n, --last <n>", "So many of the newest records (default: 100)", (text, flag) =>
        parseCount(text, flag, 1),
      ),
    )
    .addOption(
      new Option(
        "--keep <duration>",
        "Turn the audit on, and keep records that long, like 90d",
      ).conflicts(FILTERS),
    )
    .action((options: AuditOptions) =>
      options.keep === undefined ? list(context, options) : keep(context, options.keep),
    );
}

async function keep(context: CliContext, text: string): Promise<void> {
  const ms = parseDurationWithDays(text) ?? 0;
  if (ms < DAY_MS || ms > 3_660 * DAY_MS) throw usageError("--keep", text, "1d to 3660d");
  const body = { KeepSeconds: Math.round(ms / 1_000) };
  await context.api().call(AUDIT_PATH, { method: "POST", body });
  context.write(`The audit keeps its records for ${formatDuration(ms)}.\n`);
}

async function list(context: CliContext, options: AuditOptions): Promise<void> {
  const { stack, who, since, until, refused, last: limit } = options;
  const query = { stack, who, since, until, refused, limit };
  const { KeepSeconds, Records, Older } = await context.api().call(AUDIT_PATH, { query });
  if (KeepSeconds === undefined) {
    const turnOn = "skep audit --keep 90d";
    throw new CliError(EXIT.failed, `the audit is off. To turn it on: ${turnOn}`);
  }
  const isTable = (options.format ?? "table") === "table";
  const rows = Records.flatMap((entry) => (isTable ? linesOf(entry) : [rowOf(entry)]));
  context.write(renderRows(rows, COLUMNS, Records, options));
  if (Older > 0) context.note(`${Older} older records match too. --last shows more.\n`);
}

function rowOf(entry: AuditEntry): OutputRow {
  return { ...entry, What: [headlineOf(entry), ...detailsOf(entry)].join("; ") };
}

function linesOf(entry: AuditEntry): readonly OutputRow[] {
  const Time = entry.Time.replace(/\.\d+/, "");
  const details = detailsOf(entry).map((line) => ({ What: `  ${line}` }));
  return [{ ...entry, Time, What: headlineOf(entry) }, ...details];
}
