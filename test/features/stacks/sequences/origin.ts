/** A deploy says first what is unusual, and can be traced. */
import type { Sequences } from "../../volumes/sequences/stage.ts";

export const ORIGIN: Sequences = {};
