/** Networks in CIDR form. */
import type { Branded } from "../../util/ids.ts";
import { formatCidr, networkOf, parseCidr } from "../../util/ip.ts";

/** Without host bits: equal networks are equal strings. */
export type IpSubnet = Branded<string, "IpSubnet">;

export function parseSubnet(text: string): IpSubnet | undefined {
  const network = parseCidr(text);
  return network && (formatCidr(networkOf(network)) as IpSubnet);
}
