/** A deploy succeeds only with its own version, and never overwrites a later one. */
import type { Sequences } from "../../volumes/sequences/stage.ts";

export const ORDER: Sequences = {};
