/** The messages of proto/consistency.proto as a decoder gives them: with every field. */
import type { skep } from "../../proto/messages.ts";
import type { Instant } from "../../shared/util/clock.ts";

export type Question = skep.v1.StateQuestion.$Properties;

export interface Answer {
  readonly index: number;
  readonly level: number;
  readonly version: string;
  readonly digests: Digest[];
  readonly objects: ObjectFacts[];
  readonly backup: Uint8Array;
  readonly more: boolean;
}

export interface Digest {
  readonly key: string;
  readonly hash: string;
}

export interface ObjectFacts {
  readonly key: string;
  readonly name: string;
  readonly versionIndex: number;
  readonly fields: Digest[];
}

/** Holds no hash, because the hash of a short secret would give the secret away. */
export interface StateReport {
  readonly index: number;
  /** Node ids. */
  readonly compared: string[];
  readonly skipped: SkippedManager[];
  readonly differenceCount: number;
  /** The first ones. */
  readonly differences: Difference[];
}

export interface LastComparison {
  readonly report: StateReport;
  /** By this manager's clock. */
  readonly atMs: Instant;
}

export interface SkippedManager {
  readonly nodeId: string;
  readonly reason: string;
}

export interface Difference {
  readonly kind: string;
  readonly id: string;
  readonly name: string;
  readonly fields: string[];
  readonly variants: Variant[];
}

export interface Variant {
  readonly nodeIds: string[];
  readonly missing: boolean;
  readonly versionIndex: number;
  /** Fields that another variant has. */
  readonly lacks: string[];
}

export interface RepairRequest {
  readonly dryRun: boolean;
  /** Node ids of the managers whose backups the client holds. */
  readonly backedUp: string[];
}

export interface RepairResult {
  readonly repaired: number;
  /** Of the last comparison. */
  readonly report: StateReport;
}
