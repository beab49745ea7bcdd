/**
 * Resolves a container's query on its own networks. A cluster name is not forwarded, even if it has
 * no address, unless it has a dot and may also exist outside (see `resolveName`).
 */

import { isWithin } from "../../shared/domain/network/segments.ts";
import type { NodeId, TaskId } from "../../shared/util/ids.ts";
import { parseIp } from "../../shared/util/ip.ts";
import type { Beside, LocalNetwork } from "../network/beside.ts";
import type { NetworkMember, OverlayNetwork } from "../network/model.ts";
import {
  type Claim,
  claimOn,
  type Names,
  namesOfStack,
  type Self,
  strongest,
  virtualIpsOf,
} from "./claims.ts";
import { type NameIndex, plainName, sorted } from "./name-index.ts";

export interface Asker extends Self {
  readonly nodeId: NodeId | "";
  readonly stack?: string;
  /** The networks are in the order in which they are searched. */
  readonly networks: readonly OverlayNetwork[];
  readonly local: readonly LocalNetwork[];
  /** True if all the asker's networks are internal. Its queries then never leave them. */
  readonly confined: boolean;
}

export interface NameRecord {
  readonly type: "A" | "AAAA" | "PTR";
  readonly data: string;
  readonly ttl: number;
}

export type Resolution =
  | { readonly kind: "answer"; readonly records: readonly NameRecord[] }
  /** The name exists, but not with this type. */
  | { readonly kind: "no-data" }
  | { readonly kind: "no-name" }
  /** `otherwise` holds the cluster's records, which are the answer if the outside lookup fails. */
  | { readonly kind: "forward"; readonly otherwise?: readonly NameRecord[] };

const VIRTUAL_IP_TTL = 5;
/** The TTL of a task's address is short, because tasks may end at any time. */
const TASK_TTL = 1;
const NO_DATA: Resolution = { kind: "no-data" };
const NO_NAME: Resolution = { kind: "no-name" };
/** Docker's resolver answers these types for its names, and forwards the others. */
const OWN_TYPES: ReadonlySet<string> = new Set(["A", "AAAA", "MX", "ANY"]);

/**
 * Identifies the client by its source address.
 * @param here is this server's node. Its task wins if two networks use the same address.
 */
export function askerOf(index: NameIndex, source: string, here: NodeId): Asker {
  const at = index.membersAt(source);
  const member = at.find(({ nodeId }) => nodeId === here) ?? at[0];
  if (member !== undefined) return taskAsker(index, member.taskId, member.nodeId);
  const networks = [...index.model.networks()].filter(
    ({ ingress, subnets }) => !ingress && subnets.some((subnet) => isWithin(subnet, source)),
  );
  const confined = networks.length > 0 && networks.every(({ internal }) => internal);
  return { taskId: "", nodeId: "", networks, local: [], confined };
}

export function taskAsker(
  { model }: NameIndex,
  taskId: TaskId,
  nodeId: NodeId,
  { tasks, local }: Beside = { tasks: [], local: [] },
): Asker {
  const members = [taskId, ...tasks].flatMap((id) => sorted(model.membersOf(id)));
  const networks = members.flatMap(({ networkId }) => model.network(networkId) ?? []);
  const searched = networks.filter(({ ingress }) => !ingress).sort(byName);
  const confined = searched.length > 0 && [...networks, ...local].every(({ internal }) => internal);
  const serviceId = members.find((member) => member.serviceId !== "")?.serviceId;
  const stack = serviceId && model.service(serviceId)?.stack;
  return { taskId, nodeId, ...(stack && { stack }), networks: searched, local, confined };
}

function byName(a: { readonly name: string }, b: { readonly name: string }): number {
  const [first, second] = [plainName(a.name), plainName(b.name)];
  return first < second ? -1 : first > second ? 1 : 0;
}

export function resolve(
  index: NameIndex,
  asker: Asker,
  question: { readonly name: string; readonly type: string },
  turn: number,
): Resolution {
  const name = plainName(question.name);
  const { type } = question;
  const reversed = addressOfReverse(name);
  const ours =
    reversed === undefined
      ? resolveName(index, asker, name, type, turn)
      : resolveAddress(index, asker, reversed, type);
  if (ours !== undefined) return ours;
  return asker.confined ? NO_NAME : { kind: "forward" };
}

function resolveName(
  index: NameIndex,
  asker: Asker,
  name: string,
  type: string,
  turn: number,
): Resolution | undefined {
  // Two deploys of one file have the same aliases on a network that they share.
  const own = asker.stack ? claimsIn(namesOfStack(index, asker.stack), asker, name) : [];
  const isOwn = own.some(({ kind }) => kind !== "local");
  const winners = strongest(isOwn ? own : claimsIn(index, asker, name));
  if (winners.length === 0) return undefined;
  const found = winners.map((claim) =>
    recordsOf(claim).filter((record) => type === "ANY" || record.type === type),
  );
  const records = rotate(found.find(({ length }) => length > 0) ?? [], turn);
  const mayBeOutside =
    name.includes(".") &&
    !asker.confined &&
    winners.every(({ isQualified, kind }) => !isQualified && kind !== "tasks" && kind !== "task");
  // Neither a node nor a stopped service that calls itself example.com may hide that site.
  const yields = winners.every(({ kind, isVacant }) => kind === "node's host name" || isVacant);
  if (mayBeOutside && (yields || !OWN_TYPES.has(type))) {
    return { kind: "forward", otherwise: records };
  }
  return records.length > 0 ? { kind: "answer", records } : NO_DATA;
}

function claimsIn(
  names: Names,
  asker: Asker,
  name: string,
): readonly (Claim & { readonly isQualified: boolean })[] {
  return placesOf(asker, name).flatMap(({ network, plain }) => {
    const claim =
      "addresses" in network
        ? localClaim(network, plain)
        : claimOn(names, network.id, plain, asker);
    return claim === undefined ? [] : [{ ...claim, isQualified: plain !== name }];
  });
}

/**
 * Lists where to look for a name: first as it is, on each network in the order of their names, and
 * then as `NAME.NETWORK`.
 */
function placesOf(
  { networks, local }: Asker,
  name: string,
): readonly { readonly network: OverlayNetwork | LocalNetwork; readonly plain: string }[] {
  const all = [...networks, ...local].sort(byName);
  const plain = all.map((network) => ({ network, plain: name }));
  const qualified = all.flatMap((network) => {
    const ending = `.${plainName(network.name)}`;
    return name.endsWith(ending) ? [{ network, plain: name.slice(0, -ending.length) }] : [];
  });
  return [...plain, ...qualified];
}

function localClaim(network: LocalNetwork, name: string): Claim | undefined {
  const local = network.addresses.get(name);
  return local === undefined ? undefined : { kind: "local", local };
}

function recordsOf({ virtualIps = [], members = [], local = [] }: Claim): readonly NameRecord[] {
  const addresses = new Set([...members.flatMap(addressesOf), ...local]);
  return [
    ...virtualIps.map((address) => addressRecord(address, VIRTUAL_IP_TTL)),
    ...[...addresses].map((address) => addressRecord(address, TASK_TTL)),
  ];
}

/** Returns the member's addresses, or its host's address if it runs on the host's network. */
function addressesOf({ addresses, hostAddr }: NetworkMember): readonly string[] {
  return addresses.length === 0 && hostAddr !== "" ? [hostAddr] : addresses;
}

function addressRecord(address: string, ttl: number): NameRecord {
  return { type: address.includes(":") ? "AAAA" : "A", data: address, ttl };
}

function rotate<T>(items: readonly T[], turn: number): readonly T[] {
  const at = turn % Math.max(items.length, 1);
  return [...items.slice(at), ...items.slice(0, at)];
}

function resolveAddress(
  index: NameIndex,
  asker: Asker,
  address: string,
  type: string,
): Resolution | undefined {
  const networks = asker.networks.filter(({ subnets }) =>
    subnets.some((subnet) => isWithin(subnet, address)),
  );
  if (networks.length === 0) return undefined;
  const names = networks.flatMap((network) => [
    ...index
      .servicesAt(address)
      .filter((service) => virtualIpsOf(service, network.id).length > 0)
      .map((service) => ({ data: `${service.name}.${network.name}`, ttl: VIRTUAL_IP_TTL })),
    ...index
      .membersAt(address)
      .filter((member) => !member.leaving && member.networkId === network.id)
      .flatMap(ownName)
      .map((name) => ({ data: `${name}.${network.name}`, ttl: TASK_TTL })),
  ]);
  if (names.length === 0) return NO_NAME;
  if (type !== "PTR" && type !== "ANY") return NO_DATA;
  return {
    kind: "answer",
    records: names.map(({ data, ttl }) => ({ type: "PTR", data: plainName(data), ttl })),
  };
}

/** Returns the name for a PTR record. An attached container that does not run has none. */
function ownName({ serviceId, taskName, aliases }: NetworkMember): readonly string[] {
  return serviceId === "" ? aliases.slice(0, 1) : [taskName];
}

/** Turns `4.3.2.1.in-addr.arpa` into 1.2.3.4, and a name in `ip6.arpa` into its address. */
export function addressOfReverse(name: string): string | undefined {
  const v4 = /^(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.(\d{1,3})\.in-addr\.arpa$/.exec(name);
  if (v4 !== null) {
    const text = v4.slice(1).reverse().join(".");
    return parseIp(text) === undefined ? undefined : text;
  }
  if (!/^(?:[0-9a-f]\.){32}ip6\.arpa$/.test(name)) return undefined;
  const nibbles = name.slice(0, 64).split(".").slice(0, 32).reverse().join("");
  return nibbles.replace(/.{4}(?=.)/g, "$&:");
}
