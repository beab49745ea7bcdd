/** Agents of a plan: every task that they get is at once what it should be. */

import { dependenciesOf } from "../../../shared/domain/labels/after-labels.ts";
import type { Node, Service, Task } from "../../../shared/domain/objects.ts";
import { type TaskError, taskError, withError } from "../../../shared/domain/task-reasons/words.ts";
import {
  compareTaskStates,
  isTerminal,
  isWanted,
  type TaskState,
} from "../../../shared/domain/task-state.ts";
import { shownName } from "../../../shared/domain/volumes/folders.ts";
import { Reconciler } from "../../../shared/node/reconciler.ts";
import type { Clock, Instant } from "../../../shared/util/clock.ts";
import type { ServiceId, TaskId } from "../../../shared/util/ids.ts";
import { chainOf } from "../../orchestrator/hold.ts";
import { nameKey } from "../../store/schema.ts";
import type { ReadTx, Store, WriteTx } from "../../store/types.ts";
import { noteVolumes } from "../../volumes/reports.ts";

const REACHED: Readonly<Record<Task["desiredState"], TaskState>> = {
  ready: "ready",
  running: "running",
  complete: "complete",
  shutdown: "shutdown",
  remove: "shutdown",
};
const REPORTS_A_WRITE = 2_000;

/** What the task's agent has to report; undefined for nothing new. */
function reportOf(task: Task, node: Node | undefined, reached: TaskState): TaskState | undefined {
  const { state } = task.status;
  if (isTerminal(state) || compareTaskStates(state, "assigned") < 0) return undefined;
  if (node?.status.state !== "ready") return undefined;
  return compareTaskStates(reached, state) > 0 ? reached : undefined;
}

/** A task whose volume is known to be gone stays in PREPARING, as it would with a real agent. */
function report(tx: WriteTx, task: Task, reached: TaskState, timestampMs: Instant): void {
  const isPreparing = isWanted(task) && compareTaskStates(task.status.state, "preparing") <= 0;
  const fault = isPreparing ? knownFault(tx, task) : undefined;
  if (fault !== undefined && fault.err === task.status.err) return;
  const state = fault === undefined ? reached : "preparing";
  const status = withError({ ...task.status, state, timestampMs, message: "planned" }, fault);
  const after: Task = { ...task, status };
  tx.update("task", after);
  if (task.volumes !== undefined) noteVolumes(tx, task, after);
}

function knownFault(tx: ReadTx, task: Task): TaskError | undefined {
  for (const { name, mustExist } of task.volumes ?? []) {
    const home = mustExist ? tx.get("volumeHome", name) : undefined;
    if (home?.fault === undefined) continue;
    const { fault, hostname } = home;
    return taskError({ kind: "volume-fault", volumes: [shownName(name)], fault, hostname });
  }
  return undefined;
}

export function startPlannedAgents(store: Store, clock: Clock, signal: AbortSignal): void {
  const due = new Set<TaskId>();
  /** The names of services that must end, by the service that waits for them. */
  const awaited = new Map<ServiceId, readonly string[]>();
  const goalOf = ({ desiredState, serviceName }: Task): TaskState => {
    const key = nameKey(serviceName);
    const ends = [...awaited.values()].some((names) => names.includes(key));
    return ends && desiredState === "running" ? "complete" : REACHED[desiredState];
  };
  const reports = new Reconciler({
    loop: null,
    ...{ clock, signal, retryMs: 1_000 },
    onFailure: () => {},
    pass: async () => {
      while (due.size > 0 && !signal.aborted) {
        const some = [...due].slice(0, REPORTS_A_WRITE);
        for (const id of some) due.delete(id);
        await store.update((tx) => {
          for (const id of some) {
            const task = tx.get("task", id);
            const state = task && reportOf(task, tx.get("node", task.nodeId), goalOf(task));
            if (task === undefined || state === undefined) continue;
            report(tx, task, state, clock.now());
          }
        }, signal);
      }
      return null;
    },
  });
  const look = (task: Task): void => {
    // The write checks again, with the node.
    if (!isTerminal(task.status.state) && goalOf(task) !== task.status.state) due.add(task.id);
  };
  const follow = ({ id, spec, waitsFor, hold }: Service): void => {
    const atStart = waitsFor === undefined ? [] : dependenciesOf(spec);
    const all = hold === undefined ? atStart : store.view((tx) => chainOf(tx, spec));
    const names = all.flatMap((one) => (one.condition === "completed" ? [one.service] : []));
    if (names.length === 0) {
      awaited.delete(id);
      return;
    }
    awaited.set(id, names.map(nameKey));
    store.view((tx) => {
      for (const one of names.flatMap((name) => tx.by("service", "name", name))) {
        for (const task of tx.by("task", "service", one.id)) look(task);
      }
    });
  };
  store.watch(
    (tx) => {
      tx.each("service", follow);
      tx.each("task", look);
    },
    ({ changes }) => {
      for (const { table, before, after } of changes) {
        if (table === "task" && after) look(after);
        else if (table === "service" && after) follow(after);
        else if (table === "service") awaited.delete(before.id);
      }
      if (due.size > 0) reports.wake();
    },
  );
  reports.wake();
}
