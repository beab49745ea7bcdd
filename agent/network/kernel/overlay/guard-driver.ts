/** Accepts VXLAN packets from other nodes only (plan-guard.ts). */
import { tunnelAddress } from "../../tunnel/tunnel-address.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import { GUARD_TABLE } from "../names.ts";
import { LiveNftTables } from "../nft/live-tables.ts";
import type { Topology } from "../topology.ts";
import { planGuard } from "./plan-guard.ts";
import type { OverlayPlan } from "./plan-overlay.ts";

export class Guard {
  readonly #host: LiveNftTables;
  /** This table is in the tunnels' namespace, and exists only while a network is encrypted. */
  readonly #tunnels: LiveNftTables;

  constructor(host: NetCommands, tunnels: NetCommands) {
    this.#host = new LiveNftTables(host);
    this.#tunnels = new LiveNftTables(tunnels);
  }

  async apply(
    overlays: readonly OverlayPlan[],
    topology: Topology,
    signal: AbortSignal,
  ): Promise<void> {
    const { peers } = topology;
    const plain = overlays.filter(({ encrypted }) => !encrypted);
    const nodes = peers.map(({ addr }) => addr);
    await this.#host.write([planGuard(plain, nodes)], signal);
    const secret = overlays.filter(({ encrypted }) => encrypted);
    const ends = peers.flatMap(({ keys }) => keys.map(({ key }) => tunnelAddress(key)));
    if (secret.length === 0) this.#tunnels.forget();
    else await this.#tunnels.write([planGuard(secret, ends)], signal);
  }

  async verify(overlays: readonly OverlayPlan[], signal: AbortSignal): Promise<void> {
    for (const encrypted of [false, true]) {
      if (!overlays.some((overlay) => overlay.encrypted === encrypted)) continue;
      const tables = encrypted ? this.#tunnels : this.#host;
      const rules = await tables.commands.rulesOf(GUARD_TABLE, "in", signal);
      if (!rules.includes("goto frames")) tables.forget();
    }
  }

  forget(): void {
    this.#host.forget();
    this.#tunnels.forget();
  }

  /** Removes the host's table. The tunnels' table disappears with their namespace. */
  async removeAll(signal: AbortSignal): Promise<void> {
    this.forget();
    await this.#host.write([planGuard([], [])], signal);
  }
}
