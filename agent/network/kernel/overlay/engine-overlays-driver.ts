/** Keeps the engine's networks in step with the overlays. It asks the engine only about changes. */
import { EngineError } from "../../../engine/client-driver.ts";
import type { LeftOut } from "../../parse-rows.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import { type HostFacts, keepRouters } from "../host/host-facts-driver.ts";
import { isIpv6 } from "../topology.ts";
import { keptFault, networkLeftOut } from "../troubles.ts";
import type { EngineNetworks } from "./engine-networks-driver.ts";
import type { OverlayPlan } from "./plan-overlay.ts";

export interface EngineOverlaysOptions {
  readonly engines: EngineNetworks;
  readonly commands: NetCommands;
  /** Called when the engine has made a network, whose bridge has no forwarding entries yet. */
  readonly onMade: (overlayId: string) => void;
}

export class EngineOverlays {
  readonly #options: EngineOverlaysOptions;
  /** Holds, by overlay, the settings for which the engine's network was last ensured. */
  readonly #ensured = new Map<string, string>();
  /** Holds each kept overlay, with the fault of its bridge if it has one. */
  readonly #kept = new Map<string, LeftOut | undefined>();

  constructor(options: EngineOverlaysOptions) {
    this.#options = options;
  }

  /** True if the overlay's engine network differs from the plan, but stays because it is in use. */
  isKept(overlayId: string): boolean {
    return this.#kept.has(overlayId);
  }

  get leftOut(): readonly LeftOut[] {
    return [...this.#kept.values()].filter((fault) => fault !== undefined);
  }

  /** Makes the next `ensure` ask the engine about every overlay. */
  forget(): void {
    this.#ensured.clear();
  }

  /**
   * Returns the networks that the engine refuses, by id, or "away" if the engine does not answer.
   *
   * @param hasNew true if an overlay is not in force yet. Only then is an absent engine an error,
   *   because overlays that exist work without it.
   */
  async ensure(
    wanted: readonly OverlayPlan[],
    { facts, hasNew }: { readonly facts: HostFacts; readonly hasNew: boolean },
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, LeftOut> | "away"> {
    const { engines, commands, onMade } = this.#options;
    const refused = new Map<string, LeftOut>();
    for (const id of this.#kept.keys()) {
      if (!wanted.some((plan) => plan.id === id)) this.#kept.set(id, undefined);
    }
    for (const plan of wanted) {
      if (this.#ensured.get(plan.id) === settingsOf(plan) || refused.has(plan.networkId)) continue;
      // This must come before the engine makes the kernel forward IPv6.
      if (plan.subnets.some(({ subnet }) => isIpv6(subnet))) {
        await keepRouters(commands, facts, signal);
      }
      try {
        const ensured = await engines.ensure(plan, signal);
        if (ensured.kind === "refused") {
          refused.set(plan.networkId, networkLeftOut(plan, ensured.reason));
          continue;
        }
        if (ensured.kind === "made") onMade(plan.id);
        if (ensured.kind === "kept") this.#kept.set(plan.id, keptFault(plan, ensured.subnets));
        else this.#kept.delete(plan.id);
      } catch (error) {
        if (error instanceof EngineError || hasNew || signal.aborted) throw error;
        return "away";
      }
      this.#ensured.set(plan.id, settingsOf(plan));
    }
    return refused;
  }

  /** True if the engine answers, and has exactly the networks that were ensured. */
  async isUnchanged(signal: AbortSignal): Promise<boolean> {
    // A network that was kept is made again when its last container has gone.
    if ([...this.#ensured.keys()].some((id) => this.#kept.has(id))) return false;
    // The full check that follows a failure reports it.
    const made = await this.#options.engines.list(signal).catch(() => undefined);
    const isEnsured = ({ overlayId }: { overlayId: string }): boolean =>
      this.#ensured.has(overlayId);
    return made?.length === this.#ensured.size && made.every(isEnsured);
  }

  /** True if an overlay that was ensured is not among the wanted ones. */
  hasOthersThan(wantedIds: ReadonlySet<string>): boolean {
    return [...this.#ensured.keys()].some((id) => !wantedIds.has(id));
  }

  /** Removes the engine's networks of other overlays, unless containers still use them. */
  async removeOthersThan(
    wantedIds: ReadonlySet<string>,
    onRemoved: () => void,
    signal: AbortSignal,
  ): Promise<void> {
    const { engines } = this.#options;
    for (const made of await engines.list(signal)) {
      if (wantedIds.has(made.overlayId) || !(await engines.remove(made, signal))) continue;
      this.#ensured.delete(made.overlayId);
      this.#kept.delete(made.overlayId);
      onRemoved();
    }
  }
}

function settingsOf({ subnets, mtu, internal }: OverlayPlan): string {
  return JSON.stringify([subnets, mtu, internal]);
}
