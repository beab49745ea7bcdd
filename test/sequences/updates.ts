/** No task stops before its successor can start. */
import type { Sequences } from "./stage.ts";

export const UPDATES: Sequences = {};
