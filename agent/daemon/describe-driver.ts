/** Describes this node to the managers. */

import { parseSubnet } from "../../shared/domain/network/subnet.ts";
import type { GenericResource, NodeDescription } from "../../shared/domain/objects.ts";
import { SKEP_VERSION } from "../../shared/domain/version.ts";
import { hostNetworks } from "../../shared/node/host-networks.ts";
import { issuerOfChain } from "../../shared/node/pki.ts";
import { messageOf } from "../../shared/util/errors.ts";
import { splitKeyValue } from "../../shared/util/key-value.ts";
import type { Logger } from "../../shared/util/logger.ts";
import type { SkepdConfig } from "../config/config-schema.ts";
import type { JoinedNode } from "../membership/lifecycle.ts";
import type { NodeNetwork } from "../network/network.ts";
import { withCdiDevices } from "../runtime/devices/generic-devices.ts";
import type { Runtime } from "../runtime/runtime.ts";

export interface DescribeOptions {
  readonly config: SkepdConfig;
  readonly hostname: string;
  readonly runtime: Runtime;
  readonly logger: Logger;
}

type RuntimeDescription = Awaited<ReturnType<Runtime["describe"]>>;

/** The returned function uses the runtime's last answer if the runtime does not respond. */
export function nodeDescriber(
  options: DescribeOptions,
  membership: JoinedNode,
  network: NodeNetwork,
): (signal: AbortSignal) => Promise<NodeDescription> {
  const { runtime, logger } = options;
  let last: RuntimeDescription | undefined;
  return async (signal) => {
    try {
      last = await runtime.describe(signal);
    } catch (error) {
      if (last === undefined) throw error;
      logger.warn({ err: messageOf(error) }, "cannot get the node's description from the runtime");
    }
    // The certificates are read last: they may have changed, and a root rotation waits for them.
    return describe(options, membership, network, last);
  };
}

function describe(
  { config, hostname }: DescribeOptions,
  membership: JoinedNode,
  network: NodeNetwork,
  ofRuntime: RuntimeDescription,
): NodeDescription {
  const { rootPem = "", pair } = membership.identity;
  const issuer = pair && issuerOfChain(pair.certPem, rootPem);
  const subnets = [...(ofRuntime.hostNetworks ?? []), ...hostNetworks()].flatMap(
    (text) => parseSubnet(text) ?? [],
  );
  return {
    ...ofRuntime,
    ...network.describe(),
    // The list is sorted, so that its order does not depend on the devices.
    hostNetworks: [...new Set(subnets.filter((subnet) => !subnet.includes(":")))].sort(),
    hostname,
    engineLabels: {
      ...ofRuntime.engineLabels,
      ...Object.fromEntries(config.labels.map(splitKeyValue)),
    },
    resources: {
      ...ofRuntime.resources,
      generic: withCdiDevices(
        [...ofRuntime.resources.generic, ...genericResources(config.genericResources)],
        ofRuntime.devices?.cdi ?? [],
      ),
    },
    tls: {
      trustRootPem: rootPem,
      certIssuerSubject: issuer?.subject ?? new Uint8Array(),
      certIssuerPublicKey: issuer?.publicKey ?? new Uint8Array(),
    },
    skepVersion: SKEP_VERSION,
    metricsAddr: config.metricsAddr,
  };
}

/** As in dockerd's node-generic-resources, gpu=2 is a count and gpu=UUID is a named resource. */
function genericResources(pairs: readonly string[]): readonly GenericResource[] {
  return pairs.map((pair) => {
    const [kind, value] = splitKeyValue(pair);
    return /^\d+$/.test(value) ? { kind, count: Number(value) } : { kind, value, count: 1 };
  });
}
