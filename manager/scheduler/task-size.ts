/** Says how much memory a task counts with. */

import type { ServiceMemory } from "../../shared/domain/objects.ts";
import type { ServiceSpec } from "../../shared/domain/spec.ts";
import type { Requirements } from "./requirements.ts";

export interface Size {
  /** False if the size is only the reservation. Such a task never waits for measured room. */
  readonly isMeasured: boolean;
  readonly bytes: number;
  /** While the task starts. It is never less than `bytes`. */
  readonly startBytes: number;
  /** What its limit allows beyond `bytes`, until a task has been measured after its start. */
  readonly guessBytes: number;
}

/** True if the spec's tasks count with some memory before they are measured. */
export function namesMemory({ TaskTemplate }: ServiceSpec): boolean {
  const resources = TaskTemplate?.Resources;
  return Boolean(resources?.Limits?.MemoryBytes || resources?.Reservations?.MemoryBytes);
}

export function sizeOf(
  record: ServiceMemory | undefined,
  specVersion: number,
  requirements: Requirements | undefined,
): Size {
  const sizes = record?.sizes;
  const measured = sizes?.find((one) => one.specVersion === specVersion) ?? sizes?.at(-1);
  const { limitBytes = 0 } = requirements ?? {};
  const reservedBytes = requirements?.class.room.memoryBytes ?? 0;
  const bounded = (bytes = 0): number =>
    Math.max(reservedBytes, Math.min(bytes, limitBytes || bytes));
  const bytes = bounded(measured?.bytes);
  const isGuessed = measured === undefined || measured.isEarly === true;
  return {
    isMeasured: measured !== undefined,
    bytes,
    startBytes: Math.max(bytes, bounded(measured?.startBytes)),
    guessBytes: isGuessed ? Math.max(0, limitBytes - bytes) : 0,
  };
}
