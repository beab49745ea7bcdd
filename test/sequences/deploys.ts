/** A deploy changes what its file changes, and nothing else. */
import type { Sequences } from "./stage.ts";

export const DEPLOYS: Sequences = {};
