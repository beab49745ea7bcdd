/** Reads the lists of networks in a site's labels and in `skep http trust`. */
import type { LabelValues } from "../../domain/labels/service-labels.ts";
import { show } from "../../util/document.ts";
import type { Branded } from "../../util/ids.ts";
import { formatCidr, networkOf, parseCidr, parseIp } from "../../util/ip.ts";
import { bareText, type Unclear } from "../../util/typed-text.ts";

/** INVARIANT: what `formatCidr` prints for a network without host bits. */
export type Network = Branded<string, "Network">;

export const MAX_NETWORKS = 400;

/** Also takes a single address. */
export function parseNetwork(text: string): Network | undefined {
  const address = parseIp(text);
  const network = address ? { ...address, prefix: address.width } : parseCidr(text);
  return network && (formatCidr(networkOf(network)) as Network);
}

/** Takes commas, semicolons, spaces and line breaks between the items. */
export function itemsOf(typed: string): readonly string[] {
  return bareText(typed)
    .replace(/^\[([^[\]]*)\]$/, "$1")
    .split(/[\s,;]+/)
    .map(bareText)
    .filter((item) => item !== "");
}

export function readNetworks(typed: string): readonly Network[] | Unclear {
  const networks = new Set<Network>();
  for (const item of itemsOf(typed)) {
    const network = parseNetwork(item);
    if (network === undefined) return { problem: `${show(item)} is no address or network` };
    networks.add(network);
  }
  if (networks.size === 0) return { problem: "it names no network" };
  if (networks.size > MAX_NETWORKS) return { problem: `it has more than ${MAX_NETWORKS} networks` };
  return [...networks];
}

export const NETWORKS: LabelValues<readonly Network[]> = {
  expected: "addresses or networks, with commas between them",
  examples: ["192.0.2.0/24,2001:db8::/32"],
  parse: (text) => {
    const networks = text.split(",").map(parseNetwork);
    const isValid = networks.every((one) => one !== undefined);
    return isValid && networks.length <= MAX_NETWORKS ? networks : undefined;
  },
  respell: (text) => {
    const networks = readNetworks(text);
    return "problem" in networks ? networks : networks.join(",");
  },
};
