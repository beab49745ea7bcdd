/** Reads the label `skep.address`, which gives a service's one task the same address every time. */

import { type IpAddress, parseIpAddress } from "../../util/ip.ts";
import { respellList } from "../../util/typed-text.ts";
import { isHostImage } from "../images/host-image.ts";
import { labelOf } from "../labels/label-values.ts";
import type { Label } from "../labels/service-labels.ts";
import { DEFAULTS, type ServiceSpec } from "../spec.ts";
import { mostReplicas } from "../specs/replica-range.ts";

export interface FixedAddress {
  /** The network's full name. */
  readonly network: string;
  readonly address: IpAddress;
}

export const FIXED_ADDRESS_LABEL: Label<readonly FixedAddress[]> = {
  name: "skep.address",
  expected: "entries NETWORK=ADDRESS, with one address of each family for a network at most",
  examples: ["backend=10.1.0.53"],
  parse: parseFixedAddresses,
  respell: (text) => (parseFixedAddresses(text) ? text : respellList(text)),
  misplaced: whyNotOneTask,
  about:
    "The service's one task has [this address](../guides/networks.md#fixed-addresses) on that network.",
};

const NONE: readonly never[] = [];

export function fixedAddressesOf(spec: ServiceSpec): readonly FixedAddress[] {
  return labelOf(spec, FIXED_ADDRESS_LABEL) ?? NONE;
}

export function hasFixedAddress(spec: ServiceSpec): boolean {
  return fixedAddressesOf(spec).length > 0;
}

/** Sorts the entries by address, so that their order in the label replaces no task. */
function parseFixedAddresses(text: string): readonly FixedAddress[] | undefined {
  const entries = new Map<string, FixedAddress>();
  for (const entry of text.split(",").filter((one) => one.trim() !== "")) {
    const [network = "", given = "", ...more] = entry.split("=").map((part) => part.trim());
    const address = parseIpAddress(given);
    if (network === "" || address === undefined || more.length > 0) return undefined;
    const key = `${network} ${address.includes(":")}`;
    if (entries.has(key)) return undefined;
    entries.set(key, { network, address });
  }
  if (entries.size === 0) return undefined;
  return [...entries.values()].sort((a, b) => (a.address < b.address ? -1 : 1));
}

function whyNotOneTask(spec: ServiceSpec): string | undefined {
  const { Mode: mode = {}, TaskTemplate: task } = spec;
  if (isHostImage(task?.ContainerSpec?.Image)) {
    return "a process of the image host has its node's address: expected a container's image";
  }
  const why = "only one task can have an address";
  if (mode.Global !== undefined || mode.GlobalJob !== undefined) {
    return `${why}: expected a replicated service, not a global one`;
  }
  const replicas = mostReplicas(spec);
  if (replicas > 1) return `${why}: expected at most 1 replica, not ${replicas}`;
  const atOnce = mode.ReplicatedJob?.MaxConcurrent ?? DEFAULTS.job.MaxConcurrent;
  return atOnce > 1 ? `${why}: expected at most 1 task at a time, not ${atOnce}` : undefined;
}
