/** Parses the edge's order, from the leader or from its own disk. */
import {
  type AddressSettings,
  parseDevice,
  parseFloatingAddress,
} from "../../../../shared/features/sites/floating/address.ts";
import {
  boolean,
  conform,
  integer,
  list,
  object,
  refuse,
  show,
  string,
} from "../../../../shared/util/document.ts";
import { type IpAddress, parseIpAddress } from "../../../../shared/util/ip.ts";

export interface Floating extends AddressSettings {
  readonly routerId: number;
}

export interface Order {
  readonly addresses: readonly Floating[];
  /** Includes `own`. An earlier edge takes a free address before a later one. */
  readonly edges: readonly IpAddress[];
  readonly own: IpAddress;
  readonly isDrained: boolean;
}

const ORDER = object({
  addresses: list(
    object({
      address: string,
      prefix: integer(0, 128),
      routerId: integer(1, 255),
      device: string,
      byScript: boolean,
      asksLeader: boolean,
    }),
  ),
  edges: list(string),
  own: string,
  isDrained: boolean,
});

export function parseOrder(document: unknown): Order {
  const { addresses = [], edges = [], own = "", isDrained = false } = conform(document, ORDER, "");
  const ipOf = (text: string): IpAddress =>
    parseIpAddress(text) ?? refuse("edges", `${show(text)}: expected an IP address`);
  return {
    addresses: addresses.map((one) => {
      const { address, prefix } = parseFloatingAddress(`${one.address}/${one.prefix}`);
      return {
        address,
        prefix,
        routerId: one.routerId ?? refuse("routerId", "expected a number"),
        ...(one.device !== undefined && { device: parseDevice(one.device) }),
        ...(one.byScript === true && { byScript: true }),
        ...(one.asksLeader === true && { asksLeader: true }),
      };
    }),
    edges: edges.map(ipOf),
    own: ipOf(own),
    isDrained,
  };
}
