/**
 * Messages between the main thread and the raft thread. Each is cloned, so they are plain values;
 * `pack` puts many byte strings into one buffer, which is moved instead.
 */
import type { ErrorReason } from "../../shared/util/error-reason.ts";
import { ClusterError, type ErrorCode } from "../../shared/util/errors.ts";
import type { Member } from "./membership.ts";
import type { KeyChange, LogPolicy, RaftDetails, TlsMaterial } from "./options.ts";
import type { JoinRequest } from "./peers/transport.ts";

export interface Packed {
  readonly bytes: Uint8Array;
  readonly lengths: readonly number[];
}

export function pack(parts: readonly Uint8Array[]): Packed {
  const lengths = parts.map((part) => part.length);
  const bytes = new Uint8Array(lengths.reduce((sum, length) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return { bytes, lengths };
}

export function unpack(packed: Packed): Uint8Array[] {
  let at = 0;
  return packed.lengths.map((length) => {
    at += length;
    return packed.bytes.subarray(at - length, at);
  });
}

export interface WireStatus {
  readonly role: "leader" | "follower" | "candidate" | "learner" | "stopped";
  readonly term: number;
  readonly leader: number;
  readonly commit: number;
  readonly hasLostEntries?: boolean;
  readonly members: readonly (Member & { readonly reachable: boolean })[];
}

export interface WireError {
  readonly code: ErrorCode;
  readonly message: string;
  readonly leaderAddr?: string | undefined;
  readonly reason?: ErrorReason | undefined;
}

export function toWireError(error: unknown): WireError {
  if (error instanceof ClusterError) {
    const { code, message, leaderAddr, reason } = error;
    return { code, message, leaderAddr, reason };
  }
  return { code: "INTERNAL", message: error instanceof Error ? error.message : String(error) };
}

/** The answer has the same id. */
export type Operation =
  | { readonly kind: "join"; readonly request: JoinRequest }
  | { readonly kind: "remove-member"; readonly raftId: number }
  | { readonly kind: "transfer-leadership"; readonly to?: number | undefined }
  | { readonly kind: "change-keys"; readonly change: KeyChange }
  | { readonly kind: "update-tls"; readonly tls: TlsMaterial }
  | { readonly kind: "stop" };

export type ToLoop =
  /** One entry for each part. They share one outcome. */
  | { readonly kind: "propose"; readonly id: number; readonly data: Packed }
  | { readonly kind: "read"; readonly id: number }
  | { readonly kind: "operation"; readonly id: number; readonly operation: Operation }
  | { readonly kind: "applied"; readonly index: number }
  | { readonly kind: "image"; readonly index: number }
  | { readonly kind: "image-chunk"; readonly chunk: Uint8Array | undefined }
  /** Requests the next chunk of a snapshot. */
  | { readonly kind: "restore-pull" }
  | { readonly kind: "log-policy"; readonly policy: LogPolicy }
  | { readonly kind: "pong" }
  | { readonly kind: "host-failed"; readonly message: string };

export type FromLoop =
  | { readonly kind: "started"; readonly raftId: number }
  | { readonly kind: "status"; readonly status: WireStatus }
  | { readonly kind: "details"; readonly details: RaftDetails }
  | {
      readonly kind: "committed";
      readonly firstIndex: number;
      readonly terms: readonly number[];
      readonly data: Packed;
      /** This manager's own proposals that are complete now: id and first index. */
      readonly proposals: readonly (readonly [number, number])[];
      readonly commit: number;
    }
  | { readonly kind: "refused"; readonly ids: readonly number[]; readonly error: WireError }
  | { readonly kind: "read-at"; readonly ids: readonly number[]; readonly index: number }
  /** An operation's result. */
  | { readonly kind: "done"; readonly id: number; readonly result: unknown }
  /** Everything that earlier leaders committed came before. */
  | { readonly kind: "lead"; readonly term: number }
  | { readonly kind: "lead-lost" }
  /** The main thread answers with `pong`, to show that it runs. */
  | { readonly kind: "ping" }
  | { readonly kind: "image-wanted" }
  | { readonly kind: "image-pull" }
  | { readonly kind: "image-dropped" }
  /** Replaces the whole state. Each pull gets a chunk, and undefined after the last. */
  | { readonly kind: "restore"; readonly index: number }
  | { readonly kind: "restore-chunk"; readonly chunk: Uint8Array | undefined }
  | {
      readonly kind: "stopped";
      readonly cause: "stopped" | "removed" | "failed";
      readonly error?: WireError;
    };

/** A function for each kind of message. */
export type Handlers<M extends ToLoop | FromLoop> = {
  readonly [K in M["kind"]]: (message: Extract<M, { readonly kind: K }>) => void;
};

export function handleWith<M extends ToLoop | FromLoop>(handlers: Handlers<M>, message: M): void {
  const handle = handlers[message.kind as M["kind"]] as (message: M) => void;
  handle(message);
}
