/** Counts a network's addresses for the `Status` of `docker network inspect` (API 1.52). */
import { contains, type IpNetwork, lastOf, networkOf, parseCidr, parseIp } from "../../util/ip.ts";

/** An item of `IPAM.Config`. */
export interface IpamConfig {
  readonly Subnet?: string;
  readonly IPRange?: string;
  readonly Gateway?: string;
  readonly AuxiliaryAddresses?: Readonly<Record<string, string>> | null;
}

/** The greatest number whose text in JSON fits the API's 64 bits. */
const MOST = 2 ** 64 - 2048;

/** @param held the members' addresses, bare or in CIDR form */
export function networkStatus(configs: readonly IpamConfig[], held: readonly string[]): object {
  const subnets = configs.flatMap(({ Subnet = "", IPRange = "", Gateway = "", ...config }) => {
    const subnet = parseCidr(Subnet);
    if (subnet === undefined) return [];
    const texts = [Gateway, ...Object.values(config.AuxiliaryAddresses ?? {}), ...held];
    const members = texts
      .flatMap((text) => parseIp(text.split("/")[0] ?? "") ?? [])
      .filter((address) => contains(subnet, address));
    const used = new Set([...members.map(({ bits }) => bits), ...reservedIn(subnet)]);
    const range = parseCidr(IPRange) ?? subnet;
    const inRange = [...used].filter((bits) => contains(range, { bits, width: subnet.width }));
    const free = Math.min(2 ** (range.width - range.prefix) - inRange.length, MOST);
    return [[Subnet, { IPsInUse: used.size, DynamicIPsAvailable: free }] as const];
  });
  return { IPAM: subnets.length === 0 ? {} : { Subnets: Object.fromEntries(subnets) } };
}

/** The subnet's own address, and the broadcast address of IPv4. */
function reservedIn(subnet: IpNetwork): readonly bigint[] {
  if (subnet.width - subnet.prefix < 2) return [];
  return [networkOf(subnet).bits, ...(subnet.width === 32 ? [lastOf(subnet).bits] : [])];
}
