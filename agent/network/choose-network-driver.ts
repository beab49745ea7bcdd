/** Chooses the node's network driver: the kernel's, the host's, or none. */
import { join } from "node:path";
import type { SkepdConfig } from "../config/config-schema.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { HostNetwork } from "./host/host-network-driver.ts";
import { KernelNetwork, type KernelNetworkOptions } from "./kernel/kernel-network-driver.ts";
import { type NamedNetwork, withNames } from "./names/with-names-driver.ts";
import type { NodeNetwork } from "./network.ts";
import { networkNamespaceOf } from "./network-namespace-driver.ts";
import { NoNetwork } from "./no-network.ts";
import type { NetworkSupport } from "./support/support-driver.ts";

const OPEN_TIMEOUT_MS = 10_000;

type Known = Omit<KernelNetworkOptions, "engine" | "runFolder" | "wireguard" | "onOwned">;

export interface NetworkChoice extends Known {
  readonly config: SkepdConfig;
  readonly runtime: Runtime;
  readonly support: Pick<NetworkSupport, "lacking">;
}

/** Call this before the node looks for its tasks. */
export async function chooseNetwork(choice: NetworkChoice): Promise<NodeNetwork> {
  const { runtime, config, logger, model, clock } = choice;
  const { nodeAddr } = choice.own;
  if (runtime.name === "process") return new HostNetwork({ nodeAddr, model, clock, logger });
  if (runtime.name !== "docker") return new NoNetwork(undefined);
  const lacking = await choice.support.lacking();
  if (lacking !== undefined) return new NoNetwork(lacking);
  return kernelNetwork(choice, config.engine);
}

async function kernelNetwork(choice: NetworkChoice, engine: string): Promise<NodeNetwork> {
  const { nodeId, config, model, clock, logger } = choice;
  const kernel = new KernelNetwork({
    ...choice,
    runFolder: config.execRoot,
    engine,
    onOwned: (owned) => network.own(owned),
    wireguard: {
      folder: join(config.dataRoot, "swarm", "certificates"),
      port: Number(config.wireguardPort),
      keyPeriodMs: config.wireguardKeyPeriod,
    },
  });
  await kernel.open(AbortSignal.timeout(OPEN_TIMEOUT_MS));
  const networkHost = networkNamespaceOf(engine);
  const network: NamedNetwork = withNames({ nodeId, networkHost, model, clock, logger }, kernel);
  return network;
}
