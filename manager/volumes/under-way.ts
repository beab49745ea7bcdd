/** Says whether a volume is on its way to another node, and why a command must wait for that. */
import type { MoveStep, VolumeMove } from "../../shared/domain/objects.ts";
import { sh } from "../../shared/util/command-line.ts";

/** No task runs with the move's volumes in these steps. */
export const STOPPED: readonly MoveStep[] = ["stopping", "finishing", "adopting"];

/** True until the homes have changed or the move is given up. A volume has at most one such move. */
export function isUnderWay({ step, isDryRun }: VolumeMove): boolean {
  return !isDryRun && (step === "probing" || step === "copying" || STOPPED.includes(step));
}

/** @param isMoveRefused true if the refusal's first words have named the volume already */
export function underWayText(name: string, move: VolumeMove, isMoveRefused = false): string {
  const fact = `${name} is on its way to ${move.targetHostname}`;
  const cancel = sh`skep volume move --cancel ${name}`;
  if (isMoveRefused) return `${fact}; \`${cancel}\` ends that`;
  return `volume ${fact}; wait for the end of that, or run \`${cancel}\``;
}
