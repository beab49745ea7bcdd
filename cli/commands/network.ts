/** `skep network`: commands that the docker CLI lacks. */
import type { Command } from "commander";
import { CliError, EXIT } from "../base/exit.ts";
import { type OutputOptions, renderRows } from "../base/output.ts";
import { type CliContext, withOutput } from "../context/context.ts";

const COLUMNS = { Level: "", Subject: "WHAT", Message: "FINDING" };

export function registerNetwork(program: Command, context: CliContext): void {
  const network = program.command("network").description("Check the cluster's networks");
  withOutput(
    network
      .command("doctor")
      .description("Say what is wrong with this machine's networks; exit code 1 if something is"),
    false,
  ).action((options: OutputOptions) => doctor(context, options));
}

async function doctor(context: CliContext, options: OutputOptions): Promise<void> {
  const findings = await context.api().call("/skep/v1/network/doctor");
  const rows = findings.map(({ level, subject, message }) => ({
    Level: level,
    Subject: subject,
    Message: message,
  }));
  context.write(renderRows(rows, COLUMNS, findings, options));
  const problems = findings.filter(({ level }) => level === "problem").length;
  if (problems > 0)
    throw new CliError(EXIT.failed, `${problems} of ${findings.length} findings are problems`);
}
