/** Counts the tasks by state, and describes the problems that need the user's attention. */
import type { Instant } from "../../../shared/clock.ts";
import type { LiveNode, LiveService, LiveTask } from "../../../shared/live/protocol.ts";
import { formatCount } from "../../format.ts";
import { MARKS, type Mark, markOf } from "../../task-marks.ts";

export interface Concern {
  readonly mark: Mark;
  /** The name of what has the problem. It links to `path` with `params`. */
  readonly subject: string;
  readonly path: string;
  readonly params?: Readonly<Record<string, string>>;
  readonly text: string;
}

export interface Overview {
  readonly counts: Readonly<Record<Mark, number>>;
  readonly concerns: readonly Concern[];
}

export interface ClusterView {
  readonly nodes: readonly LiveNode[];
  readonly services: readonly LiveService[];
  readonly tasks: readonly LiveTask[];
  readonly now: Instant;
}

/** A failed task stays on the map only this long, because another task replaces it. */
const RECENT_MS = 10 * 60_000;
/** Every new task waits briefly, so only a longer wait counts as a problem. */
const SHORT_WAIT_MS = 5000;
/** If more nodes than this are not ready, the overview counts them instead of naming each. */
const NAMED_NODES = 3;

export function isOnMap(task: LiveTask, now: Instant): boolean {
  const mark = markOf(task);
  if (mark === "failed" && task.state !== "running") return now - task.sinceMs < RECENT_MS;
  return mark !== "ended";
}

export function overviewOf(view: ClusterView): Overview {
  const { nodes, services, tasks, now } = view;
  const counts = Object.fromEntries(MARKS.map((mark) => [mark, 0])) as Record<Mark, number>;
  const troubled = new Map<string, LiveTask[]>();
  for (const task of tasks) {
    if (!isOnMap(task, now)) continue;
    const mark = markOf(task);
    counts[mark]++;
    const isTrouble =
      mark === "failed" || (mark === "waiting" && now - task.createdMs > SHORT_WAIT_MS);
    if (isTrouble) addTo(troubled, task.service, task);
  }
  return {
    counts,
    concerns: [
      ...nodeConcerns(nodes),
      ...services.flatMap((service) => taskConcerns(service, troubled.get(service.id) ?? [])),
      ...services.flatMap(updateConcerns),
    ],
  };
}

function nodeConcerns(nodes: readonly LiveNode[]): readonly Concern[] {
  const absent = nodes.filter(({ state }) => state !== "ready");
  if (absent.length <= NAMED_NODES) {
    return absent.map(({ id, name, state, message }) => ({
      mark: "failed",
      subject: name,
      path: "/",
      params: { node: id },
      text: `is ${state}${message ? `: ${message}` : ""}`,
    }));
  }
  const subject = formatCount(absent.length, "node");
  const params = { q: "is:absent" };
  return [{ mark: "failed", subject, path: "/", params, text: "are down or disconnected" }];
}

/** Groups a service's troubled tasks by their problem, and returns one concern for each group. */
function taskConcerns(service: LiveService, tasks: readonly LiveTask[]): readonly Concern[] {
  const groups = new Map<string, LiveTask[]>();
  for (const task of tasks) addTo(groups, `${markOf(task)} ${problemOf(task)}`, task);
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (first === undefined) return [];
    return {
      mark: markOf(first),
      subject: service.name,
      path: `/services/${service.name}`,
      text: `${formatCount(group.length, "task")} ${problemOf(first)}`,
    };
  });
}

function problemOf({ state, unhealthy, message, exitCode }: LiveTask): string {
  if (state === "running" && unhealthy) return "unhealthy";
  // Removes Swarm's prefix "task: non-zero exit (1): ", because the exit code is added below.
  const cause = (message ?? "").replace(/^task: non-zero exit \(\d+\)(: )?/, "");
  const why = [exitCode ? `exit code ${exitCode}` : "", cause].filter(Boolean).join(": ");
  const verb = { failed: "failed", rejected: "rejected", orphaned: "lost with the node" };
  const what = Object.hasOwn(verb, state) ? verb[state as keyof typeof verb] : "waiting";
  return why === "" ? what : `${what}: ${why}`;
}

function updateConcerns({ name, update }: LiveService): readonly Concern[] {
  if (update === undefined) return [];
  const path = `/services/${name}`;
  if (update.canary === "waiting")
    return [{ mark: "waiting", subject: name, path, text: "the canary waits for a decision" }];
  if (update.state !== "paused" && update.state !== "rollback_paused") return [];
  const text = update.message === "" ? "" : `: ${update.message}`;
  return [{ mark: "failed", subject: name, path, text: `the update is paused${text}` }];
}

function addTo(groups: Map<string, LiveTask[]>, key: string, task: LiveTask): void {
  const group = groups.get(key);
  if (group === undefined) groups.set(key, [task]);
  else group.push(task);
}
