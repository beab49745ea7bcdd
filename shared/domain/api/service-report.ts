/** Answers about a service's versions and a job's schedule, in the spelling of the Docker API. */
import type { RevisionOrigin } from "../specs/update-reason.ts";

/** `GET /skep/v1/services/ID/history` */
export interface ServiceVersion {
  readonly Version: number;
  readonly CreatedAt: string;
  readonly Image: string;
  readonly State: string;
  readonly Cause: string;
  /** The same as a value. Absent if a client has simply sent the spec. */
  readonly Origin?: RevisionOrigin;
  /** Who asked for it: a certificate's name, an address or a node. */
  readonly Client: string;
  readonly Changes: readonly string[];
}

export interface ScheduledRun {
  readonly Result: string;
  /** Absent for a run that somebody asked for. */
  readonly DueAt?: string;
  readonly StartedAt?: string;
  readonly EndedAt?: string;
}

/** `GET /skep/v1/schedules/ID` */
export interface Schedule {
  readonly ID: string;
  readonly Name: string;
  readonly Cron: string;
  readonly Timezone: string;
  readonly Overlap: string;
  readonly Paused: boolean;
  readonly NextRun?: string;
  readonly LastSuccess?: string;
  /** Oldest first. */
  readonly Runs: readonly ScheduledRun[];
}
