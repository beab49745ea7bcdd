/** The conditions that a group waits for, on its way to either cluster. */

import type { ApiTask } from "../../../../shared/domain/api/api-types.ts";
import { isBind, USUAL_SOCKETS } from "../../../../shared/domain/labels/api-access.ts";
import { DEFAULTS } from "../../../../shared/domain/spec.ts";
import { isTerminal } from "../../../../shared/domain/task-state.ts";
import {
  describeGap,
  type NodeOf,
  type Replicas,
  replicasOf,
} from "../../../../shared/domain/verdict/replicas.ts";
import { isShort } from "../../../../shared/domain/verdict/verdict.ts";
import { mountsOf } from "../../../../shared/domain/volumes/kept-mounts.ts";
import { plainPath } from "../../../../shared/util/plain-path.ts";
import { serviceFacts, versionedFacts } from "../../../api/api-verdict.ts";
import { isLive } from "../swarm/snapshot.ts";
import {
  type ClusterName,
  containersWith,
  type Facts,
  isReported,
  type Member,
  mayComplete,
  mayWrite,
  type NodeFacts,
  namesOf,
  nodeOf,
  type PlacedContainer,
  SERVICE_ID_LABEL,
  TITLES,
  wantedTasks,
  wayOf,
} from "./facts.ts";
import { firstOf, type Step, type Waited } from "./steps.ts";
import { settled, replicasOf as writtenReplicas } from "./swarm-spec.ts";

/** A task without a health check counts as running before its program listens. */
export const WARM_UP_MS = 2_000;
/** Swarm watches a new task for as long before it goes on with an update. */
export const WATCH_MS = 5_000;
/** Then the proxies start anyway, because the others may need them to become healthy. */
const FIRST_WAVE_MS = 60_000;
const MAX_FAILURES = 3;
/** A service may fail until what it needs is healthy. Then it gets this long to recover. */
const RECOVERY_MS = 20_000;

export function withWay(members: readonly Member[], way: Member["choice"]): readonly Member[] {
  return members.filter((member) => wayOf(member) === way);
}

export function busyOf({ members }: Facts): readonly Member[] {
  return members.filter((member) => wayOf(member) !== "idle");
}

/**
 * Starts the services that read the Docker socket last. A proxy such as Traefik asks for the tasks
 * only every 15 s, so they must run when it starts.
 */
export function inWaves(
  facts: Facts,
  to: ClusterName,
  waited: Waited,
  start: (wave: readonly Member[]) => Step | undefined,
): Step | undefined {
  const readsApi = ({ skep }: Member): boolean =>
    mountsOf(skep.spec).some(
      (mount) =>
        isBind(mount) &&
        USUAL_SOCKETS.some((path) => plainPath(path) === plainPath(mount.Source ?? "")),
    );
  const first = busyOf(facts).filter((member) => !readsApi(member));
  const second = busyOf(facts).filter(readsApi);
  const step = start(first);
  const next = start(second);
  if (step !== undefined || next === undefined) return step;
  const key = "the first wave";
  const health = waited(key) < FIRST_WAVE_MS ? awaitHealth(facts, first, to, waited) : undefined;
  return health?.kind === "wait" ? { ...health, key, extraMs: FIRST_WAVE_MS } : (health ?? next);
}

/**
 * Waits until no container of these services can write any more. Neither cluster's word is enough:
 * a Swarm forgets the tasks of a node that is down.
 */
export function awaitEnd(
  facts: Facts,
  members: readonly Member[],
  clusters: readonly ClusterName[],
): Step | undefined {
  const text = firstOf(members, (member) =>
    firstOf(clusters, (cluster) => whyNotEnded(facts, member, cluster)),
  );
  const graces = members.map(
    ({ skep }) =>
      skep.spec.TaskTemplate?.ContainerSpec?.StopGracePeriod ?? DEFAULTS.container.StopGracePeriod,
  );
  const extraMs = Math.max(0, ...graces) / 1e6;
  return text === undefined ? undefined : { kind: "wait", key: namesOf(members), text, extraMs };
}

function whyNotEnded(facts: Facts, member: Member, cluster: ClusterName): string | undefined {
  const side = member[cluster];
  const subject = `the end of ${member.name} in ${TITLES[cluster]}`;
  const isPrepared = cluster === "skep" && member.migration.stage === "prepared";
  const live = side.tasks.filter(
    (task) => isLive(task) && task.NodeID && !(isPrepared && task.DesiredState === "ready"),
  );
  const writers = containersWith(facts, SERVICE_ID_LABEL, side.id).filter(mayWrite);
  const silent = silentNodeOf(facts, member);
  if (silent !== undefined) return `${subject}: ${silent.hostname} ${silent.trouble}`;
  return live.some((task) => isReported(facts, task)) || writers.length > 0 ? subject : undefined;
}

/** Returns a node that may run a writer of the member's data, and does not answer. */
export function silentNodeOf(facts: Facts, member: Member): NodeFacts | undefined {
  if (wayOf(member) !== "restart") return undefined;
  const live = [...member.swarm.tasks, ...member.skep.tasks].filter(isLive);
  return [...member.migration.places.map(({ nodeId }) => nodeId), ...live.map(nodeIdOf)]
    .map((id) => nodeOf(facts, id))
    .find((node) => node?.trouble !== undefined);
}

function nodeIdOf({ NodeID = "" }: ApiTask): string {
  return NodeID;
}

/** A task with a health check counts as running only when it is healthy, in both clusters. */
export function awaitHealth(
  facts: Facts,
  members: readonly Member[],
  cluster: ClusterName,
  waited: Waited,
): Step | undefined {
  const lacking = members.filter((member) => !isHealthy(facts, member, cluster));
  if (lacking.length === 0) return undefined;
  const states = lacking.map((member) => stateOf(facts, member, cluster)).join("; ");
  const text = `health in ${TITLES[cluster]}: ${states}`;
  if (!lacking.every((member) => failuresOf(member, cluster).length >= MAX_FAILURES)) {
    return { kind: "wait", key: "health", text };
  }
  const isTrying = lacking.some((member) =>
    wantedTasks(member[cluster]).some(({ Status }) => Status.State === "starting"),
  );
  if (isTrying || waited("recovery") < RECOVERY_MS) return { kind: "wait", key: "recovery", text };
  return { kind: "fail", reason: `tasks keep failing in ${TITLES[cluster]}: ${states}` };
}

/** Waits until the same tasks have run for so long. */
export function awaitCalm(
  members: readonly Member[],
  cluster: ClusterName,
  waited: Waited,
  { forMs, what }: { readonly forMs: number; readonly what: string },
): Step | undefined {
  const ids = members.flatMap((member) => wantedTasks(member[cluster]).map(({ ID }) => ID));
  const key = `${what} ${ids.toSorted()}`;
  if (members.length === 0 || waited(key) >= forMs) return undefined;
  return { kind: "wait", key, text: `${what} (${forMs / 1000} s)`, extraMs: forMs };
}

/** Waits until every node leads new connections to the given cluster. */
export function awaitPorts(
  facts: Facts,
  members: readonly Member[],
  to: ClusterName,
): Step | undefined {
  const ids = members.filter(hasMeshPorts).map(({ skep }) => skep.id);
  const late = facts.nodes.find(
    ({ trouble, takenOver }) =>
      trouble === undefined && ids.some((id) => takenOver.includes(id) !== (to === "skep")),
  );
  return late && { kind: "wait", key: "ports", text: `the published ports on ${late.hostname}` };
}

export function hasMeshPorts({ skep }: Member): boolean {
  return (skep.spec.EndpointSpec?.Ports ?? []).some(({ PublishMode }) => PublishMode !== "host");
}

export function neededTasks(member: Member, cluster: ClusterName): number {
  const { spec } = member[cluster];
  if (spec.Mode?.Global === undefined) return writtenReplicas(settled(spec));
  const wanted = new Set(wantedTasks(member[cluster]).map(nodeIdOf));
  return Math.max(wanted.size, member.migration.places.length);
}

/** A node that does not answer may still run its tasks, so `isReported` is asked as well. */
const ANY_NODE: NodeOf = (name) => ({ name, state: "ready", availability: "active" });

/** The migration knows how many tasks it needs, also while the spec says 0 or fits no node. */
export function replicasIn(member: Member, cluster: ClusterName): Replicas {
  const { id, spec, tasks } = member[cluster];
  // A server that has exited with 0 must not take a port.
  const mayEnd = mayComplete(spec) && (wayOf(member) !== "overlap" || !hasMeshPorts(member));
  const wanted = neededTasks(member, cluster);
  const own = serviceFacts({ ID: id, Spec: spec }, tasks);
  const service = { ...own, role: mayEnd ? "command" : "server", replicas: wanted } as const;
  // A Swarm keeps the ended tasks of nodes that a global service has left.
  return { ...replicasOf(service, versionedFacts(tasks), ANY_NODE), wanted };
}

function isHealthy(facts: Facts, member: Member, cluster: ClusterName): boolean {
  return (
    !isShort(replicasIn(member, cluster)) &&
    wantedTasks(member[cluster]).every((task) => isReported(facts, task))
  );
}

/** For each member that is not healthy in Skep, a container that has failed, or else still starts. */
export function unhealthyOf(
  facts: Facts,
): readonly { readonly name: string; readonly container: PlacedContainer }[] {
  return busyOf(facts).flatMap((member) => {
    if (isHealthy(facts, member, "skep")) return [];
    const starting = wantedTasks(member.skep).filter(({ Status }) => Status.State === "starting");
    const containers = containersWith(facts, SERVICE_ID_LABEL, member.skep.id);
    const container = firstOf([...failuresOf(member, "skep"), ...starting], ({ Status }) =>
      containers.find(({ Id }) => Id === Status.ContainerStatus?.ContainerID),
    );
    return container === undefined ? [] : [{ name: member.name, container }];
  });
}

/** The newest comes first. */
function failuresOf(member: Member, cluster: ClusterName): readonly ApiTask[] {
  const sinceMs = Date.parse(member[cluster].updatedAt ?? "");
  return member[cluster].tasks
    .filter(({ Status }) => ["failed", "rejected"].includes(Status.State))
    .filter(({ DesiredState }) => DesiredState !== "remove")
    .filter(({ Status }) => !(Date.parse(Status.Timestamp ?? "") < sinceMs))
    .sort((a, b) => Date.parse(b.Status.Timestamp ?? "") - Date.parse(a.Status.Timestamp ?? ""));
}

/** Like "shop_db runs 0 of 1 (on node-2: its task exited with code 1, and starts again)". */
export function stateOf(facts: Facts, member: Member, cluster: ClusterName): string {
  const { ready, idle, wanted, gaps } = replicasIn(member, cluster);
  const count = `${member.name} runs ${ready + idle.length} of ${wanted}`;
  // A slot that the service has given up may still have its ended tasks.
  const gap = gaps.find(({ task }) => task.desired !== "shutdown") ?? gaps[0];
  if (gap === undefined || ready + idle.length >= wanted) return count;
  const hostnameOf = (id: string): string => nodeOf(facts, id)?.hostname ?? id;
  const reason = describeGap(gap, (id) => ANY_NODE(hostnameOf(id)));
  const told = gap.kind === "failed" ? (gap.before ?? gap.task) : gap.task;
  const place = isTerminal(told.state) && told.node !== "" ? `on ${hostnameOf(told.node)}: ` : "";
  return `${count} (${place}${reason})`;
}

export function errorOf(facts: Facts, { NodeID, Status }: ApiTask): string {
  const hostname = nodeOf(facts, NodeID)?.hostname;
  return `${hostname === undefined ? "" : `on ${hostname}: `}${Status.Err ?? Status.State}`;
}
