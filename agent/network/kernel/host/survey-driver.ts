/** Combines the network model with this host's facts into the topology that a pass applies. */
import type { JoinedNode } from "../../../membership/lifecycle.ts";
import type { LeftOut } from "../../parse-rows.ts";
import type { NetCommands } from "../commands/commands-driver.ts";
import { withIngressIpv6 } from "../mesh/ingress-ipv6.ts";
import type { Underlay } from "../overlay/plan-overlay.ts";
import type { Topology } from "../topology.ts";
import { networkLeftOut } from "../troubles.ts";
import { type HostFacts, hostFacts } from "./host-facts-driver.ts";
import { blockedBy } from "./host-routes.ts";
import { leaveOut } from "./leave-out.ts";

export interface HostSurveyOptions {
  readonly commands: NetCommands;
  readonly networkHost: string;
  /** Each survey reads this again, since the address may change. */
  readonly own: Pick<JoinedNode, "nodeAddr" | "isAddressGone">;
  readonly managers: () => readonly string[];
}

export interface Survey {
  readonly topology: Topology;
  readonly facts: HostFacts;
  /** The networks that would cut this host off, by id. The topology still lists them. */
  readonly blocked: ReadonlyMap<string, LeftOut>;
  /** Lists the nodes and tasks whose addresses would break this host. `topology` omits them. */
  readonly leftOut: readonly LeftOut[];
}

export class HostSurvey {
  readonly #options: HostSurveyOptions;
  #facts: HostFacts | undefined;
  #underlay: Underlay | undefined;

  constructor(options: HostSurveyOptions) {
    this.#options = options;
  }

  /** Makes the next survey read the host's devices and routes again. */
  forgetFacts(): void {
    this.#facts = undefined;
  }

  async survey(given: Topology, signal: AbortSignal): Promise<Survey> {
    const { commands, networkHost, own, managers } = this.#options;
    this.#facts ??= await hostFacts(commands, networkHost, own.nodeAddr, managers(), signal);
    // Devices stay as they are while the address is away, so that its return disturbs nothing.
    if (this.#facts.underlay.address !== "" || this.#underlay?.address !== own.nodeAddr) {
      this.#underlay = this.#facts.underlay;
    }
    const facts = { ...this.#facts, underlay: this.#underlay };
    const blocked = new Map<string, LeftOut>(
      given.networks.flatMap((network) => {
        const why = blockedBy(network, facts.ways);
        if (why === undefined) return [];
        return [[network.networkId, { ...networkLeftOut(network, why), isSubnetTaken: true }]];
      }),
    );
    const networks = given.networks.filter(({ networkId }) => !blocked.has(networkId));
    const host = { ...facts, networkHost, isCutOff: own.isAddressGone === true };
    const { topology, leftOut } = leaveOut({ ...given, networks }, host);
    const usable = { ...topology, networks: given.networks };
    const all = facts.underlay.ipv6 ? withIngressIpv6(usable) : usable;
    return { topology: all, facts, blocked, leftOut };
  }
}
