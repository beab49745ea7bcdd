/** After any order of a migration's steps, a service runs on its newest data. */
import type { Sequences } from "./stage.ts";

export const MIGRATION: Sequences = {};
