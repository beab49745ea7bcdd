/** What `skep autoscale ls`, `skep why` and the page learn of a service with `skep.scale`. */
import type { SignalName } from "../../domain/specs/replica-range.ts";

export interface SignalState {
  readonly Name: SignalName;
  /** For each task, in cores, bytes, requests or entries. Absent if the signal only wakes. */
  readonly Target?: number;
  /** The load of all tasks together. Absent if it is unknown. */
  readonly Total?: number;
  /** The replicas that this signal asks for, regardless of the range. */
  readonly Wish?: number;
  readonly Problem?: string;
  /** The load and the target in words. */
  readonly Text: string;
}

export interface ScaleReport {
  readonly ID: string;
  readonly Name: string;
  readonly Min: number;
  readonly Max: number;
  readonly Replicas: number;
  readonly Running: number;
  readonly Pinned: boolean;
  readonly Signals: readonly SignalState[];
  /** The largest wish of the signals. */
  readonly Wish?: number;
  /** A word or two for a table, like `steady` or `at maximum`. */
  readonly State: string;
  /** A sentence that says what the count does, and what holds it back. */
  readonly Decision: string;
  readonly LastChange?: { readonly At: string; readonly Reason: string };
}

export interface ScalePoint {
  readonly atMs: number;
  /** The largest signal, as the number of tasks that it would fill. Absent if none is known. */
  readonly load?: number;
  readonly replicas: number;
}

export interface ScaleDetails extends ScaleReport {
  /** The last hour, oldest first, as far as the present leader has seen it. */
  readonly Points: readonly ScalePoint[];
}
