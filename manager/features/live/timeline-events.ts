/** Says in plain words what happened, from the live state and the changes that follow. */

import { exitCauseText } from "../../../shared/domain/task-reasons/container.ts";
import { wasUnhealthy } from "../../../shared/domain/task-reasons/reason.ts";
import { type LiveMaps, patched } from "../../../shared/features/live/live-tables.ts";
import type {
  DeployNote,
  LiveChanges,
  LiveNode,
  LiveService,
  LiveTask,
  LiveUpdate,
  TimelineEvent,
  TimelineKind,
} from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import { plainLine } from "../../../shared/util/plain-text.ts";
import { counted } from "../../checks/wording.ts";
import { mayNameOthers } from "../access/reads/own-reasons.ts";

/** The task has the whole message. */
const MAX_REASON = 300;

/** What happened once. Many of one group in a short time become one event. */
export interface Happening
  extends Pick<TimelineEvent, "service" | "owner" | "task" | "node" | "deploy"> {
  readonly kind: TimelineKind;
  readonly atMs: Instant;
  readonly text: string;
  readonly group: string;
}

type What = Omit<Happening, "atMs">;

/** @param before without the changes */
export function happeningsOf(
  before: LiveMaps,
  { set = {}, removed = {} }: LiveChanges,
  atMs: Instant,
  deploys?: ReadonlyMap<string, DeployNote>,
): readonly Happening[] {
  const found: What[] = [];
  for (const patch of set.services ?? []) {
    const old = before.services.get(patch.id);
    const after = patched(old, patch);
    found.push(...withNote(ofService(old, after), after, deploys?.get(patch.id)));
  }
  for (const id of removed.services ?? []) {
    const old = before.services.get(id);
    if (old !== undefined) found.push(deploy(old, "was removed", "removed"));
  }
  for (const patch of set.nodes ?? []) {
    const old = before.nodes.get(patch.id);
    found.push(...ofNode(old, patched(old, patch)));
  }
  for (const id of removed.nodes ?? []) {
    const old = before.nodes.get(id);
    if (old !== undefined) found.push(node(old, "was removed from the cluster", "removed"));
  }
  for (const patch of set.tasks ?? []) {
    // Most changes say nothing.
    if (!isFailure(patch.state) && patch.unhealthy !== true) continue;
    const old = before.tasks.get(patch.id);
    found.push(...ofTask(before, old, patched(old, patch)));
  }
  return found.map((what) => ({ ...what, atMs }));
}

function about({ id, owner }: LiveService): Pick<What, "service" | "owner"> {
  return { service: id, ...(owner !== undefined && { owner }) };
}

function deploy(service: LiveService, what: string, group: string): What {
  return {
    kind: "deploy",
    text: `${service.name} ${what}`,
    ...about(service),
    group: `${group}-${service.id}`,
  };
}

function ofService(before: LiveService | undefined, after: LiveService): readonly What[] {
  if (before === undefined) {
    const size =
      after.replicas === undefined ? "on every node" : `with ${counted(after.replicas, "task")}`;
    return [deploy(after, `was created: ${after.image} ${size}`, "created")];
  }
  const found: What[] = [];
  const { update } = after;
  if (update !== undefined) found.push(...ofUpdate(before, after, update));
  if (before.replicas !== after.replicas && after.replicas !== undefined) {
    const from = before.replicas === undefined ? "" : ` from ${before.replicas}`;
    found.push(deploy(after, `was scaled${from} to ${counted(after.replicas, "task")}`, "scaled"));
  }
  return found;
}

/** Puts the note on the first event. A spec that comes without one gets an event of its own. */
function withNote(
  found: readonly What[],
  service: LiveService,
  note?: DeployNote,
): readonly What[] {
  if (note === undefined || (found.length === 0 && note.changed.length === 0)) return found;
  const updated = deploy(service, "was updated", "changed");
  const [first = updated, ...others] = found;
  // "Was scaled" must not stand for a deploy that also brings another image.
  const changesMore = note.changed.some((field) => !field.startsWith("Replicas "));
  if (changesMore && first.group === `scaled-${service.id}`) {
    return [{ ...updated, deploy: note }, ...found];
  }
  return [{ ...first, deploy: note }, ...others];
}

const UPDATES: Readonly<Record<LiveUpdate["state"], string>> = {
  updating: "is updated",
  paused: "paused its update",
  completed: "finished its update",
  rollback_started: "rolls back",
  rollback_paused: "paused its rollback",
  rollback_completed: "finished its rollback",
};

function ofUpdate(before: LiveService, after: LiveService, update: LiveUpdate): readonly What[] {
  const old = before.update;
  const found: What[] = [];
  const isWaiting = update.canary === "waiting";
  // A waiting canary pauses the update.
  if (!isWaiting && (old?.state !== update.state || old.startedMs !== update.startedMs)) {
    const isNewImage = update.state === "updating" && before.image !== after.image;
    const isStopped = update.state === "paused" || update.state === "rollback_paused";
    const isTold = isStopped && (after.owner === undefined || !mayNameOthers(update.message));
    const why = isNewImage ? ` to ${after.image}` : isTold ? `: ${update.message}` : "";
    found.push(deploy(after, `${UPDATES[update.state]}${why}`, update.state));
  }
  if (old?.canary !== update.canary) {
    if (isWaiting) {
      found.push(deploy(after, "runs its canary, which waits to be promoted", "canary"));
    }
    if (update.canary === "promoted") found.push(deploy(after, "promoted its canary", "promoted"));
  }
  return found;
}

function node(after: LiveNode, what: string, group: string): What {
  const text = `${after.name} ${what}`;
  return { kind: "node", text, node: after.id, group: `node-${group}` };
}

function ofNode(before: LiveNode | undefined, after: LiveNode): readonly What[] {
  // It has told its name when it has connected.
  if (after.engine === "") return [];
  if (before === undefined || before.engine === "") {
    return [node(after, `joined the cluster as a ${after.role}`, "joined")];
  }
  const found: What[] = [];
  if (before.state !== after.state) {
    const why = after.message === undefined ? "" : `: ${after.message}`;
    if (after.state === "down") found.push(node(after, `is down${why}`, "down"));
    if (before.state === "down") found.push(node(after, "is back", "back"));
  }
  if (before.availability !== after.availability) {
    found.push(node(after, AVAILABILITY[after.availability], after.availability));
  }
  if (before.role !== after.role) found.push(node(after, `is a ${after.role} now`, after.role));
  return found;
}

const AVAILABILITY: Readonly<Record<LiveNode["availability"], string>> = {
  active: "takes tasks again",
  pause: "takes no new tasks",
  drain: "is drained",
};

function isFailure(state: LiveTask["state"] | null | undefined): boolean {
  return state === "failed" || state === "rejected";
}

function ofTask(state: LiveMaps, before: LiveTask | undefined, after: LiveTask): readonly What[] {
  const service = state.services.get(after.service);
  // It failed because somebody removed its service.
  if (service === undefined) return [];
  const name = after.slot === 0 ? service.name : `${service.name}.${after.slot}`;
  const where = state.nodes.get(after.node)?.name;
  const ids = { ...about(service), task: after.id, ...(after.node && { node: after.node }) };
  const place = where === undefined ? "" : ` on ${where}`;
  const hasFailed = before?.state !== after.state && isFailure(after.state);
  // Such a task is stopped, which counts as a failure.
  const isUnhealthy = after.unhealthy === true || (hasFailed && wasUnhealthy(after.reason));
  if (hasFailed && !isUnhealthy) {
    const text = `${name} failed${place}: ${reasonOf(after)}`;
    const group = `failure-${service.id}-${after.exitCode ?? 0}`;
    return [{ kind: "failure", text, ...ids, group }];
  }
  if (isUnhealthy && before?.unhealthy !== true) {
    const text = `${name} is unhealthy${place}`;
    return [{ kind: "health", text, ...ids, group: `health-${service.id}` }];
  }
  return [];
}

/** Without Swarm's `task: non-zero exit (1): …`. */
function reasonOf(task: LiveTask): string {
  const { exitCode = 0, message = "" } = task;
  if (exitCode === 0) return plainLine(message, MAX_REASON) || "no reason given";
  const { reason } = task;
  const cause = reason?.kind === "exit" ? plainLine(exitCauseText(reason), MAX_REASON) : "";
  return cause === "" ? `exit code ${exitCode}` : `exit code ${exitCode} (${cause})`;
}

export interface Election {
  readonly term: number;
  readonly node: string;
}

/** @param withoutMs how long there was no leader, if known */
export function electionEvent(
  { nodes }: LiveMaps,
  before: Election | undefined,
  { term, node: id }: Election,
  atMs: Instant,
  withoutMs = 0,
): TimelineEvent {
  const nameOf = (node: string): string => nodes.get(node)?.name ?? node;
  const after =
    before === undefined ? "" : before.node === id ? " again" : `, after ${nameOf(before.node)}`;
  const outage = withoutMs < 2_000 ? "" : `; ${Math.round(withoutMs / 1_000)} s without a leader`;
  const text = `${nameOf(id)} leads the cluster${after}${outage}`;
  return { id: `election-${term}`, atMs, kind: "election", text, node: id };
}
