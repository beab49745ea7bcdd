/** Decides where a task with local volumes or folders may run, or what it waits for. */

import type { Advice, Alternative } from "../../shared/domain/advice.ts";
import { runOf } from "../../shared/domain/labels/run-label.ts";
import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import { isAnswering } from "../../shared/domain/nodes/node-absence.ts";
import { removalOf } from "../../shared/domain/nodes/node-removal.ts";
import type { Service, Task, VolumeHome } from "../../shared/domain/objects.ts";
import { isPerNode } from "../../shared/domain/specs/service-mode.ts";
import { lacksRoomAtHome, type TaskReason } from "../../shared/domain/task-reasons/reason.ts";
import { otherError, type TaskError, taskError } from "../../shared/domain/task-reasons/words.ts";
import { isOnNode, isWanted } from "../../shared/domain/task-state.ts";
import { parseFolderName, shownName } from "../../shared/domain/volumes/folders.ts";
import type { Instant } from "../../shared/util/clock.ts";
import { inOrder, sh } from "../../shared/util/command-line.ts";
import { recoveryAdvice } from "../volumes/advice.ts";
import { choiceOf, emptyStart } from "../volumes/alternatives.ts";
import { earlierWriter, isKeeper, isSameSlot, type Need, renamedWriter } from "../volumes/claim.ts";
import { hasNamesake } from "../volumes/copies.ts";
import { currentHome, isLive } from "../volumes/current-home.ts";
import { binds, engineOf, hasRun, isAt } from "../volumes/home.ts";
import { VOLUME_LABEL } from "../volumes/labels.ts";
import { predecessorOf } from "../volumes/mounts/awaiting.ts";
import { awaitingText } from "../volumes/mounts/words.ts";
import { awaitsNodesUntil, excusesOf, holdReason } from "../volumes/moving.ts";
import { needsHome, waitsForHome } from "../volumes/policy.ts";
import { isLost } from "../volumes/records.ts";
import { nodeWord } from "../volumes/recovery.ts";
import { foldersBeside, followedHomes } from "../volumes/shared-folders.ts";
import { type RemovedWriter, removedWriter, SILENCE_IT } from "../volumes/sole-writers.ts";
import { trackedVolumesOf } from "../volumes/ties.ts";
import { rejectionOf } from "./filters.ts";
import { chooseBeforeFirstData } from "./first-data.ts";
import type { Requirements } from "./requirements.ts";
import type { SchedulerNode } from "./scheduler-node.ts";
import type { SchedulerView } from "./scheduler-view.ts";

/** A person must choose which of the volumes to give up. */
const ANY_NAME = ["NAME"];

/** A way that loses no data. A task's error has its command behind the `aim`. */
interface WayOn extends Alternative {
  readonly aim: string;
}

export type NodeTest = (node: SchedulerNode) => boolean;

export type VolumeChoice =
  | { readonly kind: "node"; readonly node: SchedulerNode }
  /** The best node that passes the first of these tests that any passes; else the best of all. */
  | { readonly kind: "any"; readonly tests: readonly NodeTest[] }
  | {
      readonly kind: "wait";
      readonly reason: TaskError;
      readonly until?: Instant;
      /** The commands of the error as a list, which is not stored. */
      readonly advice?: Advice;
    };

export interface VolumeTask {
  readonly view: SchedulerView;
  readonly task: Task;
  readonly requirements: Requirements;
  readonly needs: readonly Need[];
}

export function chooseByVolumes(input: VolumeTask, now: Instant): VolumeChoice {
  const { view, task, needs } = input;
  const held = holdReason(view.volumes, task);
  if (held !== undefined) return { kind: "wait", reason: held };
  const heardBy = needs.length > 0 ? awaitsNodesUntil(view.volumes, now) : undefined;
  if (heardBy !== undefined)
    return { kind: "wait", reason: taskError({ kind: "nodes-unheard" }), until: heardBy };
  const { homes, waits } = bondsOf(input);
  const removed = removedWriter(view.volumes, task, now);
  const hasWriter = (home: VolumeHome): boolean => home.nodeId === removed?.writer.nodeId;
  if (removed !== undefined && !(waits && homes.some(hasWriter)))
    return { kind: "wait", reason: reasonToAwait(input, removed), until: removed.until };
  if (homes.length > 0 && waits) return chooseHome(input, homes, now);
  const writer = writerReason(input);
  if (writer !== undefined) return { kind: "wait", reason: writer };
  const early = chooseBeforeFirstData(input, (one) => fits(input, one), now);
  if (early !== undefined) return early;
  for (const home of homes) {
    const choice = tryHome(input, home);
    if (choice !== undefined) return choice;
  }
  const sharers = sharersOf(input);
  const mayHave = mayHaveFolders(input);
  const suits: NodeTest = (one) => fits(input, one) && (mayHave?.(one) ?? true);
  const node = preferredNodes(input, sharers).find(suits);
  if (node !== undefined) return { kind: "node", node };
  if (mayHave !== undefined && homes.length > 0) {
    return view.rankedNodes.some(suits)
      ? { kind: "any", tests: [mayHave] }
      : chooseHome(input, homes, now);
  }
  const isFirst = needs.some(({ home }) => home === undefined) && homes.length === 0;
  const service = isFirst && view.nodeCount > 1 && view.volumes.service(task.serviceId);
  const until = service ? view.volumes.arrivals.settlesAt(service, now) : now;
  if (until > now) return { kind: "wait", reason: otherError(""), until };
  return { kind: "any", tests: testsOf(input, sharers) };
}

export interface Bonds {
  readonly homes: readonly VolumeHome[];
  /** False if the task runs elsewhere when it can't run at these homes. */
  readonly waits: boolean;
}

/** The task's own homes, and those of other services whose folders it mounts. */
export function bondsOf({ view, task, requirements, needs }: VolumeTask): Bonds {
  const own = needs.map(({ home }) => home).filter(binds);
  const waits = needs.some((need) => need.waits);
  // Replicas with a limit per node must spread.
  if (requirements.maxReplicas > 0 && needs.length === 0) return { homes: own, waits };
  const constraints = requirements.class.checks.find(({ name }) => name === "constraints");
  const followed = followedHomes(view.volumes, task, ({ nodeId }) => {
    const node = view.node(nodeId);
    return node === undefined || constraints?.refuses(node) !== true;
  });
  const spec = view.volumes.service(task.serviceId)?.spec ?? {};
  const follows = followed.length > 0 && waitsForHome(spec, true);
  return { homes: [...own, ...followed], waits: waits || follows };
}

/** True if a home, or a service that shares its data, has a say in where the task runs. */
export function isTiedToData(input: VolumeTask): boolean {
  if (input.needs.some((need) => !need.isReleased) || bondsOf(input).homes.length > 0) return true;
  const sharers = sharersOf(input);
  return sharers.services.length > 0 || preferredNodes(input, sharers).length > 0;
}

/** For a task that seeks its folder: false for the nodes that rejected it since it last ran. */
function mayHaveFolders({ view, task, needs }: VolumeTask): NodeTest | undefined {
  const sought = needs.find(({ seeks }) => seeks);
  if (sought === undefined) return undefined;
  const lacking = new Set<string>();
  for (const { task: earlier } of view.volumes.usesOf(sought.name)) {
    if (hasRun(earlier) || earlier.specVersion !== task.specVersion) break;
    if (earlier.status.state === "rejected") lacking.add(earlier.nodeId);
  }
  return ({ node }) => !lacking.has(node.id);
}

function fits({ view, task, requirements }: VolumeTask, node: SchedulerNode): boolean {
  const ours = view.tasksOn(task.serviceId, node.slot);
  const excuses = excusesOf(view.volumes, task, node.node);
  const checks = requirements.class.checks.filter(({ name }) => !excuses.includes(name));
  return rejectionOf({ checks }, node, ours, requirements.maxReplicas) === undefined;
}

/** The home's own node; if that refuses the task, the others of its engine too. */
function nodesAt(input: VolumeTask, home: VolumeHome): readonly SchedulerNode[] {
  const { view } = input;
  const own = view.node(home.nodeId);
  if (own !== undefined && (fits(input, own) || engineOf(own.node) === "")) return [own];
  const others = view.rankedNodes.filter(
    (one) => one !== own && isAt(home, one.node.id, view.volumes.nodeOf),
  );
  return own === undefined ? others : [own, ...others];
}

/** The home's node, or the ready one that its machine has become by joining again. */
function keeperOf(input: VolumeTask, home: VolumeHome): SchedulerNode | undefined {
  const ready = nodesAt(input, home).find(({ node }) => node.status.state === "ready");
  return ready ?? input.view.node(home.nodeId);
}

/** For a task that waits for its data. */
function chooseHome(input: VolumeTask, homes: readonly VolumeHome[], now: Instant): VolumeChoice {
  const { view } = input;
  const first = homes[0] as VolumeHome;
  const own = keeperOf(input, first);
  const all = nodesAt(input, first);
  const isThere = (home: VolumeHome): boolean =>
    home.nodeId === first.nodeId ||
    all.some(({ node }) => isAt(home, node.id, view.volumes.nodeOf));
  if (!homes.every(isThere)) {
    const volumes = homes.map(({ id }) => shownName(id));
    const hostnames = homes.map(({ hostname }) => hostname);
    const lost = homes.filter((home) => isLost(view.volumes, home)).map(({ id }) => id);
    const cause = { kind: "split-homes", volumes, hostnames } as const;
    return waitFor(input, homes, cause, lost.length > 0 ? lost : ANY_NAME, now);
  }
  const writer = all.some(({ ready }) => ready) ? writerReason(input) : undefined;
  if (writer !== undefined) return { kind: "wait", reason: writer };
  const node = all.find((one) => fits(input, one));
  if (node !== undefined) return { kind: "node", node };
  const volumes = [...new Set(homes.map(({ id }) => shownName(id)))];
  const place = own ? refusingNode(input, own) : { node: first.nodeId, hostname: first.hostname };
  const ids = homes.map(({ id }) => id);
  return waitFor(input, homes, { kind: "home", volumes, ...place }, ids, now);
}

function refusingNode(input: VolumeTask, one: SchedulerNode) {
  const { view, task, requirements } = input;
  const ours = view.tasksOn(task.serviceId, one.slot);
  const filter = rejectionOf(requirements.class, one, ours, requirements.maxReplicas);
  return {
    node: one.node.id,
    hostname: hostnameOf(one.node),
    refusal: refusalOf(input, one) ?? "",
    ...(filter && { filter }),
  };
}

/** The advice begins with what keeps the newest data. A lack of room is no reason to give them up. */
function waitFor(
  input: VolumeTask,
  homes: readonly VolumeHome[],
  cause: TaskReason,
  names: readonly string[],
  now: Instant,
): VolumeChoice {
  const keepers = homes.flatMap((home) => keeperOf(input, home) ?? []);
  const areUp =
    keepers.length === homes.length &&
    keepers.every(({ node }) => node.status.state === "ready") &&
    homes.every(({ fault }) => fault === undefined);
  const { volumes } = input.view;
  const isKept = isKeeper(volumes, input.task);
  const lost = areUp || isKept ? undefined : recoveryAdvice(volumes, homes, now);
  const ways = isKept ? [scaleUp(input)] : areUp ? waysWhileUp(input, homes, keepers) : [];
  const isFull = areUp && lacksRoomAtHome(cause);
  const last = lost?.isPending || isFull ? undefined : emptyStart(volumes, names);
  const sentences = [
    isFull && "It starts when that node has room.",
    lost?.text,
    ...ways.map(({ aim, command }) => `${aim}: \`${command}\`.`),
    last &&
      `To start without the data: \`${last.command}\`, or the label ${VOLUME_LABEL.name}=anywhere`,
  ];
  const alternatives = ways.map(({ text, command }) => ({ text, command }));
  return {
    kind: "wait",
    reason: taskError(cause, sentences.filter(Boolean).join(" ")),
    ...(lost?.until !== undefined && { until: lost.until }),
    // A list has only commands that can be pasted as they are.
    advice: choiceOf(
      volumes,
      homes,
      lost ?? { alternatives },
      names === ANY_NAME ? undefined : last,
    ),
  };
}

function scaleUp({ task }: VolumeTask): WayOn {
  return {
    aim: "To move or restore the data, first run one replica",
    text: "Run one replica, so that you can move or restore the data.",
    command: sh`skep service scale ${`${task.serviceName}=1`}`,
  };
}

function waysWhileUp(
  input: VolumeTask,
  homes: readonly VolumeHome[],
  own: readonly SchedulerNode[],
): readonly WayOn[] {
  const idle = own.find(({ node }) => node.spec.Availability !== "active")?.node;
  const activate = idle !== undefined &&
    new Set(own).size === 1 && {
      aim: "To run it there",
      text: `Let ${hostnameOf(idle)} take tasks again.`,
      command: sh`skep node update --availability active ${nodeWord(input.view.volumes, idle)}`,
    };
  const ways = [activate, movesAway(input, homes, own)].flatMap((way) => way || []);
  return ways.length > 0 ? ways : rollback(input);
}

/** It prefers a target that has some of the task's data already. */
function movesAway(
  input: VolumeTask,
  homes: readonly VolumeHome[],
  own: readonly SchedulerNode[],
): WayOn | undefined {
  const { view } = input;
  // A move sets another volume of its name aside only where the task has some of its data.
  const takesAll = (one: SchedulerNode): boolean =>
    fits(input, one) &&
    (own.includes(one) || !homes.some(({ id }) => hasNamesake(view.volumes, id, one.node.id)));
  const target = [...own, ...view.rankedNodes].find(takesAll)?.node;
  const away = homes.filter((home) => target && !isAt(home, target.id, view.volumes.nodeOf));
  const hasFolder = away.some((home) => parseFolderName(home.id) || home.isBound);
  if (target === undefined || away.length === 0 || hasFolder) return undefined;
  // Each move takes along the task's other volumes on its node.
  const moves = away
    .filter((home) => home === away.find(({ nodeId }) => nodeId === home.nodeId))
    .map(({ id }) => sh`skep volume move ${id} ${nodeWord(view.volumes, target)}`);
  return {
    aim: "To take the data to another node",
    text: `Move the data to ${hostnameOf(target)}.`,
    command: inOrder(moves),
  };
}

/** The old task may have ended by itself before the update could fail. */
function rollback({ view, task, needs }: VolumeTask): readonly WayOn[] {
  const uses = needs.flatMap(({ name }) => view.volumes.usesOf(name));
  if (uses.some((use) => isLive(use.task) && isSameSlot(use.task, task))) return [];
  const { updateStatus, previousSpec } = view.volumes.service(task.serviceId) ?? {};
  if (previousSpec === undefined || updateStatus?.state !== "updating") return [];
  const command = sh`skep service rollback ${task.serviceName}`;
  return [{ aim: "To take the update back", text: "Take the update back.", command }];
}

/** Why a filter refuses the node, for people. */
export function refusalOf(
  { view, task, requirements }: Omit<VolumeTask, "needs">,
  node: SchedulerNode,
): string | undefined {
  const { class: demands, maxReplicas } = requirements;
  const ours = view.tasksOn(task.serviceId, node.slot);
  const name = rejectionOf(demands, node, ours, maxReplicas);
  if (name === undefined) return undefined;
  const check = demands.checks.find((one) => one.name === name);
  return check?.detail(node) ?? `it has ${ours} of at most ${maxReplicas} tasks of the service`;
}

export function writerReason(input: VolumeTask): TaskError | undefined {
  const { view, task, needs } = input;
  const service = view.volumes.service(task.serviceId);
  const predecessor = service && predecessorOf(view.volumes, service);
  if (predecessor) return otherError(awaitingText(predecessor));
  const own = needs.map((need) => ({ ...need, writer: earlierWriter(view.volumes, task, need) }));
  for (const { writer, name } of [...own, renamedWriter(view.volumes, task) ?? []].flat()) {
    if (writer !== undefined) return reasonToAwait(input, { writer, name });
  }
  return undefined;
}

function reasonToAwait(
  { view }: VolumeTask,
  { writer, name }: Omit<RemovedWriter, "until">,
): TaskError {
  const node = view.volumes.nodeOf(writer.nodeId);
  const hostname = node === undefined ? writer.nodeId : hostnameOf(node);
  const isRun = runOf(view.volumes.service(writer.serviceId)?.spec) !== undefined;
  const advice =
    node?.status.state !== "down"
      ? ""
      : isAnswering(node)
        ? `That machine still answers. ${SILENCE_IT}`
        : `Two writers damage data, so only if that machine is off: ${removalOf(node)}`;
  const who = { task: writer.id, ...(isRun && { run: writer.serviceName }) };
  const volumes = [shownName(name)];
  return taskError(
    { kind: "earlier-writer", volumes, ...who, node: writer.nodeId, hostname },
    advice,
  );
}

/** For a task that fails over. It waits only for a home that is about to take it. */
function tryHome(input: VolumeTask, home: VolumeHome): VolumeChoice | undefined {
  const { view, task } = input;
  const nodes = nodesAt(input, home);
  const node = nodes.find((one) => fits(input, one));
  if (node !== undefined) return { kind: "node", node };
  const isStopping = (there: SchedulerNode): boolean =>
    view.volumes.usesOf(home.id).some(({ task: other }) => {
      const holdsRoom = other.nodeId === there.node.id && isOnNode(other) && !isWanted(other);
      return holdsRoom && isSameSlot(task, other);
    });
  // The dispatcher gives both states up within minutes.
  const isReturning = ({ node: { status, spec } }: SchedulerNode): boolean =>
    ["unknown", "disconnected"].includes(status.state) && spec.Availability === "active";
  const awaited = nodes.find((one) => (one.ready ? isStopping(one) : isReturning(one)));
  if (awaited === undefined) return undefined;
  const place = refusingNode(input, awaited);
  const reason = taskError({ kind: "home-soon", volumes: [shownName(home.id)], ...place });
  return { kind: "wait", reason };
}

interface Sharers {
  /** Without the task's own. */
  readonly services: readonly Service[];
  readonly names: ReadonlySet<string>;
}

/** The services that must run with the task: those that share a volume with it, and with them. */
function sharersOf({ view: { volumes }, task, needs }: VolumeTask): Sharers {
  const services = new Map<string, Service>();
  const names = new Set(needs.map(({ name }) => name));
  const addFolders = (name: string): void => {
    for (const other of foldersBeside(volumes, name)) names.add(other);
  };
  for (const { name } of volumes.volumesOf(task)) addFolders(name);
  // The loop also visits what it adds to the set.
  for (const name of names) {
    const users = parseFolderName(name) ? volumes.mountersOf(name) : volumes.usersOf(name);
    for (const { service, slot } of users) {
      if (service.id === task.serviceId || isPerNode(service.spec)) continue;
      services.set(service.id, service);
      for (const volume of trackedVolumesOf(service, slot, volumes)) {
        if (needsHome(service.spec, volume)) names.add(volume.name);
        addFolders(volume.name);
      }
    }
  }
  return { services: [...services.values()], names };
}

/**
 * The nodes and homes of the sharers. The first of several replicas also keeps to the home that it
 * had alone, because scaling down leaves that replica.
 */
function preferredNodes({ view, task }: VolumeTask, { names }: Sharers): readonly SchedulerNode[] {
  const { volumes } = view;
  const running = [...names]
    .flatMap((name) => volumes.usesOf(name))
    .filter((use) => isLive(use.task) && !isSameSlot(use.task, task))
    // The tasks of global services have no slot.
    .filter((use) => volumes.isHomed(use) || (use.volume.folder && use.task.slot > 0));
  const own = task.slot === 1 ? volumes.volumesOf(task).map(({ name }) => name) : [];
  const homes = [...names, ...own].map((name) => currentHome(volumes, name)).filter(binds);
  return [...running.map((use) => use.task), ...homes].flatMap(
    ({ nodeId }) => view.node(nodeId) ?? [],
  );
}

/** Best is a node with room for all sharers at once; next, one that each of them could use. */
function testsOf({ view, task, requirements }: VolumeTask, sharers: Sharers): readonly NodeTest[] {
  const classes = sharers.services.flatMap(({ id: serviceId, specVersion }) => {
    const theirs = view.requirementsOf({ ...task, serviceId, specVersion, endpointPorts: [] });
    return theirs?.class ?? [];
  });
  if (classes.length === 0) return [];
  const suitsEach: NodeTest = (node) =>
    classes.every((demands) => rejectionOf(demands, node) === undefined);
  const total = (resource: "nanoCpus" | "memoryBytes"): number =>
    classes.reduce((sum, { room }) => sum + room[resource], requirements.class.room[resource]);
  const [nanoCpus, memoryBytes] = [total("nanoCpus"), total("memoryBytes")];
  const holdsAll: NodeTest = (node) =>
    suitsEach(node) && node.freeNanoCpus >= nanoCpus && node.freeMemoryBytes >= memoryBytes;
  return [holdsAll, suitsEach];
}
