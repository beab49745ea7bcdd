/**
 * The rule that refuses a change after which a task would wait until somebody moves its data. Waits
 * that end by themselves or with a node's return are not its concern.
 */

import { hostnameOf } from "../../shared/domain/nodes/hostname.ts";
import type { Node, Service, Task, VolumeHome } from "../../shared/domain/objects.ts";
import { nodeMeets } from "../../shared/domain/specs/constraint.ts";
import { mostTasks } from "../../shared/domain/specs/replica-range.ts";
import { isWanted } from "../../shared/domain/task-state.ts";
import { parseFolderName, shownName, titleOf } from "../../shared/domain/volumes/folders.ts";
import { localDataOf } from "../../shared/domain/volumes/plain-folders.ts";
import { sharesHome } from "../../shared/domain/volumes/shared-home.ts";
import type { Harm } from "../../shared/node/judge.ts";
import { inOrder, sh } from "../../shared/util/command-line.ts";
import { tally } from "../../shared/util/tally.ts";
import { ALL_SPECS, type ChangeRule, type ClientChange } from "../judge/change.ts";
import { needsOf } from "./claim.ts";
import { binds, isAt, isReachable } from "./home.ts";
import { VOLUME_LABEL } from "./labels.ts";
import { hasOwnData } from "./mounts/records.ts";
import { allowsSeveralWriters, hasFollowingVolumes, waitsForHome } from "./policy.ts";
import { liftCommands, nodeWord } from "./recovery.ts";
import { followedHomes } from "./shared-folders.ts";
import { isUnderWay } from "./under-way.ts";
import { VolumeView } from "./volume-view.ts";

/** Later slots have the same homes as these, or none yet. */
const MAX_SLOTS = 64;

export const HELD_TASK: ChangeRule = {
  id: "held-task",
  verdict: "refuses",
  protects: "a running service",
  finds:
    "leave a task unable to reach its data: its constraints or its limit per node would exclude the node that has the data, or the data are on several nodes",
  instead: "first `skep volume move` or `skep volume use`, or the label `skep.volume=follow`",
  check(change) {
    const services = concernedBy(change);
    if (services.length === 0) return [];
    const view = VolumeView.of(change.after);
    const held = services.filter((service) => holdOf(view, service) !== undefined);
    const earlier = held.length > 0 ? VolumeView.of(change.before) : view;
    return held.flatMap((service) => {
      const [hold, stored] = [holdOf(view, service), earlier.service(service.id)];
      // A restore of lost data needs its service.
      const waits =
        stored && mostTasks(stored.spec) > 0
          ? waitsAlready(earlier, stored)
          : hold?.homes.some((home) => isLost(view, home));
      return hold === undefined || waits ? [] : harmOf(view, earlier, service, hold);
    });
  },
};

/** Returns the services with local data whose spec changes, or whose task's node does. */
function concernedBy({ services, written, after: tx, intent }: ClientChange): readonly Service[] {
  if (intent === "import" || !ALL_SPECS.includes(intent)) return [];
  const onNodes = written
    .flatMap(({ table, before, after }) =>
      table === "node" && after && before?.spec !== after.spec ? after : [],
    )
    .flatMap(({ id }) => tx.by("task", "node", id).filter(isWanted))
    .map(({ serviceId }) => tx.get("service", serviceId));
  return [...new Set([...services.map(({ service }) => service), ...onNodes])].filter(
    (one): one is Service =>
      one !== undefined && hasOwnData(one) && localDataOf(one.spec, one.id, 1).length > 0,
  );
}

const CAUSES = {
  split: "a task runs on one node",
  excluded: "its constraints would exclude that node",
  crowded: "its limit of replicas per node allows no further task there",
};

interface Hold {
  readonly cause: keyof typeof CAUSES;
  /** Of one task. */
  readonly homes: readonly VolumeHome[];
  /** The nodes that could take the task if its data were there. */
  readonly allowed: readonly Node[];
}

function holdOf(view: VolumeView, service: Service): Hold | undefined {
  const { spec } = service;
  const limit = (!sharesHome(spec) && spec.TaskTemplate?.Placement?.MaxReplicas) || Infinity;
  const meeting = [...view.nodes()].filter((node) => allows(service, node));
  const taken = new Map<string, number>();
  for (const present of homesBySlot(view, service)) {
    const homes = present.map((home) => afterMove(view, service, home));
    const [first] = homes;
    if (first === undefined) continue;
    const allowed = meeting.filter(({ id }) => (taken.get(id) ?? 0) < limit);
    // Without such a node, the task waits for a constraint or for room, as it would without data.
    if (allowed.length === 0) return undefined;
    if (!homes.every((home) => isAt(home, first.nodeId, view.nodeOf)))
      return { cause: "split", homes, allowed };
    const isHome = ({ id }: Node): boolean => isAt(first, id, view.nodeOf);
    const node = allowed.find(isHome);
    if (node !== undefined) tally(taken, node.id, 1);
    else if (meeting.some(isHome)) return { cause: "crowded", homes, allowed };
    else if (view.nodeOf(first.nodeId) !== undefined && !view.followers.takeAlong(service))
      return { cause: "excluded", homes, allowed };
  }
  return undefined;
}

/** A move is given up if the service excludes its target, unless the last step has begun. */
function afterMove(view: VolumeView, service: Service, home: VolumeHome): VolumeHome {
  const move = view.movesOf(home.id).find(isUnderWay);
  const arrives = move && (move.step === "adopting" || allows(service, view.nodeOf(move.targetId)));
  return arrives ? { ...home, nodeId: move.targetId, hostname: move.targetHostname } : home;
}

function allows({ spec }: Service, node: Node | undefined): boolean {
  return node === undefined || nodeMeets(spec.TaskTemplate?.Placement?.Constraints, node);
}

/** Returns the homes for which each task of the service would wait, as the scheduler finds them. */
function homesBySlot(view: VolumeView, service: Service): readonly (readonly VolumeHome[])[] {
  const { id: serviceId, spec, specVersion } = service;
  const count = Math.min(mostTasks(spec), MAX_SLOTS);
  const wanted = view.tasksOf(serviceId).flatMap((task) => (isWanted(task) ? task.slot : []));
  const slots = new Set([...new Set(wanted)].sort((a, b) => a - b).slice(0, count));
  for (let slot = 1; slots.size < count; slot++) slots.add(slot);
  return Array.from(slots, (slot) => {
    const task = { serviceId, specVersion, slot } as Task;
    const needs = needsOf(view, task);
    const own = needs.flatMap(({ home, waits }) => (waits && binds(home) ? home : []));
    const followed = waitsForHome(spec, true)
      ? followedHomes(view, task, ({ nodeId }) => allows(service, view.nodeOf(nodeId)))
      : [];
    // A home at which no task has run yet ends with the tasks that were placed there.
    const isFirm = ({ id, used }: VolumeHome): boolean =>
      used ||
      view.usersOf(id).some((one) => one.service.id !== serviceId || one.volume.folder?.Node);
    return [...own, ...followed].filter(isFirm);
  });
}

function isLost(view: VolumeView, { nodeId, fault }: VolumeHome): boolean {
  return fault !== undefined || !isReachable(view.nodeOf(nodeId));
}

function waitsAlready(view: VolumeView, service: Service): boolean {
  const isAway = (home: VolumeHome): boolean =>
    isLost(view, home) || view.nodeOf(home.nodeId)?.spec.Availability === "drain";
  return holdOf(view, service) !== undefined || homesBySlot(view, service).flat().some(isAway);
}

function harmOf(view: VolumeView, earlier: VolumeView, service: Service, hold: Hold): Harm {
  const stored = earlier.service(service.id);
  const { Name: name = "" } = service.spec;
  const { cause, homes, allowed } = hold;
  const places = homes.map(({ id, hostname }) => `the ${titleOf(id)} is on ${hostname}`);
  const hasData = ({ id }: Node): boolean => homes.some((home) => isAt(home, id, view.nodeOf));
  const rank = (node: Node): number =>
    (node.status.state === "ready" && (node.spec.Availability ?? "active") === "active" ? 0 : 4) +
    (hasData(node) ? 0 : 2) +
    (stored && !allows(stored, node) ? 1 : 0);
  const target = allowed.reduce((best, node) => (rank(node) < rank(best) ? node : best));
  const away = homes.filter((home) => !isAt(home, target.id, view.nodeOf));
  const ways = [
    ...(cause === "excluded" ? followAdvice(service) : []),
    moveAdvice(earlier, away, target),
    `To start without the data, add the label ${VOLUME_LABEL.name}=anywhere`,
  ];
  const text = `${name} could not start: ${[...new Set(places)].join(", ")}, and ${CAUSES[cause]}`;
  return { name, text, ahead: ways.join(". ") };
}

function followAdvice({ id, spec }: Service): readonly string[] {
  const value = allowsSeveralWriters(spec) ? "shared,follow" : "follow";
  const Labels = { ...spec.Labels, [VOLUME_LABEL.name]: value };
  const canFollow = hasFollowingVolumes({ id, spec: { ...spec, Labels } });
  return canFollow
    ? [`To let Skep move the data, add the label ${VOLUME_LABEL.name}=${value}`]
    : [];
}

/** @param view as it is without the refused change */
function moveAdvice(view: VolumeView, away: readonly VolumeHome[], target: Node): string {
  const [host, node] = [hostnameOf(target), nodeWord(view, target)];
  const names = [...new Set(away.map(({ id }) => shownName(id)))];
  const use = `\`${sh`skep volume use ${names} ${node}`}\``;
  if (away.some(({ id, isBound }) => isBound || parseFolderName(id)))
    return `To run it on ${host}, first stop the services that have these data, copy them there, and run ${use}`;
  const move = `\`${sh`skep volume move ${names[0] ?? ""} ${node}`}\``;
  const lifts = liftCommands(view, names, target);
  const steps = lifts.length === 0 ? move : `\`${inOrder(lifts)}\` and then ${move}`;
  const isBusy = away.some(({ id }) => view.movesOf(id).some(isUnderWay));
  const wait = isBusy ? "wait until `skep volume moves` shows no move of them under way, and " : "";
  return `To move the data to ${host} first, ${wait}run ${steps}. If that node has a copy that is right, run ${use} in place of the move`;
}
