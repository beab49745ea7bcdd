/**
 * Accepts VXLAN packets from other nodes only (plan-guard.ts). The same transaction gives a node
 * its conntrack zone (plan-entry-zones.ts), so that its connections never begin in another.
 */
import { tunnelAddress } from "../../tunnel/tunnel-address.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import { NO_ZONES, planEntryZones } from "../mesh/plan-entry-zones.ts";
import { GUARD_TABLE, ZONES_TABLE } from "../names.ts";
import { LiveNftTables } from "../nft/live-tables.ts";
import type { Topology } from "../topology.ts";
import { planGuard } from "./plan-guard.ts";
import type { OverlayPlan } from "./plan-overlay.ts";

export class Guard {
  readonly #host: LiveNftTables;
  /** This table is in the tunnels' namespace, and exists only while a network is encrypted. */
  readonly #tunnels: LiveNftTables;
  readonly #networkHost: string;

  constructor(host: NetCommands, tunnels: NetCommands, networkHost: string) {
    this.#networkHost = networkHost;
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
    const zones = planEntryZones(overlays, topology, this.#networkHost);
    await this.#host.write([planGuard(plain, nodes), zones], signal);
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
    if (!overlays.some((overlay) => overlay.ingress)) return;
    const entering = await this.#host.commands.rulesOf(ZONES_TABLE, "entering", signal);
    if (!entering.includes("@zones")) this.#host.forget();
  }

  forget(): void {
    this.#host.forget();
    this.#tunnels.forget();
  }

  /** Removes the host's tables. The tunnels' table disappears with their namespace. */
  async removeAll(signal: AbortSignal): Promise<void> {
    this.forget();
    await this.#host.write([planGuard([], []), NO_ZONES], signal);
  }
}
