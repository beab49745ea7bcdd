/** The leader's actions behind `skep http address`. */

import type { Done } from "../../../../shared/contract/common.ts";
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { FloatingAddress } from "../../../../shared/domain/objects.ts";
import {
  MAX_ADDRESSES,
  parseDevice,
  parseFloatingAddress,
} from "../../../../shared/features/sites/floating/address.ts";
import type { AddressesReport } from "../../../../shared/features/sites/floating/address-report.ts";
import { boolean, conform, object, refuse, string } from "../../../../shared/util/document.ts";
import {
  type IpAddress,
  type IpNetwork,
  overlap,
  parseCidr,
  parseIpAddress,
} from "../../../../shared/util/ip.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import type { AnsweringAction, ClusterAction } from "../../../api/action.ts";
import { sitesIn } from "../../../store/sites.ts";
import { onlyCluster } from "../../../store/the-cluster.ts";
import type { ReadTx, WriteTx } from "../../../store/types.ts";
import { candidatesIn } from "./plan-orders.ts";
import { reportAddresses } from "./report.ts";

const ADDITION = object({
  Address: string,
  Interface: string,
  Script: boolean,
  AskLeader: boolean,
});
/** An operator's own keepalived most likely has a low router id. The highest possible is 255. */
const FIRST_ROUTER_ID = 200;

/** Only the leader has the edges' reports. This action writes nothing. */
export const listAddresses: AnsweringAction<AddressesReport> =
  () =>
  (tx, _now, { views }) => ({ answer: { Addresses: reportAddresses(tx, views) } });

/** Replaces the settings of an address that exists. */
export const addAddress: ClusterAction = (document) => {
  const {
    Address = "",
    Interface,
    Script = false,
    AskLeader = false,
  } = conform(document, ADDITION, "");
  if (AskLeader && !Script)
    refuse("AskLeader", "expected only for an address that a script moves: add --script");
  const { address, network: given } = parseFloatingAddress(Address);
  // A cloud routes the address to the node, which must get no route to its neighbours from it.
  const network = Script ? { ...given, prefix: given.width } : given;
  const settings = {
    ...(Interface !== undefined && { device: parseDevice(Interface) }),
    ...(Script && { byScript: true }),
    ...(AskLeader && { asksLeader: true }),
  };
  return (tx) => {
    checkUnused(tx, address, network);
    const all = onlyCluster(tx).floatingAddresses ?? [];
    const known = all.find((one) => one.address === address);
    if (known === undefined && all.length >= MAX_ADDRESSES) {
      refuse("Address", `${address}: expected at most ${MAX_ADDRESSES} floating addresses`);
    }
    const routerId = known?.routerId ?? freeRouterId(all);
    const added = { address, prefix: network.prefix, routerId, ...settings };
    store(tx, known ? all.map((one) => (one === known ? added : one)) : [...all, added]);
    return warningsOf(tx);
  };
};

export const removeAddress: AnsweringAction<Done> =
  () =>
  (tx, _now, { subject }) => {
    const { address } = parseFloatingAddress(subject);
    const all = onlyCluster(tx).floatingAddresses ?? [];
    const others = all.filter((one) => one.address !== address);
    if (others.length === all.length) {
      const command = "`skep http address ls`";
      refuse("", `${address} is no floating address: see ${command}`, "NOT_FOUND");
    }
    store(tx, others);
    return { answer: {} };
  };

function store(tx: WriteTx, addresses: readonly FloatingAddress[]): void {
  const { floatingAddresses = [], ...cluster } = onlyCluster(tx);
  if (isSame(floatingAddresses, addresses)) return;
  tx.update(
    "cluster",
    addresses.length > 0 ? { ...cluster, floatingAddresses: addresses } : cluster,
  );
}

function freeRouterId(all: readonly FloatingAddress[]): number {
  let id = FIRST_ROUTER_ID;
  while (all.some(({ routerId }) => routerId === id)) id++;
  return id;
}

/** keepalived would take a node's own address away from it. */
function checkUnused(tx: ReadTx, address: IpAddress, network: IpNetwork): void {
  for (const node of tx.all("node")) {
    const { addr, dataAddr = "" } = node.status;
    if (![addr, dataAddr].some((own) => parseIpAddress(own) === address)) continue;
    const whose = `${address} belongs to the node ${hostnameOf(node)}`;
    refuse("Address", `${whose}: expected an address that no machine has`);
  }
  for (const { spec, ipam } of tx.all("network")) {
    for (const { subnet } of ipam?.pools ?? []) {
      const pool = parseCidr(subnet);
      if (pool === undefined || !overlap(pool, network)) continue;
      const where = `${address}/${network.prefix} overlaps ${subnet} of the network ${spec.Name}`;
      refuse("Address", `${where}: expected an address of the edges' own network`);
    }
  }
}

function warningsOf(tx: ReadTx): readonly string[] {
  const candidates = candidatesIn(tx);
  const unable = candidates.filter((one) => "problem" in one);
  const warnings: string[] = unable.map(
    ({ node, problem }) => `the edge ${hostnameOf(node)} can't hold the address: ${problem}`,
  );
  if (candidates.length - unable.length < 2) {
    const command = "`skep http edges`";
    warnings.push(`the address needs two edges to survive the loss of a machine: see ${command}`);
  }
  if (sitesIn(tx).length === 0) warnings.push("no edge holds it before the first site exists");
  return warnings;
}
