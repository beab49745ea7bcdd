/** What the metrics port needs of the machine: an address to listen on, and the guard's table. */

import { once } from "node:events";
import { isIPv6 } from "node:net";
import { networkInterfaces } from "node:os";
import { METRICS_PORT } from "../../../shared/domain/nodes/default-ports.ts";
import type { NodeAddress } from "../../../shared/features/monitoring/port-topic.ts";
import { createSocket } from "../../../shared/node/owned/dgram.ts";
import { parseIpAddress } from "../../../shared/util/ip.ts";
import type { NetCommands } from "../../network/kernel/commands/commands-driver.ts";
import { LiveNftTables } from "../../network/kernel/nft/live-tables.ts";
import { METRICS_TABLE, planMetricsGuard } from "./plan-guard.ts";

/** If a NAT has the node's address, it forwards to the address from which the machine reaches it. */
export async function localAddressFor(address: string): Promise<string> {
  const own = Object.values(networkInterfaces()).flatMap((all) => all ?? []);
  const parsed = parseIpAddress(address);
  if (address.startsWith("127.") || own.some((one) => parseIpAddress(one.address) === parsed))
    return address;
  // Connecting a UDP socket only looks up the route, and sends nothing.
  const socket = createSocket(isIPv6(address) ? "udp6" : "udp4");
  try {
    socket.connect(METRICS_PORT, address);
    await once(socket, "connect");
    return socket.address().address;
  } finally {
    socket.close();
  }
}

export class MetricsGuard {
  readonly #tables: LiveNftTables;
  #isAbsent = false;

  constructor(commands: Pick<NetCommands, "nft" | "rulesOf">) {
    this.#tables = new LiveNftTables(commands);
  }

  /** Also restores a table that another program has removed, and removes an earlier skepd's. */
  async ensure(nodes: readonly NodeAddress[], signal: AbortSignal): Promise<void> {
    const table = planMetricsGuard(nodes);
    const isWanted = table.chains.size > 0;
    if (!isWanted && this.#isAbsent) return;
    const rules = await this.#tables.commands.rulesOf(METRICS_TABLE, "through", signal);
    if (!rules.includes("drop")) this.#tables.forget();
    this.#isAbsent = false;
    if (isWanted || rules !== "") await this.#tables.write([table], signal);
    this.#isAbsent = !isWanted;
  }
}
