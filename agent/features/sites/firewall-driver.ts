/** Asks the host which of the edge's ports its firewall keeps closed. */
import { HTTP_PORT, HTTPS_PORT } from "../../../shared/features/sites/route.ts";
import type { KernelAccess } from "../../network/choose-network-driver.ts";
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

/** Returns a reader that starts no process while the firewall is open and has not changed. */
export function closedPortsReader(
  kernel: KernelAccess | undefined,
  signal: AbortSignal,
): () => Promise<readonly number[]> {
  let openAt: number | undefined;
  return async () => {
    const changes = kernel?.firewallChanges();
    if (changes !== undefined && changes === openAt) return [];
    const closed = await findClosedPorts(kernel?.namespace.pid, signal);
    openAt = closed.length === 0 ? changes : undefined;
    return closed;
  };
}
