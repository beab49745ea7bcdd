/** Waits until a service has converged. */

import type { ApiNode, ApiService } from "../../shared/domain/api/api-types.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import { isSameSpec } from "../../shared/domain/specs/same-spec.ts";
import { filesOf } from "../../shared/domain/specs/spec-parts.ts";
import { isUpdateFailure } from "../../shared/domain/specs/update-reason.ts";
import type { Problem } from "../../shared/domain/verdict/problem.ts";
import { verdictOf } from "../../shared/domain/verdict/verdict.ts";
import { sh } from "../../shared/util/command-line.ts";
import { plainLine } from "../../shared/util/plain-text.ts";
import { isJob, nodesAmong, serviceFacts } from "../api/api-verdict.ts";
import { CliError, EXIT } from "../base/exit.ts";
import { withoutRoute } from "../connection/api-client.ts";
import type { CliContext } from "../context/context.ts";
import { adviceLines } from "./problem-text.ts";
import { failedRequestsOf, sayRequests } from "./requests.ts";
import {
  countArrived,
  isWanted,
  type MarkedTask,
  type Obstacle,
  obstacleOf,
  rolloutOf,
} from "./rollout.ts";
import { readTasks } from "./rollout-driver.ts";
import { awaitServices, outlastProblems } from "./wait-driver.ts";

export interface ConvergeProgress {
  readonly running: number;
  readonly desired: number;
  readonly reason: string;
  readonly done: boolean;
  readonly obstacle: Obstacle | undefined;
  /** Why the update was paused. */
  readonly failed: string;
  /** Why the managers are rolling the update back. */
  readonly rolledBack: string;
  /** Of a scheduled job or a stopped service, which run later. */
  readonly schedule: string;
}

const POLL_MS = 200;
/** How long all tasks must run. Docker waits for the update's monitor period, 5 s by default. */
const STABLE_MS = 2000;

export function progressOf(
  service: ApiService,
  tasks: readonly MarkedTask[],
  nodes: readonly ApiNode[],
): ConvergeProgress {
  const { State: state = "", Message: message = "" } = service.UpdateStatus ?? {};
  const nodeOf = nodesAmong(nodes);
  const rollout = rolloutOf(serviceFacts(service, tasks), tasks, nodeOf);
  const { facts, replicas } = rollout;
  const why = facts.update?.reason;
  const running = countArrived(rollout, isJob(service.Spec));
  // As in Docker, a global service needs a task. The managers may not have made one yet.
  const isUsable = ({ Status, Spec }: ApiNode): boolean =>
    Status.State === "ready" && Spec.Availability === "active";
  const least = facts.mode.startsWith("global") && nodes.some(isUsable) ? 1 : 0;
  const desired = Math.max(replicas.wanted, least);
  const underWay = state === "updating" || state === "rollback_started";
  const isPaused = ["paused", "rollback_paused"].includes(state);
  return {
    running,
    desired,
    reason: verdictOf(facts, replicas, nodeOf, []).reason,
    done: (running >= desired && !underWay) || why?.kind === "ran-before",
    obstacle: obstacleOf(rollout),
    failed: isPaused ? `service update paused: ${message}` : "",
    rolledBack: state === "rollback_started" && isUpdateFailure(why) ? message : "",
    schedule:
      (isJob(service.Spec) || facts.role === "stopped") && state === "completed" ? message : "",
  };
}

interface Wait {
  readonly quiet: boolean;
  readonly timeoutMs: number;
  /** What is known of the service before the command. */
  readonly before?: Partial<ApiService>;
  /** The command has asked for a rollback, or goes on with one. */
  readonly goesBack: boolean;
  /** The command has sent a spec, and has not asked for a step of the update. */
  readonly isEdit?: boolean;
}

/** True if a rollback that the command did not ask for has begun since. */
function isUndone({ UpdateStatus: status }: ApiService, { before, goesBack }: Wait): boolean {
  const isBack = status?.State?.startsWith("rollback_") === true;
  return isBack && !goesBack && status.StartedAt !== before?.UpdateStatus?.StartedAt;
}

/**
 * True if the command replaces no task, and an earlier update waits for other services or for a
 * person. The command then owes only the count of replicas. An update that has failed is different
 * if the command has resumed it.
 */
function isBesideUpdate(service: ApiService, tasks: readonly MarkedTask[], wait: Wait): boolean {
  const { state = "", reason } = serviceFacts(service, tasks).update ?? {};
  const waits = state === "paused" || reason?.kind === "awaits-services";
  const isCreating = tasks.some(isWanted) || service.Spec.Mode?.Replicated?.Replicas === 0;
  const { Spec = {}, UpdateStatus } = wait.before ?? {};
  const isSamePause =
    reason?.kind === "more-errors" && UpdateStatus?.StartedAt === service.UpdateStatus?.StartedAt;
  return (
    wait.isEdit === true &&
    waits &&
    isCreating &&
    (isSamePause || !isUpdateFailure(reason)) &&
    UpdateStatus !== undefined &&
    isSameSpec(partForTasks(Spec), partForTasks(service.Spec))
  );
}

/** Some of Skep's own labels need new tasks. */
function partForTasks({ Mode: _, Labels = {}, ...spec }: ServiceSpec): ServiceSpec {
  const own = Object.entries(Labels).filter(([name]) => name.startsWith("skep."));
  return { ...spec, Labels: Object.fromEntries(own) };
}

function countOnly(
  { UpdateStatus: _, ...service }: ApiService,
  tasks: readonly MarkedTask[],
  nodes: readonly ApiNode[],
): ConvergeProgress {
  const counted = tasks.map((task) => ({ ...task, isUpToDate: true }));
  return progressOf(service, counted, nodes);
}

/** New data of a secret or a config drop a rollback's status, maybe before a poll has seen it. */
async function wasUndone(context: CliContext, service: ApiService, wait: Wait): Promise<boolean> {
  const since = wait.before?.UpdatedAt;
  if (wait.goesBack || since === undefined || filesOf(service.Spec).length === 0) return false;
  const asked = context.api().call(`/skep/v1/services/${service.ID}/history`);
  const history = (await asked.catch(withoutRoute)) ?? [];
  // The newest version is first.
  const origins = history.map(({ Origin }) => Origin);
  const lastRollout = origins.findIndex((one) => one === "new-files" || one === "undeployed");
  if (lastRollout < 0) return false;
  // A time after the service's last change is from a clock that was ahead.
  return history
    .filter((_, at) => at > lastRollout && origins[at] === "automatic-rollback")
    .map(({ CreatedAt }) => Date.parse(CreatedAt))
    .some((at) => at > Date.parse(since) && at <= Date.parse(service.UpdatedAt ?? ""));
}

/** For a rollback whose own message was not seen: it may end between two polls. */
function rollbackReason(tasks: readonly MarkedTask[]): string {
  const newest = tasks.findLast(({ Status }) => Status.Err);
  const error = newest && `. The last task that failed was ${newest.ID}: ${newest.Status.Err}`;
  return `update rolled back${error ?? ""}`;
}

/** Shows the progress in one line, which a terminal redraws. */
class ProgressLine {
  readonly #context: CliContext;
  readonly #isQuiet: boolean;
  #last = "";

  constructor(context: CliContext, isQuiet: boolean) {
    this.#context = context;
    this.#isQuiet = isQuiet;
  }

  show(line: string): void {
    if (this.#isQuiet || line === this.#last) return;
    this.#last = line;
    const { interactive, rawNote, note } = this.#context;
    if (interactive) rawNote(`\r\u001b[K${plainLine(line, process.stderr.columns || 80)}`);
    else note(`${plainLine(line)}\n`);
  }

  /** This line stays. A warning is no progress, so it is shown with --quiet too. */
  say(line: string, isWarning = false): void {
    if (this.#isQuiet && !isWarning) return;
    this.end();
    this.#context.note(`${line}\n`);
  }

  end(): void {
    if (!this.#context.interactive || this.#last === "") return;
    this.#last = "";
    this.#context.note("\n");
  }
}

export async function waitUntilConverged(
  context: CliContext,
  id: string,
  wait: Wait,
): Promise<void> {
  const deadline = context.now() + wait.timeoutMs;
  const line = new ProgressLine(context, wait.quiet);
  try {
    const service = await follow(context, id, wait, deadline, line);
    if (service === undefined) return;
    await outlastProblems(context, [service], deadline, (text, isWarning) =>
      line.say(text, isWarning),
    );
    line.show("verify: Service converged");
    line.end();
    if (!wait.quiet || service.UpdateStatus?.SkepRequests?.verdict === "worse")
      sayRequests(context, service);
  } catch (error) {
    if (context.signal.aborted) {
      throw new CliError(EXIT.interrupted, "The operation continues in the background.");
    }
    throw error;
  } finally {
    line.end();
  }
}

/** Returns the service once it has converged. Undefined if nothing is left to verify. */
async function follow(
  context: CliContext,
  id: string,
  wait: Wait,
  deadline: number,
  line: ProgressLine,
): Promise<ApiService | undefined> {
  const api = context.api();
  const told = new Set<string>();
  let rolledBack = "";
  let stableSince: number | undefined;
  const look = async () => {
    const service = await api.call(`/services/${id}`);
    const tasks = await readTasks(context, [id]);
    const nodes = await api.call("/nodes");
    const isAside = isBesideUpdate(service, tasks, wait);
    const progress = isAside ? countOnly(service, tasks, nodes) : progressOf(service, tasks, nodes);
    const { running, desired, reason, done, obstacle } = progress;
    const { Name = "" } = service.Spec;
    if (progress.failed !== "") {
      const resume = sh`skep update resume ${Name}`;
      const next = `\`${sh`skep why ${Name}`}\` says why, and \`${resume}\` goes on`;
      throw new CliError(EXIT.notConverged, `${plainLine(progress.failed)}. ${next}`);
    }
    rolledBack ||= progress.rolledBack;
    const isBack = isUndone(service, wait) || (done && (await wasUndone(context, service, wait)));
    const rates = failedRequestsOf(service);
    if (isBack)
      rolledBack ||= rates ? `update rolled back because ${rates}` : rollbackReason(tasks);
    if (rolledBack !== "" && done) {
      throw new CliError(EXIT.notConverged, `${Name}: ${plainLine(rolledBack)}`);
    }
    const now = context.now();
    if (progress.schedule !== "") {
      line.show(progress.schedule);
      return { state: "over", awaited: [], now, service: undefined, why: "" } as const;
    }
    const why = done || reason === "" ? "" : `: ${reason}`;
    line.show(`overall progress: ${running} out of ${desired} tasks${why}`);
    stableSince = done ? (stableSince ?? now) : undefined;
    const state = stableSince !== undefined && now - stableSince >= STABLE_MS ? "over" : "waiting";
    const awaited = [{ id: service.ID, hasArrived: done, obstacle }];
    if (isAside && state === "over") {
      line.say(plainLine(`The update of ${Name} still waits: ${service.UpdateStatus?.Message}`));
      return { state, awaited, now, service: undefined, why } as const;
    }
    return { state, awaited, now, service, why } as const;
  };
  const { state, service, why, blocker, problems } = await awaitServices(context, {
    everyMs: POLL_MS,
    deadline,
    look,
    meanwhile: ({ notices }) => {
      for (const { id, text, isWarning } of notices.filter((one) => !told.has(one.id))) {
        told.add(id);
        line.say(text, isWarning);
      }
    },
  });
  if (state === "over") return service;
  const { Name = "" } = service.Spec;
  if (blocker !== undefined) throw failure(context, `${Name} cannot converge.`, [blocker.problem]);
  const next = `The cluster keeps trying: see \`${sh`skep why ${Name}`}\``;
  throw failure(context, `not converged within the time given${why}. ${next}`, problems);
}

function failure(context: CliContext, message: string, problems: readonly Problem[]): CliError {
  const lines = problems.flatMap((one) => [plainLine(one.title), ...adviceLines(one, context)]);
  return new CliError(EXIT.notConverged, [message, ...lines].join("\n"));
}
