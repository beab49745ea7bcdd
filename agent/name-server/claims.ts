/** Decides who has a name on a network, and which of its holders an answer contains. */
import type { NetworkId, TaskId } from "../../shared/util/ids.ts";
import type { NetworkMember, NetworkService } from "../network/model.ts";
import { isStarting, isUp, TASKS } from "../network/own-service.ts";
import { type NameIndex, plainName, sorted } from "./name-index.ts";

/**
 * Lists the kinds of names, the strongest first. The operator and the managers choose names of the
 * first four kinds. A node chooses the others, so they never override a name of an earlier kind.
 */
const KINDS = [
  "tasks",
  "service",
  "task",
  "host name",
  "container id",
  "node's host name",
  "attached",
] as const;

type Kind = (typeof KINDS)[number];

export interface Claim {
  /** The kind is "local" for a name on one of the engine's own networks. */
  readonly kind: Kind | "local";
  readonly virtualIps?: readonly string[];
  readonly members?: readonly NetworkMember[];
  readonly local?: readonly string[];
  /** True for a service's host name that no task has now, as after a stop. */
  readonly isVacant?: boolean;
}

export interface Self {
  /** The id is empty if the managers have not reported the asking container. */
  readonly taskId: TaskId | "";
  /** The task's health check connects to these names of its service (../network/own-service.ts). */
  readonly checkedNames?: readonly string[];
}

/**
 * Returns the claims of the strongest kind, in their order. It also keeps all local claims, because
 * only this node decides the names on the engine's own networks.
 */
export function strongest<One extends Claim>(claims: readonly One[]): readonly One[] {
  const best = KINDS.find((kind) => claims.some((claim) => claim.kind === kind));
  return claims.filter(({ kind }) => kind === best || kind === "local");
}

/** The part of the index in which a name is looked up. */
export type Names = Pick<
  NameIndex,
  "model" | "servicesNamed" | "servicesWithHostname" | "membersNamed"
>;

/** Returns the names that the operator has given to one stack's services and their tasks. */
export function namesOfStack(index: NameIndex, stack: string): Names {
  const { model } = index;
  return {
    model,
    servicesNamed: (networkId, name) =>
      index.servicesNamed(networkId, name).filter((service) => service.stack === stack),
    servicesWithHostname: (networkId, name) =>
      index.servicesWithHostname(networkId, name).filter((service) => service.stack === stack),
    membersNamed: (networkId, name) =>
      index
        .membersNamed(networkId, name)
        .filter((member) => kindOf(member, name) === "host name")
        .filter(({ serviceId }) => serviceId !== "" && model.service(serviceId)?.stack === stack),
  };
}

/** Returns who holds the name on the network, or undefined if the network has no such name. */
export function claimOn(
  index: Names,
  networkId: NetworkId,
  name: string,
  self: Self,
): Claim | undefined {
  const ofService = serviceClaim(index, networkId, name, self);
  if (ofService !== undefined) return ofService;
  const ofMembers = memberClaim(index, networkId, name, self);
  if (ofMembers?.kind === "task") return ofMembers;
  return hostnameClaim(index, networkId, name, self, ofMembers) ?? ofMembers;
}

/**
 * A host name without a template is a name of its service, as in Compose. A client that resolves it
 * once must outlast the task, so it gets the virtual address. The service's own tasks don't.
 */
function hostnameClaim(
  index: Names,
  networkId: NetworkId,
  name: string,
  { taskId }: Self,
  ofMembers: Claim | undefined,
): Claim | undefined {
  const all = index.servicesWithHostname(networkId, name);
  const hasName = ({ serviceId }: NetworkMember): boolean => all.some(({ id }) => id === serviceId);
  if (all.length === 0 || (taskId !== "" && [...index.model.membersOf(taskId)].some(hasName))) {
    return undefined;
  }
  const holders = ofMembers?.kind === "host name" ? (ofMembers.members ?? []) : [];
  // Services may share a host name with a job that has ended.
  const services = all.filter(
    ({ id }) => holders.length === 0 || holders.some(({ serviceId }) => serviceId === id),
  );
  return {
    kind: "host name",
    virtualIps: services.flatMap((service) => virtualIpsOf(service, networkId)),
    members: holders.filter((member) => !hasName(member)),
    isVacant: ofMembers?.kind !== "host name",
  };
}

function serviceClaim(
  index: Names,
  networkId: NetworkId,
  name: string,
  { taskId, checkedNames = [] }: Self,
): Claim | undefined {
  const listed = name.startsWith(TASKS)
    ? index.servicesNamed(networkId, name.slice(TASKS.length))
    : [];
  const named = index.servicesNamed(networkId, name);
  if (listed.length + named.length === 0) return undefined;
  const virtualIps = named.flatMap((service) => virtualIpsOf(service, networkId));
  // Without a virtual address (dnsrr), the name leads to the tasks.
  const spread = named.filter((service) => virtualIpsOf(service, networkId).length === 0);
  const tasks = [...listed, ...spread].flatMap(({ id }) =>
    sorted(index.model.tasksOf(id, networkId)),
  );
  const kind = named.length > 0 ? "service" : "tasks";
  const ready = tasks.filter((task) => (kind === "tasks" ? isUp(task) : task.ready));
  const starting = tasks.filter(isStarting);
  const own = starting.filter((task) => task.taskId === taskId);
  if (own.length > 0 && checkedNames.includes(name)) return { kind, virtualIps, members: own };
  // Programs read an empty `tasks.NAME` as "no member runs yet".
  if (ready.length > 0 || kind === "tasks") return { kind, virtualIps, members: ready };
  const standby = tasks.filter((task) => task.standby && task.taskId === taskId);
  // A failing traffic check must not make the health check fail too.
  if (standby.length > 0 && checkedNames.includes(name))
    return { kind, virtualIps, members: standby };
  const hosts = starting.filter((task) => task.hostname === name && !task.hostnameFromNode);
  return { kind, virtualIps, members: own.length > 0 ? own : hosts };
}

export function virtualIpsOf(
  { virtualIps }: NetworkService,
  networkId: NetworkId,
): readonly string[] {
  return virtualIps.filter((one) => one.networkId === networkId).map(({ addr }) => addr);
}

function memberClaim(
  index: Names,
  networkId: NetworkId,
  name: string,
  { taskId }: Self,
): Claim | undefined {
  const all = index.membersNamed(networkId, name);
  const kind = KINDS.find((one) => all.some((member) => kindOf(member, name) === one));
  if (kind === undefined) return undefined;
  const holders = all.filter((member) => kindOf(member, name) === kind);
  const own = holders.filter((member) => member.taskId === taskId);
  // No two containers have the same id, so one of the nodes has reported a false one.
  if (kind === "container id" && holders.length > 1) return { kind, members: own };
  const ready = holders.filter(isUp);
  // Members of a clustered program must find each other to become healthy.
  const starting = kind === "attached" ? [] : holders.filter(isStarting);
  const isNew = own.some(isStarting);
  return { kind, members: ready.length === 0 ? starting : isNew ? own : ready };
}

function kindOf(member: NetworkMember, name: string): Kind {
  if (member.serviceId === "") return "attached";
  if (plainName(member.taskName) === name) return "task";
  if (member.hostname !== name) return "container id";
  return member.hostnameFromNode ? "node's host name" : "host name";
}
