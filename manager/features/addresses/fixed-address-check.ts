/** Checks the label `skep.address` against the cluster's networks and the holders of addresses. */

import {
  FIXED_ADDRESS_LABEL,
  fixedAddressesOf,
} from "../../../shared/domain/network/fixed-addresses.ts";
import { isWithin, segmentHolding, segmentsOf } from "../../../shared/domain/network/segments.ts";
import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Network, NetworkAttachment, Service } from "../../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../../shared/domain/spec.ts";
import { asksToStartFirst } from "../../../shared/domain/specs/update-order.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import { taskName } from "../../../shared/domain/tasks/task-name.ts";
import { holdsAddresses } from "../../../shared/domain/tasks/task-networks.ts";
import { refuse, show } from "../../../shared/util/document.ts";
import type { NetworkId } from "../../../shared/util/ids.ts";
import { formatIp, type IpAddress, parseCidr, parseIpAddress } from "../../../shared/util/ip.ts";
import { isAmong, memberRange } from "../../allocator/address-pool.ts";
import { networksOf } from "../../allocator/needs.ts";
import { shown, shownTask } from "../../store/shown.ts";
import type { ReadTx } from "../../store/types.ts";

const FIELD = `Labels[${show(FIXED_ADDRESS_LABEL.name)}]`;

/** Throws a ClusterError to refuse, and returns warnings. */
export function checkFixedAddresses(
  tx: ReadTx,
  spec: ServiceSpec,
  stored: Service | undefined,
): readonly string[] {
  const fixed = fixedAddressesOf(spec);
  const had = new Set(fixedAddressesOf(stored?.spec ?? {}).map(({ address }) => address));
  for (const { network: name, address } of fixed) {
    const network = networkNamed(tx, spec, name);
    const onNetwork = fixed.filter((one) => one.network === name).map((one) => one.address);
    const problem =
      whyUnusable(network, address, onNetwork) ??
      (had.has(address) ? undefined : whyInUse(tx, address, stored));
    if (problem !== undefined) refuse(FIELD, `${name}=${address}: ${problem}`);
  }
  if (fixed.length === 0 || !asksToStartFirst(spec)) return [];
  return ["start-first runs as stop-first, because two tasks can't share an address"];
}

function networkNamed(tx: ReadTx, spec: ServiceSpec, name: string): Network {
  const own = networksOf(spec).flatMap(
    ({ Target }) => tx.get("network", Target as NetworkId) ?? [],
  );
  const found = own.find((network) => network.spec.Name === name);
  if (found !== undefined) return found;
  const names = own.map(({ spec }) => shown(tx, "network", spec.Name)).join(", ") || "none";
  return refuse(FIELD, `${show(name)}: expected one of the service's networks (${names})`);
}

/** @param all the service's addresses on this network */
function whyUnusable(
  { spec, ipam }: Network,
  address: IpAddress,
  all: readonly IpAddress[],
): string | undefined {
  if (ipam === undefined) {
    return `each node has a ${spec.Driver} network of its own: expected an overlay network`;
  }
  const pool = ipam.pools.find((one) => isWithin(one, address));
  const subnet = parseCidr(pool?.subnet ?? "");
  if (pool === undefined || subnet === undefined) {
    return `expected an address in ${ipam.pools.map((one) => one.subnet).join(" or ")}`;
  }
  const [low, high] = memberRange(subnet);
  const ends = [low.bits - 1n, high.bits + 1n].map((bits) => formatIp({ ...low, bits }));
  if (ends.includes(address)) return `expected ${formatIp(low)} to ${formatIp(high)}`;
  if (pool.gateway === address) return "the address is the network's gateway";
  const auxiliary = (spec.IPAM?.Config ?? [])
    .flatMap(({ AuxiliaryAddresses = {} }) => Object.entries(AuxiliaryAddresses))
    .find(([, text]) => parseIpAddress(text.split("/")[0] ?? "") === address);
  if (auxiliary !== undefined) return `the network keeps the address for ${show(auxiliary[0])}`;
  if (segmentHolding(segmentsOf(ipam.pools), all) !== undefined) return undefined;
  return "expected the IPv4 and the IPv6 address in subnets of the same place in their lists";
}

function whyInUse(tx: ReadTx, address: IpAddress, self: Service | undefined): string | undefined {
  const other = tx.by("service", "address", address).find(({ id }) => id !== self?.id);
  if (other !== undefined)
    return `the address is in use by service ${shown(tx, "service", other.spec.Name)}`;
  const holder = holderOf(tx, address, self);
  if (holder === undefined) return undefined;
  const instead = "Choose another, or create the network with an --ip-range that leaves it out";
  return `the address is in use by ${holder}. ${instead}`;
}

/** Names what the allocator gave the address to. A task that is about to end does not count. */
function holderOf(tx: ReadTx, address: IpAddress, self: Service | undefined): string | undefined {
  const has = (attachments: readonly NetworkAttachment[] = []): boolean =>
    attachments.some(({ addresses }) => isAmong(address, addresses));
  for (const { spec, endpoint } of tx.all("service")) {
    const virtual = (endpoint?.virtualIps ?? []).map(({ addr }) => addr);
    if (isAmong(address, virtual))
      return `service ${shown(tx, "service", spec.Name)}, as its virtual address`;
  }
  for (const node of tx.all("node")) {
    if (has(node.attachments)) return `node ${hostnameOf(node)}, as its gateway`;
  }
  for (const task of tx.all("task")) {
    if (!has(task.networks) || !holdsAddresses(task) || !isWanted(task)) continue;
    if (task.serviceId === "") return `container ${task.serviceName}`;
    const staysOn = task.serviceId !== self?.id && tx.get("service", task.serviceId) !== undefined;
    if (staysOn) return `task ${shownTask(tx, task, taskName(task))}`;
  }
  return undefined;
}
