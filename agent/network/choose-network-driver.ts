/** Chooses the node's network driver: the kernel's, the host's, or none. */
import { join } from "node:path";
import type { SkepdConfig } from "../config/config-schema.ts";
import type { Runtime } from "../runtime/runtime.ts";
import type { Dial } from "../sockets/dial/dial-driver.ts";
import { HostNetwork } from "./host/host-network-driver.ts";
import { KernelNetwork, type KernelNetworkOptions } from "./kernel/kernel-network-driver.ts";
import type { NameServerLink } from "./kernel/name-path-driver.ts";
import type { NodeNetwork } from "./network.ts";
import { type NetworkNamespace, networkNamespaceOf } from "./network-namespace-driver.ts";
import { NoNetwork } from "./no-network.ts";
import type { NetworkSupport } from "./support/support-driver.ts";

type Known = Omit<KernelNetworkOptions, "engine" | "runFolder" | "wireguard" | "onOwned">;

export interface NetworkChoice extends Known {
  readonly config: SkepdConfig;
  readonly runtime: Runtime;
  readonly support: Pick<NetworkSupport, "lacking">;
}

export interface ChosenNetwork {
  readonly network: NodeNetwork;
  /** Only the kernel's driver has this. */
  readonly kernel?: KernelAccess;
}

/** What a capability can ask of the kernel's driver. */
export interface KernelAccess
  extends Pick<KernelNetwork, "hints" | "lastPass" | "recheck" | "tryTunnels"> {
  /** The engine's network namespace, which has the bridges. */
  readonly namespace: NetworkNamespace;
  /** Connects to a task from that namespace. */
  readonly dial: Dial;
  /** Counts the changes that other programs have made to the host's firewall. */
  firewallChanges(): number;
  /**
   * Reports when this agent becomes the owner of the network host, and when it loses that. The
   * agent is no owner before the first state is applied.
   */
  onOwned(listener: (owned: boolean) => void): { close(): void };
  /** Resolves when containers' DNS queries go to that link. */
  leadQueries(link: NameServerLink): Promise<void>;
}

/** Call this before the node looks for its tasks. */
export async function chooseNetwork(choice: NetworkChoice): Promise<ChosenNetwork> {
  const { runtime, logger, model, clock } = choice;
  const { nodeAddr } = choice.own;
  if (runtime.name === "process") {
    return { network: new HostNetwork({ nodeAddr, model, clock, logger }) };
  }
  if (runtime.name !== "docker") return { network: new NoNetwork(undefined) };
  const lacking = await choice.support.lacking();
  if (lacking !== undefined) return { network: new NoNetwork(lacking) };
  return kernelNetwork(choice);
}

async function kernelNetwork(choice: NetworkChoice): Promise<ChosenNetwork> {
  const { config } = choice;
  const listeners = new Set<(owned: boolean) => void>();
  const network = new KernelNetwork({
    ...choice,
    runFolder: config.execRoot,
    engine: config.engine,
    onOwned: (owned) => {
      for (const listener of listeners) listener(owned);
    },
    wireguard: {
      folder: join(config.dataRoot, "swarm", "certificates"),
      port: Number(config.wireguardPort),
      keyPeriodMs: config.wireguardKeyPeriod,
    },
  });
  await network.open();
  const kernel: KernelAccess = {
    namespace: networkNamespaceOf(config.engine),
    dial: network.dial,
    firewallChanges: () => network.firewallChanges,
    hints: network.hints,
    lastPass: network.lastPass,
    recheck: () => network.recheck(),
    tryTunnels: (trial, lifeMs, signal) => network.tryTunnels(trial, lifeMs, signal),
    onOwned(listener) {
      listeners.add(listener);
      return { close: () => void listeners.delete(listener) };
    },
    leadQueries: (link) => network.leadQueries(link),
  };
  return { network, kernel };
}
