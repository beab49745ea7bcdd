/** Finds out which overlay networks this machine can have, before it is in a cluster. */
import type { OverlayAbility } from "../../../shared/domain/network/public-links.ts";
import { NEVER } from "../../../shared/node/abort-with.ts";
import { enterProcess, NetCommands } from "../kernel/commands/commands-driver.ts";
import { networkNamespaceOf } from "../network-namespace-driver.ts";
import { tunnelAbility } from "../tunnel/ability-driver.ts";
import type { NetworkSupport } from "./support-driver.ts";

/** @param engine the address of the node's container engine */
export async function findOverlayAbility(
  engine: string,
  support: Pick<NetworkSupport, "lacking">,
): Promise<OverlayAbility> {
  if ((await support.lacking()) !== undefined) return { kind: "none" };
  const commands = new NetCommands(enterProcess(networkNamespaceOf(engine).pid));
  const tunnels = await tunnelAbility(commands, NEVER);
  return tunnels.kind === "none" ? { kind: "plain", why: tunnels.why } : { kind: "encrypted" };
}
