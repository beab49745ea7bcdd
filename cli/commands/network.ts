/** `skep network`: commands that the docker CLI lacks. */

import { Argument, type Command } from "commander";
import {
  INGRESS_ACCESS,
  INGRESS_LABEL,
  type IngressAccess,
  ingressAccessOf,
} from "../../shared/domain/network/ingress-access.ts";
import type { Finding } from "../api/api-types.ts";
import { readSwarm, setClusterLabel } from "../api/cluster-label.ts";
import { requirePeers } from "../api/node-versions.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { type OutputOptions, renderRows } from "../base/output.ts";
import { type CliContext, withOutput } from "../context/context.ts";

const COLUMNS = { Level: "", Subject: "WHAT", Message: "FINDING" };

export function registerNetwork(program: Command, context: CliContext): void {
  const network = program.command("network").description("Manage the cluster's networks");
  withOutput(
    network
      .command("doctor")
      .description("Say what is wrong with this machine's networks; exit code 1 if something is"),
    false,
  ).action((options: OutputOptions) => doctor(context, options));
  network
    .command("ingress")
    .description(
      "Print or set whether tasks on the ingress network reach all of each other's ports",
    )
    .addArgument(new Argument("[access]").choices(INGRESS_ACCESS))
    .action(async (wanted: IngressAccess | undefined) => {
      const value = wanted === "open" ? wanted : undefined;
      if (wanted !== undefined) await setClusterLabel(context, INGRESS_LABEL, value);
      context.write(`${wanted ?? ingressAccessOf((await readSwarm(context)).Spec)}\n`);
    });
  network
    .command("encryption")
    .description("Print or set whether new overlay networks are encrypted by default")
    .addArgument(new Argument("[state]").choices(["on", "off"]))
    .action((wanted: string | undefined) => encryption(context, wanted));
}

async function encryption(context: CliContext, wanted: string | undefined): Promise<void> {
  const { Version, Spec } = await readSwarm(context);
  // An older leader would store the setting, and encrypt nothing.
  await requirePeers(context);
  const stored = Spec.NetworkDefaults?.Encrypted === true ? "on" : "off";
  const changes = wanted !== undefined && wanted !== stored;
  if (changes) {
    const body = { ...Spec, NetworkDefaults: { Encrypted: wanted === "on" } };
    const query = { version: Version.Index };
    await context.api().call("/swarm/update", { method: "POST", query, body });
  }
  context.write(`${wanted ?? stored}\n`);
  if (changes) context.note("Networks that exist, such as ingress, stay as they are.\n");
}

async function doctor(context: CliContext, options: OutputOptions): Promise<void> {
  const findings = await context.api().call<readonly Finding[]>("/skep/v1/network/doctor");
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
