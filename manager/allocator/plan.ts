/**
 * Allocates for services first, since their tasks wait for them, then for network hosts, since
 * tasks need their bridges, then for tasks. The view includes each decision at once, so that a plan
 * gives nothing twice.
 */

import type {
  Endpoint,
  NetworkAttachment,
  Port,
  Service,
  Task,
} from "../../shared/domain/objects.ts";
import { portKey } from "../../shared/domain/specs/published-ports.ts";
import { servedSpec } from "../../shared/domain/specs/served-spec.ts";
import {
  otherError,
  type TaskError,
  taskError,
  withError,
} from "../../shared/domain/task-reasons/words.ts";
import { isNetworkAttachment } from "../../shared/domain/tasks/task-networks.ts";
import type { Instant } from "../../shared/util/clock.ts";
import type { NetworkId, ServiceId } from "../../shared/util/ids.ts";
import { smallest } from "../store/smallest.ts";
import { SMALL_WRITE } from "../store/types.ts";
import { PENDING_MESSAGE, portsForTask } from "./allocation.ts";
import type { AllocatorView } from "./allocator-view.ts";
import { fixedOn, whyHeld } from "./fixed-address-plan.ts";
import { hasVirtualIp, needsOfSpec, publishesIngress } from "./needs.ts";
import { LINGER_MS, type NodeAction, planNetworkHost } from "./network-host-plan.ts";
import { NO_HOST } from "./network-hosts.ts";
import { FIRST_DYNAMIC_PORT, LAST_DYNAMIC_PORT } from "./port-book.ts";
import type { Outcome } from "./retry-queue.ts";

export type AllocatorAction =
  | { readonly table: "service"; readonly before: Service; readonly after: Service }
  | {
      readonly table: "task";
      readonly before: Task;
      /** Undefined to remove it. */
      readonly after: Task | undefined;
      readonly endpoint: Endpoint | undefined;
    }
  | NodeAction;

export interface AllocatorPlan {
  readonly actions: readonly AllocatorAction[];
  /** When to release a lingering address. */
  readonly wakeAt: Instant | null;
  /** The ids of its objects, if a small plan may overtake it. */
  readonly decided?: ReadonlySet<string>;
}

const NO_PORTS: readonly Port[] = Object.freeze([]);

/** @param limit approximate number of actions */
export function planAllocations(view: AllocatorView, now: Instant, limit: number): AllocatorPlan {
  const { waitingServices, waitingHosts, waitingTasks, releases } = view;
  const untried = waitingServices.untried + waitingHosts.untried + waitingTasks.untried;
  const actions = untried + view.networkHosts.dirty.size > limit ? planSmallest(view, now) : [];
  const mayGoOn = (): boolean => actions.length < limit;
  for (const before of view.abandoned.values()) {
    if (!mayGoOn()) break;
    actions.push({ table: "task", before, after: undefined, endpoint: undefined });
    view.abandoned.delete(before.id);
  }
  view.waitingServices.tryAll((id) => {
    const service = view.services.get(id);
    return service === undefined ? undefined : planService(view, service, actions);
  }, mayGoOn);
  for (const [networkHost, networks] of view.idle) {
    if (firstOf(networks) + LINGER_MS <= now) view.networkHosts.dirty.add(networkHost);
  }
  for (const networkHost of view.networkHosts.dirty) view.waitingHosts.enter(networkHost);
  view.networkHosts.dirty.clear();
  view.waitingHosts.tryAll(
    (networkHost) => planNetworkHost(view, networkHost, now, actions),
    mayGoOn,
  );
  view.waitingTasks.tryAll((id) => {
    const task = view.newTasks.get(id);
    return task === undefined ? undefined : planTask(view, task, now, actions);
  }, mayGoOn);
  const idleSince = Math.min(...[...view.idle.values()].map(firstOf));
  const wakeAt = Number.isFinite(idleSince) ? idleSince + LINGER_MS : null;
  // An address that this plan releases is still taken in the store until it is written.
  if (actions.length <= SMALL_WRITE || view.releases > releases) return { actions, wakeAt };
  return { actions, wakeAt, decided: new Set(actions.map(({ before }) => before.id)) };
}

/** Takes the three steps out of turn. The view must still have the decisions on all `busy` objects. */
export function planSmallest(
  view: AllocatorView,
  now: Instant,
  busy: ReadonlySet<string> = new Set(),
): AllocatorAction[] {
  const { waitingServices, waitingHosts, waitingTasks, networkHosts } = view;
  const actions: AllocatorAction[] = [];
  if ([waitingServices, waitingHosts, waitingTasks].some(({ isDue }) => isDue)) return actions;
  const tryService = (id: ServiceId): void => {
    const service = waitingServices.isUntried(id) && !busy.has(id) && view.services.get(id);
    if (service) waitingServices.settle(id, planService(view, service, actions));
  };
  const services = [...waitingServices.groups].flatMap((ids) => [...ids]);
  for (const id of smallest(services, (one) => view.replicasOf(one))) tryService(id);
  for (const [id] of smallest(networkHosts.joining, ([, replicas]) => replicas, 1)) {
    const networkHost = networkHosts.nodes.get(id)?.description?.networkHost ?? NO_HOST;
    if (networkHosts.nodesOf(networkHost).some((one) => busy.has(one.id))) continue;
    waitingHosts.settle(networkHost, planNetworkHost(view, networkHost, now, actions));
  }
  for (const id of smallest(waitingTasks.groups, ({ size }) => size).flatMap((ids) => [...ids])) {
    const task = view.newTasks.get(id);
    if (task === undefined || busy.has(id) || busy.has(task.serviceId)) continue;
    tryService(task.serviceId);
    waitingTasks.settle(id, planTask(view, task, now, actions));
  }
  return actions;
}

function firstOf(networks: ReadonlyMap<NetworkId, Instant>): Instant {
  return Math.min(...networks.values());
}

function noAddress(view: AllocatorView, id: NetworkId): TaskError {
  return view.networks.has(id)
    ? taskError({ kind: "no-address", network: id, networkName: view.nameOf(id) })
    : otherError(`network ${id} not found`);
}

interface Shortage {
  readonly resource: string;
  readonly error: TaskError;
}

/** As in Swarm; scripts read the first address. */
function ingressFirst(view: AllocatorView, networks: readonly NetworkId[]): readonly NetworkId[] {
  const isIngress = (id: NetworkId): number => (id === view.ingressId ? 1 : 0);
  return networks.toSorted((a, b) => isIngress(b) - isIngress(a));
}

function planService(view: AllocatorView, service: Service, actions: AllocatorAction[]): Outcome {
  const before: Endpoint = service.endpoint ?? { spec: {}, ports: [], virtualIps: [] };
  const spec = servedSpec(service);
  const needs = needsOfSpec(spec);
  // Edges connect to the tasks themselves, so routes alone need no virtual address.
  const balanced = view.wantedNetworks({ ...needs, ingress: publishesIngress(spec) });
  const wanted = hasVirtualIp(spec) ? ingressFirst(view, balanced) : [];
  const kept = before.virtualIps.filter(({ networkId }) => wanted.includes(networkId));
  let shortage: Shortage | undefined;
  const virtualIps = [...kept];
  for (const networkId of wanted) {
    if (kept.some((vip) => vip.networkId === networkId)) continue;
    const former = view.former.of(service, networkId);
    const isFree = (text: string): boolean => view.addresses.judge(networkId, text).kind === "free";
    const addresses =
      former.length > 0 && former.every(isFree) ? former : view.addresses.next(networkId, () => 0n);
    if (addresses === undefined) {
      shortage ??= { resource: networkId, error: noAddress(view, networkId) };
    } else {
      for (const addr of addresses) virtualIps.push({ networkId, addr });
    }
  }
  const ports = choosePorts(view, before.ports);
  if (ports === undefined) {
    const text = `no available port in ${FIRST_DYNAMIC_PORT}-${LAST_DYNAMIC_PORT}`;
    shortage ??= { resource: "tcp", error: otherError(text) };
  }
  if (needs.ingress && view.ingressId === undefined) {
    shortage ??= { resource: "ingress", error: otherError("the ingress network does not exist") };
  }
  // All or nothing: half an endpoint only takes addresses from others.
  const after: Endpoint =
    shortage === undefined
      ? { spec: before.spec, ports: ports ?? before.ports, virtualIps }
      : { ...before, virtualIps: kept };
  if (!sameEndpoint(before, after)) {
    const written = { ...service, endpoint: after };
    actions.push({ table: "service", before: service, after: written });
    view.putService(written);
  }
  if (shortage === undefined) {
    view.shortages.delete(service.id);
    view.waitingTasks.freed(endpointOfService(service));
    return undefined;
  }
  if (view.shortages.get(service.id)?.err !== shortage.error.err) {
    view.shortages.set(service.id, shortage.error);
    view.waitingTasks.freed(endpointOfService(service));
  }
  return shortage.resource;
}

function endpointOfService({ id }: Pick<Service, "id">): string {
  return `endpoint ${id}`;
}

function choosePorts(view: AllocatorView, ports: readonly Port[]): readonly Port[] | undefined {
  const isOpen = (port: Port): boolean =>
    port.publishMode === "ingress" && port.publishedPort === 0;
  if (!ports.some(isOpen)) return ports;
  const chosen: Port[] = [];
  const held: string[] = [];
  for (const port of ports) {
    const number = isOpen(port) ? view.ports.next(port.protocol) : port.publishedPort;
    if (number === undefined) break;
    chosen.push({ ...port, publishedPort: number });
    // Held at once, so that two of the service's ports differ.
    if (isOpen(port)) {
      view.ports.hold(portKey(number, port.protocol));
      held.push(portKey(number, port.protocol));
    }
  }
  for (const key of held) view.ports.release(key);
  return chosen.length === ports.length ? chosen : undefined;
}

function sameEndpoint(a: Endpoint, b: Endpoint): boolean {
  return (
    a.ports.every((port, at) => port.publishedPort === b.ports[at]?.publishedPort) &&
    a.virtualIps.length === b.virtualIps.length &&
    a.virtualIps.every((vip, at) => vip === b.virtualIps[at])
  );
}

function planTask(
  view: AllocatorView,
  task: Task,
  now: Instant,
  actions: AllocatorAction[],
): Outcome {
  const service = task.serviceId === "" ? undefined : view.services.get(task.serviceId);
  const endpoint = service?.endpoint;
  const write = (after: Task): void => {
    actions.push({ table: "task", before: task, after, endpoint });
    view.putTask(after);
  };
  const tell = (error: TaskError): void => {
    if (task.status.err === error.err) return;
    write({ ...task, status: { ...withError(task.status, error), timestampMs: now } });
  };
  const needs = view.needsOf(task);
  if (needs === undefined) return `spec ${task.serviceId}`;
  const shortage = service && view.shortages.get(service.id);
  if (service !== undefined && shortage !== undefined) {
    tell(shortage);
    return endpointOfService(service);
  }
  const held = whyHeld(view, task);
  if (held !== undefined) {
    tell(held);
    view.awaitingHolder.add(task.id);
    return `holder ${task.id}`;
  }
  const networks: NetworkAttachment[] = [];
  for (const networkId of view.wantedNetworks(needs)) {
    const config = task.ownSpec?.Networks?.find(({ Target }) => Target === networkId);
    const fixed = fixedOn(view, task, networkId);
    const found =
      fixed.length === 0
        ? addressesFor(view, networkId, config?.Addresses ?? [])
        : (view.addresses.completed(networkId, fixed) ?? noAddress(view, networkId));
    const addresses = "err" in found ? (view.inheritable(task, networkId) ?? found) : found;
    if ("err" in addresses) {
      tell(addresses);
      return networkId;
    }
    networks.push({ networkId, addresses, aliases: config?.Aliases ?? [] });
  }
  const attachment = isNetworkAttachment(task);
  write({
    ...task,
    networks,
    endpointPorts: portsForTask(view.specOf(task) ?? {}, endpoint?.ports ?? NO_PORTS),
    status: attachment
      ? // Its container exists already.
        { state: "running", timestampMs: now, message: "attached" }
      : { state: "pending", timestampMs: now, message: PENDING_MESSAGE },
  });
  return undefined;
}

/** Returns addresses, or why there are none. */
function addressesFor(
  view: AllocatorView,
  networkId: NetworkId,
  wanted: readonly string[],
): readonly string[] | TaskError {
  if (wanted.length > 0) {
    const judged = wanted.map((text) => view.addresses.judge(networkId, text));
    const bad = judged.find(({ kind }) => kind !== "free");
    const name = view.nameOf(networkId);
    const texts = judged.map(({ cidr }) => cidr);
    if (bad === undefined && view.addresses.areOfOneSegment(networkId, texts)) return texts;
    if (bad === undefined) {
      return otherError(
        `addresses ${texts.join(" and ")} are not in one segment of network ${name}`,
      );
    }
    const fault = bad.kind === "taken" ? "is already in use on" : "is not in";
    return otherError(`address ${bad.cidr} ${fault} network ${name}`);
  }
  // Leaves an address for every network host that is not on the network yet; without one, it could
  // not run tasks.
  const lacking = BigInt(
    Math.max(0, view.networkHosts.count - view.networkHosts.attachedCount(networkId)),
  );
  const spare = (size: bigint): bigint => (lacking < size / 4n ? lacking : size / 4n);
  return view.addresses.next(networkId, spare) ?? noAddress(view, networkId);
}
