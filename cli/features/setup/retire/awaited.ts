/** Says what the retirement of a node still waits for. */
import { isTerminal, type TaskState } from "../../../../shared/domain/task-state.ts";
import { describeVerdict, type Verdict } from "../../../../shared/domain/verdict/verdict.ts";
import type { ProblemList } from "../../../../shared/features/problems/problem.ts";
import { isJob } from "../../../api-verdict.ts";
import type { ApiService } from "../../../commands/api-types.ts";
import { nameOf } from "../nodes.ts";
import { type ClusterFacts, isRunning, servicesOn, tasksOn } from "./facts.ts";

/** How the services were when the command began. */
export interface Baseline {
  /** The services that must be well afterwards, by id, each with the verdict that it may keep. */
  readonly services: ReadonlyMap<string, Verdict | undefined>;
  /** The ids of the services whose sites did not answer. */
  readonly brokenSites: ReadonlySet<string>;
}

/**
 * A service that had a problem need not get better. On a node that is drained already, an earlier
 * run may have caused the problem, so there only a crash loop is excused that the node has had too.
 */
export function baselineOf(facts: ClusterFacts, list: ProblemList): Baseline {
  const isDrained = facts.node.Spec.Availability === "drain";
  const failed = tasksOn(facts).filter(({ Status }) => Status.State === "failed");
  const excused = list.problems.filter(
    ({ kind, services }) =>
      !isDrained ||
      (kind === "crash-loop" &&
        services.some(({ id }) => failed.some(({ ServiceID }) => ServiceID === id))),
  );
  const kept = ({ ID }: ApiService): Verdict | undefined =>
    list.services?.find(
      ({ id, problem }) => id === ID && excused.some((one) => one.id === problem),
    );
  const broken = facts.http.Routes.filter(({ Problem }) => Problem !== "");
  return {
    services: new Map(servicesOn(facts).map((service) => [service.ID, kept(service)])),
    brokenSites: new Set(broken.map(({ ServiceID }) => ServiceID)),
  };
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
