/** The writes of `skep volume forget`, `leave` and `policy`, of `accept-data`, and of `skep volume use` for folders. */

import { hostnameOf } from "../../../shared/domain/nodes/hostname.ts";
import type { Node, Task, VolumeHome } from "../../../shared/domain/objects.ts";
import { compareTaskStates, isOnNode, isWanted } from "../../../shared/domain/task-state.ts";
import { slotName } from "../../../shared/domain/tasks/task-name.ts";
import { meansFolder, shownName, titleOf } from "../../../shared/domain/volumes/folders.ts";
import { expectedElsewhere } from "../../../shared/domain/volumes/volume-identity.ts";
import { sh } from "../../../shared/util/command-line.ts";
import {
  choice,
  conform,
  list,
  object,
  refuse,
  show,
  string,
} from "../../../shared/util/document.ts";
import { plainPath } from "../../../shared/util/plain-path.ts";
import {
  type ActionContext,
  type ClusterAction,
  type ServiceAction,
  serviceAction,
} from "../../api/action.ts";
import { namesOf as listed } from "../../checks/wording.ts";
import { shown, shownTask } from "../../store/shown.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { isHeld, stopAwaiting } from "../../volumes/awaited.ts";
import { copiesOf, isDisputed, settleDisputes } from "../../volumes/copies.ts";
import { currentHome, isLive } from "../../volumes/current-home.ts";
import { binds, forgotten, homeAt, isAt, isReachable, writeHome } from "../../volumes/home.ts";
import { VOLUME_LISTS } from "../../volumes/mounts/lists.ts";
import { endRecords, endSpread, noteForgotten } from "../../volumes/mounts/records.ts";
import { release } from "../../volumes/mounts/released.ts";
import { acceptData } from "../../volumes/mounts/separated.ts";
import { whereText } from "../../volumes/mounts/words.ts";
import { rejoinedAs } from "../../volumes/recovery.ts";
import { foldersBeside } from "../../volumes/shared-folders.ts";
import { GIVEN_UP_NODES } from "../../volumes/sole-writers.ts";
import { tieFactsOf } from "../../volumes/ties.ts";
import { isUnderWay, underWayText } from "../../volumes/under-way.ts";
import { type Use, VolumeView } from "../../volumes/volume-view.ts";
import { orderWarnings } from "../../volumes/warnings.ts";

const NAMES = object({ Names: list(string) });
const POLICY = object({ Policy: choice("home", "anywhere") });

/** The request in which the operator says that a node runs no task any more. */
type Word = Pick<ActionContext, "now" | "review">;

export const forgetVolumes: ClusterAction = (document) => {
  const { Names = [] } = conform(document, NAMES, "");
  if (Names.length === 0) refuse("Names", "expected the name of a volume");
  return (tx, _now, context) => {
    const view = VolumeView.of(tx);
    const names = new Set(Names.flatMap((typed) => namesOf(view, typed)));
    // A recovered cluster also awaits volumes and folders that have no home.
    const released = stopAwaiting(
      tx,
      ({ name }) => names.has(name) || names.has(shownName(name)),
    ).flatMap(({ name }) => [name, shownName(name)]);
    const recorded = [...tx.all("mountRecord")].map(({ name }) => name);
    const recordsOf = (name: string): readonly string[] =>
      recorded.filter((one) => one === name || shownName(one) === name);
    const isRecorded = (name: string): boolean => recordsOf(name).length > 0;
    const homed = [...names].filter(
      (name) => !(released.includes(name) || isRecorded(name)) || currentHome(view, name),
    );
    const warnings = homed.flatMap((name) => forget(tx, view, name, context));
    for (const name of names) {
      for (const one of recordsOf(name)) endRecords(tx, one);
      if (!meansFolder(name) && view.mountersOf(name).length === 0) noteForgotten(tx, name);
    }
    return [...new Set(warnings)];
  };
};

/** `skep volume leave`. */
export const leaveVolumes: ClusterAction = (document) => {
  const { Names = [] } = conform(document, NAMES, "");
  if (Names.length === 0) refuse("Names", "expected the name of a volume");
  return (tx, _now, { views }) => {
    const warnings: string[] = [];
    for (const typed of Names) {
      const name = typed.startsWith("/") ? plainPath(typed) : typed;
      const services = [...new Set(release(tx, name).map(({ service }) => service))];
      // A refusal names only one of them.
      if (services.length > 1) {
        const all = listed(services.map((one) => shown(tx, "service", one)));
        warnings.push(`${all} have data in ${name}. The next change of each may leave them behind`);
      }
      if (services.length > 0) continue;
      // No service has used the volume yet, but a node may have it from the time before Skep.
      const lists = views.read(VOLUME_LISTS);
      if (meansFolder(name) || ![...tx.all("node")].some(({ id }) => lists?.has(id, name))) {
        const remedy = "`skep volume ls` lists the volumes and folders";
        refuse("", `no service has data in ${show(name)}; ${remedy}`, "NOT_FOUND");
      }
      noteForgotten(tx, name);
    }
    return warnings;
  };
};

/** `skep service accept-data`. */
export const acceptNewData: ServiceAction = serviceAction(object({}), (tx, service) => {
  const records = acceptData(tx, service);
  if (records.length === 0) return [`${service.spec.Name} has no earlier data elsewhere`];
  return records.map((one) => `${whereText(tx, one)} stays until you delete it`);
});

export const setVolumePolicy: ClusterAction = (document) => {
  const { Policy } = conform(document, POLICY, "");
  if (Policy === undefined) refuse("Policy", "expected home or anywhere");
  return (tx) => {
    const [cluster] = tx.all("cluster");
    if (cluster === undefined) refuse("", "cluster default not found", "NOT_FOUND");
    const { waitsForVolumes = false, ...failsOver } = cluster;
    if (Policy === "anywhere") {
      if (waitsForVolumes) tx.update("cluster", failsOver);
      return [];
    }
    if (!waitsForVolumes) tx.update("cluster", { ...cluster, waitsForVolumes: true });
    const orders = [...tx.all("service")].flatMap((service) =>
      orderWarnings(service, tieFactsOf(tx)),
    );
    return [...awayWarnings(VolumeView.of(tx)), ...orders];
  };
};

/** A path stands for the homes that all services have for it, if those are on one node. */
function namesOf(view: VolumeView, typed: string): readonly string[] {
  if (!typed.startsWith("/")) return [typed];
  const homes = [...view.names()]
    .filter((name) => shownName(name) === plainPath(typed))
    .sort()
    .flatMap((name) => currentHome(view, name) ?? []);
  const bound = homes.filter(binds);
  if (new Set(bound.map(({ nodeId }) => nodeId)).size > 1) {
    const each = bound.map(({ id, hostname }) => `${id} (on ${hostname})`).join(", ");
    refuse("", `folder ${show(typed)} has several homes: expected one of ${each}`);
  }
  return homes.length === 0 ? [plainPath(typed)] : homes.map(({ id }) => id);
}

function refuseHomeless(kind: "volume" | "folder", name: string): never {
  const remedy = "`skep volume ls` lists them";
  return refuse("", `${kind} ${show(name)} has no home; ${remedy}`, "NOT_FOUND");
}

function forget(tx: WriteTx, view: VolumeView, name: string, word: Word): readonly string[] {
  const home = currentHome(view, name);
  if (home === undefined && !isDisputed(view, name)) refuseHomeless("volume", name);
  const move = view.movesOf(name).find(isUnderWay);
  if (move !== undefined) refuse("", underWayText(name, move), "FAILED_PRECONDITION");
  const stay = copiesOf(view, name).map(
    ({ hostname }) => `${hostname} keeps a copy of ${name}; \`skep volume ls\` shows it`,
  );
  if (home === undefined || home.nodeId === "") {
    settleDisputes(tx, name);
    return stay;
  }
  // A global service, for example, uses its node's volume whatever the home is.
  const uses = view.usesOf(name).filter((use) => !isWanted(use.task) || view.isHomed(use));
  for (const task of tasksAt(tx, view, home, uses)) {
    if (isWanted(task) && isReachable(view.nodeOf(task.nodeId))) refuseIfStarted(tx, task, home);
    else endTask(tx, task, `the home of ${titleOf(name)} was forgotten`, word);
  }
  writeHome(tx, view.homes.get(name), forgotten(home));
  settleDisputes(tx, name);
  if (home.fault !== undefined || view.nodeOf(home.nodeId) === undefined) return stay;
  return [
    `the old data of ${shownName(name)} stay on ${home.hostname}, and a task that starts there uses them`,
    ...stay,
  ];
}

/**
 * Makes a node the home of folders, on the operator's word. The managers can't look into a folder,
 * so the node's agent starts a task only on one with content. Folders that overlap stay together.
 * @returns the homes that it has replaced
 */
export function useFolders(
  tx: WriteTx,
  typed: readonly string[],
  target: Node,
  word: Word,
): readonly VolumeHome[] {
  const view = VolumeView.of(tx);
  const names = new Set(typed.flatMap((one) => namesOf(view, one)));
  const left: VolumeHome[] = [];
  // The loop also visits what it adds to the set.
  for (const name of names) {
    const [home, awaited] = [currentHome(view, name), view.awaited.get(name)];
    if (awaited !== undefined && isHeld(view, awaited)) {
      const remedy = "`skep recover` says what to do";
      const why = `only the dump of ${titleOf(name)} is reliable. ${remedy}`;
      refuse("", why, "FAILED_PRECONDITION");
    }
    if (home === undefined) refuseHomeless("folder", name);
    if (isAt(home, target.id, view.nodeOf)) continue;
    const beside = foldersBeside(view, name);
    const uses = [...new Set([name, ...beside])].flatMap((one) => view.usesOf(one));
    for (const task of tasksAt(tx, view, home, uses)) {
      if (isReachable(view.nodeOf(task.nodeId)))
        refuseIfStarted(tx, task, home, (service) => `\`${sh`skep stop ${service}`}\``);
      endTask(tx, task, `${titleOf(name)} is on ${hostnameOf(target)} now`, word);
    }
    const behind = beside
      .flatMap((one) => (names.has(one) ? [] : (currentHome(view, one) ?? [])))
      .filter((one) => binds(one) && isAt(one, home.nodeId, view.nodeOf));
    // A machine that has joined again has all of its folders, and each task's advice names only its own.
    if (behind.some((one) => rejoinedAs(view, one)?.id !== target.id)) {
      const paths = [...new Set(behind.map(({ id }) => shownName(id)))].join(", ");
      const why = `${titleOf(name)} overlaps ${paths}, which would stay on ${home.hostname}`;
      refuse("", `${why}; name them all in one command`, "FAILED_PRECONDITION");
    }
    for (const { id } of behind) names.add(id);
    const { series } = home;
    writeHome(tx, view.homes.get(name), {
      ...homeAt(name, target.id, view.nodeOf, undefined),
      used: true,
      identity: expectedElsewhere(home.identity),
      ...(series !== undefined && { series }),
    });
    endSpread(tx, name);
    left.push(home);
  }
  return left;
}

function tasksAt(tx: ReadTx, view: VolumeView, home: VolumeHome, uses: readonly Use[]): Task[] {
  return [...new Set(uses.map(({ task }) => task.id))]
    .flatMap((id) => tx.get("task", id) ?? [])
    .filter((task) => isOnNode(task) && isAt(home, task.nodeId, view.nodeOf));
}

/** A task without a container goes on where it is, with the volume that it finds or a new one. */
function refuseIfStarted(
  tx: ReadTx,
  task: Task,
  { id, hostname }: VolumeHome,
  stop = (service: string) => `\`${sh`skep service scale ${service}=0`}\``,
): void {
  if (compareTaskStates(task.status.state, "preparing") <= 0) return;
  const remedy = `stop it first, as with ${stop(shown(tx, "service", task.serviceName))}`;
  const message = `${titleOf(id)} is in use by ${shownTask(tx, task, slotName(task))} on ${hostname}; ${remedy}`;
  refuse("", message, "FAILED_PRECONDITION");
}

/** On the operator's word. If the node comes back, its agent stops the container. */
function endTask(tx: WriteTx, task: Task, message: string, { now, review }: Word): void {
  review.note(GIVEN_UP_NODES, task.nodeId);
  const status = { ...task.status, state: "orphaned", timestampMs: now, message } as const;
  tx.update("task", { ...task, status });
}

/** Services that share a name may run on different nodes, each with data of its own. */
function awayWarnings(view: VolumeView): readonly string[] {
  return [...view.names()].sort().flatMap((name) => {
    const home = currentHome(view, name);
    if (!binds(home)) return [];
    return view.usesOf(name).flatMap((use) => {
      const { task } = use;
      const node = view.nodeOf(task.nodeId);
      const isBound = isLive(task) && view.isHomed(use) && view.rulesOf(use).waits;
      if (!isBound || node === undefined || isAt(home, node.id, view.nodeOf)) return [];
      return [
        `${slotName(task)} runs on ${hostnameOf(node)}, but the home of ${titleOf(name)} is ` +
          `${home.hostname}: its next task will run there, with that node's data`,
      ];
    });
  });
}
