/** Tells what a plan did to services and their tasks. */

import type {
  FieldChange,
  PlannedService,
  PlannedTask,
} from "../../../shared/domain/api/plan-report.ts";
import { updateDependenciesOf } from "../../../shared/domain/labels/after-labels.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { SERVICE_SPEC, type ServiceSpec } from "../../../shared/domain/spec.ts";
import { maxJointStarts } from "../../../shared/domain/specs/joint-start.ts";
import { rangeOf, wantedReplicas } from "../../../shared/domain/specs/replica-range.ts";
import { isHeld } from "../../../shared/domain/specs/served-spec.ts";
import { isTerminal, isWanted } from "../../../shared/domain/task-state.ts";
import { titleOf } from "../../../shared/domain/volumes/folders.ts";
import { shownSpec } from "../../../shared/features/autoscale/count.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { compareNames } from "../../../shared/util/compare-names.ts";
import type { NetworkId, ServiceId } from "../../../shared/util/ids.ts";
import { renderServiceSpec, withDefaults } from "../../gateway/render-service.ts";
import { isHeldBack } from "../../orchestrator/canary.ts";
import { updateRulesOf } from "../../orchestrator/policy.ts";
import { isUpToDate } from "../../orchestrator/up-to-date.ts";
import { SchedulerView } from "../../scheduler/scheduler-view.ts";
import type { ReadTx } from "../../store/types.ts";
import { newWarning } from "../../volumes/home.ts";
import { tieFactsOf } from "../../volumes/ties.ts";
import type { ChangeLog } from "./change-log.ts";
import { hostnameOf, slotLabel } from "./display-names.ts";
import { shownChanges } from "./field-changes.ts";
import { actionOf, type Pair } from "./pair.ts";
import { stuckVolumes, usersOfChangedHomes, volumeMoves } from "./volume-changes.ts";
import { isWaiting, waitingTasks, waitingUpdate } from "./waiting.ts";

const MAX_TASKS = 1_000;

export function serviceChanges(
  tx: ReadTx,
  log: ChangeLog,
  now: Instant,
  showsValues: boolean,
): readonly PlannedService[] {
  const tasks = new Map<string, string[]>();
  for (const [id, before] of log.of("task")) {
    const serviceId = (before ?? tx.get("task", id as Task["id"]))?.serviceId;
    if (serviceId === undefined || serviceId === "") continue;
    tasks.getOrInsert(serviceId, []).push(id);
  }
  let view: SchedulerView | undefined;
  const schedulerView = (): SchedulerView => {
    view ??= SchedulerView.of(tx, now);
    return view;
  };
  const ids = new Set([
    ...log.of("service").keys(),
    ...tasks.keys(),
    ...usersOfChangedHomes(tx, log),
  ]);
  return [...ids]
    .flatMap((id) => {
      const after = tx.get("service", id as ServiceId);
      const before = log.of("service").has(id) ? log.of("service").get(id) : after;
      const pairs = (tasks.get(id) ?? []).map(
        (taskId): Pair<Task> => [log.of("task").get(taskId), tx.get("task", taskId as Task["id"])],
      );
      const changes = specChanges(tx, log, [before, after], showsValues);
      return serviceChange(tx, log, [before, after], changes, pairs, schedulerView, now);
    })
    .sort((a, b) => (a.Name < b.Name ? -1 : 1));
}

function serviceChange(
  tx: ReadTx,
  log: ChangeLog,
  pair: Pair<Service>,
  Changes: readonly FieldChange[],
  tasks: readonly Pair<Task>[],
  view: () => SchedulerView,
  now: Instant,
): readonly PlannedService[] {
  const [before, after] = pair;
  const service = after ?? before;
  if (service === undefined) return [];
  const Tasks = taskChanges(tx, log, tasks);
  const waiting = tasks.flatMap(([old, task]) =>
    task !== undefined && isWaiting(task) && !(old !== undefined && isWaiting(old)) ? [task] : [],
  );
  const Warnings = [...newVolumeWarnings(tx, log, tasks), ...stuckVolumes(tx, log, after)];
  const Moves = after === undefined ? [] : volumeMoves(tx, log, after);
  const isSame = before !== undefined && after !== undefined && Changes.length === 0;
  if (isSame && Tasks.length + waiting.length + Moves.length + Warnings.length === 0) return [];
  const count = (action: PlannedTask["Action"]): number =>
    Tasks.filter(({ Action }) => Action === action).length;
  const rules = updateRulesOf(service, tieFactsOf(tx));
  const stopsEarly = waiting.length > 0 || isHeldBack(service) || isHeld(service);
  const isUpdated = !isSame && count("replace") > 0 && before !== undefined;
  const After = isUpdated
    ? updateDependenciesOf(service.spec).map((one) => `${one.service}: ${one.condition}`)
    : [];
  return [
    {
      Kind: "service",
      ID: service.id,
      Name: service.spec.Name ?? "",
      Action: isSame ? "none" : actionOf(pair),
      Changes,
      Started: count("start"),
      Replaced: count("replace"),
      Stopped: count("stop"),
      Tasks: Tasks.slice(0, MAX_TASKS),
      Left: after !== undefined && stopsEarly ? outdated(tx, after) : 0,
      Waiting: [
        ...(after ? waitingUpdate(after) : []),
        ...(waiting.length > 0 ? waitingTasks(tx, waiting, view(), now) : []),
      ],
      ...(After.length > 0 && { After }),
      ...(Warnings.length > 0 && { Warnings }),
      ...(Moves.length > 0 && { Moves }),
      ...(after && scaleOf(after)),
      UpdateRules: {
        Parallelism: rules.parallelism,
        ...(after &&
          rules.mayStartJointly && { MaxParallelism: maxJointStarts(wantedReplicas(after)) }),
        DelayMs: rules.delayMs,
        Order: rules.startFirst ? "start-first" : "stop-first",
        FailureAction: rules.failureAction,
      },
    },
  ];
}

function scaleOf(service: Service): Pick<PlannedService, "Scale"> {
  const range = rangeOf(service.spec);
  if (range === undefined) return {};
  const Pinned = service.scale?.isPinned === true;
  return { Scale: { Min: range.min, Max: range.max, Replicas: wantedReplicas(service), Pinned } };
}

/** Names each task that would start on a new volume. */
function newVolumeWarnings(
  tx: ReadTx,
  log: ChangeLog,
  tasks: readonly Pair<Task>[],
): readonly string[] {
  const warnings = tasks.flatMap(([, task]) => {
    if (task === undefined || !isWanted(task)) return [];
    return (task.volumes ?? []).flatMap(({ name }) => {
      const home = log.of("volumeHome").has(name) ? tx.get("volumeHome", name) : undefined;
      if (home === undefined || !newWarning(log.of("volumeHome").get(name), home)) return [];
      return [`${slotLabel(tx, log, task)} would start without the data of ${titleOf(name)}`];
    });
  });
  return [...new Set(warnings)];
}

function outdated(tx: ReadTx, service: Service): number {
  const tasks = tx.by("task", "service", service.id);
  return tasks.filter((task) => isWanted(task) && !isUpToDate(tx, service, task)).length;
}

/** Of a new service, what differs from the defaults. */
function specChanges(
  tx: ReadTx,
  log: ChangeLog,
  [before, after]: Pair<Service>,
  showsValues: boolean,
): readonly FieldChange[] {
  if (after === undefined || before?.spec === after.spec) return [];
  const networkName = (id = ""): string =>
    (tx.get("network", id as NetworkId) ?? log.of("network").get(id))?.spec.Name ?? id;
  const document = (spec: ServiceSpec): ServiceSpec => {
    const full = withDefaults(spec);
    const Networks = full.TaskTemplate?.Networks?.map((network) => ({
      ...network,
      Target: networkName(network.Target),
    }));
    const TaskTemplate = { ...full.TaskTemplate, ...(Networks !== undefined && { Networks }) };
    return renderServiceSpec({ ...full, TaskTemplate });
  };
  const changes = shownChanges(
    document(before ? shownSpec(before) : {}),
    document(shownSpec(after)),
    SERVICE_SPEC,
    showsValues,
  );
  if (before !== undefined) return changes.map(withoutFileId);
  return changes.flatMap(({ From: _, ...change }) => (change.To === undefined ? [] : change));
}

/** The ID of a secret or config says only whether its data is another one. */
function withoutFileId(change: FieldChange): FieldChange {
  const Field = change.Field.replace(/\.(?:SecretID|ConfigID)$/, ".Data");
  return Field === change.Field ? change : { Field };
}

/** One row for each slot whose task comes, goes or is another one. Waiting tasks are elsewhere. */
function taskChanges(
  tx: ReadTx,
  log: ChangeLog,
  tasks: readonly Pair<Task>[],
): readonly PlannedTask[] {
  const lives = (task: Task | undefined): task is Task =>
    task !== undefined &&
    isWanted(task) &&
    !isWaiting(task) &&
    (!isTerminal(task.status.state) || task.status.state === "complete");
  const slots = new Map<string, { from?: Task; to?: Task }>();
  for (const [before, after] of tasks) {
    const from = lives(before);
    const hasRun = before === undefined && after?.status.state === "complete";
    const to = hasRun || lives(after);
    if (from === to) continue;
    const name = slotLabel(tx, log, (after ?? before) as Task);
    const slot = slots.get(name) ?? {};
    if (from && before !== undefined) slot.from = before;
    if (to && after !== undefined) slot.to = after;
    slots.set(name, slot);
  }
  return [...slots]
    .sort(([a], [b]) => compareNames(a, b))
    .map(([Name, { from, to }]) => {
      const From = from && hostnameOf(tx, log, from.nodeId);
      const To = to && hostnameOf(tx, log, to.nodeId);
      return {
        Name,
        Action: to === undefined ? "stop" : from === undefined ? "start" : "replace",
        ...(From !== undefined && { From }),
        ...(To !== undefined && { To }),
      };
    });
}
