/** Decides from a node's reports whether it is sick (shared/domain/nodes/node-sickness.ts). */
import { hostnameOf } from "../../../../shared/domain/nodes/hostname.ts";
import type { Sickness } from "../../../../shared/domain/nodes/node-reason.ts";
import { sicknessOf } from "../../../../shared/domain/nodes/node-sickness.ts";
import type { Node } from "../../../../shared/domain/objects.ts";
import type { Problem } from "../../../../shared/domain/verdict/problem.ts";
import { DISK_FAULT_GRACE_MS } from "../../../../shared/features/problems/disk-faults.ts";
import {
  fullnessOf,
  NOTICEABLE_BYTES,
  type NodeDisk,
} from "../../../../shared/features/problems/disks-topic.ts";
import { namesOf } from "../../../checks/wording.ts";

/** How long a symptom must last. An engine may restart while its containers run. */
export const SICK_AFTER_MS: Readonly<Record<Sickness, number>> = {
  shutdown: 0,
  engine: 15_000,
  disk: 4_000,
  processes: 15_000,
  "engine-disk": DISK_FAULT_GRACE_MS,
  "skepd-disk": DISK_FAULT_GRACE_MS,
};
/** A node with several sicknesses has the first of these. A cause comes before its effects. */
const PRECEDENCE = [
  "shutdown",
  "engine-disk",
  "engine",
  "disk",
  "processes",
  "skepd-disk",
] as const;
export const FULL_PERCENT = 98;
/** A full disk must get emptier than this, so that its node does not come and go. */
const USABLE_PERCENT = 95;

/** Returns the path of the disk that holds skepd's data, if that has no room at all. */
export function exhaustedPathOf(disks: readonly NodeDisk[]): string | undefined {
  const disk =
    disks.find(({ use }) => use === "skepd") ?? disks.find(({ use }) => use !== "images");
  if (disk === undefined) return undefined;
  const lacksBytes = fullnessOf(disk) === 100 && disk.freeBytes < NOTICEABLE_BYTES;
  return lacksBytes || disk.inodesUsed === 100 ? disk.path : undefined;
}

export type DiskSickness = Extract<Sickness, "engine-disk" | "skepd-disk">;

export interface Symptoms {
  readonly failingDisks: readonly DiskSickness[];
  readonly shutsDown: boolean;
  readonly isEngineSilent: boolean;
  /** The engine answers, but can't start processes. */
  readonly startsNothing: boolean;
  /** Empty until a node that has just started has measured them. */
  readonly disks: readonly NodeDisk[];
}

/**
 * Returns the node's sickness. A stored one goes on without a new wait, also under a new leader.
 * @param heldMs notes that a symptom is there, and returns for how long it has been
 */
export function diagnose(
  node: Node,
  { shutsDown, isEngineSilent, startsNothing, disks, failingDisks }: Symptoms,
  heldMs: (symptom: Sickness) => number,
): Sickness | undefined {
  const stored = sicknessOf(node);
  const limit = stored === "disk" ? USABLE_PERCENT : FULL_PERCENT;
  const isFull =
    disks.length === 0 ? stored === "disk" : disks.some((disk) => fullnessOf(disk) >= limit);
  const has = {
    shutdown: shutsDown,
    engine: isEngineSilent,
    disk: isFull,
    processes: startsNothing,
    "engine-disk": failingDisks.includes("engine-disk"),
    "skepd-disk": failingDisks.includes("skepd-disk"),
  };
  const lasting = PRECEDENCE.filter(
    (kind) => has[kind] && (heldMs(kind) >= SICK_AFTER_MS[kind] || kind === stored),
  );
  return lasting[0];
}

/** What a problem of these nodes means for the placement of tasks. */
export function avoidanceOf(nodes: readonly Node[]): Problem["consequences"] {
  const sick = nodes.filter((node) => sicknessOf(node) !== undefined);
  if (sick.length === 0) return [];
  const names = namesOf(sick.map(hostnameOf));
  return [{ text: `New tasks go to ${names} only if no other node can take them` }];
}
