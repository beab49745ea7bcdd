/** The topic between manager/features/memory and agent/stats/memory. It has no orders. */

import { boolean, conform, integer, object, refuse, show, string } from "../../util/document.ts";
import type { Topic } from "../topic.ts";

/** The key of a node's report on its machine. Each other key is the id of a running task. */
export const MACHINE_KEY = "machine";

export interface MachineReport {
  /** Equal for the nodes that share one kernel's memory. */
  readonly machine: string;
  readonly totalBytes: number;
  /** What is in use, without swap, beyond this node's tasks. */
  readonly otherBytes: number;
  /** What is still available. Set only while the machine is about to run out. */
  readonly leftBytes?: number;
}

export interface TaskReport {
  /** What the kernel can't reclaim, swapped pages included. */
  readonly bytes: number;
  /** The peak of its start. Absent if the node has not seen that. */
  readonly startBytes?: number;
  readonly isStarting?: boolean;
  /** What it has gained lately. Set only while the machine is about to run out. */
  readonly grownBytes?: number;
}

export type MemoryReport = MachineReport | TaskReport;

const BYTES = integer(0, 2 ** 50);
const MACHINE = object({ machine: string, totalBytes: BYTES, otherBytes: BYTES, leftBytes: BYTES });
const TASK = object({ bytes: BYTES, startBytes: BYTES, isStarting: boolean, grownBytes: BYTES });

const missing = (field: string): never => refuse(field, "missing: expected a number of bytes");

function parseMachine(document: unknown): MachineReport {
  const { machine = "", totalBytes, otherBytes, leftBytes } = conform(document, MACHINE, "");
  if (!/^[0-9a-f]{16}$/.test(machine))
    refuse("machine", `${show(machine)}: expected 16 hexadecimal digits`);
  return {
    machine,
    totalBytes: totalBytes ?? missing("totalBytes"),
    otherBytes: otherBytes ?? missing("otherBytes"),
    ...(leftBytes !== undefined && { leftBytes }),
  };
}

function parseTask(document: unknown): TaskReport {
  const { bytes, startBytes = 0, isStarting = false, grownBytes = 0 } = conform(document, TASK, "");
  return { bytes: bytes ?? missing("bytes"), startBytes, isStarting, grownBytes };
}

export const MEMORY_TOPIC: Topic<object, MemoryReport> = {
  name: "memory",
  maxReports: 5_000,
  parseReport: (document, key) => (key === MACHINE_KEY ? parseMachine : parseTask)(document),
};
