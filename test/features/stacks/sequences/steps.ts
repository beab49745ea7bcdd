/** A migration ends by itself. */
import type { Sequences } from "../../volumes/sequences/stage.ts";

export const STEPS: Sequences = {};
