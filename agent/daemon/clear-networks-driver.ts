/**
 * Removes the cluster's networks from a machine whose agents ended without leaving their cluster.
 */

import { findCommand } from "../../shared/node/programs/find.ts";
import { sleep } from "../../shared/node/sleep.ts";
import type { Clock } from "../../shared/util/clock.ts";
import type { Logger } from "../../shared/util/logger.ts";
import { endNameServers } from "../name-server/process-driver.ts";
import { enterProcess, NetCommands } from "../network/kernel/commands/commands-driver.ts";
import { HostPlane } from "../network/kernel/host/host-plane-driver.ts";
import { Ownership } from "../network/kernel/host/owner-driver.ts";
import { EngineNetworks } from "../network/kernel/overlay/engine-networks-driver.ts";
import { namespaceInode, networkNamespaceOf } from "../network/network-namespace-driver.ts";
import { removeSharedKeys } from "../network/tunnel/key-store-driver.ts";
import { TunnelSpace } from "../network/tunnel/space-driver.ts";
import { Tunnel } from "../network/tunnel/tunnel-driver.ts";

/** This is long enough to get a free lock on a busy machine. */
const OWN_BOUND_MS = 2_000;

export interface ClearOptions {
  readonly engine: string;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Leaves alone networks that a running agent keeps or that containers use. */
export async function clearNetworks(options: ClearOptions, signal: AbortSignal): Promise<void> {
  const { engine, clock, logger } = options;
  const tools = ["ip", "bridge", "nft", "nsenter", "flock"];
  if (process.getuid?.() !== 0 || tools.some((tool) => findCommand(tool) === undefined)) return;
  const networkHost = networkNamespaceOf(engine);
  const owned = new AbortController();
  const owner = new Ownership({
    networkHost: networkHost.id,
    clock,
    logger,
    onOwned: () => owned.abort(),
    onLost: () => {},
  });
  try {
    await sleep(clock, OWN_BOUND_MS, owned.signal);
    if (!owner.owned) return;
    await endNameServers(namespaceInode(networkHost.pid ?? "self"));
    const commands = new NetCommands(enterProcess(networkHost.pid));
    const portsOf = async (): Promise<readonly string[]> => [];
    const tunnels = new TunnelSpace(networkHost.id, commands);
    const host = new HostPlane({ commands, networkHost: networkHost.id, tunnels, portsOf, logger });
    await host.removeAll(signal);
    await new Tunnel(tunnels, commands, clock).removeAll(signal);
    await removeSharedKeys(networkHost.id);
    const networks = new EngineNetworks(engine, commands, logger);
    try {
      for (const made of await networks.list(signal)) await networks.remove(made, signal);
    } finally {
      networks.close();
    }
  } finally {
    owner.leave();
  }
}
