/** What the leader does for `skep stop`, `start` and `restart`. Each request is one entry. */

import { dependenciesOf } from "../../../shared/domain/labels/after-labels.ts";
import { runOf } from "../../../shared/domain/labels/run-label.ts";
import type { Service, Task } from "../../../shared/domain/objects.ts";
import { HELD_REASON, isHeldForMigration } from "../../../shared/domain/specs/migration-stage.ts";
import { isHeld } from "../../../shared/domain/specs/served-spec.ts";
import {
  type ChangedService,
  isStopped,
  type StopResult,
} from "../../../shared/domain/specs/stopped.ts";
import { isWanted } from "../../../shared/domain/task-state.ts";
import type { Verb } from "../../../shared/features/stop/keeping.ts";
import { sh } from "../../../shared/util/command-line.ts";
import {
  boolean,
  choice,
  conform,
  list,
  object,
  refuse,
  string,
  type TypeOf,
} from "../../../shared/util/document.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { ClusterAction, ClusterActionContext, ServiceAction } from "../../api/action.ts";
import type { ServiceWrite } from "../../api/feature.ts";
import { lookUp } from "../../api/lookup.ts";
import { writeSpec } from "../../control/service-writes.ts";
import { isOnlyRestarted } from "../../orchestrator/history.ts";
import { restartedService } from "../../orchestrator/next-spec.ts";
import { isPaused } from "../../orchestrator/policy.ts";
import { isUpToDate } from "../../orchestrator/up-to-date.ts";
import { isStoppedForRestore, RESTORE_STOPS } from "../../scheduler/restore-stops.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { endedRun } from "../cron/schedule.ts";
import { membersOf, nameOf, stackOf } from "../stacks/members.ts";
import { type Kept, settleVolumes } from "./anonymous-volumes.ts";
import { hasCompleted, isAwaited, startInOrder } from "./start.ts";

const MAX_SERVICES = 1_000;
const NAMES = list(string);
const REQUEST = object({
  Services: NAMES,
  Again: NAMES,
  OnlyResume: boolean,
  Discard: boolean,
  Strict: boolean,
  Before: choice("down", "restore"),
  Check: boolean,
});

type Request = TypeOf<typeof REQUEST>;
type Actions = ReadonlyMap<ServiceId, ChangedService["Action"]>;
type Act = (
  tx: WriteTx,
  services: readonly Service[],
  context: ClusterActionContext & {
    readonly request: Request;
    readonly again: ReadonlySet<ServiceId>;
    readonly kept: Kept;
  },
) => Actions;

function action(route: "stop" | "start" | "restart", act: Act): ClusterAction {
  return (document) => {
    const request = conform(document, REQUEST, "");
    const { Services = [], Again = [], Strict: isStrict = false, Check: isCheck = false } = request;
    if (Services.length === 0 || Services.length > MAX_SERVICES)
      refuse("Services", `expected the names or ids of 1 to ${MAX_SERVICES} services`);
    const verb = (route === "stop" && request.Before) || route;
    return (tx, _now, context) => {
      const idsOf = (names: readonly string[]): Set<ServiceId> =>
        new Set(names.map((name) => lookUp(tx, "service", name).id));
      const asked = idsOf(Services);
      for (const service of verb === "down" ? [] : read(tx, asked)) {
        const obstacle = obstacleOf(service);
        if (obstacle) refuse("", `${nameOf(service)} ${obstacle}`, "FAILED_PRECONDITION");
      }
      const keeping = { ...context, verb, isStrict, isCheck };
      const kept = settleVolumes(tx, keepersOf(tx, asked, route, request), keeping);
      // The removal ends the services that `skep down` can't stop.
      const services = isCheck ? [] : read(tx, asked).filter((one) => !obstacleOf(one));
      const actions = act(tx, services, { ...context, request, again: idsOf(Again), kept });
      const rows = read(tx, new Set([...asked, ...actions.keys()])).map((service) => {
        const Stack = stackOf(service);
        const Action = actions.get(service.id) ?? "none";
        return { ID: service.id, Name: nameOf(service), ...(Stack && { Stack }), Action };
      });
      const answer: StopResult = {
        Services: rows,
        Notes: kept.notes,
        Warnings: [],
      };
      return { answer };
    };
  };
}

/** Returns the services whose anonymous volumes the request must keep. */
function keepersOf(
  tx: ReadTx,
  asked: ReadonlySet<ServiceId>,
  route: Verb,
  request: Request,
): readonly Service[] {
  const { Discard, OnlyResume } = request;
  const named = Discard ? [] : read(tx, asked);
  if (route !== "start") return named;
  if (OnlyResume) return named.filter(isStopped);
  const others = withDependencies(tx, read(tx, asked)).filter((id) => !asked.has(id));
  // A step that others await, like a migration with a database's image, has no data to keep.
  return [...named, ...read(tx, others).filter((one) => isStopped(one) || !isAwaited(tx, one))];
}

function read(tx: ReadTx, ids: Iterable<ServiceId>): readonly Service[] {
  return [...ids].flatMap((id) => tx.get("service", id) ?? []);
}

/** Says why the service can't be stopped or started. */
function obstacleOf(service: Service): string | undefined {
  // Skep can neither end a Swarm's tasks, nor may it start its own beside them.
  const { heading } = service.migration ?? {};
  if (heading === "skep" || heading === "swarm") return "is on its way between a Swarm and Skep";
  if (isHeldForMigration(service)) return HELD_REASON;
  // A start would run its command a second time.
  if (runOf(service.spec) === undefined) return undefined;
  return `is a one-off run. \`${sh`skep service rm ${nameOf(service)}`}\` ends it`;
}

export const stopServices: ClusterAction = action("stop", (tx, services, context) => {
  const { now, request, kept, views } = context;
  const isForRestore = request.Before === "restore";
  const running = services.filter((service) => !isStopped(service));
  for (const { hasUncheckedVolumes: was = false, ...service } of services) {
    const hasUncheckedVolumes = !request.Discard && (was || kept.unchecked.includes(service.id));
    // A user's stop replaces that of a restore which has failed, and so gives the room up.
    const isNew = !isStopped(service) || (!isForRestore && isStoppedForRestore(views, service));
    if (!isNew && hasUncheckedVolumes === was) continue;
    if (isNew && isForRestore) views.read(RESTORE_STOPS)?.set(service.id, now);
    const schedule = service.schedule && endedRun(service.schedule, "stopped", now);
    const stopped = { ...service, ...(isNew && { stoppedMs: now }), ...(schedule && { schedule }) };
    tx.update("service", { ...stopped, ...(hasUncheckedVolumes && { hasUncheckedVolumes }) });
  }
  return new Map(running.map(({ id }) => [id, "stop"]));
});

export const startServices: ClusterAction = action("start", (tx, services, context) => {
  const { now, client, again, request } = context;
  const onlyResumes = request.OnlyResume === true;
  const reruns = services.filter((one) => again.has(one.id) && hasCompleted(tx, one));
  for (const service of reruns) writeSpec(tx, restartedService(service, now, "start"), client);
  const ids = onlyResumes ? services.map(({ id }) => id) : withDependencies(tx, services);
  const started = startInOrder(tx, ids, now, !onlyResumes);
  return new Map([...reruns.map(({ id }) => id), ...started].map((id) => [id, "start"]));
});

/** Running services replace their tasks by their rules for updates, which also keep their order. */
export const restartServices: ClusterAction = action("restart", (tx, services, context) => {
  const { now, client, again } = context;
  const replaced = services.filter((one) =>
    hasCompleted(tx, one) ? again.has(one.id) : !isStopped(one) && one.schedule === undefined,
  );
  for (const service of replaced) refuseUnfinished(tx, service);
  for (const service of replaced) writeSpec(tx, restartedService(service, now, "restart"), client);
  const stopped = services.filter(isStopped).map(({ id }) => id);
  return new Map([
    ...replaced.map(({ id }) => [id, "restart"] as const),
    ...startInOrder(tx, stopped, now).map((id) => [id, "start"] as const),
  ]);
});

/** Replaces all tasks by the service's update rules, for `skep service restart` and the page. */
export const restartService: ServiceAction = (document) => {
  conform(document, object({}), "");
  const keeping = { verb: "restart", isStrict: false } as const;
  return (tx, service, context) => {
    const { notes } = settleVolumes(tx, [service], { ...context, ...keeping });
    const kept = tx.get("service", service.id) ?? service;
    writeSpec(tx, restartedService(kept, context.now, "restart"), context.client);
    return notes;
  };
};

/** A restart would bring the new spec to all replicas, and make it the one that a rollback returns to. */
function refuseUnfinished(tx: ReadTx, service: Service): void {
  const isOutdated = (task: Task): boolean => isWanted(task) && !isUpToDate(tx, service, task);
  const isUnfinished =
    isPaused(service) || isHeld(service) || tx.by("task", "service", service.id).some(isOutdated);
  if (!isUnfinished || isOnlyRestarted(tx, service)) return;
  const name = nameOf(service);
  const [resume, abort] = [
    `\`${sh`skep update resume ${name}`}\``,
    `\`${sh`skep update abort ${name}`}\``,
  ];
  const next = `Wait for its end, or run ${resume} or ${abort}`;
  refuse("", `the update of ${name} has not finished. ${next}`, "FAILED_PRECONDITION");
}

function withDependencies(tx: ReadTx, services: readonly Service[]): readonly ServiceId[] {
  const all = new Map(services.map((one) => [one.id, one]));
  for (const { spec } of all.values()) {
    const awaited = dependenciesOf(spec).flatMap((one) => tx.by("service", "name", one.service));
    for (const other of awaited) if (!isHeldForMigration(other)) all.set(other.id, other);
  }
  return [...all.keys()];
}

/** A service that a rollback brings back into a stopped stack is stopped like the others. */
export function staysStopped(tx: ReadTx, { service, stored, stack, now }: ServiceWrite): Service {
  const name = stackOf(service);
  if (stored !== undefined || stack !== "rollback" || name === undefined) return service;
  // The rollback's other new services have not been written yet, so they have no `specSince`.
  const others = membersOf(tx, "service", name).filter(({ specSince }) => specSince !== undefined);
  return others.length > 0 && others.every(isStopped) ? { ...service, stoppedMs: now } : service;
}
