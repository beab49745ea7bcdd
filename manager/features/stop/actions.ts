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
import { boolean, conform, list, object, refuse, string } from "../../../shared/util/document.ts";
import type { ServiceId } from "../../../shared/util/ids.ts";
import type { ClusterAction, ClusterActionContext } from "../../api/action.ts";
import type { ServiceWrite } from "../../api/feature.ts";
import { lookUp } from "../../api/lookup.ts";
import { writeSpec } from "../../control/service-writes.ts";
import { isOnlyRestarted } from "../../orchestrator/history.ts";
import { restartedService } from "../../orchestrator/next-spec.ts";
import { isPaused } from "../../orchestrator/policy.ts";
import { isUpToDate } from "../../orchestrator/up-to-date.ts";
import type { ReadTx, WriteTx } from "../../store/types.ts";
import { endedRun } from "../cron/schedule.ts";
import { membersOf, nameOf, stackOf } from "../stacks/members.ts";
import { hasCompleted, startInOrder } from "./start.ts";

const MAX_SERVICES = 1_000;
const NAMES = list(string);
const REQUEST = object({ Services: NAMES, Again: NAMES, OnlyResume: boolean, Unchecked: NAMES });

type Actions = ReadonlyMap<ServiceId, ChangedService["Action"]>;
type Act = (
  tx: WriteTx,
  services: readonly Service[],
  context: ClusterActionContext & {
    readonly again: ReadonlySet<ServiceId>;
    readonly onlyResumes: boolean;
    readonly unchecked: readonly string[] | undefined;
  },
) => Actions;

function action(act: Act): ClusterAction {
  return (document) => {
    const {
      Services = [],
      Again = [],
      OnlyResume: onlyResumes = false,
      Unchecked: unchecked,
    } = conform(document, REQUEST, "");
    if (Services.length === 0 || Services.length > MAX_SERVICES)
      refuse("Services", `expected the names or ids of 1 to ${MAX_SERVICES} services`);
    return (tx, _now, context) => {
      const idsOf = (names: readonly string[]): Set<ServiceId> =>
        new Set(names.map((name) => lookUp(tx, "service", name).id));
      const asked = idsOf(Services);
      const services = read(tx, asked);
      for (const service of services) {
        refuseMigrating(service);
        refuseRun(service);
      }
      const actions = act(tx, services, {
        ...context,
        again: idsOf(Again),
        onlyResumes,
        unchecked,
      });
      const rows = read(tx, new Set([...asked, ...actions.keys()])).map((service) => {
        const Stack = stackOf(service);
        const Action = actions.get(service.id) ?? "none";
        return { ID: service.id, Name: nameOf(service), ...(Stack && { Stack }), Action };
      });
      return { answer: { Services: rows } satisfies StopResult };
    };
  };
}

function read(tx: ReadTx, ids: ReadonlySet<ServiceId>): readonly Service[] {
  return [...ids].flatMap((id) => tx.get("service", id) ?? []);
}

/** Skep can neither end a Swarm's tasks, nor may it start its own beside them. */
function refuseMigrating(service: Service): void {
  const { heading } = service.migration ?? {};
  const isOnItsWay = heading === "skep" || heading === "swarm";
  if (!isOnItsWay && !isHeldForMigration(service)) return;
  const why = isOnItsWay ? "is on its way between a Swarm and Skep" : HELD_REASON;
  refuse("", `${nameOf(service)} ${why}`, "FAILED_PRECONDITION");
}

/** A start would run its command a second time. */
function refuseRun(service: Service): void {
  if (runOf(service.spec) === undefined) return;
  const name = nameOf(service);
  refuse(
    "",
    `${name} is a one-off run. \`skep service rm ${name}\` ends it`,
    "FAILED_PRECONDITION",
  );
}

export const stopServices: ClusterAction = action((tx, services, { now, unchecked }) => {
  const running = services.filter((service) => !isStopped(service));
  for (const { hasUncheckedVolumes: was = false, ...service } of services) {
    const hasUncheckedVolumes = unchecked?.includes(service.id) ?? was;
    if (isStopped(service) && hasUncheckedVolumes === was) continue;
    const schedule = service.schedule && endedRun(service.schedule, "stopped", now);
    const stopped = { stoppedMs: now, ...service, ...(schedule && { schedule }) };
    tx.update("service", { ...stopped, ...(hasUncheckedVolumes && { hasUncheckedVolumes }) });
  }
  return new Map(running.map(({ id }) => [id, "stop"]));
});

export const startServices: ClusterAction = action((tx, services, context) => {
  const { now, client, again, onlyResumes } = context;
  const reruns = services.filter((one) => again.has(one.id) && hasCompleted(tx, one));
  for (const service of reruns) writeSpec(tx, restartedService(service, now, "start"), client);
  const ids = onlyResumes ? services.map(({ id }) => id) : withDependencies(tx, services);
  const started = startInOrder(tx, ids, now, !onlyResumes);
  return new Map([...reruns.map(({ id }) => id), ...started].map((id) => [id, "start"]));
});

/** Running services replace their tasks by their rules for updates, which also keep their order. */
export const restartServices: ClusterAction = action((tx, services, { now, client, again }) => {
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

/** A restart would bring the new spec to all replicas, and make it the one that a rollback returns to. */
function refuseUnfinished(tx: ReadTx, service: Service): void {
  const isOutdated = (task: Task): boolean => isWanted(task) && !isUpToDate(tx, service, task);
  const isUnfinished =
    isPaused(service) || isHeld(service) || tx.by("task", "service", service.id).some(isOutdated);
  if (!isUnfinished || isOnlyRestarted(tx, service)) return;
  const name = nameOf(service);
  const next = `Wait for its end, or run \`skep update resume ${name}\` or \`skep update abort ${name}\``;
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
