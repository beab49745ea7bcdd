/** The logs and the status keep up with deploys. */
import type { Sequences } from "../../volumes/sequences/stage.ts";

export const REPORTS: Sequences = {};
