/** Says what each step of a node's reboot still waits for. Undefined lets the next step begin. */

import type { ApiNode, ApiService, ApiTask } from "../../../../shared/domain/api/api-types.ts";
import {
  atStep,
  queuedRebootOf,
  type Reboot,
  rebootOf,
  withReboot,
} from "../../../../shared/domain/nodes/node-reboot.ts";
import type { NodeSpec } from "../../../../shared/domain/spec.ts";
import { awaitedBy } from "../../../../shared/domain/verdict/facts.ts";
import { describeVerdict, PROBLEMS_OF_TASKS } from "../../../../shared/domain/verdict/verdict.ts";
import { edgesWith } from "../../../../shared/features/sites/floating/address-report.ts";
import { isJob } from "../../../api/api-verdict.ts";
import { stopOrder } from "../../stop/order.ts";
import { isReady, nameOf } from "../nodes.ts";
import { unwellnessOf } from "../upgrade/health.ts";
import { type Facts, hasFewManagers, tasksOn } from "./plan.ts";

function servicesOn(facts: Facts, node: ApiNode): readonly ApiService[] {
  const ids = new Set(tasksOn(facts, node).map(({ ServiceID }) => ServiceID));
  return facts.services.filter(({ ID }) => ids.has(ID));
}

/** A command whose completion another service waits for counts as a job. */
export function runningWork(facts: Facts, node: ApiNode): string | undefined {
  const awaited = facts.services.flatMap(({ Spec }) => awaitedBy(Spec));
  const job = servicesOn(facts, node).find(
    ({ Spec }) => isJob(Spec) || awaited.includes(Spec.Name?.toLowerCase() ?? ""),
  );
  if (job !== undefined) return `the job ${job.Spec.Name} runs`;
  for (const { Name, NodeID, State, Moving, Backup } of facts.volumes) {
    const isHome = NodeID === node.ID;
    if (Moving && (isHome || Moving.To === nameOf(node))) return `the volume ${Name} is ${State}`;
    if (isHome && Backup?.IsRunning) return `a backup of the volume ${Name} runs`;
  }
  return facts.backsUp && node.ManagerStatus ? "a backup of the cluster runs" : undefined;
}

/** The problems that may hold a service up for good, also through a service that it waits for. */
const HOLDING_UP: readonly string[] = [...PROBLEMS_OF_TASKS, "lost-node"];

/**
 * A service in the middle of a start or an update has fewer replicas than it must keep. One that
 * is held up or has a paused update may never get further.
 */
export function toFinish(facts: Facts, node: ApiNode): string | undefined {
  const troubled = facts.problems.flatMap(({ kind, services }) =>
    HOLDING_UP.includes(kind) ? services.map(({ id }) => id) : [],
  );
  const advancing = servicesOn(facts, node).flatMap(({ ID, UpdateStatus }) =>
    troubled.includes(ID) || UpdateStatus?.State?.endsWith("paused") ? [] : ID,
  );
  const changing = facts.verdicts.find(
    ({ id, state }) => advancing.includes(id) && (state === "starting" || state === "updating"),
  );
  return runningWork(facts, node) ?? (changing && describeVerdict(changing));
}

/** Counts a service's running tasks whose slot has had no crash since this time. */
function steadyReplicas({ tasks }: Facts, id: string, sinceMs: number): number {
  const own = tasks.filter(({ ServiceID }) => ServiceID === id);
  const slotOf = ({ Slot, NodeID }: ApiTask): unknown => Slot || NodeID;
  const crashed = own
    .filter(({ Status }) => Status.State === "failed" || Status.State === "complete")
    .filter(({ Status }) => Date.parse(Status.Timestamp ?? "") >= sinceMs)
    .map(slotOf);
  const running = own.filter(({ Status }) => Status.State === "running").map(slotOf);
  return new Set(running.filter((slot) => !crashed.includes(slot))).size;
}

/** A service that is not well must keep the replicas that it has, except those of a crash loop. */
export function enoughIn(facts: Facts): Reboot["enough"] {
  const loops = facts.problems.filter(({ kind }) => kind === "crash-loop");
  return Object.fromEntries(
    facts.verdicts.flatMap(({ id, state, ready }) => {
      const loop = loops.find(({ services }) => services.some((one) => one.id === id));
      if (loop) return [[id, Math.min(ready, steadyReplicas(facts, id, loop.startedMs))]];
      return state === "well" ? [] : [[id, ready]];
    }),
  );
}

export function unwellServices(facts: Facts, { enough }: Reboot): readonly string[] {
  const lacks = (id = "", ready = 0): boolean =>
    ready < (enough[id] ?? Number.POSITIVE_INFINITY) &&
    facts.services.some(({ ID, Spec }) => ID === id && !isJob(Spec));
  return [
    ...facts.verdicts
      .filter(({ id, isOk, ready }) => !isOk && lacks(id, ready))
      .map(describeVerdict),
    // A service in a crash loop looks well between two crashes.
    ...facts.problems.flatMap(({ kind, services, title }) =>
      kind === "crash-loop" && !((services[0]?.id ?? "") in enough) && lacks(services[0]?.id)
        ? title
        : [],
    ),
  ];
}

export function toLeave(facts: Facts, node: ApiNode, reboot: Reboot): string | undefined {
  const staying = servicesOn(facts, node).find(
    ({ ID }) => !reboot.waits.includes(ID) && reboot.enough[ID] !== 0,
  );
  if (staying !== undefined) return `${staying.Spec.Name} does not run elsewhere yet`;
  if (node.ManagerStatus?.Leader && !hasFewManagers(facts)) return "it still leads";
  const held = facts.addresses.find(
    (one) => edgesWith(one, "holding").includes(nameOf(node)) && edgesWith(one, "ready").length > 0,
  );
  if (held !== undefined) return `it still holds the floating address ${held.Address}`;
  return unwellServices(facts, reboot)[0] ?? runningWork(facts, node);
}

/** Returns the ids of the services that run on, because others on the node depend on them. */
export function keptFor(facts: Facts, node: ApiNode, { keeps }: Reboot): readonly string[] {
  const later = stopOrder(servicesOn(facts, node)).slice(1).flat();
  return keeps.filter((id) => later.some(({ ID }) => ID === id));
}

export function toStop(facts: Facts, node: ApiNode): string | undefined {
  if (!isReady(node)) return `it is ${node.Status.State}`;
  const [first] = stopOrder(servicesOn(facts, node));
  return first
    ? `${first.map(({ Spec }) => Spec.Name).join(", ")} must stop`
    : runningWork(facts, node);
}

export function toReturn(facts: Facts, node: ApiNode, reboot: Reboot): string | undefined {
  // The services' problems are judged below, where fewer replicas may be enough.
  const problems = facts.problems.filter(
    ({ kind, services }) => kind !== "reboot" && services.length === 0,
  );
  const isMissed =
    node.ManagerStatus !== undefined && node.ManagerStatus.Reachability !== "reachable";
  return (
    unwellnessOf({ ...facts, problems }, node) ??
    (isMissed ? "the other managers don't reach it" : unwellServices(facts, reboot)[0])
  );
}

/** Returns the node's spec for the next step. Undefined ends the reboot. */
export function specAt(spec: NodeSpec, last: Reboot, next: Reboot | undefined): NodeSpec {
  // The operator or the leader has ended the reboot, or another run has taken it over.
  if (queuedRebootOf(spec)?.runMs !== last.runMs) return spec;
  if (next !== undefined && next.step !== "queued") return atStep(spec, next);
  const stored = rebootOf(spec);
  return withReboot({ ...spec, ...(stored && { Availability: stored.availability }) }, next);
}
