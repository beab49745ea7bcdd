/** `skep network`: commands that the docker CLI lacks. */
import { Argument, type Command } from "commander";
import { releasesWith, runsVersion } from "../../shared/domain/feature-level.ts";
import { DEFAULT_ENCRYPTION_LEVEL } from "../../shared/domain/network/encrypted.ts";
import {
  INGRESS_ACCESS,
  INGRESS_LABEL,
  type IngressAccess,
  ingressAccessOf,
} from "../../shared/domain/network/ingress-access.ts";
import type { ApiNode, Finding } from "../api/api-types.ts";
import { readSwarm, setClusterLabel } from "../api/cluster-label.ts";
import { managerWithoutEncryption } from "../api/node-calls.ts";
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
  const old = managerWithoutEncryption(await context.api().call<readonly ApiNode[]>("/nodes"));
  if (wanted === "on" && old !== undefined) {
    const needs = `this needs ${releasesWith(DEFAULT_ENCRYPTION_LEVEL)} on every manager`;
    const has = `${old.Description?.Hostname ?? old.ID} ${runsVersion(old.SkepVersion)}`;
    throw new CliError(EXIT.failed, `${needs}, and ${has}. Run \`skep upgrade\` first`);
  }
  const stored = Spec.NetworkDefaults?.Encrypted === true ? "on" : "off";
  const changes = wanted !== undefined && wanted !== stored;
  if (changes) {
    const body = { ...Spec, NetworkDefaults: { Encrypted: wanted === "on" } };
    const query = { version: Version.Index };
    await context.api().call("/swarm/update", { method: "POST", query, body });
  }
  context.write(`${old === undefined ? (wanted ?? stored) : "off"}\n`);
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
