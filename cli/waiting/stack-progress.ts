/** Decides whether the wait for a stack is over. */
import type { Instant } from "../../shared/util/clock.ts";
import { nodesAmong, serviceFacts } from "../api/api-verdict.ts";
import { judgeService, type ServiceProgress } from "./service-progress.ts";
import type { Snapshot } from "./snapshot.ts";
import type { Awaited, Blocker } from "./wait-rules.ts";
import type { Watch } from "./watch.ts";

export interface StackProgress {
  /** With `canary`, nothing more happens until a person promotes an update. */
  readonly outcome: "done" | "settling" | "waiting" | "canary" | "failed";
  readonly services: readonly ServiceProgress[];
}

export const POLL_MS = 400;
export const QUICK_POLL_MS = 100;
const QUICK_FOR_MS = 10_000;
/** With its round trip, this must stay below the second after which a manager counts as silent. */
const CHANGE_MS = 600;

/** @param watch has seen `snapshot` already */
export function judgeStack(watch: Watch, snapshot: Snapshot, now: Instant): StackProgress {
  const nodeOf = nodesAmong(snapshot.nodes.values());
  const own = watch.services.map((one) => judgeService(one, watch, snapshot, nodeOf, now));
  const services = [...own, ...leavingOf(watch, snapshot)];
  return { outcome: outcomeOf(new Set(services.map(({ state }) => state))), services };
}

/** A service that the command has removed stays for as long as a running step needs it. */
function leavingOf({ result, first }: Watch, { others }: Snapshot): readonly ServiceProgress[] {
  return result.Changes.filter(({ ID }) => first?.others?.has(ID)).map(({ ID, Name }) => {
    const service = others?.get(ID);
    const named = { id: ID, name: Name, count: "" };
    if (service === undefined) return { ...named, state: "done", text: "removed" };
    const { heldBy } = serviceFacts(service, []);
    return { ...named, state: heldBy ? "held" : "done", text: heldBy ?? "stays" };
  });
}

/** Returns the pause before the next reading. It is short early in a wait, and ends when a watch does. */
export function pauseAfter({ services }: StackProgress, waitedMs: number, now: Instant): number {
  const pauses = services.map(({ state, watchedUntil = now }) => {
    if (watchedUntil > now) return watchedUntil - now;
    return state !== "done" && waitedMs < QUICK_FOR_MS ? QUICK_POLL_MS : POLL_MS;
  });
  return Math.min(POLL_MS, ...pauses);
}

/** Returns how long to wait for a change. Some rules depend on the time alone, or on the nodes. */
export function patienceOf({ services }: StackProgress, now: Instant): number {
  const left = services.map(({ watchedUntil = now }) => watchedUntil - now);
  return Math.min(CHANGE_MS, ...left.filter((ms) => ms > 0));
}

export function awaitedOf({ services }: StackProgress): readonly Awaited[] {
  return services.map(({ id, state, obstacle }) => ({
    id,
    hasArrived: state === "done" || state === "settling",
    obstacle,
  }));
}

/** The problem's title takes the place of the service's text, without the service's name. */
export function failedBy({ serviceId, problem }: Blocker, before: StackProgress): StackProgress {
  const services = before.services.map((one): ServiceProgress => {
    const { title } = problem;
    const text = title.startsWith(`${one.name} `) ? title.slice(one.name.length + 1) : title;
    return one.id === serviceId ? { ...one, state: "failed", text } : one;
  });
  return { outcome: "failed", services };
}

function outcomeOf(states: ReadonlySet<ServiceProgress["state"]>): StackProgress["outcome"] {
  if (states.has("failed")) return "failed";
  if (states.has("waiting")) return "waiting";
  if (states.has("blocked")) return states.has("settling") ? "settling" : "failed";
  if (states.has("held") && !states.has("canary")) return "waiting";
  if (states.has("settling")) return "settling";
  return states.has("canary") ? "canary" : "done";
}
