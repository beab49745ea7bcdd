/** Waits until a service has converged. */

import { setTimeout as sleep } from "node:timers/promises";
import { NOT_RUN_AGAIN } from "../shared/domain/start-condition.ts";
import { plainLine } from "../shared/util/plain-text.ts";
import type { ApiNode, ApiService, ApiTask } from "./commands/api-types.ts";
import type { CliContext } from "./context.ts";
import { filtersQuery } from "./context.ts";
import { CliError, EXIT } from "./exit.ts";

export interface ConvergeProgress {
  readonly running: number;
  readonly desired: number;
  readonly reason: string;
  readonly done: boolean;
  /** Why the update was paused. */
  readonly failed: string;
  /** Why the managers are rolling the update back. */
  readonly rolledBack: string;
  /** Of a scheduled job, which runs later. */
  readonly schedule: string;
}

const POLL_MS = 200;
/** How long all tasks must run. Docker waits for the update's monitor period, 5 s by default. */
const STABLE_MS = 2000;

export function progressOf(
  service: ApiService,
  tasks: readonly ApiTask[],
  nodes: readonly ApiNode[],
): ConvergeProgress {
  const update = service.UpdateStatus;
  const down = new Set(nodes.filter(({ Status }) => Status.State === "down").map(({ ID }) => ID));
  const isAway = (task: ApiTask): boolean =>
    down.has(task.NodeID ?? "") && task.Status.State !== "complete";
  const current = tasks.filter(
    (task) => ["running", "complete"].includes(task.DesiredState) && !isAway(task),
  );
  const job = service.Spec.Mode?.ReplicatedJob;
  const goal =
    job === undefined && service.Spec.Mode?.GlobalJob === undefined ? "running" : "complete";
  const running = current.filter((task) => task.Status.State === goal).length;
  const usable = nodes.filter(
    (node) => node.Status.State === "ready" && node.Spec.Availability === "active",
  ).length;
  const replicas = service.Spec.Mode?.Replicated?.Replicas ?? job?.TotalCompletions;
  const desired = replicas ?? Math.max(current.length, usable > 0 ? 1 : 0);
  const waiting = current.find((task) => task.Status.State !== goal);
  const failure = tasks.find((task) => (task.Status.Err ?? "") !== "");
  const state = update?.State ?? "";
  const underWay = state === "updating" || state === "rollback_started";
  const isPaused = ["paused", "rollback_paused"].includes(state);
  const message = update?.Message ?? "";
  return {
    running,
    desired,
    reason: waiting?.Status.Err || waiting?.Status.Message || failure?.Status.Err || "",
    done: (running >= desired && !underWay) || update?.Message === NOT_RUN_AGAIN,
    failed: isPaused ? `service update paused: ${message}` : "",
    rolledBack:
      state === "rollback_started" && message.startsWith("update rolled back") ? message : "",
    schedule: goal === "complete" && state === "completed" ? (update?.Message ?? "") : "",
  };
}

interface Wait {
  readonly quiet: boolean;
  readonly timeoutMs: number;
  /** The service's status before the command. */
  readonly earlier: ApiService["UpdateStatus"];
  /** The command has asked for a rollback, or goes on with one. */
  readonly goesBack: boolean;
}

/** True if a rollback that the command did not ask for has begun since. */
function isUndone({ UpdateStatus: status }: ApiService, { earlier, goesBack }: Wait): boolean {
  const isBack = status?.State?.startsWith("rollback_") === true;
  return isBack && !goesBack && status.StartedAt !== earlier?.StartedAt;
}

/** For a rollback whose own message was not seen: it may end between two polls. */
async function rollbackReason(context: CliContext, id: string): Promise<string> {
  const query = { filters: filtersQuery([`service=${id}`]) };
  const tasks = await context.api().call<ApiTask[]>("/tasks", { query });
  const newest = tasks
    .filter(({ Status }) => Status.Err)
    .toSorted((a, b) => Date.parse(b.CreatedAt ?? "") - Date.parse(a.CreatedAt ?? ""))[0];
  const error = newest && `. The last task that failed was ${newest.ID}: ${newest.Status.Err}`;
  return `update rolled back${error ?? ""}`;
}

export async function waitUntilConverged(
  context: CliContext,
  id: string,
  wait: Wait,
): Promise<void> {
  const { quiet, timeoutMs } = wait;
  const api = context.api();
  const deadline = context.now() + timeoutMs;
  let last = "";
  let rolledBack = "";
  let stableSince: number | undefined;
  const show = (line: string): void => {
    if (quiet || line === last) return;
    last = line;
    if (context.interactive)
      context.rawNote(`\r\u001b[K${plainLine(line, process.stderr.columns || 80)}`);
    else context.note(`${plainLine(line)}\n`);
  };
  try {
    while (true) {
      const service = await api.call<ApiService>(`/services/${id}`);
      const filters = filtersQuery([`service=${id}`, "_up-to-date=true"]);
      const tasks = await api.call<ApiTask[]>("/tasks", { query: { filters } });
      const nodes = await api.call<ApiNode[]>("/nodes");
      const progress = progressOf(service, tasks, nodes);
      const { Name } = service.Spec;
      if (progress.failed !== "") {
        const next = `\`skep why ${Name}\` says why, and \`skep update resume ${Name}\` goes on`;
        throw new CliError(EXIT.notConverged, `${plainLine(progress.failed)}. ${next}`);
      }
      rolledBack ||= progress.rolledBack;
      if (isUndone(service, wait)) rolledBack ||= await rollbackReason(context, id);
      if (rolledBack !== "" && progress.done) {
        throw new CliError(EXIT.notConverged, `${Name}: ${plainLine(rolledBack)}`);
      }
      if (progress.schedule !== "") {
        show(progress.schedule);
        return;
      }
      const why = progress.done ? "" : ` ${progress.reason}`;
      show(`overall progress: ${progress.running} out of ${progress.desired} tasks${why}`);
      stableSince = progress.done ? (stableSince ?? context.now()) : undefined;
      if (stableSince !== undefined && context.now() - stableSince >= STABLE_MS) break;
      if (context.now() >= deadline) {
        const failure = `not converged within the time given:${plainLine(why)}`.replace(
          /[:. ]+$/,
          "",
        );
        const next = `The cluster keeps trying: see \`skep why ${Name}\``;
        throw new CliError(EXIT.notConverged, `${failure}. ${next}`);
      }
      await sleep(POLL_MS, undefined, { signal: context.signal });
    }
    show("verify: Service converged");
  } catch (error) {
    if (context.signal.aborted) {
      throw new CliError(EXIT.interrupted, "The operation continues in the background.");
    }
    throw error;
  } finally {
    if (!quiet && context.interactive) context.note("\n");
  }
}
