/**
 * The setting `feature-level`, which keeps the cluster's level from rising. It is a label of the
 * cluster's spec. Every release stores those, so an operator can set it before an upgrade.
 */
import type { SwarmSpec } from "./spec.ts";

export const LEVEL_HOLD_LABEL = "skep.feature-level";

/** The level rises when all nodes have run the new release for this long. */
export const RISE_AFTER_MINUTES = 10;

/** A misspelt value holds the level too, because a rise can't be undone. */
export function isLevelHeld(spec: SwarmSpec | undefined): boolean {
  return (spec?.Labels?.[LEVEL_HOLD_LABEL] ?? "auto") !== "auto";
}
