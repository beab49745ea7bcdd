/**
 * Resolves a container's query on its own networks. Cluster names are never forwarded, even if they
 * have no address.
 */
import type { NetworkId, NodeId, TaskId } from "../../../shared/ids.ts";
import { parseIp } from "../../../shared/ip.ts";
import { isWithin } from "../../../shared/network/segments.ts";
import type { NetworkMember, NetworkService, OverlayNetwork } from "../model.ts";
import { type NameIndex, plainName, sorted } from "./name-index.ts";

export interface Asker {
  /** Empty: a container that the managers have not reported. */
  readonly taskId: TaskId | "";
  readonly nodeId: NodeId | "";
  /** In search order. */
  readonly networks: readonly OverlayNetwork[];
  readonly local: readonly LocalNetwork[];
  /** All networks are internal: queries never leave the host. */
  readonly confined: boolean;
}

export interface Beside {
  /** A container that was attached to several networks has a task for each. */
  readonly tasks: readonly TaskId[];
  readonly local: readonly LocalNetwork[];
}

/** Such as a Compose project's. */
export interface LocalNetwork {
  readonly name: string;
  readonly internal: boolean;
  readonly addresses: ReadonlyMap<string, readonly string[]>;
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
  | { readonly kind: "forward" };

const VIRTUAL_IP_TTL = 5;
/** Tasks may end at any time. */
const TASK_TTL = 1;
const NO_DATA: Resolution = { kind: "no-data" };
const NO_NAME: Resolution = { kind: "no-name" };
const TASKS = "tasks.";

/** @param here the node of this server, which decides if two networks use the same address */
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
  return { taskId, nodeId, networks: searched, local, confined };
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
  let known = false;
  for (const { network, plain } of placesOf(asker, name)) {
    const found =
      "addresses" in network ? localRecords(network, plain) : recordsOf(index, network.id, plain);
    if (found === undefined) continue;
    known = true;
    const records = found.filter((record) => type === "ANY" || record.type === type);
    if (records.length > 0) return { kind: "answer", records: rotate(records, turn) };
  }
  return known ? NO_DATA : undefined;
}

/** NAME on each network, in order of the networks' names, then `NAME.NETWORK`. */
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

function localRecords(network: LocalNetwork, name: string): readonly NameRecord[] | undefined {
  return network.addresses.get(name)?.map((address) => addressRecord(address, TASK_TTL));
}

function recordsOf(
  index: NameIndex,
  networkId: NetworkId,
  name: string,
): readonly NameRecord[] | undefined {
  const tasksOf = name.startsWith(TASKS)
    ? index.servicesNamed(networkId, name.slice(TASKS.length))
    : [];
  const services = index.servicesNamed(networkId, name);
  // Any node may attach a container under any name; that must not take a service's connections.
  const taken = tasksOf.length + services.length > 0;
  const members = taken ? [] : index.membersNamed(networkId, name);
  if (!taken && members.length === 0) return undefined;
  const virtualIps = services.flatMap((service) => virtualIpsOf(service, networkId));
  // Without a virtual address (dnsrr), the name leads to the tasks.
  const spread = services.filter((service) => virtualIpsOf(service, networkId).length === 0);
  const tasks = [...tasksOf, ...spread].flatMap(({ id }) =>
    sorted(index.model.backends(id, networkId)),
  );
  const ready = [...tasks, ...members.filter((member) => member.ready)];
  const addresses = new Set(ready.flatMap(addressesOf));
  return [
    ...virtualIps.map((address) => addressRecord(address, VIRTUAL_IP_TTL)),
    ...[...addresses].map((address) => addressRecord(address, TASK_TTL)),
  ];
}

function virtualIpsOf({ virtualIps }: NetworkService, networkId: NetworkId): readonly string[] {
  return virtualIps.filter((one) => one.networkId === networkId).map(({ addr }) => addr);
}

/** Its host's address, for a task on its host's network. */
function addressesOf({ addresses, hostAddr }: NetworkMember): readonly string[] {
  return addresses.length === 0 && hostAddr !== "" ? [hostAddr] : addresses;
}

function addressRecord(address: string, ttl: number): NameRecord {
  return { type: address.includes(":") ? "AAAA" : "A", data: address, ttl };
}

function rotate<T>(items: readonly T[], turn: number): readonly T[] {
  const at = turn % items.length;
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
      .filter((member) => member.ready && member.networkId === network.id)
      .map((member) => ({ data: `${ownName(member)}.${network.name}`, ttl: TASK_TTL })),
  ]);
  if (names.length === 0) return NO_NAME;
  if (type !== "PTR" && type !== "ANY") return NO_DATA;
  return {
    kind: "answer",
    records: names.map(({ data, ttl }) => ({ type: "PTR", data: plainName(data), ttl })),
  };
}

function ownName({ taskName, aliases, taskId }: NetworkMember): string {
  return taskName || aliases[0] || taskId;
}

/** `4.3.2.1.in-addr.arpa` → 1.2.3.4, and `ip6.arpa` likewise. */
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
