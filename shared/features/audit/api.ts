/** The audit's routes and their documents (docs/guides/teams.md#the-audit). */

export const AUDIT_PATH = "/skep/v1/audit";
/** skepd tells its manager here what no request of the manager shows. */
export const AUDIT_NOTE_PATH = "/agent/audit";

/** The action of the record that says whose records a full audit has cut. */
export const TRIM_ACTION = "trim-audit";

/** The verb of a change of only the replicas. Its one field is like "from 1 to 3". */
export const SCALE_VERB = "scale";

export const DEFAULT_AUDIT_KEEP_MS: number = 90 * 86_400_000;

export interface AuditChangeReport {
  readonly Verb: string;
  readonly Kind: string;
  readonly Name: string;
  readonly Fields: readonly string[];
}

export interface AuditEntry {
  readonly ID: string;
  readonly Time: string;
  readonly Who: string;
  readonly From: string;
  readonly Action: string;
  readonly Subject: string;
  readonly Stacks: readonly string[];
  readonly Changes: readonly AuditChangeReport[];
  readonly Refusal?: string;
  /** The rate limit has dropped so many similar records of this caller before this one. */
  readonly Omitted?: number;
}

export interface AuditReport {
  /** Absent while the audit is off. */
  readonly KeepSeconds?: number;
  /** The newest ones that match, oldest first. */
  readonly Records: readonly AuditEntry[];
  /** So many older records match too. */
  readonly Older: number;
}

/** skepd's note on a call for a container, or on a request that it has refused. */
export interface AgentNote {
  readonly Action: string;
  /** A container, as the client named it. */
  readonly Container?: string;
  readonly Subject?: string;
  readonly Refusal?: string;
}
