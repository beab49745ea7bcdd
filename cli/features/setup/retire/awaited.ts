/** Says what the retirement of a node still waits for. */

import type { ApiService, ApiTask } from "../../../../shared/domain/api/api-types.ts";
import { isTerminal, type TaskState } from "../../../../shared/domain/task-state.ts";
import type { ProblemList } from "../../../../shared/domain/verdict/problem.ts";
import { describeVerdict, type Verdict } from "../../../../shared/domain/verdict/verdict.ts";
import { isSame } from "../../../../shared/util/is-same.ts";
import { isJob } from "../../../api/api-verdict.ts";
import { nameOf } from "../nodes.ts";
import {
  type ClusterFacts,
  isRunning,
  type NodeCopy,
  servicesOn,
  tasksOn,
  usersOf,
} from "./facts.ts";

/** How the services were when the command began. */
export interface Baseline {
  /** The services that must be well afterwards, by id, each with the verdict that it may keep. */
  readonly services: ReadonlyMap<string, Verdict | undefined>;
  /** The ids of the services whose sites did not answer. */
  readonly brokenSites: ReadonlySet<string>;
}

/**
 * A service that had a problem need not get better, unless an earlier run may have caused it: by a
 * move, which has left an old copy, or by a drain. After a drain, only a crash loop is excused that
 * the node has had too.
 */
export function baselineOf(
  facts: ClusterFacts,
  list: ProblemList,
  oldCopies: readonly NodeCopy[] = [],
): Baseline {
  const isDrained = facts.node.Spec.Availability === "drain";
  const moved = usersOf(
    facts,
    oldCopies.map(({ Volume }) => Volume),
  );
  const kept = (service: ApiService): Verdict | undefined => {
    const verdict = list.services?.find(({ id }) => id === service.ID);
    const problem = list.problems.find(({ id }) => id === verdict?.problem);
    if (verdict === undefined || problem === undefined || moved.includes(service)) return undefined;
    const own = tasksOn(facts).filter(({ ServiceID }) => ServiceID === service.ID);
    const hasCrashed = own.some(({ Status }) => Status.State === "failed");
    if (problem.kind === "crash-loop" && hasCrashed) return verdict;
    // A run that times out undoes its drain.
    return isDrained || (verdict.ready === 0 && wasSentAway(facts, own)) ? undefined : verdict;
  };
  const broken = facts.http.Routes.filter(({ Problem }) => Problem !== "");
  return {
    services: new Map([...servicesOn(facts), ...moved].map((one) => [one.ID, kept(one)])),
    brokenSites: new Set(broken.map(({ ServiceID }) => ServiceID)),
  };
}

/**
 * True if the service has left the node with the spec that it still has, so no deploy is at fault.
 *
 * @param own its tasks on the node
 */
function wasSentAway({ tasks }: ClusterFacts, own: readonly ApiTask[]): boolean {
  const wanted = tasks.filter(
    ({ ServiceID, DesiredState }) =>
      ServiceID === own[0]?.ServiceID && !isTerminal(DesiredState as TaskState),
  );
  if (wanted.some((task) => own.includes(task))) return false;
  return own.some(
    ({ Status, Spec }) =>
      Status.State === "shutdown" && wanted.some((task) => isSame(task.Spec, Spec)),
  );
}

/** An earlier run's move or drain may be the cause, and then only the node can still run them. */
export function unwellServices({ services = [] }: ProblemList): readonly string[] {
  return services.filter(({ isOk }) => !isOk).map(describeVerdict);
}

/** A drain would break these off. */
export function runningJobs(facts: ClusterFacts): readonly string[] {
  const running = new Set(
    tasksOn(facts).flatMap((task) => (isRunning(task) ? task.ServiceID : [])),
  );
  return facts.services.flatMap(({ ID, Spec }) =>
    running.has(ID) && isJob(Spec) ? (Spec.Name ?? ID) : [],
  );
}

/**
 * Returns undefined once the node's work is done elsewhere. Its tasks must have ended too: the
 * node's removal tells the managers that they have, and `skep.failover=never` relies on that.
 */
export function awaitedAfterDrain(
  baseline: Baseline,
  facts: ClusterFacts,
  list: ProblemList,
): string | undefined {
  if (list.settling) return "the managers' list of problems is not up to date";
  const ids = new Set([...baseline.services.keys(), ...servicesOn(facts).map(({ ID }) => ID)]);
  const jobs = new Set(facts.services.flatMap(({ ID, Spec }) => (isJob(Spec) ? ID : [])));
  const late = list.services?.find(({ id, isOk, ready, wanted }) => {
    const before = baseline.services.get(id);
    const isAsBefore = before !== undefined && ready >= Math.min(before.ready, wanted);
    return ids.has(id) && !jobs.has(id) && !isOk && !isAsBefore;
  });
  if (late !== undefined) return describeVerdict(late);
  const live = tasksOn(facts).find(({ Status }) => !isTerminal(Status.State as TaskState));
  if (live !== undefined) {
    const service = facts.services.find(({ ID }) => ID === live.ServiceID)?.Spec.Name;
    const task = service === undefined ? `the task ${live.ID}` : `a task of ${service}`;
    return `${task} is still ${live.Status.State} on ${nameOf(facts.node)}`;
  }
  const site = facts.http.Routes.find(
    ({ ServiceID: id, Problem }) => Problem !== "" && ids.has(id) && !baseline.brokenSites.has(id),
  );
  return site && `${site.Host} does not answer: ${site.Problem}`;
}
