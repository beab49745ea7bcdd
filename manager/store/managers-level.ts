/** Tells which features the leader may store. */
import { FEATURE_LEVEL, levelOf } from "../../shared/feature-level.ts";
import type { ReadTx } from "./types.ts";

/** The highest feature level that every manager understands. */
export function managersLevel(tx: ReadTx): number {
  return Math.min(FEATURE_LEVEL, ...tx.by("node", "role", "manager").map(levelOf));
}
