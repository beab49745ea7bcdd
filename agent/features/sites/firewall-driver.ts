/** Asks the host which of the edge's ports its firewall keeps closed. */
import { HTTP_PORT, HTTPS_PORT } from "../../../shared/features/sites/route.ts";
import type { KernelAccess } from "../../network/choose-network-driver.ts";
import { findCommand } from "../../network/installed-driver.ts";
import { enterProcess, NetCommands } from "../../network/kernel/commands/commands-driver.ts";
import { closedPorts } from "./firewall.ts";

/** Returns undefined if the rules can't be read. The doctor's other findings say why. */
export async function findClosedPorts(
  namespacePid: string | undefined,
  signal: AbortSignal,
): Promise<readonly number[] | undefined> {
  if (findCommand("nft") === undefined) return undefined;
  const commands = new NetCommands(enterProcess(namespacePid));
  const { code, stdout } = await commands.run("nft", ["--terse", "list", "ruleset"], signal);
  return code === 0 ? closedPorts(stdout, [HTTP_PORT, HTTPS_PORT]) : undefined;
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
    // A node without overlay networks may have no right to read the rules.
    if (closed === undefined && kernel === undefined) return [];
    if (closed === undefined) throw new Error("`nft list ruleset` has failed");
    openAt = closed.length === 0 ? changes : undefined;
    return closed;
  };
}
