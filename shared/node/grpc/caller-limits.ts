/** Limits per kind of caller: several times what honest callers need. */
import type { Caller } from "../../domain/api/caller.ts";
import type { NodeRole } from "../../domain/objects.ts";

export type CallerKind = "stranger" | NodeRole;

export interface CallerLimits {
  /** Per node; all strangers share one limit. */
  readonly connections: number;
  readonly streams: number;
  readonly headerBytes: number;
  /** Unfinished or unanswered requests of one node. */
  readonly requestBytes: number;
  /** What one node has sent ahead in wide windows. 200 stalled calls of a connection hold 40 MB. */
  readonly unreadBytes: number;
  readonly connection: { readonly bytes: number; readonly lifeMs: number } | undefined;
}

export const CALLER_LIMITS: { readonly [Kind in CallerKind]: CallerLimits } = {
  // A joining machine needs 2 KB on two connections.
  stranger: {
    connections: 256,
    streams: 4,
    headerBytes: 4 << 10,
    requestBytes: 1 << 20,
    unreadBytes: 0,
    connection: { bytes: 16 << 10, lifeMs: 15_000 },
  },
  // A session, a stream per log reader, and a few calls.
  worker: {
    connections: 8,
    streams: 200,
    headerBytes: 8 << 10,
    requestBytes: 16 << 20,
    unreadBytes: 96 << 20,
    connection: undefined,
  },
  // Needs a connection per log reader.
  manager: {
    connections: 1_100,
    streams: 1_000,
    headerBytes: 8 << 10,
    requestBytes: 64 << 20,
    unreadBytes: 192 << 20,
    connection: undefined,
  },
};

export function kindOf(caller: Caller): CallerKind {
  return caller.kind === "anonymous" ? "stranger" : caller.role;
}
