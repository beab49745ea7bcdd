/** Networks in CIDR form. */
import { formatCidr, networkOf, parseCidr } from "../../util/ip.ts";

declare const brand: unique symbol;
/** Without host bits: equal networks are equal strings. */
export type IpSubnet = string & { readonly [brand]: "IpSubnet" };

export function parseSubnet(text: string): IpSubnet | undefined {
  const network = parseCidr(text);
  return network && (formatCidr(networkOf(network)) as IpSubnet);
}
