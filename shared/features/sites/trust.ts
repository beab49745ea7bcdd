/** Describes the proxies in front of the edges, whose word about a visitor the edges believe. */
import { refuse, show } from "../../util/document.ts";
import { MAX_NETWORKS, type Network, parseNetwork } from "./network-list.ts";

export const FORWARDED_FOR = "X-Forwarded-For";

/** HAProxy can't choose a header by a variable, so its configuration names each of these. */
export const ADDRESS_HEADERS = [
  "X-Forwarded-For",
  "X-Real-IP",
  "X-Client-IP",
  "CF-Connecting-IP",
  "True-Client-IP",
  "Fastly-Client-IP",
] as const;

export interface Trust {
  readonly networks: readonly Network[];
  /** Holds the visitor's address. */
  readonly header: (typeof ADDRESS_HEADERS)[number];
  /** Each connection from the networks begins with a PROXY header. */
  readonly proxyProtocol: boolean;
}

export interface TrustReport {
  readonly Networks: readonly string[];
  readonly Header: string;
  readonly ProxyProtocol: boolean;
}

export interface TypedTrust {
  readonly networks?: readonly string[] | undefined;
  readonly header?: string | undefined;
  readonly proxyProtocol?: boolean | undefined;
}

/** Throws a refusal that names the API's field. */
export function parseTrust(typed: TypedTrust): Trust {
  const { networks = [], header: name = FORWARDED_FOR, proxyProtocol = false } = typed;
  if (networks.length > MAX_NETWORKS) refuse("Networks", `expected at most ${MAX_NETWORKS}`);
  const header =
    ADDRESS_HEADERS.find((known) => known.toLowerCase() === name.toLowerCase()) ??
    refuse("Header", `${show(name)}: expected one of ${ADDRESS_HEADERS.join(", ")}`);
  return { networks: [...new Set(networks.map(trustedNetwork))], header, proxyProtocol };
}

function trustedNetwork(text: string): Network {
  const network = parseNetwork(text);
  if (network !== undefined && !network.endsWith("/0")) return network;
  const expected = network
    ? "your proxies' networks, or any visitor could claim any address"
    : "an address or a network, like 10.0.0.0/8";
  return refuse("Networks", `${show(text)}: expected ${expected}`);
}
