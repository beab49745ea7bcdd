/** Takes one group to a cluster: looks, decides one step, and does it, until the group is there. */

import { formatAge } from "../../../../shared/util/duration.ts";
import { isBecause } from "../../../../shared/util/error-reason.ts";
import { CliError, EXIT } from "../../../base/exit.ts";
import type { ClusterName, Facts, PlacedContainer } from "./facts.ts";
import type { Step, Write } from "./steps.ts";
import { nextToSkep } from "./to-skep.ts";
import { nextToSwarm } from "./to-swarm.ts";
import { unhealthyOf } from "./waits.ts";

export interface GroupPorts {
  readonly look: () => Promise<Facts>;
  readonly write: (write: Write) => Promise<void>;
  /** Returns the last lines of a container's log, or none if the node does not answer. */
  readonly logOf: (container: PlacedContainer) => Promise<readonly string[]>;
  readonly sleep: (ms: number) => Promise<void>;
  /** Milliseconds on a clock that never jumps. */
  readonly now: () => number;
  /** Gets a line of progress. The lines of one wait have the same `phase`. */
  readonly say: (text: string, phase?: string) => void;
  readonly signal: AbortSignal;
}

export type MoveOutcome =
  | { readonly kind: "moved" }
  /** Nothing was changed. */
  | { readonly kind: "refused"; readonly reason: string }
  | { readonly kind: "returned"; readonly reason: string }
  /** The way back has failed too, for the reason `after`. */
  | { readonly kind: "stuck"; readonly reason: string; readonly after: string };

const POLL_MS = 200;
/** A write that does not show in the facts would otherwise be repeated for ever. */
const MAX_REPEATS = 50;

export async function moveGroup(
  ports: GroupPorts,
  timeoutMs: number,
  isForced = false,
): Promise<MoveOutcome> {
  let decidedOn: Facts | undefined;
  const look = async (): Promise<Facts> => {
    decidedOn = await ports.look();
    return decidedOn;
  };
  const reason = await drive({ ...ports, look }, "skep", timeoutMs, isForced);
  if (reason === undefined) return { kind: "moved" };
  // A run that has not begun turns nothing round, also not an earlier run's way back.
  const facts = await ports.look().catch(() => undefined);
  if (facts?.members.every(({ migration }) => migration.heading !== "skep")) {
    return { kind: "refused", reason };
  }
  ports.say(`going back, because ${reason}`);
  // The way back removes Skep's containers with their logs. The newer facts may show a service that
  // keeps crashing as healthy, between two crashes.
  for (const { name, container } of decidedOn === undefined ? [] : unhealthyOf(decidedOn)) {
    for (const line of await ports.logOf(container)) ports.say(`${name} | ${line}`);
  }
  const after = await drive(ports, "swarm", timeoutMs, true);
  return after === undefined ? { kind: "returned", reason } : { kind: "stuck", reason, after };
}

/**
 * Returns why the group did not get there, or undefined.
 * @param isForced as with `--force`
 */
export async function drive(
  ports: GroupPorts,
  to: ClusterName,
  timeoutMs: number,
  isForced = false,
): Promise<string | undefined> {
  const waits = new Map<string, number>();
  const repeats = new Map<string, number>();
  const waited = (key: string): number => waits.get(key) ?? 0;
  const next = to === "skep" ? nextToSkep : nextToSwarm;
  for (;;) {
    ports.signal.throwIfAborted();
    const began = ports.now();
    const step = await attempt(ports, (facts) => next(facts, waited, isForced));
    if (step.kind === "done") return undefined;
    if (step.kind === "fail") return step.reason;
    if (step.kind === "write") {
      const key = JSON.stringify(step, (name, value) => (/^version$/i.test(name) ? 0 : value));
      const times = (repeats.get(key) ?? 0) + 1;
      if (times === MAX_REPEATS)
        return `this step has no lasting effect: ${step.text ?? step.writes[0]?.kind}`;
      repeats.set(key, times);
      if (times > 1) await ports.sleep(POLL_MS);
      continue;
    }
    if (waited(step.key) >= timeoutMs + (step.extraMs ?? 0)) {
      return `it has waited ${formatAge(waited(step.key))} for ${step.text}`;
    }
    ports.say(`waiting for ${step.text}`, step.key);
    await ports.sleep(POLL_MS);
    waits.set(step.key, waited(step.key) + ports.now() - began);
  }
}

/** Decides a step and does its writes. A failed request may have had its effect, so it looks again. */
async function attempt(ports: GroupPorts, decide: (facts: Facts) => Step): Promise<Step> {
  try {
    const step = decide(await ports.look());
    if (step.kind !== "write") return step;
    if (step.text !== undefined) ports.say(step.text);
    for (const write of step.writes) {
      ports.signal.throwIfAborted();
      await ports.write(write);
    }
    return step;
  } catch (error) {
    if (!(error instanceof CliError) || ports.signal.aborted) throw error;
    if (!isPassing(error)) return { kind: "fail", reason: error.message };
    return { kind: "wait", key: "an answer", text: `an answer: ${error.message}` };
  }
}

/** As during an election in either cluster, or after a concurrent update. */
function isPassing(error: CliError): boolean {
  if (error.exitCode === EXIT.unavailable) return true;
  return isBecause(
    error,
    "out-of-sequence",
    "no-leader",
    "deadline",
    "may-take-effect",
    "node-not-connected",
  );
}
