/**
 * `skep node reboot` keeps its progress in a label of each node, which it writes together with the
 * node's availability. The managers read the label, and a second run goes on from it.
 */
import { type CommandLine, sh } from "../../util/command-line.ts";
import {
  boolean,
  choice,
  conform,
  list,
  map,
  number,
  object,
  string,
} from "../../util/document.ts";
import { DAY_MS } from "../../util/time-units.ts";
import type { NodeSpec } from "../spec.ts";

export const REBOOT_LABEL = "skep.reboot";

/**
 * | step | availability | until |
 * |---|---|---|
 * | `queued` | the node's own | the node's turn |
 * | `finishing` | pause | its jobs, backups and moves have ended |
 * | `leaving` | drain | the tasks that have another place run there |
 * | `stopping` | drain | the other tasks have stopped, and the updates are installed |
 * | `rebooting` | drain | the node connects again. The leader writes the next step |
 * | `returning` | one that takes its tasks back | the services are well |
 * | `postponed` | the same, after Ctrl-C, a failure, or an overdue step | the next run finds them well |
 */
const STEPS = [
  "queued",
  "finishing",
  "leaving",
  "stopping",
  "rebooting",
  "returning",
  "postponed",
] as const;

/** The command's arguments. `--all` names no node. */
export interface RebootRequest {
  readonly named: readonly string[];
  readonly upgrade: boolean;
  readonly ifNeeded: boolean;
}

export interface Reboot extends RebootRequest {
  readonly step: (typeof STEPS)[number];
  /** The start of the run that has the node. Any other run leaves the label alone. */
  readonly runMs: number;
  /** The step should end by then, by a manager's clock. */
  readonly untilMs: number;
  /** What the node gets back in the end. */
  readonly availability: NonNullable<NodeSpec["Availability"]>;
  /** The ids of the services that wait for the node, and of those among them that run on for now. */
  readonly waits: readonly string[];
  readonly keeps: readonly string[];
  /** By id, for the services that were not well: how many ready replicas are enough. */
  readonly enough: Readonly<Record<string, number>>;
}

const REBOOT = object({
  named: list(string),
  upgrade: boolean,
  ifNeeded: boolean,
  step: choice(...STEPS),
  runMs: number,
  untilMs: number,
  availability: choice("active", "pause", "drain"),
  waits: list(string),
  keeps: list(string),
  enough: map(number),
});

/** Undefined without the label, and for a value that the command has not written. */
export function queuedRebootOf(spec: NodeSpec | undefined): Reboot | undefined {
  const text = spec?.Labels?.[REBOOT_LABEL];
  if (text === undefined) return undefined;
  try {
    const reboot = conform(JSON.parse(text), REBOOT, "");
    return Object.keys(REBOOT.fields).every((key) => key in reboot)
      ? (reboot as Reboot)
      : undefined;
  } catch {
    return undefined;
  }
}

/** Undefined unless it is the node's turn. */
export function rebootOf(spec: NodeSpec | undefined): Reboot | undefined {
  const reboot = queuedRebootOf(spec);
  return reboot?.step === "queued" ? undefined : reboot;
}

export function withReboot(spec: NodeSpec, reboot: Reboot | undefined): NodeSpec {
  const { [REBOOT_LABEL]: _, ...Labels } = spec.Labels ?? {};
  return {
    ...spec,
    Labels: reboot ? { ...Labels, [REBOOT_LABEL]: JSON.stringify(reboot) } : Labels,
  };
}

/** Gives the reboot up. The node gets an availability with which it takes its tasks back. */
export function withoutReboot(spec: NodeSpec): NodeSpec {
  const reboot = rebootOf(spec);
  return withReboot(reboot ? atStep(spec, { ...reboot, step: "returning" }) : spec, undefined);
}

/** Returns the spec with this label, and with the availability of its step. */
export function atStep(spec: NodeSpec, reboot: Reboot): NodeSpec {
  return withReboot({ ...spec, Availability: availabilityIn(reboot) }, reboot);
}

/** A paused or drained node is active until the tasks that have waited for it run again. */
function availabilityIn({ step, availability, waits, enough }: Reboot): Reboot["availability"] {
  if (step === "finishing") return availability === "drain" ? "drain" : "pause";
  if (step !== "returning" && step !== "postponed") return "drain";
  const returns = (id: string): boolean => availability === "pause" || !(id in enough);
  return waits.some(returns) ? "active" : availability;
}

export function isHoldingTasksOff({ step }: Reboot): boolean {
  return step !== "queued" && step !== "returning" && step !== "postponed";
}

/** Returns the spec that Ctrl-C would have left, for a node whose command is gone. */
export function abandoned(spec: NodeSpec): NodeSpec {
  const stored = rebootOf(spec);
  if (stored === undefined) return spec;
  // The node is no longer that run's, in case its computer has only slept.
  const reboot = { ...stored, runMs: stored.runMs + 1 };
  const { step, runMs, availability } = reboot;
  if (step !== "finishing" && step !== "leaving")
    return atStep(spec, { ...reboot, step: "postponed", keeps: [] });
  const blank = { waits: [], keeps: [], enough: {} };
  const queued = { ...reboot, ...blank, step: "queued", untilMs: runMs + DAY_MS } as const;
  return withReboot({ ...spec, Availability: availability }, queued);
}

export function rebootCommand({ named, upgrade, ifNeeded }: RebootRequest): CommandLine {
  return sh`skep node reboot ${named} --all${named.length === 0} --upgrade${upgrade} --if-needed${ifNeeded}`;
}
