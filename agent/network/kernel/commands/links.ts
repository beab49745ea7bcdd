/** Reads the kernel's devices from `ip -json`. */

import { type MacAddress, parseMac } from "../../../../shared/domain/network/mac.ts";
import { type IpAddress, parseIpAddress } from "../../../../shared/util/ip.ts";
import {
  type OverlayPlan,
  type SeenOverlayEntries,
  SOURCE_PORTS,
} from "../overlay/plan-overlay.ts";
import { type CommandText, identifier } from "./command-text.ts";

export interface LinkView {
  readonly ifindex?: number;
  readonly ifname: string;
  /** This is the index of a veth pair's other end, which may be in another namespace. */
  readonly link_index?: number;
  /** Set if packets leave by another namespace than the device's own. */
  readonly link_netnsid?: number;
  readonly master?: string;
  readonly address?: string;
  readonly mtu?: number;
  readonly flags?: readonly string[];
  readonly linkinfo?: {
    readonly info_slave_data?: { readonly hairpin?: boolean; readonly learning?: boolean };
    readonly info_data?: {
      readonly id?: number;
      readonly port?: number;
      readonly port_range?: { readonly low: number; readonly high: number };
      readonly local?: string;
      readonly local6?: string;
    };
  };
  readonly addr_info?: readonly { readonly local?: string }[];
}

export interface RouteView {
  readonly dst?: string;
  readonly dev?: string;
  readonly gateway?: string;
  readonly prefsrc?: string;
  readonly protocol?: string;
}

/** A forwarding entry, either of a VXLAN device (with `dst`) or of its bridge (with `master`). */
export interface ForwardView {
  readonly mac: string;
  readonly ifname: string;
  readonly dst?: string;
  readonly master?: string;
  readonly state?: string;
  readonly flags?: readonly string[];
}

export interface NeighbourView {
  readonly dst: string;
  readonly dev: string;
  readonly lladdr?: string;
}

/**
 * A device is "other" if it has other settings than planned and must be created again. It is
 * "astray" if it can be repaired: it is down, outside its bridge, or lacks an address or a setting.
 */
export type DeviceState = "absent" | "other" | "astray" | "right";

export function vxlanState(plan: OverlayPlan, links: readonly LinkView[]): DeviceState {
  const link = links.find(({ ifname }) => ifname === plan.vxlan);
  if (link === undefined) return "absent";
  const seen = link.linkinfo?.info_data;
  const local = seen?.local ?? seen?.local6 ?? "";
  if (seen?.id !== plan.vni || seen.port !== plan.port || local !== plan.local) return "other";
  if (link.mtu !== plan.mtu) return "other";
  const ports = seen.port_range;
  if (ports?.low !== SOURCE_PORTS.low || ports.high !== SOURCE_PORTS.high) return "other";
  // An encrypted overlay's device must not send in the clear.
  if ((link.link_netnsid !== undefined) !== plan.encrypted) return "other";
  const up = link.flags?.includes("UP") === true;
  // A later command than the one that adds the port turns off its learning and flooding.
  const learns = link.linkinfo?.info_slave_data?.learning === true;
  return link.master === plan.bridge && up && !learns ? "right" : "astray";
}

export function bridgeState(
  { bridge, mac, subnets }: OverlayPlan,
  links: readonly LinkView[],
): Exclude<DeviceState, "other"> {
  const link = links.find(({ ifname }) => ifname === bridge);
  if (link === undefined) return "absent";
  const own = new Set(link.addr_info?.map(({ local }) => local));
  const whole = subnets.every(({ gateway }) => own.has(gateway));
  const up = link.flags?.includes("UP") === true;
  return whole && up && link.address === mac ? "right" : "astray";
}

export interface SeenEntries {
  readonly forwards: ReadonlyMap<string, readonly ForwardView[]>;
  readonly neighbours: ReadonlyMap<string, readonly NeighbourView[]>;
}

export const groupEntries = (
  forwards: readonly ForwardView[],
  neighbours: readonly NeighbourView[],
): SeenEntries => ({
  forwards: Map.groupBy(forwards, ({ ifname }) => ifname),
  neighbours: Map.groupBy(neighbours, ({ dev }) => dev),
});

export function entriesThere(
  { bridge, vxlan }: OverlayPlan,
  { forwards, neighbours }: SeenEntries,
): SeenOverlayEntries {
  const own = forwards.get(vxlan) ?? [];
  const inBridge = new Set(own.flatMap((entry) => (isOurs(entry, bridge) ? [entry.mac] : [])));
  const there = new Map<MacAddress, IpAddress | "">();
  for (const { mac: text, dst = "", master } of own) {
    const mac = parseMac(text);
    if (mac === undefined) continue;
    if (master === undefined) there.set(mac, (inBridge.has(mac) && parseIpAddress(dst)) || "");
    else if (inBridge.has(mac) && !there.has(mac)) there.set(mac, "");
  }
  return {
    forwards: there,
    neighbours: new Map(
      (neighbours.get(bridge) ?? []).flatMap(({ dst, lladdr = "" }) => {
        const address = parseIpAddress(dst);
        return address === undefined ? [] : [[address, lladdr] as const];
      }),
    ),
  };
}

function isOurs({ master, state, flags }: ForwardView, bridge: string): boolean {
  return master === bridge && state === "static" && flags?.includes("sticky") === true;
}

/**
 * Returns the bridge's container ports that are not in hairpin mode yet. They need that mode
 * because a published port may lead a container to itself.
 */
export function straightPorts(bridge: string, links: readonly LinkView[]): readonly CommandText[] {
  return links
    .filter(({ master, ifname }) => master === bridge && ifname.startsWith("veth"))
    .filter(({ linkinfo }) => linkinfo?.info_slave_data?.hairpin !== true)
    .map(({ ifname }) => identifier(ifname));
}
