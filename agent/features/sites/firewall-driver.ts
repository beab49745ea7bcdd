/** Asks the host which of the edge's ports its firewall keeps closed. */
import { HTTP_PORT, HTTPS_PORT } from "../../../shared/features/sites/route.ts";
import { findCommand } from "../../network/installed-driver.ts";
import { enterProcess, NetCommands } from "../../network/kernel/commands/commands-driver.ts";
import { closedPorts } from "./firewall.ts";

/** Returns none if the rules can't be read. The doctor's other findings say why. */
export async function findClosedPorts(
  namespacePid: string | undefined,
  signal: AbortSignal,
): Promise<readonly number[]> {
  if (findCommand("nft") === undefined) return [];
  const commands = new NetCommands(enterProcess(namespacePid));
  const { stdout } = await commands.run("nft", ["--terse", "list", "ruleset"], signal);
  return closedPorts(stdout, [HTTP_PORT, HTTPS_PORT]);
}
