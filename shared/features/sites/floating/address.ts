/** Parses a floating address, as a client gives it and as an edge gets it. */
import { refuse, show } from "../../../util/document.ts";
import {
  contains,
  type IpAddress,
  type IpNetwork,
  isLoopback,
  lastOf,
  networkOf,
  parseCidr,
  parseIp,
  parseIpAddress,
  sameIp,
} from "../../../util/ip.ts";

export const MAX_ADDRESSES = 32;
/** The operator installs this program on each edge, for addresses that a cloud moves. */
export const SCRIPT_FILE = "/etc/skep/floating-address";

export interface AddressSettings {
  readonly address: IpAddress;
  readonly prefix: number;
  /** Without it, an edge takes the device whose network contains the address. */
  readonly device?: string;
  readonly byScript?: boolean;
  /** An edge has the script take the address only right after an answer of the leader. */
  readonly asksLeader?: boolean;
}

const LINK_LOCAL = ["169.254.0.0/16", "fe80::/10"].flatMap((cidr) => parseCidr(cidr) ?? []);
const MIN_PREFIX = 8;
/** The kernel allows more, but these need no quoting anywhere. */
const DEVICE = /^[A-Za-z0-9][\w.-]{0,14}$/;

/** Accepts `ADDRESS` and `ADDRESS/PREFIX`. */
export function parseFloatingAddress(
  text: string,
): Pick<AddressSettings, "address" | "prefix"> & { readonly network: IpNetwork } {
  const expected = (what: string): never => refuse("Address", `${show(text)}: expected ${what}`);
  const [bare = "", ...rest] = text.trim().split("/");
  const address = parseIpAddress(bare) ?? expected("an IP address, like 192.0.2.50/24");
  const width = parseIp(address)?.width;
  const network = parseCidr(`${address}/${rest.length === 0 ? width : rest.join("/")}`);
  if (network === undefined || network.prefix < MIN_PREFIX) {
    return expected(`a prefix length from ${MIN_PREFIX} to ${width}`);
  }
  if (isLoopback(address) || LINK_LOCAL.some((range) => contains(range, network))) {
    expected("an address that other machines can reach");
  }
  const ends = [networkOf(network), ...(network.width === 32 ? [lastOf(network)] : [])];
  if (network.prefix < network.width - 1 && ends.some((end) => sameIp(end, network))) {
    expected("one machine's address, not that of a whole network");
  }
  return { address, prefix: network.prefix, network };
}

export function parseDevice(text: string): string {
  if (DEVICE.test(text)) return text;
  return refuse("Interface", `${show(text)}: expected the name of a network interface, like eth0`);
}
