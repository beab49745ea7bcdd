/**
 * What Skep can do with a service beyond Docker's API: `POST /skep/v1/services/NAME/ACTION` with the
 * arguments as a JSON object.
 */
import type { Instant } from "../../shared/clock.ts";
import {
  boolean,
  conform,
  object,
  parseJson,
  refuse,
  type Shape,
  uint64,
} from "../../shared/document.ts";
import type { JobSchedule, Service } from "../../shared/domain/objects.ts";
import { changedService } from "../orchestrator/next-spec.ts";
import { newRebalance, obstacleOf } from "../orchestrator/rebalance-plan.ts";
import {
  currentRun,
  scheduledFrom,
  scheduleRulesOf,
  startedJob,
} from "../orchestrator/schedule.ts";
import type { WriteTx } from "../store/types.ts";
import type { ServiceActionRequest } from "./requests.ts";
import { writeSpec } from "./service-writes.ts";
import {
  abortUpdate,
  pauseUpdate,
  promoteUpdate,
  resumeUpdate,
  returnToVersion,
} from "./update-actions.ts";

type Act = (tx: WriteTx, service: Service, now: Instant) => void;
type Parse = (document: unknown, client: string) => Act;

/**
 * @param act gets the service as it is stored, and who asks; it throws a ClusterError to refuse
 */
const action =
  <Arguments>(
    shape: Shape<Arguments>,
    act: (tx: WriteTx, service: Service, now: Instant, given: Arguments, client: string) => void,
  ): Parse =>
  (document, client) => {
    const given = conform(document, shape, "");
    return (tx, service, now) => act(tx, service, now, given, client);
  };

const ACTIONS: ReadonlyMap<string, Parse> = new Map([
  ["restart", action(object({}), restart)],
  ["promote-update", action(object({}), promoteUpdate)],
  ["pause-update", action(object({}), pauseUpdate)],
  ["resume-update", action(object({}), resumeUpdate)],
  ["abort-update", action(object({}), abortUpdate)],
  ["rollback", action(object({ To: uint64 }), returnToVersion)],
  ["run", action(object({}), runNow)],
  ["pause-schedule", action(object({}), pause)],
  ["resume-schedule", action(object({}), resume)],
  ["rebalance", action(object({ Stop: boolean }), rebalance)],
]);

export function parseServiceAction(request: ServiceActionRequest): Act {
  const parse = ACTIONS.get(request.action);
  if (parse === undefined) {
    const known = [...ACTIONS.keys()].join(", ");
    refuse("action", `${request.action.slice(0, 40)}: expected one of ${known}`, "NOT_FOUND");
  }
  const { argumentsJson: given, client } = request;
  return parse(given.length === 0 ? {} : parseJson(given), client);
}

/** The leader's rebalance loop does the rest. */
function rebalance(
  tx: WriteTx,
  service: Service,
  now: Instant,
  { Stop: stop = false }: { readonly Stop?: boolean },
): void {
  const { rebalance: last } = service;
  if (stop) {
    if (last?.state !== "moving") return;
    tx.update("service", { ...service, rebalance: { ...last, state: "stopped" } });
    return;
  }
  const obstacle = obstacleOf(tx, service);
  if (obstacle !== undefined) {
    refuse("", `${service.spec.Name}: ${obstacle}`, "FAILED_PRECONDITION");
  }
  tx.update("service", { ...service, rebalance: newRebalance(now) });
}

/** Replaces all tasks by the service's update rules, like `docker service update --force`. */
function restart(tx: WriteTx, service: Service, now: Instant, _: object, client: string): void {
  const { TaskTemplate: template } = service.spec;
  const spec = {
    ...service.spec,
    TaskTemplate: { ...template, ForceUpdate: (template?.ForceUpdate ?? 0) + 1 },
  };
  writeSpec(tx, changedService(service, spec, service.registryAuth, now, "restart"), client);
}

/** Starts a run besides the schedule, also of a paused one. */
function runNow(tx: WriteTx, service: Service, now: Instant): void {
  const schedule = scheduleIn(service);
  const isBusy = currentRun(schedule) !== undefined;
  if (isBusy && scheduleRulesOf(service.spec)?.overlap !== "replace") {
    refuse("", `${service.spec.Name}: the last run is still in progress`, "FAILED_PRECONDITION");
  }
  tx.update("service", startedJob(service, schedule, now));
}

function pause(tx: WriteTx, service: Service): void {
  tx.update("service", { ...service, schedule: { ...scheduleIn(service), paused: true } });
}

/** Does not make up for the runs of the pause. */
function resume(tx: WriteTx, service: Service, now: Instant): void {
  const schedule = scheduleIn(service);
  if (!schedule.paused) return;
  const next = scheduledFrom({ ...schedule, paused: false }, service.spec, now);
  tx.update("service", { ...service, schedule: next });
}

function scheduleIn({ spec, schedule }: Service): JobSchedule {
  const why = `${spec.Name} has no schedule: expected a job with the label skep.cron`;
  return schedule ?? refuse("", why, "FAILED_PRECONDITION");
}
