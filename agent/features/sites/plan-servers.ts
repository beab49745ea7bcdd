/** Decides which servers a backend should have, and the commands that lead there. */
import type { SiteOrder } from "../../../shared/features/sites/sites-topic.ts";
import type { HostPort } from "../../../shared/util/host-port.ts";
import type { TaskId } from "../../../shared/util/ids.ts";
import type { NetworkMember } from "../../network/model.ts";
import type { ObservedServer } from "./haproxy/answers.ts";
import {
  addServer,
  type Command,
  disableServer,
  enableChecks,
  enableServer,
  endRequests,
  removeServer,
  setWeight,
} from "./haproxy/commands.ts";
import { type Pins, pinsOf, planPins } from "./plan-pins.ts";
import type { Pool } from "./wanted.ts";

/** What decides a backend's servers. */
export interface PoolView {
  readonly pool: Pool;
  /** False if the orders no longer have the pool. Its backend then only finishes its requests. */
  readonly isOrdered: boolean;
  /** The service's members of the ingress network. */
  readonly members: readonly NetworkMember[];
  readonly canary: SiteOrder["canary"];
  readonly detours?: SiteOrder["detours"];
  readonly sticky?: boolean | undefined;
  readonly newVersion?: SiteOrder["newVersion"];
  /** HAProxy's path of a unix socket that gets the requests while no task can take them. */
  readonly backup: string | undefined;
}

export interface UsedTask extends HostPort {
  readonly taskId: TaskId;
}

export interface WantedServer {
  /** A task's server is named `TASK_ID:ADDRESS:PORT`, so a new address makes a new server. */
  readonly name: string;
  readonly address: string;
  readonly weight: number;
  /** True for a new task of a sticky site, which for now gets only the requests that name it. */
  readonly isSettling?: boolean;
  readonly options: readonly string[];
}

export interface ServersPlan {
  /** These commands come before a change of the routes, and `leave` comes after it. */
  readonly join: readonly Command[];
  readonly leave: readonly Command[];
  /** True while the backend has a server that it should lose. */
  readonly isDraining: boolean;
  readonly isSettling: boolean;
}

const BACKUP = "backup";
const MAX_WEIGHT = 256;

const TASK_OPTIONS: readonly string[] = [
  // The checks find a dead task while the managers or skepd are away. A failed connect counts too.
  "check inter 10s fastinter 200ms downinter 500ms rise 1 fall 3",
  "observe layer4 error-limit 1 on-error fail-check",
  // A request fails if the task closes an idle connection just then, so HAProxy closes it first.
  "pool-purge-delay 500ms",
].flatMap((words) => words.split(" "));

/** A request that retries its connect still refers to the server for a moment. */
const REMOVE_AFTER_SECONDS = 3;

/** Within this time, every edge knows a new task. HAProxy counts whole seconds. */
const SETTLE_SECONDS = 2;

export function taskOf(serverName: string): TaskId | undefined {
  return serverName === BACKUP ? undefined : (serverName.split(":")[0] as TaskId);
}

/** Returns the tasks that get requests. */
export function usedTasks(servers: readonly ObservedServer[]): readonly UsedTask[] {
  return servers.flatMap(({ name, isUp, weight }) => (isUp && weight > 0 && taskAt(name)) || []);
}

export function taskAt(serverName: string): UsedTask | undefined {
  const [, taskId, host = "", port] = /^([^:]+):(.+):(\d+)$/.exec(serverName) ?? [];
  return taskId ? { taskId: taskId as TaskId, host, port: Number(port) } : undefined;
}

/** Returns where this host reaches the task's port, or undefined if it can't. */
export function endpointOf(
  { addresses, hostAddr, hostPorts }: NetworkMember,
  port: number,
): HostPort | undefined {
  if (hostAddr === "") return addresses[0] === undefined ? undefined : { host: addresses[0], port };
  const mapped = hostPorts.find((one) => one.targetPort === port && one.protocol === "tcp");
  return { host: hostAddr, port: mapped?.publishedPort ?? port };
}

function protocolWords({ protocol }: Pick<Pool, "protocol">): readonly string[] {
  return protocol === "h2c" ? ["proto", "h2"] : [];
}

type Target = Pick<Pool, "port" | "protocol">;

/** Says where each task serves the requests for `usual`. An outdated task may serve them nowhere. */
export function targetsOf(
  usual: Target,
  detours: SiteOrder["detours"] = [],
): (taskId: TaskId) => Target | undefined {
  const elsewhere = new Map(
    detours
      .filter(({ port, protocol }) => port === usual.port && protocol === usual.protocol)
      .flatMap(({ tasks: ids, instead }) => ids.map((id) => [id, instead] as const)),
  );
  return (taskId) => (elsewhere.has(taskId) ? elsewhere.get(taskId) : usual);
}

export function wantedServers(
  { pool, isOrdered, members, canary, detours, sticky, backup }: PoolView,
  observed: readonly ObservedServer[],
): readonly WantedServer[] {
  if (!isOrdered) return [];
  const targetOf = targetsOf(pool, detours);
  const canaries = new Set(canary?.tasks);
  const tasks = members.flatMap((member) => {
    const target = targetOf(member.taskId);
    const endpoint = member.ready && target ? endpointOf(member, target.port) : undefined;
    if (target === undefined || endpoint === undefined) return [];
    const { host, port } = endpoint;
    const address = host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
    const name = `${member.taskId}:${host}:${port}`;
    return [{ name, address, target, isCanary: canaries.has(member.taskId) }];
  });
  const down = downNames(observed);
  const usable = tasks.filter(({ name }) => !down.has(name));
  const canaryCount = usable.filter(({ isCanary }) => isCanary).length;
  const weights = weightsOf(canary?.percent ?? 0, canaryCount, usable.length - canaryCount);
  const weighted = tasks.map(({ name, address, target, isCanary }) => ({
    name,
    address,
    weight: isCanary ? weights.canary : weights.stable,
    options: [...TASK_OPTIONS, ...protocolWords(target)],
  }));
  const servers = sticky ? withSettling(weighted, observed) : weighted;
  if (backup === undefined) return servers;
  // Without the pool, a later request would follow an earlier one to the backup.
  const options = ["backup", "pool-max-conn", "0", ...protocolWords(pool)];
  return [...servers, { name: BACKUP, address: `unix@${backup}`, weight: 1, options }];
}

/**
 * A visitor's next request may go to another edge, which would not honour a cookie for a task that
 * it does not know yet. So a new task gets no new visitors at first, unless no other task can.
 */
function withSettling(
  servers: readonly WantedServer[],
  observed: readonly ObservedServer[],
): readonly WantedServer[] {
  const byName = new Map(observed.map((server) => [server.name, server]));
  const isSettled = ({ name }: WantedServer): boolean => {
    const { isEnabled = false, weight = 0, unchangedSeconds = 0 } = byName.get(name) ?? {};
    return isEnabled && (weight > 0 || unchangedSeconds >= SETTLE_SECONDS);
  };
  if (!servers.some((one) => one.weight > 0 && isSettled(one) && byName.get(one.name)?.isUp)) {
    return servers;
  }
  return servers.map((one) =>
    one.weight === 0 || isSettled(one) ? one : { ...one, weight: 0, isSettling: true },
  );
}

export function wantedPins(
  backend: string,
  { pool, sticky, newVersion }: PoolView,
  wanted: readonly WantedServer[],
  observed: readonly ObservedServer[] = [],
): Pins {
  if (!sticky) return new Map();
  const down = downNames(observed);
  const balanced = wanted.flatMap(({ name, weight, isSettling }) => {
    const taskId = taskOf(name);
    return taskId && (weight > 0 || isSettling) && !down.has(name) ? [{ name, taskId }] : [];
  });
  return pinsOf(backend, pool.serviceId, balanced, newVersion);
}

function downNames(observed: readonly ObservedServer[]): ReadonlySet<string> {
  return new Set(observed.flatMap((one) => (one.isEnabled && !one.isUp ? [one.name] : [])));
}

/** Returns the weights of one task of each kind that come closest to the canaries' share. */
export function weightsOf(
  percent: number,
  canaries: number,
  stables: number,
): { readonly canary: number; readonly stable: number } {
  if (canaries === 0 || stables === 0) return { canary: 1, stable: 1 };
  if (percent === 0) return { canary: 0, stable: 1 };
  if (percent === 100) return { canary: 1, stable: 0 };
  const ratio = (percent * stables) / ((100 - percent) * canaries);
  let best = { canary: 1, stable: 1, error: Number.POSITIVE_INFINITY };
  for (let stable = 1; stable <= MAX_WEIGHT; stable++) {
    const canary = Math.min(MAX_WEIGHT, Math.max(1, Math.round(stable * ratio)));
    const error = Math.abs(canary / stable - ratio);
    if (error < best.error) best = { canary, stable, error };
  }
  return { canary: best.canary, stable: best.stable };
}

/** Returns what follows a server's name, in the configuration and in a command alike. */
export function serverWords({ address, weight, options }: WantedServer): readonly string[] {
  return [address, "weight", String(weight), ...options];
}

export function planServers(
  backend: string,
  view: PoolView,
  observed: readonly ObservedServer[],
  observedPins: Pins = new Map(),
): ServersPlan {
  const wanted = wantedServers(view, observed);
  const byName = new Map(observed.map((server) => [server.name, server]));
  const joinOf = (server: WantedServer): readonly Command[] =>
    planJoin(`${backend}/${server.name}`, server, byName.get(server.name));
  const settling = wanted.filter(({ isSettling }) => isSettling);
  // A server gets its pins before its weight, so that its first answer already sets its cookie.
  // The heavier servers come first, so that the weights are never all 0.
  const join = [
    ...settling.flatMap(joinOf),
    ...planPins(wantedPins(backend, view, wanted, observed), observedPins),
    ...wanted
      .filter(({ isSettling }) => !isSettling)
      .toSorted((a, b) => b.weight - a.weight)
      .flatMap(joinOf),
  ];
  const names = new Set(wanted.map(({ name }) => name));
  const unwanted = observed.filter(({ name }) => !names.has(name));
  const known = new Set(view.members.map(({ taskId }) => taskId));
  const leave = unwanted.flatMap((server) => {
    const taskId = taskOf(server.name);
    const isGone = taskId !== undefined && !known.has(taskId);
    return planLeave(`${backend}/${server.name}`, server, isGone);
  });
  return { join, leave, isDraining: unwanted.length > 0, isSettling: settling.length > 0 };
}

function planJoin(
  path: string,
  wanted: WantedServer,
  observed: ObservedServer | undefined,
): readonly Command[] {
  const enable = [...(wanted.name === BACKUP ? [] : [enableChecks(path)]), enableServer(path)];
  if (observed === undefined) return [addServer(path, serverWords(wanted)), ...enable];
  return [
    ...(observed.weight === wanted.weight ? [] : [setWeight(path, wanted.weight)]),
    ...(observed.isEnabled ? [] : enable),
  ];
}

/**
 * A leaving server first gets the weight 0, with which its checks go on. They tell a task on a dead
 * node, whose requests would hang until TCP gives up, from one that has only closed its port.
 */
function planLeave(path: string, server: ObservedServer, isGone: boolean): readonly Command[] {
  const { isEnabled, isUp, isSilent, weight, open, unchangedSeconds } = server;
  if (isEnabled && weight > 0) return [setWeight(path, 0)];
  if (open > 0) return !isUp && (isSilent || isGone) ? [endRequests(path)] : [];
  if (isEnabled) return [disableServer(path)];
  return unchangedSeconds >= REMOVE_AFTER_SECONDS ? [removeServer(path)] : [];
}
