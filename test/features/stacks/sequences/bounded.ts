/** Builds do not fill a disk. */
import type { Sequences } from "../../volumes/sequences/stage.ts";

export const BOUNDED: Sequences = {};
