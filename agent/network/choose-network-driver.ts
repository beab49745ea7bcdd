/** Chooses the node's network driver: the kernel's, the host's, or none. */
import { join } from "node:path";
import { messageOf } from "../../shared/errors.ts";
import type { SkepdConfig } from "../config-schema.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { HostNetwork } from "./host/host-network-driver.ts";
import { NetCommands } from "./kernel/commands-driver.ts";
import { KernelNetwork, type KernelNetworkOptions } from "./kernel/kernel-network-driver.ts";
import { type NamedNetwork, withNames } from "./names/with-names-driver.ts";
import type { NodeNetwork } from "./network.ts";
import { networkNamespaceOf } from "./network-namespace-driver.ts";
import { NoNetwork } from "./no-network.ts";

const OPEN_TIMEOUT_MS = 10_000;
const TOOLS: readonly (readonly [string, ...string[]])[] = [
  ["ip", "-V"],
  ["bridge", "-V"],
  ["nsenter", "--version"],
  ["flock", "--version"],
  ["nft", "list", "tables"],
];

type Known = Omit<KernelNetworkOptions, "engine" | "runFolder" | "wireguard" | "onOwned">;

export interface NetworkChoice extends Known {
  readonly config: SkepdConfig;
  readonly runtime: Runtime;
}

/** Call this before the node looks for its tasks. */
export async function chooseNetwork(choice: NetworkChoice): Promise<NodeNetwork> {
  const { runtime, config, logger, model, clock } = choice;
  const { nodeAddr } = choice.own;
  if (runtime.name === "process") return new HostNetwork({ nodeAddr, model, clock, logger });
  if (runtime.name !== "docker") return new NoNetwork(undefined);
  const lacking = await lackingForKernelNetwork();
  if (lacking !== undefined) {
    logger.warn({ reason: lacking }, "cluster networks are unavailable on this node");
    return new NoNetwork(lacking);
  }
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

/** Undefined: nothing is lacking. */
async function lackingForKernelNetwork(): Promise<string | undefined> {
  if (process.getuid?.() !== 0) return "skepd does not run as root";
  const here = new NetCommands([]);
  const { signal } = new AbortController();
  const faults = TOOLS.map(async ([tool, ...args]) => {
    try {
      const { code, stderr } = await here.run(tool, args, signal);
      if (code === 0) return undefined;
      if (code === 127) return `${tool} is not installed`;
      return `${tool} does not work: ${stderr.trim() || `exit status ${code}`}`;
    } catch (error) {
      // Such as a file that may not be executed.
      return `${tool} does not work: ${messageOf(error)}`;
    }
  });
  return (await Promise.all(faults)).find((fault) => fault !== undefined);
}
