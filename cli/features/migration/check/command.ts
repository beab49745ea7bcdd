/** `skep migrate check` */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import type { Command } from "commander";
import { hostNetworks } from "../../../../shared/node/host-networks.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import { type CliContext, say } from "../../../context/context.ts";
import { type EngineOption, engineFrom, withEngine } from "../engine-option.ts";
import { type ConnectedNode, connectNodes } from "../nodes-driver.ts";
import { readSwarmAndFiles } from "../swarm/read-all-driver.ts";
import { reportOf } from "./report.ts";
import { reportText } from "./report-text.ts";

export function registerCheck(migrate: Command, context: CliContext): void {
  withEngine(migrate.command("check"))
    .description("Say what would move, how, and with which gaps. It only reads")
    .option("--json", "Print the report as JSON")
    .action(async (options: EngineOption & { readonly json?: boolean }) => {
      const skepNodes = await skepNodesOf(context);
      const { swarm, hidden } = await readSwarmAndFiles(
        engineFrom(options),
        (node) => skepNodes.find(({ swarmId }) => swarmId === node.ID)?.engine,
      );
      const folders = [...(process.env["PATH"] ?? "").split(delimiter), "/usr/bin"];
      const lacksWg = !folders.some((folder) => existsSync(join(folder, "wg")));
      const report = reportOf({ swarm, hidden, skepNodes, hostSubnets: hostNetworks(), lacksWg });
      say(context, reportText(report), options.json && report);
    });
}

/** The check runs before Skep does, so no skepd and no cluster are ordinary answers. */
async function skepNodesOf(context: CliContext): Promise<readonly ConnectedNode[]> {
  const skep = context.api();
  try {
    return await connectNodes(skep);
  } catch (error) {
    if (error instanceof CliError && error.exitCode !== EXIT.interrupted) return [];
    throw error;
  }
}
