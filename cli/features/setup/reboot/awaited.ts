/** Says what each step of a node's reboot still waits for. Undefined lets the next step begin. */

import type { ApiNode, ApiService } from "../../../../shared/domain/api/api-types.ts";
import {
  atStep,
  type Reboot,
  rebootOf,
  withReboot,
} from "../../../../shared/domain/nodes/node-reboot.ts";
import type { NodeSpec } from "../../../../shared/domain/spec.ts";
import { awaitedBy } from "../../../../shared/domain/verdict/facts.ts";
import { describeVerdict } from "../../../../shared/domain/verdict/verdict.ts";
import { edgesWith } from "../../../../shared/features/sites/floating/address-report.ts";
import { isJob } from "../../../api/api-verdict.ts";
import { stopOrder } from "../../stop/order.ts";
import { nameOf } from "../nodes.ts";
import { unwellnessOf, wasWell } from "../upgrade/health.ts";
import type { Cluster } from "../upgrade/plan.ts";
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

/** After Ctrl-C, a node's tasks start again. A run must not take them for ones that were not well. */
export function toSettle({ nodes, verdicts, problems }: Cluster): string | undefined {
  if (nodes.some(({ Spec }) => rebootOf(Spec))) return undefined;
  const named = problems.flatMap(({ kind, services }) => (kind === "reboot" ? [] : services));
  return verdicts
    .filter(
      ({ id, isOk, state }) => !isOk && state !== "updating" && !named.some((one) => one.id === id),
    )
    .map(describeVerdict)[0];
}

/** Returns the ids of the services that are not well now, and so need not be afterwards. */
export function unwellIn(facts: Facts): readonly string[] {
  return facts.services.flatMap(({ ID }) => (wasWell(facts, ID) ? [] : ID));
}

export function unwellServices(facts: Facts, { excused }: Reboot): readonly string[] {
  const counts = (id = ""): boolean =>
    !excused.includes(id) && facts.services.some(({ ID, Spec }) => ID === id && !isJob(Spec));
  return [
    ...facts.verdicts.filter(({ id, isOk }) => !isOk && counts(id)).map(describeVerdict),
    // A service in a crash loop looks well between two crashes.
    ...facts.problems.flatMap(({ kind, services, title }) =>
      kind === "crash-loop" && counts(services[0]?.id) ? title : [],
    ),
  ];
}

/** @param isPatient false once a service that was not well has had its time to leave */
export function toLeave(
  facts: Facts,
  node: ApiNode,
  reboot: Reboot,
  isPatient: boolean,
): string | undefined {
  const staying = servicesOn(facts, node).find(
    ({ ID }) => !reboot.waits.includes(ID) && (isPatient || !reboot.excused.includes(ID)),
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
  const [first] = stopOrder(servicesOn(facts, node));
  return first
    ? `${first.map(({ Spec }) => Spec.Name).join(", ")} must stop`
    : runningWork(facts, node);
}

export function toReturn(facts: Facts, node: ApiNode, reboot: Reboot): string | undefined {
  // The services' problems are judged below, where those that were not well are excused.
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
  const stored = rebootOf(spec);
  // The operator has ended the reboot.
  if (last.step !== "queued" && stored === undefined) return spec;
  if (next !== undefined && next.step !== "queued") return atStep(spec, next);
  return withReboot({ ...spec, ...(stored && { Availability: stored.availability }) }, next);
}
