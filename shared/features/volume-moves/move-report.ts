/** What the routes below /skep/v1/volume-moves answer. */
import type { MoveCause, MoveStep } from "../../domain/objects.ts";

/** What a move's step waits for, if that is not the data. */
export type MoveWait =
  | { readonly kind: "node-down"; readonly node: string }
  | { readonly kind: "pull"; readonly node: string; readonly image: string }
  | { readonly kind: "backup"; readonly volume: string }
  | { readonly kind: "task-end"; readonly slot: string; readonly runsOnce: boolean }
  /** The task stops only when this other task of its service is healthy, or has gone first. */
  | { readonly kind: "turn"; readonly slot: string }
  | { readonly kind: "task-start"; readonly slot: string; readonly detail: string }
  /** A container that is no task's may write the volume. */
  | { readonly kind: "container-end"; readonly node: string }
  | { readonly kind: "outdated-copy"; readonly node: string; readonly volume: string }
  /** The node says in `detail` why it has not done its order. */
  | {
      readonly kind: "order";
      readonly node: string;
      readonly detail: string;
      /** A container uses the volume. */
      readonly isInUse?: true;
    };

export interface MoveReport {
  readonly ID: string;
  readonly Volumes: readonly string[];
  /** The services that stop for the move. */
  readonly Services: readonly string[];
  /** Hostnames. `From` is empty for a restore of a volume without a home. */
  readonly From: string;
  readonly To: string;
  /** The id of that node, because two may have one hostname. */
  readonly ToID?: string;
  readonly Cause: MoveCause;
  readonly Step: MoveStep;
  readonly Pass: number;
  /** The size of the volumes, and how much of it the present pass has done. */
  readonly Bytes: number;
  readonly BytesDone: number;
  /** What the step waits for, if that is not the data. */
  readonly Waits?: string;
  readonly WaitsFor?: MoveWait;
  /** Why the move was given up. The homes are unchanged then. */
  readonly Error?: string;
  /** Why a task has failed at the new home. */
  readonly TaskError?: string;
  /** True while a cancel would be accepted. */
  readonly CanCancel: boolean;
  /** From the stop of the tasks until the first one ran at the new home. */
  readonly DowntimeMs?: number;
  readonly CreatedAt: string;
}

/** Both fields are absent while the volume's home measures it. */
export interface SizeReport {
  readonly Bytes?: number;
  readonly Error?: string;
}
