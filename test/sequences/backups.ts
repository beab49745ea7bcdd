/** A backup that is reported as good holds the data. */
import type { Sequences } from "./stage.ts";

export const BACKUPS: Sequences = {};
