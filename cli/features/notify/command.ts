/** `skep notify` manages the webhooks that hear of the cluster's problems. */

import { type Command, Option } from "commander";
import { SEVERITIES, type Severity } from "../../../shared/domain/verdict/problem.ts";
import { MESSAGE_FORMATS, type MessageFormat } from "../../../shared/features/notify/message.ts";
import {
  RECEIVERS_PATH,
  type ReceiverReport,
  type ReceiverSettings,
  type TestReport,
} from "../../../shared/features/notify/receiver-report.ts";
import { FileTooLarge, readInputFile } from "../../../shared/node/input-file.ts";
import { sh } from "../../../shared/util/command-line.ts";
import { formatAge } from "../../../shared/util/duration.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import { CliError, EXIT } from "../../base/exit.ts";
import { factLines, type OutputOptions, type OutputRow, renderRows } from "../../base/output.ts";
import { formatAgo } from "../../base/units.ts";
import { type CliContext, withOutput } from "../../context/context.ts";

interface AddOptions {
  readonly urlFile?: string;
  readonly name?: string;
  readonly format?: MessageFormat;
  readonly severity?: Severity;
  readonly deploys?: boolean;
  readonly logs?: boolean;
  readonly ca?: string;
  readonly heartbeat?: boolean;
  readonly json?: boolean;
}

const COLUMNS = {
  Name: "NAME",
  Format: "FORMAT",
  Sends: "SENDS",
  Waiting: "WAITING",
  Last: "LAST MESSAGE",
};

export function registerNotify(program: Command, context: CliContext): void {
  const notify = program
    .command("notify")
    .description("Send problems and their ends to ntfy, Slack, Discord or any webhook");
  notify
    .command("add")
    .description("Add a receiver. Its URL is never shown again")
    .argument("[url]", "The webhook; - reads standard input, which keeps it out of the history")
    .option("--url-file <file>", "Read the URL from a file")
    .option("--name <name>", "Its name in lists, logs and metrics (default: after the format)")
    .addOption(
      choice(
        "--format <format>",
        "The messages' form (default: guessed from the URL)",
        MESSAGE_FORMATS,
      ),
    )
    .addOption(
      choice("--severity <severity>", "The least severity to send (default: warning)", SEVERITIES),
    )
    .option("--deploys", "Also send each new version of a stack or a service")
    .option("--logs", "Include log lines and health checks' output, which may hold secrets")
    .addOption(
      new Option(
        "--heartbeat",
        "Send no messages, but call the URL each minute while the cluster works, as healthchecks.io and Uptime Kuma expect",
      ).conflicts(["format", "severity", "deploys", "logs"]),
    )
    .option("--ca <file>", "The root certificate of a receiver with a private CA")
    .option("--json", "Print the name and the signing secret as JSON")
    .action((url: string | undefined, options: AddOptions) => add(context, url, options));
  withOutput(notify.command("ls").alias("list"))
    .description("List receivers, with how their last message went")
    .action(async (options: OutputOptions) => {
      const receivers = await context.api().call(RECEIVERS_PATH);
      const rows = receivers.map((receiver) => rowOf(receiver, context.now()));
      context.write(renderRows(rows, COLUMNS, receivers, options));
    });
  notify
    .command("rm")
    .alias("remove")
    .description("Remove receivers")
    .argument("<receiver...>")
    .action(async (names: readonly string[]) => {
      for (const name of names) {
        await context.api().call(pathOf(name), { method: "DELETE" });
        context.write(`${name}\n`);
      }
    });
  notify
    .command("test")
    .description("Send a test message, and show what the receiver answers")
    .argument("[receiver...]", "Default: all receivers")
    .option("--json", "Print the results as JSON")
    .action((names: readonly string[], options: OutputOptions) => test(context, names, options));
}

/** Takes `Slack` for `slack`. */
function choice(flags: string, help: string, values: readonly string[]): Option {
  const option = new Option(flags, help).choices(values);
  const { parseArg } = option;
  return option.argParser((text) => parseArg?.(text.toLowerCase(), undefined));
}

/** A URL in a request's path could end up in a log. */
function pathOf(name: string): `${typeof RECEIVERS_PATH}/${string}` {
  if (!name.includes("/") && name !== "") return `${RECEIVERS_PATH}/${encodeURIComponent(name)}`;
  throw new CliError(EXIT.usage, "expected a receiver's name. `skep notify ls` lists the names");
}

async function add(
  context: CliContext,
  url: string | undefined,
  options: AddOptions,
): Promise<void> {
  const { urlFile, name, format, severity, deploys, logs, ca, heartbeat } = options;
  if ((url === undefined) === (urlFile === undefined)) {
    const example = "skep notify add https://ntfy.sh/TOPIC";
    throw new CliError(EXIT.usage, `expected either a URL or --url-file, like: ${example}`);
  }
  const body: ReceiverSettings = {
    URL: url === undefined || url === "-" ? readText("--url-file", urlFile ?? "-") : url,
    ...(name !== undefined && { Name: name }),
    ...(format !== undefined && { Format: format }),
    ...(severity !== undefined && { Severity: severity }),
    ...(ca !== undefined && { CA: readText("--ca", ca) }),
    ...(heartbeat === true && { Heartbeat: true }),
    Deploys: deploys === true,
    Logs: logs === true,
  };
  const added = await context.api().call(RECEIVERS_PATH, { method: "POST", body });
  if (options.json === true) {
    context.write(`${JSON.stringify(added)}\n`);
    return;
  }
  context.write(
    factLines(16, [
      ["Name", added.Name],
      ["Format", added.Format],
      ["Signing secret", added.Secret],
    ]),
  );
  if (added.Secret !== undefined) context.note("The signing secret is shown only this once.\n");
  context.note(`To send a test message: ${sh`skep notify test ${added.Name}`}\n`);
}

/** The error leaves out the file's name, which may be a URL in the wrong place. */
function readText(flag: string, file: string): string {
  try {
    return readInputFile(file).toString();
  } catch (error) {
    const { code }: NodeJS.ErrnoException = Object(error);
    const other = error instanceof FileTooLarge ? FileTooLarge.WHY : code;
    const reason = code === "ENOENT" ? "it does not exist" : other;
    throw new CliError(EXIT.usage, `${flag}: cannot read the file: ${reason}`);
  }
}

function rowOf(receiver: ReceiverReport, now: number): OutputRow {
  const { Name, Format, Severity, Deploys, Logs, Waiting } = receiver;
  const problems = Severity === "critical" ? "critical problems" : "problems";
  const news = [problems, ...(Logs ? ["logs"] : []), ...(Deploys ? ["deploys"] : [])].join(", ");
  const Sends = Format === "heartbeat" ? "a call each minute" : news;
  return { ID: Name, Name, Format, Sends, Waiting, Last: lastOf(receiver, now) };
}

function lastOf(receiver: ReceiverReport, now: number): string {
  const { LastSuccessAt: sent, LastFailureAt: failed, LastFailure, NextTryAt: next } = receiver;
  if (failed === undefined || (sent !== undefined && Date.parse(sent) >= Date.parse(failed))) {
    return sent === undefined ? "none yet" : `delivered ${formatAgo(sent, now)}`;
  }
  const failure = `failed ${formatAgo(failed, now)}: ${LastFailure}`;
  if (next === undefined) return failure;
  const pauseMs = Date.parse(next) - now;
  return `${failure}; ${pauseMs < 1_000 ? "trying again" : `next try in ${formatAge(pauseMs)}`}`;
}

async function test(
  context: CliContext,
  given: readonly string[],
  options: OutputOptions,
): Promise<void> {
  const api = context.api();
  const names = given.length > 0 ? given : (await api.call(RECEIVERS_PATH)).map(({ Name }) => Name);
  if (names.length === 0) {
    const example = "skep notify add URL";
    throw new CliError(EXIT.notFound, `the cluster has no receiver. Add one: ${example}`);
  }
  const reports = await Promise.all(
    names.map(pathOf).map((path) => api.call(`${path}/test`, { method: "POST" })),
  );
  context.write(
    options.json ? `${JSON.stringify(reports, null, 2)}\n` : reports.map(textOf).join(""),
  );
  const failed = reports.filter(({ Delivered }) => !Delivered).map(({ Name }) => Name);
  if (failed.length === 0) return;
  const remedy = "To correct a URL, remove the receiver and add it again";
  throw new CliError(EXIT.failed, `the test did not reach ${failed.join(", ")}. ${remedy}`);
}

function textOf({ Name, Delivered, Result, Answer, DurationMs }: TestReport): string {
  const verdict = Delivered ? `delivered in ${DurationMs} ms` : "failed";
  return `${Name}: ${verdict}: ${Result}\n${Answer === "" ? "" : `  ${plainLine(Answer)}\n`}`;
}
