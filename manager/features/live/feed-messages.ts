/** Messages between a manager's main thread and its live thread. */

import type { DeployNote, LiveChanges } from "../../../shared/features/live/protocol.ts";
import type { Instant } from "../../../shared/util/clock.ts";
import type { ErrorCode } from "../../../shared/util/errors.ts";
import type { LiveUsageRequest } from "../../api/requests.ts";
import type { KeyChange, SealingKey } from "../../raft/options.ts";
import type { KeptProblems } from "../problems/source.ts";
import type { Logins } from "./live-logins.ts";
import type { Election } from "./timeline-events.ts";

export interface LiveThreadOptions {
  readonly socket: string;
  /** Holds raft/history. */
  readonly stateDir: string;
  readonly sealingKey: SealingKey;
  /** 0: keep no history. */
  readonly historyBytes: number;
}

/** The changes of one Raft entry. */
export interface LiveBatch {
  readonly index: number;
  /** The leader's clock. */
  readonly atMs: Instant;
  readonly changes: LiveChanges;
  /** By service id, if the entry gives services new specs. */
  readonly deploys?: ReadonlyMap<string, DeployNote>;
  /** If the entry is the first of a term. */
  readonly election?: Election;
}

/** What this manager knows of the others. */
export interface ManagersSeen {
  readonly leader: string | undefined;
  readonly term: number;
  /** By node id. */
  readonly reachable: Readonly<Record<string, boolean>>;
  /** Entries that it knows are still to come. */
  readonly isBehind: boolean;
}

export type ToLive =
  /** Some objects of a whole state, which `whole` completes. */
  | { readonly kind: "part"; readonly changes: LiveChanges }
  | { readonly kind: "whole"; readonly index: number; readonly atMs: Instant }
  | { readonly kind: "batches"; readonly batches: readonly LiveBatch[] }
  | { readonly kind: "managers"; readonly seen: ManagersSeen }
  | ({ readonly kind: "problems" } & KeptProblems)
  | ({ readonly kind: "logins" } & Logins)
  | { readonly kind: "keys"; readonly change: KeyChange }
  /** An answer of the leader, as JSON. */
  | { readonly kind: "usage"; readonly seq: number; readonly json: Uint8Array }
  | {
      readonly kind: "no-usage";
      readonly seq: number;
      readonly code: ErrorCode;
      readonly error: string;
    }
  | { readonly kind: "close" };

export type FromLive =
  | { readonly kind: "ask-usage"; readonly seq: number; readonly request: LiveUsageRequest }
  /** Once after the thread's start. */
  | { readonly kind: "kept-problems"; readonly kept: KeptProblems | undefined }
  | { readonly kind: "log"; readonly level: "info" | "warn"; readonly message: string };
